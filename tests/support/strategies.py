"""Strategies for the properties of all parts."""

from hypothesis import strategies as st

CHARACTERS = st.characters(exclude_categories=["Cs"])
"""The same as `st.text()` takes by itself: all of UTF-8. To find these, it would first encode a million characters."""
