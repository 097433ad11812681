"""Member sync: applying a platform's changes to people, roles and channels to the groups there."""
