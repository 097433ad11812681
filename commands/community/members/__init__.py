"""Members: joining, roles, invitations, absences and linked accounts."""
