"""The composition root: CLI, bootstrap, plugins and monitoring.

It is the only part of `bot` that imports `adapters`, `commands` and `storage`.
"""
