"""A poll's background looks the same in an email as on its page."""

import pytest

from adapters.common.html.markdown import render_markdown
from adapters.email.rendering import OutgoingEmail, render_email
from bot.blocks import Quote
from bot.contracts.interactions import UserLocale
from bot.i18n import verbatim_text
from commands.integrations.email_replies.views import disable_links, make_text_excerpt
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.dom import parse_html
from tests.support.web.site import Site, parse_email_html


async def test_background_is_markdown_but_options_are_not(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    text = "## Plan\n- Run **three** pilots.\n\nRead [the plan](https://docs.example.org/plan)."
    await ana.send(f'/poll open "Which?" text:"{text}" options:"*One*, Two" binding:yes closes:"in 3 hours"')
    await site.world.advance(minutes=5)
    email = parse_email_html(site.mail_server.take_emails()[-1])
    for dom in (email, (await site.make_client().get("/harmattan/P-1")).dom):
        assert dom.select("h2", text="Plan")
        assert dom.select("li strong", text="three")
        assert dom.select("a", text="the plan")
        assert "the plan (docs.example.org)." in dom.text
        assert not dom.select("em")


def test_only_code_blocks_keep_their_indentation() -> None:
    code = Quote(verbatim_text("```\nquorum:\n  percent: 50\n```"), is_markdown=True)
    email = OutgoingEmail(
        recipient_address="ana@example.org",
        subject="Rules",
        blocks=[code],
        locale=UserLocale(),
        button_label=None,
        button_url="",
    )
    _, html = render_email(email, "Rules")
    assert [line for line in html.splitlines() if line.startswith(" ")] == ["  percent: 50"]


@pytest.mark.parametrize("rest", ["Run **three field pilots** soon.", "## Plan\n\nRun three pilots."])
def test_excerpt_ends_after_a_whole_paragraph(rest: str) -> None:
    assert make_text_excerpt(f"We agree.\n\n{rest}", 5) == "We agree."


@pytest.mark.parametrize(
    "text", ["[a](https://example.org)", r"https\:\/\/example.org", "[a [b]](<https&#58;//example.org>)"]
)
def test_markdown_cannot_restore_a_disabled_link(text: str) -> None:
    assert parse_html(render_markdown(text)).select("a")
    assert not parse_html(render_markdown(disable_links(text))).select("a")
