"""Webhook delivery to a loopback receiver: events, signatures, retries and SSRF protection."""

import json
import re
from datetime import datetime
from ipaddress import ip_network

import jsonschema_rs
import pytest
from standardwebhooks import Webhook, WebhookVerificationError

from adapters.webhooks.gateway import WebhookGateway, sign_webhook
from bot.addresses import ChannelRef
from bot.contracts.interactions import MessageContent, UserLocale
from bot.contracts.webhooks import WebhookRequest, is_allowed_destination
from bot.errors import GatewayError
from bot.system import VirtualClock
from scripts.docs.api import OPENAPI_FILE
from tests.support.harness import START
from tests.support.scenarios.groups import create_group
from tests.support.web.api_client import ApiClient
from tests.support.web.site import Site
from tests.support.web.webhook_receiver import WebhookReceiver, adopt_proposal

SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"


def test_signature_matches_standard_webhooks_example() -> None:
    """The example comes from the specification, and its reference libraries test it too."""
    signed = sign_webhook(SECRET, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, b'{"test": 2432232314}')
    assert signed == "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="


@pytest.mark.postgres
async def test_decision_lifecycle_sends_signed_events(
    webhook_site: Site, receiver: WebhookReceiver, monkeypatch: pytest.MonkeyPatch
) -> None:
    ana, ben, *_ = people = await create_group(webhook_site.world)
    await adopt_proposal(people, "Before anybody listened?", "P-1")
    await ana.send("/group settings public:yes")
    await webhook_site.world.advance(days=3)
    await ben.send(f"/webhook add {receiver.url}", expect="refusal")
    added = await ana.send(f"/webhook add {receiver.url}")
    (secret,) = re.findall(r"whsec_\S+", added.text)
    assert "Decisions will now be sent to 127.0.0.1" in added.get_post()
    await ben.send('/decision minority D-1 "Too soon"')
    assert not receiver.received, "the public does not know it, and it fell before the receiver came"

    await adopt_proposal(people, "Green tea?", "P-2")
    ((headers, body),) = receiver.received
    assert b"own reasons" not in body
    with monkeypatch.context() as patch:  # The library compares the timestamp with the real clock.
        now = webhook_site.world.simulation.clock.now()
        patch.setattr("standardwebhooks.webhooks.datetime", type("Clock", (datetime,), {"now": lambda tz: now}))
        event = Webhook(secret).verify(body, dict(headers))
        with pytest.raises(WebhookVerificationError):
            Webhook(secret).verify(body.replace(b"Green", b"Black"), dict(headers))
    assert receiver.take_payloads() == [event]
    assert (event["type"], event["data"]["outcome"]["is_adopted"]) == ("decision.created", True)
    (decision,) = (await ApiClient(webhook_site.make_client()).get("decisions"))["items"]
    del decision["history"]
    assert event["data"] == decision, "a webhook carries no history"
    assert event["text"].startswith("Tea: D-2 Green tea?")
    assert event["text"].endswith(event["url"])
    assert (await webhook_site.make_client().get(event["url"])).status == 200
    document = json.loads(OPENAPI_FILE.read_text(encoding="utf-8"))
    schema = document["webhooks"][event["type"]]["post"]["requestBody"]["content"]["application/json"]["schema"]
    jsonschema_rs.validate({**schema, "components": document["components"]}, event)

    await ben.send('/decision minority D-2 "Too soon"')
    await adopt_proposal(people, "Black tea?", "P-3")
    await ana.send("/decision supersede D-2 D-3")
    assert [(item["type"], item["data"]["id"]) for item in receiver.take_payloads()] == [
        ("decision.created", "D-3"),
        ("decision.updated", "D-2"),
    ]
    texts = [added.get_post(), *[(await ben.send(line)).text for line in ("/webhook", "/audit show")]]
    assert not any("s3cret" in text or secret in text for text in texts)
    await ana.send("/webhook remove 127.0.0.1")
    await adopt_proposal(people, "White tea?", "P-4")
    assert not receiver.received


