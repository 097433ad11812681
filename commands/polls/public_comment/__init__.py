"""Questions that everybody can comment on, also without an account."""
