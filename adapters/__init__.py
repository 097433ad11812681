"""Platform adapters, which translate between a platform and the engine.

Adapters make no decisions, and import neither `commands` nor `storage`.
"""
