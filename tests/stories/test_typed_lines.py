"""What people type from habit: each word ends up where it belongs, or is asked about, and never in a text unseen."""

from __future__ import annotations

import asyncio
from typing import Any

import pytest

from bot.parse.values import LINE
from bot.refusals import Why
from bot.text import source_of
from tests.snapshot import played_once
from tests.stories.assembly import CIVIL, GOVERNMENT, PRIVATE, facts, seated
from tests.world import PATIENCE, Actor, World


@played_once
async def three(world: World) -> list[Actor]:
    """Ana coordinates; Ben and Chloe are members. It is Tuesday, 1 December 2026."""
    return await seated(world, ana=GOVERNMENT, ben=PRIVATE, chloe=CIVIL)


@played_once
async def with_poll(world: World) -> Actor:
    ana, *_ = await three(world)
    await ana.says('/poll "Shall we meet?" friday')
    return ana


@played_once
async def with_poll_and_action(world: World) -> Actor:
    ana = await with_poll(world)
    await ana.says('/action "call the printer"')
    return ana


ANA, BEN, CHLOE = 1, 2, 3
"""Their numbers on the record."""


@pytest.mark.parametrize(
    ("line", "text", "owner", "due"),
    [
        ('/action add "Send the report" @chloe friday', "Send the report", CHLOE, "2026-12-04"),
        ('/action add friday @chloe "Send the report"', "Send the report", CHLOE, "2026-12-04"),
        ('/action "Send the report" @chloe', "Send the report", CHLOE, None),
        ('/action add "Envoyer le rapport" vendredi @chloe', "Envoyer le rapport", CHLOE, "2026-12-04"),
        ("/action add @ben book the interpreters by friday", "book the interpreters", BEN, "2026-12-04"),
        ("/action add book the interpreters @ben friday", "book the interpreters", BEN, "2026-12-04"),
        ("/action add book the interpreters frday", "book the interpreters", ANA, "2026-12-04"),
        ('/action add "Book the room" frday', "Book the room", ANA, "2026-12-04"),
        ("/action add @ben réserver la salle vendredi", "réserver la salle", BEN, "2026-12-04"),
        ("/action add who:@ben book the room friday", "book the room", BEN, "2026-12-04"),
        ("/action add prepare lunch with @chloe", "prepare lunch with @chloe", ANA, None),
        ('/action add "Call @chloe on friday"', "Call @chloe on friday", ANA, None),
    ],
)
async def test_an_action_has_its_person_and_its_date(
    world: World, line: str, text: str, owner: int, due: str | None
) -> None:
    ana, *_ = await three(world)
    heard = await ana.says(line)
    (added,) = await facts(world, "action.added")
    assert (added["text"], added["owners"]) == (text, [owner]), heard.text
    assert str(added.get("due"))[:10] == str(due)
    assert text in heard.text
    assert (await ana.presses("Undo")).ok


