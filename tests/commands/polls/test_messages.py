"""A poll says its news once and briefly, never offers a vote without its text, and exposes nobody."""

import re
from datetime import UTC, datetime

import pytest
from sqlmodel import select
from syrupy.assertion import SnapshotAssertion

from bot.blocks import ButtonRow
from bot.contracts.interactions import MessageContent, Reply
from commands.polls.commands.voting import CastVote
from storage.polls.polls import Poll
from storage.polls.states import VoteVisibility
from tests.support.chat.notation import format_view
from tests.support.harness import Actor, World, format_response
from tests.support.scenarios.chat_and_email import open_chat_and_email_world
from tests.support.scenarios.groups import create_group

QUESTION = "Publish the pilot report?"
TEXT = "The report goes online on 1 February, with its data."
MEMBERS = {
    "ana": "government",
    "ben": "civil society",
    "cleo": "private sector",
    "dan": "government",
    "eve": "government",
    "finn": "technical community",
    "gus": "technical community",
}


@pytest.fixture
async def members(world: World) -> list[Actor]:
    return await create_group(world, members=MEMBERS, charter="balanced")


def get_reply(world: World) -> Reply:
    assert isinstance(world.last_response, Reply)
    return world.last_response


def count_words(content: MessageContent | Reply) -> int:
    """Count words and buttons' labels as a chat shows them, except **Details**, which is in a card's menu."""
    text = format_response(Reply(content.blocks, locale=content.locale))
    words = re.sub(r"\[\d+|Details|\bUTC\b", "", text).split()
    return sum(any(map(str.isalnum, word)) for word in words)


def has_vote_buttons(content: MessageContent | Reply) -> bool:
    rows = (block for block in content.blocks if isinstance(block, ButtonRow))
    return any(button.path == CastVote.path for row in rows for button in row.buttons)


async def test_proposal_is_brief_from_posting_to_result(
    world: World, members: list[Actor], snapshot: SnapshotAssertion
) -> None:
    ana = members[0]
    await ana.send(f'/poll "{QUESTION}" text:"{TEXT}"')
    assert count_words(get_reply(world)) <= 20
    seen = [format_view(get_reply(world))]
    seen += (await world.advance(days=1)).list_dms("finn")
    for member, label in zip(members, ("Yes", "Yes", "Yes", "Yes", "No"), strict=False):
        await member.click(label)
    assert count_words(get_reply(world)) <= 20
    assert count_words(world.get_message("Who has voted")) <= 75
    seen += [format_view(get_reply(world)), format_view(world.get_message("Who has voted"))]

    await world.advance(days=5)
    last_call = await world.advance(days=2)
    seen += [
        format_view(world.get_message("has not responded.")),
        *last_call.list_dms("finn"),
        *last_call.list_dms("ana"),
    ]
    seen += (await world.advance(days=3)).list_dms("ana")
    seen += (format_view(world.get_message(text)) for text in ("Extended once.", "4 to 1"))
    assert "\n\n".join(seen) == snapshot


async def test_quick_poll_is_brief_and_live(world: World, members: list[Actor], snapshot: SnapshotAssertion) -> None:
    await members[0].send('/poll "Where do we meet?" Geneva, Nairobi, Lima')
    cards = [world.get_message("Quick poll")]
    for member, label in zip(members, ("Nairobi", "Geneva", "Nairobi"), strict=False):
        await member.click(label)
    cards.append(world.get_message("Quick poll"))
    await members[0].send("/poll close P-1")
    cards += (world.get_message("Non-binding."), world.get_message("preferred"))
    assert max(map(count_words, cards)) <= 30
    assert "\n\n".join(map(format_view, cards)) == snapshot


