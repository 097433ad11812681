"""The named questions: who answers them, where the answers are shown, and who can read them."""

from __future__ import annotations

import pytest

from bot.contracts.interactions import Form
from bot.errors import ErrorCode
from bot.ids import PersonId
from storage.audit import AuditEntry, PersonalValue
from storage.db.base import get_table
from storage.disclosures import Disclosure
from storage.polls.ballots import Ballot
from storage.services import personal_data
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds, send_batch
from tests.support.snapshot import cached_setup

pytestmark = pytest.mark.all_modules


@cached_setup
async def open_poll_with_all_questions(world: World) -> list[Actor]:
    """Return Ana (coordinator), Ben (proposer of P-1), Cleo, Dan and the observer Eve."""
    ana, ben, cleo, dan = await create_group(world)
    eve = world.get_actor("eve")
    await send_batch(
        world,
        (
            (eve, "/join government role:observer"),
            (ana, '/policy set ask:"impact, ai, jurisdiction, interest, capacity, contact"'),
            (ben, '/poll "Adopt the model law?" closes:"in 3 days"'),
        ),
    )
    return [ana, ben, cleo, dan, eve]


async def export_data(world: World, person_id: PersonId) -> str:
    def query(tx: UnitOfWork) -> str:
        return "\n".join(row.values_json for row in personal_data.export_personal_data(tx, person_id))

    return await world.read_db(query)


# Switching questions on


