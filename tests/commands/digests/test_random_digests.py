"""Every digest of a random history, compared with an oracle that knows only what people typed."""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from random import Random  # noqa: TID251 - a seed reproduces a history

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group

MEMBERS = {"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": CIVIL, "dan": CIVIL, "eve": PRIVATE}
SEATS = Counter(MEMBERS.values())
FIRST_ISSUE = datetime(2026, 12, 7, 9, tzinfo=UTC)
DAY = timedelta(days=1)
WEEK = 7 * DAY
HEADING = re.compile(
    r"Needs you|Decided|No decision|Who is not being heard|Notifications|Finished|Overdue(?=: \d)|Due soon"
    "|Unconfirmed turns|Updates|Coming up|For your information"
)


@dataclass
class Poll:
    title: str
    opened_at: datetime
    closes_at: datetime
    is_secret: bool
    votes: dict[str, str]


@dataclass
class Task:
    title: str
    assignee: str
    due_at: datetime
    noted_at: datetime | None = None
    done_at: datetime | None = None


@dataclass
class History:
    polls: list[Poll] = field(default_factory=list)
    tasks: list[Task] = field(default_factory=list)
    meetings: dict[datetime, datetime] = field(default_factory=dict)
    """When each meeting was announced, by its start."""
    first_turn_at: datetime | None = None


def format_day(instant: datetime) -> str:
    return f"{instant:%a} {instant.day} {instant:%b}"


async def run_random_command(world: World, history: History, random: Random) -> None:
    """Run one random command, and record it."""
    ana = world.get_actor("ana")
    await world.advance(minutes=1)
    deadline = world.now + random.randint(1, 16) * DAY
    typed = f'"{deadline:%Y-%m-%d %H:%M}"'
    open_tasks = [(number, task) for number, task in enumerate(history.tasks, 1) if not task.done_at]
    match random.choice(["poll"] * 4 + ["task"] * 5 + ["done", "note", "note", "meeting"]):
        case "poll":
            number = len(history.polls) + 1
            votes = {name: random.choice(["yes", "yes", "no"]) for name in MEMBERS if random.random() < 0.65}
            poll = Poll(f"Question {number}?", world.now, deadline, random.random() < 0.25, votes)
            history.polls.append(poll)
            await ana.send(f'/poll open "{poll.title}" closes:{typed}' + " votes:secret" * poll.is_secret)
            for name, choice in votes.items():
                await world.get_actor(name).send(f"/vote P-{number} {choice}")
        case "task":
            task = Task(f"Task {len(history.tasks) + 1}", random.choice(["ana", "ana", "ben", "dan"]), deadline)
            history.tasks.append(task)
            await ana.send(f'/action add "{task.title}" who:@{task.assignee} due:{typed}')
        case "done" if open_tasks:
            number, task = random.choice(open_tasks)
            task.done_at = world.now
            await world.get_actor(task.assignee).send(f"/action done A-{number}")
        case "note" if open_tasks:
            number, task = random.choice(open_tasks)
            task.noted_at = world.now
            await world.get_actor(task.assignee).send(f'/action note A-{number} "Busy at {world.now:%j %M}"')
        case "meeting" if all(start.date() != deadline.date() for start in history.meetings):
            start = deadline.replace(hour=3)  # Nothing else happens then, so the meeting has no minutes.
            history.meetings[start] = world.now
            await ana.send(f'/meet "{start:%Y-%m-%d %H:%M}"')
        case _:
            pass


def parse_sections(text: str) -> dict[str, list[str]]:
    """Split a digest into entries. Buttons and prompts are dropped, and a breakdown joins its result."""
    sections: dict[str, list[str]] = {}
    entries: list[str] = []
    for line in text.partition("This digest is sent")[0].replace("\n•", " •").splitlines()[1:]:
        if heading := HEADING.match(line):
            entries = sections.setdefault(heading[0], [])
        elif not line.startswith(("[", "The agenda is empty.")):
            entries.append(line)
    return sections


def assert_lists(entries: list[str], patterns: list[str]) -> None:
    """Assert that a section has the first five of the expected entries, counts the rest, and has nothing else."""
    expected = [*patterns[:5], f"and {len(patterns) - 5} more"] if len(patterns) > 5 else patterns
    assert len(entries) == len(expected), (entries, expected)
    for entry, pattern in zip(entries, expected, strict=True):
        assert re.match(pattern, entry), (entries, expected)


