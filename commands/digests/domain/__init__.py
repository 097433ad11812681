"""The rules for what a digest says, as pure functions. `selectors.content.collect_digest` applies them.

- `sections` describes a digest's content.
- `periods` decides what is news in a period, and what an earlier digest has told.
- `repeats` gives each thing one row, and `rows` composes that row.
"""
