"""Webhook delivery to a loopback receiver: events, signatures, retries and SSRF protection."""

from __future__ import annotations

import re
from ipaddress import ip_network

import pytest

from adapters.webhooks.gateway import Webhooks, signature
from bot.addresses import ChannelRef
from bot.errors import GatewayError
from bot.models.interactions import MessageContent, UserLocale
from bot.models.webhooks import WebhookRequest, may_reach
from bot.system import VirtualClock
from tests.support.harness import START
from tests.support.scenarios.poll_group import four
from tests.support.site import Site
from tests.support.webhook_receiver import Receiver, decides

SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"


def test_the_signature_is_that_of_standard_webhooks() -> None:
    """The example comes from the specification, and its reference libraries test it too."""
    signed = signature(SECRET, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, b'{"test": 2432232314}')
    assert signed == "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="


async def test_a_decision_falls_is_carried_out_and_is_replaced(allowing: Site, receiver: Receiver) -> None:
    ana, ben, *_ = people = await four(allowing.world)
    await decides(people, "Before anybody listened?", "P-1")
    await ana.says("/group set public:yes")
    await allowing.world.passes(days=3)
    assert not (await ben.says(f"/webhook add {receiver.url}")).ok
    added = await ana.says(f"/webhook add {receiver.url}")
    (secret,) = re.findall(r"whsec_\S+", added.text)
    assert "decisions are sent to 127.0.0.1" in added.post()
    await ana.says("/decision status D-1 done")
    assert not receiver.came, "the public does not know it, and it fell before the receiver came"

    await decides(people, "Green tea?", "P-2")
    ((headers, body),) = receiver.came
    assert headers["webhook-signature"] == signature(
        secret, headers["webhook-id"], int(headers["webhook-timestamp"]), body
    )
    assert b"own reasons" not in body
    (event,) = receiver.take()
    assert (event["type"], event["data"]["adopted"]) == ("decision.made", True)
    feed = (await allowing.visitor().reads("/tea/decisions.atom")).text
    for name in ("id", "title", "updated", "summary"):
        assert f"<{name}>{event['data'][name]}</{name}>" in feed
    assert f'href="{event["data"]["link"]}"' in feed

    for line in (
        '/decision review D-2 "in 30 days"',
        "/decision status D-2 under-way",
        "/decision status D-2 done",
    ):
        assert (await ana.says(line)).ok
    await decides(people, "Black tea?", "P-3")
    assert (await ana.says("/decision supersede D-2 D-3")).ok
    assert [(item["type"], item["data"]["decision"]) for item in receiver.take()] == [
        ("decision.changed", "D-2"),
        ("decision.carried_out", "D-2"),
        ("decision.made", "D-3"),
        ("decision.changed", "D-2"),
    ]
    texts = [added.post(), *[(await ben.says(line)).text for line in ("/webhook", "/record show")]]
    assert not any("s3cret" in text or secret in text for text in texts)
    assert (await ana.says("/webhook remove 127.0.0.1")).ok
    await ana.says("/decision status D-3 done")
    assert not receiver.came


async def test_a_partly_implemented_decision_is_not_reported_as_carried_out(
    allowing: Site, receiver: Receiver
) -> None:
    ana, *_ = people = await four(allowing.world)
    await ana.says(f"/webhook add {receiver.url}")
    await ana.says('/poll "Tell <!channel> and @everyone?" parts:"Purpose | Scope"')
    for person in people:
        await person.says("/vote P-1 yes")
    await allowing.world.passes(days=8)
    await ana.says('/decision status D-1 "done = 1 | stopped = 2"')
    _, changed = receiver.take()
    assert (changed["type"], changed["data"]["progress"]) == ("decision.changed", "partly-implemented")
    assert changed["text"].startswith("Tea: D-1 Tell ‹!channel› and @\u200beveryone?")


