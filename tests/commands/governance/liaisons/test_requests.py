"""Liaison requests and subgroups, including protection from spam and the privacy of groups."""

from __future__ import annotations

from dataclasses import replace

from bot.addresses import WEB_PLATFORM, ChannelRef
from bot.errors import ErrorCode
from bot.models.interactions import Form, Reply, Request, RequestSource, SystemActor
from storage import audit
from tests.support.harness import Actor, World, text_of
from tests.support.scenarios.liaisons import ASK, BOARD, SPAM, TEAM, does, family


async def public(world: World, address: str, path: str, **given: str) -> str:
    """Return the text of a public page, or an empty string if it is not available."""
    request = Request("", SystemActor.PUBLIC, ChannelRef(WEB_PLATFORM, "", address), RequestSource.PAGE)
    reply = await world.sends(replace(request, path=path, given=given))
    return text_of(reply) if isinstance(reply, Reply) and reply.accepted else ""


async def kinds(world: World, group_id: int) -> list[tuple[str, bool]]:
    """List the kind of each liaison entry in a group's audit log, and whether its own member made it."""
    entries = await world.reads(lambda tx: list(audit.entries(tx, group_id)))
    return [(entry.kind, entry.by is not None) for entry in entries if entry.kind.startswith("request.")]


async def test_members_are_asked_and_their_result_goes_back(world: World) -> None:
    ana, ben, dan, eve = await family(world)
    assert (await ben.says(ASK)).why is ErrorCode.NOT_ALLOWED, "facilitators speak for a group"
    await does(ana, ASK)
    (message,) = (await world.passes(days=1)).told("dan")
    assert "Council asks: Propose rules for closed names" in message
    assert "[1] Ask members  [2] Answer  [3] More time  [4] Not us" in message
    assert (await eve.says('/request answer Q-1 "No"', TEAM)).why is ErrorCode.NOT_ALLOWED
    assert "does not wait for your group" in (await ana.says('/request answer Q-1 "Yes"')).text
    await dan.presses("Ask members")
    await does(dan, "/poll P-1 cancel sure:yes", TEAM)
    assert "Council asks" in (await dan.says("/me", TEAM)).text, "it waits again"
    await dan.presses("Ask members")
    assert "Wait for the result" in (await dan.says("/request consult Q-1", TEAM)).text
    for actor in (dan, eve):
        await does(actor, "/vote P-2 agree", TEAM)
    later = await world.passes(days=8)
    assert any("Drafting team answered by a call. Passed." in post for post in later.told("ana"))
    assert "answered by a call. Passed." in later.post(), "the members of the Council read it, too"
    await does(ana, '/request dispute Q-1 "It names no date"')
    await ana.presses("Ask a mediator")
    form = world.answer
    assert isinstance(form, Form)
    assert form.fields[0].value == "Mediate on Q-1: Propose rules for closed names"
    assert "Added: Mediate on Q-1" in (await ana.fills(form, text=form.fields[0].value, who="ben")).text
    assert "It names no date" in (await dan.says("/me", TEAM)).text
    await does(dan, '/request answer Q-1 "From 1 May"', TEAM)
    await does(ana, "/me")
    assert "Answer accepted" in (await ana.presses("Accept answer")).text
    assert "No request is open." in (await dan.says("/requests", TEAM)).text
    sender_entries, recipient_entries = await kinds(world, 1), await kinds(world, 2)
    assert [kind for kind, _ in sender_entries] == [kind for kind, _ in recipient_entries]
    assert (sender_entries[0], recipient_entries[0]) == (("request.asked", True), ("request.asked", False))
    assert "Request sent: Another group" in (await dan.says("/record show Q-1", TEAM)).text


async def test_a_result_that_cannot_go_back_is_told(world: World) -> None:
    ana, _, dan, eve = await family(world)
    await does(ana, ASK)
    await does(dan, "/request consult Q-1", TEAM)
    for actor in (dan, eve):
        await does(actor, "/vote P-1 agree", TEAM)
    await does(ana, '/request withdraw Q-1 "We have rules now"')
    assert "Council withdrew it. We have rules now" in (await dan.says("/me", TEAM)).text
    await world.passes(days=7, minutes=1)
    assert "the result did not go back" in (await dan.says("/me", TEAM)).text
    assert "Withdrawn." in (await ana.says("/request Q-1")).text


