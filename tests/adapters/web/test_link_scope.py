"""A coordinator's notification is forwarded to somebody who forges requests with it."""

import pytest

from bot.framework.payloads import decode_payload, encode_payload
from tests.support.harness import World
from tests.support.scenarios.emailed_links import add_coordinator_without_chat, forge_click, post_from, wait_for_link
from tests.support.scenarios.web_sessions import NEEDS_SESSION, submit_command
from tests.support.web.site import Site, WebClient, WebPage

REVIEWED_PERMISSIONS = """\
action decline: action (no receipt)
action done: action note (no receipt)
action edit: action due extend (button) (no receipt)
action remind: action (button) (no receipt)
action reopen: action (no receipt)
action show: action
answer add: poll text hash
appeal decide: decision disposition text (button)
comment list: poll page
comment reply: objection text
decision accept: decision (button)
decision appeal: decision reason (button)
decision determine: poll designation rationale effect (button)
decision respond: decision text designation effect (button)
decision show: decision
digest unsubscribe: - (button) (no receipt)
election nominate: poll statement
election withdraw: poll (button)
email reply: poll choice text kind hash (button)
liaison accept: request
liaison claim: request text
liaison decline: request reason
liaison dispute: request reason
liaison respond: request text interim due
liaison show: request
meeting confirm: meeting (button) (no receipt)
meeting rsvp: meeting answer (no receipt)
meeting show: meeting section
member accept: -
member approve: who decline stakeholder same_person (button)
member decline: - (no receipt)
member join: - stakeholder
minutes show: meeting
objection maintain: objection
objection raise: poll text resolve kind opinion organisation
objection resolve: objection vote hash
objection respond: objection text resolution
objection show: objection
objection support: objection wording
poll absent: poll
poll show: poll section page
poll vote: poll choice reason hash position
privacy keep: - (button)
reminder dismiss: reminder (no receipt)
reminder done: reminder sent (no receipt)
reminder mute: reminder (no receipt)
reminder snooze: reminder until (no receipt)
rotation accept: turn (no receipt)
rotation decline: turn reason (no receipt)
rotation show: rotation section
rotation swap: turn who (button) (no receipt)
"""
"""Each command with its item and other parameters. Whoever is forwarded an email can run it, so add one with care."""


def get_values(page: WebPage, label: str) -> dict[str, str]:
    return decode_payload(page.get_submission(label)[1]["press"])[1]


def is_refused(page: WebPage) -> bool:
    """Return whether a page asks to sign in, and shows nothing of other items or groups."""
    return page.status == 403 and NEEDS_SESSION in page.visible_text and "Hidden" not in page.text


@pytest.fixture
async def thief(site: Site) -> WebClient:
    return site.make_client()


@pytest.fixture
async def ballot(site: Site, thief: WebClient) -> WebPage:
    """The page of Kaja's link to P-1. Whatever else exists is called "Hidden"."""
    ana, _ = await add_coordinator_without_chat(site)
    await ana.send('/poll open "Publish?" closes:"in 9 days"')
    link = await wait_for_link(site, "Yes")
    await ana.send('/poll open "Hidden: is #1 right?" closes:"in 9 days"')
    await ana.send('/action add "Hidden task" poll:P-1')
    await ana.send("/group create Hidden", "#hidden")
    await ana.send("/member import kaja@pano.example send:yes", "#hidden")
    await ana.send('/poll open "Hidden too?" closes:"in 9 days"', "#hidden")
    return await thief.get(link)


async def test_features_allow_only_what_has_been_reviewed(world: World) -> None:
    lines = []
    for path, permission in sorted(world.app.engine.registry.link_permissions.items()):
        params = " ".join((permission.item_param or "-", *permission.other_params))
        button = " (button)" if permission.needs_button else ""
        receipt = "" if permission.sends_receipt else " (no receipt)"
        lines.append(f"{path}: {params}{button}{receipt}")
    assert lines == REVIEWED_PERMISSIONS.splitlines()


async def test_the_list_names_real_commands_and_parameters(world: World) -> None:
    for path, permission in world.app.engine.registry.link_permissions.items():
        names = {permission.item_param, *permission.other_params} - {None}
        assert names <= world.app.engine.signatures[path].params_by_name.keys(), path


async def test_only_listed_commands_run(site: Site, thief: WebClient, ballot: WebPage) -> None:
    vote = get_values(ballot, "No")
    allowed = set()
    for path, signature in site.world.app.engine.signatures.items():
        values = {name: vote[name] for name in ("group", "poll") if name in signature.params_by_name}
        page = await forge_click(thief, ballot, path, **values)
        assert "Hidden" not in page.text, path
        if not is_refused(page) and "does not recognise" not in page.all_text:
            allowed.add(path)
    answers = {"poll vote", "answer add", "objection raise", "election nominate", "member accept", "member decline"}
    assert allowed == {"poll show", "comment list", "poll absent", *answers}
    assert not thief.http.cookie_jar


async def test_only_listed_parameters_pass(thief: WebClient, ballot: WebPage) -> None:
    vote = get_values(ballot, "No")
    for extra in ({"for": "ben"}, {"for": ""}, {"undo": "yes"}, {"then": "key"}, {"poll": ""}, {"group": "2"}):
        assert is_refused(await forge_click(thief, ballot, "poll vote", **vote | extra)), extra
    for values in ({}, {"messages": "off"}, {"messages": "weekly", "zone": "Lima"}):
        assert is_refused(await forge_click(thief, ballot, "settings", **values)), values
    assert is_refused(await forge_click(thief, ballot, "member accept", group="2"))
    assert is_refused(await forge_click(thief, ballot, "member join", group="1", affiliation="Evil"))


