"""The HTTP server's start and stop, request limits and client addresses."""
