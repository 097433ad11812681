"""Pure functions that render polls as blocks and localisable text."""
