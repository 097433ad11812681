"""How a poll opens: at once, or later by a timer."""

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
"""The reason in the record if the person who asked gives a short poll more days at once."""


def open_poll(
    ctx: CommandContext[UnitOfWork],
    command: Open,
    *,
    follows: int = 0,
    together: bool = False,
    agreed_in: str = "",
) -> Reply:
    """Open or schedule a poll. The keyword arguments are the columns of `PollRow` that only calls set."""
    must_have_poll_left(ctx)
    if command.mention:
        mentions.must_be_allowed(ctx)
    series = None
    if every := command.every or resumed(ctx.tx, command.like):
        command, series = begin(ctx, replace(command, every=every), every)
    ready = draft(ctx, command)
    if ready.poll.asks_everybody:
        permissions.must_reach_them(ctx)
    tx, group = ctx.tx, ctx.group
    if not command.again:
        must_be_new(tx, ready.poll, again=True)
    poll = add_poll(ctx, ready)
    row = polls.get_row(tx, poll.id)
    row.follows, row.together, row.agreed_in, row.mentions = follows, together, agreed_in, command.mention
    if series is not None:
        tx.add(series.of_first(poll.id))
    if poll.opens_at > ctx.now:
        outbox.schedule_job(tx, OPEN_JOB, poll.key, poll.opens_at)
        log_poll_event(ctx, poll, "poll.scheduled", ctx.membership.number, facts_of(tx, poll))
    else:
        poll = open_now(ctx, poll, ready.roll, ctx.membership.number)
    if poll.asks_everybody:
        posted = consultation.posted(poll)
    elif get_rules(poll).few:
        reason = translate(MORE_DAYS.source, group.language)
        posted = card.posted(poll, count_eligible(poll), enough_from(tx, poll, poll.opens_at), reason)
    else:
        posted = card.posted(poll, count_eligible(poll), again=series.rhythm.words() if series else None)
    if not poll.asks_everybody:
        posted += render_no_email(
            notifications.list_unreachable_names(
                tx, group.id, bool(groups.list_channel_addresses(tx, group.id))
            )
        )
    is_proposal = series is None and poll.method != VotingMethod.AVAILABILITY
    for question in ctx.emit(ProposalPosted(poll.id)) if is_proposal else ():
        posted += Paragraph(question), ButtonRow((make_poll_button(poll, Text("Answer"), "words answer"),))
    return Reply(posted, entry=page.entry(poll))


def must_be_new(tx: UnitOfWork, new: Poll, *, again: bool) -> None:
    """Raises CommandError where the same question with the same answers is open. `again`: whether one can post it all the
    same."""
    question, answers = comparable(new.question), [*map(comparable, new.options)]
    for poll in polls.list_polls(tx, new.group_id, PollStatus.OPEN, None, MOST_OPEN):
        if comparable(poll.question) == question and [*map(comparable, poll.options)] == answers:
            text = Text("This question is open already.")
            show = make_poll_button(poll, Text("Show it"), "poll show")
            anyway = Text("Post anyway"), "yes"
            faults = (FieldError("again", text, (anyway,)),) if again else ()
            raise CommandError(text, faults=faults, buttons=(show,))


def comparable(text: str) -> str:
    """A question or an answer without its signs: “Again?” and “again” are one."""
    return "".join(sign for sign in normalize_name(text) if sign.isalnum())