def assert_lists_duties(entries: list[str], duties: list[str], history: History, now: datetime) -> None:
    """Assert that each duty is listed or counted. The daily message can add lines, but only for what is open."""
    lines = [entry for entry in entries if not entry.startswith("and ")]
    omitted_count = sum(int(entry.split()[1]) for entry in entries[len(lines) :])
    open_titles = [poll.title for poll in history.polls if poll.closes_at > now] + ["Tea meeting"]
    remaining = list(duties)
    for index, line in enumerate(lines):
        duty = next((duty for duty in remaining if re.match(duty, line)), None)
        if duty is None:
            assert line.startswith(tuple(open_titles)), (line, duties)
        else:
            assert index >= 5 or duty == remaining[0], (entries, duties)
            remaining.remove(duty)
    assert len(remaining) == omitted_count, (entries, duties)
    assert len(lines) >= 5 or not omitted_count


def list_low_turnouts(polls: list[Poll], subject: str) -> list[str]:
    votes = Counter(MEMBERS[name] for poll in polls for name in poll.votes)
    patterns = []
    for group in (GOVERNMENT, PRIVATE, CIVIL):
        possible = SEATS[group] * len(polls)
        other_votes = votes.total() - votes[group]
        other_possible = len(MEMBERS) * len(polls) - possible
        if 2 * votes[group] * other_possible < other_votes * possible:
            figures = f"{votes[group]} of {possible}, against {other_votes / other_possible:.0%}"
            patterns.append(f"{group.capitalize()}: .*{re.escape(subject)}.* {figures}")
    return patterns


def describe_result(poll: Poll, *, is_for_member: bool) -> tuple[str, str]:
    """Return the section of a result, and the pattern of its entry."""
    totals = Counter(poll.votes.values())
    section = "Decided" if len(poll.votes) >= 3 else "No decision"
    pattern = re.escape(poll.title)
    if section == "Decided":
        pattern += " Passed" if totals["yes"] > totals["no"] else " (?!Passed)"
    pattern += "[^•]*"
    if poll.is_secret:
        return section, pattern + "$"
    if not is_for_member:  # These stakeholder groups are too small to be shown apart.
        return section, pattern + "(•[^•]*)?$"
    for group in (GOVERNMENT, PRIVATE, CIVIL):
        if votes := Counter(choice for name, choice in poll.votes.items() if MEMBERS[name] == group):
            counts = " and ".join(f"{votes[choice]} {choice}" for choice in ("yes", "no") if votes[choice])
            pattern += f" • {group.capitalize()}: {counts}"
    return section, pattern + "$"


def list_duties(history: History, reader: str, now: datetime) -> list[str]:
    """Return a pattern for everything that needs a reader, most urgent first. Ana proposes all polls."""
    soon = now + 4 * DAY
    duties = [(start, "Tea meeting") for start in history.meetings if now < start <= soon]
    own_tasks = [task for task in history.tasks if task.assignee == reader and not task.done_at]
    duties += ((task.due_at, rf"“?{task.title}\b") for task in own_tasks if task.due_at <= soon)
    for poll in history.polls:
        if poll.closes_at > now and reader not in poll.votes:
            duties.append((poll.closes_at, re.escape(poll.title)))
        elif poll.closes_at > now and reader == "ana" and len(poll.votes) == len(MEMBERS):
            duties.append((poll.closes_at, f"Everyone has voted: {re.escape(poll.title)}"))
    return [pattern for _, pattern in sorted(duties)]


