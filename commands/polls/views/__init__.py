"""What polls look like, from values to blocks."""