async def test_many_parts_are_one_event(allowing: Site, receiver: Receiver) -> None:
    ana, *_ = people = await four(allowing.world)
    await ana.says(f"/webhook add {receiver.url}")
    await ana.says('/poll "Adopt the report?" parts:"Purpose | Scope | Fees"')
    for person in people:
        await person.says("/vote P-1 yes")
    await allowing.world.passes(days=8)
    for line in ('/decision status D-1 "done = 1, 2"', "/decision status D-1.3 done"):
        assert (await ana.says(line)).ok
    created, changed, implemented = receiver.take()
    assert (created["type"], created["data"]["link"], implemented["type"]) == (
        "decision.made",
        None,
        "decision.carried_out",
    )
    assert changed["data"]["parts"] == {"1": "done", "2": "done", "3": "not-started"}


async def test_an_action_and_undo_change_a_decision_too(allowing: Site, receiver: Receiver) -> None:
    ana, *_ = people = await four(allowing.world)
    await ana.says(f"/webhook add {receiver.url}")
    await decides(people, "Green tea?", "P-1")
    for line in ('/action add "Buy tea" poll:P-1', "/action done A-1"):
        await ana.says(line)
    assert receiver.take()[-1]["data"]["progress"] == "under-way"
    await ana.says("/decision status D-1 done")
    await ana.presses("Undo")
    assert [event["data"]["progress"] for event in receiver.take()] == ["done", "under-way"]


async def test_a_receiver_that_fails_gets_the_same_id_for_days_and_coordinators_hear_of_it(
    allowing: Site, receiver: Receiver, caplog: pytest.LogCaptureFixture
) -> None:
    ana, ben, *_ = people = await four(allowing.world)
    await ana.says(f"/webhook add {receiver.url}")
    receiver.status = 307
    await decides(people, "Green tea?", "P-1")
    assert "keeps failing" not in (await ana.says("/inbox")).text
    assert any("keeps failing" in text for text in (await allowing.world.passes(hours=2)).told("ana"))
    assert "keeps failing" not in (await ben.says("/inbox")).text
    await allowing.world.passes(days=2)
    assert "I keep trying" in (await ana.says("/webhook")).text
    await allowing.world.passes(days=1)
    assert len(receiver.came) == 12, "and no redirect was followed"
    assert "I have stopped trying: HTTP 307" in (await ana.says("/inbox")).text
    receiver.status = 200
    assert (await ana.presses("Send again")).ok
    assert len({(headers["webhook-id"], body) for headers, body in receiver.came}) == 1
    assert len(receiver.take()) == 13
    assert "keeps failing" not in (await ana.says("/inbox")).text
    assert (await ana.says("/webhook test 1")).ok
    assert [event["type"] for event in receiver.take()] == ["webhook.test"]
    assert "s3cret" not in caplog.text
    assert "whsec_" not in caplog.text


async def test_nobody_reaches_the_network_of_the_server(site: Site, receiver: Receiver) -> None:
    ana, *_ = await four(site.world)
    for url in (
        "http://example.org",
        "https://127.0.0.1",
        "https://localhost:8321",
        "https://[::1]/",
        "ftp://a.b",
    ):
        assert not (await ana.says(f"/webhook add {url}")).ok, url
    gateway = Webhooks((), VirtualClock(START))
    for host in ("localhost", "127.0.0.1", "2130706433", "127.1", "0x7f.0.0.1", "[::ffff:127.0.0.1]"):
        request = WebhookRequest(f"http://{host}:{receiver.port}/", SECRET, "{}", START)
        with pytest.raises(GatewayError):
            await gateway.post(
                ChannelRef("webhook", "", "key"), MessageContent((), UserLocale(), webhook=request)
            )
    assert not receiver.came


def test_which_addresses_are_public() -> None:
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
        assert not may_reach(address, (), is_encrypted=True), address
    for address in ("1.1.1.1", "2606:4700::1111"):
        assert may_reach(address, (), is_encrypted=True)
        assert not may_reach(address, (ip_network("10.0.0.0/8"),), is_encrypted=False)
