"""What the API withholds from members and from the public."""

from bot.errors import ErrorCode
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.refusals import assert_refused
from tests.support.web.api_client import ApiClient, create_api_client
from tests.support.web.site import Site


async def test_member_cannot_filter_members_by_how_they_are_notified(site: Site) -> None:
    _, ben, *_ = await create_group(site.world)
    client = await create_api_client(site, ben)
    refused = await client.get("members?notifications=not_reached")
    assert refused.problem == (403, "not_allowed")
    assert "Only coordinators can see how members are notified." in refused.text


async def test_public_cannot_read_a_turn_from_before_the_group_was_public(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await ana.send("/rotation create facilitator every:wednesday")
    await site.world.advance(days=9)
    await publish_group(ana)
    public = ApiClient(site.make_client(), "")
    assert (await public.get("turns/T-1")).problem == (404, "not_found")
    assert (await public.get("turns/T-3")).status == 200


async def test_outsider_cannot_create_a_token(site: Site) -> None:
    await create_group(site.world)
    await assert_refused(
        site.world.get_actor("zoe"), "/token add name:Script", "You must join a group", code=ErrorCode.CONFLICT
    )


async def test_support_without_a_wording_is_for_the_first_words(site: Site) -> None:
    ana, ben, cleo, dan = await create_group(site.world)
    await ana.send('/consensus "Rent the hall"')
    await ben.send('/object P-1 "The cover has a typo"')
    early, late = [await create_api_client(site, member) for member in (cleo, dan)]
    first = (await early.post("objections/O-1/support", {}))["wording"]
    await ben.send('/object P-1 "The author must resign"')

    for body in ({}, {"wording": first}):
        assert (await late.post("objections/O-1/support", body, expect="any")).problem == (409, "conflict")
    present = (await late.get("objections/O-1"))["wording"]
    assert (await late.post("objections/O-1/support", {"wording": present}))["supporter_names"] == ["cleo", "dan"]
