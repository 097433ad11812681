"""A person's own account: inbox, help, undo, notifications and settings.

To find out why a reminder or another notification was sent, held or dropped, read:

- `jobs.py`, which runs the notification planner of `commands/common/delivery/planner.py`;
- `commands/common/delivery/timing.py`, which has the timing rules;
- `bot/domain/delivery_log.py`, which lists the reasons;
- `selectors/delivery.py`, which finds the latest log entries that people see in `/settings`.
"""
