"""Validating a new poll completely before anything is written."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timedelta
from fractions import Fraction
from typing import Any

from bot.blocks import make_button
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument, past_date_error
from bot.framework.context import CommandContext
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, ShortDateTime, Text, join_and
from bot.i18n.catalog import translate
from bot.models.charters import PollPolicy
from bot.parse.urls import invalid_url_text, is_public_url
from commands.polls.commands import Open
from commands.polls.handlers.opening import charter_limits, method_options
from commands.polls.handlers.opening.charter_limits import Bounds
from commands.polls.handlers.voting.eligibility import count_office_roll, roll_now
from commands.polls.rules.item_lists import LONGEST_TEXT, MOST, BadParts, PartsFault, PartText, read_parts
from commands.polls.rules.methods import STEPS, Secrecy, VotingMethod
from commands.polls.rules.options import BadOptions, OptionsFault, are_usual, check_options
from commands.polls.rules.poll_rules import PollRules, RollSize, roll_total
from commands.polls.rules.secrecy import FEW
from commands.polls.rules.thresholds import BadFraction, Threshold
from commands.polls.rules.time_slots import moment
from storage.charters.charters import StoredCharter
from storage.polls import office_votes
from storage.polls.office_votes import Roll
from storage.polls.polls import Poll, to_everybody
from storage.polls.states import PollStatus, Reasons, Visibility
from storage.polls.text_versions import Asked
from storage.session import UnitOfWork

WEEK = timedelta(days=7)
"""The duration of a poll if neither the proposer nor the charter sets one."""
SHORTEST = timedelta(minutes=1)
LONGEST = timedelta(days=400)


@frozen(kw_only=True)
class Draft:
    """A validated poll that is not yet stored or numbered."""

    poll: Poll
    roll: tuple[RollSize, ...]
    bounds: Bounds
    """The charter, whose rules bind the poll if `is_under_charter` is set."""
    applies: bool
    """Whether the charter's rules govern the poll."""
    parts: tuple[PartText, ...] = ()
    office_roll: Roll | None = None
    """The voters, if it is a vote about an office."""


