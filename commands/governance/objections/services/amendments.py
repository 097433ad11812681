"""Amendments, which are objections that propose a new wording for an item.

A facilitator either accepts an amendment or puts the amendments to a ranked vote.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from functools import partial
from string import ascii_uppercase

from bot.contracts.interactions import Reply
from bot.domain.polls.motions import AmendmentBallot, AmendmentOption
from bot.errors import CommandError, invalid_argument_error, past_date_error
from bot.framework.calls import button_for
from bot.framework.events import PollEndReason
from bot.i18n import Code, LazyText, Text
from bot.ids import ParticipantNumber
from bot.rendering.formatter import format_plain_text
from commands.common.context import Context
from commands.governance.objections import domain
from commands.governance.objections.commands import UNRESOLVED_STATUSES, VoteOnAmendments
from commands.governance.objections.domain import AmendmentVote
from commands.governance.objections.selectors.objections import find_author_participant_number, list_amendments
from commands.governance.objections.services import responding
from commands.governance.objections.views.cards import make_support_button
from commands.polls.commands.viewing import ShowPoll
from commands.polls.domain import item_lists
from commands.polls.domain.events import BindingPollEnded
from commands.polls.services.editing.deadlines import extend_deadline_for_edit, require_time_to_amend
from commands.polls.services.editing.rewording import reword_item
from commands.polls.services.opening.binding_polls import MAX_RANKED_OPTIONS, open_binding_poll
from storage import audit
from storage.objections import objections
from storage.objections.objections import Objection, ResponseDisposition
from storage.polls import binding_polls, polls
from storage.polls.polls import Poll, PollMotion
from storage.polls.states import PollStatus
from storage.polls.text_versions import compute_digest

_DEFAULT_VOTE_DURATION = timedelta(days=7)
_MAX_LABEL_LENGTH = 70
"""Characters of a wording in an option's label. The poll's text holds the full wording."""
_RANKING_SEPARATORS = str.maketrans("|>=", "/›＝")
"""Replaces the characters that have a meaning in a typed ranking."""


def require_distinct_amendment_wording(ctx: Context, item: Poll, wording: str, participant: ParticipantNumber) -> None:
    """Check that a wording differs from the item's text and from other authors' amendments."""
    if domain.collapse_whitespace(wording) == domain.collapse_whitespace(item.text or item.question):
        raise invalid_argument_error(
            "resolve",
            Text("Your amendment is the same as the current text. Enter the new wording that you propose."),
        )
    for amendment in list_amendments(ctx.tx, item):
        if (
            domain.collapse_whitespace(amendment.remedy) == domain.collapse_whitespace(wording)
            and find_author_participant_number(ctx, amendment) != participant
        ):
            support = make_support_button(amendment)
            raise CommandError(
                Text("This amendment has already been proposed. You can join that objection."), buttons=(support,)
            )


def _format_for_group(ctx: Context, text: LazyText) -> str:
    """Format a text for storage, in the group's language."""
    return format_plain_text(text, ctx.group.locale)


def _record_response(ctx: Context, objection: Objection, text: LazyText, resolution: ResponseDisposition) -> None:
    """Record an automatic response to an objection, which still only its author can resolve.

    Call this before editing the item, so that nobody is asked to make the edit again.
    """
    responding.record_response(ctx, objection, _format_for_group(ctx, text), resolution)
    responding.notify_participant(ctx, find_author_participant_number(ctx, objection))


def accept_amendment(ctx: Context, objection: Objection) -> Reply:
    """Replace an item's text with an objection's wording, and record that as the response."""
    item = objection.poll
    require_time_to_amend(ctx.tx, ctx.now, item)
    _record_response(
        ctx,
        objection,
        Text("The amendment has been accepted and applied to the text."),
        ResponseDisposition.CHANGES,
    )
    return _reword_item(ctx, item, objection.remedy, objection.short_id, is_adopted_by_vote=False)


def _reword_item(ctx: Context, item: Poll, wording: str, objection_short_id: str, *, is_adopted_by_vote: bool) -> Reply:
    reason = _format_for_group(ctx, Text("Amendment proposed in {objection}", objection=objection_short_id))
    return reword_item(
        ctx, item, wording, reason, {"objection": objection_short_id}, is_adopted_by_vote=is_adopted_by_vote
    )


def _hash_item_text(item: Poll) -> str:
    return compute_digest(item.question, item.text)


