"""Emails, channel announcements and inbox items about memberships."""