@pytest.mark.parametrize(
    ("line", "answers"),
    [
        ('/poll open "Which day?" Monday, Tuesday, Wednesday', ["Monday", "Tuesday", "Wednesday"]),
        ('/poll open "Which day?" Monday, Tuesday or Wednesday', ["Monday", "Tuesday", "Wednesday"]),
        ('/poll "Quel jour ?" lundi, mardi ou mercredi', ["lundi", "mardi", "mercredi"]),
        ('/poll open "Lunch?" "Pizza" "Sushi"', ["Pizza", "Sushi"]),
        ('/poll "Lunch?" "Pizza" "Sushi" friday', ["Pizza", "Sushi"]),
        ('/poll "Lunch?" "Pizza, Sushi" friday', ["Pizza", "Sushi"]),
        ('/poll open "Tea?" "Green | Black"', ["Green", "Black"]),
        ('/poll "Lunch?" Pizza, Sushi friday', ["Pizza", "Sushi"]),
        ('/poll "Friday lunch?" Pizza, Sushi frday', ["Pizza", "Sushi"]),
        ('/poll "Lunch?" options:"Pizza, Sushi" "in 2 days"', ["Pizza", "Sushi"]),
        ('/poll "Where?" "Paris, France" "Rome, Italy"', ["Paris, France", "Rome, Italy"]),
        ('/poll "Where?" options:"Paris, France","Rome, Italy"', ["Paris, France", "Rome, Italy"]),
        ('/poll "Where?" options:"Geneva\nNairobi, Kenya\nonline"', ["Geneva", "Nairobi, Kenya", "online"]),
        ("/poll open Which day? Monday, Tuesday", ["Monday", "Tuesday"]),
        ('/poll "Who chairs?" @ben or @chloe', ["@ben", "@chloe"]),
        ('/poll "Lunch?"\n- Pizza\n- Fish, fried', ["Pizza", "Fish, fried"]),
        ('/poll "Which day?" - Monday - Tuesday', ["Monday", "Tuesday"]),
        ('/poll "Which?" Option A: Tea, Option B: Cake', ["Option A: Tea", "Option B: Cake"]),
        ('/poll "Which?" Red, Green —closes friday', ["Red", "Green"]),
        ('/poll "Lunch?" options:Pizza options:"Fish, fried"', ["Pizza", "Fish, fried"]),
        ('/poll "Lunch?" "Pizza"/"Sushi"', ["Pizza", "Sushi"]),
        ('/poll "Shall we meet?" Yes, no', None),
        ('/poll "On se voit ?" oui / non / abstention', None),
        ('/poll "Shall we meet?" yes, no, maybe', ["yes", "no", "maybe"]),
        ('/poll "Shall we meet?" friday', None),
    ],
)
async def test_a_poll_has_the_answers_that_were_typed(
    world: World, line: str, answers: list[str] | None
) -> None:
    ana, *_ = await three(world)
    heard = await ana.says(line)
    (opened,) = await facts(world, "poll.opened")
    assert opened.get("options") == answers, heard.text
    assert str(opened["question"]) in heard.text
    assert ("2026-12-04" in f"{opened['closes']}") == ("friday" in line or "frday" in line)


@pytest.mark.parametrize(
    ("line", "button", "answers"),
    [
        ('/poll "Tea?" bread, jam and butter friday', "One", ["bread", "jam and butter"]),
        ('/poll "Tea?" options:"bread, jam and butter" friday', "Several", ["bread", "jam", "butter"]),
        ('/poll "Tea?" Red and Green friday', "Red, Green", ["Red", "Green"]),
    ],
)
async def test_a_list_that_can_be_read_in_two_ways_is_asked_about(
    world: World, line: str, button: str, answers: list[str]
) -> None:
    ana, *_ = await three(world)
    assert (await ana.says(line)).why is Why.MALFORMED
    assert (await ana.presses(button)).ok
    (opened,) = await facts(world, "poll.opened")
    assert (opened["options"], str(opened["closes"])[:10]) == (answers, "2026-12-04")


async def test_a_secret_poll_is_never_public_by_mistake(world: World) -> None:
    ana, *_ = await three(world)
    fields = {
        field.name: field.value for field in (await ana.opens('/poll "Chair?" @ana, @ben secret')).fields
    }
    assert (fields["options"], fields["+secret+advisory+mention"]) == ("@ana\n@ben", "secret")


async def test_answers_without_commas_are_asked_about(world: World) -> None:
    ana, *_ = await three(world)
    assert "Dakar, Nairobi" in (await ana.says('/poll "Meet in Dakar?" Dakar Nairobi')).text
    assert (await ana.presses("Dakar, Nairobi")).ok
    (opened,) = await facts(world, "poll.opened")
    assert opened["options"] == ["Dakar", "Nairobi"]


async def test_25_answers_stand_in_a_menu(world: World) -> None:
    ana, *_ = await three(world)
    places = " | ".join(f"Room {number}, {'north ' * 12}wing {number}" for number in range(25))
    assert (await ana.says(f'/poll open "Where?" options:"{places}"')).ok


async def test_an_answer_called_like_another_button_stands_in_a_menu(world: World) -> None:
    ana, *_ = await three(world)
    card = (await ana.says('/poll "What next?" Details, Costs')).post()
    assert "Choose one answer:" in card


