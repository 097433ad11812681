"""Platforms. They translate, never decide, and import neither commands nor storage."""
