"""The commands that add and strike notes, and approve the minutes."""

from bot.blocks import ButtonRow
from bot.contracts.interactions import Reply
from bot.framework.buttons import render_confirmation
from bot.framework.router import CommandRouter
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import Text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.optional.meetings import commands, forms, permissions
from commands.optional.meetings.selectors import in_session
from commands.optional.meetings.services import approval, corrections, minutes
from commands.optional.meetings.views import minutes_text
from storage.optional.meetings.meetings import Meeting, MeetingStatus

router = CommandRouter(Meeting)


@router.command(
    guards={"meeting": permissions.require_can_add_note},
    is_implied_target=permissions.is_in_session,
    restores_rows=True,
)
def add_note(ctx: Context, command: commands.AddMinuteNote) -> Reply:
    """Add a note to the minutes, optionally replacing another. After approval it is a correction."""
    meeting = command.meeting
    _, replaced = minutes.add_note(ctx, command)
    blocks = minutes_text.render_note_added(command.text)
    if replaced is not None:
        blocks += (minutes_text.render_note_struck(command.replaces, replaced),)
    blocks += (ButtonRow([UNDO_BUTTON]),)
    if meeting.state == MeetingStatus.RUNNING and permissions.can_chair_meeting(ctx, meeting):
        blocks += in_session.render_chair_controls(ctx, meeting)
    return Reply(blocks)


@router.command(
    guards={"meeting": permissions.require_can_add_note},
    customize_form=forms.customize_strike_form,
    is_implied_target=permissions.is_in_session,
    restores_rows=True,
)
def strike_or_restore_note(ctx: Context, command: commands.StrikeMinuteNote) -> Reply:
    """Strike a note from the minutes, or restore it."""
    note = minutes.strike_or_restore_note(ctx, command)
    if command.restore:
        return Reply.from_text(minutes_text.format_note(command.note, note, is_correction=False))
    return Reply((minutes_text.render_note_struck(command.note, note), ButtonRow([UNDO_BUTTON])))


def _confirm_approval(ctx: Context, command: commands.ApproveMinutes, draft_key: str) -> Reply:
    """Ask before the attendance is frozen, and say whom a record lists although the minutes do not."""
    unlisted = corrections.describe_unlisted(ctx, command.meeting)
    return render_confirmation(commands.ApproveMinutes, draft_key, note=join_sentences(*unlisted) if unlisted else None)


@router.command(guards={"meeting": approval.require_approvable}, render_confirmation=_confirm_approval)
def approve_minutes(ctx: Context, command: commands.ApproveMinutes) -> Reply:
    """Mark a meeting's minutes as approved, in the caller's name."""
    approval.approve_minutes(ctx, command.meeting)
    return Reply.from_text(Text("Minutes marked as approved."), minutes_text.make_read_minutes_button(command.meeting))