async def test_what_fits_nowhere_is_refused_with_what_to_write(world: World) -> None:
    ana, *_ = await three(world)
    for line, said in [
        ('/objection answer O-1 "We pay them." soon', "“soon”"),
        ('/group set terms:"CC BY"', "terms:"),
        ("/group set help", "“help”"),
        ("/group create X zone:Dakar joining:open", "joining:"),
        ('/group create "X" zone:Dakar joining:open', "joining:"),
        ('/poll open "Where?" Paris, France; Rome, Italy', "[1] Commas  [2] Semicolons"),
        ('/poll "Where?" "Paris, France; Rome, Italy"', "[1] Commas  [2] Semicolons"),
        ('/poll "Send it?" asap', "I do not understand the date “asap”. Try friday 15:00."),
        ('/poll open "Where?" options:"Paris, France; Rome, Italy"', "Do commas part the answers"),
        ("/poll stop P-1", "Do you mean /poll withdraw P-1 or /poll close P-1?"),
        ("/poll delte P-1", "Do you mean /poll withdraw P-1?"),
    ]:
        heard = await ana.says(line)
        assert heard.why in (Why.MALFORMED, Why.UNKNOWN_COMMAND)
        assert said in heard.text
        assert not heard.posts


async def test_a_day_that_no_calendar_has_is_refused_by_name(world: World) -> None:
    ana, *_ = await three(world)
    await ana.says('/action "Book the room"')
    for line, day in [
        ("/meet 30 february 14:00", "30 february 14:00"),
        ('/poll "Send it?" 30 february', "30 february"),
        ("/poll Shall we meet? 31/11", "31/11"),
        ("/remind 31 november call Ben", "31 november"),
        ("/action A-1 30 feb", "30 feb"),
        ("/away 32 dec", "32 dec"),
        ("/absent jusqu'au 31 novembre", "31 novembre"),
        ("/meet 30 de febrero 14:00", "30 de febrero 14:00"),
    ]:
        heard = await ana.says(line)
        assert f"There is no “{day}” in the calendar." in heard.text, line


@pytest.mark.parametrize(
    ("line", "filled"),
    [
        ('/poll "Which?" Tea monday, Cake friday', {"options": "Tea monday\nCake", "closes": "friday"}),
        ('/poll open "Lunch?" friday Pizza, Sushi', {"options": "friday Pizza\nSushi"}),
        ("/poll Shall we meet?", {"question": "Shall we meet?"}),
        ('/poll "When?" 9:00, 14:00 friday', {"options": "9:00\n14:00", "closes": "friday"}),
        ('/poll "Which day?" mon tue wed', {"options": "mon\ntue\nwed", "question": "Which day?"}),
        ("/action add announce it deadline friday", {"text": "announce it", "due": "friday"}),
    ],
)
async def test_what_may_be_meant_otherwise_opens_the_window(
    world: World, line: str, filled: dict[str, str]
) -> None:
    ana, *_ = await three(world)
    fields = {field.name: field.value for field in (await ana.opens(line)).fields}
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
            "Wed 25 Nov has passed. Do you mean Thu 25 Nov 2027?",
            ["Thu 25 Nov 2027"],
        ),
        ('/poll "Tea?" closes:01/02', "Do you mean 1 February or 2 January?", ["1 February", "2 January"]),
        (
            '/poll "Where?" Paris, France; Rome, Italy',
            "Do commas part the answers, or semicolons?",
            ["Commas", "Semicolons"],
        ),
        (
            "/remind me to buy milk today",
            "At what time?",
            ["Tue 1 Dec, 12:00", "Tue 1 Dec, 17:00", "Tue 1 Dec, 21:00"],
        ),
        ('/poll "Tea?" "tomorrow 16pm"', "Do you mean tomorrow 16:00?", ["tomorrow 16:00"]),
        (
            '/remind "Send it" friday twice',
            "I do not know what “twice” belongs to.",
            ["Leave it out", "Edit"],
        ),
    ],
)
async def test_what_means_two_things_is_asked_about_with_buttons(
    world: World, line: str, question: str, buttons: list[str]
) -> None:
    ana, *_ = await three(world)
    heard = await ana.says(line)
    shown = "  ".join(f"[{number}] {label}" for number, label in enumerate(buttons, 1))
    assert heard.text == f"{question}\n{shown}"
    assert (await ana.presses(buttons[0])).ok


