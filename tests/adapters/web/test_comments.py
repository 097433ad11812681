"""Public comments on proposals from people without an account."""

from __future__ import annotations

from tests.support.scenarios.web_members import founded
from tests.support.site import Page, Site, link_in, text_of

HOSTILE = "<script>alert(1)</script> Clocks drift & stop."


async def writes(site: Site, text: str, mail: str = "zoe@example.org", poll: str = "P-1") -> Page:
    """Submit a comment as a guest, and confirm it through the emailed link on another device."""
    visitor, phone = site.visitor(), site.visitor()
    form = await visitor.reads(f"/harmattan/{poll}")
    labels = ("Your name", "Your e-mail address", "Organisation", "Your comment")
    assert all(f">{label}</label>" in form.text for label in labels)
    fields = {"f-text": text, "f-organisation": "Harbour Co-op"}
    submitted = await visitor.presses(
        "Send comment", form, **fields, **{"f-own_name": "Zoe Adler", "f-own_mail": mail}
    )
    assert f"Open the link that we send to {mail} to post it." in submitted.said
    assert "<form" not in submitted.text, "nothing asks for an address or a code"
    (email,) = site.letters.take()
    assert "With this link you post what you wrote." in text_of(email)
    assert "It is about the group “Harmattan" in " ".join(text_of(email).split())
    preview = await phone.reads(link_in(email))
    assert text in preview.said, "they read once more what they post"
    assert "Comment posted" not in preview.said, "scanners open links, too"
    return await phone.presses("Send comment", preview, **fields)


async def test_a_comment_from_outside_is_posted_by_a_link(site: Site) -> None:
    ana = site.world.person("ana")
    await founded(site, before='/poll "Written for the group?" closes:"in 9 days"')
    assert (await ana.says('/poll "Publish the draft?" closes:"in 5 days"')).ok
    assert "Comment posted" in (await writes(site, HOSTILE, poll="P-2")).said
    assert "Zoe Adler ⟦guest⟧ comments on “Publish the draft?”" in (await ana.whispers("/me")).text
    page = await site.visitor().reads("/harmattan/O-1")
    assert HOSTILE in page.said
    assert "<script>" not in page.text
    assert "Zoe" not in (await ana.says("/member list")).text


async def test_only_the_browser_that_wrote_a_comment_posts_it_without_a_press(site: Site) -> None:
    """At a conference, anyone shares the author's IP address and can enter their email address."""
    await founded(site)
    assert (await site.world.person("ana").says('/call "The draft" asks:comments')).ok
    zoe, neighbour = site.visitor(), site.visitor()

    async def request_link(name: str) -> str:
        fields = {"f-text": "It is far too long.", "f-own_name": name, "f-own_mail": f"{name}@example.org"}
        form = await zoe.reads("/harmattan/P-1")
        for _ in range(2):
            assert "Look into your e-mail" in (await zoe.presses("Send comment", form, **fields)).said
        (email,) = (message for message in site.letters.take() if name in message["To"])
        return link_in(email)

    late, link = await request_link("late"), await request_link("zoe")
    assert [cookie["max-age"] for cookie in zoe.http.cookie_jar] == ["3600"], (
        "the browser is known for an hour"
    )
    assert "Comment posted" not in (await neighbour.reads(link, "GET", **{"Sec-Fetch-Dest": "document"})).said
    assert "Comment posted" in (await zoe.reads(link)).said
    for days, error in ((20, "Too late"), (20, "This link has ended")):
        await site.world.passes(days=days)
        text = (await neighbour.reads(late)).said
        assert error in text
        assert "What you wrote It is far too long." in text


async def test_who_comments_from_outside_reads_the_answer_and_says_if_it_helps(site: Site) -> None:
    ana = site.world.person("ana")
    await founded(site)
    assert (
        await ana.says('/call "The second draft" asks:comments text:"Use few colours." closes:"in 5 days"')
    ).ok
    await writes(site, HOSTILE)
    page = await site.visitor().reads("/harmattan/comments?poll=P-1")
    assert f"Zoe Adler ⟦guest⟧, Harbour Co-op ⟦not confirmed⟧: {HOSTILE}" in page.said
    assert "zoe@example.org" not in page.text
    await site.world.passes(days=6)
    assert (await ana.says('/objection answer O-1 "Section 2 names them now." changes')).ok, (
        "also after the close"
    )
    await site.world.passes(days=1)
    (email,) = site.letters.take()
    assert "ana answered your comment: Section 2 names them now." in " ".join(text_of(email).split())
    visitor = site.visitor()
    resolved = await visitor.presses("Yes, resolved", await visitor.reads(link_in(email)))
    assert "Resolved. Thank you." in resolved.said


async def test_what_is_not_public_takes_no_comment_from_outside(site: Site) -> None:
    await founded(site, before='/poll "Written for the group?" closes:"in 9 days"')
    for query in ("", "?poll=P-1", "?poll=P-1&kind=comment", "?kind=comment"):
        form = await site.visitor().reads(f"/harmattan/ask/objection.raise{query}")
        assert "Written for the group" not in form.text, query