def draft(
    ctx: CommandContext[UnitOfWork],
    command: Open,
    *,
    decides: bool = False,
    charter: StoredCharter | None = None,
    for_office: bool = False,
) -> Draft:
    """Validate a request for a poll against the charter and the current roll.

    Args:
        ctx: The proposer's context.
        command: What was asked for.
        has_purpose: Whether a feature carries out the result. The poll is then binding, votes alone decide
            it, and the feature chooses the tally method.
        charter: The charter to apply, or None for the one in force.
        for_office: Whether to use the roll of a vote about an office.

    Returns:
        The draft. Nothing has been written.

    Raises:
        CommandError: The request is invalid. The error lists every invalid field.
    """
    if command.method is VotingMethod.NAMES and not decides:
        election_button = make_button(Text("New election"), "election open", ctx.group.id)
        raise CommandError(Text("To ask who stands, begin an election."), buttons=(election_button,))
    errors: list[FieldError] = []
    command = _simplified(ctx, command, errors)
    limits = charter_limits.bounds_of(ctx.tx, ctx.group.id, command.kind, errors, charter)
    if decides and command.rule:
        limits = replace(limits, terms=replace(limits.terms, counting="", ratio=""))
    if is_check_in(command):  # A check-in decides nothing, so the rules for decisions do not apply.
        limits = replace(limits, terms=PollPolicy())
    method = command.method or _usual(limits, command.options, decides=decides)
    requested = _typed(method, command) | method_options.rules_of_method(limits, method, command, errors)
    charter_rules = limits.rules(method)
    binding = decides or charter_limits.binds(limits, method, command, errors)
    duration = limits.lasting(WEEK) if charter_rules or decides else WEEK
    opens_at = command.opens or ctx.now
    closes_at = command.closes or opens_at + (max(duration, WEEK) if decides else duration)
    options = stored_answers(ctx, method, command.options, opens_at, errors)
    if method is VotingMethod.AVAILABILITY and options and not command.closes:
        closes_at = min(closes_at, _before(moment(options[0]), opens_at, limits.terms.minimum))
    errors += _wrong_times(ctx.now, opens_at, closes_at)
    if not (command.parts and method is VotingMethod.SCORE):
        errors += wrong_options(method, options)
    if command.link and not is_public_url(command.link):
        errors.append(FieldError("link", invalid_url_text()))
    items = _parts(command, method, errors)
    visibility = _visibility(method, limits.terms.visibility if charter_rules else "", secret=command.secret)
    if visibility is Visibility.SECRET and method.traits.secrecy is Secrecy.NEVER:
        text = Text("This way of voting is by name. Leave out {secret}.", secret=Code("secret:yes"))
        errors.append(FieldError("secret", text))
    rules: PollRules | None = None
    if charter_rules is not None:
        if not errors:
            errors += charter_limits.too_short(limits, ctx.now, opens_at, closes_at)
        errors += charter_limits.wrong_visibility(limits, visibility)
        rules = charter_limits.tightened(limits, charter_rules, requested, errors)
    if errors:
        raise CommandError(errors[0].text, ErrorCode.MALFORMED, tuple(errors))
    rules = rules or PollRules(method, **requested)
    if decides:
        rules = replace(rules, declared=False)
    if visibility is Visibility.SECRET:
        rules = replace(rules, secret=True, publish=command.publish)
    roll: tuple[RollSize, ...] = ()
    office_roll = office_votes.make_roll(ctx.tx, ctx.group.id, opens_at, closes_at) if for_office else None
    if not to_everybody(method):
        roll = (
            count_office_roll(ctx.tx, ctx.group.id, office_roll)
            if office_roll
            else roll_now(ctx.tx, ctx.group.id, opens_at, closes_at)
        )
        _check_roll(rules, roll, limits if charter_rules else None, binding=binding)
    poll = Poll(
        key=ctx.generate_key(),
        group_id=ctx.group.id,
        number=0,
        state=PollStatus.SCHEDULED,
        question=command.question,
        **Asked.of(command),
        method=method.value,
        options=options,
        rules=json.dumps(rules.to_json()),
        visibility=visibility,
        binding=binding,
        is_check_in=is_check_in(command),
        asked_in=str(ctx.request.channel) if ctx.request.channel.thread else "",
        reasons=Reasons(limits.terms.reasons or Reasons.OPTIONAL),
        opener=ctx.membership.number,
        opens_at=opens_at,
        closes_at=closes_at,
        parts=len(items),
    )
    return Draft(
        poll=poll,
        roll=roll,
        bounds=limits,
        applies=charter_rules is not None,
        parts=items,
        office_roll=office_roll,
    )


def is_check_in(command: Open) -> bool:
    """Return whether a new poll is a check-in: recurring, and not binding, of a charter's kind, or public."""
    is_proposal = command.binding or command.kind or to_everybody(command.method or "")
    return command.every is not None and not is_proposal


def _parts(command: Open, method: VotingMethod, faults: list[FieldError]) -> tuple[PartText, ...]:
    """Parse the items of a multipart poll. They all share their parent's choices."""
    if not command.parts.strip():
        return ()
    if (method.has_options and method is not VotingMethod.SCORE) or command.options:
        text = Text("Parts get yes or no, or points. Leave out your answers, or the parts.")
        faults.append(FieldError("options" if command.options else "method", text))
    elif command.secret:
        faults.append(FieldError("secret", Text("Parts are voted on by name. Ask a secret question alone.")))
    try:
        return read_parts(command.parts)
    except BadParts as error:
        faults.append(FieldError("parts", _bad_parts(error)))
        return ()