@pytest.mark.parametrize(
    "line",
    [
        "/vote P-1 yes", "/vote yes", "/vote P-1 Shall we meet? (open) yes", "/poll vote yes", "P-1",
        "P-1 Shall we meet? (open)", "/poll results", "/poll P-1 cancel", "/help vote",
        '/vote yes "It is time"',
    ],
)  # fmt: skip
async def test_what_people_type_about_the_only_poll(world: World, line: str) -> None:
    ana = await with_poll(world)
    heard = await ana.says(line)
    assert heard.ok, heard.text


async def test_what_cannot_be_undone_is_asked_about_where_nobody_named_the_thing(world: World) -> None:
    ana = await with_poll(world)
    assert "Cancel this poll?" in (await ana.says("/poll cancel")).text
    assert (await ana.presses("Cancel poll")).ok
    assert await facts(world, "poll.withdrawn")


@pytest.mark.parametrize("line", ["/poll draw", "/decision review"])
async def test_where_nothing_needs_it_no_window_opens(world: World, line: str) -> None:
    ana, *_ = await three(world)
    assert (await ana.says('/poll "Tea?"')).ok
    assert (await ana.says(line)).text.endswith(": nothing here needs that from you now.")


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ('/vote "Shall we meet?" yes', "You voted yes"),
        ("/vote shall we meet yes", "You voted yes"),
        ('/poll extend "Shall we meet?" 20 december "holidays"', "New date: Sun 20 Dec"),
        ("/poll cancel meet", "Cancel this poll?"),
        ('/poll edit "Shall we dance?"', "Changed: Shall we dance?"),
        ('/poll cancel "Shall we dance?"', "There is no poll “Shall we dance?”"),
        ("/poll delete P-1", "Cancel this poll?"),
        ("/action assign call the printer @ben", "Assigned: call the printer. ben"),
        ("/action done printer", "Done: call the printer"),
        ('/action done "call the bank"', "I cannot find “call the bank”"),
    ],
)
async def test_a_thing_may_be_called_by_its_name(world: World, line: str, said: str) -> None:
    ana = await with_poll_and_action(world)
    assert said in (await ana.says(line)).text


@pytest.mark.parametrize(
    ("line", "title", "filled"),
    [
        ("/action cancel the room", "New action", {"text": "cancel the room"}),
        ("/action done the dishes", "New action", {"text": "done the dishes"}),
        (
            "/action open the account by friday",
            "New action",
            {"text": "open the account", "due": "by friday"},
        ),
        ("/poll close to home?", "New poll", {"question": "close to home?"}),
        ("/action edit the text", "Edit action", {"text": "the text"}),
        (
            "/action edit the minutes by friday",
            "New action",
            {"text": "edit the minutes", "due": "by friday"},
        ),
        (
            "/action Ask @ben about tea who:@chloe",
            "New action",
            {"text": "Ask @ben about tea", "who": "@chloe"},
        ),
        ("/poll edit We meet monday", "Edit question", {"question": "We meet monday"}),
    ],
)
async def test_a_text_that_begins_with_a_verb_changes_nothing_unseen(
    world: World, line: str, title: str, filled: dict[str, str]
) -> None:
    ana = await with_poll_and_action(world)
    form = await ana.opens(line)
    fields = {field.name: field.value for field in form.fields}
    assert (source_of(form.title), filled.items() <= fields.items()) == (title, True)


async def test_the_window_of_a_vote_holds_what_was_typed_now(world: World) -> None:
    ana = await with_poll(world)
    assert (await ana.says("/vote P-1 no")).ok
    form = await ana.opens('/vote P-1 yes reason:late "maybe"')
    assert [field.value for field in form.fields] == ["yes", "late"]
    assert (await ana.says("/vote P-1 yes")).ok
    form = await ana.opens('/vote P-1 no "too late" and too dear')
    assert [field.value for field in form.fields] == ["no", "too late and too dear"]
    form = await ana.opens('/vote P-1 no "fine" "really"')
    assert form.fields[0].value == "", "not the vote from before"


async def test_of_two_things_with_one_name_it_is_asked_which(world: World) -> None:
    ana, *_ = await three(world)
    for _ in range(2):
        await ana.says('/poll "Shall we eat?" friday')
    assert (await ana.presses("Post anyway")).ok
    assert "Which poll do you mean?" in (await ana.says("/vote shall we eat yes")).text
    assert "You voted yes" in (await ana.presses("P-1 Shall we eat? (open, you have not voted)")).text


