"""Who may act on a group's channels and accounts."""

from dataclasses import replace

from bot.addresses import ChannelRef
from bot.errors import ErrorCode
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused


async def test_member_cannot_create_a_sign_in_link_for_another(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/member import "Kofi, civil society"')
    await assert_refused(ben, "/account link who:Kofi", "Only a coordinator can send a sign-in link")


async def test_outsider_is_told_which_platform_role_they_lack(world: World) -> None:
    ana, ben, zoe = world.get_actors("ana", "ben", "zoe")
    await ben.add_platform_role("@delegates")
    await ana.send('/group create "Tea" stakeholders:"@delegates"')
    await assert_refused(zoe, '/action add "Buy tea"', "Only @delegates can vote in this group.")


async def test_founder_needs_the_channel_permissions_that_the_bot_would_use(world: World) -> None:
    ana = world.get_actor("ana")
    request = ana.make_request('/group create "Tea"')
    info = replace(request.platform_info, missing_author_permissions=("Send Messages",))
    refused = await ana.submit_request(replace(request, platform_info=info), expect="refusal")
    assert "give you these permissions first: Send Messages" in refused.text
    assert refused.error_code is ErrorCode.NOT_ALLOWED


async def test_administrator_cannot_remove_a_channel_of_another_workspace(world: World) -> None:
    ana, *_ = await create_group(world)
    elsewhere = ChannelRef("console", "elsewhere", "#far")
    await ana.submit_request(replace(ana.make_request("/group channel add group:Tea", "#far"), channel=elsewhere))
    boss = world.get_actor("boss")
    request = boss.make_request("/group channel remove #far")
    info = replace(request.platform_info, is_admin=True)
    refused = await boss.submit_request(replace(request, platform_info=info), expect="refusal")
    assert "the workspace or server that you administer" in refused.text
    assert refused.error_code is ErrorCode.NOT_ALLOWED