def _bad_parts(bad: BadParts) -> LazyText:
    match bad.fault:
        case PartsFault.FEW:
            return Text("Write at least two parts, one per line.")
        case PartsFault.MANY:
            return Text("{most} parts at most. These are {n}.", most=MOST, n=int(bad.about))
        case PartsFault.TWICE:
            return Text("Two parts have the number {number}. Give each its own.", number=bad.about)
        case PartsFault.LONG:
            return Text(
                "Part {number} is too long. It can have {most} characters.",
                number=bad.about,
                most=LONGEST_TEXT,
            )


def _simplified(ctx: CommandContext[UnitOfWork], command: Open, faults: list[FieldError]) -> Open:
    """Drop options that are only yes and no, settle whether the poll is advisory, and make the quorum a share."""
    if command.method is None and are_usual(command.options):
        command = replace(command, options=())
    # Scores inform a decision but do not make it.
    is_scored = command.parts and command.method is VotingMethod.SCORE
    if (command.advisory or is_scored) and command.binding is None:
        command = replace(command, binding=False)
    if command.quorum is None:
        return command
    available = roll_total(roll_now(ctx.tx, ctx.group.id, ctx.now, ctx.now + WEEK)).available
    return replace(command, quorum=share_of(command.quorum, available, faults))


def stored_answers(
    ctx: CommandContext[UnitOfWork],
    method: VotingMethod,
    options: tuple[str, ...],
    opens_at: datetime,
    faults: list[FieldError],
) -> tuple[str, ...]:
    """Return the options in stored form: time slots for an availability poll, and yes and no for a plain hum."""
    if method is VotingMethod.AVAILABILITY:
        return method_options.moments(ctx, options, opens_at, faults)
    if method is VotingMethod.HUM and not options:  # People hum for the proposal, and then against it.
        return tuple(translate(label, ctx.group.language) for label in ("Yes", "No"))
    return options


def _check_roll(rules: PollRules, roll: Sequence[RollSize], bounds: Bounds | None, *, binding: bool) -> None:
    """Check that the roll is large and varied enough for the poll. `limits` is None unless the charter applies."""
    if not roll_total(roll).seats:
        raise CommandError(Text("Nobody can vote here yet. Ask people to join: {join}.", join=Code("/join")))
    if bounds is not None:
        charter_limits.check_roll(bounds, roll)
    method_options.check_reach(rules, roll)
    if binding:
        _check_secrecy(rules, roll)


def _before(meeting: datetime, opens_at: datetime, minimum: timedelta | None) -> datetime:
    """Return the default deadline of an availability poll: a day before its first slot, or halfway to it."""
    lead_time = meeting - opens_at
    duration = max(lead_time - timedelta(days=1), lead_time / 2, minimum or timedelta())
    return (opens_at + duration).replace(second=0, microsecond=0)


def _check_secrecy(rules: PollRules, roll: Sequence[RollSize]) -> None:
    """Check that the result would not have to reveal how a small stakeholder group voted.

    Merging that group with others would be weaker than the rules require.
    """
    has_small_group = any(size.stakeholder and 0 < size.seats < FEW for size in roll)
    if rules.secret and rules.group_threshold and has_small_group:
        text = Text(
            "Each stakeholder group must agree, and small ones could not stay secret. A secret poll can only"
            " advise here."
        )
        raise invalid_argument("advisory", text, (Text("Post as advisory"), "yes"))


def share_of(wanted: Fraction | int | Threshold, available: int, faults: list[FieldError]) -> Fraction | None:
    """Convert a number of voters or a threshold to a share of the available voters.

    Return None if nobody is available, or if it exceeds their number, which adds to `errors`.
    """
    if isinstance(wanted, Fraction):
        return wanted
    needed = wanted if isinstance(wanted, int) else wanted.needed(available)
    if needed > available > 0:
        text = Plural(
            "Only {n} person can vote here now. Choose fewer.",
            "Only {n} people can vote here now. Choose fewer.",
            n=available,
        )
        faults.append(FieldError("quorum", text))
    return Fraction(needed, available) if needed <= available and available else None


