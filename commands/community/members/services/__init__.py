"""Changes to memberships, by subject."""
