"""Pure rules for rotations: the order, confirmations and role names."""
