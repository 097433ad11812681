"""Changes that keep memberships in step with a platform."""
