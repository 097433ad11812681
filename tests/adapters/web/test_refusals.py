"""What the site refuses to visitors, expired pages and links from a coordinator."""

from adapters.common.links.group_creation import make_create_first_group_url
from storage.members import memberships
from storage.session import UnitOfWork
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.refusals import assert_refused
from tests.support.web.site import Site


async def test_coordinator_cannot_erase_a_member_of_another_group(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    (zoe,) = await create_group(site.world, name="Coffee", members={"zoe": ""}, channel="#coffee")
    await ana.send('/member import "Kofi, civil society"')
    await zoe.send('/member import "Kofi, civil society"', "#coffee")

    def merge_namesakes(tx: UnitOfWork) -> None:
        first, second = (memberships.list_by_name(tx, group_id, "kofi")[0] for group_id in (1, 2))
        memberships.get_membership_row(tx, second.id).person_id = first.person_id

    await site.world.app.store.write(merge_namesakes)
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
