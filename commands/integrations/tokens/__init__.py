"""API tokens, with which applications act for a person (see docs/reference/api.md)."""
