"""The search that serves the page, the API and the command."""
