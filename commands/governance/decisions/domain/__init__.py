"""The values and rules of decisions."""
