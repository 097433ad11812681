"""The content of poll cards and of the pinned card."""

from datetime import timedelta

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.blocks import Paragraph, Tone, find_status_tone
from bot.contracts.interactions import MessageContent
from bot.rendering.plain_text import render_plain_text
from tests.support.chat.notation import format_view, list_payload_texts, render_notation
from tests.support.harness import START, World
from tests.support.scenarios.groups import create_group
from tests.support.web.site import open_site

pytestmark = pytest.mark.all_modules

MONDAY = START + timedelta(days=6)


def list_channel_messages(world: World) -> list[MessageContent]:
    """List the current messages in the channel, oldest first."""
    messages = sorted(world.simulation.recorder.messages.values(), key=lambda message: message.sequence_number)
    return [message.content for message in messages if not message.channel.is_private]


async def test_card_with_an_objection_is_amber_and_shows_the_response(
    world: World, snapshot: SnapshotAssertion
) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll "Adopt it" method:consent closes:"8 december 12:00"')
    assert find_status_tone(world.get_message("P-1").blocks) is Tone.OPEN
    await ben.send('/object P-1 "Prices are missing."')
    await ana.send('/objection respond O-1 "We add them." changes')
    await ana.send("/vote P-1 agree")
    assert find_status_tone(world.get_message("P-1").blocks) is Tone.WARNING
    assert format_view(world.get_message("P-1")) == snapshot
    await ben.send("/objection maintain O-1")
    assert "Response from" not in " ".join(render_notation(world.get_message("P-1"))), "the objection has the last word"


async def test_only_a_first_typed_vote_warns_that_names_will_be_shown(world: World) -> None:
    ana, *_ = await create_group(world)
    for line in (
        '/poll open "Tea?"',
        '/poll open "Coffee?"',
        '/poll open "Secret?" votes:secret',
    ):
        assert "see your vote" in (await ana.send(line)).get_post()
    results = [await ana.send(f"/vote P-{n} {answer}") for n in (1, 2, 3) for answer in ("yes", "no")]
    assert ["Members see your vote after the poll closes." in result.text for result in results] == [
        True,
        False,
    ] * 2 + [False] * 2


async def test_mixed_results_share_one_post_without_a_color(world: World) -> None:
    actors = await create_group(world)
    await actors[0].send('/poll open "Tea?" closes:friday')
    await actors[0].send("/poll open question:Where? options:'Lima | Oslo | Quito' binding:no closes:friday")
    for actor in actors:
        await actor.send("/vote P-1 yes")
        await actor.send("/vote P-2 Lima")
    await world.advance(days=4)
    assert render_notation(list_channel_messages(world)[-1]) == [
        "✓ **Tea?**",
        "Passed, 4 to 0. All 3 stakeholder groups voted.",
        "**Where?**",
        "Lima preferred.",
    ]
    assert find_status_tone(list_channel_messages(world)[-1].blocks) is None
    assert render_notation(world.get_message("P-2"))[1] == "▰▰▰▰▰▰▰▰▰▰ **Lima: 4**"


async def test_pinned_card_is_reposted_on_monday_after_three_messages(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "One?" closes:friday')
    await world.advance_to(MONDAY)
    assert [message.is_pinned for message in list_channel_messages(world)] == [True, False, False], (
        "a card and its result"
    )
    await ana.send("/poll open question:Two? closes:'in 30 days'")
    await ana.send("/poll open question:Three? closes:'in 30 days'")
    await world.advance(days=7, minutes=-1)
    assert list_channel_messages(world)[0].is_pinned
    await world.advance(minutes=1)
    assert [message.is_pinned for message in list_channel_messages(world)] == [False] * 4 + [True]
    card = list_channel_messages(world)[-1]
    assert not (await world.advance(days=7)).step.posts[:-1], "it stays, and only the digest comes"
    assert card.notification_text is not None
    assert render_plain_text((Paragraph(card.notification_text),), card.locale) == "This week in Tea"


async def test_results_count_towards_reposting_the_pinned_card(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "One?" closes:friday')
    await ana.send("/poll open question:Two? closes:'in 30 days'")
    await world.advance_to(MONDAY)
    assert list_channel_messages(world)[-1].is_pinned


async def test_pinned_card_counts_action_items_and_shows_the_next(world: World) -> None:
    ana, *_ = await create_group(world)
    for name, due in zip("ABCDE", ("wednesday",) * 3 + ("friday",) * 2, strict=True):
        await ana.send(f"/action add 'Do {name}' due:{due}")
    await world.advance(days=2)
    assert render_notation(list_channel_messages(world)[0])[1:-1] == [
        "**Action items:** 5 open, 3 overdue",
        "“Do D” is assigned to ana and due Fri 4 Dec.",
    ]


async def test_pinned_card_links_to_the_audit_log_of_a_public_group(pooled_database_url: str) -> None:
    async with open_site(pooled_database_url) as site:
        ana, *_ = await create_group(site.world)
        assert "Audit log" not in " ".join(render_notation(list_channel_messages(site.world)[0]))
        await ana.send("/group settings public:yes address:tea")
        await site.world.advance(days=3)
        (card,) = (message for message in list_channel_messages(site.world) if message.is_pinned)
        count = render_notation(card)[-1].removeprefix("-# Audit log entry ")
        assert all(f"/tea/audit#{count}-" in texts[-1] for texts in list_payload_texts(card).values())
