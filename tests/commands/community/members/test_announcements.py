"""The group is told of moves and removals of voters, by every route and without the reason."""

import pytest

from bot.framework.steps import BATCH_SIZE
from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, get_email_text


async def test_channel_is_told_once_of_each_change(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/member import "Zoe, government | Yul, government"')
    for line, post in (
        ("/member move @ben civil society", "ana has moved ben from government to civil society."),
        ("/join private sector", "ana has moved to private sector."),
        ('/member remove @ben @cleo "Rude." confirmed:yes', "ana has removed ben and cleo from the group."),
        ("/member reinstate cleo", "cleo has been reinstated."),
        ("/member add @ben government", "ana has moved ben from civil society to government."),
        ('/member remove Zoe "Rude."', "ana has removed Zoe from the group."),
        ("/privacy anonymise Yul confirmed:yes", "ana has removed a member from the group and erased their data."),
        ("/member role @dan observer", "ana has changed dan’s role to observer."),
        ("/undo confirmed:yes", "ana has undone a change. dan has the role of member again."),
        ("/member role @dan observer", "ana has changed dan’s role to observer."),
    ):
        assert (await ana.send(line)).get_post() == post
    assert not (await ana.send('/member remove @dan "Rude."')).posts


async def test_removal_through_a_platform_role_is_announced(world: World) -> None:
    ana, *_ = await create_group(world)
    yul, zoe = world.get_actors("yul", "zoe")
    for delegate in (yul, zoe):
        await delegate.add_platform_role("@delegates")
    await ana.send("/member add @delegates")
    assert (await yul.remove_platform_role("@delegates")).get_post().startswith("yul no longer has the")
    assert (await ana.send("/member remove @delegates")).get_post() == "ana has removed yul and zoe from the group."


@pytest.mark.postgres
@pytest.mark.parametrize("count", [1, BATCH_SIZE + 11])
async def test_member_without_a_channel_is_told_in_the_daily_message(site: Site, count: int) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    names = " ".join(f"@p{number}" for number in range(count))
    await ana.send(f"/member add {names} government")
    await ana.send("/member add @ben role:coordinator")
    await ana.send(f'/member remove {names} "Rude." confirmed:yes')
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    text = get_email_text(email)
    assert "ana has appointed ben as coordinator." in text
    assert text.count("ana has removed p") == 1
    assert count == 1 or f"{count - 10} more changes" in text
    assert "Rude" not in text
