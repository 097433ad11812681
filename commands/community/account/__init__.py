"""A person's own account: inbox, help, undo, notifications and settings. Subfeatures: `privacy`, `security`.

To find out why a reminder or another notification was sent, held or dropped, read:

- `jobs.py`, which runs the notification planner of `commands/common/delivery/planner.py`;
- `bot/domain/delivery_log.py`, which has the timing rules and the list of reasons;
- `handlers/delivery_log.py`, which shows people their latest log entries in `/settings`.

`jobs.py` runs the planner, and `notifications.py` renders the message that it queues.
"""
