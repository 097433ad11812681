"""The command `/poll edit`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.dates.predicates import is_date, split_date_alternatives
from bot.framework.router import CommandRouter
from commands.common.context import Context
from commands.polls.commands import EditPoll
from commands.polls.domain.changes import EditConflict, EditPreview
from commands.polls.forms.managing import customize_edit_form
from commands.polls.permissions import require_can_reword
from commands.polls.services.editing import reviewing, rewording
from commands.polls.views import editing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": require_can_reword}, customize_form=customize_edit_form)
def edit_poll(ctx: Context, command: EditPoll) -> Reply:
    """Edit a poll's texts or, before anyone has voted, raise its quorum.

    Unless only the spelling changes, existing votes stop counting and voters are asked again.
    """
    if ctx.is_typed_command and is_date(command.question) and not split_date_alternatives(command.question):
        raise editing.make_date_as_question_error(command.poll, command.question)
    match reviewing.review_edit(ctx, command):
        case EditConflict() as conflict:
            return editing.render_edit_conflict(conflict)
        case EditPreview() as preview:
            return editing.render_edit_preview(preview)
        case None:
            return editing.render_edit(rewording.edit_poll(ctx, command), command)
