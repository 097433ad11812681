"""The discussion on a poll's page, in its files and by email."""

import re

import pytest
from playwright.async_api import expect

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.browser import Browser
from tests.support.web.journey import open_journey, with_and_without_scripts
from tests.support.web.site import Site, WebClient, get_email_link, get_email_text
from tests.support.web.site_snapshot import cached_site_setup


@pytest.fixture
@cached_site_setup
async def amina(site: Site) -> WebClient:
    """A member by email, in a public group in which Ben has commented on Ana's poll."""
    ana = await create_web_group(site)
    client = await add_web_member(site)
    ben = site.world.get_actor("ben")
    await ben.send("/join government")
    await ana.send('/poll "Buy buoys?" closes:"in 20 days"')
    await ben.send('/comment P-1 "Who <b>pays</b>?"')
    return client


@with_and_without_scripts
async def test_member_replies_comments_edits_and_deletes(amina: WebClient, browser: Browser, *, scripts: bool) -> None:
    async with open_journey(browser, amina, "/harmattan/P-1", scripts=scripts, width=375) as journey:
        page = journey.page
        await page.locator(".replies summary").press("Enter")
        await journey.fill("Your reply", "The fund does.")
        await journey.press("Reply")
        await expect(page.locator(".discussion .replies #O-2")).to_contain_text("The fund does.")
        await journey.fill("Add a comment", "And when?")
        await page.keyboard.press("Enter")
        await expect(page.locator("#O-3")).to_contain_text("And when?")
        await expect(page.get_by_label("Add a comment")).to_have_value("")
        await journey.press("Options for O-3")
        await journey.press("Edit")
        await journey.fill("Your comment", "And where?")
        await journey.press("Save")
        await expect(page.locator(".discussion #O-3")).to_contain_text(re.compile("edited.*And where", re.DOTALL))
        await journey.check_page()
        await journey.press("Options for O-2")
        await journey.press("Delete")
        await expect(page.locator(".discussion")).not_to_contain_text("The fund does.")


async def test_reply_arrives_by_email_and_is_answered_from_its_link(site: Site, amina: WebClient) -> None:
    await amina.click("Reply", await amina.get("/harmattan/P-1"), **{"f-text": "The fund does."})
    await site.world.advance(days=4)
    site.mail_server.take_emails()
    await site.world.get_actor("ben").send('/comment reply O-2 "Which fund?"')
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    assert "New comment: Buy buoys?" in email["Subject"]
    assert "Which fund?" in get_email_text(email)
    phone = site.make_client()
    await phone.click("Reply", await phone.get(get_email_link(email)), **{"f-text": "Ours."})
    assert "Ours." in (await amina.get("/harmattan/P-1")).visible_text


async def test_public_reads_replies_but_never_a_deleted_comment(site: Site, amina: WebClient) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    assert "Who <b>pays" in (await amina.get("/harmattan/P-1")).visible_text
    await ana.send('/comment reply O-1 "The fund does."')
    await ben.send("/comment delete O-1")
    public = site.make_client()
    for path in ("P-1", "O-1", "O-1.json", "P-1/comments.csv"):
        text = (await public.get(f"/harmattan/{path}")).text
        assert ("The fund does." in text, "pays" in text) == (True, False), path
    assert "pays" not in (await public.get("/harmattan/record.json")).text
    assert "Government" not in (await public.get("/harmattan/O-2")).visible_text.title()


async def test_menu_says_why_a_comment_can_no_longer_be_edited(site: Site, amina: WebClient) -> None:
    await amina.click("Comment", await amina.get("/harmattan/P-1"), **{"f-text": "And when?"})
    await site.world.get_actor("ana").send('/poll cancel P-1 "No money." confirmed:yes')
    disabled = (await amina.get("/harmattan/P-1")).dom.list_texts("[aria-disabled=true]")
    assert sum(label.startswith("Edit") for label in disabled) == 1


async def test_refused_comment_keeps_its_text(site: Site, amina: WebClient) -> None:
    page = await amina.get("/harmattan/P-1")
    too_long = "word " * 500 + "end"
    assert too_long in (await amina.click("Comment", page, expect="refusal", **{"f-text": too_long})).text
    await site.world.get_actor("ben").send("/comment delete O-1")
    assert (
        "My long reply"
        in (await amina.click("Reply", page, expect="refusal", **{"f-text": "My long reply"})).visible_text
    )
