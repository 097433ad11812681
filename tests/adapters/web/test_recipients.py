"""Webhooks and mailing lists pause when the member who added them leaves a private group."""

import pytest

from tests.support.scenarios.groups import create_group
from tests.support.scenarios.invitations import collect_emails
from tests.support.scenarios.recipients import LIST, add_recipients
from tests.support.web.site import Site
from tests.support.web.webhook_receiver import WebhookReceiver, adopt_proposal


@pytest.mark.parametrize("departure", ["leaves", "is removed", "is erased", "leaves the chat"])
async def test_recipients_are_paused_until_a_coordinator_resumes_them(
    webhook_site: Site, receiver: WebhookReceiver, departure: str
) -> None:
    site = webhook_site
    ana, ben, *others = await create_group(site.world)
    await ana.send("/member role @ben coordinator")
    await add_recipients(site, ben, receiver.url)
    assert (await ana.send("/recipient list")).text.count("active, set up by ben") == 2

    outcome = await {
        "leaves": lambda: ben.send("/member leave confirmed:yes"),
        "is removed": lambda: ana.send('/member remove @ben "Changed employer."'),
        "is erased": lambda: ben.send("/privacy erase confirmed:yes"),
        "leaves the chat": ben.leave_workspace,
    }[departure]()
    notices = [*outcome.list_dms("ana"), *(await site.world.advance(days=1)).list_dms("ana")]
    assert "has left the group. Resume delivery?" in " ".join(notices)
    assert (await ana.send("/inbox")).text.count("Resume delivery?") == 2

    await adopt_proposal([ana, *others], "Green tea?", "P-1")
    site.world.get_message("Green tea?")  # The chat channel is not paused.
    assert "is paused" in (await ana.send("/webhook test 1", expect="refusal")).text
    assert not await collect_emails(site, days=1)
    assert not receiver.take_payloads()
    await others[0].send(f'/recipient resume "{LIST}"', expect="refusal")

    for name in ("127.0.0.1", LIST):
        assert "resumed" in (await ana.send(f'/recipient resume "{name}"')).text
    await ana.send('/poll "Black tea?"')
    emails = await collect_emails(site)
    assert emails.keys() == {LIST}
    assert "Green tea?" not in emails[LIST]["Subject"], "a mailing list does not get what it missed"
    assert [event["type"] for event in receiver.take_payloads()] == ["decision.created"], "the missed event follows"
    assert "Resume delivery?" not in (await ana.send("/inbox")).text


@pytest.mark.postgres
async def test_recipients_of_a_public_group_are_not_paused(webhook_site: Site, receiver: WebhookReceiver) -> None:
    ana, ben, *others = await create_group(webhook_site.world)
    for line in ("/member role @ben coordinator", "/group settings public:yes"):
        await ana.send(line)
    await add_recipients(webhook_site, ben, receiver.url)
    await webhook_site.world.advance(hours=49)
    await ben.send("/member leave confirmed:yes")
    await adopt_proposal([ana, *others], "Green tea?", "P-1")
    assert LIST in await collect_emails(webhook_site)
    assert len(receiver.take_payloads()) == 1


async def test_webhook_gets_no_decision_while_its_module_is_off(webhook_site: Site, receiver: WebhookReceiver) -> None:
    ana, *others = await create_group(webhook_site.world)
    await ana.send(f"/webhook add {receiver.url}")
    await ana.send("/group modules off:webhooks")

    await adopt_proposal([ana, *others], "Green tea?", "P-1")
    assert not receiver.take_payloads()
    assert "switched off" in (await ana.send("/webhook list")).text

    await ana.send("/group modules on:webhooks")
    await adopt_proposal([ana, *others], "Black tea?", "P-2")
    (event,) = receiver.take_payloads()
    assert "Black tea?" in event["text"]
