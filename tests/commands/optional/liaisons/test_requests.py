"""Liaison requests and subgroups, including protection from spam and the privacy of groups."""

from dataclasses import replace

import pytest

from adapters.web.services.pages import PublicPages
from bot.addresses import WEB_PLATFORM, ChannelRef
from bot.contracts.interactions import Form, Reply, Request, RequestSource, SystemActor
from bot.errors import ErrorCode
from storage import audit_queries
from tests.support.harness import Actor, World, format_response
from tests.support.scenarios.liaisons import BOARD, LIAISON_REQUEST_LINE, SPAM, TEAM, approve_subgroup
from tests.support.web.site import fetch_public_page


async def read_public_page(world: World, address: str, path: str, **arguments: str) -> str:
    """Return the text of a public page, or an empty string if it is not available."""
    request = Request("", SystemActor.PUBLIC, ChannelRef(WEB_PLATFORM, "", address), RequestSource.PAGE)
    reply = await world.dispatch(replace(request, path=path, arguments=arguments))
    return format_response(reply) if isinstance(reply, Reply) and reply.is_successful else ""


async def list_liaison_entries(world: World, group_id: int) -> list[tuple[str, bool]]:
    """List the kind of each liaison entry in a group's audit log, and whether its own member made it."""
    entries = await world.read_db(lambda tx: list(audit_queries.iter_entries(tx, group_id)))
    return [(entry.kind, entry.actor_number is not None) for entry in entries if entry.kind.startswith("liaison.")]


