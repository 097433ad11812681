"""Autocomplete suggests only the entities that the user can apply the command to now."""

from __future__ import annotations

from bot.framework.params import EntityParam
from bot.framework.signature import get_signature
from bot.models.interactions import FieldType
from commands import FEATURES
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, closed, declares
from tests.support.scenarios.poll_group import four
from tests.support.scenarios.rotations import begun

LIVES = ("poll", "objection", "decision", "action", "rota", "turn", "reminder")
"""Kinds of entity that can be closed, completed or cancelled."""
WHENEVER = {"reminder snooze", "reminder done", "member leave", "letter post"}
"""Commands that also apply to an entity that has ended."""


async def offered(actor: Actor, path: str, param: str = "") -> str:
    """Return the suggestions for a parameter, separated by spaces. It defaults to the command's noun."""
    return " ".join(await actor.wonders(path, param or path.split(maxsplit=1)[0]))


def test_every_command_says_what_it_can_be_used_on() -> None:
    for feature in FEATURES:
        for handler in feature.commands:
            command, signature = handler.command, get_signature(handler.command)
            types = {param.name: param.kind for param in signature.params}
            checked = {*handler.guards, *handler.suits}
            assert checked <= set(types), command.path
            if command.read_only or not command.permission.of_people or command.path in WHENEVER:
                continue
            for name, kind in types.items():
                if isinstance(kind, EntityParam) and not kind.hidden and kind.kind in LIVES:
                    assert name in checked, f"/{command.path} {name}:"


async def test_polls(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    for question in ("Closed?", "Withdrawn?", "Open?", "Planned?"):
        opens = ' opens:"in 20 days" closes:"in 30 days"' if question == "Planned?" else ""
        closes = ' closes:"in 14 days"' if question == "Open?" else ""
        assert (await ana.says(f'/poll open "{question}"{opens}{closes}')).ok
    assert (await ana.says('/poll withdraw P-2 "Wrong"')).ok
    await world.passes(days=8)
    eve = world.person("eve")
    assert (await eve.says("/member join civil society")).ok
    assert (await dan.says("/poll vote P-3 yes")).ok

    for path in ("poll vote", "poll recuse", "poll nudge", "poll extend", "objection raise"):
        assert await offered(ana, path, "poll") == "P-3", path
    assert await offered(eve, "poll vote") == "", "she is not on the roll"
    assert await offered(ana, "poll amend") == "P-3 P-4"
    assert await offered(ana, "poll withdraw") == "P-3 P-4"
    assert await offered(ana, "poll close") == "", "not before all have voted"
    assert await offered(ana, "poll draw") == ""
    assert await offered(ana, "decision determine", "poll") == "", "the result says all"
    assert await offered(ana, "action add", "poll") == "P-1"
    assert await offered(ana, "member declare", "poll") == "P-3 P-1 P-4"
    assert await offered(ana, "poll show") == "P-3 P-2 P-1 P-4", "everything can be looked at"

    for actor in (ana, ben, cleo):
        assert (await actor.says("/poll vote P-3 yes")).ok
    assert await offered(ana, "poll close") == "P-3"
    assert (await ana.says('/poll extend P-3 until:"in 20 days" reason:Holidays')).ok
    assert await offered(ana, "poll extend") == "", "once is all"

    # The typed id is preselected in the menu, regardless of case.
    form = await ana.opens("/poll handover p-3")
    (poll,) = [field for field in form.fields if field.name == "poll"]
    assert (poll.value, poll.input) == ("P-3", FieldType.MENU)


async def test_objections_and_decisions(world: World) -> None:
    ana, ben, *_, dan, eve = await closed(world, GNSO, ana="agree")
    assert await offered(ana, "decision determine", "poll") == "P-1"
    assert (await declares(ana, "consensus")).ok
    assert await offered(ana, "decision determine", "poll") == await offered(ana, "decision challenge") == ""
    assert await offered(dan, "decision challenge") == "D-1"
    assert (await dan.says('/decision challenge D-1 "Money"')).ok
    assert await offered(ana, "decision answer") == "D-1"
    assert await offered(ben, "decision answer") == ""

    assert (await ana.says('/poll open "Again?"')).ok
    assert (await dan.says('/objection raise P-2 "No budget"')).ok
    assert await offered(eve, "objection sign") == await offered(ben, "objection rule") == "O-1"
    assert await offered(dan, "objection sign") == await offered(ana, "objection rule") == ""


async def test_actions_and_reminders(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    for text in ("Done", "Dropped", "Open"):
        assert (await ben.says(f'/action add "{text}" who:@cleo')).ok
    assert (await cleo.says("/action done A-1")).ok
    assert (await ben.says("/action drop A-2 reason:Enough")).ok
    for path in ("action done", "action due", "action assign"):
        assert await offered(cleo, path) == "A-3", path
        assert await offered(dan, path) == "", path
    assert await offered(ben, "action drop") == "A-3"
    assert await offered(cleo, "action drop") == "", "she neither added it nor facilitates"
    assert await offered(cleo, "action reopen") == "A-1 A-2"
    assert (await ben.says('/reminder add "Tea" tomorrow to:home')).ok
    assert await offered(ben, "reminder cancel") == await offered(ana, "reminder cancel") == "N-1"
    assert await offered(dan, "reminder cancel") == ""
    assert await offered(dan, "reminder snooze") == "N-1"


async def test_rotas_and_turns(world: World) -> None:
    actors, order = await begun(world)
    first, _, third = order[:3]
    assert await offered(first, "rota confirm", "turn") == "T-1 T-5"
    assert await offered(actors["zed"], "rota confirm", "turn") == ""
    assert await offered(first, "rota swap", "for") == "T-2 T-3 T-4 T-6"
    assert await offered(third, "rota confirm", "turn") == "T-3"
    assert (await first.says(f"/rota swap T-1 @{third.name}")).ok
    assert await offered(third, "rota confirm", "turn") == "T-3 T-1"
    assert (await actors["zed"].says('/rota create "scribe" "every friday"')).ok
    assert await offered(first, "rota leave") == "R-1 R-2"
    await world.passes(days=9)
    assert "T-2" in (await offered(actors["zed"], "rota override", "turn")).split()
    assert (await actors["zed"].says("/rota end R-1")).ok
    assert await offered(first, "rota leave") == "R-2"
    assert await offered(first, "rota next") == "R-2 R-1"
