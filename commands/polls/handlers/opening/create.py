"""Creating a poll, and opening it at once or scheduling it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any

from bot.blocks import ButtonRow, Paragraph
from bot.errors import CommandError, FieldError
from bot.framework.context import CommandContext
from bot.framework.events import ChannelAdded, ProposalPosted
from bot.framework.params import LongTextParam
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.i18n.catalog import translate
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.charters import load_charter
from bot.models.delivery_log import REMINDER_WINDOW
from bot.models.interactions import FieldType, Form, FormField, Reply
from bot.models.notifications import in_a_week
from bot.rendering.delivery_log import render_no_email
from commands.polls import commands
from commands.polls.commands import Open
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import MOST_OPEN, count_eligible, get_roll, get_rules, roll_as_json
from commands.polls.handlers.opening import charter_limits, mentions, vote_invalidation, web_forms
from commands.polls.handlers.opening.quotas import must_have_poll_left
from commands.polls.handlers.opening.recurring import begin, next_times, resumed
from commands.polls.handlers.opening.validation import Draft, draft
from commands.polls.handlers.voting.eligibility import add_substitutes
from commands.polls.handlers.voting.quorum import apply_quorum, enough_from
from commands.polls.models import (
    CARD,
    CLOSE_JOB,
    LATE_CARD_JOB,
    MIN_DURATION_FOR_REMINDER,
    OPEN_JOB,
    PLAN_REMINDERS_JOB,
    REMINDER,
)
from commands.polls.public_comment import permissions
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, ReservedVotes, RollSize, roll_total
from commands.polls.views import card, consultation, page
from commands.polls.views.labels import make_poll_button
from storage.account import delivery_log, notifications
from storage.charters import charters
from storage.db import short_ids
from storage.db.normalize import normalize_name
from storage.engine import outbox
from storage.groups import groups
from storage.members import people, role_mappings, sync_requests
from storage.polls import (
    office_votes,
    parts,
    personnel,
    poll_series,
    polls,
    secret_ballots,
    text_versions,
    voter_rolls,
)
from storage.polls.office_votes import Roll
from storage.polls.polls import Poll
from storage.polls.states import PollStatus, Visibility
from storage.polls.text_versions import Asked
from storage.session import UnitOfWork

MORE_DAYS = Text("More time to vote")
"""The reason in the audit log when a proposer extends a short poll right after posting it."""


def open_poll(
    ctx: CommandContext[UnitOfWork],
    command: Open,
    *,
    follows: int = 0,
    together: bool = False,
    agreed_in: str = "",
) -> Reply:
    """Validate and store a new poll, and open or schedule it.

    Args:
        ctx: The proposer's context.
        command: What was asked for.
        previous_poll_id: The public comment period that it follows, or 0.
        publishes_together: Whether the responses to comments are published all at once.
        meeting_short_id: The meeting that agreed on the proposal, or "".

    Returns:
        The confirmation for the proposer.

    Raises:
        CommandError: The poll is invalid or a duplicate, or the proposer's quota is used up.
    """
    must_have_poll_left(ctx)
    if command.mention:
        mentions.must_be_allowed(ctx)
    series = None
    if recurrence := command.every or resumed(ctx.tx, command.like):
        command, series = begin(ctx, replace(command, every=recurrence), recurrence)
    prepared = draft(ctx, command)
    if prepared.poll.asks_everybody:
        permissions.must_reach_them(ctx)
    tx, group = ctx.tx, ctx.group
    if not command.again:
        must_be_new(tx, prepared.poll, again=True)
    poll = add_poll(ctx, prepared)
    row = polls.get_row(tx, poll.id)
    row.follows, row.together, row.agreed_in, row.mentions = follows, together, agreed_in, command.mention
    if series is not None:
        tx.add(series.of_first(poll.id))
    if poll.opens_at > ctx.now:
        outbox.schedule_job(tx, OPEN_JOB, poll.key, poll.opens_at)
        log_poll_event(ctx, poll, "poll.scheduled", ctx.membership.number, facts_of(tx, poll))
    else:
        poll = open_now(ctx, poll, prepared.roll, ctx.membership.number)
    if poll.asks_everybody:
        blocks = consultation.posted(poll)
    elif get_rules(poll).few:
        reason = translate(MORE_DAYS.source, group.language)
        blocks = card.posted(poll, count_eligible(poll), enough_from(tx, poll, poll.opens_at), reason)
    else:
        blocks = card.posted(poll, count_eligible(poll), again=series.rhythm.words() if series else None)
    if not poll.asks_everybody:
        blocks += render_no_email(
            notifications.list_unreachable_names(
                tx, group.id, bool(groups.list_channel_addresses(tx, group.id))
            )
        )
    is_proposal = series is None and poll.method != VotingMethod.AVAILABILITY
    for question in ctx.emit(ProposalPosted(poll.id)) if is_proposal else ():
        blocks += Paragraph(question), ButtonRow((make_poll_button(poll, Text("Answer"), "words answer"),))
    return Reply(blocks, entry=page.entry(poll))


def must_be_new(tx: UnitOfWork, new: Poll, *, again: bool) -> None:
    """Check that no open poll has the same question and options.

    With `can_override`, the error offers to post the poll anyway.
    """
    question, options = comparable(new.question), [*map(comparable, new.options)]
    for poll in polls.list_polls(tx, new.group_id, PollStatus.OPEN, None, MOST_OPEN):
        if comparable(poll.question) == question and [*map(comparable, poll.options)] == options:
            text = Text("This question is open already.")
            show = make_poll_button(poll, Text("Show it"), "poll show")
            override = Text("Post anyway"), "yes"
            errors = (FieldError("again", text, (override,)),) if again else ()
            raise CommandError(text, faults=errors, buttons=(show,))


def comparable(text: str) -> str:
    """Reduce a text to its normalised letters and digits, so that "Again?" equals "again"."""
    return "".join(char for char in normalize_name(text) if char.isalnum())


def rules_of_calls(ctx: CommandContext[UnitOfWork], kind: str = "") -> PollRules:
    """Return the charter's rules for finding consensus, or default rules for a non-binding call if it has none."""
    limits = charter_limits.bounds_of(ctx.tx, ctx.group.id, kind, [])
    consensus_methods = (VotingMethod.CALL, VotingMethod.LAZY, VotingMethod.ROUGH)
    fallback = VotingMethod.CONSENT if VotingMethod.CONSENT in limits.methods else VotingMethod.CALL
    method = next((candidate for candidate in limits.methods if candidate in consensus_methods), fallback)
    return limits.rules(method) or PollRules(method)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form for a new poll with a week's deadline and, when a poll is repeated, its texts.

    The quota is checked first, so that nobody fills in a form that they cannot submit.
    """
    must_have_poll_left(ctx)
    like = known.get("like")
    previous_values = (
        {"question": like.question, "options": "\n".join(like.options)} if isinstance(like, Poll) else {}
    )
    if isinstance(like, Poll) and like.asks_everybody:
        previous_values["parts"] = _written_parts(ctx.tx, like)
        text = FormField("text", Text("Text"), FieldType.LONG, value=like.text, most=commands.TEXT)
        form = form if like.parts else replace(form, fields=(form.fields[0], text, *form.fields[1:]))
    if form.path == Open.path and (
        ctx.tx.capabilities.get(ctx.account).has_pages or (isinstance(like, Poll) and like.parts)
    ):
        form = _with_parts(ctx, form, like)

    if resumed(ctx.tx, like):  # The recurrence determines the deadline.
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "closes"))

    def prefill(field: FormField) -> FormField:
        if field.name == "closes" and not field.value:
            return replace(field, value="in 1 week", at=in_a_week(ctx.now, ctx.locale.zone), required=True)
        if form.path == "call" and not rules_of_calls(ctx).assents:
            field = replace(field, hint=None)  # The hint would wrongly say that silence is consent.
        return replace(field, value=field.value or previous_values.get(field.name, ""))

    has_pages = ctx.tx.capabilities.get(ctx.account).has_pages
    if has_pages and form.path in (Open.path, commands.ConsensusCall.path):
        form = web_forms.for_page(ctx, known, form)
    return mentions.offered(ctx, form.map_fields(prefill))


def _with_parts(ctx: CommandContext[UnitOfWork], form: Form, like: Poll | None) -> Form:
    """Add the field for items. When a multipart poll is repeated, it replaces the options and the method."""
    text = _written_parts(ctx.tx, like) if like is not None and like.parts else ""
    param = get_signature(Open).by_name["parts"]
    assert isinstance(param.kind, LongTextParam)
    hint = Text("One per line. An empty line ends a longer one.")
    field = FormField(
        "parts",
        param.kind.label or param.kind.description,
        FieldType.LONG,
        hint=hint,
        value=text,
        most=param.kind.max_length,
    )
    # A redisplayed form already has the field, with what was typed.
    if any(existing.name == "parts" for existing in form.fields):
        return form
    others = [existing for existing in form.fields if not text or existing.name not in ("options", "method")]
    return replace(form, fields=(*others[:1], field, *others[1:]))


def _written_parts(tx: UnitOfWork, like: Poll) -> str:
    """Format a poll's items as they would be entered in the form."""
    items = polls.list_items(tx, like.id)
    return "\n\n".join(f"{item.part}. {item.question}\n{item.text}".strip() for item in items)


