"""Code shared by adapters: HTML, signed links, rate limits and pagination."""
