"""Objections and comments on polls."""
