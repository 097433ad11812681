"""What the site refuses to visitors, expired pages and links from a coordinator."""

from __future__ import annotations

import re

from adapters.common.links.group_creation import make_create_first_group_url
from tests.support.harness import Actor
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.refusals import assert_refused
from tests.support.scenarios.web_sessions import sign_in, submit_command
from tests.support.web.site import Site, WebClient


async def sign_in_as_kofi(site: Site, coordinator: Actor) -> WebClient:
    await coordinator.send('/member import "Kofi, civil society"')
    reply = await coordinator.send("/account link who:Kofi")
    return await sign_in(site, re.findall(r"http\S+/in/\S+", reply.text)[0])


async def test_link_from_a_coordinator_cannot_vote_on_the_rules(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    kofi = await sign_in_as_kofi(site, ana)
    await activate_group(site.world)
    await ana.send("/charter propose consent")
    refused = await submit_command(kofi, "poll vote", poll="P-1", choice="yes", expect="refusal")
    assert "You cannot vote on the decision rules through a link from a coordinator" in refused.visible_text
    assert refused.status == 403


async def test_link_from_a_coordinator_cannot_change_the_email_address(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    kofi = await sign_in_as_kofi(site, ana)
    url, fields = (await kofi.get("/account")).get_submission("Sign out on this device")
    refused = await kofi.post(url, fields | {"do": "mail", "mail": "ana@example.org"}, expect="refusal")
    assert "a coordinator could also use the link" in refused.visible_text
    assert refused.status == 403
    assert not site.mail_server.take_emails()


async def test_coordinator_cannot_erase_a_member_of_another_group(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    (zoe,) = await create_group(site.world, name="Coffee", members={"zoe": ""}, channel="#coffee")
    await zoe.send("/group settings public:yes", "#coffee")
    await zoe.send("/group settings joining:everybody", "#coffee", expect="prompt")
    await zoe.click("Allow anyone to join")
    await site.world.advance(days=3)
    kofi = await sign_in_as_kofi(site, ana)
    await kofi.click("Join", await kofi.get("/coffee/ask/member.join"), **{"f-stakeholder": "civil society"})
    await assert_refused(ana, "/privacy anonymise Kofi confirmed:yes", "Kofi also belongs to other groups")


async def test_visitor_cannot_read_a_report_from_before_the_group_was_public(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await site.world.advance(days=32)
    await publish_group(ana)
    visitor = site.make_client()
    assert (await visitor.get("/tea/reports?period=2027")).status == 200
    assert (await visitor.get("/tea/reports?period=2026")).status == 404


async def test_expired_form_for_the_first_group_is_refused_once_a_group_exists(site: Site) -> None:
    visitor = site.make_client()
    form = await visitor.get(make_create_first_group_url(site.platform.links))
    await create_group(site.world)
    await site.world.advance(hours=25)
    refused = await visitor.click("Continue", form, expect="refusal", **{"f-name": "Coffee"})
    assert "This page has expired" in refused.visible_text
    assert refused.status == 403