def open_for(ctx: CommandContext[UnitOfWork], ready: Draft) -> Poll:
    """Store a draft and open it at once, on behalf of another feature."""
    return open_now(ctx, add_poll(ctx, ready), ready.roll, ctx.membership.number, ready.office_roll)


def channel_added(ctx: CommandContext[UnitOfWork], event: ChannelAdded) -> None:
    """Post the cards of the open polls in a channel that was added to the group."""
    for poll in polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, None, MOST_OPEN):
        outbox.enqueue_card(ctx.tx, CARD, poll.key, event.channel, ctx.now)


def add_poll(ctx: CommandContext[UnitOfWork], ready: Draft) -> Poll:
    """Store a draft as a numbered poll that is not yet open, with its items and its charter."""
    tx, limits = ctx.tx, ready.bounds
    number = short_ids.next_number(tx, ctx.group.id, "poll")
    poll = polls.add(tx, ready.poll.model_copy(update={"number": number}))
    charters.open_under(tx, poll.id, limits.kept.id, limits.kind, applies=ready.applies)
    parts.add(tx, poll, [parts.NewPart(item.number, item.title, item.text) for item in ready.parts])
    return poll


def open_now(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    roll: tuple[RollSize, ...],
    by: int | None,
    office_roll: Roll | None = None,
) -> Poll:
    """Open a stored poll: freeze its roll and rules, schedule its jobs, and post its card.

    Args:
        ctx: The context of the command or job.
        poll: The stored poll.
        roll: The current size of each stakeholder group.
        actor: The participant who opens it, or None if it was scheduled.
        office_roll: The voters, for a vote about an office.

    Returns:
        The poll, reloaded in its open state.
    """
    tx, opened_at, group_id, closes_at = ctx.tx, ctx.now, poll.group_id, poll.closes_at
    roll = () if poll.asks_everybody else roll
    rules = apply_quorum(tx, poll, opened_at, closes_at, office_roll=office_roll)
    reserved = office_roll.reserved if office_roll else role_mappings.count_unseen_voters(tx, group_id)
    row = polls.get_row(tx, poll.id)
    if rules.turnout > roll_total(roll).seats:  # A poll cannot be made binding by removing the other voters.
        row.binding = False
    row.state, row.opens_at, row.closes_at = PollStatus.OPEN, opened_at, closes_at
    row.rules, row.roll = json.dumps(rules.to_json()), roll_as_json(roll)
    row.marks = str(ReservedVotes(reserved)) if roll else ""
    if office_roll:
        office_votes.freeze_roll(tx, poll.id, office_roll)
    elif roll:
        voter_rolls.freeze(tx, poll.id, group_id, opened_at, closes_at)
    alternates = add_substitutes(ctx, poll, roll)
    if poll.visibility == Visibility.SECRET:
        secret_ballots.keep_secret(tx, poll.id, ctx.generate_key())
    add_closing_timers(ctx, poll.model_copy(update={"opens_at": opened_at}), closes_at)
    plan_next(ctx, poll)  # Scheduled second, so that this poll closes first if both jobs are due together.
    for previous in poll_series.earlier(tx, poll.id, 1) if poll.is_check_in else ():
        outbox.refresh_cards(tx, CARD, previous.key)  # The previous round's card is deleted.
    sync_requests.ask(tx, group_id, opened_at)
    for channel in groups.list_channel_addresses(tx, group_id):
        outbox.enqueue_card(tx, CARD, poll.key, channel, opened_at)
    if roll:
        delivery_log.wake_email_members(tx, group_id, opened_at)
    for voter in office_roll.voters if office_roll else ():
        if not voter.has_vote_now:  # Former voters have no other reason to look.
            delivery_log.wake(tx, voter.person_id, opened_at, urgent=True, repeat=poll.key)
    if poll.parts:
        parts.follow(tx, poll.id)
    language = people.get_group(tx, group_id).language
    polls.list_readings(tx, vote_invalidation.readings_of(tx, poll, language, text_versions.EVERYBODY))
    opened = polls.find_by_key(tx, group_id, poll.key)
    assert opened is not None, "the poll was just stored"
    member_facts: dict[str, AuditValue] = {"roll": _roll_facts(tx, opened)}
    if alternates:
        member_facts["substitutes"] = [
            {"participant": alternate.number, "for": alternate.stands_for}
            for alternate in sorted(alternates, key=lambda alternate: alternate.number)
        ]
    log_poll_event(ctx, opened, "poll.opened", by, facts_of(tx, opened), members=member_facts)
    return opened