def rules_of_calls(ctx: CommandContext[UnitOfWork], kind: str = "") -> PollRules:
    """The group's own way to consensus. Where its rules have none, a call asks for advice."""
    bounds = charter_limits.bounds_of(ctx.tx, ctx.group.id, kind, [])
    by_consensus = (VotingMethod.CALL, VotingMethod.LAZY, VotingMethod.ROUGH)
    consent = VotingMethod.CONSENT if VotingMethod.CONSENT in bounds.methods else VotingMethod.CALL
    method = next((each for each in bounds.methods if each in by_consensus), consent)
    return bounds.rules(method) or PollRules(method)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in: a week, and the question and answers of a poll that is asked again. Who cannot ask now is told before
    they write."""
    must_have_poll_left(ctx)
    like = known.get("like")
    old = {"question": like.question, "options": "\n".join(like.options)} if isinstance(like, Poll) else {}
    if isinstance(like, Poll) and like.asks_everybody:
        old["parts"] = _written_parts(ctx.tx, like)
        text = FormField("text", Text("Text"), FieldType.LONG, value=like.text, most=commands.TEXT)
        form = form if like.parts else replace(form, fields=(form.fields[0], text, *form.fields[1:]))
    if form.path == Open.path and (
        ctx.tx.capabilities.get(ctx.account).has_pages or (isinstance(like, Poll) and like.parts)
    ):
        form = _with_parts(ctx, form, like)

    if resumed(ctx.tx, like):  # Its rhythm says when it closes.
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "closes"))

    def filled(field: FormField) -> FormField:
        if field.name == "closes" and not field.value:
            return replace(field, value="in 1 week", at=in_a_week(ctx.now, ctx.locale.zone), required=True)
        if form.path == "call" and not rules_of_calls(ctx).assents:
            field = replace(field, hint=None)  # It says that silence counts as agreement.
        return replace(field, value=field.value or old.get(field.name, ""))

    has_pages = ctx.tx.capabilities.get(ctx.account).has_pages
    if has_pages and form.path in (Open.path, commands.ConsensusCall.path):
        form = web_forms.for_page(ctx, known, form)
    return mentions.offered(ctx, form.map_fields(filled))


def _with_parts(ctx: CommandContext[UnitOfWork], form: Form, like: Poll | None) -> Form:
    """Where there is room for long texts, and where the poll that is asked again has parts. These take the place of
    answers."""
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
    if any(each.name == "parts" for each in form.fields):  # It comes back with what was typed.
        return form
    others = [each for each in form.fields if not text or each.name not in ("options", "method")]
    return replace(form, fields=(*others[:1], field, *others[1:]))


def _written_parts(tx: UnitOfWork, like: Poll) -> str:
    """As one would write them."""
    every = polls.list_items(tx, like.id)
    return "\n\n".join(f"{part.part}. {part.question}\n{part.text}".strip() for part in every)


def open_for(ctx: CommandContext[UnitOfWork], ready: Draft) -> Poll:
    """Opens a poll for another feature."""
    return open_now(ctx, add_poll(ctx, ready), ready.roll, ctx.membership.number, ready.office_roll)


def channel_added(ctx: CommandContext[UnitOfWork], event: ChannelAdded) -> None:
    """A new channel shows the polls that are open."""
    for poll in polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, None, MOST_OPEN):
        outbox.enqueue_card(ctx.tx, CARD, poll.key, event.channel, ctx.now)


def add_poll(ctx: CommandContext[UnitOfWork], ready: Draft) -> Poll:
    """Stores the poll, which is not open yet, and the rules that it is held under."""
    tx, bounds = ctx.tx, ready.bounds
    number = short_ids.next_number(tx, ctx.group.id, "poll")
    poll = polls.add(tx, ready.poll.model_copy(update={"number": number}))
    charters.open_under(tx, poll.id, bounds.kept.id, bounds.kind, applies=ready.applies)
    parts.add(tx, poll, [parts.NewPart(part.number, part.title, part.text) for part in ready.parts])
    return poll


def open_now(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    roll: tuple[RollSize, ...],
    by: int | None,
    office_roll: Roll | None = None,
) -> Poll:
    """From here on, who can vote and the rules are fixed. `by`: the participant who opens it; None for a timer."""
    tx, at, group_id, closes_at = ctx.tx, ctx.now, poll.group_id, poll.closes_at
    roll = () if poll.asks_everybody else roll
    rules = apply_quorum(tx, poll, at, closes_at, office_roll=office_roll)
    unmet = office_roll.reserved if office_roll else role_mappings.count_unseen_voters(tx, group_id)
    row = polls.get_row(tx, poll.id)
    if rules.turnout > roll_total(roll).seats:  # Who sent the others away gets advice only.
        row.binding = False
    row.state, row.opens_at, row.closes_at = PollStatus.OPEN, at, closes_at
    row.rules, row.roll = json.dumps(rules.to_json()), roll_as_json(roll)
    row.marks = str(ReservedVotes(unmet)) if roll else ""
    if office_roll:
        office_votes.freeze_roll(tx, poll.id, office_roll)
    elif roll:
        voter_rolls.freeze(tx, poll.id, group_id, at, closes_at)
    substitutes = add_substitutes(ctx, poll, roll)
    if poll.visibility == Visibility.SECRET:
        secret_ballots.keep_secret(tx, poll.id, ctx.generate_key())
    add_closing_timers(ctx, poll.model_copy(update={"opens_at": at}), closes_at)
    plan_next(ctx, poll)  # Its timer comes second: this one closes first, where both are due together.
    for before in poll_series.earlier(tx, poll.id, 1) if poll.is_check_in else ():
        outbox.refresh_cards(tx, CARD, before.key)  # Its card makes room.
    sync_requests.ask(tx, group_id, at)
    for home in groups.list_channel_addresses(tx, group_id):
        outbox.enqueue_card(tx, CARD, poll.key, home, at)
    if roll:
        delivery_log.wake_email_members(tx, group_id, at)
    for voter in office_roll.voters if office_roll else ():
        if not voter.has_vote_now:  # They have no other reason to look.
            delivery_log.wake(tx, voter.person_id, at, urgent=True, repeat=poll.key)
    if poll.parts:
        parts.follow(tx, poll.id)
    language = people.get_group(tx, group_id).language
    polls.list_readings(tx, vote_invalidation.readings_of(tx, poll, language, text_versions.EVERYBODY))
    now = polls.find_by_key(tx, group_id, poll.key)
    assert now is not None, "the poll was just stored"
    members: dict[str, AuditValue] = {"roll": _roll_facts(tx, now)}
    if substitutes:
        members["substitutes"] = [
            {"participant": each.number, "for": each.stands_for}
            for each in sorted(substitutes, key=lambda each: each.number)
        ]
    log_poll_event(ctx, now, "poll.opened", by, facts_of(tx, now), members=members)
    return now


def plan_next(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """The next poll of a series, as this one was planned. It ends with the membership of the person who asked."""
    tx, repeat = ctx.tx, poll_series.of_poll(ctx.tx, poll.id)
    if repeat is None or notifications.person_of(tx, poll.group_id, poll.opener) is None:
        return
    times = next_times(repeat, poll, ctx.now)
    if times is None:
        return
    number, (opens_at, closes_at) = short_ids.next_number(tx, poll.group_id, "poll"), times
    new = polls.add(
        tx,
        poll.model_copy(
            update={"key": ctx.generate_key(), "number": number, "opens_at": opens_at, "closes_at": closes_at}
        ),
    )
    like = charters.of_poll(tx, poll.id)
    charter = charters.get_current(tx, poll.group_id).id
    charters.open_under(tx, new.id, charter, like.kind, applies=like.applies)
    parts.add(tx, new, [parts.NewPart(old.part, old.question, old.text) for old in parts.texts(tx, poll.id)])
    tx.add(poll_series.PollRepeat.model_validate(repeat, update={"poll_id": new.id}))
    outbox.schedule_job(tx, OPEN_JOB, new.key, opens_at)
    log_poll_event(ctx, new, "poll.scheduled", None, facts_of(tx, new))


def add_closing_timers(ctx: CommandContext[UnitOfWork], poll: Poll, closes_at: datetime) -> None:
    """Timers for the close, and for the private reminders before it."""
    tx, at = ctx.tx, ctx.now
    outbox.schedule_job(tx, CLOSE_JOB, poll.key, closes_at)
    has_reminder = closes_at - poll.opens_at > MIN_DURATION_FOR_REMINDER
    if has_reminder and not poll.asks_everybody:  # There nobody's vote is missing.
        outbox.schedule_job(tx, PLAN_REMINDERS_JOB, poll.key, max(at, closes_at - REMINDER_WINDOW))


def cancel_closing_timers(tx: UnitOfWork, poll: Poll) -> None:
    """Also updates the reminder in the channel: it is deleted, or says the new date."""
    outbox.cancel_jobs(tx, CLOSE_JOB, poll.key)
    outbox.cancel_jobs(tx, PLAN_REMINDERS_JOB, poll.key)
    outbox.cancel_jobs(tx, LATE_CARD_JOB, poll.key)
    if poll.reminded_at is not None:
        outbox.refresh_cards(tx, REMINDER, poll.key)


def facts_of(tx: UnitOfWork, poll: Poll) -> dict[str, AuditValue]:
    """What a poll asks, and by which rules, for the record."""
    options = personnel.recorded_options(poll) if poll.people else poll.options
    optional: dict[str, AuditValue] = {**Asked.of(poll), "options": list(options)}
    optional["digest"] = poll.digest
    optional["translations"] = json.loads(poll.translations or "{}")
    if poll.parts:
        optional["parts"] = [
            {"part": part.part, "question": part.question, **({"text": part.text} if part.text else {})}
            for part in parts.texts(tx, poll.id)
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
    """The participants who can vote, by stakeholder group, and those of them who are away."""
    found = {(name, is_here): numbers for name, is_here, numbers in voter_rolls.participants(tx, poll.id)}
    facts: list[AuditValue] = []
    for size in get_roll(poll):
        here, away = (found.get((size.stakeholder, available), []) for available in (True, False))
        group: dict[str, AuditValue] = {
            "stakeholder": size.stakeholder,
            "participants": [*sorted(here + away)],
        }
        facts.append({**group, "away": [*sorted(away)]} if away else group)
    return facts
