"""The messages that carry a person's notifications, and the account's own inbox items."""
