"""Whom a list of those present means. Where that is in doubt, its form opens."""

from collections.abc import Collection, Sequence
from datetime import date, datetime, time, timedelta
from typing import Final

from bot.dates.timezones import local_to_utc
from bot.errors import invalid_argument_error
from bot.framework.params import PersonRef
from bot.i18n import LazyText, Text
from bot.ids import ParticipantNumber
from bot.parse.name_lists import doubtful_list_error, means_everybody
from bot.parse.tokenizer import parse_short_id_number
from bot.rendering.phrases import join_with_overflow_count
from commands.common.context import Context
from commands.polls.domain.events import meetings_hook
from commands.polls.domain.records import HeldMeeting
from commands.polls.selectors import shown_ticks
from commands.polls.selectors.records import find_meeting_of
from commands.polls.views.records import format_since_taken_off
from storage.members import memberships
from storage.members.absences import get_numbers_away_between
from storage.polls import agreements, polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

_MAX_NAMED_ABSENTEES: Final = 10


def get_absentee_numbers(ctx: Context, day: date, meeting: HeldMeeting | None) -> set[ParticipantNumber]:
    """Return who may have been absent: the meeting's absentees, or else those of the group's whole day."""
    if meeting:
        return set(meeting.absentee_numbers)
    start, end = (local_to_utc(datetime.combine(day + timedelta(days), time()), ctx.group.timezone) for days in (0, 1))
    meetings = ctx.registry.find_hook(meetings_hook)
    apologies = meetings.get_apologies(ctx.tx, ctx.group.id, start, end) if meetings else set()
    return apologies | get_numbers_away_between(ctx.tx, ctx.group.id, start, end)


def get_standing_attendees(ctx: Context, poll: Poll) -> set[ParticipantNumber]:
    """Return whom a record lists, without those whom its meeting has lost since it became final."""
    meeting = find_meeting_of(ctx.registry, ctx.tx, poll)
    return agreements.get_attendee_numbers(ctx.tx, poll.id).difference(meeting.removed_numbers if meeting else ())


def find_caveat(ctx: Context, poll: Poll) -> LazyText | None:
    """Say whom a final record lists although they have since been taken off its meeting, if there is anybody."""
    if not (poll.is_record and poll.meeting_number and poll.state == PollStatus.CLOSED):
        return None
    gone = agreements.get_attendee_numbers(ctx.tx, poll.id) - get_standing_attendees(ctx, poll)
    return format_since_taken_off(() if ctx.is_outsider else list_names(ctx, gone)) if gone else None


def says_all(people: Sequence[PersonRef]) -> bool:
    """Return whether a list has the entry "all"."""
    return any(map(_is_all, people))


def _is_all(who: PersonRef) -> bool:
    return who.membership_id is None and means_everybody(who.name)


def expand_all(
    ctx: Context, field: str, people: Sequence[PersonRef], absentees: Collection[ParticipantNumber]
) -> list[PersonRef]:
    """Return a list with the voters in place of "all".

    Raises:
        CommandError: It has "all", and a voter among the `absentees` is not named too. The form opens.
    """
    named = [who for who in people if not _is_all(who)]
    if len(named) == len(people):
        return named
    ids = {who.membership_id for who in named}
    voters = {voter.participant_number: voter for voter in memberships.list_voter_names(ctx.tx, ctx.group.id)}
    covered = shown_ticks.filter_shown_as_all(ctx, voters)
    unnamed = [voter for number, voter in voters.items() if number in covered and voter.id not in ids]
    ticks = shown_ticks.find_ticks(ctx)
    away = [voter.name for voter in unnamed if voter.participant_number in absentees]
    if away and not (ticks and ticks.says_all and not ticks.source):  # A meeting's own list keeps later corrections.
        names = join_with_overflow_count(away, _MAX_NAMED_ABSENTEES)
        raise doubtful_list_error(field, Text("Away, or sent apologies: {names}. Check who was present.", names=names))
    return [*(PersonRef(voter.name, membership_id=voter.id) for voter in unnamed), *named]


def parse_attendees(
    ctx: Context,
    people: Sequence[PersonRef],
    day: date,
    meeting: HeldMeeting | None,
    listed: Collection[ParticipantNumber] = (),
) -> set[ParticipantNumber]:
    """Return the members whom the argument `present` names. Those who are `listed` already put "all" in no doubt.

    Raises:
        CommandError: Somebody is not a member, or the list has to be settled in the form.
    """
    shown_ticks.require_ticks(ctx, "present", people)
    if says_all(people):
        people = expand_all(ctx, "present", people, get_absentee_numbers(ctx, day, meeting).difference(listed))
    numbers = memberships.get_active_numbers_by_id(ctx.tx, ctx.group.id) if people else {}
    if unknown := [who.name for who in people if who.membership_id not in numbers]:
        text = Text("“{name}” is not a member of this group. List only members, or enter “all”.", name=unknown[0])
        raise invalid_argument_error("present", text)
    return {numbers[who.membership_id] for who in people if who.membership_id}


def get_outdated_ticks(ctx: Context) -> set[ParticipantNumber]:
    """Return whom a new record's form had ticked, and who has since left the list from which it took them."""
    ticks = shown_ticks.find_ticks(ctx)
    if ticks is None or not ticks.source:
        return set()
    if ticks.source.startswith("M"):
        meetings = ctx.registry.find_hook(meetings_hook)
        number = parse_short_id_number(ticks.source, "m")
        meeting = meetings.find_numbered(ctx.tx, ctx.group.id, number) if meetings else None
        return set(ticks.numbers - meeting.present_numbers) if meeting else set()
    record = polls.find_by_number(ctx.tx, ctx.group.id, parse_short_id_number(ticks.source, "p"))
    return set(ticks.numbers - get_standing_attendees(ctx, record)) if record else set()


def list_names(ctx: Context, numbers: Collection[ParticipantNumber]) -> list[str]:
    """List the names of some participants, in the order of their numbers."""
    return [row.name for row in memberships.list_participants(ctx.tx, ctx.group.id, numbers)]