async def test_response_cites_a_poll_and_can_be_disputed(world: World) -> None:
    ana, ben, dan, eve = await approve_subgroup(world)
    assert (await ben.send(LIAISON_REQUEST_LINE, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED, (
        "facilitators speak for a group"
    )
    await ana.send(LIAISON_REQUEST_LINE)
    (message,) = (await world.advance(days=1)).list_dms("dan")
    assert "Liaison request from Council." in message
    assert "[1] Respond  [2] Decline request  [3] Refer request" in message
    assert (await eve.send('/liaison respond Q-1 "No"', TEAM, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (
        "is not awaiting a response from your group"
        in (await ana.send('/liaison respond Q-1 "Yes"', expect="refusal")).text
    )
    await dan.send('/call "Allow closed names"', TEAM)
    response = '/liaison respond Q-1 "We agree" poll:P-1'
    assert "only cite a poll that has closed" in (await dan.send(response, TEAM, expect="refusal")).text
    for actor in (dan, eve):
        await actor.send("/vote P-1 agree", TEAM)
    await world.advance(days=8)
    cited = "Drafting team responded. We agree. Poll: “Allow closed names” Passed without objection."
    assert cited in (await dan.send(response, TEAM)).get_post(), "the Council's members read it"
    assert any("We agree. Poll: “Allow closed names”" in post for post in (await world.advance(days=2)).list_dms("ana"))
    await ana.send('/liaison dispute Q-1 "It names no date"')
    assert "It names no date" in (await dan.send("/inbox", TEAM)).text
    await dan.send('/liaison respond Q-1 "From 1 May"', TEAM)
    await ana.send("/inbox")
    assert "Completed" in (await ana.click("Accept response")).text
    assert "There are no open liaison requests." in (await dan.send("/liaison list", TEAM)).text
    sender_entries, recipient_entries = (
        await list_liaison_entries(world, 1),
        await list_liaison_entries(world, 2),
    )
    assert [kind for kind, _ in sender_entries] == [kind for kind, _ in recipient_entries]
    assert (sender_entries[0], recipient_entries[0]) == (("liaison.sent", True), ("liaison.sent", False))
    assert "Liaison request sent: Another group" in (await dan.send("/audit show Q-1", TEAM)).text


async def test_interim_response_can_change_the_due_date(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await ana.send(LIAISON_REQUEST_LINE)
    line = '/liaison respond Q-1 "We need the study first" due:"30 july"'
    await ana.send(line, expect="refusal")
    await dan.send(line, TEAM)
    shown = (await ana.send("/liaison Q-1")).text
    assert "In progress. From: Council. To: Drafting team. Response due by Fri 30 Jul" in shown
    assert "sent an interim response" in shown
    await ana.send('/liaison withdraw Q-1 "We have rules now"')
    assert "We have rules now" in (await dan.send("/inbox", TEAM)).text


async def test_closing_a_group_returns_or_withdraws_its_requests(world: World) -> None:
    ana, ben, dan, eve = await approve_subgroup(world)
    for line in (LIAISON_REQUEST_LINE, '/liaison send "Count" who:"Drafting team"', '/liaison send "Host" who:anybody'):
        await ana.send(line)
    await eve.send("/liaison claim Q-3", TEAM)
    for line in (
        '/liaison respond "Count" "Five"',
        '/liaison send "Wait" who:Council',
        '/liaison send "Lend" who:anybody',
    ):
        await dan.send(line, TEAM)
    await dan.send("/group close confirmed:yes", TEAM)
    inbox = (await ana.send("/inbox")).text
    for expected in ("declined the request", "withdrew the request"):
        assert f"Drafting team {expected}." in inbox
    assert "The group has been closed." in inbox
    assert "2 open requests. Unclaimed: 1. Response sent: 1." in (await ana.send("/liaison list")).text
    assert "The group has been closed." in (await ana.send('/liaison dispute Q-2 "Six"', expect="refusal")).text
    await ben.send("/liaison claim Q-5", expect="refusal")
    await ben.send("/liaison claim Q-3")


async def test_one_response_does_not_lift_the_limit_on_unrelated_groups(world: World) -> None:
    ana, zoe = world.get_actors("ana", "zoe")
    await ana.send('/group create "Board"')
    await ana.send("/group settings public:yes")
    await zoe.send('/group create "Shop"', SPAM)
    await world.advance(hours=49)
    await zoe.send("/subgroup apply Board", SPAM)
    assert (
        "You can send another request to Board"
        in (await zoe.send('/subgroup apply Board until:"30 june"', SPAM, expect="refusal")).text
    )
    await zoe.send('/liaison send "Hello" who:Board', SPAM)
    await ana.send('/liaison respond Q-1 "Hello"')
    for number in (2, 3, 4):
        await zoe.send(f'/liaison send "Buy {number}" who:Board', SPAM)
        await zoe.send(f"/liaison withdraw Q-{number}", SPAM)
    assert (
        "You can send another request to Board"
        in (await zoe.send('/liaison send "Buy" who:Board', SPAM, expect="refusal")).text
    )
    await world.advance(days=7)
    for number in (5, 6):
        await zoe.send(f'/liaison send "Buy {number}" who:Board', SPAM)
        await ana.send(f'/liaison respond Q-{number} "Noted" due:"30 june"')
    await ana.send("/liaison decline Q-5")
    assert (
        "You can send another request to Board"
        in (await zoe.send('/liaison send "Buy" who:Board', SPAM, expect="refusal")).text
    )


async def test_subgroup_advice_needs_a_response_but_other_requests_can_be_declined(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    await dan.send('/liaison send "Wait for the study" who:council', TEAM)
    await ana.send('/subgroup remove "Drafting team"')
    assert (
        "Send a response, even if the answer is no." in (await ana.send("/liaison decline Q-1", expect="refusal")).text
    )
    await ana.send(LIAISON_REQUEST_LINE)
    await dan.send("/inbox", TEAM)
    await dan.click("Read and respond")
    await dan.click("Decline request")
    assert (
        "You can send another request to Drafting team from"
        in (await ana.send(LIAISON_REQUEST_LINE, expect="refusal")).text
    ), "they are strangers now"
    assert "Pending" in (await dan.click("Undo")).text
    await dan.send('/liaison respond Q-2 "No"', TEAM)
    await ana.send("/liaison accept Q-2")
    assert (
        "Undoing this action would overwrite a change that was made afterwards"
        in (await dan.click("Undo", expect="refusal")).text
    )


async def test_undo_restores_a_request_after_each_kind_of_event(world: World) -> None:
    ana, ben, dan, _ = await approve_subgroup(world)

    async def check_undo(actor: Actor, line: str, channel: str = "#main") -> None:
        before = (await ben.send("/liaison Q-1")).text
        await actor.send(line, channel)
        assert (await ben.send("/liaison Q-1")).text != before, line
        assert (await actor.click("Undo")).text.startswith("Undone"), line
        assert (await ben.send("/liaison Q-1")).text == before, line

    await ana.send('/liaison send "Host the meeting" who:anybody')
    await check_undo(dan, "/liaison claim Q-1", TEAM)
    await dan.send("/liaison claim Q-1", TEAM)
    await check_undo(dan, '/liaison respond Q-1 "Noted" due:"30 june"', TEAM)
    await check_undo(dan, '/liaison respond Q-1 "Room 4"', TEAM)
    await dan.send('/liaison respond Q-1 "Room 4"', TEAM)
    await check_undo(ana, '/liaison dispute Q-1 "Too small"')


async def test_undo_takes_a_referred_request_back(world: World) -> None:
    ana, ben, dan, _ = await approve_subgroup(world)
    gil = world.get_actor("gil")
    await gil.send('/group create "Board"', BOARD)
    await ana.send("/group settings public:yes")
    await world.advance(hours=49)
    await gil.send('/liaison send "Name your rules" who:Council', BOARD)
    before = (await ben.send("/liaison Q-1")).text
    await ana.send('/liaison refer Q-1 "Drafting team"')
    assert "Name your rules" in (await dan.send("/liaison Q-1", TEAM)).text
    assert (await ana.click("Undo")).text.startswith("Undone")
    assert (await ben.send("/liaison Q-1")).text == before
    await dan.send("/liaison Q-1", TEAM, expect="refusal")


async def test_overdue_requests_are_listed_first_and_a_sixth_is_rejected(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    for number, due in enumerate(("30 june", "3 december", "30 may", "30 april", "30 march"), 1):
        await ana.send(f'/liaison send "Task {number}" who:"Drafting team" due:"{due}"')
    assert (
        "Your group already has 5 requests pending with Drafting team"
        in (await ana.send(LIAISON_REQUEST_LINE, expect="refusal")).text
    )
    later = await world.advance(days=4)
    assert any("Overdue: Task 2" in text for text in later.list_dms("dan"))
    assert any("Overdue: Task 2" in text for text in later.list_dms("ana"))
    listed = (await dan.send("/liaison list", TEAM)).text
    assert "5 open requests. Overdue: 1. Pending: 5.\nQ-2 Task 2" in listed
    await dan.send('/liaison respond Q-2 "Noted" due:"20 december"', TEAM)
    await ana.send(LIAISON_REQUEST_LINE)


@pytest.mark.postgres
async def test_open_request_is_offered_to_related_groups_and_claimed_once(world: World) -> None:
    ana, ben, _, eve = await approve_subgroup(world)
    await world.get_actor("zoe").send('/group create "Strangers"', SPAM)
    response = await ana.send('/liaison send "Host the next meeting" who:anybody due:friday')
    assert {post.channel_name for post in response.step.posts if "Claim request" in post.text} == {
        "#main",
        TEAM,
    }
    posts = (await eve.click("Claim request")).step.posts
    assert any("Drafting team claimed the request." in post.text for post in posts if post.channel_name == "#main")
    assert (
        "This liaison request is no longer on offer, so your group cannot claim it."
        in (await ben.send("/liaison claim Q-1", expect="refusal")).text
    )
    posts = (await eve.send("/liaison decline Q-1", TEAM)).step.posts
    assert any("Claim request" in post.text for post in posts if post.channel_name == "#main"), "it is offered again"
    await ben.send("/liaison claim Q-1")
    await ben.send('/liaison respond Q-1 "Room 4 is ours"')
    assert "Room 4" not in (await eve.send("/liaison Q-1", TEAM)).text, "it is not their business any more"
    await ana.send('/liaison send "Lend us a projector" who:anybody due:friday')
    assert any(
        "The request expired because no group took it on." in text
        for text in (await world.advance(days=7)).list_dms("ana")
    )


async def test_only_the_parent_group_can_change_a_mandate(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    for line in (
        '/subgroup apply Council until:"30 july"',
        '/subgroup extend Council until:"30 july" reason:"We need it"',
    ):
        assert (await dan.send(line, TEAM, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "one of its own subgroups" in (await ana.send('/subgroup apply "Drafting team"', expect="refusal")).text
    assert (
        await ana.send('/subgroup extend "Drafting team" until:"3 december"', expect="prompt")
    ).error_code is ErrorCode.INCOMPLETE, "why?"
    await ana.send('/subgroup extend "Drafting team" until:"3 december" reason:"The report is out"')
    later = await world.advance(days=4)
    assert any("The mandate ended on Thu 3 Dec. Reason: The report is out" in text for text in later.list_dms("dan"))
    assert "The mandate of Drafting team ended" in (await ana.send(LIAISON_REQUEST_LINE, expect="refusal")).text
    assert (
        "The mandate of Drafting team ended"
        in (await dan.send('/liaison send "More" who:Council', TEAM, expect="refusal")).text
    )
    await ana.send("/inbox")
    await ana.click("Extend mandate", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    await ana.submit_form(form, until="30 june", reason="New comments")
    await ana.send(LIAISON_REQUEST_LINE)
    await ana.send("/subgroup list")
    assert "is not a subgroup of Council" in (await ana.click("Unlink groups")).text
    assert "is a subgroup of Council" in (await ana.click("Undo")).text


async def test_undo_restores_the_end_of_a_mandate_and_its_reason(world: World) -> None:
    ana, *_ = await approve_subgroup(world)
    await ana.send('/subgroup extend "Drafting team" until:"30 july" reason:"New comments"')
    before = (await ana.send("/subgroup list")).text
    assert "New comments" in before
    await ana.send('/subgroup extend "Drafting team" until:"30 august" reason:"More comments"')
    assert (await ana.send("/subgroup list")).text != before
    await ana.send("/undo confirmed:yes")
    assert (await ana.send("/subgroup list")).text == before


async def test_parent_group_approves_only_the_mandate_it_has_seen(world: World) -> None:
    ana, dan = world.get_actors("ana", "dan")
    await ana.send('/group create "Council"')
    await ana.send("/member add @dan")
    await dan.send('/group create "Team"', TEAM)
    await dan.send('/subgroup apply Council until:"30 june"', TEAM)
    assert (await dan.send("/subgroup approve Council", TEAM, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert (await dan.send("/subgroup approve Team", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ana.send('/liaison send "Draft" who:Team', expect="refusal")  # It is no family yet.
    await ana.send("/inbox")
    await dan.send('/subgroup apply Council until:"30 june 2031"', TEAM)
    assert "The proposed end date has changed." in (await ana.click("Approve", expect="refusal")).text


async def test_private_group_is_indistinguishable_from_a_missing_one(world: World) -> None:
    await approve_subgroup(world)
    zoe = world.get_actor("zoe")
    await zoe.send('/group create "Strangers"', SPAM)
    for line in ('/liaison send "Buy" who:{}', "/subgroup apply {}"):
        private, missing = [
            await zoe.send(line.format(name), SPAM, expect="refusal") for name in ("Council", "Cauncel")
        ]
        assert private.text.replace("Council", "Cauncel") == missing.text
    assert await zoe.autocomplete("liaison send", "who", "", SPAM) == ["anybody"]


async def test_unsolicited_requests_are_limited_and_not_published(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Board"')
    await ana.send("/group settings public:yes")
    strangers = [(world.get_actor(f"zoe{number}"), f"#spam{number}") for number in range(6)]
    for actor, channel in strangers:
        await actor.send(f"/group create {'Ben' if channel == '#spam0' else actor.name}", channel)
        await actor.send("/group settings public:yes", channel)
    await world.advance(hours=49)
    refusal = await ana.send('/action add "Read the secret file" who:Ben', expect="refusal")
    assert refusal.error_code is ErrorCode.NOT_FOUND, "an action item never goes to another group"
    line = '/liaison send "Buy at https://spam.example" who:Board'
    for actor, channel in strangers[:5]:
        assert "spam.example" not in str((await actor.send(line, channel)).list_dms("ana"))
    assert (
        "Board has reached its weekly limit for requests from groups that are not linked to it"
        in (await strangers[5][0].send(line, "#spam5", expect="refusal")).text
    )
    zoe = strangers[0][0]
    assert (
        "has not yet acted on your previous liaison request" in (await zoe.send(line, "#spam0", expect="refusal")).text
    )
    await zoe.send("/liaison withdraw Q-1", "#spam0")
    assert "You can send another request to Board from" in (await zoe.send(line, "#spam0", expect="refusal")).text
    assert "spam.example" not in str(world.get_message("Board")) + await read_public_page(
        world, "board", "liaison list"
    )
    assert not await read_public_page(world, "board", "liaison show", request="Q-2")
    inbox = (await ana.send("/inbox")).text
    assert "Liaison request from zoe1 ⟦unverified name⟧" in inbox
    assert "https://spam" not in inbox
    await ana.send('/liaison respond Q-2 "Noted" due:"30 june"')
    assert "From: zoe1. To: Board." in await read_public_page(world, "board", "liaison list")


async def test_public_pages_reveal_nothing_about_private_groups(world: World) -> None:
    ana, _, dan, _ = await approve_subgroup(world)
    gil = world.get_actor("gil")
    await gil.send('/group create "Board"', BOARD)
    await gil.send("/group settings public:yes", BOARD)
    await ana.send("/group settings public:yes")
    await ana.send('/liaison send "Early words" who:"Drafting team"')
    await world.advance(hours=49)
    await dan.send('/liaison send "Secret advice" who:Council', TEAM)
    await gil.send('/liaison send "Name your rules" who:Council', BOARD)
    await ana.send('/liaison refer Q-3 "Drafting team"')
    await dan.send('/liaison respond Q-3 "Secret rules"', TEAM)
    await ana.send('/subgroup extend "Drafting team" until:"30 july" reason:"Secret reason"')
    pages = [
        await read_public_page(world, address, path, **values)
        for address in ("council", "board")
        for path, values in (
            ("group show", {}),
            ("liaison list", {}),
            ("liaison list", {"closed": "yes"}),
            ("poll list", {}),
            ("action list", {}),
            ("audit verify", {}),
            *(("liaison show", {"request": f"Q-{n}"}) for n in (1, 2, 3)),
        )
    ]
    request = Request("", SystemActor.PUBLIC, ChannelRef(WEB_PLATFORM, "", "council"), RequestSource.PAGE)
    file = await world.dispatch(replace(request, path="audit verify", arguments={"file": "yes"}))
    assert isinstance(file, Reply)
    assert file.attachment is not None
    everything = "\n".join((*pages, file.attachment.text))
    assert "Response sent. From: Board. To: Another group." in everything
    assert [word for word in ("Secret", "Early", "Drafting") if word in everything] == []
    members = (await gil.send("/liaison Q-1", BOARD)).text
    assert "Another group responded. Secret rules" in members, "the Board gets its answer, but not the name"


@pytest.mark.slow
async def test_icann_government_advice_statistics_are_reproduced(world: World) -> None:
    """March 2024: 7 received, 12 under consideration, 16 in progress and 3 answered. ICANN lists 38 as open."""
    world.simulation.checks_limits = False
    gac, board = world.get_actors("ana", "gil")
    await gac.send('/group create "Governments"')
    await board.send('/group create "Board"', BOARD)
    await board.send("/join government", BOARD)
    await gac.send("/group settings public:yes")
    await board.send("/group settings public:yes", BOARD)
    await world.advance(hours=49)
    phases = (
        *['liaison respond Q-{} "Noted" due:"30 june"'] * 7,
        *['liaison respond Q-{} "We are considering it" interim:yes'] * 12,
        *['liaison respond Q-{} "We follow it" interim:yes'] * 16,
        *['liaison respond Q-{} "It is carried out"'] * 3,
    )
    for number, phase in enumerate(phases, 1):
        await gac.send(f'/liaison send "Advice {number}" who:Board')
        await board.send(f"/{phase.format(number)}", BOARD)
    totals = "In progress: 35. Response sent: 3."
    pages = PublicPages(world.app.engine, "https://forum.example.org")
    for address in ("governments", "board"):
        listed = " ".join((await read_public_page(world, address, "liaison list")).split())
        assert f"38 open requests. {totals}" in listed
        overview = (await fetch_public_page(pages, f"/{address}")).visible_text
        assert "38 open requests." in overview
        assert totals in overview


@pytest.mark.parametrize(
    ("chosen", "typed", "kind"),
    [("anybody", "", "offered"), ("Drafting team", "", "sent"), ("", "Drafting team", "sent")],
)
async def test_recipient_is_chosen_from_a_menu_or_named(world: World, chosen: str, typed: str, kind: str) -> None:
    ana, *_ = await approve_subgroup(world)
    form = await ana.open_form("/liaison send")
    assert [choice.value for field in form.fields for choice in field.choices][:2] == ["Drafting team", "anybody"]
    await ana.submit_form(form, **{"text": "Who can host?", "who known": chosen, "who": typed})
    assert await list_liaison_entries(world, 1) == [(f"liaison.{kind}", True)]