def check_digest(history: History, texts: list[str], reader: str | None, since: datetime, now: datetime) -> None:
    """Check what a member received at the end of a period. A `reader` of None is the channel."""
    polls = sorted(history.polls, key=lambda poll: poll.closes_at)
    closed = [poll for poll in polls if poll.closes_at <= now]
    ended = [poll for poll in closed if poll.closes_at > since]
    running = polls[len(closed) :]
    tasks = sorted((task for task in history.tasks if not task.done_at), key=lambda task: task.due_at)
    overdue = [task for task in tasks if task.due_at <= now]
    notes = sorted((task.noted_at, task.title) for task in tasks if reader and task.noted_at and task.noted_at > since)
    meetings = sorted(start for start in history.meetings if start > now)[:1]
    finished = sorted((task.done_at, task.title) for task in history.tasks if task.done_at and task.done_at > since)
    due_soon = [task for task in tasks if now < task.due_at <= now + WEEK]
    has_news = (
        bool(finished or due_soon or ended or notes or history.first_turn_at)
        or any(task.due_at > since for task in overdue)
        or any(poll.opened_at > since or poll.closes_at <= now + WEEK for poll in running)
        or any(history.meetings[start] > since or start <= now + WEEK for start in meetings)
    )
    assert len(texts) == int(has_news), (reader, now, texts)
    if not has_news:
        return
    text = texts[0]
    assert re.search(f"{format_day(since)}.* to {format_day(now)}", text.splitlines()[0])
    sections = parse_sections(text)

    assert_lists_duties(
        sections.get("Needs you", []), list_duties(history, reader, now) if reader else [], history, now
    )
    results = [describe_result(poll, is_for_member=reader is not None) for poll in ended]
    for heading in ("Decided", "No decision"):
        assert_lists(sections.get(heading, []), [pattern for section, pattern in results if section == heading])

    warnings = list_low_turnouts(closed[-3:], "last 3 polls") if len(closed) >= 3 else []
    warnings += (pattern for poll in running for pattern in list_low_turnouts([poll], poll.title))
    assert_lists(sections.get("Who is not being heard", []), warnings if reader else [])

    late = [rf"{task.title}\. " + (f"Assigned to {task.assignee}" if reader else "It was due") for task in overdue]
    assert_lists(sections.get("Overdue", []), late)
    assert not overdue or f"Overdue: {len(overdue)} action item" in text
    assert_lists(
        sections.get("Finished", []), [rf"{title}\. .*[Cc]ompleted on {format_day(time)}" for time, title in finished]
    )
    own = " ".join(sections.get("Needs you", []))
    assert_lists(sections.get("Due soon", []), [rf"{task.title}\." for task in due_soon if f"{task.title}." not in own])
    assert_lists(sections.get("Updates", []), [rf"{title}\. .*Busy at {time:%j %M}" for time, title in notes])

    dates = [(start, f"Meeting: {format_day(start)}.*{start:%H:%M}") for start in meetings]
    if history.first_turn_at:
        start = now - (now - history.first_turn_at) % WEEK
        dates += [
            (start, "Facilitator until .*: eve"),
            (start + WEEK, f"Facilitator from {format_day(start + WEEK)}.*: eve"),
        ]
    unconfirmed = sections.get("Unconfirmed turns", [])
    dates = [(start, pattern) for start, pattern in dates if not any(re.search(pattern, line) for line in unconfirmed)]
    coming = sections.get("Coming up", [])
    assert_lists(coming[: len(dates)], [pattern for _, pattern in sorted(dates)])
    others = [poll for poll in running if poll.title not in " ".join(sections.get("Needs you", []))]
    assert_lists(
        coming[len(dates) :], [f"{re.escape(poll.title)} Closes {format_day(poll.closes_at)}" for poll in others]
    )


@pytest.mark.seeds(1, fuzz=5)
async def test_digests_omit_nothing_and_say_nothing_false(world: World, seed: int) -> None:
    random = Random(seed)
    history = History()
    ana, _, cleo, *_ = await create_group(world, members=MEMBERS)
    await cleo.send("/digest subscribe")
    await ana.send('/digest schedule "every monday 9:00" to:channel')
    if seed % 2:
        await ana.send('/rotation create facilitator "every thursday 8:00" pool:"private sector"')
        history.first_turn_at = datetime(2026, 12, 3, 8, tzinfo=UTC)
    since = world.now
    for week, step_count in enumerate((24, random.randint(0, 10), random.randint(0, 2), 0, 0, 0, 1)):
        now = FIRST_ISSUE + week * WEEK
        await world.advance_to(now - random.randint(1, 5) * DAY + timedelta(hours=week + 2))
        for _step in range(step_count):
            await run_random_command(world, history, random)
        posts = (await world.advance_to(now)).step.posts
        digests = [post for post in posts if post.text.startswith(("Your week in", "Digest for"))]
        readers = {"dm:ana": "ana", "dm:cleo": "cleo", "#main": None}
        assert {post.channel_name for post in digests} <= set(readers)
        for channel, reader in readers.items():
            check_digest(history, [post.text for post in digests if post.channel_name == channel], reader, since, now)
        since = now
