"""People and their memberships, offices, alternates and platform roles."""
