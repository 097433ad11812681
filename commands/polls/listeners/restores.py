"""The effect on polls when the database is restored from a backup."""

from __future__ import annotations

from bot.framework.events import DatabaseRestored
from commands.context import Context
from commands.polls.selectors.details import list_open_votable_polls
from commands.polls.services.editing.restarting import resume_voting


def resume_open_polls(ctx: Context, event: DatabaseRestored) -> None:
    """Resume every open poll of the group, except calls to the public, after a restore from a backup.

    That includes polls whose deadline has since passed, because their results were lost too.
    """
    for poll in list_open_votable_polls(ctx.tx, ctx.group.id):
        resume_voting(ctx, poll, event.backup_made_at)
