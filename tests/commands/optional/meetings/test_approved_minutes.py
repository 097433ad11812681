"""Approved minutes keep the text that was hashed, until a part of it is erased or hidden."""

import json
import re
from dataclasses import replace

import pytest
import sqlalchemy as sa
from sqlmodel import select

from adapters.web.services.pages import PublicPages
from bot.domain import audit_chain
from storage.audit_tables import PersonalValue
from storage.engine.scheduled_jobs import schedule_job
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.minutes import ApprovedMinutes, MinutesCopy
from storage.session import UnitOfWork
from tests.support.database.verification import assert_verified
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.poll_group import list_audit_facts
from tests.support.web.site import fetch_public_page

ERASED = "erased or hidden"


async def approve(world: World, language: str = "en") -> list[Actor]:
    """Approve M-1. Ana, Ben and a guest came, Ben wrote a note, Cleo sent apologies, and Dan is not named."""
    ana, ben, cleo, dan = await create_group(world)
    await ana.send(f"/group settings zone:Asia/Kolkata language:{language} confirmed:yes")
    await ana.send('/meet "Council" "2026-12-17 15:00" duration:2h')
    await cleo.send("/meeting rsvp M-1 apologies")
    await world.advance(days=20)
    await ana.send('/meeting rsvp present who:"@ana @ben" others:"Zoe Guest" meeting:M-1')
    await ben.send('/minutes add M-1 "We thank dan.\nمرحبا <b>@everyone</b>"')
    await ana.send("/minutes approve M-1 confirmed:yes")
    return [ana, ben, cleo, dan]


async def is_as_hashed(world: World, reader: Actor) -> bool:
    text = (await reader.send("/meeting show M-1 text")).text
    (facts,) = await list_audit_facts(world, "meeting.minutes_approved")
    return facts["sha256"] == audit_chain.hash_entry(text)


@pytest.mark.slow
@pytest.mark.parametrize("language", ["en", "ar", "zh"])
@pytest.mark.parametrize("setting", ["zone:Africa/Nairobi", "language:fr"])
async def test_group_settings_leave_the_text_alone(world: World, language: str, setting: str) -> None:
    ana, *_ = await approve(world, language)

    await ana.send(f"/group settings {setting} confirmed:yes")

    assert await is_as_hashed(world, ana)
    await assert_verified(world)


async def test_new_display_name_leaves_the_text_alone(world: World) -> None:
    ana, ben, *_ = await approve(world)
    request = ben.make_request("/settings zone:Europe/Oslo")
    info = replace(request.platform_info, name="Ben (on holiday)", is_name_current=True)

    await ben.submit_request(replace(request, platform_info=info))

    assert "Ben (on holiday)" in (await ana.send("/member list")).text
    assert await is_as_hashed(world, ana)


@pytest.mark.postgres
@pytest.mark.parametrize(
    ("erasure", "is_kept"),
    [
        ("ben: /privacy erase confirmed:yes", False),
        ("cleo: /privacy erase confirmed:yes", False),
        ('ana: /privacy anonymise "Zoe Guest" confirmed:yes', False),
        ("dan: /privacy erase confirmed:yes", True),
    ],
)
async def test_erasure_empties_only_the_copies_that_refer_to_the_person(
    world: World, erasure: str, is_kept: bool
) -> None:
    ana, *_ = await approve(world)
    name, _, line = erasure.partition(": ")

    await world.get_actor(name).send(line)

    assert any(await world.read_db(lambda tx: tx.exec(select(MinutesCopy.text)).all())) is is_kept
    assert await is_as_hashed(world, ana) is is_kept
    assert (ERASED in (await ana.send("/minutes M-1")).text) is not is_kept
    await assert_verified(world)


@pytest.mark.postgres
async def test_verification_notices_a_changed_copy(world: World) -> None:
    ana, *_ = await approve(world)

    await world.app.store.write(lambda tx: tx.exec(sa.update(MinutesCopy).values(text="We agreed to everything.")))

    assert "The minutes of M-1 are not those that were approved." in (await ana.send("/audit verify")).text


