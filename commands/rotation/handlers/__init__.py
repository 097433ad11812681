"""The handlers of the rotation commands."""
