"""Pure rules for rotations: the order, confirmations, draws and role names."""
