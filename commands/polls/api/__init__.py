"""The three doors by which other features use polls: `asking`, `voting` and `results`."""
