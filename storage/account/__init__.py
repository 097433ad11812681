"""Data about a person across groups: notifications, linked accounts, export and erasure."""
