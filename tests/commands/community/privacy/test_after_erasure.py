"""Nothing brings an erased person back, or goes on in their name."""

from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.scenarios.invitations import HLA, KAJA, collect_emails, send_invitations
from tests.support.scenarios.personal_data import list_data_traces
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import request_link, sign_in, submit_command
from tests.support.web.site import Site, get_email_link

MEMBERS = dict.fromkeys(("ana", "ben", "zoe"), GOVERNMENT)


async def invite_kaja(site: Site) -> str:
    """Create a group whose invitation Kaja accepts, and return a sign-in link of hers."""
    _, emails = await send_invitations(site, await create_web_group(site, is_public=False))
    await sign_in(site, get_email_link(emails[KAJA]))
    return await request_link(site, KAJA)


async def test_browsers_and_used_links_are_signed_out(site: Site) -> None:
    link = await invite_kaja(site)
    laptop = await sign_in(site, link)
    phone = await sign_in(site, await request_link(site, KAJA))

    await submit_command(laptop, "privacy erase", confirmed="yes")

    assert [(await browser.get("/inbox")).status for browser in (laptop, phone)] == [403, 403]
    assert "This link has expired" in (await site.make_client().get(link)).visible_text


async def test_pasted_list_skips_an_erased_address_until_she_asks_to_return(site: Site) -> None:
    await submit_command(await sign_in(site, await invite_kaja(site)), "privacy erase", confirmed="yes")
    ana = site.world.get_actor("ana")

    preview = await ana.send(f"/member import Kaja <{KAJA.upper()}> | Luz <luz@example.org> | Hla <{HLA}>")
    assert "Kaja has erased their data" in preview.text
    await ana.click("Send invitations")
    emails = await collect_emails(site, minutes=5)
    assert "luz@example.org" in emails
    assert KAJA not in map(str.lower, emails)

    await ana.send("/member import Kaja, government")
    await ana.send(f"/member import Kaja <{KAJA}>", expect="refusal")
    await ana.send(f"/member reinvite Kaja address:{KAJA}")
    assert KAJA in await collect_emails(site, days=1)


async def test_pasted_list_skips_an_erased_chat_account(world: World) -> None:
    ana, _, zoe = await create_group(world, members=MEMBERS)
    await zoe.send("/privacy erase confirmed:yes")

    assert "zoe has erased their data" in (await ana.send("/member import @zoe, government", expect="refusal")).text
    assert "zoe" not in (await ana.send("/member list")).text
    await ana.send("/member add @zoe government")


async def test_reminder_for_her_alone_ends_and_its_author_is_told(world: World) -> None:
    ana, ben, zoe = await create_group(world, members=MEMBERS)
    await ben.send('/reminder add "Bring cups" "in 20 days" to:@zoe')
    await ben.send('/reminder add "Bring tea" "in 20 days" to:"@zoe, @ana"')

    await zoe.send("/privacy erase confirmed:yes")

    reminders = (await ben.send("/reminder list")).text
    assert "Bring cups" not in reminders
    assert "Bring tea" in reminders
    assert "N-1 has ended" in (await ben.send("/inbox")).text
    assert "N-1" not in (await ana.send("/inbox")).text
    assert not await list_data_traces(world, "zoe")
