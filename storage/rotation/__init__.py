"""Rotations, their eligible members and their turns."""
