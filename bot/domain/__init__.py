"""Values that storage and the features share: polls, charters, members, delivery rules and the audit chain."""