def open_vote(ctx: Context, command: VoteOnAmendments) -> AmendmentVote:
    """Open a ranked vote between an item's amendments and its current text.

    The current text is the last option, like Debian's "Further discussion". The multipart poll is extended
    if it would otherwise close too soon.
    """
    item = command.item
    if command.closes is not None and command.closes <= ctx.now:
        raise past_date_error("closes", command.closes)
    proposed = list_amendments(ctx.tx, item)
    selected_ids = {amendment.id for amendment in command.only}
    if selected_ids - {amendment.id for amendment in proposed}:
        raise invalid_argument_error(
            "only",
            Text("The vote on amendments can include only objections that propose an amendment to this item."),
        )
    proposed = [amendment for amendment in proposed if amendment.id in selected_ids or not selected_ids]
    texts = [*(amendment.remedy for amendment in proposed), item.text or item.question]
    names = [*ascii_uppercase[: len(proposed)], _format_for_group(ctx, Text("Current text"))]
    # Every line carries its letter, so that the end of one wording cannot pass for another wording.
    ballot_text = "\n\n".join(
        "\n".join(f"{name}: {line}" for line in text.splitlines() if line.strip())
        for name, text in zip(names, texts, strict=False)
    )
    if len(texts) > MAX_RANKED_OPTIONS or len(ballot_text) > item_lists.MAX_BACKGROUND_LENGTH:
        line = Code(
            f'/amendment vote {item.short_id} only:"{", ".join(amendment.short_id for amendment in proposed[:2])}"'
        )
        raise CommandError(
            Text(
                "These amendments do not fit on one ballot. Choose fewer of them, for example: {line}",
                line=line,
            )
        )
    labels = [f"{name}: {_make_option_label(text)}" for name, text in zip(names, texts, strict=True)]
    parent = polls.get_parent_poll(ctx.tx, item)
    question = Text(
        "Which wording should be used for item {item} of {poll}?", item=item.item_number, poll=parent.short_id
    )
    options = tuple(AmendmentOption(amendment.number, amendment.text_seq) for amendment in proposed)
    ranking = open_binding_poll(
        ctx,
        _format_for_group(ctx, question),
        purpose=binding_polls.AMENDMENT_BINDING_POLL_KIND,
        motion=PollMotion(amended_item_id=item.id, amendments=AmendmentBallot(_hash_item_text(item), options)),
        ranking=labels,
        text=ballot_text,
        duration=command.closes - ctx.now if command.closes else _DEFAULT_VOTE_DURATION,
    )
    return AmendmentVote(ranking, parent, _extend_parent_poll(ctx, item, ranking))


def _make_option_label(text: str) -> str:
    plain = domain.collapse_whitespace(text).translate(_RANKING_SEPARATORS)
    return plain if len(plain) <= _MAX_LABEL_LENGTH else f"{plain[:_MAX_LABEL_LENGTH].rstrip()}…"


def _extend_parent_poll(ctx: Context, item: Poll, ranking: Poll) -> datetime | None:
    reason = _format_for_group(
        ctx,
        Text("Vote on amendments to item {item}: {poll}", item=item.item_number, poll=ranking.short_id),
    )
    return extend_deadline_for_edit(ctx, item, max(ranking.closes_at, ctx.now), reason)


def apply_amendment_vote_result(ctx: Context, event: BindingPollEnded) -> None:
    """Apply the winning wording exactly as voters saw it, and respond to each amendment in the vote.

    If the current text won, the item is left unchanged. Other polls, and votes that did not pass, are ignored.

    Raises:
        CommandError: The item has closed or been edited, or the winning wording has been erased.
    """
    ranking = event.poll
    tx = ctx.tx
    if ranking.purpose != binding_polls.AMENDMENT_BINDING_POLL_KIND or event.end_reason is not PollEndReason.PASSED:
        return
    motion = ranking.get_motion()
    assert motion.amendments is not None, "the poll is a vote on amendments"
    options = motion.amendments.options
    item = tx.get_one(Poll, motion.amended_item_id, populate_existing=True)
    (winner,) = event.winner_indexes
    wording = ""
    if winner < len(options):
        wording = audit.find_personal_value(tx, item.group_id, options[winner].text_seq, "resolve") or ""
        _require_can_apply(ctx, item, motion.amendments.item_text_hash, wording)
        _extend_parent_poll(ctx, item, ranking)
    if item.state != PollStatus.OPEN:
        return
    for index, option in enumerate(options):
        objection = objections.find_by_number(tx, item.group_id, option.objection_number)
        if objection is not None and objection.state in UNRESOLVED_STATUSES and objection.text_seq == option.text_seq:
            text = Text("Members voted in {poll} to keep the current text", poll=ranking.short_id)
            if index == winner:
                text = Text("Members voted in {poll} to adopt this amendment", poll=ranking.short_id)
            elif wording:
                text = Text("Members voted in {poll} to adopt a different amendment", poll=ranking.short_id)
            _record_response(
                ctx, objection, text, ResponseDisposition.CHANGES if wording else ResponseDisposition.UNCHANGED
            )
    if wording:
        _reword_item(ctx, item, wording, f"O-{options[winner].objection_number}", is_adopted_by_vote=True)


def _require_can_apply(ctx: Context, item: Poll, version: str, wording: str) -> None:
    show = (button_for(Text("View poll"), partial(ShowPoll, poll=item), item.group_id),)
    if item.state != PollStatus.OPEN or item.closes_at <= ctx.now:
        raise CommandError(
            Text(
                "The amendment cannot be applied, because voting on the main text has closed. To propose"
                " the amended text, open a new poll."
            ),
            buttons=show,
        )
    if _hash_item_text(item) != version:
        raise CommandError(
            Text("The item was edited while the vote was open. Apply the amendment manually, or hold a new vote."),
            buttons=show,
        )
    if not wording:
        raise CommandError(
            Text(
                "The amendment cannot be applied, because it was erased with its author’s personal data."
                " Edit the item manually."
            ),
            buttons=show,
        )
