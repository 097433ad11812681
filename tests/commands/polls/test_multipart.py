"""Multipart polls: items are voted on together or separately, and each has its own result."""

from __future__ import annotations

import csv
import io

import pytest

from adapters.console.simulation import MAIN_CHANNEL
from adapters.web.services.pages import PublicPages
from bot.contracts.interactions import FieldType, Form, UserLocale
from bot.rendering.plain_text import render_plain_text
from storage.charters import charters
from storage.polls import polls
from tests.support.chat.platform_limits import check_form
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.multipart_polls import FIVE_ITEMS, REPORT, open_multipart_poll
from tests.support.web.site import fetch_public_page


async def test_agree_to_all_keeps_existing_objections(world: World) -> None:
    ana, ben, cleo, dan = await open_multipart_poll(world)
    assert (await ben.click_on_ballot("Agree to all")).text.startswith("You agreed to all 5 items.")
    await ben.send('/object P-1.2 "Two years are too long"')
    await cleo.send('/object P-1 "The islands are missing" item:3')
    response = await cleo.click_on_ballot("Agree to all", on="P-1")
    assert response.text.startswith("You agreed to 4 of the items. Your earlier vote on 1 other item is unchanged.")
    await dan.send("/vote P-1 agree")
    assert "Items with objections: 2 and 3." in render_plain_text(world.get_message(REPORT).blocks, UserLocale())
    assert "2 objections are awaiting a response" in (await ana.send("/inbox")).text
    response = await world.advance(days=7)
    assert "3 of 5 items passed. Passed: items 1, 4 and 5. No consensus: items 2 and 3." in " ".join(response.posts)
    assert (await dan.send("/decision list")).text.count("D-1") == 1
    assert "Passed." in (await dan.send("/decision show D-1.4")).text
    await dan.send("/decision show D-1.2", expect="refusal")


async def test_items_can_be_chosen_in_a_form_or_by_number(world: World) -> None:
    ana, ben, cleo, dan = await open_multipart_poll(world, f'/poll "{REPORT}" items:"{FIVE_ITEMS}"')
    await ben.click_on_ballot("Choose", on="P-1", expect="prompt")
    assert isinstance(world.last_response, Form)
    yes, no, _ = world.last_response.fields
    assert [choice.value for choice in yes.choices] == ["1", "2", "3", "4", "5"]
    response = await ben.submit_form(world.last_response, **{yes.name: "1 | 2 | 3", no.name: "4"})
    assert "Yes: items 1–3\nNo: item 4\n1 item still needs your vote: 5." in response.text
    assert REPORT in (await ben.send("/inbox")).text, "one part waits"
    await ben.send("/vote P-1.5 no")
    assert REPORT not in (await ben.send("/vote")).text
    assert "No: items 4 and 5" in (await cleo.send("/vote P-1 yes 1 to 3, no 4, 5")).text
    await dan.send("/vote P-1 yes to all")
    assert (await dan.send("/vote P-1 no")).text.startswith("You voted no on all 5 items.")
    await dan.send("/vote P-1 yes 9", expect="refusal")
    assert "Turnout: 3 of 4" in (await ana.send("/poll P-1")).text
    response = await world.advance(days=7)
    assert "3 of 5 items passed" in " ".join(response.posts)


async def test_editing_an_item_asks_only_its_voters_to_vote_again(world: World) -> None:
    ana, ben, cleo, _ = await open_multipart_poll(world, f'/poll "{REPORT}" items:"{FIVE_ITEMS}"')
    await ben.send("/vote P-1 yes")
    await cleo.send("/vote P-1 yes 1 to 4")
    assert "1 person must" in (await ana.send('/poll P-1.5 edit "Review each year" confirmed:yes')).text
    assert "New text, vote by" in (await ben.send("/inbox")).text
    assert "The poll has changed" not in (await cleo.send("/inbox")).text
    await ben.send("/vote P-1 yes")
    assert "The poll has changed" not in (await ben.send("/inbox")).text
    for line in ("/poll P-1.5 close", '/poll P-1.5 until friday "why"'):
        assert "All items in a poll open and close together." in (await ana.send(line, expect="refusal")).text
    fay = world.get_actor("fay")  # The group is new, so a member who joins can vote on every item.
    await fay.send("/join government")
    assert (await fay.send("/vote P-1 no")).text.startswith("You voted no on all 5 items.")
    await fay.send("/vote P-1 -")
    await ana.send('/poll P-1 cancel "Too early"')
    await ben.send("/vote P-1.1 yes", expect="refusal")


