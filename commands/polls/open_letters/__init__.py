"""Open letters, which anyone can sign. Their commands are registered by the polls feature."""
