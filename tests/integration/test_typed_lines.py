"""Each word of a typed command is bound to the right parameter or confirmed, and is never silently misplaced."""

import asyncio
from typing import Any

import pytest

from bot.contracts.interactions import Form, Reply
from bot.errors import ErrorCode
from bot.parse.values import MAX_COMMAND_LENGTH
from bot.rendering.formatter import PlainMarkup, format_text
from bot.rendering.plain_text import list_numbered_buttons
from tests.support.database.database_dump import dump_cells, list_columns_containing
from tests.support.harness import TIMEOUT_SECONDS, Actor, World, format_response
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, create_group
from tests.support.scenarios.poll_group import list_audit_facts

MEMBERS = {"ana": GOVERNMENT, "ben": PRIVATE, "chloe": CIVIL}


ANA, BEN, CHLOE = 1, 2, 3
"""Participant numbers in the audit log."""


@pytest.mark.parametrize(
    ("line", "text", "owner", "due"),
    [
        ('/action add "Send the report" @chloe friday', "Send the report", CHLOE, "2026-12-04"),
        ('/action add friday @chloe "Send the report"', "Send the report", CHLOE, "2026-12-04"),
        ('/action "Send the report" @chloe', "Send the report", CHLOE, None),
        ('/action add "Envoyer le rapport" vendredi @chloe', "Envoyer le rapport", CHLOE, "2026-12-04"),
        ("/action add @ben book the interpreters by friday", "book the interpreters", BEN, "2026-12-04"),
        ('/action add "Call @chloe on friday"', "Call @chloe on friday", ANA, None),
    ],
)
async def test_action_item_line_binds_assignee_and_due_date(
    world: World, line: str, text: str, owner: int, due: str | None
) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    result = await ana.send(line)
    (added,) = await list_audit_facts(world, "action.added")
    assert (added["text"], added["assignees"]) == (text, [owner]), result.text
    assert str(added.get("due"))[:10] == str(due)
    assert text in result.text
    await ana.click("Undo")


@pytest.mark.parametrize(
    ("text", "when", "rule", "due"),
    [
        ("send the report", "every friday", "FREQ=WEEKLY;BYDAY=FR;BYHOUR=23;BYMINUTE=59", "2026-12-04"),
        (
            "send the report",
            "every other friday 15:00",
            "FREQ=WEEKLY;INTERVAL=2;BYDAY=FR;BYHOUR=15;BYMINUTE=0",
            "2026-12-04",
        ),
        ("send the report", "every monday and friday", "FREQ=WEEKLY;BYDAY=MO,FR;BYHOUR=23;BYMINUTE=59", "2026-12-04"),
        (
            "send the report",
            "every monday to friday",
            "FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR;BYHOUR=23;BYMINUTE=59",
            "2026-12-01",
        ),
        ("read the log", "every day at 9:00", "FREQ=DAILY;BYHOUR=9;BYMINUTE=0", "2026-12-02"),
        ("check every page", "friday", None, "2026-12-04"),
        ("envoyer le rapport", "chaque vendredi", "FREQ=WEEKLY;BYDAY=FR;BYHOUR=23;BYMINUTE=59", "2026-12-04"),
        ("read the log", "every day until friday", "FREQ=DAILY;BYHOUR=23;BYMINUTE=59", "2026-12-01"),
    ],
)
async def test_recurrence_is_not_read_as_a_single_due_date(
    world: World, text: str, when: str, rule: str | None, due: str
) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send(f"/action @ben {text} {when}", expect="refusal")
    await ana.click("Confirm")
    (added,) = await list_audit_facts(world, "action.added")
    assert (added["text"], added.get("every"), str(added["due"])[:10]) == (text, rule, due)


