"""Public comment periods, in which anyone can comment on a text, even without an account."""
