"""The links of a digest lead where they say."""

import pytest

from tests.support.scenarios.groups import create_group
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, get_email_link, parse_email_html


async def test_review_lists_the_tasks_that_are_long_overdue(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/action "Draft the budget" @ben thursday')
    await ana.send('/action "Book the hall" @ben "in 40 days"')
    await site.world.advance(days=20)
    client = await sign_in_as(site, "ana")

    page = await client.click("Review", await client.get("/~1/digest"))

    assert page.dom.list_texts("main a.title") == ["Draft the budget"]


@pytest.mark.slow
@pytest.mark.parametrize("is_coordinator", [True, False])
async def test_digests_email_can_stop_only_the_digest(site: Site, *, is_coordinator: bool) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send('/member import "Orla Finch <orla@example.org>" send:yes')
    await site.world.advance(minutes=5)
    await sign_in(site, get_email_link(site.mail_server.take_emails()[0]))
    if is_coordinator:
        await ana.send('/member role "Orla Finch" coordinator')

    async def list_links_of_next_week() -> list:
        await ana.send('/action "Book the hall" "Orla Finch" "in 8 days"')
        await site.world.advance(days=7)
        await site.run_pending()
        emails = site.mail_server.take_emails()
        assert any("Book the hall" in email["Subject"] for email in emails), "other emails come in any case"
        return [link for email in emails for link in parse_email_html(email).select("a", text="Stop this digest")]

    *_, link = await list_links_of_next_week()
    reader = site.make_client()
    question = await reader.get(link["href"])
    done = await reader.click(question.dom.list_texts("main form button")[0], question)

    assert "You have unsubscribed" in done.visible_text
    assert await list_links_of_next_week() == []
