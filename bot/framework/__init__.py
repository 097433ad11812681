"""The API that features are written against: commands, contexts, permissions, quotas and undo.

Start with `commands` and `params` to declare a command, `context` for what its handler receives, and
`feature` to register it.
"""
