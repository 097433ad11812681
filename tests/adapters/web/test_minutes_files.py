"""The minutes as Markdown, and the public version of approved minutes."""

import json

from markdown_it import MarkdownIt

from bot.domain.audit_chain import hash_entry
from tests.support.harness import Actor
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site


async def schedule_call(site: Site, ana: Actor) -> None:
    await ana.send("/member add @ben @cleo government")
    await ana.send('/meet "in 1 hour" "Call"')
    await site.world.get_actor("cleo").send("/meeting rsvp M-1 apologies")


async def read_minutes(site: Site) -> dict:
    """Read the minutes from the API, as a visitor."""
    return json.loads((await site.make_client().get("/api/v1/groups/harmattan/meetings/M-1")).text)["minutes"]


async def test_minutes_download_as_markdown(site: Site) -> None:
    ana = await create_web_group(site)
    amina, visitor = await add_web_member(site), site.make_client()
    await schedule_call(site, ana)
    await ana.send('/agenda add M-1 "Fees"')
    assert (await visitor.get("/harmattan/M-1.md")).status == 404
    await site.world.advance(hours=3)
    await ana.send('/minutes write M-1 who:@ana,@ben actions:"Ben to buy *tea* | Ana to buy cups" confirmed:yes')
    await ana.send('/minutes add M-1 "Agreed:\n# Not a heading\n<b>Bold</b>" item:1')
    await ana.send("/action done A-2")

    assert "/harmattan/M-1.md" in (await visitor.get("/harmattan/M-1")).dom.hrefs
    public, own = [await client.get("/harmattan/M-1.md") for client in (visitor, amina)]

    assert public.headers["Content-Disposition"] == 'attachment; filename="M-1.md"'
    assert ("Apologies" in own.text, "Apologies" in public.text) == (True, False)
    assert public.text == (await read_minutes(site))["markdown"]
    assert f"- [ ] Buy tea ([A-1]({site.url}/harmattan/A-1)) · ben\n- [x] Buy cups" in public.text
    tokens = MarkdownIt().parse(public.text)
    assert [token.tag for token in tokens if token.type == "heading_open"] == ["h1", "h2", "h2", "h2", "h3"]
    assert "<b>" not in MarkdownIt().render(public.text)


async def test_hiding_a_poll_withdraws_the_public_copy_that_quotes_it(site: Site) -> None:
    ana = await create_web_group(site)
    await schedule_call(site, ana)
    await site.world.advance(hours=1, minutes=5)
    await ana.send('/poll "Expel Zanzibar?"')
    await ana.send('/minutes add M-1 "It rained."')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")

    approved = await read_minutes(site)
    assert "Zanzibar" in approved["text"]
    assert hash_entry(approved["text"]) in (await site.make_client().get("/harmattan/record.json")).text
    await ana.send('/poll cancel P-1 "Too early."')

    await ana.send('/poll redact P-1 "It names somebody"')

    hidden = await read_minutes(site)
    assert "Zanzibar" not in str(hidden)
    assert "It rained." in hidden["text"]
    assert "erased or hidden" in hidden["status_label"]
    assert not hidden["is_exact_copy"]
    await ana.click("Undo")
    assert await read_minutes(site) == approved
