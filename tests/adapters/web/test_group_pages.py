"""The overview, members, rotation, settings, inbox and account pages."""

import pytest
from sqlalchemy import Engine, event

from adapters.common.links.group_creation import make_create_first_group_url
from bot.domain.schemas import PAGE_SIZE
from bot.framework.payloads import decode_payload
from tests.support.scenarios.email_group import GROUP_PATH, EmailGroup, submit_web_form
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.site import Site, WebClient, WebPage, get_email_link

PUBLIC_PATHS = ("", "/rotation", "/rules", "/rules?preset=gnso-council")
MEMBER_PATHS = (
    "/members",
    "/members/1",
    "/members/2",
    "/settings",
    "/settings/rules",
    "/settings/rules/review?preset=ietf-rough-consensus",
    "/settings/stakeholders",
    "/settings/channels",
    "/digest",
    "/settings/public",
)


@pytest.fixture
async def amina(site: Site) -> WebClient:
    """A signed-in member of a public group, whose coordinator Ana uses a chat."""
    await create_web_group(site)
    return await add_web_member(site)


def list_member_names(page: WebPage) -> list[str]:
    return page.dom.list_texts("a.title[href*='/members/'] bdi")


async def test_only_members_can_read_members_and_settings(site: Site, amina: WebClient) -> None:
    visitor = site.make_client()
    for path in (*PUBLIC_PATHS, *MEMBER_PATHS):
        assert (await amina.get(f"/harmattan{path}")).status == 200, path
        assert (await visitor.get(f"/harmattan{path}")).status == (200 if path in PUBLIC_PATHS else 404), path
    for path in ("/inbox", "/account"):
        assert ((await amina.get(path)).status, (await visitor.get(path)).status) == (200, 403), path
    for path in ("/members/99", "/rules?version=9", "/settings/rules/review?preset=nothing", "/T-1"):
        assert (await amina.get(f"/harmattan{path}")).status == 404, path


async def test_only_coordinators_see_channels_and_can_change_settings(site: Site, amina: WebClient) -> None:
    for path in MEMBER_PATHS[3:-1]:
        payloads = (await amina.get(f"/harmattan{path}")).dom.list_attributes("[name=press]", "value")
        commands = {decode_payload(payload)[0] for payload in payloads}
        proposals = {"charter propose", "charter kind"}
        assert commands <= {*proposals, "digest subscribe", "group show", "help", "subgroup list"}, path
    assert "Only coordinators can view" in (await amina.get("/harmattan/settings/channels")).visible_text

    await site.world.get_actor("ana").send('/member role "Amina Diallo" coordinator')
    page = await amina.get("/harmattan/settings/joining")
    assert page.visible_text.count("one person could join several times") == 1
    everybody = page.dom.select("[type=radio][name=press]")[2].value
    await amina.click("Save", page, press=everybody)
    assert everybody in (await amina.get("/harmattan/settings/joining")).dom.selected_values
    assert "Add a mailing list" in (await amina.get("/harmattan/settings/channels")).visible_text


