"""Reading the items of the poll that an email asks about."""

from __future__ import annotations
