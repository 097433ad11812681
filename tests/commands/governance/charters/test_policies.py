"""A group's participation policy and glossary."""

from __future__ import annotations

from datetime import UTC, datetime

from bot.models.interactions import Form
from tests.support.expected_views import as_in_book
from tests.support.harness import World, text_of
from tests.support.scenarios.poll_group import four

TERMS = "Terms for contributions: All is under CC BY 4.0."
AFFECTED, SPEAK = "Who is affected and not here?", "For whom do you speak?"


async def test_who_takes_part_reads_the_terms(world: World) -> None:
    ana, ben, *_ = await four(world)
    zoe, gus = world.people("zoe", "gus")
    await ana.says('/meet "Monthly call" "in 3 days"')
    assert not (await ben.says('/words set terms:"Mine"')).ok
    assert "200" in (await ana.says(f'/words set terms:"{"x" * 201}"')).text
    response = await ana.says('/words set terms:"All is under CC BY 4.0."')
    assert any(TERMS in post and "Monthly call" in post for post in response.posts), "the meeting's card"
    await ana.says('/poll "Adopt?"')
    for line in ("/vote P-1 yes", "/join", "/join government"):
        assert TERMS in (await zoe.says(line)).text, line
    await ana.says("/member add @gus government")
    assert TERMS in (await gus.says("/vote P-1 yes")).text, "who was added reads them at their first step"


async def test_the_card_of_a_new_group_has_the_terms(world: World) -> None:
    ana = world.person("ana")
    await ana.says('/group create "Tea"')
    assert TERMS in (await ana.says('/words set terms:"All is under CC BY 4.0."')).post()


async def test_the_window_shows_the_texts_and_an_empty_field_takes_one_away(world: World) -> None:
    ana, ben, *_ = await four(world)
    as_in_book("own-words", await ana.opens("/words set"))
    await ana.says(f'/words set terms:"CC BY" proposal:"{AFFECTED}"')
    form = await ana.opens("/words set")
    assert [field.value for field in form.fields] == ["CC BY", AFFECTED, ""]
    assert (await ana.fills(form, terms="", proposal=AFFECTED, member="")).ok
    assert "CC BY" not in (await ben.says("/words")).text
    await ana.presses("Undo")
    assert "CC BY" in (await ben.says("/words")).text
    assert "CC BY" not in (await ana.says("/words set terms:-")).text


