"""Everybody who reads a proposal can comment on it, also without an account."""

from __future__ import annotations

from tests.support.scenarios.web_members import founded
from tests.support.site import Page, Site, link_in, text_of

HOSTILE = "<script>alert(1)</script> Clocks drift & stop."


async def writes(site: Site, text: str, mail: str = "zoe@example.org", poll: str = "P-1") -> Page:
    """Somebody from outside fills in the form on the page, and follows the link in the e-mail on another device."""
    visitor, phone = site.visitor(), site.visitor()
    form = await visitor.reads(f"/harmattan/{poll}")
    asked = ("Your name", "Your e-mail address", "Organisation", "Your comment")
    assert all(f">{label}</label>" in form.text for label in asked)
    given = {"f-text": text, "f-organisation": "Harbour Co-op"}
    sent = await visitor.presses(
        "Send comment", form, **given, **{"f-own_name": "Zoe Adler", "f-own_mail": mail}
    )
    assert f"Open the link that we send to {mail} to post it." in sent.said
    assert "<form" not in sent.text, "nothing asks for an address or a code"
    (letter,) = site.letters.take()
    assert "With this link you post what you wrote." in text_of(letter)
    assert "It is about the group “Harmattan" in " ".join(text_of(letter).split())
    posts = await phone.reads(link_in(letter))
    assert text in posts.said, "they read once more what they post"
    assert "Comment posted" not in posts.said, "scanners open links, too"
    return await phone.presses("Send comment", posts, **given)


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
    """At a conference anybody has the author's IP address, and can type their e-mail address."""
    await founded(site)
    assert (await site.world.person("ana").says('/call "The draft" asks:comments')).ok
    zoe, neighbour = site.visitor(), site.visitor()

    async def link_of(name: str) -> str:
        typed = {"f-text": "It is far too long.", "f-own_name": name, "f-own_mail": f"{name}@example.org"}
        form = await zoe.reads("/harmattan/P-1")
        for _ in range(2):
            assert "Look into your e-mail" in (await zoe.presses("Send comment", form, **typed)).said
        (letter,) = (each for each in site.letters.take() if name in each["To"])
        return link_in(letter)

    late, link = await link_of("late"), await link_of("zoe")
    assert [cookie["max-age"] for cookie in zoe.http.cookie_jar] == ["3600"], (
        "the browser is known for an hour"
    )
    assert "Comment posted" not in (await neighbour.reads(link, "GET", **{"Sec-Fetch-Dest": "document"})).said
    assert "Comment posted" in (await zoe.reads(link)).said
    for days, why in ((20, "Too late"), (20, "This link has ended")):
        await site.world.passes(days=days)
        said = (await neighbour.reads(late)).said
        assert why in said
        assert "What you wrote It is far too long." in said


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
    (letter,) = site.letters.take()
    assert "ana answered your comment: Section 2 names them now." in " ".join(text_of(letter).split())
    visitor = site.visitor()
    said = await visitor.presses("Yes, resolved", await visitor.reads(link_in(letter)))
    assert "Resolved. Thank you." in said.said


async def test_what_is_not_public_takes_no_comment_from_outside(site: Site) -> None:
    await founded(site, before='/poll "Written for the group?" closes:"in 9 days"')
    for query in ("", "?poll=P-1", "?poll=P-1&kind=comment", "?kind=comment"):
        form = await site.visitor().reads(f"/harmattan/ask/objection.raise{query}")
        assert "Written for the group" not in form.text, query
