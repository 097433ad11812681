"""The rules of polls, from values to values.

No storage, no clock, no texts for people, no floats. `commands.polls.views` writes sentences from these values.
"""