@pytest.mark.parametrize(
    ("parts", "expected"),
    [
        ("5 Purpose | 5 Retention", "Two items are numbered 5. Give each item a unique number."),
        (
            "|".join(f"Chapter {n}" for n in range(1, 102)),
            "A poll can have at most 100 items. You entered 101.",
        ),
        ("Purpose", "Enter at least two items, one per line."),
    ],
)
async def test_invalid_item_lists_are_rejected(world: World, parts: str, expected: str) -> None:
    ana, *_ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    response = await ana.send(f'/call "{REPORT}" items:"{parts}"', expect="refusal")
    assert expected in response.text


async def test_entered_votes_recusals_and_recurrence_apply_to_every_item(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/poll "{REPORT}" items:"{FIVE_ITEMS}"')
    assert (await ben.send("/vote P-1 yes")).text.startswith("You voted yes on all 5 items.")
    await ben.send("/vote P-1.2 no")
    assert "No: item 2\n" in (await ben.send("/vote P-1 no 2")).text
    await ana.send("/member import Mary, government")
    assert (await ana.send("/vote P-1 1=no, 2=yes for:Mary")).text.startswith("Vote recorded for Mary: item by item.")
    await ana.send("/vote P-1.1 no for:Mary")  # Each part has it.
    await ben.send("/poll recuse P-1.3 confirmed:yes")
    assert (await ben.send("/vote P-1 no")).text.startswith("You voted no on 3 of the items."), "all but 2 and 3"
    await ben.send("/poll recuse P-1 confirmed:yes")
    await ben.send("/vote P-1.4 yes", expect="refusal")
    await ana.send('/poll "How was the week?" items:"Work | Rest" every:"every monday"')
    await world.advance(days=14)
    await ana.send("/vote P-3.2 yes")  # It comes again with its parts.
    form = await ana.open_form("/poll open like:P-1")
    asked_again = next(field for field in form.fields if field.name == "items")
    assert asked_again.value.startswith("1. Purpose\n\n2. Retention")


async def test_scheduled_items_use_the_charter_of_their_multipart_poll(world: World) -> None:
    ana, *_ = await open_multipart_poll(world, f'/poll "{REPORT}" items:"{FIVE_ITEMS}" opens:"in 2 days"')
    planned = await world.read_db(lambda tx: charters.get_poll_charter(tx, 1))
    await ana.send("/charter quorum 4")
    await world.advance(days=3)
    at_opening = await world.read_db(lambda tx: charters.get_poll_charter(tx, 1))
    assert at_opening.version > planned.version
    item_charters = await world.read_db(
        lambda tx: [charters.get_poll_charter(tx, item.id) for item in polls.list_poll_items(tx, 1)]
    )
    assert item_charters == [at_opening] * 5


# The GNSO's "Subsequent Procedures" report of January 2021 had 42 topics: 25 with full consensus, 16 with
# consensus, and one with strong support but significant opposition. The titles and people are invented.

CONSENSUS_ITEMS, OPPOSED_ITEM = "2, 5, 9, 13, 14, 17, 20, 21, 23, 25, 27, 30, 31, 33, 36, 40", "35"
OPPOSED_ITEM_OUTCOME = f"Adopted (Strong support but significant opposition): item {OPPOSED_ITEM}."


async def test_report_with_42_items_needs_one_card_one_form_and_one_page(world: World) -> None:
    people = await create_group(
        world, members=dict.fromkeys(("ana", "ben", "cleo", "dan", "eva", "fay", "gil", "hal"), CIVIL)
    )
    ana, ben, cleo, *others = people
    await ana.send("/group settings public:yes address:names")
    await world.advance(days=3)
    await ana.send("/charter propose gnso-working-group")
    topics = "\n".join(f"{n}\tTopic of chapter {n}\t=Text {n}" for n in range(1, 43))
    line = f'/call "Adopt the final report" closes:"in 14 days" items:"No.\tTopic\tText\n{topics}"'
    posts = (await ana.send(line)).step.posts
    for person in others:
        await person.click_on_ballot("Agree to all", on="P-1")
    for line, name in (("/object P-1", "item"), ("/vote P-1", "choice agree=")):
        form = await ben.open_form(line)
        assert next(field for field in form.fields if field.name == name).field_type is FieldType.TEXT, (
            "no menu has 42 entries"
        )
        check_form(form, world.app.engine.signatures)
    for number in CONSENSUS_ITEMS.split(", "):
        await ben.send(f'/object P-1.{number} "It goes too far"')
    for person in (ben, cleo):
        await person.send(f'/object P-1.{OPPOSED_ITEM} "Auctions favour the rich"')
    posts += (await world.advance(days=14)).step.posts
    await ana.send("/outcome P-1", expect="prompt")
    outcome_form = world.last_response
    assert isinstance(outcome_form, Form)
    assert [field.field_type for field in outcome_form.fields] == [FieldType.TEXT] * 4 + [FieldType.LONG_TEXT]
    # An objection is no full consensus.
    await ana.submit_form(outcome_form, rationale="All agree.", expect="refusal")
    full, some, opposed, *_ = (field.name for field in outcome_form.fields)
    values = {full: "others", some: CONSENSUS_ITEMS, opposed: OPPOSED_ITEM}
    response = await ana.submit_form(
        outcome_form, rationale="Each objection was discussed twice.", **values, expect="refusal"
    )
    assert "Effect of the outcome" in response.text
    response = await ana.click("Adopted")
    assert OPPOSED_ITEM_OUTCOME in (await ana.send("/poll show P-1")).text
    posts += response.step.posts
    poll_posts = (
        post
        for post in posts
        if post.channel_name == MAIN_CHANNEL and (post.parent_message_first_line or post.text.startswith("P-1"))
    )
    new = [post for post in poll_posts if not post.is_edited]
    assert len(new) <= 3, "a card, a reminder that goes again, and the outcome"

    pages = PublicPages(world.app.engine, "https://forum.example.org")

    async def read_page(address: str) -> str:
        return (await fetch_public_page(pages, address)).content.decode("utf-8-sig")

    report = await read_page("/names/P-1")
    assert OPPOSED_ITEM_OUTCOME in report
    assert all(text in report for text in ("Each objection was discussed twice.", "Auctions favour the rich"))
    header, *rows = csv.reader(io.StringIO(await read_page("/names/P-1.csv")))
    assert header == ["id", "title", "outcome", "against"]
    outcomes = [row[2] for row in rows]
    assert [outcomes.count(outcome) for outcome in ("Full consensus", "Consensus")] == [25, 16]
    assert rows[34] == [
        "P-1.35",
        "Topic of chapter 35",
        "Adopted (Strong support but significant opposition)",
        "civil society 2",
    ]
    assert "<style>" in await read_page("/names/P-1.html")
    assert "Topic of chapter 35" in await read_page("/names/P-1.35")
    await cleo.send('/decision challenge D-1.35 "This is divergence"')
    assert "D-1.35" in (await cleo.send("/decision list")).text
    assert "This is divergence" in await read_page("/names/P-1.json")
    assert "This is divergence" in await read_page("/names/D-1")
