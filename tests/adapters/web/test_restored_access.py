"""Restoring a backup does not revive tokens, links, sessions or recipients that were revoked after it."""

from datetime import timedelta
from pathlib import Path

from bot.app.restore import restore_backup
from tests.support.scenarios.backups import create_backup, replace_database_file
from tests.support.scenarios.invitations import KAJA, collect_emails, open_draft_poll, send_invitations
from tests.support.scenarios.linked_accounts import request_link_code
from tests.support.scenarios.recipients import LIST, add_recipients
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import (
    THIEF,
    change_address,
    revert_address_change,
    sign_in,
)
from tests.support.web.api_client import create_api_client
from tests.support.web.site import get_email_link, open_site
from tests.support.web.webhook_receiver import WebhookReceiver


async def test_restore_does_not_revive_revoked_access(tmp_path: Path, receiver: WebhookReceiver) -> None:
    url = f"sqlite:///{tmp_path / 'convenor.db'}"
    async with open_site(url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        ana = await create_web_group(site, is_public=False)
        await open_draft_poll(site)
        link = get_email_link((await send_invitations(site, ana, f'"Kaja <{KAJA}>, civil society"'))[1][KAJA])
        thief = await sign_in(site, link)
        (cookie,) = (f"{morsel.key}={morsel.value}" for morsel in thief.http.cookie_jar)
        revert_link = (await change_address(site, thief, THIEF))[KAJA]
        await add_recipients(site, ana, receiver.url)
        client, code = await create_api_client(site, ana), await request_link_code(ana)
        backup = create_backup(site.world)
        for line in (
            '/token revoke "Script" confirmed:yes',
            "/webhook remove 1 confirmed:yes",
            f"/group channel remove {LIST}",
        ):
            await ana.send(line)
        await revert_address_change(site, revert_link)
        await site.world.advance(minutes=1)
        clock = site.world.simulation.clock

    replace_database_file(backup, url)
    assert (await restore_backup(url, None, clock)).revoked_token_count == 1

    async with open_site(url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        ana, client.client = site.world.get_actor("ana"), site.make_client()
        reply = await site.world.advance_to(clock.now() + timedelta(minutes=1))
        assert "All API tokens, sign-in links and calendar subscriptions have been revoked." in " ".join(reply.posts)
        assert (await client.get("/me")).status == 401
        assert "This link has expired" in (await site.make_client().get(link)).visible_text
        assert (await site.make_client().get("/inbox", Cookie=cookie)).status == 403
        await site.world.get_actor("eve").send_dm(f'/account link "{code}"', expect="refusal")

        assert (
            "Your previous email address has been restored"
            in (await revert_address_change(site, revert_link)).visible_text
        )
        await site.world.advance(minutes=1)
        (email,) = (email for email in site.mail_server.take_emails() if "sign-in link" in email["Subject"])
        kaja = await sign_in(site, get_email_link(email))
        assert (await kaja.get("/inbox")).status == 200

        assert (await ana.send("/inbox")).text.count(
            "paused as a precaution because Convenor was restored from a backup"
        ) == 2
        await ana.send('/poll "Green tea?"')
        await ana.send("/vote P-1 yes")
        await kaja.click("Yes", await kaja.click("Read and vote", await kaja.get("/inbox")))
        assert LIST not in await collect_emails(site, days=20)
        assert "Passed" in (await ana.send("/poll show P-1")).text
        assert not receiver.take_payloads()
