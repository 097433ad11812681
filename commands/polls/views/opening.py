"""The reply to the member who has posted a poll."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Paragraph, StatusLine
from bot.contracts.interactions import Reply
from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import sum_roll_sizes
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.payloads import PayloadTooLongError, encode_payload
from bot.i18n import LazyText, Plural, ShortDateTime, ShortDay, Text, join_and
from bot.i18n.catalog import translate_text
from bot.rendering.phrases import join_lines, join_sentences
from commands.common.delivery.forecast import Forecast
from commands.polls.commands.closing import CancelPoll
from commands.polls.commands.editing import EditPoll, ExtendPoll
from commands.polls.domain.changes import NotEmailed, PollPosted
from commands.polls.domain.details import is_quick_poll
from commands.polls.domain.periods import QuorumReduction
from commands.polls.views import card, labels, lists
from commands.polls.views.card import CHECK_IN_DECIDES_NOTHING_NOTICE, format_slot_before_deadline_warning
from commands.polls.views.drafts import format_opening, make_start_button
from storage.objections.comments import PollWithUnansweredComments
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

SHORT_POLL_EXTENSION_REASON = Text("More time to vote")
"""The reason in the audit log when a proposer extends a short poll right after posting it."""


def render_poll_posted(posted: PollPosted, language: str) -> Reply:
    """Tell the proposer what was saved, and who will hear of it. `language` is that of the group's audit log."""
    poll = posted.poll
    label = Text("Scheduled:") if poll.state == PollStatus.SCHEDULED else Text("Posted:")
    buttons = [
        *undo_buttons_for(partial(CancelPoll, poll=poll), poll.group_id),
        button_for(Text("Edit"), partial(EditPoll, poll=poll), poll.group_id, open_form=True),
    ]
    if poll.is_draft:
        label = Text("Shared:")
        buttons.append(make_start_button(poll))
    if posted.quorum_reduction:
        buttons.append(_make_extend_button(poll, posted.quorum_reduction.earliest_deadline, language))
    return Reply.from_parts(
        StatusLine(label, poll.question),
        _format_public_period(poll) if poll.is_open_call else _describe_vote(posted),
        ButtonRow(buttons),
        render_audience(posted.audience),
        posted.prompts,
        list_item=lists.make_poll_list_item(poll),
    )


def render_voting_started(posted: PollPosted) -> Reply:
    """Confirm that a draft is now open for votes, and say who will hear of it."""
    return Reply.from_parts(
        StatusLine(Text("Voting has started:"), posted.poll.question),
        _describe_vote(posted),
        render_audience(posted.audience),
        list_item=lists.make_poll_list_item(posted.poll),
    )


def render_call_posted(call: PollPosted, language: str) -> Reply:
    """Confirm a call like any other poll, and point out public comments that have no response."""
    reply = render_poll_posted(call, language)
    if call.unanswered is None:
        return reply
    return reply.followed_by(format_unanswered(call.unanswered.period), ButtonRow(call.unanswered.respond_buttons))


def render_audience(audience: Forecast | NotEmailed) -> tuple[Block, ...]:
    """Say who will be notified of a new poll and when, and who will not be."""
    if isinstance(audience, Forecast):
        return audience.render()
    if not audience.count:
        return ()
    text = Plural(
        "{n} member takes part by email, and gets no separate email about this. You can send them the link.",
        "{n} members take part by email, and get no separate email about this. You can send them the link.",
        n=audience.count,
    )
    return (Paragraph(text),)


def format_poll_kind(poll: Poll) -> LazyText | None:
    """Say whether a new poll is a quick poll or a proposal, or return None if its rule says what it is."""
    if is_quick_poll(poll):
        return Text("This is a quick poll. The result is non-binding.")
    if poll.is_binding:
        return Text("This is a proposal. The result is binding.")
    if poll.method is VotingMethod.AVAILABILITY:
        return Text("If you do not choose a time by the deadline, Convenor chooses the best one.")
    return labels.format_non_binding_notice(poll)


