"""The subjects, answer buttons and layout of emails."""

from __future__ import annotations

import re
from email.message import EmailMessage
from typing import Literal

import pytest

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.browser import Browser, list_accessibility_violations
from tests.support.web.site import Site, get_email_link, get_email_text


@pytest.fixture(autouse=True)
async def group(site: Site) -> None:
    await create_web_group(site)
    await add_web_member(site)


async def receive_email(site: Site, *lines: str) -> EmailMessage:
    """Send commands as Ana, and return the email that Amina receives within a day."""
    for line in lines:
        await site.world.get_actor("ana").send(line)
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    return email


def get_html(email: EmailMessage) -> str:
    body = email.get_body(("html",))
    assert body is not None
    return str(body.get_content())


def get_answer_links(email: EmailMessage) -> dict[str, str]:
    return {label: url for url, label in re.findall(r'href="([^"]+\?choice=[^"]+)"[^>]*>([^<]+)', get_html(email))}


@pytest.mark.parametrize(
    ("options", "answer", "confirmation"),
    [
        ("", "No", "You voted no"),
        ('options:"Lima, Accra"', "Accra", "Accra"),
        ("method:consent", "Object", "objection"),
    ],
)
async def test_answer_link_preselects_but_never_votes(site: Site, options: str, answer: str, confirmation: str) -> None:
    email = await receive_email(site, f'/poll open "Tea?" closes:"in 5 days" {options}')
    ana = site.world.get_actor("ana")
    before = (await ana.send("/poll show P-1")).text
    links = get_answer_links(email)
    for url in links.values():
        assert url.startswith(f"{get_email_link(email)}?"), "one token, so a forwarded email has no unused link"
        await site.make_client().get(url)
    assert (await ana.send("/poll show P-1")).text == before

    amina = site.make_client()
    assert "Confirm:" not in (await amina.get(f"{get_email_link(email)}?choice=unknown")).text
    ballot = await amina.get(links[answer])
    assert f"Vote as Amina Diallo? Confirm: {answer} Change vote" in ballot.visible_text
    page = await amina.click(f"Confirm: {answer}", ballot)
    if answer == "Object":
        page = await amina.click("Post objection", page, **{"f-text": "It is too far."})
    assert confirmation in page.visible_text
    assert (await ana.send("/poll show P-1")).text != before


async def test_secret_vote_is_never_part_of_a_link(site: Site) -> None:
    email = await receive_email(site, '/poll open "Tea?" closes:"in 5 days" votes:secret')
    assert not get_answer_links(email)
    assert "Read and vote" in get_html(email)


async def test_subject_names_the_most_urgent_item(site: Site) -> None:
    email = await receive_email(site, '/poll open "Tea?" closes:"in 9 days"', '/poll open "Cake?" closes:"in 5 days"')
    assert email["Subject"] == "Vote by Tue 8 Dec: Cake?"


@pytest.mark.parametrize("language", ["en", "ar"])
async def test_vote_result_and_digest_read_well_on_a_phone(site: Site, browser: Browser, language: str) -> None:
    names = ("ben", "chloe", "diego", "efua", "femi", "gita")
    voters = site.world.get_actors(*names)
    for index, voter in enumerate(voters):
        await voter.send("/join government" if index < 3 else '/join "civil society"')
    ana = site.world.get_actor("ana")
    await ana.send("/group settings public:no")
    if language != "en":
        await ana.send(f"/group settings language:{language}")
    vote = await receive_email(site, '/poll open "Endorse the shared-spectrum statement?" closes:"in 5 days"')
    for voter, choice in zip(voters, ("yes", "yes", "no", "yes", "yes", "abstain"), strict=True):
        await voter.send(f"/vote P-1 {choice}")
    await site.world.advance(days=5)
    result = site.mail_server.take_emails()[-1]
    await ana.send('/action add "Send the pilot budget" who:@ben due:tomorrow')
    await ana.send('/poll open "Adopt the work plan?" closes:"in 20 days"')
    for voter in voters[3:]:
        await voter.send("/vote P-2 yes")
    await site.world.advance(days=6)
    digest = site.mail_server.take_emails()[-1]
    if language == "en":
        assert get_email_text(vote).startswith("ana asks for your vote.")
        assert "Civil society (4 voters)" in get_html(vote)
        assert f'href="{site.url}/account"' in get_html(vote)
        assert "sign-in link" in (await site.make_client().get("/account")).visible_text
        assert get_email_text(result).startswith("The poll closed on Tue 8 Dec")
        assert "6 of 8 members voted." in get_email_text(result)
        assert re.findall(r'class="cell aside[^>]+>(?:<[^>]+>)*([^<]+)', get_html(digest)) == [
            "Passed",
            "4 days overdue",
        ]
        assert 'class="status warning"' in get_html(digest)
        assert "2 yes and 1 no" in get_html(result)
        assert re.search("Government +2 +1 ", get_email_text(result))
    assert (get_html(result).count("●"), get_html(result).count("○")) == (6, 2)

    schemes: tuple[Literal["light", "dark"], ...] = ("light", "dark")
    async with browser.open_page(width=320) as page:
        for email in (vote, result, digest):
            assert not re.search("<img|<svg", get_html(email))
            await page.set_content(get_html(email))
            assert await page.evaluate("document.documentElement.scrollWidth") == 320
            for scheme in schemes:
                await page.emulate_media(color_scheme=scheme)
                assert not await list_accessibility_violations(page)
