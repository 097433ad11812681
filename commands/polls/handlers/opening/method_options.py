"""What single methods need when a poll is opened, and what they show besides their votes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any
from zoneinfo import ZoneInfo

from bot.dates import AmbiguousDateError, DateParseError, DayBoundary, parse_datetime
from bot.dates.timezones import local_to_utc, to_local_date
from bot.errors import CommandError, FieldError
from bot.framework.context import CommandContext
from bot.i18n import Code, Text
from bot.models.arguments import join_list
from bot.models.charter_values import parse_ratio
from bot.parse.lists import parse_list
from commands.polls.commands import Open
from commands.polls.handlers.opening.charter_limits import Bounds
from commands.polls.rules.houses import read_ways
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import (
    FILL_SEVERAL,
    LEAST_SECRET,
    PollRules,
    RollSize,
    TallyMethod,
    roll_total,
)
from commands.polls.rules.results import PollResult
from commands.polls.rules.scores import is_mark
from commands.polls.rules.thresholds import BadFraction, Threshold
from commands.polls.rules.time_slots import Answer, is_day, moment, stamp_of, suggest
from commands.polls.tally.debian import quorum_of
from storage.members import people
from storage.polls import ballots
from storage.polls.polls import PollBase
from storage.session import UnitOfWork

_MOST_OF_A_DAY = timedelta(hours=22)


def rules_of_method(
    bounds: Bounds, method: VotingMethod, command: Open, faults: list[FieldError]
) -> dict[str, Any]:
    """The fields of `Rules` that this method alone takes, as they were typed."""
    if method is not VotingMethod.RANKED and (command.rule or command.seats):
        text = Text("This is for {methods} only. Leave it out.", methods=Code("method:ranked"))
        faults.append(FieldError("rule" if command.rule else "seats", text))
        return {}
    typed: dict[str, Any] = {}
    if method is VotingMethod.RANKED and _is_ratio(command.threshold):
        if (command.rule or bounds.terms.counting) == TallyMethod.DEBIAN:
            typed["ratio"] = parse_ratio(command.threshold)
        else:
            rule = Code(f"rule:{TallyMethod.DEBIAN.value}")
            text = Text(
                "A ratio compares with the last answer. Add {rule}, or leave the ratio out.", rule=rule
            )
            faults.append(FieldError("threshold", text))
    elif method is VotingMethod.HOUSES and command.threshold and not _is_ratio(command.threshold):
        typed["houses"] = read_ways(command.threshold)
    else:
        faults += _wrong_threshold(method, "threshold", command.threshold)
    faults += _wrong_threshold(method, "group_threshold", command.group_threshold)
    if command.rule:
        typed["counting"] = command.rule
    if command.seats > 1:
        typed["places"] = command.seats
        if wrong := _wrong_places(command):
            faults.append(FieldError("seats", wrong))
            return {}
    return typed


def _is_ratio(typed: str) -> bool:
    try:
        parse_ratio(typed)
    except ValueError:
        return False
    return True


def _wrong_threshold(method: VotingMethod, name: str, typed: str) -> Iterator[FieldError]:
    if not typed:
        return
    if not method.takes_threshold and not (method is VotingMethod.HOUSES and name == "threshold"):
        text = Text("A poll by {method} cannot ask for a share. Leave it out.", method=Code(method.value))
        yield FieldError(name, text)
        return
    try:
        Threshold.parse(typed)
    except BadFraction:
        text = Text(
            "Write one fraction, such as {example}. Houses need {houses}, and ratios {ranked}.",
            houses=Code("method:houses"),
            ranked=Code("method:ranked"),
            example=Code("2/3"),
        )
        yield FieldError(name, text)


def _wrong_places(command: Open) -> Text | None:
    if command.rule not in FILL_SEVERAL:
        rule = Code(f"rule:{TallyMethod.SCOTTISH_STV.value}")
        return Text("This rule elects one. Add {rule}, or leave out the number.", rule=rule)
    if command.seats >= len(command.options):
        return Text("To elect {seats}, write more answers than that.", seats=command.seats)
    return None


def check_reach(rules: PollRules, roll: Sequence[RollSize]) -> None:
    """Raises CommandError for rules that ask for more people, or stakeholder groups, than there are."""
    seats, add = roll_total(roll).seats, Code("/member add")
    groups = sum(1 for size in roll if size.stakeholder and size.seats)
    if rules.method is VotingMethod.HOUSES and groups < 2:
        text = Text(
            "Each stakeholder group is a house, and two are needed. Ask people to join: {join}",
            join=Code("/member join"),
        )
    elif rules.counting is TallyMethod.DEBIAN and (quorum := quorum_of(seats)) > seats:
        text = Text(
            "Debian's rule needs {quorum} people, and {n} can vote. Choose another rule, or"
            " add members: {add}",
            n=seats,
            quorum=quorum,
            add=add,
        )
    elif rules.secret and seats < LEAST_SECRET:
        text = Text("A secret vote needs others to hide among, and only one person can vote here yet.")
    elif rules.least > seats:
        text = Text(
            "{needed} people must agree, and {n} can vote. Ask for fewer, or add members: {add}",
            n=seats,
            needed=rules.least,
            add=add,
        )
    else:
        return
    raise CommandError(text)


def moments(
    ctx: CommandContext[UnitOfWork], options: Sequence[str], opens_at: datetime, faults: list[FieldError]
) -> tuple[str, ...]:
    """The answers of a search for a meeting time as moments or whole days, in order, read on the asker's clock."""
    read: set[str] = set()
    for typed in options:
        try:
            stamp = _stamp(ctx, typed, ctx.now)
        except (AmbiguousDateError, DateParseError):
            example = Code(Text('options:"3 march 14:00 | 4 march 09:00"'))
            text = Text(
                "“{typed}” is no clear time. Write day and hour: {example}", typed=typed, example=example
            )
        else:
            read.add(stamp)
            if moment(stamp) > opens_at:
                continue
            text = Text(
                "{moment} has passed before the poll opens. Choose a later time.", moment=moment(stamp)
            )
            if is_day(stamp):
                text = Text("“{typed}” is too soon for a poll. Choose a later day.", typed=typed)
        faults.append(FieldError("options", text))
        return ()
    return tuple(sorted(read))


