"""Reading the schedules and the content of digests."""
