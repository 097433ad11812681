"""What somebody gains from a member's forwarded email, quoted reply or copied address."""

from __future__ import annotations

import html
import re
from dataclasses import replace
from urllib.parse import quote

import pytest

from adapters.common.links.claims import LinkClaims
from adapters.common.links.scope import make_link_scope_hashes
from adapters.email.inbound.quotes import extract_reply_text
from bot.blocks import Button
from bot.framework.payloads import encode_payload
from bot.i18n import Text
from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.linked_accounts import request_link_code
from tests.support.scenarios.web_members import AMINA_EMAIL, add_web_member, create_web_group, open_emailed_poll
from tests.support.scenarios.web_sessions import THIEF, change_address, request_link, sign_in, submit_command
from tests.support.web.browser import Browser
from tests.support.web.site import Site, WebClient, get_email_link


async def cast_secret_vote(site: Site) -> tuple[WebClient, str]:
    """Have Amina vote No in P-1 and leave a form unsent. Return her browser, and the unused link of her email."""
    await create_web_group(site)
    amina = await add_web_member(site)
    link = await open_emailed_poll(site, options="votes:secret")
    await amina.click("No", await amina.get("/harmattan/P-1"))
    await submit_command(amina, "action add", expect="any", due="tomorrow")
    return amina, link


async def sign_in_with_code(site: Site, member: WebClient) -> WebClient:
    """Sign a member in on another browser, whose session belongs to a second account of theirs."""
    created = await member.click("Link another account", await member.get("/account"))
    code = re.findall(r"[0-9A-Z]{4}-[0-9A-Z-]{9}", created.visible_text)[0]
    client = site.make_client()
    await client.click("Open my inbox", await client.get("/in"), code=code)
    await collect_emails(site)
    return client


async def list_gains(client: WebClient) -> list[str]:
    """Try everything that needs a verified session, and list what works."""
    pages = [await client.get(path) for path in ("/harmattan/P-1", "/harmattan/P-1.json", "/ask/poll.vote?poll=P-1")]
    attempts = {
        "vote": re.search('Your vote: |You voted| checked|"choice": ?"', "".join(page.text for page in pages)),
        "token": "convenor_" in (await submit_command(client, "token add", name="Spy", expect="any")).text,
        "form": "action add" in (await submit_command(client, "privacy export")).visible_text,
    }
    return [name for name, has_worked in attempts.items() if has_worked]


async def test_a_forwarded_email_gives_no_secret_even_after_a_change(site: Site) -> None:
    amina, link = await cast_secret_vote(site)
    thief = await sign_in(site, link)
    assert await list_gains(thief) == []
    await thief.click("Yes", await thief.get("/harmattan/P-1"))
    assert await list_gains(thief) == []
    assert await list_gains(amina) == ["vote", "token", "form"]


async def test_changing_the_address_first_gives_no_secret_while_it_can_be_reversed(site: Site) -> None:
    _, link = await cast_secret_vote(site)
    thief = await sign_in(site, link)
    assert AMINA_EMAIL in await change_address(site, thief, THIEF)
    assert await list_gains(thief) == []
    verified = await sign_in(site, await request_link(site, THIEF))
    assert await list_gains(verified) == []
    page = await verified.get("/harmattan/P-1")
    assert ("hidden until" in page.visible_text, "Request a sign-in link" in page.visible_text) == (True, False)
    await submit_command(verified, "account link", expect="refusal")


async def test_the_page_leads_the_member_to_their_secret_vote(site: Site) -> None:
    _, link = await cast_secret_vote(site)
    phone = await sign_in(site, link)
    refusal = await phone.click("New API token", await phone.get("/account"), expect="refusal")
    assert (await phone.click("Request a sign-in link", refusal)).url == f"{site.url}/in"
    form = await phone.click("Request a sign-in link to see your vote", await phone.get("/harmattan/P-1"))
    await phone.click("Email me a link", form, mail=AMINA_EMAIL)
    (email,) = site.mail_server.take_emails()
    page = await phone.click("Continue", await phone.get(get_email_link(email)))
    assert (page.url, "Your vote: No" in page.visible_text) == (f"{site.url}/harmattan/P-1", True)


@pytest.mark.parametrize("signs_in_with_code", [False, True])
async def test_a_signed_in_reader_uses_up_the_link_and_keeps_the_answer(site: Site, signs_in_with_code: bool) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)
    if signs_in_with_code:
        amina = await sign_in_with_code(site, amina)
    link = await open_emailed_poll(site)
    thief = site.make_client()
    opened_before = await thief.get(link)
    first, page = [await amina.get(f"{link}?choice=yes") for _ in range(2)]
    assert first.url == page.url == f"{site.url}/harmattan/P-1?choice=yes"
    assert "Confirm: Yes" not in (await thief.get(page.url)).visible_text
    for stolen in (opened_before, await thief.get(link)):
        await submit_command(thief, "inbox", stolen, expect="refusal")
    assert (await thief.get("/inbox")).status == 403
    assert "Your vote: Yes" in (await amina.click("Confirm: Yes", page)).visible_text


async def test_a_used_link_can_replace_its_own_vote_but_never_unnoticed(site: Site) -> None:
    """Its owner needs this on a device without a session."""
    amina, link = await cast_secret_vote(site)
    await amina.get(link)
    await collect_emails(site)
    thief = site.make_client()
    for answer in ("Yes", "No"):
        page = await thief.click(answer, await thief.get(link))
        assert not re.search("Your vote: |You voted| checked", page.text)
        assert f"Your vote: {answer}" in (await amina.get("/harmattan/P-1")).visible_text
        assert list(await collect_emails(site)) == [AMINA_EMAIL]
    assert (await thief.get("/inbox")).status == 403