def times_as_numbers(ctx: CommandContext[UnitOfWork], options: Sequence[str], typed: str) -> str:
    """An answer to a search for a meeting time, with numbers in the place of dates: `thu 3 dec 14:00, friday maybe`. A
    day alone stands for all its times. Where something is no date of the poll, it is left as it is."""
    items: list[str] = []
    for item in parse_list(typed):
        date, _, mark = item.rpartition(" ")
        is_marked = is_mark(VotingMethod.AVAILABILITY, mark)
        found = [] if item.isdecimal() else _options_at(ctx, options, date if is_marked else item)
        if not found:
            return typed
        items += [f"#{number}={mark if is_marked else 'yes'}" for number in found]
    return join_list(items)


def _span(ctx: CommandContext[UnitOfWork], typed: str, now: datetime) -> tuple[datetime, datetime]:
    """The first and the last moment that is meant. Raises AmbiguousDateError and DateParseError."""
    zone, language = ctx.locale.zone, ctx.locale.language
    first, last = (
        parse_datetime(typed, now=now, zone=zone, language=language, purpose=purpose).at
        for purpose in (DayBoundary.FIRST_DAY, DayBoundary.END)
    )
    return min(first, last), max(first, last)


def _stamp(ctx: CommandContext[UnitOfWork], typed: str, now: datetime) -> str:
    """A day without an hour is the whole day. Raises as `_span`."""
    first, last = _span(ctx, typed, now)
    return stamp_of(to_local_date(last, ctx.locale.zone) if last - first > _MOST_OF_A_DAY else last)


def _options_at(ctx: CommandContext[UnitOfWork], options: Sequence[str], typed: str) -> list[int]:
    """The numbers of the options at this moment, or on this day. `monday` is the first one that the poll offers."""
    before = moment(options[0]) - timedelta(days=1)
    if is_day(options[0]):
        before = local_to_utc(before.replace(tzinfo=None), ctx.locale.zone)
    try:
        (since, until), day = _span(ctx, typed, before), _stamp(ctx, typed, before)
    except (AmbiguousDateError, DateParseError):
        return []
    return [
        number
        for number, stamp in enumerate(options, 1)
        if (stamp == day if is_day(stamp) else since <= moment(stamp) <= until)
    ]


def with_suggested_time(tx: UnitOfWork, poll: PollBase, rules: PollRules, result: PollResult) -> PollResult:
    """The result of a search for a meeting time, with the suggested moment. Votes are not enough for that: it depends
    on where people live."""
    if rules.method is not VotingMethod.AVAILABILITY:
        return result
    zone = people.get_group(tx, poll.group_id).zone
    answers = (Answer(region, own or zone, choice) for region, own, choice in ballots.regions(tx, poll.id))
    return suggest(result, poll.options, answers, lambda at, zone: at.astimezone(ZoneInfo(zone)))
