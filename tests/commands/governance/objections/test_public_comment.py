"""Public comment periods and sign-on letters, modelled on published cases."""

from __future__ import annotations

from bot.blocks import Tone
from bot.errors import ErrorCode
from bot.models.interactions import Form
from tests.support.expected_views import written
from tests.support.harness import World
from tests.support.scenarios.poll_group import in_a_row
from tests.support.scenarios.public_comment import public

CHANGES = range(1, 9)
"""The comments on CSS Cascade 3 that changed the text. Of 11, two did not and one was deferred (W3C, 2015 to 2018).
"""


def card(world: World) -> str:
    return " ".join(written(world.card("P-1")))


async def test_eleven_comments_hold_the_next_call_until_each_has_its_answer(world: World) -> None:
    ana, ben = await public(world)
    response = await ana.says(
        '/call "How styles cascade" asks:comments text:"Layers come last." closes:"in 7 days"'
    )
    assert response.ok, response.text
    assert world.card("P-1").standing is Tone.OPEN, "a forum tags its post so"
    for number in range(1, 12):
        person = world.person(f"reader{number}")
        assert (await person.says(f'/comment P-1 "Point {number}" opinion:changes')).ok
    assert "11 comments wait for an answer: How styles cascade" in (await ana.whispers("/me")).text
    await world.passes(days=7)
    for number in range(1, 11):
        resolution = "changes" if number in CHANGES else "stays"
        assert (await ana.says(f'/objection answer O-{number} "See point {number}." {resolution}')).ok
    assert "**Closed.** 1 comment waits for an answer." in card(world)
    assert world.card("P-1").standing is Tone.OVER, "it neither passes nor fails"
    for line in (
        '/call "How styles cascade"',
        '/call "Styles cascade" like:P-1',
        '/poll "How styles cascade" method:comments',
        '/poll "Do styles cascade?" like:P-1',
    ):
        rejected = await ana.says(line)
        assert rejected.text == "1 comment has no answer yet.\n[1] Answer", line
    assert (await ben.says('/poll "Tea?"')).ok, "other polls wait for no comment"
    response = await ana.says('/objection answer O-11 "That is for the next version." stays')
    assert "All comments have an answer.\n[1] Ask members" in response.text
    assert (await ana.says('/call "How styles cascade" like:P-1 text:"Layers come first."')).ok
    changed = (await ben.says("/poll P-3")).text
    assert (
        "What changed since P-1\nWas: Layers come last.\nNow: Layers come first.\n"
        "Because of O-1, reader1 ⟦guest⟧: Point 1" in changed
    )
    assert changed.count("Because of") == len(CHANGES)


async def test_the_same_letter_forty_times_has_one_answer_and_abuse_is_hidden(world: World) -> None:
    ana, _ = await public(world)
    assert (await ana.says('/call "Draft" asks:comments answers:together closes:"in 7 days"')).ok
    senders = world.people(*(f"sender{number}" for number in range(40)))
    await in_a_row(world, ((sender, '/comment P-1 "Stop this draft!"') for sender in senders))
    for name in ("eve", "fay", "gus"):
        assert (await world.person(name).says(f'/comment P-1 "{name} is a fool"')).ok
    assert (await ana.says('/objection hide O-41 "It insults somebody."')).ok
    answered = await ana.says('/objection answer O-1 "Section 3 says why we go on." stays others:"O-42"')
    assert "41 comments have this answer." in answered.text
    assert "We go on" not in (await ana.says("/comments P-1")).text
    assert "Section 3" not in (await world.person("sender1").says("/objection show O-2")).text, (
        "not all have one"
    )
    assert (await ana.says('/objection answer O-43 "Please stay friendly." stays')).ok
    assert "Section 3 says why we go on." in (await world.person("sender1").says("/objection show O-2")).text
    shown = (await ana.says("/poll P-1")).text
    assert "1 comment is hidden, by ana: It insults somebody." in shown
    assert "eve" not in shown
    assert (await ana.says("/objection show O-41")).text == "Hidden by ana: It insults somebody."


async def test_a_letter_lists_each_organisation_once(world: World) -> None:
    ana, ben = await public(world)
    assert (
        await ana.says(
            '/call "Keep the network open" asks:signatures text:"We ask for it." closes:"in 7 days"'
        )
    ).ok
    for number in range(1, 17):
        command = f'/poll sign P-1 organisation "Network {number}"'
        assert (await world.person(f"head{number}").says(command)).ok
    assert (await world.person("deputy").says('/poll sign P-1 organisation "network  16"')).ok
    assert (await ben.says("/poll sign P-1 myself")).ok
    assert "Signed: 16 organisations ⟦16 not confirmed⟧, 1 person." in card(world)
    assert "Nobody comments on a letter" in (await ben.says('/comment P-1 "Good"')).text
    assert (await ben.says('/poll strike P-1 "Network 16" "Spam"')).why is ErrorCode.NOT_ALLOWED
    await ana.says("/poll P-1")
    await ana.presses("Remove signature")
    assert isinstance(world.answer, Form)
    assert (await ana.fills(world.answer, name="network 16", reason="There is no such network.")).ok
    assert "Signed: 15 organisations ⟦15 not confirmed⟧, 1 person." in card(world)
    assert "Signature removed" in (await ana.says("/record show P-1")).text
    listed = (await ana.says("/poll P-1")).text
    assert listed.count("Network ") == 15
    assert "ana removed a signature: There is no such network." in listed
    assert "Everybody can sign it" in (await ben.says("/vote P-1 yes")).text.replace("everybody", "Everybody")
    assert (await ana.says('/poll P-1 edit "Keep the network open for all"')).ok
    assert "Nobody has signed yet." in card(world)
    assert "Do you still sign it?" in (await ben.whispers("/me")).text
    assert (await ben.presses("Sign again")).ok
    assert "Signed: 1 person." in card(world)
