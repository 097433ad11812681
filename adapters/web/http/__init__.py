"""The server's configuration, the ASGI middleware, the request limits and the health checks."""
