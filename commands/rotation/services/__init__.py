"""The functions that change rotations and turns. They decide and store, and build no replies."""
