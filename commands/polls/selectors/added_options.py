"""The options that were added to a poll after it had opened."""

from __future__ import annotations

from collections.abc import Iterable

from bot.domain.polls.methods import VotingMethod
from bot.frozen import frozen
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.polls.domain.details import is_informal
from storage.polls import poll_changes
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind


@frozen
class AddedOption:
    """An added option, with the participant who added it."""

    key: str
    """Identifies it in a menu, also after further changes to the poll."""
    label: str
    author_number: ParticipantNumber


def has_changed_options(changes: Iterable[PollChange]) -> bool:
    """Return whether an option was added or removed.

    The audit log then publishes the options only when the poll closes. A published entry can never be withdrawn,
    and an added option may yet be removed as abusive.
    """
    return any(change.kind in (PollChangeKind.OPTIONS_ADDED, PollChangeKind.OPTIONS_REMOVED) for change in changes)


def list_hideable_options(ctx: Context, poll: Poll) -> list[AddedOption]:
    """List the added options that are removed but not hidden: all for a facilitator, and otherwise the caller's."""
    if not poll.options or not is_informal(poll) or poll.method == VotingMethod.AVAILABILITY:
        return []
    by_label: dict[str, AddedOption] = {}
    for change in poll_changes.list_changes(ctx.tx, poll.id):
        edit = change.edit
        if edit is None or change.actor_number is None:
            continue
        for position, label in enumerate(edit.added_options):
            by_label[label] = AddedOption(f"#{change.seq}.{position}", label, change.actor_number)
        if edit.hidden_option is not None:
            by_label.pop(edit.hidden_option, None)
    removed = [option for option in by_label.values() if option.label not in poll.options]
    if ctx.membership.can_facilitate:
        return removed
    return [option for option in removed if option.author_number == ctx.membership.participant_number]
