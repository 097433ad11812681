"""Adding and removing the options of an informal poll, without discarding the votes for its other options."""

from __future__ import annotations

from collections.abc import Iterator

from bot.blocks import Block, Paragraph, StatusLine
from bot.errors import FieldError, require_valid_fields
from bot.framework.feature import passes_guard
from bot.i18n import Text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from bot.models.polls.choices import renumber_choice
from bot.models.polls.edits import PollEdit
from bot.models.polls.poll_rules import PollRules
from commands.context import Context
from commands.polls import permissions
from commands.polls.selectors.forecasts import render_edit_forecast
from commands.polls.services.audit_log import log_poll_event
from commands.polls.services.opening.method_options import check_choice_limit
from commands.polls.services.opening.recurring import render_next_round_notice
from commands.polls.services.opening.validation import check_poll_options
from commands.polls.services.vote_invalidation import compute_text_versions
from commands.polls.views import card, confirmations, edits
from storage.account import delivery_log
from storage.polls import ballots, poll_changes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind
from storage.session import UnitOfWork


def check_options(rules: PollRules, options: tuple[str, ...], *, field: str) -> Iterator[FieldError]:
    """Yield an error for `field` for each way in which new options do not suit a poll's rules."""
    for error in check_poll_options(rules.method, options):
        yield FieldError(field, error.text)
    if len(options) <= rules.seat_count:
        text = Text("The number of options must be greater than the number of seats ({seats}).", seats=rules.seat_count)
        yield FieldError(field, text)
    if rules.max_choices:
        yield from check_choice_limit(rules.method, rules.max_choices, options, field=field)


def can_keep_votes(ctx: Context, poll: Poll, options: tuple[str, ...]) -> bool:
    """Return whether `change_options` applies: the caller only adds or only removes options, and may do so."""
    if _is_appended(poll, options):
        return passes_guard(permissions.require_can_add_option, ctx, poll)
    shorter, longer = sorted((poll.options, options), key=len)
    keeps_order = tuple(option for option in longer if option in shorter) == shorter
    # Ballots must be renumbered, as for a removal.
    return keeps_order and passes_guard(permissions.require_can_remove_option, ctx, poll)


def _is_appended(poll: Poll, options: tuple[str, ...]) -> bool:
    return options[: len(poll.options)] == poll.options


def change_options(ctx: Context, poll: Poll, options: tuple[str, ...], reason: str = "") -> Reply:
    """Store a poll's longer or shorter list of options. Only votes that name a removed option stop counting.

    Ballots and buttons name options by number. Unless options are only appended, earlier buttons therefore expire,
    and ballots are renumbered. The audit log records that like any other change to a row.

    Raises:
        CommandError: The options do not suit the poll's rules.
    """
    tx = ctx.tx
    require_valid_fields(check_options(poll.rules, options, field="option"))
    options = tuple(options)
    is_appended = _is_appended(poll, options)
    edited = poll.model_copy(update={"options": options})
    versions = compute_text_versions(tx, edited, keeps_votes=is_appended)
    edited = edited.model_copy(update={"text_versions": versions[poll.id]})
    if not is_appended:
        _renumber_ballots(tx, poll, edited)
    row = polls.get_poll_row(tx, poll.id)
    row.options = options
    row.text_versions = edited.text_versions

    edit = PollEdit(
        added_options=tuple(option for option in options if option not in poll.options),
        removed_options=tuple(option for option in poll.options if option not in options),
    )
    seq = _log_change(ctx, edited, edit, reason)
    next_round: tuple[Block, ...] = (
        render_next_round_notice(tx, poll, was_edited=True) if permissions.can_manage_poll(ctx, poll) else ()
    )
    if edit.added_options:
        status = StatusLine(Text("Option added:"), edits.format_quoted_options(edit.added_options))
        controls: tuple[Block, ...] = card.render_vote_controls(edited) if permissions.can_vote(ctx, poll) else ()
        return Reply((status, Paragraph(Text("Existing votes were not affected.")), *controls, *next_round))
    voter_count = _ask_to_vote_again(ctx, poll, edited, seq)
    status = StatusLine(Text("Option removed:"), edits.format_quoted_options(edit.removed_options))
    notified = render_edit_forecast(ctx, poll, voids_votes=True) if voter_count else ()
    return Reply((status, *confirmations.render_edit_effect(poll, voter_count, 0), *notified, *next_round))


def _renumber_ballots(tx: UnitOfWork, poll: Poll, edited: Poll) -> None:
    choices = {
        count.choice: renumbered
        for count in ballots.count_votes(tx, poll.id)
        if (renumbered := renumber_choice(count.choice, poll.options, edited.options))
    }
    counted_digests = poll.text_versions.ballot_digests
    ballots.renumber_ballots(tx, poll.id, choices, counted_digests, edited.text_versions.ballot_digest)


def _log_change(ctx: Context, edited: Poll, edit: PollEdit, reason: str) -> int:
    actor = ctx.membership.participant_number
    facts: dict[str, AuditValue] = {"digest": edited.current_text_digest}
    audit_kind = "poll.options_added" if edit.added_options else "poll.options_removed"
    # See `has_changed_options` for why the public does not get the options yet.
    seq = log_poll_event(
        ctx, edited, audit_kind, actor, facts, member_facts={"options": [*edited.options]}, reason=reason
    )
    kind = PollChangeKind.OPTIONS_ADDED if edit.added_options else PollChangeKind.OPTIONS_REMOVED
    poll_changes.add_change(ctx.tx, edited, seq, kind, actor, edit)
    return seq


def _ask_to_vote_again(ctx: Context, poll: Poll, edited: Poll, seq: int) -> int:
    """Notify the voters whose ballots could not be renumbered, and return their number."""
    after = edited.text_versions.ballot_digests
    # Renumbered ballots counted before too, but already have a new digest.
    before = poll.text_versions.ballot_digests + after
    person_ids = [person_id for person_id, _ in ballots.list_voters_affected_by_edit(ctx.tx, poll.id, before, after)]
    ballots.mark_voters_affected_by_edit(ctx.tx, poll.id, poll.id, before, after, seq, needs_new_vote=False)
    delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)
    return len(person_ids)
