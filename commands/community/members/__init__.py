"""Members: joining, roles, invitations, absences and linked accounts.

Each member must have one vote, but anybody can choose a display name. A name therefore never claims a membership: a
match with a listed person must be confirmed.
"""
