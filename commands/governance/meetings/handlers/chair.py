"""The chair's commands: proposing a decision, and confirming a meeting."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import StatusLine
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Code, Text
from bot.models.interactions import Reply
from commands.governance.meetings.commands import Decide, Keep
from commands.governance.meetings.handlers.attendance import attend
from commands.governance.meetings.handlers.in_session import get_current_meeting, render_chair_controls
from commands.governance.meetings.permissions import may_change
from commands.governance.meetings.views.cards import meets
from commands.polls.api import opening
from storage import audit
from storage.meetings import meetings
from storage.session import UnitOfWork


def decide(ctx: CommandContext[UnitOfWork], command: Decide) -> Reply:
    """Open a consensus call on what the meeting agreed, so that absent members are asked too."""
    try:
        meeting = get_current_meeting(ctx, command.meeting)
    except CommandError as error:  # The meeting may have been adjourned while the caller was typing.
        hint = Text("To ask the members all the same: {line}", line=Code(f"/call {command.text}"))
        raise CommandError(Text("{why} {ask}", why=error.text, ask=hint), buttons=error.buttons) from error
    reply = opening.call_agreed(ctx, command.text, meeting.short, again=command.again)
    attend(ctx, meeting, ctx.membership.number)
    return replace(reply, blocks=(*reply.blocks, *render_chair_controls(ctx, meeting)))


def keep(ctx: CommandContext[UnitOfWork], command: Keep) -> Reply:
    """Confirm that a meeting with an empty agenda goes ahead."""
    may_change(ctx, command.meeting)
    meeting = command.meeting
    if not meeting.is_kept:
        meeting.is_kept = True
        meetings.mark_changed(ctx.tx, meeting, ctx.now)
        audit.log_event(ctx, "meeting.kept", meeting)
    return Reply((StatusLine(Text("It takes place:"), meets(meeting, ctx.group.name)),))