def plan_next(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Schedule the next poll of a series as a copy of this one. The series ends when its proposer leaves."""
    tx, recurrence = ctx.tx, poll_series.of_poll(ctx.tx, poll.id)
    if recurrence is None or notifications.person_of(tx, poll.group_id, poll.opener) is None:
        return
    times = next_times(recurrence, poll, ctx.now)
    if times is None:
        return
    number, (opens_at, closes_at) = short_ids.next_number(tx, poll.group_id, "poll"), times
    next_poll = polls.add(
        tx,
        poll.model_copy(
            update={"key": ctx.generate_key(), "number": number, "opens_at": opens_at, "closes_at": closes_at}
        ),
    )
    poll_charter = charters.of_poll(tx, poll.id)
    charter_id = charters.get_current(tx, poll.group_id).id
    charters.open_under(tx, next_poll.id, charter_id, poll_charter.kind, applies=poll_charter.applies)
    parts.add(
        tx,
        next_poll,
        [parts.NewPart(item.part, item.question, item.text) for item in parts.texts(tx, poll.id)],
    )
    tx.add(poll_series.PollRepeat.model_validate(recurrence, update={"poll_id": next_poll.id}))
    outbox.schedule_job(tx, OPEN_JOB, next_poll.key, opens_at)
    log_poll_event(ctx, next_poll, "poll.scheduled", None, facts_of(tx, next_poll))


def add_closing_timers(ctx: CommandContext[UnitOfWork], poll: Poll, closes_at: datetime) -> None:
    """Schedule the job that closes a poll at its deadline, and the one that plans reminders before it."""
    tx, now = ctx.tx, ctx.now
    outbox.schedule_job(tx, CLOSE_JOB, poll.key, closes_at)
    has_reminder = closes_at - poll.opens_at > MIN_DURATION_FOR_REMINDER
    if has_reminder and not poll.asks_everybody:  # In a call to the public, no votes are missing.
        outbox.schedule_job(tx, PLAN_REMINDERS_JOB, poll.key, max(now, closes_at - REMINDER_WINDOW))


def cancel_closing_timers(tx: UnitOfWork, poll: Poll) -> None:
    """Cancel the jobs that depend on a poll's deadline.

    The reminder in the channel is refreshed, so that it shows the new deadline or is deleted.
    """
    outbox.cancel_jobs(tx, CLOSE_JOB, poll.key)
    outbox.cancel_jobs(tx, PLAN_REMINDERS_JOB, poll.key)
    outbox.cancel_jobs(tx, LATE_CARD_JOB, poll.key)
    if poll.reminded_at is not None:
        outbox.refresh_cards(tx, REMINDER, poll.key)


def facts_of(tx: UnitOfWork, poll: Poll) -> dict[str, AuditValue]:
    """Return a poll's texts, rules and schedule as audit facts."""
    options = personnel.recorded_options(poll) if poll.people else poll.options
    optional: dict[str, AuditValue] = {**Asked.of(poll), "options": list(options)}
    optional["digest"] = poll.digest
    optional["translations"] = json.loads(poll.translations or "{}")
    if poll.parts:
        optional["parts"] = [
            {"part": item.part, "question": item.question, **({"text": item.text} if item.text else {})}
            for item in parts.texts(tx, poll.id)
        ]
    facts: dict[str, AuditValue] = {
        "question": poll.wording or poll.question,
        **{name: value for name, value in optional.items() if value},
        "method": poll.method,
        "binding": "yes" if poll.binding else "no",
        "rules": get_rules(poll).to_json(),
        "visibility": poll.visibility,
        "reasons": poll.reasons,
        "opens": audit_chain.format_timestamp(poll.opens_at),
        "closes": audit_chain.format_timestamp(poll.closes_at),
    }
    poll_charter = charters.of_poll(tx, poll.id)
    if poll.agreed_in:
        facts["meeting"] = poll.agreed_in
    if poll_charter.applies:
        preset = load_charter(poll_charter.rules).preset
        facts["charter"] = {"preset": preset, "version": poll_charter.version}
        if poll_charter.kind:
            facts["kind"] = poll_charter.kind
    return facts


def _roll_facts(tx: UnitOfWork, poll: Poll) -> list[AuditValue]:
    """Return the roll as audit facts: the participants of each stakeholder group, and which of them are away."""
    sections = {
        (name, is_available): numbers for name, is_available, numbers in voter_rolls.participants(tx, poll.id)
    }
    facts: list[AuditValue] = []
    for size in get_roll(poll):
        present, away = (sections.get((size.stakeholder, available), []) for available in (True, False))
        group: dict[str, AuditValue] = {
            "stakeholder": size.stakeholder,
            "participants": [*sorted(present + away)],
        }
        facts.append({**group, "away": [*sorted(away)]} if away else group)
    return facts
