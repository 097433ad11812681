"""A public page that asks for the caller's account refuses a visitor, instead of failing."""

from dataclasses import replace

import pytest

from bot.contracts.interactions import SystemActor
from bot.errors import CommandError, ErrorCode
from tests.support.harness import World


async def test_visitor_has_no_account(world: World) -> None:
    request = replace(world.get_actor("zoe").make_request(""), actor=SystemActor.PUBLIC)
    with pytest.raises(CommandError) as refusal:
        await world.app.store.read(lambda tx: world.app.engine.make_context(tx, request, {}).account)
    assert refusal.value.code is ErrorCode.NOT_ALLOWED
