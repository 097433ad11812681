"""A page offers only what works, and lists as due only what is."""

from tests.support.scenarios.groups import create_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_a_vote_can_be_entered_only_if_a_voter_has_no_chat_account(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/poll "Green tea?"')
    client = await sign_in_as(site, "ana")
    assert not (await client.get("/~1/P-1")).dom.select("a[href$='for=']")

    await ana.send("/member import Zora Lind, government")
    await ana.send('/poll "Black tea?"')
    assert (await client.get("/~1/P-2")).dom.list_texts("a[href$='for=']") == ["Enter a member’s vote"]


async def test_audit_log_does_not_link_a_task_that_reopening_has_deleted(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/action "Check the lights" @ben due:"every friday"')
    await ana.send("/action done A-1")
    await ana.send("/action reopen A-1")

    page = await (await sign_in_as(site, "ana")).get("/~1/audit")

    assert "A-2" in page.visible_text
    assert page.dom.select("a[href$='/A-1']")
    assert not page.dom.select("a[href$='/A-2']")


async def test_repeating_reminder_is_no_longer_due_once_its_time_is_changed(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/remind "Water the plants" "every day at 10:00"')
    await site.world.advance(hours=2)
    client = await sign_in_as(site, "ana")
    await ana.send('/reminder edit N-1 text:"Water the fern"')
    assert "Due now" in (await client.get("/~1/reminders")).visible_text

    await ana.send("/reminder edit N-1 when:16:00 series:yes")
    assert "Due now" not in (await client.get("/~1/reminders")).visible_text