async def test_overview_offers_pending_items_to_members_only(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/poll open "Meet on <b>Monday</b>?"')
    await site.world.get_actor("ana").send('/action add "Book the room" who:"Amina Diallo" due:tomorrow')
    await site.world.advance(minutes=5)
    page, public = await amina.get("/harmattan"), await site.make_client().get("/harmattan")
    assert "Book the room" in page.visible_text.partition("Needs you")[2]
    assert "<b>Monday" not in page.text
    assert "Monday" in public.visible_text
    assert not public.dom.select(".seats, .seat"), "a poll without votes has no marks"
    assert "Needs you" not in public.visible_text
    assert not public.dom.select("[name=press]")

    page = await amina.click("Mark as done", page)
    assert "/harmattan?flash=" in page.url
    assert page.visible_text.count("Book the room") == 1, "only the toast names it"
    assert "/harmattan/P-1" in (await amina.get("/inbox")).dom.hrefs


async def test_members_are_filtered(amina: WebClient) -> None:
    for query, expected in {
        "": ["ana", "Amina Diallo"],
        "search=DIALLO": ["Amina Diallo"],
        "role=coordinator": ["ana"],
        "search=coordinator": ["ana"],
        "search=civil": ["Amina Diallo"],
        "stakeholder_group=3": ["Amina Diallo"],
        "cursor=1": ["Amina Diallo"],
    }.items():
        assert list_member_names(await amina.get(f"/harmattan/members?{query}")) == expected, query


async def test_observer_cannot_read_statements_of_interest(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/disclose "Employed by the regulator"')
    assert "Employed by the regulator" in (await amina.get("/harmattan/members/1")).visible_text
    await site.world.get_actor("ana").send('/member role "Amina Diallo" observer')
    assert "Employed by the regulator" not in (await amina.get("/harmattan/members/1")).all_text


async def test_only_coordinators_see_the_address_of_an_invitation(site: Site, email_group: EmailGroup) -> None:
    luz = await sign_in(site, email_group.invitations["luz"])
    await luz.click("Agree", await luz.get(email_group.invitations["luz"]))
    members = await luz.get(f"{GROUP_PATH}/members")
    (url,) = (link["href"] for link in members.dom.select("a.title") if "Femi" in link.text)
    assert "femi@example.org" in (await email_group.hana.get(url)).visible_text
    assert "femi@example.org" not in (await luz.get(url)).text


async def test_statement_count_does_not_grow_with_members(site: Site, amina: WebClient) -> None:
    async def count_statements(path: str) -> int:
        statements: list[object] = []

        def record(*args: object) -> None:
            statements.append(args)

        event.listen(Engine, "before_cursor_execute", record)
        await amina.get(path)
        event.remove(Engine, "before_cursor_execute", record)
        return len(statements)

    await site.world.get_actor("ana").send('/rotation create facilitator "every monday" confirmed:yes')
    paths = [f"/harmattan{path}" for path in ("", "/members", "/rotation", "/settings/rules")]
    before = [await count_statements(path) for path in paths]
    people = "\n".join(f"Delegate {chr(97 + n // 26)}{chr(97 + n % 26)}, government" for n in range(PAGE_SIZE))
    await site.world.get_actor("ana").send(f'/member import list:"{people}" send:yes')
    assert 0 not in before
    assert [await count_statements(path) for path in paths] == before
    first = await amina.get("/harmattan/members")
    assert len(list_member_names(first)) == PAGE_SIZE
    assert len(list_member_names(await amina.click("Next page", first))) == 2


async def test_rotation_shows_turns_and_keeps_reasons_private(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/rotation create facilitator "every monday" confirmed:yes')
    await site.world.get_actor("ana").send('/rotation assign T-2 nobody "Ana is in hospital"')
    page = await amina.get("/harmattan/rotation")
    assert "Amina" in page.dom.get("tr.s3 .turn.planned").text
    assert "Ana is in hospital" in (await amina.get("/harmattan/T-2")).visible_text
    public = await site.make_client().get("/harmattan/T-2")
    assert (public.status, "hospital" in public.text, public.dom.select("[name=press]")) == (200, False, [])
    assert "Rejoin rotation" in (await amina.click("Opt out of rotation", page)).visible_text


async def test_account_lists_and_revokes_tokens(amina: WebClient) -> None:
    form = await amina.click("New API token", await amina.get("/account"))
    assert "convenor_" in (await submit_web_form(amina, "Create token", form, name="Website")).visible_text
    page = await amina.get("/account")
    assert "Website Read only" in page.visible_text
    assert "convenor_" not in page.visible_text
    await amina.click("Revoke token", await amina.click("Revoke token", page))
    assert "You have no API tokens" in (await amina.get("/account")).visible_text


async def test_person_is_selected_from_a_menu(site: Site, amina: WebClient) -> None:
    await site.world.get_actor("ana").send('/member role "Amina Diallo" coordinator')
    form = await amina.get("/harmattan/ask/member.role")
    assert form.dom.list_attributes("select#f-who option", "value")[:2] == ["", "Amina Diallo"]
    page = await submit_web_form(
        amina, "Save", await amina.get("/harmattan/ask/member.away"), who="ana", until="tomorrow"
    )
    assert "Absence updated" in page.toast


async def test_founder_chooses_a_stakeholder_group(site: Site) -> None:
    hana = site.make_client()
    preview = await submit_web_form(
        hana,
        "Continue",
        await hana.get(make_create_first_group_url(site.platform.links)),
        name="Coastal Data WG",
        ask="Meet every month?",
        people="Luz Vega, luz@example.org, government\nFemi Ade, femi@example.org, civil society",
        own_name="Hana Ito",
        own_mail="hana@example.org",
    )
    assert "Which stakeholder group do you represent?" in preview.visible_text
    await submit_web_form(hana, "Send me the link", preview, zone="Africa/Nairobi", stakeholder="government")
    (email,) = site.mail_server.take_emails()
    confirmation = await hana.get(get_email_link(email))
    assert "do you represent" not in confirmation.visible_text
    await hana.click("Create and invite", confirmation)
    poll = await hana.get(f"{GROUP_PATH}/P-1")
    assert "Government 2 notified" in poll.visible_text


async def preview_group(site: Site, founder: WebClient, people: str, **values: str) -> WebPage:
    form = await founder.get(make_create_first_group_url(site.platform.links))
    identity = {"own_name": "Hana Ito", "own_mail": "hana@example.org"}
    return await submit_web_form(founder, "Continue", form, name="Coastal Data WG", people=people, **identity, **values)


async def test_founder_can_represent_a_default_group_that_no_invitee_does(site: Site) -> None:
    hana = site.make_client()
    preview = await preview_group(site, hana, "Luz Vega, luz@example.org, government")
    assert "Technical community" in preview.visible_text
    await submit_web_form(hana, "Send me the link", preview, zone="Africa/Nairobi", stakeholder="technical community")
    (email,) = site.mail_server.take_emails()
    confirmation = await hana.get(get_email_link(email))
    assert "Create Coastal Data WG Create Coastal Data WG" not in confirmation.visible_text
    await hana.click("Create and invite", confirmation)
    members = (await hana.get(f"{GROUP_PATH}/members")).visible_text
    assert "2 members in 2 stakeholder groups" in members
    assert "technical community 1 voting" in members
    assert "civil society" not in members


async def test_founder_is_not_offered_default_groups_that_were_removed(site: Site) -> None:
    preview = await preview_group(
        site, site.make_client(), "Luz Vega, luz@example.org, Government", stakeholders="Government\nCivil society"
    )
    assert "Which stakeholder group do you represent?" in preview.visible_text
    assert "Technical community" not in preview.visible_text


async def test_states_are_shown_only_to_coordinators_and_to_the_member(site: Site, email_group: EmailGroup) -> None:
    hana = email_group.hana
    luz = await sign_in(site, email_group.invitations["luz"])
    await luz.click("Agree", await luz.get(email_group.invitations["luz"]))
    site.mail_server.rejected_addresses.add("femi@example.org")
    await email_group.create_entity("Vote", "Post poll", question="Meet in March?")
    await site.world.advance(hours=25)
    unreached = f"{GROUP_PATH}/members?notifications=not_reached"

    page = await hana.get(unreached)
    assert "All 6 Invited 3 Cannot be reached 1" in page.visible_text
    assert "Unreachable Invitation to femi@example.org bounced" in page.visible_text
    assert "Kofi" not in page.visible_text
    for form in ("poll.open?question=Tea", "action.add"):
        assert "Femi Ade cannot be reached." in (await hana.get(f"{GROUP_PATH}/ask/{form}")).visible_text
    posted = await email_group.create_entity("Vote", "Post poll", question="Meet in April?")
    assert [link["href"] for link in posted.dom.select(".follow-up a") if "not reached" in link.text] == [
        f"{GROUP_PATH}/members"
    ], "the tab “Cannot be reached” lacks the invitees"

    assert "Unreachable" not in (await luz.get(f"{GROUP_PATH}/members")).text
    assert "Femi" not in (await luz.get(unreached)).text
    assert "Delivery Email" in (await luz.get("/account")).visible_text

    await hana.click("Send invitation", await hana.click("Correct address", page), **{"f-address": "femi@example.net"})
    assert "Femi" not in (await hana.get(unreached)).visible_text
