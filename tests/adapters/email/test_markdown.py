"""A poll's background looks the same in an email as on its page."""

from __future__ import annotations

import pytest

from adapters.common.html.markdown import render_markdown
from commands.integrations.email_replies.views import disable_links, make_text_excerpt
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site


async def test_background_is_markdown_but_options_are_not(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    text = "## Plan\n- Run **three** pilots.\n\nRead [the plan](https://docs.example.org/plan)."
    await ana.send(f'/poll open "Which?" text:"{text}" options:"*One*, Two" binding:yes closes:"in 3 hours"')
    await site.world.advance(minutes=5)
    body = site.mail_server.take_emails()[-1].get_body(("html",))
    assert body is not None
    for html in (body.get_content(), (await site.make_client().get("/harmattan/P-1")).text):
        for expected in (">Plan</h2>", "<li>Run <strong>three</strong>", ">the plan</a>", ">(docs.example.org)<"):
            assert expected in html
        assert "<em>" not in html


@pytest.mark.parametrize("rest", ["Run **three field pilots** soon.", "## Plan\n\nRun three pilots."])
def test_excerpt_ends_after_a_whole_paragraph(rest: str) -> None:
    assert make_text_excerpt(f"We agree.\n\n{rest}", 5) == "We agree."


@pytest.mark.parametrize(
    "text", ["[a](https://example.org)", r"https\:\/\/example.org", "[a [b]](<https&#58;//example.org>)"]
)
def test_markdown_cannot_restore_a_disabled_link(text: str) -> None:
    assert "<a " in render_markdown(text)
    assert "<a " not in render_markdown(disable_links(text))
