"""A person's own account: inbox, help, undo, notifications and settings.

To find out why a reminder or another notification was sent, held or dropped, read:

- `jobs.py`, which runs the notification planner of `commands/common/delivery/planner.py`;
- `bot/domain/delivery_log.py`, which has the timing rules and the list of reasons;
- `selectors/delivery.py`, which finds the latest log entries that people see in `/settings`.
"""
