"""Public comment periods, modelled on published cases."""

import pytest

from bot.blocks import Tone
from bot.contracts.interactions import Form
from tests.support.chat.notation import render_notation
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group, publish_group
from tests.support.scenarios.poll_group import send_batch

ACCEPTED_COMMENTS = range(1, 9)
"""The comments on CSS Cascade 3 that changed the text. Of 11, two did not and one was deferred (W3C, 2015 to 2018).
"""


def read_poll_card(world: World) -> str:
    return " ".join(render_notation(world.get_message("P-1")))


@pytest.mark.all_modules
async def test_facilitator_is_notified_of_public_comments(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send("/member role @ben facilitator")
    await publish_group(ana)
    await ana.send('/call "How styles cascade" asks:comments closes:"in 30 days"')
    await world.advance(days=5)

    await world.get_actor("reader").send('/comment P-1 "Too long"')

    assert any("1 comment is awaiting" in text for text in (await world.advance(days=1)).list_dms("ben"))


@pytest.mark.all_modules
async def test_comments_await_responses_but_hold_up_no_poll(world: World) -> None:
    ana, ben = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await publish_group(ana)
    await ana.send('/call "How styles cascade" asks:comments text:"Layers come last." closes:"in 7 days"')
    assert world.get_message("P-1").status_tone is Tone.OPEN, "a forum tags its post so"
    for number in range(1, 12):
        person = world.get_actor(f"reader{number}")
        await person.send(f'/comment P-1 "Point {number}" opinion:changes')
    assert "11 comments are awaiting a response" in (await ana.send_dm("/inbox")).text
    await world.advance(days=7)
    for number in range(1, 11):
        resolution = "changes" if number in ACCEPTED_COMMENTS else "unchanged"
        await ana.send(f'/objection respond O-{number} "See point {number}." {resolution}')
    assert "**Closed.** 1 comment is awaiting a response." in read_poll_card(world)
    assert world.get_message("P-1").status_tone is Tone.NEUTRAL, "it neither passes nor fails"
    await ben.send('/poll "How styles cascade"')
    response = await ana.send('/objection respond O-11 "That is for the next version." unchanged')
    assert "All comments have received a response.\n[1] Put to the members" in response.text
    await ana.send('/call "Do styles cascade?" like:P-1')
    assert "Layers come last." in (await ben.send("/poll P-3")).text


@pytest.mark.all_modules
async def test_identical_comments_share_one_response_and_abuse_can_be_hidden(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await publish_group(ana)
    await ana.send('/call "Draft" asks:comments closes:"in 7 days"')
    senders = world.get_actors(*(f"sender{number}" for number in range(40)))
    await send_batch(world, ((sender, '/comment P-1 "Stop this draft!"') for sender in senders))
    for name in ("eve", "fay", "gus"):
        await world.get_actor(name).send(f'/comment P-1 "{name} is a fool"')
    await ana.send('/comment hide O-41 "It insults somebody."')
    answered = await ana.send('/objection respond O-1 "Section 3 says why we go on." unchanged others:"O-42"')
    assert "This response applies to 41 comments." in answered.text
    await ana.send('/objection respond O-43 "Please stay friendly." unchanged')
    assert "Section 3 says why we go on." in (await world.get_actor("sender1").send("/objection show O-2")).text
    shown = (await ana.send("/poll P-1")).text
    assert "1 comment was hidden by ana: It insults somebody." in shown
    assert "eve" not in shown
    assert (await ana.send("/objection show O-41")).text == "Hidden by ana: It insults somebody."


@pytest.mark.all_modules
async def test_public_call_cannot_close_early_but_offers_the_form_to_cancel(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await publish_group(ana)
    await ana.send('/call "Keep the network open" asks:comments text:"We ask for it." closes:"in 7 days"')
    assert "it can be cancelled but not closed early" in (await ana.send("/poll P-1 close", expect="refusal")).text
    await ana.click("Cancel poll", expect="prompt")
    assert isinstance(world.last_response, Form)