@pytest.mark.parametrize(
    ("line", "options"),
    [
        ('/poll open "Which day?" Monday, Tuesday, Wednesday', ["Monday", "Tuesday", "Wednesday"]),
        ('/poll open "Lunch?" "Pizza" "Sushi"', ["Pizza", "Sushi"]),
        ('/poll "Lunch?" "Pizza" "Sushi" friday', ["Pizza", "Sushi"]),
        ('/poll "Lunch?" "Pizza, Sushi" friday', ["Pizza", "Sushi"]),
        ('/poll open "Tea?" "Green | Black"', ["Green", "Black"]),
        ('/poll "Lunch?" options:"Pizza, Sushi" "in 2 days"', ["Pizza", "Sushi"]),
        ('/poll "Where?" "Paris, France" "Rome, Italy"', ["Paris, France", "Rome, Italy"]),
        ('/poll "Where?" options:"Paris, France","Rome, Italy"', ["Paris, France", "Rome, Italy"]),
        ('/poll "Where?" options:"Geneva\nNairobi, Kenya\nonline"', ["Geneva", "Nairobi, Kenya", "online"]),
        ('/poll "Shall we meet?" Yes, no', None),
        ('/poll "Shall we meet?" yes, no, maybe', ["yes", "no", "maybe"]),
        ('/poll "Shall we meet?" friday', None),
    ],
)
async def test_poll_line_binds_its_options(world: World, line: str, options: list[str] | None) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    result = await ana.send(line)
    (opened,) = await list_audit_facts(world, "poll.opened")
    assert opened.get("options") == options, result.text
    assert str(opened["question"]) in result.get_post()


@pytest.mark.parametrize(
    ("button", "options"),
    [("One option", ["bread", "jam and butter"]), ("Several options", ["bread", "jam", "butter"])],
)
async def test_ambiguous_list_offers_both_interpretations(world: World, button: str, options: list[str]) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    assert (
        await ana.send('/poll "Tea?" options:"bread, jam and butter"', expect="refusal")
    ).error_code is ErrorCode.MALFORMED
    await ana.click(button)
    (opened,) = await list_audit_facts(world, "poll.opened")
    assert opened["options"] == options


