"""Reads that handlers, forms and queries share."""
