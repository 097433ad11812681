"""What a write-up costs beside its separate commands, and how long the largest holds the writer, in a group of 200.

Times are processor time, and the median of several meetings. The first meeting is left out, because it compiles the
statements. Both ways include their previews, but not the opening of forms, of which the separate commands need more.
"""

import asyncio
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from statistics import median

from benchmarks.group_builder import CREATOR, BenchGroup, format_voter_name, temporary_folder
from benchmarks.measure import ROUNDS, Measurement, Timings, compare_to_limit
from benchmarks.writer import time_write_transactions
from bot.blocks import ButtonRow
from bot.contracts.interactions import Reply, Response
from bot.framework.drafts import find_undo_button
from commands.optional.meetings.commands import MAX_NOTE_LENGTH
from commands.optional.meetings.domain.write_up import MAX_ACTION_ITEMS, MAX_ASSIGNEES, MAX_DECISIONS, MAX_NEW_GUESTS
from tests.support.database.statements import record_statements

MEMBERS = 200
MAX_COST_RATIO = 1.1
MAX_HOLD_SECONDS = 1
ATTENDEES = "voter0, voter1, voter2, voter3, voter4"
DECISIONS = ("Rent the hall", "Meet monthly")
ACTION_ITEMS = "voter0 to book the room by friday\nvoter1 to draft the flyer by tomorrow\nvoter2 to ask the council"
NOTE = "It went well."


def run_benchmark() -> Iterator[Measurement]:
    for measure in (_compare_costs, _measure_largest_save):
        with temporary_folder() as folder:
            yield from asyncio.run(measure(folder))


async def _compare_costs(folder: Path) -> list[Measurement]:
    group = BenchGroup(folder, MEMBERS - 1)
    await group.populate()
    separate, together = Timings(), Timings()
    separate_counts = []
    counts = []
    for number in range(1, 2 * (ROUNDS + 1), 2):
        meeting = await _add_meeting(group, number)
        with separate.measure(), record_statements() as separate_statements:
            await _enter_separately(group, meeting)
        meeting = await _add_meeting(group, number + 1)
        with together.measure(), record_statements() as statements:
            parts = {"who": ATTENDEES, "decisions": "\n".join(DECISIONS), "actions": ACTION_ITEMS, "notes": NOTE}
            await _confirm(group, await group.run_command(CREATOR, "minutes write", meeting=meeting, **parts))
        separate_counts.append(len(separate_statements))
        counts.append(len(statements))
    await group.app.close()
    separate_ms, together_ms = (median(timings.cpu[1:]) * 1000 for timings in (separate, together))
    return [
        compare_to_limit(
            "write_up.statements", median(counts[1:]), "statements", median(separate_counts[1:]) * MAX_COST_RATIO
        ),
        compare_to_limit("write_up.cpu", together_ms, "ms", separate_ms * MAX_COST_RATIO),
    ]


async def _enter_separately(group: BenchGroup, meeting: str) -> None:
    await group.run_command(CREATOR, "meeting rsvp", meeting=meeting, answer="present", who=ATTENDEES, complete="yes")
    for text in DECISIONS:
        await group.run_command(CREATOR, "meeting decide", meeting=meeting, text=text)
    await _confirm(group, await group.run_command(CREATOR, "action import", meeting=meeting, items=ACTION_ITEMS))
    await group.run_command(CREATOR, "minutes add", meeting=meeting, text=NOTE)


async def _measure_largest_save(folder: Path) -> list[Measurement]:
    """Tick every member, and fill every list."""
    group = BenchGroup(folder, MEMBERS - 1)
    await group.populate()
    assignees = ", ".join(map(format_voter_name, range(MAX_ASSIGNEES // MAX_ACTION_ITEMS)))
    seconds = []
    counts = []
    for number in range(1, ROUNDS + 2):
        preview = await group.run_command(
            CREATOR,
            "minutes write",
            meeting=await _add_meeting(group, number),
            who="|".join([CREATOR, *map(format_voter_name, range(group.size))]),
            others="|".join(f"Guest G{number}x{n}" for n in range(MAX_NEW_GUESTS)),
            decisions="\n".join(f"Adopt part {n}" for n in range(MAX_DECISIONS)),
            actions="\n".join(f"{assignees} to draft part{n} by friday" for n in range(MAX_ACTION_ITEMS)),
            notes="n" * MAX_NOTE_LENGTH,
        )
        with time_write_transactions() as holds, record_statements() as statements:
            await _confirm(group, preview)
            await group.app.store.write(lambda tx: None)  # The reply arrives before its transaction has been timed.
        seconds.append(max(hold.seconds for hold in holds))
        counts.append(len(statements))
    await group.app.close()
    return [
        compare_to_limit("write_up.largest.hold", median(seconds[1:]), "s", MAX_HOLD_SECONDS),
        Measurement("write_up.largest.statements", median(counts[1:]), "statements"),
    ]


async def _add_meeting(group: BenchGroup, number: int) -> str:
    """Let the earlier records end, add a past meeting, and return its short id."""
    await group.close_polls(timedelta(days=14))
    await group.run_command(CREATOR, '/meet "Call" yesterday 15:00 confirmed:yes')
    return f"M-{number}"


async def _confirm(group: BenchGroup, preview: Response) -> None:
    """Press a preview's first button, and check that it saved."""
    assert isinstance(preview, Reply)
    button = next(block for block in preview.blocks if isinstance(block, ButtonRow)).buttons[0]
    receipt = await group.run_command(CREATOR, button.path, **dict(button.values))
    assert isinstance(receipt, Reply)
    assert find_undo_button(receipt.blocks), receipt
