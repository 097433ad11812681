"""Autocomplete suggests only the entities that the user can apply the command to now."""

import pytest

from bot.framework.params import EntityParam
from bot.framework.signature import get_signature
from commands import FEATURES
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, create_closed_poll, determine_outcome
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.rotations import start_rotation

ENTITY_KINDS_WITH_LIFECYCLE = ("poll", "objection", "decision", "action", "rotation", "turn", "reminder")
"""Kinds of entity that can be closed, completed or cancelled."""
UNRESTRICTED_COMMANDS = {"member leave", "email reply"}
"""Commands that also apply to an entity that has ended."""


async def get_suggestions(actor: Actor, path: str, param: str = "") -> str:
    """Return the suggestions for a parameter, separated by spaces. It defaults to the command's noun."""
    return " ".join(await actor.autocomplete(path, param or path.split(maxsplit=1)[0]))


def test_every_writing_command_filters_its_entity_suggestions() -> None:
    for feature in FEATURES:
        for handler in feature.commands:
            command, signature = handler.command, get_signature(handler.command)
            types = {param.name: param.type for param in signature.params}
            checked = {*handler.guards, *handler.suggestion_filters}
            assert checked <= set(types), command.path
            if (
                command.read_only
                or not command.permission.is_requestable_by_users
                or command.path in UNRESTRICTED_COMMANDS
            ):
                continue
            for name, kind in types.items():
                if isinstance(kind, EntityParam) and not kind.hidden and kind.kind in ENTITY_KINDS_WITH_LIFECYCLE:
                    assert name in checked, f"/{command.path} {name}:"


async def test_only_applicable_polls_are_suggested(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    for question in ("Closed?", "Withdrawn?", "Open?", "Planned?"):
        opens = ' opens:"in 20 days" closes:"in 30 days"' if question == "Planned?" else ""
        closes = ' closes:"in 14 days"' if question == "Open?" else ""
        await ana.send(f'/poll open "{question}"{opens}{closes}')
    await ana.send('/poll cancel P-2 "Wrong"')
    await world.advance(days=8)
    await activate_group(world)
    eve = world.get_actor("eve")
    await eve.send("/member join civil society")
    await dan.send("/poll vote P-3 yes")

    for path in ("poll vote", "poll recuse", "poll remind", "poll extend", "objection raise"):
        assert await get_suggestions(ana, path, "poll") == "P-3", path
    assert await get_suggestions(eve, "poll vote") == "", "she is not on the roll"
    assert await get_suggestions(ana, "poll edit") == "P-3 P-4"
    assert await get_suggestions(ana, "poll cancel") == "P-3 P-4"
    assert await get_suggestions(ana, "poll close") == "", "not before all have voted"
    assert await get_suggestions(ana, "decision determine", "poll") == "", "the result says all"
    assert await get_suggestions(ana, "action add", "poll") == "P-3 P-1"
    assert await get_suggestions(ana, "poll show") == "P-3 P-2 P-1 P-4", "everything can be looked at"

    for actor in (ana, ben, cleo):
        await actor.send("/poll vote P-3 yes")
    assert await get_suggestions(ana, "poll close") == "P-3"
    await ana.send('/poll extend P-3 until:"in 20 days" reason:Holidays')
    assert await get_suggestions(ana, "poll extend") == "P-3", "a deadline can be changed again"

    # A form is about the item that was typed, regardless of case.
    form = await ana.open_form("/poll extend p-3")
    assert form.find_field("poll") is None
    assert "poll" in dict(form.draft_values)


async def test_only_applicable_objections_and_decisions_are_suggested(world: World) -> None:
    ana, ben, *_, dan, eve = await create_closed_poll(world, GNSO, ana="agree")
    assert await get_suggestions(ana, "decision determine", "poll") == "P-1"
    await determine_outcome(ana, "consensus")
    assert (
        await get_suggestions(ana, "decision determine", "poll")
        == await get_suggestions(ana, "decision challenge")
        == ""
    )
    assert await get_suggestions(dan, "decision challenge") == "D-1"
    await dan.send('/decision minority D-1 "Too dear"')
    assert await get_suggestions(dan, "minority delete", "decision") == "D-1"
    assert await get_suggestions(ben, "minority delete", "decision") == ""
    await dan.send('/decision challenge D-1 "Money"')
    assert await get_suggestions(ana, "decision respond") == "D-1"
    assert await get_suggestions(ben, "decision respond") == ""

    await ana.send('/poll open "Again?"')
    await dan.send('/objection raise P-2 "No budget"')
    assert await get_suggestions(eve, "objection support") == await get_suggestions(ben, "objection overrule") == "O-1"
    assert await get_suggestions(dan, "objection support") == await get_suggestions(ana, "objection overrule") == ""


async def test_only_applicable_action_items_and_reminders_are_suggested(world: World) -> None:
    ana, ben, cleo, dan = await create_group(world)
    for text in ("Done", "Dropped", "Open"):
        await ben.send(f'/action add "{text}" who:@cleo')
    await cleo.send("/action done A-1")
    await ben.send("/action cancel A-2 reason:Enough")
    for path in ("action done", "action edit", "action assign"):
        assert await get_suggestions(cleo, path) == "A-3", path
        assert await get_suggestions(dan, path) == "", path
    assert await get_suggestions(ben, "action cancel") == "A-3"
    assert await get_suggestions(cleo, "action cancel") == "", "she neither added it nor facilitates"
    assert await get_suggestions(cleo, "action reopen") == "A-1 A-2"
    await cleo.send('/action note A-3 "Half done"')
    assert await get_suggestions(cleo, "note delete", "action") == "A-3"
    assert await get_suggestions(ana, "note delete", "action") == ""
    assert await get_suggestions(ana, "note hide", "action") == "A-3"
    await ben.send('/reminder add "Tea" tomorrow to:home')
    assert await get_suggestions(ben, "reminder cancel") == await get_suggestions(ana, "reminder cancel") == "N-1"
    assert await get_suggestions(dan, "reminder cancel") == ""
    assert await get_suggestions(dan, "reminder snooze") == ""


@pytest.mark.slow
async def test_only_applicable_rotations_and_turns_are_suggested(world: World) -> None:
    actors, order = await start_rotation(world)
    first, _, third = order[:3]
    assert await get_suggestions(first, "rotation accept", "turn") == "T-1 T-5"
    assert await get_suggestions(actors["zed"], "rotation accept", "turn") == ""
    assert await get_suggestions(first, "rotation swap", "for") == "T-2 T-3 T-4 T-6"
    assert await get_suggestions(third, "rotation accept", "turn") == "T-3"
    await first.send(f"/rotation swap T-1 @{third.name}")
    assert await get_suggestions(third, "rotation accept", "turn") == "T-3 T-1"
    await actors["zed"].send('/rotation create "scribe" "every friday"')
    assert await get_suggestions(first, "rotation optout") == "R-1 R-2"
    await world.advance(days=9)
    assert "T-2" in (await get_suggestions(actors["zed"], "rotation assign", "turn")).split()
    await actors["zed"].send("/rotation end R-1")
    assert await get_suggestions(first, "rotation optout") == "R-2"
    assert await get_suggestions(first, "rotation show") == "R-2 R-1"