@pytest.mark.parametrize(
    ("charter", "arguments", "is_live"),
    [
        ("", ["Tea, Coffee"], True),
        ("", ["Tea, Coffee method:dots"], True),
        ("", ["Tea, Coffee votes:after"], False),
        ("", ["Tea, Coffee binding:yes"], False),
        ("", ["binding:no"], False),
        ("", ["Tea, Coffee votes:after", "like:P-1"], False),
        ("", ["Tea, Coffee", "like:P-1"], True),
        ("", ["Tea, Coffee", "like:P-1 binding:yes"], False),
        ('majority overrides:"visibility=after"', ["Tea, Coffee method:choice binding:no"], False),
    ],
)
async def test_only_a_new_quick_poll_defaults_to_live_results(
    world: World, charter: str, arguments: list[str], *, is_live: bool
) -> None:
    ana, *_ = await create_group(world, charter=charter)
    for number, line in enumerate(arguments):
        await ana.send(f'/poll "Question {number}?" {line}')
    visibility = await world.read_db(
        lambda tx: tx.exec(select(Poll.visibility).where(Poll.number == len(arguments))).one()
    )
    assert visibility is (VoteVisibility.OPEN if is_live else VoteVisibility.AFTER_CLOSE)


@pytest.mark.parametrize("length", [600, 601])
async def test_vote_buttons_come_with_the_whole_text_and_its_link(world: World, length: int) -> None:
    ana, ben, *_ = await create_group(world)
    text = ("word " * 130)[: length - 4] + "END."
    await ana.send(f'/poll "{QUESTION}" text:"{text}" link:https://example.org/report')
    await ben.send("/vote")
    for content in (world.get_message("Proposed by"), get_reply(world)):
        assert has_vote_buttons(content) is (length == 600)
        assert ("END." in format_view(content)) is (length == 600)
        assert "example.org/report" in format_view(content)

    await ana.send('/poll "Another?"')
    for line in ("/vote", "/inbox"):
        await ben.send(line)
        assert not has_vote_buttons(get_reply(world))
    ballot = await ben.send("/poll show P-1 ballot")
    assert has_vote_buttons(get_reply(world))
    assert all(part in ballot.text for part in ("END.", "example.org/report", "Members see your vote"))


@pytest.mark.parametrize("votes", ["after", "never"])
async def test_amendment_singles_out_voters_only_in_private_and_never_in_a_secret_ballot(
    world: World, votes: str, snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/poll "{QUESTION}" text:"{TEXT}" votes:{votes}')
    await world.advance(days=1)
    await ben.send("/vote P-1 yes")
    new_text = TEXT.replace("February", "March")
    await ana.send(f'/poll edit P-1 text:"{new_text}" reason:"The translators need more time." confirmed:yes')
    assert count_words(get_reply(world)) <= 20
    sent = await world.advance(minutes=5)
    (to_voter,) = sent.list_dms("ben")
    to_others = [text.replace("cleo", "ben") for text in sent.list_dms("cleo")]
    assert [re.sub(r"\[\d+", "", text) for text in to_others] == (
        [re.sub(r"\[\d+", "", to_voter)] if votes == "never" else []
    )
    assert "\n\n".join([to_voter, format_view(world.get_message("New text"))]) == snapshot

    await world.advance(days=12)
    assert "No votes were cast" not in (await ana.send("/poll show P-1")).text


@pytest.mark.parametrize("reason_to_hide", ["", "secret"])
async def test_last_call_goes_to_the_silent_group_unless_that_could_expose_somebody(
    pooled_database_url: str, reason_to_hide: str
) -> None:
    roll = {f"{group[0]}{number}": group for group in ("state", "youth") for number in range(5)}
    async with open_chat_and_email_world(pooled_database_url, datetime(2026, 12, 1, 10, tzinfo=UTC)) as tea:
        await create_group(tea.world, members=roll, stakeholders="state | youth", charter="balanced")
        await tea.send("s0", f'/poll "{QUESTION}" votes:{"never" if reason_to_hide == "secret" else "after"}')
        await tea.send("s1", "/vote P-1 yes")
        await tea.world.advance(days=9)
        notified = {name for name in roll if tea.list_messages(name, "Last call, vote")}
        assert notified == {name for name, group in roll.items() if reason_to_hide or group == "youth"}
        (post,) = tea.list_messages("#main", "Read and vote")
        for message in (post, *tea.list_messages("y1", "Last call")):
            assert ("youth" in message.text.lower()) is (not reason_to_hide)
