"""Hiding the wording of an option that a voter added, once it has been removed."""

from __future__ import annotations

from bot.domain.polls.edits import PollEdit
from bot.errors import invalid_argument_error, permission_denied_error
from commands.common import moderation
from commands.common.context import Context
from commands.polls.commands.editing import HidePollOption
from commands.polls.domain.changes import HiddenOption, OptionHidden
from commands.polls.domain.options import list_matching_option_keys
from commands.polls.selectors.added_options import AddedOption, list_hideable_options
from commands.polls.views import edits
from storage import audit
from storage.audit_kinds import PollAudit
from storage.polls import poll_changes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind


def hide_option(ctx: Context, command: HidePollOption) -> OptionHidden:
    """Stop quoting a removed option to those who had chosen it. No ballot or result changes."""
    poll = command.poll
    option = _get_hideable_option(ctx, poll, command.option)
    facts = audit.make_affected_facts(ctx, [option.author_number])
    seq = moderation.record_hiding(
        ctx,
        PollAudit.OPTION_HIDDEN,
        poll,
        facts,
        author_number=option.author_number,
        title=poll.question,
        reason=command.reason,
    )
    edit = PollEdit(hidden_option=option.label)
    poll_changes.add_change(ctx.tx, poll, seq, PollChangeKind.OPTION_HIDDEN, ctx.membership.participant_number, edit)
    return OptionHidden(option.label, HiddenOption(poll.key, option.author_number, seq))


def undo_hide_option(ctx: Context, saved: HiddenOption) -> None:
    """Stop hiding the wording of an option, which stays removed."""
    if saved.author_number != ctx.membership.participant_number and not ctx.membership.can_facilitate:
        raise permission_denied_error(edits.OPTION_NOT_HIDEABLE_ERROR)
    poll = polls.get_by_key(ctx.tx, saved.poll_key)
    moderation.record_unhiding(
        ctx, PollAudit.OPTION_UNHIDDEN, poll, author_number=saved.author_number, hiding_seq=saved.seq
    )
    poll_changes.delete_change(ctx.tx, poll.id, saved.seq)


def _get_hideable_option(ctx: Context, poll: Poll, text: str) -> AddedOption:
    for option in list_hideable_options(ctx, poll):
        if text == option.key or list_matching_option_keys([option.label], text):
            return option
    raise invalid_argument_error("option", edits.OPTION_NOT_HIDEABLE_ERROR)