async def test_group_without_questions_sees_none(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    texts = [(await ben.send(line)).text for line in ('/poll "Tea?" closes:"in 3 days"', "/vote yes", "/poll P-1")]
    await world.advance(days=4)
    lines = "/poll P-1 section:votes", "/member show", "/inbox", "/report show", "/disclose"
    texts += [(await ana.send(line)).text for line in lines]
    for word in ("stated", "capacity", "jurisdiction", "contact", "affected"):
        assert word not in "\n".join(texts).casefold()


async def test_question_that_is_switched_off_is_refused_with_those_in_use(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    assert "Choose from impact, ai" in (await ana.send('/policy set ask:"impact, age"', expect="refusal")).text
    await ana.send('/policy set ask:"ai, impact"')
    assert "Affected parties and Use of AI" in (await ana.click("Details")).text
    for line in ("/disclose capacity personal", "/disclose capacity"):
        assert "The questions in use are: impact, ai and interest." in (await ben.send(line, expect="refusal")).text
    form = await ana.open_form("/policy set")
    await ana.submit_form(form, ask="capacity")
    await ben.send("/disclose capacity personal")
    await ana.send("/policy set ask:-")
    await ben.send("/disclose capacity instructed", expect="refusal")


async def test_new_question_for_members_reaches_each_current_member_once(world: World) -> None:
    ana, ben, _, dan = await create_group(world)
    await ben.send('/disclose interest "I advise Leaf Ltd."')
    await dan.send("/member leave confirmed:yes")
    for question in ("Whom do you represent?", "Who pays you?"):
        await world.advance(hours=1)
        await ana.send(f'/policy set member:"{question}"')
        rows = await world.read_db(lambda tx: tx.exec(get_table(Disclosure).select()).all())
        assert sorted((row.author_number, row.text, row.requested_at) for row in rows) == [
            (1, "", world.now),
            (2, "I advise Leaf Ltd.", world.now),
            (3, "", world.now),
        ]


async def test_command_without_arguments_lists_the_pending_questions(world: World) -> None:
    _, ben, *_ = await open_poll_with_all_questions(world)
    answers = {
        "Which interests do you have?": '/disclose interest "None"',
        "In which capacity do you vote?": "/disclose capacity personal",
        "Adopt the model law?\nWho is affected and not represented?": '/disclose P-1 impact "Rural users"',
        "Adopt the model law?\nWas AI used": "/disclose P-1 ai none",
    }
    for question, line in answers.items():
        assert question in (await ben.send("/disclose")).text
        await ben.send(line)
        assert question not in (await ben.send("/disclose")).text
    assert "No questions need your answer." in (await ben.send("/disclose")).text


@pytest.mark.parametrize(
    ("name", "line", "code", "expected"),
    [
        ("ben", "/disclose P-1 ai maybe", ErrorCode.MALFORMED, "Use none, assisted or generated."),
        ("ben", "/disclose P-1 ai personal", ErrorCode.MALFORMED, "Use none, assisted or generated."),
        ("cleo", "/disclose ai none", ErrorCode.MALFORMED, "Which poll do you mean?"),
        ("ana", "/disclose P-1 ai generated", ErrorCode.NOT_ALLOWED, "Only the proposer"),
        ("eve", '/disclose P-1 jurisdiction "Kenya unknown"', ErrorCode.NOT_ALLOWED, "Only members"),
        (
            "ben",
            '/disclose P-1 jurisdiction "Kenya"',
            ErrorCode.MALFORMED,
            "compatible, conflicts or unknown",
        ),
        ("ben", "/disclose P-1 jurisdiction conflicts", ErrorCode.MALFORMED, "Name the jurisdiction"),
        ("ben", f'/disclose P-1 jurisdiction "{"x" * 61} unknown"', ErrorCode.MALFORMED, "limit is 60"),
        ("ben", '/disclose D-9 jurisdiction "Kenya unknown"', ErrorCode.NOT_FOUND, "decision"),
        ("ben", f'/disclose contact "{"x" * 501}"', ErrorCode.MALFORMED, "limit is 500"),
        ("ben", '/disclose contact "Acme" note:"Fees"', ErrorCode.MALFORMED, "does not belong"),
        ("ben", '/disclose P-1 contact "Acme" recuse:yes', ErrorCode.MALFORMED, "declare an interest"),
        ("ben", "/disclose I have no interest", ErrorCode.INCOMPLETE, ""),
    ],
)
async def test_refusal_names_the_rule_and_saves_nothing(
    world: World, name: str, line: str, code: ErrorCode, expected: str
) -> None:
    await open_poll_with_all_questions(world)
    before = await list_audit_kinds(world)
    result = await world.get_actor(name).send(line, expect="refusal")
    assert (result.error_code, expected in result.text) == (code, True), result.text
    assert await list_audit_kinds(world) == before


# Proposers


async def test_proposer_states_impact_and_use_of_ai(world: World) -> None:
    _, ben, cleo, *_ = await open_poll_with_all_questions(world)
    assert "Who is affected and not represented? Not stated" in (await cleo.send("/poll P-1")).text
    await ben.send('/disclose impact "Rural users"', expect="refusal")
    await ben.click("Adopt the model law?")
    assert "AI-assisted." in (await ben.send('/disclose P-1 ai assisted "Translation"')).get_post()
    details = (await cleo.send("/poll P-1")).text
    assert "Who is affected and not represented? Rural users" in details
    assert "AI-assisted: “Translation”" in details
    assert "AI" not in (await ben.send("/disclose P-1 ai none")).get_post()
    await ben.send("/disclose P-1 ai generated")
    assert any("AI-generated." in post for post in (await world.advance(days=14)).posts)
    assert "has closed" in (await ben.send("/disclose P-1 ai none", expect="refusal")).text


async def test_new_text_withdraws_assurances_but_not_warnings(world: World) -> None:
    _, ben, cleo, dan, _ = await open_poll_with_all_questions(world)
    await ben.send("/disclose P-1 ai none")
    await ben.send('/disclose P-1 impact "Nobody at all"')
    await cleo.send('/disclose P-1 jurisdiction "Kenya compatible"')
    await dan.send('/disclose P-1 jurisdiction "Chile conflicts"')
    await ben.send('/poll edit P-1 "Adopt the modell law?" confirmed:yes')
    assert "No AI used" in (await cleo.send("/poll P-1")).text

    edited = await ben.send('/poll edit P-1 "Abolish all roaming charges?" confirmed:yes')
    assert "answer this again: Was AI used" in " ".join(edited.text.split())
    details = (await cleo.send("/poll P-1")).text
    assert not any(text in details for text in ("No AI used", "Nobody at all", "Kenya"))
    assert "Chile" in details
    assert "Abolish all roaming charges?\nWas AI used" in (await ben.send("/disclose")).text

    await ben.send("/disclose P-1 ai generated")
    assert "AI-generated." in (await ben.send('/poll edit P-1 "Halve all roaming charges?" confirmed:yes')).get_post()


async def test_new_proposal_offers_a_form_for_each_question(world: World) -> None:
    _, ben, *_ = await open_poll_with_all_questions(world)
    assert "Was AI used to write this proposal?" in (await ben.send('/poll "Adopt the annex?"')).text
    await ben.click("State use of AI", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert [field.name for field in form.fields] == ["answer", "note"]
    await ben.submit_form(form, answer="generated", note="First draft")
    form = await ben.open_form("/disclose P-2 ai")
    assert [field.value for field in form.fields] == ["P-2", "generated", "First draft"]


# Jurisdictions and contacts


async def test_jurisdiction_note_replaces_only_the_authors_own(world: World) -> None:
    ana, ben, cleo, dan, _ = await open_poll_with_all_questions(world)
    await send_batch(world, ((actor, "/vote P-1 yes") for actor in (ana, ben, cleo, dan)))
    await world.advance(days=4)
    await cleo.send('/disclose D-1 jurisdiction "kenya unknown: Still checking"')
    await dan.send('/disclose D-1 jurisdiction "Kenya compatible"')
    await dan.send('/disclose P-1 jurisdiction "South Africa no conflicts"')
    form = await ben.open_form("/disclose D-1 jurisdiction")
    await ben.submit_form(form, jurisdiction="Ghana", answer="unknown", note="")
    await cleo.send('/disclose D-1 jurisdiction "Kenya conflicts: Data Protection Act"')
    shown = (await ana.send("/decision show D-1")).text
    assert "Conflicts: “Data Protection Act”" in shown
    assert (shown.count("Kenya"), "cleo" in shown, "Still checking" in shown) == (2, True, False)
    assert "Conflicts in 1 of 3 jurisdictions" in (await ana.send("/decisions")).text
    outsider = (await world.get_actor("zoe").send("/decision show D-1")).text
    assert ("Data Protection Act" in outsider, "cleo" in outsider) == (True, False)


async def test_contacts_accumulate_and_only_members_read_them(world: World) -> None:
    _, ben, cleo, _, eve = await open_poll_with_all_questions(world)
    await cleo.send('/disclose contact "Acme, 2 December, about fees"')
    await cleo.send('/disclose P-1 contact "Bolt, 3 December, about article 4"')
    profile, details = (await ben.send("/member show @cleo")).text, (await ben.send("/poll P-1")).text
    assert ("Acme" in profile, "Bolt" in profile, "Acme" in details, "Bolt" in details) == (
        True,
        True,
        False,
        True,
    )
    assert "Bolt" not in (await eve.send("/member show @cleo")).text
    for reader in (eve, world.get_actor("zoe")):
        assert "Bolt" not in (await reader.send("/poll P-1")).text


# Capacity


@pytest.mark.postgres
async def test_ballot_keeps_the_capacity_that_held_when_it_was_cast(world: World) -> None:
    ana, ben, cleo, dan, _ = await open_poll_with_all_questions(world)
    assert "In which capacity do you vote?" in (await ben.send("/inbox")).text
    await send_batch(
        world,
        (
            (ben, "/disclose capacity personal"),
            (ben, '/vote P-1 yes "It is overdue"'),
            (ben, "/disclose capacity organisation"),
            (cleo, "/disclose P-1 capacity instructed"),
            (cleo, "/disclose capacity personal"),
            (cleo, "/vote P-1 yes"),
            (dan, "/vote P-1 no"),
            (ana, "/vote P-1 yes"),
            (ana, "/disclose capacity organization"),
            (ana, "/vote P-1 yes"),
        ),
    )
    assert "In which capacity" not in (await ben.send("/inbox")).text
    await world.advance(days=4)
    votes = (await ana.send("/poll P-1 section:votes")).text
    for name in (
        "ana (For an organisation)",
        "ben (Personal capacity)",
        "cleo (Under instruction)",
        "dan (Capacity not stated)",
    ):
        assert name in votes
    assert "ben (Personal capacity)" in (await ana.send("/poll P-1")).text


async def test_secret_ballot_has_no_capacity(world: World) -> None:
    ana, ben, *_ = await open_poll_with_all_questions(world)
    await ana.send('/poll "Move the office?" secret')
    await send_batch(world, ((ben, "/disclose capacity instructed"), (ben, "/vote P-2 yes")))
    assert "never with a secret ballot" in (await ben.send("/disclose P-2 capacity personal", expect="refusal")).text
    assert "capacity" not in (await ben.send("/poll P-2")).text.casefold()


# Privacy


async def test_gender_cannot_be_collected(world: World) -> None:
    """No total is safe, because a coordinator can make up the other members who are counted in it."""
    ana, ben, *_ = await open_poll_with_all_questions(world)
    await ana.send("/policy set ask:gender", expect="refusal")
    await ben.send("/disclose gender woman", expect="refusal")


async def test_answers_are_exported_and_erased_with_their_author(world: World) -> None:
    ana, ben, *_ = await open_poll_with_all_questions(world)
    answers = {
        "Rural users": '/disclose P-1 impact "Rural users"',
        "generated": "/disclose P-1 ai generated",
        "Kenya": '/disclose P-1 jurisdiction "Kenya conflicts"',
        "Acme": '/disclose P-1 contact "Acme, today, about fees"',
        "instructed": "/disclose capacity instructed",
    }
    await send_batch(world, ((ben, line) for line in (*answers.values(), "/vote P-1 yes")))
    exported = await export_data(world, PersonId(2))
    assert [word for word in answers if word not in exported] == []
    assert "AI-generated" not in (await ben.send("/privacy erase confirmed:yes")).get_post()

    def dump(tx: UnitOfWork) -> str:
        tables = (get_table(Disclosure), get_table(Ballot), get_table(AuditEntry), get_table(PersonalValue))
        return str([tx.exec(table.select()).all() for table in tables])

    stored = await world.read_db(dump)
    assert [word for word in answers if word in stored] == []
    assert "Who is affected and not represented? Not stated" in (await ana.send("/poll P-1")).text
    assert "intact" in (await ana.send("/audit verify")).text
