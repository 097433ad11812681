"""The rules for offices, terms and seat limits."""
