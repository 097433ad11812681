"""Channel messages and inbox items about polls."""
