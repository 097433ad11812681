"""Poll translations: each reader sees their own language, and the original text is authoritative."""

from __future__ import annotations

from dataclasses import replace

from bot.i18n.translated import in_language
from bot.models.interactions import PlatformInfo
from storage.decisions import decisions
from storage.objections import objections
from tests.support.harness import World
from tests.support.scenarios.poll_group import facts, four

QUESTION = '/poll "Where do we meet?" Geneva, Nairobi, Lima closes:"in 5 days"'
FRENCH = '/poll P-1 translate french "Où nous réunissons-nous ?" Genève, Nairobi, Lima'
ARABIC = '/poll P-1 translate arabic "أين نجتمع؟" "جنيف، نيروبي، ليما"'
GERMAN = '/poll P-1 translate Deutsch "Wo treffen wir uns?" Genf, Nairobi, Lima'


async def test_each_reader_has_the_question_in_their_language(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ben.says("/settings français")
    await cleo.says("/settings العربية")
    await ana.says(QUESTION)
    for line in (FRENCH, ARABIC, GERMAN):
        assert (await ana.says(line)).ok
    details = (await ben.says("/poll P-1")).text
    assert details.startswith("Où nous réunissons-nous ?")
    assert "Where do we meet? Geneva, Nairobi et Lima" in details, "the first text, which counts"
    assert "Où nous réunissons-nous ? Clôture" in (await ben.whispers("/inbox")).text
    assert "أين نجتمع؟" in (await cleo.whispers("/inbox")).text
    german = replace(dan.request("/poll P-1"), known=PlatformInfo(locale="de-AT"))
    assert (await world.stage.asks("dan", german)).text.startswith("Wo treffen wir uns?"), (
        "the browser says so"
    )

    assert "Vous avez voté\N{NO-BREAK SPACE}: Genève." in (await ben.says("/vote P-1 geneva")).text
    assert "صوتك: جنيف" in (await cleo.says("/vote P-1 جنيف")).text
    assert "You voted Genf." in (await dan.says("/vote P-1 Genève")).text, (
        "typed in any language, read in his own"
    )
    assert "Où nous réunissons-nous ?" in (await ben.says("/poll list search:réunissons")).text
    assert "Geneva" in (await world.passes(days=6)).post()
    assert "Genève" in (await ben.says("/poll P-1")).text


async def test_the_card_has_the_language_of_the_group_until_the_question_is_edited(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ben.says("/settings français")
    await ana.says('/poll "Adoptons-nous le texte ?" text:"Il a 3 pages."')
    response = await ana.says('/poll P-1 translate english "Do we adopt the text?" text:"It has 3 pages."')
    assert "Do we adopt the text?" in response.post()
    assert (
        "First text, which counts: Adoptons-nous le texte ?\nIl a 3 pages."
        in (await ana.says("/poll P-1")).text
    )
    assert "translations" not in (await ana.says("/poll P-1 edit link:https://example.org")).text, (
        "the same words"
    )
    edited = await ana.says('/poll P-1 edit "Adoptons-nous ce texte ?"')
    assert "The translations are removed. Please add them again." in edited.text
    assert "Adoptons-nous ce texte ?" in edited.post()
    assert (await facts(world, "poll.amended"))[-1]["translations"] == {}
    await ana.says('/poll P-1 translate english "Do we adopt this text?"')
    for member in ("ana", "ben", "cleo", "dan"):
        await world.person(member).says("/vote P-1 yes")
    assert "Do we adopt this text?" in (await world.passes(days=7)).post()
    assert "Do we adopt this text?" in (await ana.says("/decision list")).text
    assert "Adoptons-nous ce texte ?" in (await ben.says("/decision list")).text


async def test_objections_and_decisions_show_the_question_in_the_readers_language(world: World) -> None:
    ana, ben, cleo, dan = await four(world)
    await ana.says("/settings français")
    await ana.says('/poll "Adopt the text?" text:"It has 3 pages."')
    await ana.says('/poll P-1 translate french "Adopter le texte ?" text:"Il a 3 pages."')
    assert (await ben.says('/object P-1 "Too long" kind:comment')).ok
    objection = await world.reads(lambda tx: objections.by_number(tx, 1, 1))
    assert objection is not None
    assert in_language(objection.question, "fr") == "Adopter le texte ?"

    for member in (ana, ben, cleo, dan):
        await member.says("/vote P-1 yes")
    await world.passes(days=8)
    decision = await world.reads(lambda tx: decisions.find_by_number(tx, 1, 1, ""))
    assert decision is not None
    assert in_language(decision.question, "fr") == "Adopter le texte ?"
    assert in_language(decision.text, "fr") == "Il a 3 pages."
    assert "Adopter le texte ?" in (await ana.says("/decision D-1")).text


async def test_translations_that_would_mislead_are_refused(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(QUESTION)
    for options, expected in (
        ("Genève, Nairobi", "Translate all answers, in the same order: Geneva, Nairobi and Lima."),
        ("Lima, Nairobi, Genève", "“Lima” is the name of another answer, too. Keep their order."),
        ("Genève, genève, Lima", "These answers read alike: Genève and genève. Change one of them."),
    ):
        assert (await ana.says(f'/poll P-1 translate fr "Où ?" {options}')).text.startswith(expected)
    unknown = await ana.says('/poll P-1 translate klingon "nuqDaq?"')
    assert "I do not know the language “klingon”." in unknown.text
    assert (await ben.says(FRENCH)).text == "Only ana or a facilitator can change this poll."
    await ana.says(FRENCH)
    assert (await ana.presses("Undo")).text == "Undone: Où nous réunissons-nous ? (français)"
    assert "Genève" not in (await ben.says("/poll P-1")).text


async def test_a_translation_changes_no_question_that_people_have_answered(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ana.says(QUESTION)
    await ana.says(FRENCH)
    await ben.says("/vote P-1 Geneva")
    rejected = await ana.says('/poll P-1 translate english "Where not?" Geneva, Nairobi, Lima')
    assert rejected.text.startswith("People have answered what they read."), "it would stand on the card"
    assert (await ana.says(ARABIC)).ok, "nobody has read the poll in this language"
    assert (await ana.presses("Undo")).text.startswith("Undone:")


async def test_a_poll_that_comes_again_is_translated_already(world: World) -> None:
    ana, ben, *_ = await four(world)
    await ben.says("/settings français")
    await ana.says('/poll "What do we drink?" Tea, Water, Coffee method:ranked every:monday')
    await ana.says('/poll P-1 translate french "Que buvons-nous ?" Thé, Eau, Café')
    await world.passes(days=13)
    assert "Que buvons-nous ?" in (await ben.says("/poll P-2")).text
    assert "1. Eau 2. Thé" in (await ben.says('/vote P-2 "eau > tea"')).text
    assert "fr" in str((await facts(world, "poll.opened"))[-1]["translations"])


async def test_the_longest_question_in_many_languages_fits_each_platform(world: World) -> None:
    """The simulation checks every reply against the platforms' limits."""
    ana, ben, *_ = await four(world)

    def make_options(letter: str) -> str:
        return "\n".join(f"{number} {letter * 90}" for number in range(25))

    original = {"question": "q" * 295, "options": make_options("x"), "text": "word " * 790}
    assert (await ana.fills(await ana.opens("/poll"), **original)).ok
    for number, language in enumerate("fr ar de es pt ru zh sw it nl pl tr".split()):
        translation = {"question": "Q" * 295, "options": make_options(chr(97 + number)), "text": "mot " * 790}
        form = await ana.opens("/poll P-1 translate")
        assert (await ana.fills(form, poll="P-1", language=language, **translation)).ok
    assert "Français: QQQ" in (await ben.says("/poll P-1")).text
    more = await ana.fills(await ana.opens("/poll P-1 translate"), poll="P-1", language="ja", **original)
    assert more.text == "A question can have 12 translations at most."
