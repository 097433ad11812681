"""Everyday conversations, whose exact wording is approved in `__snapshots__/test_transcripts.ambr`.

After rewording a message, run `make approve` and read the difference. A conversation is a script for `convenor play`,
in the group of Ana, Ben, Cleo and Dan. Lines above `---` prepare it, and are left out of its transcript.
"""

from textwrap import dedent

import pytest
from syrupy.assertion import SnapshotAssertion

from adapters.console.layout import format_transcript_step
from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from adapters.console.users import MAIN_CHANNEL
from tests.support.chat.notation import mask_audit_hash
from tests.support.harness import Expectation, InteractionResult, World
from tests.support.scenarios.groups import create_group

pytestmark = pytest.mark.small

CONVERSATIONS = {
    "join": """
        eve: /join technical community
        eve: /member list
    """,
    "help": """
        ben: /help
    """,
    "settings": """
        ben: /settings zone:Nairobi
        ben: /away friday
    """,
    "poll-opens": """
        ana: /poll "Publish the report?" friday
        +1d
    """,
    "vote": """
        ana: /poll "Publish the report?" friday
        ---
        ben: press "Yes" on P-1
        ben: press "No" on P-1
    """,
    "poll-passes": """
        ana: /poll "Publish the report?" closes:"in 2 hours"
        ana: /vote P-1 yes
        ben: /vote P-1 yes
        cleo: /vote P-1 no
        ---
        +2h
        dan: /decision list
    """,
    "poll-with-options": """
        ana: /poll "Where do we meet?" options:"Lima, Nairobi" closes:friday
        ben: press "Lima" on P-1
    """,
    "poll-is-extended-and-cancelled": """
        ana: /poll "Publish the report?" friday
        ---
        ana: /poll extend P-1 monday "Many are travelling"
        ana: /poll cancel P-1 "The report is out of date"
    """,
    "objection": """
        ana: /poll "Adopt the plan?" method:consent closes:friday
        ---
        ben: /object P-1 "It leaves out the islands"
        ana: /objection respond O-1 "Part 2 now names them" changes
    """,
    "action-item-is-assigned": """
        ana: /action "Draft the summary" @ben friday
        +1d
        ben: /action done A-1
    """,
    "action-item-changes": """
        ana: /action "Draft the summary" @ben friday
        ---
        ana: /action edit A-1 due:monday
        ana: /action assign A-1 @cleo
        ana: /action cancel A-1
        ana: press "Undo"
    """,
    "action-item-is-overdue": """
        ben: /action "Book the room" tomorrow
        ---
        +3d
        ana: /action list
    """,
    "rotation-starts": """
        ana: /rotation create facilitator "every thursday" pool:"@ben, @cleo, @dan"
        ben: /rotation accept T-1
        +3d
    """,
    "turn-is-declined": """
        ana: /rotation create facilitator "every thursday" pool:"@ben, @cleo, @dan"
        ---
        ben: /rotation decline T-1 "I am travelling"
        cleo: /rotation show
    """,
    "reminder": """
        ben: /remind "Send the agenda" "in 2 hours"
        +2h
        ben: press "In 1 hour"
    """,
    "group-reminder": """
        ana: /remind "Post your updates" "every tuesday 10:00" to:group
        +1h
        ana: /reminder list
    """,
    "digest": """
        ana: /poll "Publish the report?" closes:"in 2 weeks"
        ana: /action "Draft the summary" @ben friday
        ---
        ana: /digest schedule "every friday 9:00" to:channel
        ben: /digest show
    """,
    "inbox": """
        ana: /poll "Publish the report?" friday
        ana: /action "Draft the summary" @ben friday
        cleo: /vote P-1 yes
        ---
        ben: /inbox
        cleo: /inbox
    """,
}

MISTAKES = """
    ben: /pol list
    ben: /vote P-9 yes
    ben: /remind "Send the agenda" yesterday
    ben: /member remove @cleo "Inactive"
    ben: /join government
"""


async def play(world: World, script: str, *, expect: Expectation = "success") -> str:
    """Run a script and return its transcript. Outcomes are checked here, so that approving cannot hide a refusal."""
    lines, errors = parse_script(dedent(script))
    assert not errors
    transcript = ""
    for line in lines:
        step = await run_script_line(world.simulation, line)
        InteractionResult(step).check(expect)
        transcript += format_transcript_step(step, MAIN_CHANNEL, is_first=False)
    return mask_audit_hash(transcript).strip()


async def test_new_group(world: World, snapshot: SnapshotAssertion) -> None:
    assert await play(world, "ana: /group create Tea") == snapshot


@pytest.mark.parametrize("name", CONVERSATIONS)
async def test_conversation(world: World, name: str, snapshot: SnapshotAssertion) -> None:
    preparation, _, conversation = CONVERSATIONS[name].rpartition("---")
    await create_group(world)
    await play(world, preparation)
    assert await play(world, conversation) == snapshot


async def test_mistakes(world: World, snapshot: SnapshotAssertion) -> None:
    await create_group(world)
    assert await play(world, MISTAKES, expect="refusal") == snapshot
