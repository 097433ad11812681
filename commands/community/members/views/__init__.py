"""Rendering of members, invitations and linked accounts."""
