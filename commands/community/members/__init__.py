"""Members: joining, roles, invitations, absences, alternates and linked accounts."""
