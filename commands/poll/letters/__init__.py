"""Letters that people and organisations sign."""
