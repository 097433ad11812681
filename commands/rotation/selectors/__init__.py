"""Reading rotations, their turns and the members who can take them."""