async def test_a_used_link_answers_for_its_owner_but_manages_nothing(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    owner, _ = site.platform.links.verify(LinkClaims, (await open_emailed_poll(site)).partition("/in/")[2])
    await ana.send('/member role "Amina Diallo" facilitator')
    await ana.send('/action add "Book the room" who:"Amina Diallo, ana"')
    await ana.send('/meet "Call" "in 9 days"')
    await ana.send('/agenda add M-1 "Budget"')
    await ana.send('/remind group "Send comments" "in 9 days"')
    ids = {"action": "A-1", "meeting": "M-1", "reminder": "N-1", "poll": "P-1"}
    thief = site.make_client()

    async def is_allowed(entity: str, path: str, **values: str) -> bool:
        claims = LinkClaims(owner.user_key, "poll show", {"poll": "P-1"}, "harmattan")
        button = Button(Text("Details"), path, ((entity, ids[entity]), ("group", "1")))
        hashes = make_link_scope_hashes([button], site.world.app.engine.signatures)
        link = site.platform.links.make_personal_url(replace(claims, scope_hashes=hashes))
        await amina.get(link)
        payload = encode_payload(path, (*button.values, *values.items()))
        _, form_data = (await thief.get(link)).get_submission("No")
        page = await thief.post("/do", {**form_data, "press": payload}, expect="any")
        return "This link has already been used" not in page.visible_text

    assert not await is_allowed("action", "action edit", text="Resign")
    assert not await is_allowed("action", "action done", everyone="yes")
    assert not await is_allowed("action", "action cancel")
    assert not await is_allowed("meeting", "meeting edit", link="https://evil.test")
    assert not await is_allowed("meeting", "meeting rsvp", answer="apologies", who="ana")
    assert not await is_allowed("meeting", "agenda remove", item="1")
    assert not await is_allowed("meeting", "meeting cancel")
    assert not await is_allowed("reminder", "reminder cancel")
    assert not await is_allowed("poll", "action import", items="ana: resign", confirmed="yes")
    assert await is_allowed("action", "action done")
    assert await is_allowed("meeting", "meeting rsvp", answer="apologies")


@pytest.mark.parametrize("signs_in_with_code", [False, True])
async def test_signing_out_ends_the_links_in_the_browsers_history(site: Site, signs_in_with_code: bool) -> None:
    await create_web_group(site)
    amina = await add_web_member(site)
    if signs_in_with_code:
        amina = await sign_in_with_code(site, amina)
    link = await open_emailed_poll(site)
    await amina.get(link)
    await amina.click("Sign out on this device", await amina.get("/account"))
    assert (await amina.get(link)).status == 403


async def test_the_address_of_an_emailed_form_works_only_for_its_owner(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    link = await open_emailed_poll(site, options="method:consent")
    form = await amina.get(f"{link}?choice=object")
    assert "/in/" not in form.url
    stranger, colleague = site.make_client(), site.make_client()
    assert (await stranger.get(form.url)).status == 403
    assert (await stranger.get(form.url.replace("/ask/emailed/", "/in/"))).status == 404
    await colleague.click("Open my inbox", await colleague.get("/in"), code=await request_link_code(ana))
    assert (await colleague.get(form.url)).url == f"{site.url}/inbox"
    posted = await amina.click("Post objection", await amina.get(form.url), **{"f-text": "There is no money."})
    assert "There is no money." in posted.visible_text


async def test_no_link_of_an_email_stays_in_a_signed_in_readers_address_bar(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/group settings public:no")  # The titles in a digest then have personal links too.
    await ana.send('/poll open "Shall we meet on Monday?" closes:"in 5 days"')
    await ana.send('/action add "Book the room" who:"Amina Diallo" due:"in 3 days"')
    await site.world.advance(days=12)
    source = "".join(part.get_content() for email in site.mail_server.take_emails() for part in email.iter_parts())
    links = set(re.findall(r'href="([^"]+/in/[^"]+)"', source))
    assert len(links) > 5
    for link in map(html.unescape, links):
        page = await amina.get(link)
        assert (page.status, "/in/" in page.url) == (200, False), link
        assert (await site.make_client().get(page.url)).status in (403, 404), link


async def test_somebody_elses_session_does_not_use_up_a_link(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site)
    colleague = site.make_client()
    await colleague.click("Open my inbox", await colleague.get("/in"), code=await request_link_code(ana))
    assert (await colleague.get(link)).url == link
    assert (await (await sign_in(site, link)).get("/inbox")).status == 200


async def test_a_link_in_an_unmarked_quotation_does_not_become_part_of_a_reason(site: Site) -> None:
    links = [
        site.platform.links.make_personal_url(LinkClaims("amina")),
        site.platform.links.make_personal_url(LinkClaims("amina", "poll show", {"poll": "key" * 40})),
        f"{site.url}/in/{'a2' * 13}",
    ]
    links += [f"https://filter.example.net/?url={quote(link, safe='')}" for link in links]
    profile = "https://network.example.com/in/amina-diallo"
    for link in links:
        assert extract_reply_text(f"Yes, see {profile} {link}", "bot@example.org") == f"Yes, see {profile} …"


@pytest.mark.slow
async def test_the_link_leaves_the_address_bar_when_a_form_signs_the_browser_in(site: Site, browser: Browser) -> None:
    await create_web_group(site)
    await add_web_member(site)
    link = await open_emailed_poll(site, options="method:consent")
    async with browser.open_page() as page:
        await page.goto(link)
        await page.get_by_role("button", name="Object", exact=True).click()
        await page.wait_for_url(f"{site.url}/harmattan/P-1")
        assert await page.get_by_role("button", name="Post objection").is_visible()
