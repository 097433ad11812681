"""Open letters, which everybody can sign. Answers to our e-mails are another feature: `commands/letter`."""
