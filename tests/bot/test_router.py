"""The decorator that registers handlers and runs their guards."""

import pytest

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter, collect_handlers
from commands import FEATURES
from commands.action_items.commands import AddActionItem, CancelActionItem
from commands.action_items.permissions import require_can_cancel
from commands.common.context import Context
from commands.reminders.permissions import require_can_edit
from storage.action_items.tables import ActionItem
from storage.reminders import Reminder
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


def handle_add(ctx: Context, command: AddActionItem) -> Reply:
    return Reply(())


def handle_cancel(ctx: Context, command: CancelActionItem) -> Reply:
    return Reply(())


async def test_guard_and_precondition_run_before_the_handler(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": "government", "ben": "government"})
    await ana.send('/action add "Book the room"')
    await ana.send('/poll open "Shall we meet?"')

    await ben.send("/action cancel A-1", expect="refusal")
    assert "cannot be closed yet" in (await ana.send("/group close confirmed:yes", expect="refusal")).text


def test_guard_for_an_unknown_parameter_is_rejected() -> None:
    with pytest.raises(TypeError, match="CancelActionItem has no parameter item"):
        CommandRouter(ActionItem).command(guards={"item": require_can_cancel})(handle_cancel)


def test_guard_for_another_entity_than_the_routers_is_rejected() -> None:
    with pytest.raises(TypeError, match=r"pass the type of CancelActionItem\.action"):
        CommandRouter(Reminder).command(guards={"action": require_can_edit})(handle_cancel)


def test_handlers_are_collected_in_the_order_of_their_declarations() -> None:
    router = CommandRouter()
    router.command()(handle_cancel)
    router.command()(handle_add)

    assert [handler.command for handler in collect_handlers(router)] == [AddActionItem, CancelActionItem]


def test_every_built_in_handler_is_decorated() -> None:
    """The guards of a `Handler` that is made by hand would not run."""
    for feature in FEATURES:
        for handler in feature.commands:
            assert hasattr(handler.execute, "__wrapped__"), handler.command.path
