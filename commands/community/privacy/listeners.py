"""The reaction to the end of a poll."""

from bot.framework.events import PollEnded
from commands.common.context import Context
from storage.db.saved_rows import keep_after_undo
from storage.services import erasure


def erase_voter_data_after_poll(ctx: Context, event: PollEnded) -> None:
    """Delete the data about erased voters that was kept only for counting the group's polls."""
    with keep_after_undo(ctx.tx):  # No Undo brings erased data back.
        erasure.clear_erased_member_attributes(ctx.tx, event.group_id)