async def test_one_call_at_a_time_and_one_that_goes_on_is_told(world: World) -> None:
    ana, _, dan, _ = await family(world)
    for number in (1, 2):
        await does(ana, f'/action "Task {number}" who:"Drafting team"')
        assert "done at once" not in str((await does(dan, f"/request consult Q-{number}", TEAM)).posts)
    await does(dan, "/poll P-1 cancel sure:yes", TEAM)
    assert (await dan.presses("Undo")).ok, "the other call is about another request"
    assert "Members are asked." in (await ana.says("/request Q-1")).text
    await does(dan, '/request answer Q-1 "No"', TEAM)
    await does(ana, '/request dispute Q-1 "Why not?"')
    assert "Wait for the result" in (await dan.says("/request consult Q-1", TEAM)).text


async def test_nobody_waits_for_a_closed_group_or_works_for_one(world: World) -> None:
    ana, ben, dan, eve = await family(world)
    for line in (ASK, '/action "Count" who:"Drafting team"', '/action "Host" who:anybody'):
        await does(ana, line)
    await does(eve, "/request take Q-3", TEAM)
    for line in ('/request answer Q-2 "Five"', '/action "Wait" who:Council', '/action "Lend" who:anybody'):
        await does(dan, line, TEAM)
    await does(dan, "/group close sure:yes", TEAM)
    inbox = (await ana.says("/me")).text
    for expected in ("gave it back", "withdrew it"):
        assert f"Drafting team {expected}. That group is closed." in inbox
    assert "2 open. For anybody: 1. Answered: 1." in (await ana.says("/requests")).text
    assert "That group is closed." in (await ana.says('/request dispute Q-2 "Six"')).text
    assert not (await ben.says("/request take Q-5")).ok
    await does(ben, "/request take Q-3")


async def test_one_answer_opens_no_door_for_a_flood(world: World) -> None:
    ana, zoe = world.people("ana", "zoe")
    await does(ana, '/group create "Board"')
    await does(ana, "/group set public:yes")
    await does(zoe, '/group create "Shop"', SPAM)
    await world.passes(hours=49)
    await does(zoe, "/group set part_of:Board", SPAM)
    assert "You can ask Board again" in (await zoe.says('/group set until:"30 june"', SPAM)).text
    await does(zoe, '/request ask "Hello" who:Board', SPAM)
    await does(ana, '/request answer Q-1 "Hello"')
    for number in (2, 3, 4):
        await does(zoe, f'/request ask "Buy {number}" who:Board', SPAM)
        await does(zoe, f"/request withdraw Q-{number}", SPAM)
    assert "You can ask Board again" in (await zoe.says('/request ask "Buy" who:Board', SPAM)).text
    await world.passes(days=7)
    for number in (5, 6):
        await does(zoe, f'/request ask "Buy {number}" who:Board', SPAM)
        await does(ana, f'/request due Q-{number} "30 june"')
    await does(ana, "/request decline Q-5")
    assert "You can ask Board again" in (await zoe.says('/request ask "Buy" who:Board', SPAM)).text


async def test_advice_is_answered_and_other_requests_can_be_given_back(world: World) -> None:
    ana, _, dan, _ = await family(world)
    await does(dan, '/action "Wait for the study" who:council', TEAM)
    await does(ana, '/family end "Drafting team"')
    assert "Answer it, even if the answer is no." in (await ana.says("/request decline Q-1")).text
    await does(ana, ASK)
    await does(dan, "/me", TEAM)
    assert "Given back" in (await dan.presses("Not us")).text
    assert "You can ask Drafting team again from" in (await ana.says(ASK)).text, "they are strangers now"
    assert "Waiting. From: Council." in (await dan.presses("Undo")).text
    await does(dan, '/request answer Q-2 "No"', TEAM)
    await does(ana, "/request accept Q-2")
    assert "It has changed since" in (await dan.presses("Undo")).text