@pytest.mark.slow
@pytest.mark.postgres
@pytest.mark.parametrize(
    "forgery",
    [
        sa.update(ApprovedMinutes).values(text=sa.func.replace(ApprovedMinutes.text, "Council", "Cabal")),
        sa.update(ApprovedMinutes).values(public_text=ApprovedMinutes.text),
        sa.delete(ApprovedMinutes),
        sa.update(Meeting).values(approved_at=None),
        sa.delete(PersonalValue).where(PersonalValue.value.contains("pages_sha256")),
    ],
)
async def test_verification_notices_a_changed_page(world: World, forgery: sa.Executable) -> None:
    ana, *_ = await approve(world)

    await world.app.store.write(lambda tx: tx.connection().execute(forgery))

    assert "The page of M-1 does not show the minutes that were approved." in (await ana.send("/audit verify")).text


@pytest.mark.postgres
@pytest.mark.parametrize("comment", ["Ben is a thief", "Ben is a thief.\nHe has the kettle."])
async def test_comment_that_is_hidden_later_leaves_the_minutes(world: World, comment: str) -> None:
    ana, _, cleo, dan = await create_group(world)
    await publish_group(ana)
    await ana.send('/call "The report" asks:comments closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    await dan.send(f'/objection raise P-1 text:"{comment}"')
    await cleo.send('/objection raise P-1 text:"More tea"')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")

    async def find(words: str) -> list[bool]:
        pages = [await fetch_public_page(PublicPages(world.app.engine, ""), f"/tea/M-1{end}") for end in ("", ".md")]
        replies = [await ana.send(line) for line in ("/minutes M-1", "/meeting show M-1 text")]
        return [words in each.text for each in (*pages, *replies)]

    assert all(await find("thief"))
    await ana.send('/comment hide O-1 "Libel" confirmed:yes')
    await ana.click("Undo")
    assert all(await find("thief"))

    await ana.send('/comment hide O-1 "Libel" confirmed:yes')

    assert not any(await find("thief"))
    assert all(await find("More tea"))
    assert ERASED in (await ana.send("/minutes M-1")).text
    await assert_verified(world)


@pytest.mark.postgres
async def test_erasure_reaches_the_question_of_a_recall(world: World) -> None:
    """Dan is named only as the successor, in an agenda item and in the outcome."""
    ana, ben, cleo, dan = await create_group(world)
    await world.advance(days=15)
    await ben.send("/member recall @ana by:@dan")
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    await ana.send("/agenda next")
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    lines = "/minutes M-1", "/meeting show M-1 text", "/agenda show M-1"
    assert all([re.search(r"\bdan\b", (await cleo.send(line)).text) for line in lines])
    assert await is_as_hashed(world, ana)

    await dan.send("/privacy erase confirmed:yes")

    assert not any([re.search(r"\bdan\b", (await cleo.send(line)).text) for line in lines])
    await assert_verified(world)


async def test_copy_has_one_style_of_dates_and_every_deadline_its_hour(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send("/meet thursday 14:00")
    await world.advance(days=2, hours=5, minutes=10)
    await ana.send('/poll "Tea?" closes:"8 december 12:00"')
    await ana.send('/action add "Buy tea" due:"9 december 15:30"')
    await ana.send('/action add "Buy cups" due:"10 december"')
    await world.advance(hours=2)
    draft = (await ana.send("/meeting show M-1 text")).text

    await ana.send("/minutes approve M-1 confirmed:yes")

    assert (await ana.send("/meeting show M-1 text")).text == draft
    assert "closing Tuesday 8 December 2026, 12:00 UTC: Tea?" in draft
    assert "Buy tea · ana · Wednesday 9 December 2026, 15:30 UTC\nBuy cups · ana · Thursday 10 December 2026\n" in draft


@pytest.mark.slow
async def test_later_fate_of_a_decision_is_shown_beside_the_text(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/meet "Call" yesterday 15:00 confirmed:yes')
    await ana.send('/minutes write M-1 who:@ana,@ben,@cleo decisions:"Rent the hall" confirmed:yes')
    await world.advance(days=7)
    await ana.send("/minutes approve M-1 confirmed:yes")
    assert "Since the approval" not in (await ana.send("/minutes M-1")).text
    await ana.send('/agreed "Rent a tent" today present:@ana @ben @cleo')
    await world.advance(days=7)

    await ana.send("/decision supersede D-1 by:D-2")

    assert (
        "Since the approval\nTuesday 15 December 2026 · Rent the hall · Superseded by D-2."
        in (await ana.send("/minutes M-1")).text
    )
    assert await is_as_hashed(world, ana)


@pytest.mark.postgres
async def test_author_of_a_hidden_comment_leaves_the_minutes_and_the_public_log(world: World) -> None:
    ana, _, cleo, _ = await create_group(world)
    await publish_group(ana)
    await ana.send('/call "The report" asks:comments closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    for author, short_id in ((world.get_actor("zora"), "O-1"), (cleo, "O-2")):
        await author.send(f'/objection raise P-1 text:"First words of {short_id}"')
        await author.send(f'/objection raise P-1 text:"Second words of {short_id}"')
        await author.send(f"/objection withdraw {short_id} confirmed:yes")
        await author.send(f'/objection raise P-1 text:"Third words of {short_id}"')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    assert "Withdrawn by zora" in (await ana.send("/minutes M-1")).text

    await ana.send('/comment hide O-1 "Libel" confirmed:yes')

    minutes = (await ana.send("/minutes M-1")).text
    assert "zora" not in minutes
    assert "Withdrawn by cleo" in minutes
    log = (await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/record.json")).text
    entries = [entry for entry in json.loads(log)["entries"] if isinstance(entry, dict)]
    assert [entry["kind"] for entry in entries if entry["subject"] == "O-1"] == ["objection.hidden"]
    assert any(entry["subject"] == "O-2" for entry in entries)
    await assert_verified(world)


@pytest.mark.parametrize("has_agenda_item", [True, False])
async def test_name_that_an_older_release_erased_leaves_a_recalls_question(
    world: World, *, has_agenda_item: bool
) -> None:
    """Up to 0.8.0, minutes stored the question as it stood, and an erasure changed only the poll."""
    ana, ben, cleo, dan = await create_group(world)
    await world.advance(days=15)
    if has_agenda_item:
        await ben.send("/member recall @ana by:@dan")
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    if not has_agenda_item:
        await ben.send("/member recall @ana by:@dan")
    await ben.send('/poll "Should tea replace milk as coordinator?"')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    await dan.send("/privacy erase confirmed:yes")

    def store_as_before(tx: UnitOfWork) -> None:
        stored = tx.exec(select(ApprovedMinutes)).one()
        question = "Should dan replace ana as coordinator?"
        stored.text = stored.public_text = stored.text.replace(r"\u0002poll_question 1", question)
        assert question in stored.text
        tx.exec(sa.delete(MinutesCopy))
        schedule_job(tx, "minutes copy", tx.exec(select(Meeting.key)).one(), world.now)

    await world.app.store.write(store_as_before)
    await world.advance(minutes=1)

    for line in ("/minutes M-1", "/meeting show M-1 text"):
        text = (await cleo.send(line)).text
        assert "Should participant 4 replace ana as coordinator?" in text
        assert "Should tea replace milk as coordinator?" in text
        assert not re.search(r"\bdan\b", text)


@pytest.mark.slow
@pytest.mark.parametrize("has_items", [False, True])
async def test_hiding_a_comment_keeps_equal_lines_about_other_comments(world: World, *, has_items: bool) -> None:
    ana, *_ = await create_group(world)
    await publish_group(ana)
    zora = world.get_actor("zora")
    await ana.send('/meet "Council" "in 1 hour"')
    for title in ("The report", "The budget"):
        await ana.send(f'/call "{title}" asks:comments closes:"in 9 days"')
        if has_items:
            await ana.send(f'/agenda add M-1 "About {title}"')
    await world.advance(minutes=65)
    for number in (1, 2):
        await zora.send(f'/objection raise P-{number} text:"Words {number}"')
        await ana.send(f'/objection respond O-{number} "Noted" resolution:unchanged')
        await zora.send(f"/objection withdraw O-{number} confirmed:yes")
        if has_items and number == 1:
            await ana.send("/agenda next")
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    before = (await ana.send("/meeting show M-1 text")).text
    assert [before.count(line) for line in ("Noted", "Withdrawn by zora")] == [2, 2]

    await ana.send('/comment hide O-1 "Libel" confirmed:yes')

    page = await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/M-1")
    shown = page.visible_text.partition("Adjourned")[0]  # The text to copy follows.
    for minutes in ((await ana.send("/meeting show M-1 text")).text, shown):
        assert [minutes.count(line) for line in ("Words 1", "Words 2", "Noted", "Withdrawn by zora")] == [0, 1, 1, 1]
        if has_items:
            assert minutes.rindex("About The budget") < minutes.index("Noted") < minutes.index("Withdrawn by zora")


async def test_hiding_the_first_comment_on_a_call_keeps_equal_lines_from_a_later_item(world: World) -> None:
    """Today's draft has those lines under another item, because the call now first comes up there."""
    ana, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send('/meet "Council" "in 1 hour"')
    for title in ("News", "Budget"):
        await ana.send(f'/agenda add M-1 "{title}"')
    await ana.send('/call "The report" asks:comments closes:"in 9 days"')
    await world.advance(minutes=65)
    for number, name in enumerate(("zora", "yuri"), 1):
        await world.get_actor(name).send(f'/objection raise P-1 text:"Words {number}"')
        await ana.send(f'/objection respond O-{number} "Noted" resolution:unchanged')
        if number == 1:
            await ana.send("/agenda next")
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")

    await ana.send('/comment hide O-1 "Libel" confirmed:yes')

    minutes = (await ana.send("/meeting show M-1 text")).text
    assert [minutes.count(line) for line in ("Words 1", "Words 2", "Noted")] == [0, 1, 1]
    assert minutes.index("Words 2") < minutes.index("Noted")


async def test_hiding_two_comments_keeps_the_equal_response_to_the_one_between_them(world: World) -> None:
    ana, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send('/meet "Council" "in 1 hour"')
    for title in ("News", "Budget", "Outreach"):
        await ana.send(f'/agenda add M-1 "{title}"')
    for title in ("The report", "The plan"):
        await ana.send(f'/call "{title}" asks:comments closes:"in 9 days"')
    await world.advance(minutes=65)
    for number, (name, poll) in enumerate((("zora", "P-1"), ("yuri", "P-1"), ("xena", "P-2")), 1):
        await world.get_actor(name).send(f'/objection raise {poll} text:"Words {number}"')
        await ana.send(f'/objection respond O-{number} "Noted" resolution:unchanged')
        await ana.send("/agenda next" if number < 3 else "/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")

    for comment in ("O-1", "O-3"):
        await ana.send(f'/comment hide {comment} "Libel" confirmed:yes')

    minutes = (await ana.send("/meeting show M-1 text")).text
    assert minutes.count("Noted") == 1
    assert minutes.index("Words 2") < minutes.index("Noted") < minutes.index("Budget")


@pytest.mark.parametrize("erased", ["zora", "yuri"])
@pytest.mark.parametrize("words", ["Stop the plan", "Stop\nthe plan"])
async def test_an_erasure_brings_no_hidden_comment_back(world: World, words: str, erased: str) -> None:
    """Equal comments are hidden together, and one author's erasure can take the words from the other's line too."""
    ana, *_ = await create_group(world)
    await publish_group(ana)
    await ana.send('/meet "Council" "in 1 hour"')
    for title in ("The plan", "The report"):
        await ana.send(f'/call "{title}" asks:comments closes:"in 9 days"')
    await world.advance(minutes=65)
    for name in ("zora", "yuri"):
        await world.get_actor(name).send(f'/objection raise P-1 text:"{words}"')
    await world.get_actor(erased).send('/objection raise P-2 text:"Well written"')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    await ana.send('/comment hide O-1 "Spam" confirmed:yes')

    await world.get_actor(erased).send("/privacy erase confirmed:yes")

    page = await fetch_public_page(PublicPages(world.app.engine, ""), "/tea/M-1")
    shown = page.visible_text.partition("Adjourned")[0]
    for minutes in ((await ana.send("/meeting show M-1 text")).text, shown):
        assert [minutes.count(each) for each in ("zora", "yuri", "Stop", "Comment from")] == [0, 0, 0, 1]
