"""The rules for offices and terms."""