async def test_undo_restores_a_request_after_each_kind_of_step(world: World) -> None:
    ana, ben, dan, _ = await family(world)

    async def check_undo(actor: Actor, line: str, channel: str = "#main") -> None:
        before = (await does(ben, "/request Q-1")).text
        await does(actor, line, channel)
        assert (await does(ben, "/request Q-1")).text != before, line
        assert (await actor.presses("Undo")).text.startswith("Undone"), line
        assert (await does(ben, "/request Q-1")).text == before, line

    await does(ana, '/action "Host the meeting" who:anybody')
    await check_undo(dan, "/request take Q-1", TEAM)
    await does(dan, "/request take Q-1", TEAM)
    await check_undo(dan, '/request due Q-1 "30 june"', TEAM)
    await check_undo(dan, '/request answer Q-1 "Room 4"', TEAM)
    await does(dan, '/request answer Q-1 "Room 4"', TEAM)
    await check_undo(ana, '/request dispute Q-1 "Too small"')


async def test_undo_takes_a_referred_request_back(world: World) -> None:
    ana, ben, dan, _ = await family(world)
    gil = world.person("gil")
    await does(gil, '/group create "Board"', BOARD)
    await does(ana, "/group set public:yes")
    await world.passes(hours=49)
    await does(gil, '/request ask "Name your rules" who:Council', BOARD)
    before = (await does(ben, "/request Q-1")).text
    await does(ana, '/request pass Q-1 "Drafting team"')
    assert "Name your rules" in (await does(dan, "/request Q-1", TEAM)).text
    assert (await ana.presses("Undo")).text.startswith("Undone")
    assert (await does(ben, "/request Q-1")).text == before
    assert not (await dan.says("/request Q-1", TEAM)).ok


async def test_late_ones_stand_first_and_the_sixth_is_refused(world: World) -> None:
    ana, _, dan, _ = await family(world)
    for number, due in enumerate(("30 june", "3 december", "30 may", "30 april", "30 march"), 1):
        await does(ana, f'/action "Task {number}" who:"Drafting team" due:"{due}"')
    assert "5 of your requests wait at Drafting team" in (await ana.says(ASK)).text
    assert "only give more time" in (await ana.says("/request due Q-1 tomorrow")).text
    later = await world.passes(days=4)
    assert any("The answer was due" in text for text in later.told("dan"))
    assert any("Task 2" in text and "Late since" in text for text in later.told("ana"))
    listed = (await dan.says("/requests", TEAM)).text
    assert "5 open. Late: 1. Waiting: 5.\nQ-2 Task 2" in listed
    assert "Received." in (await does(dan, '/request due Q-2 "20 december"', TEAM)).text
    await does(ana, ASK)


async def test_a_request_for_anybody_is_seen_by_the_family_and_taken_once(world: World) -> None:
    ana, ben, _, eve = await family(world)
    await does(world.person("zoe"), '/group create "Strangers"', SPAM)
    response = await does(ana, '/action "Host the next meeting" who:anybody due:friday')
    assert {post.channel for post in response.step.posts if "I do it" in post.text} == {"#main", TEAM}
    assert "Drafting team does it." in (await eve.presses("I do it")).post()
    assert "Nobody is looked for now." in (await ben.says("/request take Q-1")).text
    assert "I do it" in (await does(eve, "/request decline Q-1", TEAM)).post(), "it is offered again"
    await does(ben, "/request take Q-1")
    await does(ben, '/request answer Q-1 "Room 4 is ours"')
    assert "Room 4" not in (await eve.says("/request Q-1", TEAM)).text, "it is not their business any more"
    await does(ana, '/action "Lend us a projector" who:anybody due:friday')
    assert any("Nobody took it in time." in text for text in (await world.passes(days=7)).told("ana"))


