"""Written answers on their page, in the API and in public."""

import re

import pytest

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, get_email_link

PAGE = "/harmattan/P-1"


@pytest.fixture
async def amina(site: Site) -> WebClient:
    """A member by email, in a public group where Ana has asked P-1."""
    ana = await create_web_group(site)
    client = await add_web_member(site)
    await ana.send('/ask "Who can review?"')
    return client


async def test_email_opens_the_page_which_keeps_too_long_an_answer(site: Site, amina: WebClient) -> None:
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    client = site.make_client()
    page = await client.get(get_email_link(email))
    assert "Nothing to add" in page.visible_text
    form = await client.click("Post answer", page, expect="any", **{"f-text": "x" * 2001})
    assert "x" * 2001 in form.dom.field_values
    await client.click("Post answer", form, **{"f-text": "<b>Maps</b>"})
    assert (await amina.get(PAGE)).dom.select("p", text="<b>Maps</b>")


@pytest.mark.parametrize("days", [0, 8])
async def test_answer_becomes_a_task_and_can_be_deleted_after_its_author_left(
    site: Site, amina: WebClient, days: int
) -> None:
    await amina.click("Post answer", await amina.get(PAGE), **{"f-text": "Draw the maps"})
    await site.world.advance(days=days)
    ana = await sign_in_as(site, "ana")
    form = await ana.click("Add action item", await ana.get(PAGE))
    assert "Draw the maps" in form.dom.get("[name=f-text]").value
    assert "will be public" in form.visible_text
    await ana.click("Add action item", form)
    task = (await site.world.get_actor("ana").send("/action show A-1")).text
    assert "Draw the maps" in task
    assert "Amina" in task

    await site.world.get_actor("ana").send('/member remove "Amina Diallo" reason:Spam confirmed:yes')
    await ana.click("Delete answer", await ana.click("Delete", await ana.get(PAGE)))
    assert "Draw the maps" not in (await ana.get(PAGE)).all_text


async def test_only_members_read_answers(site: Site, amina: WebClient) -> None:
    api = await create_api_client(site, site.world.get_actor("ana"))
    assert (await api.post("questions", {"question": "Any news?"}))["method"] == "answers"
    poll = await api.post("polls/P-1/answers", {"text": "Zanzibar maps"})
    assert poll["answers"]["items"][0]["text"] == "Zanzibar maps"
    assert "Zanzibar" in (await amina.get(f"{PAGE}.csv")).text
    paths = [
        *(PAGE + suffix for suffix in ("", ".json", ".csv", ".html", "/votes", "/votes.json", "/comments")),
        *(
            f"/harmattan{suffix}"
            for suffix in ("", ".json", ".atom", "/polls.atom", "/audit", "/audit.json", "/search?q=maps")
        ),
    ]
    visitor = site.make_client()
    for days in (0, 8):
        await site.world.advance(days=days)
        assert "1 answer" in (await visitor.get(PAGE)).visible_text
        for path in paths:
            page = await visitor.get(path)
            assert page.status == 200 or "/votes" in path, path
            assert "Zanzibar" not in page.text, path


async def test_poll_form_posts_a_question(amina: WebClient) -> None:
    form = await amina.get("/harmattan/ask/poll.open?method=answers")
    page = await amina.click("Post poll", form, **{"f-question": "Any topics?", "f-method": "answers"})
    assert "Post answer" in page.visible_text


async def test_emails_and_pages_do_not_speak_of_votes(site: Site, amina: WebClient) -> None:
    ana = site.world.get_actor("ana")
    await amina.click("Post answer", await amina.get(PAGE), **{"f-text": "Maps"})
    clients = amina, await sign_in_as(site, "ana"), site.make_client()
    texts = []
    for line in ('edit P-1 "Who will pay?"', 'extend P-1 "in 4 days" reason:Urgent', "close P-1"):
        await ana.send(f"/poll {line}")
        await site.world.advance(days=1)
        texts += [(await client.get(path)).visible_text for client in clients for path in (PAGE, "/harmattan/polls")]
    emails = site.mail_server.take_emails()
    assert emails
    texts += [part.get_content() for email in emails if (part := email.get_body(("plain",)))]
    assert set(re.findall(r"(?i).{0,40}\bvot(?:e|ing).{0,40}", "\n".join(texts))) == set()
