"""Reading what the help lists, and how a person is notified."""
