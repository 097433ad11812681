"""The words and buttons of rotations and turns."""
