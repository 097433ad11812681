"""Opening, scheduling, editing and cancelling polls."""
