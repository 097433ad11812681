"""People and their memberships, offices and platform roles."""
