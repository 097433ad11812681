"""Kinds of the audit entries from which the minutes are compiled."""

from __future__ import annotations