async def test_no_form_draft_or_menu_reaches_another_item(thief: WebClient, ballot: WebPage) -> None:
    form = await thief.click("Raise an objection", ballot)
    draft = form.get_submission("Post objection")[1]["draft"]
    own_vote = ballot.get_submission("No")[1]["press"]
    for fields in (
        {"path": "poll vote", "f-group": "Hidden", "f-poll": "P-1", "f-choice": "yes"},
        {"path": "poll vote", "f-group": "Harmattan", "f-poll": "P-1, P-2", "f-choice": "yes"},
        {"open": "poll vote?group=Harmattan&poll=P-2"},
        {"path": "objection raise", "draft": draft, "f-poll": "P-2"},
        {"path": "objection raise", "draft": draft, "f-poll": "#1"},
        {"path": "no", "draft": draft, "f-poll": "P-2", "refresh": "1"},
        {"path": "pick", "draft": draft, "f-button": own_vote, "f-poll": "P-2", "refresh": "1"},
        {"press": encode_payload("yes", [("draft", draft), ("poll", "P-2")])},
        {"press": encode_payload("pick", ()), "f-button": encode_payload("inbox", ())},
    ):
        assert is_refused(await post_from(thief, ballot, fields)), fields
    for fields in (
        {"open": "objection raise?group=Harmattan&poll=P-1"},
        {"path": "objection raise", "f-group": "Harmattan", "f-poll": "P-1", "refresh": "1"},
        {"path": "objection raise", "draft": draft, "f-poll": "P-2" + " " * 200_000},
        {"path": "poll vote", "open": "yes?draft=" + draft},
    ):
        assert "Hidden" not in (await post_from(thief, ballot, fields)).text


async def test_no_other_route_takes_a_links_tokens(thief: WebClient, ballot: WebPage) -> None:
    for token in (ballot.url.partition("/in/")[2].partition("?")[0], ballot.get_submission("No")[1]["once"]):
        assert (await thief.get("/api/v1/me", Authorization=f"Bearer {token}")).status == 401
        assert (await thief.get(f"/~1.ics?for={token}")).url.partition("?")[0].endswith("/in")


async def test_a_page_does_not_outlive_its_link(site: Site, thief: WebClient, ballot: WebPage) -> None:
    """Each response has a fresh token, which could otherwise be renewed for ever."""
    await site.world.advance(days=29)
    page = await thief.get(ballot.url)
    for _ in range(2):
        await site.world.advance(hours=15)
        page = await forge_click(thief, page, "poll show", group="1", poll=get_values(ballot, "No")["poll"])
    assert "This page has expired" in page.visible_text


async def test_a_link_without_a_group_names_none(site: Site, thief: WebClient) -> None:
    ana, _ = await add_coordinator_without_chat(site)
    await ana.send('/action add "Book the room" who:Kaja')
    page = await thief.get(await wait_for_link(site, "Unsubscribe"))
    assert "Harmattan" not in page.text
    assert is_refused(await forge_click(thief, page, "member decline"))


async def test_a_refusal_keeps_what_was_typed(thief: WebClient, ballot: WebPage) -> None:
    page = await post_from(thief, ballot, {"path": "poll edit", "f-text": "A text that took long to write."})
    assert is_refused(page)
    assert "A text that took long to write." in page.visible_text


async def test_extending_changes_only_the_date_and_undoes_only_itself(site: Site, thief: WebClient) -> None:
    ana, kaja = await add_coordinator_without_chat(site)
    await ana.send('/action add "Book the room" who:Kaja due:tomorrow')
    done = await thief.get(await wait_for_link(site, "Mark as done"))
    task = get_values(done, "Confirm: Mark as done")
    assert is_refused(await forge_click(thief, done, "action edit", **task, due="2026-12-22"))
    page = await thief.get(await wait_for_link(site, "Extend due date"))
    assert not page.dom.copy_without("small").select("a, button, summary", text="Edit")
    for extra in ({"text": "Resign"}, {"who": "ben"}, {"workstream": "", "prefilled": "workstream"}):
        assert is_refused(await forge_click(thief, page, "action edit", **task, **extra)), extra
    assert is_refused(await forge_click(thief, page, "action done", **task, late="yes")), "it would redraw a list"

    reworded = await submit_command(kaja, "action edit", action="A-1", text="Book the hall")
    extended = await forge_click(thief, page, "action edit", **task, due="2026-12-22")
    assert is_refused(await forge_click(thief, extended, "undo", **get_values(reworded, "Undo")))
    assert (await thief.click("Undo", extended)).toast


async def test_a_request_to_join_decides_only_that_person(site: Site, thief: WebClient) -> None:
    ana, _ = await add_coordinator_without_chat(site)
    await ana.send("/group settings joining:approved")
    await site.world.get_actor("zoe").send("/join government")
    page = await thief.get(await wait_for_link(site, "Approve"))
    await site.world.get_actor("Hidden").send("/join government")
    for values in ({}, {"all": "yes"}, {"who": "#5"}):
        assert is_refused(await forge_click(thief, page, "member approve", group="1", **values)), values


async def test_a_removed_members_link_only_votes(site: Site, thief: WebClient, ballot: WebPage) -> None:
    await site.world.get_actor("ana").send("/member remove Kaja reason:Moved confirmed:yes")
    page = await thief.get(ballot.url)
    assert "Publish?" in page.visible_text
    assert "Hidden" not in page.all_text
    assert is_refused(await forge_click(thief, ballot, "member join", group="1", stakeholder="1"))