async def test_a_secret_poll_is_never_public_by_mistake(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    fields = {field.name: field.value for field in (await ana.open_form('/poll "Chair?" @ana, @ben secret')).fields}
    assert (fields["options"], fields["votes"]) == ("@ana\n@ben", "never")


async def test_bare_words_set_the_visibility_and_the_result(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    for word, expected in (("secret", "never"), ("anonymous", "never"), ("live", "live")):
        form = await ana.open_form(f"/poll open {word} advisory")
        assert (form.get_value("votes"), form.get_value("binding")) == (expected, "no")
    await ana.send('/poll "Chair?" advisory live secret', expect="prompt")


async def test_poll_with_25_long_options_fits_in_a_menu(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    options = " | ".join(f"Room {number}, {'north ' * 12}wing {number}" for number in range(25))
    await ana.send(f'/poll open "Where?" options:"{options}"')


async def test_option_named_like_a_card_button_is_shown_in_a_menu(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    card = (await ana.send('/poll "What next?" Details, Costs')).get_post()
    assert "Choose one option:" in card


async def test_nonexistent_date_is_named_in_the_error(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/action "Book the room"')
    for line, day in [
        ("/meet 30 february 14:00", "30 february 14:00"),
        ('/poll "Send it?" 30 february', "30 february"),
        ("/remind me 31 november to call Ben", "31 november"),
        ("/away 32 dec", "32 dec"),
        ("/away 31 novembre", "31 novembre"),
        ("/meet 30 de febrero 14:00", "30 de febrero 14:00"),
    ]:
        result = await ana.send(line, expect="refusal")
        assert f"The date “{day}” does not exist." in result.text, line


@pytest.mark.parametrize(
    ("line", "filled"),
    [
        ('/poll "Which?" Tea monday, Cake friday', {"options": "Tea monday\nCake", "closes": "friday"}),
        ('/poll open "Lunch?" friday Pizza, Sushi', {"options": "friday Pizza\nSushi"}),
        ("/poll Shall we meet?", {"question": "Shall we meet?"}),
        ('/poll "When?" 9:00, 14:00 friday', {"options": "9:00\n14:00", "closes": "friday"}),
    ],
)
async def test_ambiguous_line_opens_a_prefilled_form(world: World, line: str, filled: dict[str, str]) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    fields = {field.name: field.value for field in (await ana.open_form(line)).fields}
    assert filled.items() <= fields.items()


@pytest.mark.parametrize(
    ("line", "question", "buttons"),
    [
        (
            '/action "Call" by next week',
            "Which day do you mean by “next week”?",
            ["Mon 7 Dec", "Wed 9 Dec", "Fri 11 Dec"],
        ),
        (
            "/away until 25 november",
            "Wed 25 Nov is in the past. Did you mean Thursday 25 November 2027?",
            ["Thursday 25 November 2027"],
        ),
        ('/poll "Tea?" closes:01/02', "Do you mean 1 February or 2 January?", ["1 February", "2 January"]),
        (
            "/remind me to buy milk today",
            "At what time?",
            ["Tue 1 Dec, 12:00", "Tue 1 Dec, 17:00", "Tue 1 Dec, 21:00"],
        ),
    ],
)
async def test_ambiguous_date_offers_buttons(world: World, line: str, question: str, buttons: list[str]) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    result = await ana.send(line, expect="refusal")
    shown = "  ".join(f"[{number}] {label}" for number, label in enumerate(buttons, 1))
    assert result.text == f"{question}\n{shown}"
    await ana.click(buttons[0])


@pytest.mark.parametrize(
    "line",
    [
        "/vote P-1 yes",
        "/vote yes",
        "/poll vote yes",
        "P-1",
        "/poll results",
        "/poll P-1 cancel",
        "/help vote",
        '/vote yes "It is time"',
    ],
)
async def test_short_forms_work_when_there_is_one_poll(world: World, line: str) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    await ana.send(line)


async def test_the_only_poll_is_cancelled_only_after_it_is_picked(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    assert "Which poll do you mean?" in (await ana.send("/poll cancel", expect="refusal")).text
    assert not await list_audit_facts(world, "poll.cancelled")
    await ana.click("P-1 Shall we meet? (open, you have not responded)")
    assert await list_audit_facts(world, "poll.cancelled")


@pytest.mark.parametrize("line", ["/poll reopen", "/decision minority"])
async def test_no_form_opens_when_no_entity_qualifies(world: World, line: str) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    assert (await ana.send(line, expect="refusal")).error_code is ErrorCode.CONFLICT
    await ana.send('/poll "Tea?"')
    assert (await ana.send(line, expect="refusal")).error_code is not ErrorCode.INCOMPLETE


async def test_line_for_adding_a_reason_includes_the_vote(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    await ana.send("/vote P-1 no")
    assert "/poll vote poll:P-1 choice:no reason:…" in (await ana.click("Add reason", expect="prompt")).text


async def test_member_who_joined_after_a_poll_opened_gets_an_explanation(world: World) -> None:
    ana, ben, chloe = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?"')
    for member in (ana, ben, chloe):
        await member.send("/vote yes")
    await ana.send("/poll close P-1")
    await ana.send('/poll "Shall we eat?"')
    dan = world.get_actor("dan")
    await dan.send("/join government")
    assert "This poll opened before you joined" in (await dan.send("/vote yes", expect="refusal")).text


async def test_non_member_who_votes_is_asked_for_a_stakeholder_group(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    dan, eve = world.get_actors("dan", "eve")
    await ana.send('/poll "Question 0?"')
    assert "Whom do you represent?" in (await dan.send("/vote yes")).text
    await ana.send('/poll "Question 1?"')
    await eve.send("/vote yes", expect="refusal")
    assert "Whom do you represent?" in (await eve.click("P-1 Question 0? (open)")).text


async def test_vote_without_an_id_asks_which_of_several_polls(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    await ana.send('/poll "Shall we eat?" friday')
    assert "Which poll do you mean?" in (await ana.send("/vote yes", expect="refusal")).text
    assert "You voted Yes" in (await ana.click("P-1 Shall we meet? (open, you have not responded)")).text


@pytest.mark.parametrize(
    "line",
    [
        '/remind me friday "call"',
        '/remind friday "call"',
        '/remind "call" friday',
        "/remind me to call friday",
        "/remind me friday to call",
        '/remind me "call" "friday"',
    ],
)
async def test_reminder_arguments_work_in_any_order(world: World, line: str) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    result = await ana.send(line)
    assert "Fri 4 Dec, 09:00: call\n" in result.text


@pytest.mark.parametrize(
    ("argument", "expected"),
    [("quorum:3", "3"), ("quorum:majority", ">1/2"), ("quorum:>1/2", ">1/2"), ("quorum:half", "1/2")],
)
async def test_quorum_accepts_counts_fractions_and_words(world: World, argument: str, expected: str) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send(f'/poll open "Shall we meet?" {argument}')
    (opened,) = await list_audit_facts(world, "poll.opened")
    rules: Any = opened["rules"]
    assert rules["quorum"] == expected


async def test_line_suggested_instead_of_a_form_can_be_sent_unchanged(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    prompt = await ana.send('/poll "Which day?" Monday morning, Tuesday', expect="prompt")
    shown = prompt.text.splitlines()[0].removeprefix("Do you want to run this command?")
    await ana.send(shown)
    (opened,) = await list_audit_facts(world, "poll.opened")
    assert (opened["question"], opened["options"]) == ("Which day?", ["Monday morning", "Tuesday"])


async def test_an_inexact_line_is_confirmed_with_one_button_where_there_are_no_forms(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    prompt = await ana.send("/poll Adopt the plan? friday", expect="prompt")
    assert (prompt.error_code, prompt.posts) == (ErrorCode.INCOMPLETE, [])
    assert prompt.text == (
        'Do you want to run this command? /poll open closes:friday question:"Adopt the plan?"\n[1] Confirm'
    )
    assert (await ana.click("Confirm")).get_post().startswith("P-1  Adopt the plan?\n")


async def test_an_incomplete_line_cannot_be_confirmed(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    prompt = await ana.send("/remind call the printer", expect="prompt")
    assert prompt.text.endswith('/reminder add to:me text:"call the printer" when:"2026-12-02 09:00" repeat:never')


async def test_sure_skips_a_confirmation_but_not_the_review_of_an_inexact_line(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    prompt = await ana.send("/poll cancel P-1 not now confirmed:yes", expect="prompt")
    assert prompt.error_code is ErrorCode.INCOMPLETE
    assert "Cancel this poll?" in prompt.text
    assert not await list_audit_facts(world, "poll.cancelled")
    await ana.send("/poll cancel P-1 confirmed:yes")


async def test_an_inexact_line_is_still_reviewed_after_its_entity_was_picked(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    for text in ("Book the room", "Call the printer"):
        await ana.send(f'/action "{text}"')
    assert (await ana.send("/action done not yet", expect="refusal")).text.startswith("Which action item do you mean?")
    assert isinstance(world.last_response, Reply)
    label = format_text(
        list_numbered_buttons(world.last_response.blocks)[0].label, world.last_response.locale, PlainMarkup()
    )
    assert (await ana.click(label, expect="prompt")).text.startswith("Do you want to run this command?")
    assert not await list_audit_facts(world, "action.completed")


async def test_a_form_shows_every_typed_value_before_its_empty_fields(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    form = await ana.open_form("/poll Adopt the plan quorum:3 threshold:2/3 link:https://example.org friday")
    assert {field.value for field in form.fields} == {
        "Adopt the plan",
        "3",
        "2/3",
        "https://example.org",
        "friday",
    }


async def test_a_typed_vote_that_is_not_an_option_opens_the_ballot(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    ballot = await ana.open_form("/vote P-1 no problem")
    assert [field.value for field in ballot.fields] == ["no", "problem"]
    ballot = await ana.open_form("/vote sounds good")
    assert [field.value for field in ballot.fields] == ["", "sounds good"]
    assert "That is not an option in this poll." in format_response(ballot)
    assert (await ana.send("/vote no it is late", expect="prompt")).text.startswith("Do you want to run this command?")
    assert not await list_audit_facts(world, "ballot.cast")
    assert "Saved: “it is late”" in (await ana.click("Confirm")).text


async def test_a_ballot_shows_the_typed_words_that_it_usually_has_no_field_for(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Where?" Rome, Lima method:ranked')
    await ana.send('/poll "Who?" Al, Bo, Cy, Di, Ed, Flo method:ranked')
    ballot = await ana.open_form("/vote P-1 Rome is too far")
    assert {field.name: field.value for field in ballot.fields}["reason"] == "is too far"
    assert "You wrote: “is too busy”" in format_response(await ana.open_form("/vote P-2 Al is too busy"))


async def test_a_quoted_objection_is_posted_whatever_it_says(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    assert (await ana.send('/object P-1 "no objection"')).text.startswith("Objection posted")


async def test_the_words_of_a_secret_vote_are_not_stored(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Adopt?" secret')
    for line in ("/vote no zebra", "/vote zebra", '/vote P-1 "no" "x" zebra'):
        await ana.send(line, expect="refusal")
    assert not list_columns_containing(await world.read_db(dump_cells), "zebra")


@pytest.mark.parametrize(
    "line",
    [
        '/remind "Call" "daily until march"',
        '/meet "Stand-up" "every day 9:00 until march"',
    ],
)
async def test_a_recurrence_whose_end_is_not_a_day_is_refused(world: World, line: str) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    rejected = await ana.send(line, expect="refusal")
    assert rejected.error_code is ErrorCode.MALFORMED
    assert rejected.text.startswith("The end of this schedule was not understood.")


@pytest.mark.parametrize(
    "line",
    [
        '/poll "Tea?" before friday',
        '/poll extend P-1 before friday "Too few votes"',
        '/action "Call" before friday',
        "/action edit A-1 before friday",
        "/away before friday",
    ],
)
async def test_before_friday_ends_when_friday_begins(world: World, line: str) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Coffee?" wednesday')
    await ana.send('/action "Write" wednesday')
    result = await ana.send(line)
    assert any("Thu 3 Dec" in text for text in (result.text, *result.posts))


async def open_edit_form(actor: Actor) -> Form:
    """Click the Edit button and return the form that it opens."""
    request = actor.world.simulation.find_click_request(actor.name, "Edit")
    assert request is not None
    form = await actor.world.dispatch(request)
    assert isinstance(form, Form)
    return form


async def test_a_usage_error_explains_the_command_and_keeps_the_unbound_words(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    await ana.send('/poll "Shall we meet?" friday')
    rejected = await ana.send("/poll remind P-1 on friday", expect="refusal")
    assert rejected.error_code is ErrorCode.MALFORMED
    assert rejected.text.splitlines() == [
        "“on friday” is not valid for this command.",
        "Usage: /poll remind POLL",
        "For example: /poll P-1 remind",
        "[1] Edit",
    ]
    assert "“on friday” is not valid for this command." in format_response(await open_edit_form(ana))
    await ana.send('/poll extend P-1 monday "Too few votes" so far', expect="refusal")
    form = await open_edit_form(ana)
    assert "Too few votes so far" in [field.value for field in form.fields]
    await ana.submit_form(form)


async def test_longest_lines_do_not_block_the_bot(world: World) -> None:
    """Each of these lines once took up to two minutes to parse, during which nobody else got a reply."""
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    for line in ('/poll "Adopt?" ', "/remind ", "/member away ", "/member add "):
        for word in ("a ", ", ", "friday ", "and "):
            async with asyncio.timeout(TIMEOUT_SECONDS):
                await ana.send(line + word * ((MAX_COMMAND_LENGTH - len(line)) // len(word)), expect="refusal")


async def test_an_omitted_id_never_picks_one_of_several_entities_that_do_not_qualify(world: World) -> None:
    ana, *_ = await create_group(world, members=MEMBERS)
    for line in ('/action "Book the room"', '/action "Send the report"', "/action done A-1 A-2 confirmed:yes"):
        await ana.send(line)
    assert "Which action item do you mean?" in (await ana.send("/action done", expect="refusal")).text