def _describe_vote(posted: PollPosted) -> LazyText:
    poll = posted.poll
    lines: list[LazyText] = []
    if kind := format_poll_kind(poll):
        lines.append(kind)
    if poll.options:
        lines.append(_format_options(poll))
    if not poll.is_check_in:
        lines.append(card.summarize_opening_rule(poll))
    lines.append(_format_voting_period(poll))
    if posted.recurrence and not posted.quorum_reduction:
        series = posted.recurrence.series
        schedule = series.describe(series.first_day, posted.recurrence.timezone)
        lines.append(Text("Repeats {recurrence}.", recurrence=schedule))
    if poll.is_check_in:
        lines.append(CHECK_IN_DECIDES_NOTHING_NOTICE)
    if limit := labels.format_choice_limit(poll):
        lines.append(limit)
    if warning := format_slot_before_deadline_warning(poll, poll.closes_at):
        lines.append(warning)
    if reduction := posted.quorum_reduction:
        full = Text("The full quorum of {n} applies because the voting period is short.", n=reduction.full_quorum)
        lines[-1] = join_sentences(lines[-1], full)
        lines.append(_format_reduced_quorum(reduction))
    return join_lines(*lines)


def _format_options(poll: Poll) -> LazyText:
    options = [labels.format_option(option) for option in poll.options]
    if card.has_separator_in_option(poll):
        options = [Text("“{option}”", option=option) for option in options]
    return Text("Options: {options}.", options=join_and(*options))


def _format_voting_period(poll: Poll) -> LazyText:
    if poll.state == PollStatus.SCHEDULED:
        return format_opening(poll)
    return Plural(
        "{n} person can vote until {closes}.",
        "{n} people can vote until {closes}.",
        n=sum_roll_sizes(poll.roll_sizes).eligible_count,
        closes=ShortDateTime(poll.closes_at),
    )


def _format_reduced_quorum(reduction: QuorumReduction) -> LazyText:
    day = ShortDay(reduction.earliest_deadline)
    if reduction.reduced_quorum == 1:
        return Text("If the poll is extended to {day}, the quorum requires only one vote besides yours.", day=day)
    return Text("If the poll is extended to {day}, the quorum drops to {n}.", n=reduction.reduced_quorum, day=day)


def _make_extend_button(poll: Poll, deadline: datetime, language: str) -> Button:
    label = Text("Extend deadline")
    until = f"{deadline:%Y-%m-%dT%H:%MZ}"
    reason = translate_text(SHORT_POLL_EXTENSION_REASON.source, language)
    button = button_for(label, partial(ExtendPoll, poll=poll, until=unparsed(until), reason=reason), poll.group_id)
    try:
        encode_payload(button.path, button.values)
    except PayloadTooLongError:
        # With a long translation or group ID the reason does not fit, so the command asks for one.
        return button_for(label, partial(ExtendPoll, poll=poll, until=unparsed(until)), poll.group_id)
    return button


def format_unanswered(period: PollWithUnansweredComments) -> LazyText:
    """Say how many comments on a text await a response."""
    return Plural(
        "{n} comment on “{question}” is still awaiting a response.",
        "{n} comments on “{question}” are still awaiting a response.",
        n=period.unanswered_count,
        question=period.question,
    )


def _format_public_period(poll: Poll) -> LazyText:
    """Say from when a scheduled consultation is open, or until when an open one is."""
    if poll.state == PollStatus.SCHEDULED:
        return format_public_opening_time(poll)
    if poll.method == VotingMethod.SIGNATURES:
        return Text("Open for signatures until {closes}.", closes=ShortDateTime(poll.closes_at))
    return Text("Open for public comment until {closes}.", closes=ShortDateTime(poll.closes_at))


def format_public_opening_time(poll: Poll) -> LazyText:
    """Say when a scheduled call to the public opens."""
    if poll.method == VotingMethod.SIGNATURES:
        return Text("Open for signatures from {opens}.", opens=ShortDateTime(poll.opens_at))
    return Text("Open for public comment from {opens}.", opens=ShortDateTime(poll.opens_at))
