"""Groups and steps that several test modules share."""
