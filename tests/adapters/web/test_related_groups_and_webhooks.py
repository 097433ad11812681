"""The pages of related groups and webhooks, and the sidebar's entry for liaison requests."""

from tests.support.scenarios.liaisons import LIAISON_REQUEST_LINE, TEAM, approve_subgroup
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_public_sees_only_public_subgroups_and_no_private_reason(site: Site) -> None:
    ana, _, dan, _ = await approve_subgroup(site.world)
    await ana.send('/subgroup extend "Drafting team" until:"31 july" reason:"They are slow"')
    await ana.send("/group settings public:yes")
    await site.world.advance(days=3)
    coordinator, member, outsider = [await sign_in_as(site, name) for name in ("ana", "ben", "eve")]
    page = await coordinator.get("/council/subgroups")
    assert "Reason: They are slow Extend mandate Unlink groups" in page.visible_text
    assert "Unlink groups" not in (await member.get("/council/subgroups")).all_text
    paths = "/council", "/council/subgroups", "/council/subgroups.json", "/api/v1/groups/council/subgroups"
    for path in paths:
        page = await outsider.get(path)
        assert (page.status, "Drafting" in page.text) == (200, False), path

    await dan.send("/group settings public:yes", TEAM)
    await site.world.advance(days=3)
    for path in paths:
        text = (await outsider.get(path)).all_text
        assert "Drafting team is a subgroup of Council." in text, path
        assert "They are slow" not in text, path


async def test_sidebar_leads_to_liaison_requests(site: Site) -> None:
    ana, *_ = await approve_subgroup(site.world)
    ben = await sign_in_as(site, "ben")
    await ana.send(LIAISON_REQUEST_LINE)
    page = await ben.get("/~1/polls")
    assert "Propose rules for closed names" in (await ben.click("Liaison requests", page)).visible_text


async def test_members_see_only_the_host_of_a_webhook_and_coordinators_can_remove_it(site: Site) -> None:
    ana, *_ = await approve_subgroup(site.world)
    await ana.send("/webhook add https://receiver.example/hooks/s3cret")
    coordinator, member = await sign_in_as(site, "ana"), await sign_in_as(site, "ben")
    page = await member.get("/~1/settings/webhooks")
    assert "receiver.example Active This webhook has no undelivered events." in page.visible_text
    assert not [text for text in ("s3cret", "whsec", "Add webhook", "Remove webhook") if text in page.all_text]
    confirmation = await coordinator.click("Remove webhook", await coordinator.get("/~1/settings/webhooks"))
    await coordinator.click("Remove webhook", confirmation)
    assert "This group has no webhooks." in (await member.get("/~1/settings/webhooks")).visible_text