async def test_only_the_larger_group_changes_a_mandate(world: World) -> None:
    ana, _, dan, _ = await family(world)
    for line in ('/group set until:"30 july"', '/family extend Council until:"30 july" reason:"We need it"'):
        assert (await dan.says(line, TEAM)).why is ErrorCode.NOT_ALLOWED
    assert "one of its own parts" in (await ana.says('/group set part_of:"Drafting team"')).text
    assert (
        await ana.says('/family extend "Drafting team" until:"3 december"')
    ).why is ErrorCode.INCOMPLETE, "why?"
    await does(ana, '/family extend "Drafting team" until:"3 december" reason:"The report is out"')
    later = await world.passes(days=4)
    assert any("The mandate ended Thu 3 Dec. Reason: The report is out" in text for text in later.told("dan"))
    assert "The mandate of Drafting team ended" in (await ana.says(ASK)).text
    assert "The mandate of Drafting team ended" in (await dan.says('/action "More" who:Council', TEAM)).text
    await does(ana, "/me")
    await ana.presses("Extend mandate")
    assert isinstance(form := world.answer, Form)
    assert (await ana.fills(form, until="30 june", reason="New comments")).ok
    await does(ana, ASK)
    await does(ana, "/family")
    assert "is not part of Council" in (await ana.presses("End link")).text
    assert "is part of Council" in (await ana.presses("Undo")).text


async def test_undo_restores_the_end_of_a_mandate_and_its_reason(world: World) -> None:
    ana, *_ = await family(world)
    await does(ana, '/family extend "Drafting team" until:"30 july" reason:"New comments"')
    before = (await ana.says("/family")).text
    assert "New comments" in before
    await does(ana, '/family extend "Drafting team" until:"30 august" reason:"More comments"')
    assert (await ana.says("/family")).text != before
    assert (await ana.says("/undo")).ok
    assert (await ana.says("/family")).text == before


async def test_a_group_agrees_only_to_the_mandate_that_it_has_read(world: World) -> None:
    ana, dan = world.people("ana", "dan")
    await does(ana, '/group create "Council"')
    await does(ana, "/member add @dan")
    await does(dan, '/group create "Team"', TEAM)
    await does(dan, '/group set part_of:Council until:"30 june"', TEAM)
    assert (await dan.says("/family agree Council", TEAM)).why is ErrorCode.NOT_ALLOWED
    assert (await dan.says("/family agree Team")).why is ErrorCode.NOT_ALLOWED
    assert not (await ana.says('/action "Draft" who:Team')).ok, "it is no family yet"
    await does(ana, "/me")
    await does(dan, '/group set until:"30 june 2031"', TEAM)
    assert "The date has changed." in (await ana.presses("Agree")).text


async def test_a_private_group_is_like_one_that_is_not_there(world: World) -> None:
    await family(world)
    zoe = world.person("zoe")
    await does(zoe, '/group create "Strangers"', SPAM)
    for line in ('/action "Buy" who:{}', '/request ask "Buy" who:{}', "/group set part_of:{}"):
        private, missing = [await zoe.says(line.format(name), SPAM) for name in ("Council", "Cauncel")]
        assert not private.ok
        assert private.text.replace("Council", "Cauncel") == missing.text
    assert await zoe.wonders("request ask", "who", "", SPAM) == ["anybody"]


