"""Features for groups, their members and personal accounts."""
