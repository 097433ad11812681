"""A command that has nothing to act on says what is missing, and offers to create it."""

import pytest

from bot.errors import ErrorCode
from bot.framework.registry import Registry
from commands import FEATURES
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


def test_every_kind_with_short_ids_has_an_empty_state() -> None:
    lookups = Registry(FEATURES).entities.values()

    assert not [lookup.kind for lookup in lookups if lookup.short_id_prefix and lookup.empty_state is None]


@pytest.mark.parametrize(
    ("line", "code", "missing", "button"),
    [
        ("/vote yes", ErrorCode.CONFLICT, "no polls", "New poll"),
        ("/poll list", None, "no polls", "New poll"),
        ("/nominate", ErrorCode.CONFLICT, "no elections", "New election"),
        ("/decision show", ErrorCode.CONFLICT, "no decisions", "Record a decision"),
        ("/action done", ErrorCode.CONFLICT, "no action items", "New action item"),
        ("/reminder cancel", ErrorCode.CONFLICT, "no upcoming reminders", "New reminder"),
        ("/reminder list", None, "no reminders", "New reminder"),
        ("/rotation end", ErrorCode.CONFLICT, "no rotation", "New rotation"),
        ("/rotation swap", ErrorCode.CONFLICT, "turns", "New rotation"),
        ("/meeting cancel", ErrorCode.CONFLICT, "No meetings", "New meeting"),
        ("/agenda show", ErrorCode.CONFLICT, "No meetings", "New meeting"),
        ("/liaison show", ErrorCode.CONFLICT, "no liaison requests", "New liaison request"),
        ("/glossary remove", ErrorCode.INCOMPLETE, "no entries", "Add glossary term"),
        ("/subgroup remove", ErrorCode.INCOMPLETE, "no parent group", "Become a subgroup"),
        ("/webhook test", ErrorCode.INCOMPLETE, "no webhooks", "Add webhook"),
        ("/token revoke", ErrorCode.INCOMPLETE, "no API tokens", "New API token"),
        ("/member reinstate", ErrorCode.INCOMPLETE, "No one has been removed", "Add people"),
    ],
)
async def test_answer_names_what_is_missing_and_offers_its_form(
    world: World, line: str, code: ErrorCode | None, missing: str, button: str
) -> None:
    ana, *_ = await create_group(world)

    answer = await ana.send(line, expect="refusal" if code else "success")

    assert answer.error_code is code
    assert missing in answer.text
    assert button in answer.text
    assert "Required fields" in (await ana.click(button, expect="refusal")).text


async def test_button_is_offered_only_to_those_who_may_use_it(world: World) -> None:
    _, ben, *_ = await create_group(world)

    assert "New rotation" not in (await ben.send("/rotation swap", expect="refusal")).text


async def test_answer_does_not_reveal_a_private_reminder(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    before = await ana.send("/reminder cancel", expect="refusal")

    await ben.send('/remind me "See the doctor" tomorrow')

    assert (await ana.send("/reminder cancel", expect="refusal")).text == before.text


async def test_refusal_does_not_reveal_that_there_are_no_webhooks(world: World) -> None:
    _, ben, *_ = await create_group(world)

    assert "no webhooks" not in (await ben.send("/webhook test", expect="refusal")).text


async def test_answer_about_one_rotation_does_not_speak_for_the_others(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/rotation create scribe "every monday"')
    await ana.send('/rotation create chair "every monday"')
    await ana.send("/rotation end R-1 confirmed:yes")

    answer = await ana.send("/rotation swap R-1", expect="refusal")

    assert answer.text.startswith("R-1: ")
    assert "New rotation" not in answer.text


async def test_form_asks_for_a_name_once_there_is_one(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/glossary add term:Quorum meaning:"Enough members"')

    assert "Required fields" in (await ana.send("/glossary remove", expect="refusal")).text


async def test_resuming_a_running_digest_says_why_nothing_changed(world: World) -> None:
    ana, *_ = await create_group(world)

    assert "not paused" in (await ana.send("/digest resume")).text


async def test_list_that_hides_polls_does_not_deny_them(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll "Tea?"')

    assert "no polls" not in (await ana.send("/poll list state:closed")).text
