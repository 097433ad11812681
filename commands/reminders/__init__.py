"""Reminders for their author, for other members or for the whole group.

A reminder passes through the modules in this order: `commands` declares what members can type, `handlers` answers
them, `services` stores the reminder, `rules` says when it is next due, and `jobs` fires it. `notifications` then
sends it to its author or the channel, or `recipients` puts it into other members' inboxes. `views` has the words.
"""
