"""Every view shows the same outcome for a poll, in each state and under each charter preset.

To cover a new view that shows outcomes, add a line to `list_outcome_views`.
"""

from __future__ import annotations

from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import timedelta
from itertools import count
from pathlib import Path

import pytest

from bot.models.interactions import Reply, RequestSource
from commands.governance.charters import lookup
from commands.polls.handlers.closing.outcome import get_outcome
from storage.polls import closed
from storage.polls.closed import Over
from storage.session import UnitOfWork
from tests.support.harness import Actor, World, text_of
from tests.support.snapshot import played_once

RULES = sorted(file.stem for file in (Path(lookup.__file__).parent / "presets").glob("*.toml"))
QUESTIONS = {"P-1": "Publish the draft.", "P-2": "Raise the fee.", "P-3": "Adopt the report."}
"""Everyone supports the first. Dan opposes the second, and item 2 of the third."""
OPPOSED = "P-2", "P-3.2"
LEVELS = "consensus", "rough consensus", "dissent", "no consensus", "divergence"
_REQUESTS = count()


async def does(who: Actor, *lines: str) -> str:
    """Send lines until one is accepted and return it, or return "" if all are rejected."""
    for line in lines:
        response = await who.world.sends(who.request(line))
        if isinstance(response, Reply) and response.accepted:
            return line
    return ""


async def reads(who: Actor, line: str, door: RequestSource | None = None) -> str:
    """Return the reply to a line with its whitespace collapsed, optionally as if it came from another source."""
    request = who.request(line, id=f"read {next(_REQUESTS)}")
    return " ".join(text_of(await who.world.sends(replace(request, source=door or request.source))).split())


async def places(ana: Actor, row: Over, lists: dict[str, str], report: str) -> AsyncIterator[tuple[str, str]]:
    """Yield the name and text of each view that should show a poll's outcome."""
    short_id = row.poll.short
    yield "Details", await reads(ana, f"/poll show {short_id}")
    yield "page", report if row.poll.parts else await reads(ana, f"/poll show {short_id}", RequestSource.PAGE)
    yield "minutes", await reads(ana, f"/poll show {short_id} part:minutes")
    if row.decision is not None:
        yield "decision", await reads(ana, f"/decision show {short_id}")
    if row.poll.part:
        yield "report", report
        return
    yield "card", text_of(Reply(ana.world.card(f"{short_id}  ").blocks))
    for view_name, text in lists.items():
        if (row.decision or "decisions" not in view_name) and not (row.due_at and view_name == "digest"):
            yield view_name, text


async def all_say_the_same(ana: Actor, *shorts: str, expected: str = "") -> None:
    """Assert that every view shows each poll's outcome label directly after its question.

    The label of each poll without items must also contain `expected`.
    """
    world = ana.world
    await world.passes(seconds=10)

    def query(tx: UnitOfWork) -> list[tuple[Over, str]]:
        rows = [closed.of(tx, poll_id) for poll_id in range(1, 7)]
        return [
            (row, text_of(Reply.of(get_outcome(tx, row).word))) for row in rows if row.poll.short in shorts
        ]

    lists = {
        "polls": await reads(ana, "/poll list"),
        "page of polls": await reads(ana, "/poll list", RequestSource.PAGE),
        "decisions": await reads(ana, "/decision list"),
        "page of decisions": await reads(ana, "/decision list", RequestSource.PAGE),
        "decisions of the group": await reads(ana, "/group show", RequestSource.PAGE),
        "digest": await reads(ana, "/digest now"),
    }
    report = await reads(ana, "/poll show P-3", RequestSource.PAGE)
    for row, label in await world.reads(query):
        assert row.poll.parts or expected in label
        async for view_name, text in places(ana, row, lists, report):
            after = [rest.lstrip(".”|:✓✗!– \n") for rest in text.split(row.poll.question)[1:]]
            assert any(rest.startswith(label) for rest in after), (
                f"{row.poll.short}, {view_name}: no “{label}” in {text}"
            )


@played_once
async def five(world: World) -> list[Actor]:
    """Create a public group coordinated by Ana, with Fay as facilitator."""
    ana = world.person("ana")
    assert await does(ana, '/group create "Tea" zone:UTC stakeholders:"a | b | c" public:yes')
    assert (await ana.says("/member import @ben, a | @cho, b | @dan, a | @fay, c, facilitator")).ok
    return world.people("ana", "ben", "cho", "dan", "fay")


@pytest.mark.parametrize("preset", RULES)
async def test_all_places_say_the_same(world: World, preset: str) -> None:
    ana, ben, cho, dan, fay = await five(world)
    assert preset == "majority" or await does(ana, f"/group charter propose {preset}")
    for short_id, question in QUESTIONS.items():
        parts = ' parts:"1 Purpose | 2 Costs | 3 Review"' if short_id == "P-3" else ""
        commands = ("/call",) if parts else ("/poll open", "/call")
        assert await does(
            ana, *(f'{command} "{question}"{parts} closes:"in 30 days"' for command in commands)
        )
        agrees = await does(ben, *(f"/vote {short_id} {vote}" for vote in ("agree", "yes", "live", "5", "1")))
        assert agrees
        for actor in (cho, fay):
            assert await does(actor, agrees)
    for short_id in OPPOSED:
        assert await does(dan, f'/object {short_id} "Too dear"', f"/vote {short_id} no")
    await world.passes(seconds=1)
    world.stage.clock.move_to(world.now + timedelta(days=30, hours=1))
    await all_say_the_same(ana, *QUESTIONS, "P-3.1", "P-3.2")

    for number in (1, 2):
        await does(ana, f'/objection answer O-{number} "It is worth it" stays')
    for short_id in QUESTIONS:
        others = " = others" if short_id == "P-3" else ""
        lines = [f'/outcome {short_id} "{level}{others}" "We weighed it" means:adopted' for level in LEVELS]
        if not await does(ana, *lines) and not await does(fay, *lines):
            return
    await all_say_the_same(ana, *QUESTIONS, "P-3.1", "P-3.2")

    for expected, actors, line in (
        ("but challenged", [dan], '/decision challenge {} "Wrong"'),
        ("", [ana, fay], '/decision answer {} "It is right"'),
        ("but appealed", [dan], '/decision appeal {} "Ask others"'),
        ("but appealed", [ben, cho], "/decision sign {}"),
        ("Set aside on appeal", [fay], '/decision rule {} "set aside" "Section 3"'),
    ):
        if any([await does(actor, line.format(short_id)) for short_id in OPPOSED for actor in actors]):
            await all_say_the_same(ana, *OPPOSED, "P-3", expected=expected)
