"""What the routes call: rendering pages, executing submissions and emailing links."""
