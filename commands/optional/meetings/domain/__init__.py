"""Pure rules for the timing of meetings and the order of speakers."""
