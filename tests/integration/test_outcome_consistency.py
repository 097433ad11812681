"""Under each published set of rules, in each state, all places say the same of a question.

A place that shows an outcome is one more line in `places`.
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
"""All agree to the first. Dan opposes the second, and part 2 of the third."""
OPPOSED = "P-2", "P-3.2"
LEVELS = "consensus", "rough consensus", "dissent", "no consensus", "divergence"
_REQUESTS = count()


async def does(who: Actor, *lines: str) -> str:
    """The first of these lines that the rules allow. Empty: they allow none."""
    for line in lines:
        answer = await who.world.sends(who.request(line))
        if isinstance(answer, Reply) and answer.accepted:
            return line
    return ""


async def reads(who: Actor, line: str, door: RequestSource | None = None) -> str:
    request = who.request(line, id=f"read {next(_REQUESTS)}")
    return " ".join(text_of(await who.world.sends(replace(request, source=door or request.source))).split())


async def places(ana: Actor, row: Over, lists: dict[str, str], report: str) -> AsyncIterator[tuple[str, str]]:
    """Each place that tells of this question, from where the outcome begins or could."""
    short = row.poll.short
    yield "Details", await reads(ana, f"/poll show {short}")
    yield "page", report if row.poll.parts else await reads(ana, f"/poll show {short}", RequestSource.PAGE)
    yield "minutes", await reads(ana, f"/poll show {short} part:minutes")
    if row.decision is not None:
        yield "decision", await reads(ana, f"/decision show {short}")
    if row.poll.part:
        yield "report", report
        return
    yield "card", text_of(Reply(ana.world.card(f"{short}  ").blocks))
    for place, text in lists.items():
        if (row.decision or "decisions" not in place) and not (row.due_at and place == "digest"):
            yield place, text


async def all_say_the_same(ana: Actor, *shorts: str, expected: str = "") -> None:
    """`expected` stands in the word of each single question among these."""
    world = ana.world
    await world.passes(seconds=10)

    def look(tx: UnitOfWork) -> list[tuple[Over, str]]:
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
    for row, word in await world.reads(look):
        assert row.poll.parts or expected in word
        async for place, text in places(ana, row, lists, report):
            after = [each.lstrip(".”|:✓✗!– \n") for each in text.split(row.poll.question)[1:]]
            assert any(each.startswith(word) for each in after), (
                f"{row.poll.short}, {place}: no “{word}” in {text}"
            )


@played_once
async def five(world: World) -> list[Actor]:
    ana = world.person("ana")
    assert await does(ana, '/group create "Tea" zone:UTC stakeholders:"a | b | c" public:yes')
    assert (await ana.says("/member import @ben, a | @cho, b | @dan, a | @fay, c, facilitator")).ok
    return world.people("ana", "ben", "cho", "dan", "fay")


@pytest.mark.parametrize("rules", RULES)
async def test_all_places_say_the_same(world: World, rules: str) -> None:
    ana, ben, cho, dan, fay = await five(world)
    assert rules == "majority" or await does(ana, f"/group charter propose {rules}")
    for short, question in QUESTIONS.items():
        parts = ' parts:"1 Purpose | 2 Costs | 3 Review"' if short == "P-3" else ""
        ways = ("/call",) if parts else ("/poll open", "/call")
        assert await does(ana, *(f'{way} "{question}"{parts} closes:"in 30 days"' for way in ways))
        agrees = await does(ben, *(f"/vote {short} {vote}" for vote in ("agree", "yes", "live", "5", "1")))
        assert agrees
        for who in (cho, fay):
            assert await does(who, agrees)
    for short in OPPOSED:
        assert await does(dan, f'/object {short} "Too dear"', f"/vote {short} no")
    await world.passes(seconds=1)
    world.stage.clock.move_to(world.now + timedelta(days=30, hours=1))
    await all_say_the_same(ana, *QUESTIONS, "P-3.1", "P-3.2")

    for number in (1, 2):
        await does(ana, f'/objection answer O-{number} "It is worth it" stays')
    for short in QUESTIONS:
        others = " = others" if short == "P-3" else ""
        lines = [f'/outcome {short} "{level}{others}" "We weighed it" means:adopted' for level in LEVELS]
        if not await does(ana, *lines) and not await does(fay, *lines):
            return
    await all_say_the_same(ana, *QUESTIONS, "P-3.1", "P-3.2")

    for expected, people, line in (
        ("but challenged", [dan], '/decision challenge {} "Wrong"'),
        ("", [ana, fay], '/decision answer {} "It is right"'),
        ("but appealed", [dan], '/decision appeal {} "Ask others"'),
        ("but appealed", [ben, cho], "/decision sign {}"),
        ("Set aside on appeal", [fay], '/decision rule {} "set aside" "Section 3"'),
    ):
        if any([await does(who, line.format(short)) for short in OPPOSED for who in people]):
            await all_say_the_same(ana, *OPPOSED, "P-3", expected=expected)
