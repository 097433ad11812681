"""Finding action items on the pinned card and in lists."""

from datetime import timedelta

from bot.contracts.interactions import UserLocale
from bot.errors import ErrorCode
from bot.framework.summaries import SummaryContext
from bot.rendering.plain_text import render_plain_text
from commands.action_items import summaries
from storage.members import people
from storage.session import UnitOfWork
from tests.commands.action_items.test_action_items import add_members, assign_item_to_ben
from tests.support.harness import START, World
from tests.support.scenarios.groups import CIVIL, PRIVATE

# The pinned card


async def test_every_change_updates_the_pinned_card(world: World) -> None:
    ana, ben, *_ = await assign_item_to_ben(world)
    first = world.get_message("Action items:")
    response = await ana.send('/action add "Book the room"')
    assert response.text.startswith("Book the room was added")
    assert "2 open\n“Draft the summary” is assigned to ben and due Fri 4 Dec.\n" in response.get_post()
    assert world.get_message("Action items:").nonce == first.nonce
    await ben.send("/action done A-1")
    response = await ana.send("/action done A-2")
    assert "Action items:" not in response.get_post()


async def test_pinned_card_shows_the_next_item_and_the_list_shows_all(world: World) -> None:
    ana, *_ = await add_members(world)
    for number in range(1, 23):
        await ana.send(f'/action add "Thing {number}" due:"in {number + 1} days"')
    card = render_plain_text(world.get_message("Action items:").blocks, UserLocale())
    assert "Thing 1" in card
    assert "Thing 2" not in card
    assert "22 open" in card
    response = await ana.send("/action list")
    assert "Thing 8" in response.text
    assert "Thing 9" not in response.text
    await ana.click("Next")
    response = await ana.click("Next")
    assert "Thing 22" in response.text


async def test_added_channel_shows_existing_items(world: World) -> None:
    ana, *_ = await assign_item_to_ben(world)
    response = await ana.send("/group channel group:Tea", "#second")
    assert "Draft the summary" in response.get_post("#second")


async def test_pinned_card_updates_when_an_item_becomes_overdue(world: World) -> None:
    await assign_item_to_ben(world)
    assert "1 overdue\n“Draft the summary” is overdue.\n" in (await world.advance(days=4)).get_post()


async def test_item_due_in_two_days_is_not_overdue_until_that_day_ends(world: World) -> None:
    ana, *_ = await add_members(world)
    await ana.send('/action add "Draft the summary" due:"in 2 days"')
    assert not any("Overdue" in post for post in (await world.advance(days=2, hours=2)).posts)
    assert "1 overdue\n“Draft the summary”" in (await world.advance(days=1)).get_post()


# Listing and lookup


async def test_list_filters_by_owner_status_and_label(world: World) -> None:
    ana, ben, *_ = await assign_item_to_ben(world)
    await ana.send('/action add "Report" workstream:"C5  Trust" due:"in 10 days"')
    await ana.send('/action add "Outreach" who:@cleo workstream:"c5 trust"')
    await ben.send('/action add "Print"')
    await ben.send("/action done A-4")

    async def list_items(line: str) -> list[str]:
        text = (await ben.send(f"/action list {line}")).text
        return [name for name in ("Draft", "Report", "Outreach", "Print") if f"{name}" in text]

    assert await list_items("") == ["Draft", "Report", "Outreach"]
    assert await list_items("who:me") == ["Draft"]
    assert await list_items("state:done") == ["Print"]
    assert await list_items('workstream:"C5 trust"') == ["Report", "Outreach"]
    assert await list_items("who:me state:cancelled") == []
    assert (await ben.send('/action list who:"@ana, @ben"', expect="refusal")).error_code is ErrorCode.MALFORMED


async def test_bare_command_lists_own_items_or_opens_the_form(world: World) -> None:
    ana, ben, *_ = await assign_item_to_ben(world)
    assert "Draft the summary" in (await ben.send("/action")).text
    assert (await ana.send("/action", expect="prompt")).error_code is ErrorCode.INCOMPLETE


async def test_autocomplete_suggests_items_and_owners(world: World) -> None:
    _, ben, *_ = await assign_item_to_ben(world)
    assert await ben.autocomplete("action done", "action", "summ") == ["A-1"]
    suggestions = await ben.autocomplete("action add", "who", "c")
    assert suggestions == ["cleo", "private sector", "civil society", "technical community"]
    assert await ben.autocomplete("action add", "who", "@ben, cl") == ["@ben, cleo"]


async def test_items_appear_in_balance_shares_and_calendar_events(world: World) -> None:
    ana, ben, *_ = await assign_item_to_ben(world)
    await ana.send('/action add "Outreach" who:civil due:"in 12 days"')
    await ben.send("/action done A-1")

    def list_shares(tx: UnitOfWork) -> list[dict[str, int]]:
        context = SummaryContext(
            registry=world.app.engine.registry,
            tx=tx,
            now=world.now,
            group=people.get_group(tx, 1),
            since=START - timedelta(1),
            until=world.now,
            is_for_coordinator=True,
        )
        return [dict(share.counts_by_stakeholder) for share in summaries.list_item_counts_by_stakeholder(context)]

    assert await world.read_db(list_shares) == [{PRIVATE: 1, CIVIL: 1}]
    events = await world.read_db(lambda tx: list(summaries.list_calendar_events(tx, 1, START)))
    assert [event.attendee_names for event in events] == [("ben",), ("cleo", "dan")]
    assert events[0].sequence > events[1].sequence
