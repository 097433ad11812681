"""Personal data: showing and exporting it, and erasing it on request or after the retention period."""