def _usual(bounds: Bounds, options: tuple[str, ...], *, decides: bool) -> VotingMethod:
    """Return the method for a poll that names none.

    A poll with a purpose needs a method that decides. If the charter has none, consent is used, which is
    the strictest.
    """
    method = bounds.method(options, decides=decides)
    if decides and method is None:
        return VotingMethod.CONSENT
    return method or (VotingMethod.CHOICE if options else VotingMethod.VOTE)


def _wrong_times(at: datetime, opens_at: datetime, closes_at: datetime) -> Iterator[FieldError]:
    if opens_at < at:
        yield FieldError(
            "opens", Text("{time} has passed. Leave it out to open now.", time=ShortDateTime(opens_at))
        )
    elif opens_at - at > LONGEST:
        text = Text("A poll opens within {most} days. Choose an earlier time.", most=LONGEST.days)
        yield FieldError("opens", text)
    if closes_at <= at:
        yield from past_date_error("closes", closes_at).faults
        return
    if closes_at <= opens_at:
        text = Text(
            "It would close before it opens. Choose a later time than {opens}.", opens=ShortDateTime(opens_at)
        )
    elif closes_at - opens_at < SHORTEST:
        text = Text("A poll is open for a minute at least. Choose a later time.")
    elif closes_at - opens_at > LONGEST:
        text = Text("A poll is open for {most} days at most. Choose an earlier time.", most=LONGEST.days)
    else:
        return
    yield FieldError("closes", text)


def wrong_options(method: VotingMethod, options: tuple[str, ...]) -> Iterator[FieldError]:
    """Yield an error if the options do not suit the method.

    For gradients of agreement, options only relabel the steps, which keep their order and effect.
    """
    if not options and not method.has_options:
        return
    if method is VotingMethod.GRADIENTS and len(options) != len(STEPS):
        text = Text(
            "Gradients have {steps} steps, from endorsement to veto. Give a word for each, separated by"
            " {bar}, or leave them out.",
            steps=len(STEPS),
            bar=Code("|"),
        )
        yield FieldError("options", text)
    elif not method.has_options and method is not VotingMethod.GRADIENTS:
        choice = Code("method:choice")
        text = Text(
            "{method} has answers of its own. For yours, use {other}.",
            method=Code(method.value),
            other=choice,
        )
        yield FieldError("options", text)
    else:
        try:
            check_options(options, method.traits.form)
        except BadOptions as error:
            yield FieldError("options", _bad_options(error))


def _bad_options(bad: BadOptions) -> LazyText:
    labels = join_and(*bad.labels)
    match bad.fault:
        case OptionsFault.FEW:
            example = Code(Text('options:"Geneva, Nairobi"'))
            return Text("A choice needs two answers at least, such as {example}.", example=example)
        case OptionsFault.BLANK:
            return Text("One of the answers is empty.")
        case OptionsFault.TWICE:
            return Text("These answers read alike: {labels}. Change one of them.", labels=labels)
        case OptionsFault.MISLEADING:
            return Text("These answers look like numbers or lists: {labels}. Use other words.", labels=labels)


def _visibility(method: VotingMethod, usual: str, *, secret: bool | None) -> Visibility:
    """Return the visibility of votes. `default` comes from the charter, and a hum is always secret."""
    if secret or method.traits.secrecy is Secrecy.ALWAYS:
        return Visibility.SECRET
    if method is VotingMethod.AVAILABILITY:
        return Visibility.OPEN
    return Visibility(usual or Visibility.AFTER)


def _typed(method: VotingMethod, command: Open) -> dict[str, Any]:
    """Return the requested `PollRules` fields that are not specific to one method."""
    shares = {"quorum": command.quorum, "group_quorum": command.group_quorum}
    values: dict[str, Any] = {name: share for name, share in shares.items() if share is not None}
    if command.groups and method.traits.decides:
        values["groups"] = command.groups
    for name in ("threshold", "group_threshold"):
        if (raw := getattr(command, name)) and method.takes_threshold:
            with suppress(BadFraction):  # `parse_method_rules` reports this error.
                values[name] = Threshold.parse(raw, method.base)
    return values
