"""Public comments on proposals from people without an account."""

import re

from tests.support.scenarios.groups import publish_group
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.site import Site, WebPage, get_email_link, get_email_text

XSS_COMMENT = "<script>alert(1)</script> Clocks drift & stop."


async def post_guest_comment(site: Site, text: str, address: str = "zoe@example.org", poll: str = "P-1") -> WebPage:
    """Submit a comment as a guest, and confirm it through the emailed link on another device."""
    visitor, phone = site.make_client(), site.make_client()
    form = await visitor.get(f"/harmattan/{poll}")
    labels = ("Your name", "Your email address", "Organisation", "Your comment")
    assert set(labels) <= set(form.dom.list_texts("label"))
    fields = {"f-text": text, "f-organisation": "Harbour Co-op"}
    submitted = await visitor.click(
        "Submit comment", form, **fields, **{"f-own_name": "Zoe Adler", "f-own_mail": address}
    )
    assert f"To post your submission, open the link we have sent to {address}." in submitted.visible_text
    assert not submitted.dom.select("form"), "nothing asks for an address or a code"
    (email,) = site.mail_server.take_emails()
    assert "Use this link to review and post your submission." in get_email_text(email)
    assert "This request relates to the group “Harmattan" in " ".join(get_email_text(email).split())
    preview = await phone.get(get_email_link(email))
    assert text in preview.visible_text, "they read once more what they post"
    assert "Comment posted" not in preview.visible_text, "scanners open links, too"
    return await phone.click("Submit comment", preview, **fields)


async def test_guest_comment_is_posted_after_email_confirmation(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send('/poll "Written for the group?" closes:"in 9 days"')
    await publish_group(ana)
    await ana.send('/call "Publish the draft?" asks:comments')
    assert "Comment posted" in (await post_guest_comment(site, XSS_COMMENT, poll="P-2")).visible_text
    assert "1 comment is awaiting a response" in (await ana.send_dm("/inbox")).text
    page = await site.make_client().get("/harmattan/O-1")
    assert XSS_COMMENT in page.visible_text
    assert "<script>" not in page.text
    assert "Zoe" not in (await ana.send("/member list")).text


async def test_confirmation_link_posts_automatically_only_in_authors_browser(site: Site) -> None:
    """At a conference, anyone shares the author's IP address and can enter their email address."""
    await create_web_group(site)
    await site.world.get_actor("ana").send('/call "The draft" asks:comments')
    zoe, neighbour = site.make_client(), site.make_client()

    async def request_link(name: str) -> str:
        fields = {"f-text": "It is far too long.", "f-own_name": name, "f-own_mail": f"{name}@example.org"}
        form = await zoe.get("/harmattan/P-1")
        for _ in range(2):
            assert "Check your email" in (await zoe.click("Submit comment", form, **fields)).visible_text
        (email,) = (message for message in site.mail_server.take_emails() if name in message["To"])
        return get_email_link(email)

    late, link = await request_link("late"), await request_link("zoe")
    assert [cookie["max-age"] for cookie in zoe.http.cookie_jar] == ["3600"], "the browser is known for an hour"
    assert "Comment posted" not in (await neighbour.get(link, "GET", **{"Sec-Fetch-Dest": "document"})).visible_text
    assert "Comment posted" in (await zoe.get(link)).visible_text
    await site.world.get_actor("ana").send('/poll cancel P-1 "Too early" confirmed:yes')
    for days, error in (
        (0, "This poll has been cancelled"),
        (2, "This link has expired"),
    ):
        await site.world.advance(days=days)
        text = (await neighbour.get(late)).visible_text
        assert re.search(error, text), text
        assert "Your text It is far too long." in text


async def test_guest_is_emailed_the_response_and_can_resolve_it(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/call "The second draft" asks:comments text:"Use few colours." closes:"in 5 days"')
    await post_guest_comment(site, XSS_COMMENT)
    page = await site.make_client().get("/harmattan/P-1/comments")
    assert re.search(rf"Zoe Adler guest Harbour Co-op unverified · .* O-1 {re.escape(XSS_COMMENT)}", page.visible_text)
    assert page.dom.select(".badge", text="guest")
    assert "zoe@example.org" not in page.text
    await site.world.advance(days=6)
    await ana.send('/objection respond O-1 "Section 2 names them now." changes')  # Also after the close.
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    assert "Section 2 names them now." in " ".join(get_email_text(email).split())
    visitor = site.make_client()
    resolved = await visitor.click("Mark as resolved", await visitor.get(get_email_link(email)))
    assert "Marked as resolved" in resolved.visible_text


async def test_private_poll_is_hidden_from_guest_comment_form(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send('/poll "Written for the group?" closes:"in 9 days"')
    await publish_group(ana)
    for query in ("", "?poll=P-1", "?poll=P-1&kind=comment", "?kind=comment"):
        form = await site.make_client().get(f"/harmattan/ask/objection.raise{query}")
        assert "Written for the group" not in form.all_text, query
