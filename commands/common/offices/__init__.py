"""The rules for offices and terms.

If each command checked whether it would harm an office holder, an insider could find another sequence of commands. So
only `office_changes` writes an office, and imports, **Undo** and platform roles obey the same rules as commands.

Votes on offices use the voters of 14 days earlier, like a record date in company law. Delaying the vote after large
changes would give the incumbent what they want.
"""