async def test_rejection_is_sent_as_the_guide_says(webhook_site: Site, receiver: WebhookReceiver) -> None:
    ana, *_ = people = await create_group(webhook_site.world)
    await ana.send(f"/webhook add {receiver.url}")
    await ana.send('/poll "Green tea?"')
    for person in people:
        await person.send("/vote P-1 no")
    await ana.send("/poll close P-1")
    (event,) = receiver.take_payloads()
    assert (event["type"], event["data"]["outcome"]["is_adopted"]) == ("decision.created", False)
    document = json.loads(OPENAPI_FILE.read_text(encoding="utf-8"))
    assert "passed or rejected" in json.dumps(document["webhooks"]["decision.created"])


async def test_text_of_an_event_mentions_nobody(webhook_site: Site, receiver: WebhookReceiver) -> None:
    ana, *_ = people = await create_group(webhook_site.world)
    await ana.send(f"/webhook add {receiver.url}")
    await adopt_proposal(people, "Tell <!channel> and @everyone?", "P-1")
    (event,) = receiver.take_payloads()
    assert event["text"].startswith("Tea: D-1 Tell ‹!channel› and @\u200beveryone?")


async def test_failed_delivery_is_retried_with_same_id_and_reported(
    webhook_site: Site, receiver: WebhookReceiver, caplog: pytest.LogCaptureFixture
) -> None:
    ana, ben, *_ = people = await create_group(webhook_site.world)
    await ana.send(f"/webhook add {receiver.url}")
    receiver.status = 307
    await adopt_proposal(people, "Green tea?", "P-1")
    assert "keep failing" not in (await ana.send("/inbox")).text
    assert any("keep failing" in text for text in (await webhook_site.world.advance(hours=2)).list_dms("ana"))
    assert "keep failing" not in (await ben.send("/inbox")).text
    await webhook_site.world.advance(days=2)
    assert "Convenor will keep retrying" in (await ana.send("/webhook")).text
    assert any("stopped retrying" in text for text in (await webhook_site.world.advance(days=1)).list_dms("ana"))
    assert len(receiver.received) == 12, "and no redirect was followed"
    assert "Convenor has stopped retrying: HTTP 307" in (await ana.send("/inbox")).text
    receiver.status = 200
    await ana.click("Retry delivery")
    assert len({(headers["webhook-id"], body) for headers, body in receiver.received}) == 1
    assert len(receiver.take_payloads()) == 13
    assert "keep failing" not in (await ana.send("/inbox")).text
    await ana.send("/webhook test 1")
    assert [event["type"] for event in receiver.take_payloads()] == ["webhook.test"]
    assert "s3cret" not in caplog.text
    assert "whsec_" not in caplog.text


async def test_webhook_cannot_target_private_network(site: Site, receiver: WebhookReceiver) -> None:
    ana, *_ = await create_group(site.world)
    for url in (
        "http://example.org",
        "https://127.0.0.1",
        "https://localhost:8321",
        "https://[::1]/",
        "ftp://a.b",
    ):
        await ana.send(f"/webhook add {url}", expect="refusal")
    gateway = WebhookGateway((), VirtualClock(START))
    for host in ("localhost", "127.0.0.1", "2130706433", "127.1", "0x7f.0.0.1", "[::ffff:127.0.0.1]"):
        request = WebhookRequest(f"http://{host}:{receiver.port}/", SECRET, "{}", START)
        with pytest.raises(GatewayError):
            await gateway.post(ChannelRef("webhook", "", "key"), MessageContent((), UserLocale(), webhook=request))
    assert not receiver.received


def test_only_public_addresses_are_reachable() -> None:
    for address in (
        "10.0.0.1",
        "169.254.169.254",
        "100.64.0.1",
        "0.0.0.1",
        "224.0.0.1",
        "fd00::1",
        "fe80::1",
        "::ffff:10.0.0.1",
        "64:ff9b::a00:1",
        "2002:a00:1::",
    ):
        assert not is_allowed_destination(address, (), is_encrypted=True), address
    for address in ("1.1.1.1", "2606:4700::1111"):
        assert is_allowed_destination(address, (), is_encrypted=True)
        assert not is_allowed_destination(address, (ip_network("10.0.0.0/8"),), is_encrypted=False)
