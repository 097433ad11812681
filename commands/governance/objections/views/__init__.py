"""Rendering of objections and public comments."""