async def test_the_line_to_type_holds_what_has_no_field(world: World) -> None:
    ana, *_ = await three(world)
    asked = await ana.says('/poll "Tea?" Red, Green closes:friday 12:00 secret quorum:3')
    assert "quorum:3" in asked.text.splitlines()[-1]


async def test_the_line_for_a_reason_holds_the_vote(world: World) -> None:
    ana = await with_poll(world)
    await ana.says("/vote P-1 no")
    assert "/poll vote poll:P-1 choice:no reason:…" in (await ana.presses("Add reason")).text


async def test_who_came_too_late_to_vote_is_told_so(world: World) -> None:
    ana, ben, chloe = await three(world)
    await ana.says('/poll "Shall we meet?"')
    for member in (ana, ben, chloe):
        assert (await member.says("/vote yes")).ok
    assert (await ana.says("/poll close P-1")).ok
    await ana.says('/poll "Shall we eat?"')
    dan = world.person("dan")
    assert (await dan.says("/join government")).ok
    assert "This poll opened before you joined" in (await dan.says("/vote yes")).text


async def test_who_cannot_vote_is_told_why(world: World) -> None:
    ana, *_ = await three(world)
    dan = world.person("dan")
    for polls in range(2):
        assert (await ana.says(f'/poll "Question {polls}?"')).ok
        refused = await dan.says("/vote yes")
        assert "Whom do you represent?" in refused.text


async def test_of_several_things_one_is_chosen(world: World) -> None:
    ana = await with_poll(world)
    await ana.says('/poll "Shall we eat?" friday')
    assert "Which poll do you mean?" in (await ana.says("/vote yes")).text
    assert "You voted yes" in (await ana.presses("P-1 Shall we meet? (open, you have not voted)")).text


@pytest.mark.parametrize(
    "line",
    [
        '/remind me friday "call"', '/remind friday "call"', "/remind friday call", '/remind "call" friday',
        "/remind call friday", "/remind me call friday", "/remind vendredi call", '/remind me "call" "friday"',
    ],
)  # fmt: skip
async def test_a_reminder_in_any_order(world: World, line: str) -> None:
    ana, *_ = await three(world)
    heard = await ana.says(line)
    assert "Fri 4 Dec, 09:00" in heard.text
    assert "“call”" in heard.text


@pytest.mark.parametrize(
    ("typed", "needed"),
    [("quorum:3", "1"), ("quorum:majority", "2/3"), ("quorum:>1/2", "2/3"), ("quorum:half", "1/2")],
)
async def test_a_quorum_in_everybodys_words(world: World, typed: str, needed: str) -> None:
    ana, *_ = await three(world)
    heard = await ana.says(f'/poll open "Shall we meet?" {typed}')
    assert heard.ok, heard.text
    (opened,) = await facts(world, "poll.opened")
    rules: Any = opened["rules"]
    assert rules["quorum"] == needed


async def test_anonymous_is_secret(world: World) -> None:
    ana, *_ = await three(world)
    heard = await ana.says('/poll "Shall we meet?" anonymous:yes')
    (opened,) = await facts(world, "poll.opened")
    assert (heard.ok, opened["visibility"]) == (True, "secret")


async def test_the_line_in_place_of_a_window_works_as_it_is_copied(world: World) -> None:
    ana, *_ = await three(world)
    shown = (await ana.says("/poll Which day? Monday, Tuesday")).text.splitlines()[-1]
    assert (await ana.says(shown)).ok, shown
    (opened,) = await facts(world, "poll.opened")
    assert (opened["question"], opened["options"]) == ("Which day?", ["Monday", "Tuesday"])


async def test_the_longest_lines_hold_up_nobody(world: World) -> None:
    """Each of them took up to two minutes, in which nobody else was answered."""
    (ana,) = await seated(world, ana=GOVERNMENT)
    for line in ('/poll "Adopt?" ', "/remind ", "/member away ", "/member add "):
        for word in ("a ", ", ", "friday ", "and "):
            async with asyncio.timeout(PATIENCE):
                await ana.says(line + word * ((LINE - len(line)) // len(word)))
