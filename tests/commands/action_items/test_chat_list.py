"""The list of action items in chat, in which one click completes an item."""

import re

import pytest
from syrupy.assertion import SnapshotAssertion

from adapters.console.users import make_console_account
from adapters.discord.markup import DiscordMarkup
from adapters.slack.markup import SlackMarkup
from bot.addresses import ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.rendering.plain_text import render_plain_text
from tests.support.chat.notation import format_view
from tests.support.harness import InteractionResult, World
from tests.support.scenarios.groups import create_group


def list_numbers(reply: InteractionResult) -> list[int]:
    return [int(number) for number in re.findall(r"· A-(\d+)", reply.text)]


async def test_click_redraws_the_list_and_can_be_undone(world: World, snapshot: SnapshotAssertion) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/action add "Book the interpreters" who:@cleo due:tomorrow')
    await ana.send('/action add "Check the figures" who:@ben due:"in 9 days"')
    await ana.send('/action add "Draft the agenda" who:@ben')
    await ana.send('/action add "Update the website" who:nobody')
    await world.advance(days=3)
    assert (await ana.send("/action list")).text.count("Mark as done") == 4
    assert (await ben.send("/action list")).text.count("Mark as done") == 2

    assert list_numbers(await ben.click("Mark as done", on="A-3")) == [1, 2, 4]
    assert format_view(world.last_response) == snapshot
    await ben.click("Undo")
    assert list_numbers(await ben.send("/action list")) == [1, 2, 3, 4]


@pytest.mark.parametrize(
    "line", ["/action", "/action list mine", "/action list overdue", "/action list workstream:web"]
)
async def test_redrawn_list_keeps_its_filter(world: World, line: str) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action add "Write" due:tomorrow workstream:Web')
    await ana.send('/action add "Publish" due:tomorrow workstream:Web')
    await ana.send('/action add "Print" who:@ben')
    await world.advance(days=3)
    await ana.send(line)
    assert list_numbers(await ana.click("Mark as done")) == [2]


@pytest.mark.postgres
async def test_page_is_kept_until_it_is_empty(world: World) -> None:
    ana, *_ = await create_group(world)
    for number in range(10):
        await ana.send(f'/action add "Task {number}" workstream:web')
    await ana.send('/action add "Print"')
    assert "10 open action items" in (await ana.send("/action list mine workstream:web")).text
    assert list_numbers(await ana.click("Next")) == [9, 10]
    assert list_numbers(await ana.click("Mark as done")) == [10]
    assert list_numbers(await ana.click("Mark as done")) == [*range(1, 9)]


async def test_list_with_a_long_label_says_how_to_continue(world: World) -> None:
    ana, *_ = await create_group(world)
    label = "workstream:Взаимодействие"
    for number in range(9):
        await ana.send(f'/action add "Task {number}" {label}')
    assert "page:2" in (await ana.send(f"/action list {label}")).text
    assert list_numbers(await ana.send(f"/action list {label} page:2")) == [9]


async def test_click_completes_only_the_readers_part(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/action add "Send a biography" who:"@ben, @cleo" each:yes')
    assert "as done" not in (await ana.send("/action list")).text
    await ben.send("/action list")
    reply = await ben.click("Mark my part as done")
    assert list_numbers(reply) == [1]
    assert "as done" not in reply.text


async def test_request_from_a_page_cannot_ask_for_the_list(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action add "Write"')
    await ana.send('/action add "Publish"')
    request = Request(
        "r1",
        make_console_account("ana"),
        ChannelRef.for_page("~1"),
        RequestSource.FORM,
        path="action done",
        arguments={"action": "A-1", "page": "1"},
    )
    assert "Publish" not in format_view(await world.dispatch(request, expect="success"))


async def test_rows_have_two_lines_in_slack_and_discord(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action add "Write"')
    await ana.send("/action list")
    reply = world.last_response
    assert isinstance(reply, Reply)
    for markup in (SlackMarkup(), DiscordMarkup()):
        assert "Write*\nYou · A" in render_plain_text(reply.blocks, reply.locale, markup=markup).replace("**", "*")
