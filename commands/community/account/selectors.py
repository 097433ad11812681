"""Finding the subjects of the notification planner's jobs."""

from __future__ import annotations

from bot.domain.members import GroupProfile
from bot.errors import not_found_error
from bot.i18n import Text
from bot.ids import PersonId
from commands.common.context import Context
from storage.account import notifications
from storage.account.notifications import NotificationSettings
from storage.members import people


def get_locked_notification_settings(ctx: Context, subject: str, *, is_key: bool) -> NotificationSettings:
    """Return a person's notification settings by id, locked against other instances' jobs.

    Raises:
        CommandError: There is no such person.
    """
    settings = notifications.lock_and_find_settings(ctx.tx, PersonId(int(subject)))
    if settings is None:
        raise not_found_error(Text("That person was not found."))
    return settings


def get_group_from_job_subject(ctx: Context, subject: str, *, is_key: bool) -> GroupProfile:
    """Return the group whose id is the subject of a job."""
    return people.get_group(ctx.tx, int(subject))
