"""The functions that decide and store. They build no replies."""
