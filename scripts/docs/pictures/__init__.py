"""Generators of the pictures in `docs/pictures`. `make pictures` runs them all.

The screenshots need Chromium, and the font Inter, which the pages prefer.
"""

from pathlib import Path

PICTURES_DIR = Path(__file__).parents[3] / "docs" / "pictures"
