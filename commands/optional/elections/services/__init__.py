"""Changes to elections."""
