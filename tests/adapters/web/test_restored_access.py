"""Restoring a backup does not revive tokens, links, sessions or recipients that were revoked after it."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path

from bot.app.restore import restore
from tests.support.api_client import tool_of
from tests.support.scenarios.backups import backed_up, put_in_place
from tests.support.scenarios.invitations import KAJA, begun, invites, letters
from tests.support.scenarios.linked_accounts import code_of
from tests.support.scenarios.recipients import LIST, add_recipients
from tests.support.scenarios.web_sessions import THIEF, change_address, revert, sign_in
from tests.support.site import link_in, opened
from tests.support.webhook_receiver import Receiver


async def test_a_restore_revives_nothing_that_was_ended(tmp_path: Path, receiver: Receiver) -> None:
    url = f"sqlite:///{tmp_path / 'convenor.db'}"
    async with opened(url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        ana = await begun(site)
        link = link_in((await invites(site, ana, f'"Kaja <{KAJA}>, civil society"'))[1][KAJA])
        thief = await sign_in(site, link)
        (cookie,) = (f"{morsel.key}={morsel.value}" for morsel in thief.http.cookie_jar)
        revert_link = (await change_address(site, thief, THIEF))[KAJA]
        await add_recipients(site, ana, receiver.url)
        client, code = await tool_of(site, ana), await code_of(ana)
        backup = backed_up(site.world)
        for line in (
            '/token revoke "Script" sure:yes',
            "/webhook remove 1 sure:yes",
            f"/group home remove {LIST}",
        ):
            assert (await ana.says(line)).ok
        await revert(site, revert_link)
        await site.world.passes(minutes=1)
        clock = site.world.stage.clock

    put_in_place(backup, url)
    assert (await restore(url, None, clock)).revoked_tokens == 1

    async with opened(url, CONVENOR_WEBHOOK_NETWORKS="127.0.0.1") as site:
        ana, client.visitor = site.world.person("ana"), site.visitor()
        reply = await site.world.passes_until(clock.now() + timedelta(minutes=1))
        assert "All API tokens, sign-in links and calendar subscriptions were revoked." in " ".join(
            reply.posts
        )
        await client.says("/inbox")
        assert client.status == 401
        assert "This link has ended" in (await site.visitor().reads(link)).said
        assert (await site.visitor().reads("/inbox", Cookie=cookie)).status == 403
        assert not (await site.world.person("eve").whispers(f'/member link "{code}"')).ok

        assert "Your address is restored" in (await revert(site, revert_link)).said
        kaja = await sign_in(site, link_in((await letters(site))[KAJA]))
        assert (await kaja.reads("/inbox")).status == 200

        assert (await ana.says("/inbox")).text.count("paused, because a backup was restored") == 3
        assert (await ana.says('/poll "Green tea?"')).ok
        assert (await ana.says("/vote P-1 yes")).ok
        await kaja.presses("Yes", await kaja.reads("/inbox"))
        assert LIST not in await letters(site, days=20)
        assert "Passed" in (await ana.says("/poll show P-1")).text
        assert not receiver.take()
