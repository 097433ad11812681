"""Every view shows the same outcome for a poll, in each state and under each charter preset.

To cover a new view that shows outcomes, add a line to `list_outcome_views`.
"""

from collections.abc import AsyncIterator, Iterable, Mapping
from datetime import timedelta
from itertools import count
from typing import Any

import pytest

from bot.contracts.interactions import Reply
from commands.governance.charters.selectors import PRESETS_DIR
from commands.polls.selectors.outcome import get_outcome
from storage.polls import closed
from storage.polls.closed import EndedPoll
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, format_response
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.read_models import run_query
from tests.support.table_cases import mark_slow

pytestmark = pytest.mark.all_modules

PRESETS = sorted(file.stem for file in PRESETS_DIR.glob("*.toml"))
QUESTIONS = {"P-1": "Publish the draft.", "P-2": "Raise the fee."}
"""Everyone supports the first. Dan opposes the second."""
OPPOSED = "P-2"
LEVELS = "consensus", "rough consensus", "dissent", "no consensus", "divergence"
_REQUEST_IDS = count()


async def send_first_accepted(actor: Actor, *lines: str) -> str:
    """Send lines until one is accepted and return it, or return "" if all are rejected."""
    for line in lines:
        response = await actor.world.dispatch(actor.make_request(line))
        if isinstance(response, Reply) and response.is_successful:
            return line
    return ""


async def read_view(actor: Actor, line: str) -> str:
    """Return the reply to a line with its whitespace collapsed."""
    request = actor.make_request(line, id=f"read {next(_REQUEST_IDS)}")
    return " ".join(format_response(await actor.world.dispatch(request)).split())


def format_outcomes(models: Iterable[Mapping[str, Any]]) -> str:
    """Format the question and the outcome of each read model that has one."""
    return "\n".join(f"{model['question']} {model['outcome']['label']}" for model in models if model["outcome"])


async def list_outcome_views(ana: Actor, row: EndedPoll, lists: dict[str, str]) -> AsyncIterator[tuple[str, str]]:
    """Yield the name and text of each view that should show a poll's outcome."""
    short_id = row.poll.short_id
    yield "Details", await read_view(ana, f"/poll show {short_id}")
    yield "page", format_outcomes([await run_query(ana, "polls/{poll}", poll=short_id)])
    yield "minutes", await read_view(ana, f"/poll show {short_id} section:minutes")
    if row.decision is not None:
        yield "decision", await read_view(ana, f"/decision show {short_id}")
    yield "card", format_response(Reply(ana.world.get_message(f"{short_id}  ").blocks))
    for view_name, text in lists.items():
        if (row.decision or "decisions" not in view_name) and not (row.declaration_due_at and view_name == "digest"):
            yield view_name, text


async def assert_views_agree(ana: Actor, *short_ids: str, expected: str = "") -> None:
    """Assert that every view shows each poll's outcome label directly after its question.

    The label of each poll must also contain `expected`.
    """
    world = ana.world
    await world.advance(seconds=10)

    def query(tx: UnitOfWork) -> list[tuple[EndedPoll, str]]:
        rows = [closed.get_ended_poll(tx, poll_id) for poll_id in (1, 2)]
        return [
            (row, format_response(Reply.from_text(get_outcome(tx, row).label)))
            for row in rows
            if row.poll.short_id in short_ids
        ]

    lists = {
        "polls": await read_view(ana, "/poll list"),
        "page of polls": format_outcomes((await run_query(ana, "polls"))["items"]),
        "decisions": await read_view(ana, "/decision list"),
        "page of decisions": format_outcomes((await run_query(ana, "decisions"))["items"]),
        "digest": await read_view(ana, "/digest show"),
    }
    for row, label in await world.read_db(query):
        assert expected in label
        async for view_name, text in list_outcome_views(ana, row, lists):
            after = [rest.lstrip(".”|:✓✗!–· \n") for rest in text.split(row.poll.question)[1:]]
            assert any(rest.startswith(label) for rest in after), (
                f"{row.poll.short_id}, {view_name}: no “{label}” in {text}"
            )


@pytest.mark.parametrize("preset", mark_slow(PRESETS, except_for=("majority", "ietf-rough-consensus")))
async def test_all_views_show_the_same_outcome(world: World, preset: str) -> None:
    members = {"ana": "", "ben": "issuers", "cho": "consumers", "dan": "issuers", "fay": "c"}  # One preset's houses.
    ana, ben, cho, dan, fay = await create_group(world, members=members, stakeholders="issuers | consumers | c")
    await ana.send("/member role @fay facilitator")
    await publish_group(ana)
    assert preset == "majority" or await send_first_accepted(ana, f"/charter propose {preset}")
    for short_id, question in QUESTIONS.items():
        assert await send_first_accepted(
            ana, *(f'{command} "{question}" closes:"in 30 days"' for command in ("/poll open", "/call"))
        )
        agrees = await send_first_accepted(
            ben, *(f"/vote {short_id} {vote}" for vote in ("agree", "yes", "live", "5", "1"))
        )
        assert agrees
        for actor in (cho, fay):
            assert await send_first_accepted(actor, agrees)
    assert await send_first_accepted(dan, f'/object {OPPOSED} "Too dear"', f"/vote {OPPOSED} no")
    await world.advance(seconds=1)
    world.simulation.clock.advance_to(world.now + timedelta(days=30, hours=1))
    await assert_views_agree(ana, *QUESTIONS)

    await send_first_accepted(ana, '/objection respond O-1 "It is worth it" unchanged')
    for short_id in QUESTIONS:
        lines = [f'/outcome {short_id} "{level}" "We weighed it" effect:adopted' for level in LEVELS]
        if not await send_first_accepted(ana, *lines) and not await send_first_accepted(fay, *lines):
            return
    await assert_views_agree(ana, *QUESTIONS)

    for expected, actors, line in (
        ("(challenged)", [dan], '/decision challenge {} "Wrong"'),
        ("", [ana, fay], '/decision respond {} "It is right"'),
        ("(under appeal)", [dan], '/decision appeal {} "Ask others"'),
        ("(under appeal)", [ben, cho], "/appeal support {}"),
        ("Overturned on appeal", [fay], '/appeal decide {} "set aside" "Section 3"'),
    ):
        if any([await send_first_accepted(actor, line.format(OPPOSED)) for actor in actors]):
            await assert_views_agree(ana, OPPOSED, expected=expected)
