"""The rules of rotations, from values to values."""