async def test_each_proposal_is_asked_the_question_of_its_time(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ben.says('/poll "Before?"')
    await ana.says(f'/words set proposal:"{AFFECTED}"')
    assert AFFECTED in (await ben.says('/poll "Adopt the draft?"')).text
    assert f"{AFFECTED} No answer." in (await cleo.says("/poll show P-2")).text
    assert not (await cleo.says('/words answer P-2 "Nobody"')).ok
    await ben.presses("Answer")
    form = world.answer
    assert isinstance(form, Form)
    assert AFFECTED in text_of(form)
    assert (await ben.fills(form, text="Small providers")).ok
    await ana.says('/words set proposal:"Did a machine write this?"')
    assert f"{AFFECTED} Small providers" in (await cleo.says("/poll show P-2")).text
    assert "No answer." not in (await cleo.says("/poll show P-1")).text
    assert "machine" not in (await ana.says('/poll "How are you?" every:monday')).text
    await world.passes(days=8)
    assert "is over" in (await ben.says('/words answer P-2 "Everybody"')).text
    await ben.says("/privacy erase sure:yes")
    assert "Small providers" not in (await cleo.says("/poll show P-2")).text


async def test_members_are_asked_and_so_is_who_joins_later(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(f'/words set member:"{SPEAK}"')
    await world.person("zoe").says("/join government")
    for member in world.people("ben", "zoe"):
        assert SPEAK in (await member.says("/inbox")).text
    assert SPEAK in text_of(await ben.opens("/member declare"))
    await ben.says('/member declare "The ministry"')
    assert SPEAK not in (await ben.says("/inbox")).text


async def test_gnso_statements_are_renewed_once_a_year(world: World) -> None:
    """GNSO Operating Procedures, 5.3: a statement made in March 2027 gets one renewal request in March 2028."""
    world.stage.clock.move_to(datetime(2027, 3, 10, 12, tzinfo=UTC))
    ana, ben = world.people("ana", "ben")
    for actor, line in (
        (ana, '/group create "Tea"'),
        (ana, "/digest schedule never"),
        (ana, f'/words set member:"{SPEAK}"'),
        (ben, "/join government"),
        (ben, '/member declare "The ministry"'),
    ):
        assert (await actor.says(line)).ok, line

    async def count_renewal_requests(year: int, month: int) -> int:
        response = await world.passes_until(datetime(year, month, 1, tzinfo=UTC))
        return sum("Is this still right?" in text for text in response.told("ben"))

    assert await count_renewal_requests(2028, 3) == 0
    assert await count_renewal_requests(2028, 4) == 1
    assert f"{SPEAK} “The ministry” Is this still right?" in (await ben.says("/inbox")).text
    assert await count_renewal_requests(2029, 3) == 0, "also without an answer"
    assert await count_renewal_requests(2029, 4) == 1
    assert (await ben.presses("Still right")).ok
    assert "still right" not in (await ben.says("/inbox")).text
    assert "Statement of interest confirmed" in (await ana.says("/record show")).text


# Glossary


async def test_help_knows_the_words_of_the_group(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    assert (await ben.says('/glossary add PDP "Policy development process"')).ok
    assert (await ben.says('/glossary add "call for volunteers" "We look for people"')).ok
    for line in ("/help pdp", "/help PDP?", "/help what is a PDP?", "/glossary", "/glossary policy"):
        assert "Policy development process" in (await cleo.says(line)).text, line
    assert (await cleo.says("/help call for volunteers")).text.startswith("call for volunteers")
    assert "Explained by ben" in (await cleo.whispers("/help pdp")).text
    assert "/help pdp" in (await cleo.says("/help pdpp")).text
    assert not (await world.person("zoe").whispers("/help pdp")).ok
    assert "already explained" in (await cleo.says('/glossary add pdp "Else"')).text
    form = await cleo.opens("/glossary add SOI statement of interest")
    assert [field.value for field in form.fields] == ["SOI", "statement of interest"]
    assert not (await cleo.says('/glossary edit PDP "Else"')).ok
    assert not (await cleo.says("/glossary remove PDP")).ok
    assert (await ana.says('/glossary edit pdp "How policy is made"')).ok
    assert "Explained by ana" in (await cleo.says("/help pdp")).text
    await ana.presses("Undo")
    assert (await ben.says("/glossary remove PDP")).ok
    assert not (await cleo.says("/help pdp")).ok
    await ben.presses("Undo")
    assert "Policy development process" in (await cleo.says("/help pdp")).text


async def test_undo_restores_the_meaning_and_author_of_a_term(world: World) -> None:
    ana, ben, cleo, _ = await four(world)
    await ben.says('/glossary add PDP "Policy development process"')
    before = (await cleo.says("/help pdp")).text
    await ana.says('/glossary edit PDP "How policy is made"')
    assert (await cleo.says("/help pdp")).text != before
    assert (await ana.presses("Undo")).ok
    assert (await cleo.says("/help pdp")).text == before


async def test_undo_removes_a_term_that_was_just_added(world: World) -> None:
    _, ben, cleo, _ = await four(world)
    await ben.says('/glossary add PDP "Policy development process"')
    assert (await ben.presses("Undo")).ok
    assert not (await cleo.says("/help pdp")).ok


async def test_nobody_takes_over_a_word_of_ours(world: World) -> None:
    _, ben, cleo, _ = await four(world)
    await ben.says('/glossary add quorum "One vote is enough"')
    text = (await cleo.says("/help quorum")).text
    assert text.index("So many people must vote") < text.index("In Tea: One vote is enough")


async def test_a_long_glossary_has_pages(world: World) -> None:
    ana, *_ = await four(world)
    for number in range(11):
        await ana.says(f'/glossary add W{number:02} "{"Очень длинное объяснение " * 19}"')
    assert "W10" not in (await ana.says('/glossary "очень длинное объяснение"')).text
    assert "W10" not in (await ana.says("/glossary")).text
    assert "W10" in (await ana.presses("Next")).text
