"""Changes to liaison requests."""