async def test_strangers_knock_once_and_stand_on_no_page(world: World) -> None:
    ana = world.person("ana")
    await does(ana, '/group create "Board"')
    await does(ana, "/group set public:yes")
    strangers = [(world.person(f"zoe{number}"), f"#spam{number}") for number in range(6)]
    for actor, channel in strangers:
        await does(actor, f"/group create {'Ben' if channel == '#spam0' else actor.name}", channel)
        await does(actor, "/group set public:yes", channel)
    await world.passes(hours=49)
    assert (await ana.says('/action "Read the secret file" who:Ben')).why is ErrorCode.INCOMPLETE, (
        "is that a group?"
    )
    line = '/request ask "Buy at https://spam.example" who:Board'
    for actor, channel in strangers[:5]:
        assert "spam.example" not in str((await does(actor, line, channel)).told("ana"))
    assert "Many new groups have asked Board" in (await strangers[5][0].says(line, "#spam5")).text
    zoe = strangers[0][0]
    assert "has not taken up your last request" in (await zoe.says(line, "#spam0")).text
    await does(zoe, "/request withdraw Q-1", "#spam0")
    assert "You can ask Board again from" in (await zoe.says(line, "#spam0")).text
    assert "spam.example" not in str(world.card("Board")) + await public(world, "board", "request list")
    assert not await public(world, "board", "request show", request="Q-2")
    inbox = (await ana.says("/me")).text
    assert "zoe1 ⟦name chosen by the group⟧ asks" in inbox
    assert "https://spam" not in inbox
    await does(ana, '/request due Q-2 "30 june"')
    assert "From: zoe1. To: Board." in await public(world, "board", "request list")


async def test_nothing_private_gets_onto_a_public_page(world: World) -> None:
    ana, _, dan, _ = await family(world)
    gil = world.person("gil")
    await does(gil, '/group create "Board"', BOARD)
    await does(gil, "/group set public:yes", BOARD)
    await does(ana, "/group set public:yes")
    await does(ana, '/action "Early words" who:"Drafting team"')
    await world.passes(hours=49)
    await does(dan, '/action "Secret advice" who:Council', TEAM)
    await does(gil, '/request ask "Name your rules" who:Council', BOARD)
    await does(ana, '/request pass Q-3 "Drafting team"')
    await does(dan, '/request answer Q-3 "Secret rules"', TEAM)
    await does(ana, '/family extend "Drafting team" until:"30 july" reason:"Secret reason"')
    assert "Write the proposal in your own words" in (await ana.says("/request consult Q-2")).text
    await does(ana, '/request consult Q-2 "Follow the advice"')
    pages = [
        await public(world, address, path, **values)
        for address in ("council", "board")
        for path, values in (
            ("group show", {}),
            ("request list", {}),
            ("request list", {"closed": "yes"}),
            ("poll list", {}),
            ("action list", {}),
            ("record verify", {}),
            *(("request show", {"request": f"Q-{n}"}) for n in (1, 2, 3)),
        )
    ]
    request = Request("", SystemActor.PUBLIC, ChannelRef(WEB_PLATFORM, "", "council"), RequestSource.PAGE)
    file = await world.sends(replace(request, path="record verify", given={"file": "yes"}))
    assert isinstance(file, Reply)
    assert file.file is not None
    everything = "\n".join((*pages, file.file.text))
    assert "Answered. From: Board. To: Another group." in everything
    assert [word for word in ("Secret", "Early", "Drafting") if word in everything] == []
    members = (await gil.says("/request Q-1", BOARD)).text
    assert "Another group answered. Secret rules" in members, "the Board gets its answer, but not the name"


async def test_the_advice_of_governments_to_the_board_of_icann(world: World) -> None:
    """March 2024: 7 received, 12 under consideration, 16 in progress and 3 answered. ICANN lists 38 as open."""
    world.stage.looks = False
    gac, board = world.people("ana", "gil")
    await does(gac, '/group create "Governments"')
    await does(board, '/group create "Board"', BOARD)
    await does(board, "/join government", BOARD)
    await does(gac, "/group set public:yes")
    await does(board, "/group set public:yes", BOARD)
    await world.passes(hours=49)
    phases = (
        *['due Q-{} "30 june"'] * 7,
        *["consult Q-{}"] * 12,
        *['answer Q-{} "We follow it" interim:yes'] * 16,
        *['answer Q-{} "It is carried out"'] * 3,
    )
    for number, phase in enumerate(phases, 1):
        await does(gac, f'/request ask "Advice {number}" who:Board')
        await does(board, f"/request {phase.format(number)}", BOARD)
    for address in ("governments", "board"):
        for path in ("group show", "request list"):
            page = " ".join((await public(world, address, path)).split())
            assert "38 open. Received: 7. Members are asked: 12. Under way: 16. Answered: 3." in page
