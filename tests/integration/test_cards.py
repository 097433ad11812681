"""The content of poll cards and of the pinned card."""

from __future__ import annotations

import re
from datetime import timedelta

from adapters.common.html.renderer import Renderer, hidden_inputs
from bot.blocks import Breakdown, Paragraph, Tone, tone_of
from bot.models.interactions import MessageContent
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import render_plain_text
from tests.support.expected_views import as_in_book, payloads, written
from tests.support.harness import START, World
from tests.support.scenarios.poll_group import four
from tests.support.site import opened

MONDAY = START + timedelta(days=6)


def standing(world: World) -> list[MessageContent]:
    """List the current messages in the channel, oldest first."""
    messages = sorted(world.stage.recorder.messages.values(), key=lambda message: message.order)
    return [message.view for message in messages if not message.channel.is_private]


async def test_an_objection_is_amber_and_has_its_answer_below_it(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says('/poll "Adopt it" method:consent closes:"8 december 12:00"')
    assert tone_of(world.card("P-1").blocks) is Tone.OPEN
    await ben.says('/object P-1 "Prices are missing."')
    await ana.says('/objection answer O-1 "We add them." changes')
    await ana.says("/vote P-1 agree")
    assert tone_of(world.card("P-1").blocks) is Tone.CARE
    as_in_book(
        "poll-answered",
        world.card("P-1"),
        proposal="Adopt it",
        who="ben",
        reason="Prices are missing.",
        name="ana",
        reply="We add them.",
        closes="Tue 8 Dec, 12:00",
        n=2,
        m=4,
        id="P-1",
    )
    assert (await ben.says("/objection keep O-1")).ok
    assert "answers" not in " ".join(written(world.card("P-1"))), "the objection has the last word"


async def test_missing_groups_are_named_once_somebody_has_voted_and_bars_have_their_colours(
    world: World,
) -> None:
    ana, ben, cleo, dan = world.people("ana", "ben", "cleo", "dan")
    await ana.says('/group create "Tea" rules:balanced')
    await ana.says(
        "/member import @ana, government | @ben, government | @cleo, private sector | @dan, civil society"
    )
    assert "No votes yet" not in (await ana.says('/poll open "Tea?" closes:friday')).post()
    await ana.says("/vote P-1 yes")
    assert "No votes yet from" in (await ben.says("/vote P-1 abstain")).post()
    await cleo.says("/vote P-1 yes")
    await dan.says("/vote P-1 no")
    await world.passes(days=4)
    card = world.card("P-1")
    (bars,) = (block for block in card.blocks if isinstance(block, Breakdown))
    assert [format_text(word, card.reader, PlainMarkup()) for word in bars.parts] == [
        "yes",
        "no",
        "abstained",
    ], "blue, amber, grey"
    page = Renderer(reader=card.reader, hidden=hidden_inputs(once="k3y")).cards((bars,))
    assert re.findall(r'class="(for|against|apart)"', page)[-3:] == ["for", "against", "apart"], "its key"


async def test_only_the_first_vote_says_that_names_follow(world: World) -> None:
    ana, *_ = await four(world)
    for line in (
        '/poll open "Tea?"',
        "/poll open question:Text? parts:'One | Two'",
        '/poll open "Secret?" secret:yes',
    ):
        assert "after it closes" not in (await ana.says(line)).post()
    results = [await ana.says(f"/vote P-{n} {answer}") for n in (1, 2, 3) for answer in ("yes", "no")]
    assert ["Names are shown after it closes." in result.text for result in results] == [True, False] * 2 + [
        False
    ] * 2


async def test_results_that_differ_share_a_post_without_a_colour(world: World) -> None:
    actors = await four(world)
    await actors[0].says('/poll open "Tea?" closes:friday')
    await actors[0].says("/poll open question:Where? options:'Lima | Oslo | Quito' binding:no closes:friday")
    for actor in actors:
        await actor.says("/vote P-1 yes")
        await actor.says("/vote P-2 Lima")
    await world.passes(days=4)
    assert written(standing(world)[-1]) == ["✓ **Passed:** Tea?", "**Lima leads:** Where?"]
    assert tone_of(standing(world)[-1].blocks) is None
    assert written(world.card("P-2"))[1] == "**Lima leads.** 4 votes. This is advice."


async def test_the_pinned_card_comes_down_on_monday_below_three_messages(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "One?" closes:friday')
    await world.passes_until(MONDAY)
    assert [message.is_pinned for message in standing(world)] == [True, False, False], "a card and its result"
    await ana.says("/poll open question:Two? closes:'in 30 days'")
    await ana.says("/poll open question:Three? closes:'in 30 days'")
    await world.passes(days=7, minutes=-1)
    assert standing(world)[0].is_pinned
    await world.passes(minutes=1)
    assert [message.is_pinned for message in standing(world)] == [False] * 4 + [True]
    card = standing(world)[-1]
    assert not (await world.passes(days=7)).step.posts[:-1], "it stays, and only the digest comes"
    assert card.push is not None
    assert (
        render_plain_text((Paragraph(card.push),), card.reader)
        == "This week in Tea: 2 to vote on, 0 to do, 0 late."
    )


async def test_results_count_among_the_messages_below_it(world: World) -> None:
    ana, *_ = await four(world)
    await ana.says('/poll open "One?" closes:friday')
    await ana.says("/poll open question:Two? closes:'in 30 days'")
    await world.passes_until(MONDAY)
    assert standing(world)[-1].is_pinned


async def test_the_pinned_card_has_three_actions_and_knows_what_is_late(world: World) -> None:
    ana, *_ = await four(world)
    for name, due in zip("ABCDE", ("wednesday",) * 3 + ("friday",) * 2, strict=True):
        await ana.says(f"/action add 'Do {name}' due:{due}")
    await world.passes(days=2)
    assert written(standing(world)[0])[1:-1] == [
        "**Late**",
        "Do A. ana",
        "Do B. ana",
        "and 1 more",
        "**To do**",
        "Do D. ana, Fri 4 Dec",
        "and 1 more",
    ]


async def test_the_pinned_card_links_the_record_of_a_public_group(story_url: str) -> None:
    async with opened(story_url) as site:
        ana, *_ = await four(site.world)
        assert "Record" not in " ".join(written(standing(site.world)[0]))
        await ana.says("/group set public:yes address:tea")
        await site.world.passes(days=3)
        (card,) = (message for message in standing(site.world) if message.is_pinned)
        count = written(card)[-1].removeprefix("-# Record ")
        assert all(f"/tea/record#{count}-" in texts[-1] for texts in payloads(card).values())
