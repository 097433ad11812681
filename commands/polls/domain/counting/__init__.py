"""The rules by which ballots are counted and a poll is decided. `verdict.count_poll` applies them.

Everything here is a pure function of its arguments. It uses no storage, no clock and no floating-point
arithmetic in a count, and it produces no user-facing text: `commands.polls.views` renders the results.
"""
