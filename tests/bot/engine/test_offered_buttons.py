"""Confirmations and errors offer only the buttons that their reader may use."""

from collections.abc import AsyncIterator
from dataclasses import replace
from functools import partial
from typing import Annotated

import pytest

from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.calls import button_for
from bot.framework.commands import Command
from bot.framework.feature import Handler
from bot.framework.params import BoolParam
from bot.framework.registry import Registry
from bot.i18n import Text
from tests.support.harness import Actor, Expectation, World
from tests.support.samples.sample_feature import Shut, Sip, TeaContext, feature, make_tea_room


class Offer(Command):
    path = "tea offer"
    description = Text("Offer a member's and a coordinator's button")
    refuse: Annotated[bool, BoolParam(description=Text("whether to do so in an error"))] = False


def offer_buttons(ctx: TeaContext, command: Offer) -> Reply:
    buttons = button_for(Text("Sip"), Sip, ctx.group.id), button_for(Text("Shut"), Shut, ctx.group.id)
    if command.refuse:
        raise CommandError(Text("The pot is empty."), buttons=buttons)
    return Reply.from_text(Text("The pot is full."), *buttons)


@pytest.fixture
async def sample_world(pooled_database_url: str) -> AsyncIterator[World]:
    """Provide the sample feature with the command `tea offer`."""
    extended = replace(feature, commands=(*feature.commands, Handler(Offer, offer_buttons)))
    world = World(pooled_database_url, partial(make_tea_room, registry=Registry((extended,))))
    await world.simulation.open()
    yield world
    await world.simulation.close()


@pytest.mark.parametrize(("line", "expect"), [("/tea offer", "success"), ("/tea offer refuse:yes", "refusal")])
async def test_button_above_the_readers_role_is_dropped(
    sample_group: list[Actor], line: str, expect: Expectation
) -> None:
    coordinator, member = sample_group
    assert (await coordinator.send(line, expect=expect)).text.endswith("[1] Sip  [2] Shut")
    assert (await member.send(line, expect=expect)).text.endswith("[1] Sip")
