"""Tests that everybody has a route, and that mentions reveal neither a vote nor an anonymous objector."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator

import pytest
from sqlmodel import col, select

from bot.delivery_failures import DeliveryFailure
from bot.domain.notifications import MemberState
from bot.errors import GatewayError
from bot.ids import PersonId
from bot.ports.store import TrackedEmail
from storage.account import reach
from storage.groups.tables import Account, Membership
from storage.polls.voter_rolls import RollEntry
from storage.session import UnitOfWork
from tests.support.chat.flaky_gateway import make_outage_error
from tests.support.harness import START
from tests.support.scenarios.chat_and_email import ChatAndEmailWorld, ReceivedMessage, open_chat_and_email_world
from tests.support.scenarios.groups import create_group

REFUSAL = GatewayError("no", permanent=True, failure=DeliveryFailure.RECIPIENT_REFUSED)
POLL = '/poll open "Adopt?" closes:"8 december 12:00"'


@pytest.fixture
async def tea(database_url: str) -> AsyncIterator[ChatAndEmailWorld]:
    """A group on Tuesday at 09:00. Ben and Cleo get mentions, and the others direct messages."""
    async with open_chat_and_email_world(database_url, START) as tea:
        await create_group(tea.world, members=dict.fromkeys(("ana", "ben", "cleo", "dev", "eli"), "government"))
        await tea.send("ben", "/settings messages:channel")
        await tea.send("cleo", "/settings messages:channel zone:Asia/Tokyo")
        yield tea


def list_posts(tea: ChatAndEmailWorld) -> list[ReceivedMessage]:
    return [post for post in tea.list_messages("#main", "Notify me privately") if not post.is_silent]


def list_lines(tea: ChatAndEmailWorld, text: str) -> list[str]:
    """List when a line with this text was posted, and whom it mentioned."""
    return [
        f"{post.received_at:%a %H:%M} {line.partition(':')[0]}"
        for post in list_posts(tea)
        for line in post.text.splitlines()
        if text in line
    ]


async def read_notified(tea: ChatAndEmailWorld) -> set[str]:
    query = select(Membership.name).join_from(Membership, RollEntry).where(col(RollEntry.notified_at).is_not(None))
    return await tea.world.read_db(lambda tx: set(tx.exec(query)))


async def read_states(tea: ChatAndEmailWorld) -> dict[PersonId, MemberState]:
    return await tea.world.read_db(lambda tx: reach.get_member_states(tx, 1, tea.now))


@pytest.mark.postgres
async def test_daily_items_share_one_post_at_the_groups_hour(tea: ChatAndEmailWorld) -> None:
    await tea.send("eli", "/settings messages:off")
    reply = await tea.send("ana", POLL)
    assert "3 people will be notified by Wed 2 Dec, 09:00.\neli cannot be reached." in reply.text
    await tea.send("ana", '/poll open "Publish?" closes:"8 december 12:00"')
    assert await read_notified(tea) == {"ana"}
    await tea.world.advance(days=1)
    assert len(list_posts(tea)) == 1
    assert list_lines(tea, "Adopt?") == list_lines(tea, "Publish?") == ["Wed 09:00 @ben and @cleo"]
    assert await read_notified(tea) == {"ana", "ben", "cleo", "dev"}


async def test_mention_is_audible_after_an_outage_and_counts_only_then(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", POLL)
    await tea.world.advance(hours=23, minutes=50)
    tea.chat.outage = make_outage_error()
    await tea.send("ana", '/action add "Book the room" who:@ben')
    await tea.world.advance(minutes=20)
    assert await read_notified(tea) == {"ana"}
    tea.chat.outage = None
    await tea.world.advance(hours=1)
    assert len(list_lines(tea, "Adopt?")) == len(list_lines(tea, "Book the room")) == 1
    assert "ben" in await read_notified(tea)


@pytest.mark.parametrize("options", ["votes:secret", ""])
async def test_poll_mentions_people_whether_or_not_they_have_voted(tea: ChatAndEmailWorld, options: str) -> None:
    await tea.send("ana", f"{POLL} {options}")
    await tea.send("ben", "/vote P-1 yes")
    await tea.world.advance(days=1, hours=1)
    await tea.send("ana", "/poll remind P-1")
    await tea.world.advance(days=2)
    await tea.send("cleo", "/vote P-1 no")
    await tea.world.advance(days=4)
    assert list_lines(tea, "Adopt?") == [f"{day} 09:00 @ben and @cleo" for day in ("Wed", "Thu", "Mon")]


async def test_non_binding_poll_mentions_people_only_on_request(tea: ChatAndEmailWorld) -> None:
    tea.chat.queue_failures(REFUSAL, channel="@dev")
    await tea.send("ana", f"{POLL} binding:no")
    await tea.send("ben", "/vote P-1 yes")
    await tea.world.advance(days=6, hours=1)
    assert list_posts(tea) == []
    await tea.send("ana", "/poll remind P-1")
    await tea.world.advance(days=1)
    assert list_lines(tea, "Adopt?") == ["Tue 09:00 @ben, @cleo and @dev"]


async def test_reminders_keep_their_text_private_and_cannot_pester(tea: ChatAndEmailWorld) -> None:
    for number in range(5):
        await tea.send("ana", f'/remind @ben "Doctor {number}" in 1 minute')
        await tea.world.advance(minutes=10)
    await tea.world.advance(days=1)
    times = ("Tue 09:03", "Tue 09:13", "Tue 09:23", "Wed 09:00")
    assert list_lines(tea, "You have a reminder from ana.") == [f"{time} @ben" for time in times]
    assert tea.list_messages("#main", "Doctor") == []
    assert "Doctor 4" in (await tea.send("ben", "/inbox")).text


@pytest.mark.parametrize("bounces", [False, True])
async def test_refused_message_moves_to_email_and_then_to_a_mention(tea: ChatAndEmailWorld, bounces: bool) -> None:
    await tea.invite("ana", "mail", accepts=False)
    email = tea.email_accounts["mail"]

    def link_to_dev(tx: UnitOfWork) -> None:
        person_id = tx.list_matching_people(1, "dev", None)[0].person_id
        assert person_id is not None
        tx.exec(select(Account).where(Account.ref == email)).one().person_id = person_id

    await tea.world.app.store.write(link_to_dev)
    tea.chat.queue_failures(REFUSAL, channel="@dev")
    if bounces:
        tea.email.queue_failures(REFUSAL, channel=f"@{email.user}")
    await tea.send("ana", POLL)
    await tea.world.advance(days=2)
    assert tea.list_times("mail", "Adopt?") == ([] if bounces else ["Wed 2 09:00"])
    assert [line[:9] for line in list_lines(tea, "@dev")] == (["Wed 09:00"] if bounces else [])
    assert "dev" in await read_notified(tea)


@pytest.mark.parametrize("objector", ["ben", "dev", "eli"])
async def test_response_does_not_identify_an_anonymous_objector(tea: ChatAndEmailWorld, objector: str) -> None:
    """Ben gets mentions, Dev refuses the message, and Eli receives it."""
    await tea.send("ana", f"{POLL} method:consent")
    raised = await tea.send(objector, '/objection raise P-1 "Too costly" attribution:member')
    assert raised.text.count("Notify me privately") == int(objector == "ben")
    states = await read_states(tea)
    tea.chat.queue_failures(REFUSAL, channel="@dev")
    response = await tea.send("ana", '/objection respond O-1 "There is a budget." unchanged')
    await tea.world.advance(hours=1)
    assert "notified" not in response.text
    assert "reached" not in response.text
    assert list_posts(tea) == []
    assert await read_states(tea) == states
    assert await read_notified(tea) == {"ana"}
    assert len(tea.list_messages(objector, "There is a budget.")) == int(objector == "eli")
    assert "There is a budget." in (await tea.send(objector, "/inbox")).text
    for number in range(3):  # The response has not used up any of Ana's immediate messages.
        assert "within two minutes" in (await tea.send("ana", f'/action add "Task {number}" who:@{objector}')).text
        await tea.world.advance(minutes=5)


async def test_cancellation_does_not_mention_only_those_who_have_voted(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", POLL)
    await tea.send("ben", "/vote P-1 yes")
    await tea.send("ana", '/poll cancel P-1 "Wrong draft"')
    await tea.world.advance(days=1)
    assert list_lines(tea, "@") == ["Wed 09:00 @ben and @cleo"]


async def test_email_that_bounces_later_has_notified_nobody(tea: ChatAndEmailWorld) -> None:
    await tea.publish_page("ana", "tea")
    await tea.invite("ana", "fay")
    await tea.send("ana", POLL)
    await tea.world.advance(days=1, hours=1)
    assert "fay" in await read_notified(tea)
    (message,) = tea.list_messages("fay", "Adopt?")
    email = TrackedEmail("id", tea.email_accounts["fay"], (), "", message.received_at, tea.now)
    await tea.world.app.store.write(lambda tx: tx.record_bounce(email, tea.now))
    assert "fay" not in await read_notified(tea)


async def test_removing_an_option_mentions_nobody_and_says_so(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", '/poll open "Where?" Accra, Bern, Cusco binding:no closes:"8 december 12:00"')
    await tea.send("ben", "/vote P-1 Bern")
    await tea.world.advance(days=1, hours=1)
    assert "only if you remind voters" in (await tea.send("ana", "/poll remove P-1 Bern")).text
    await tea.world.advance(days=2)
    assert list_lines(tea, "Where?") == []


@pytest.mark.parametrize(
    "lines", [(), (("ana", "/poll remind P-1"),), (("dev", "/vote P-1 no"), ("ana", '/poll cancel P-1 "Wrong draft"'))]
)
async def test_mention_after_a_refusal_does_not_show_who_has_voted(
    tea: ChatAndEmailWorld, lines: tuple[tuple[str, str], ...]
) -> None:
    await tea.send("ana", POLL)
    await tea.world.advance(days=1, hours=1)
    for name, line in lines:
        await tea.send(name, line)
    tea.chat.queue_failures(REFUSAL, channel="@dev")
    await tea.world.advance(days=5)
    assert "@dev: You have a new item in your inbox." in tea.list_messages("#main", "@dev:")[0].text


async def test_email_to_a_wrong_address_has_notified_nobody(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "fay", accepts=False)
    await tea.send("ana", POLL)
    await tea.world.advance(days=1, hours=1)
    assert "fay" in await read_notified(tea)
    tea.email.outage = make_outage_error()
    await tea.send("ana", "/member reinvite fay address:fay@example.net")
    assert "fay" not in await read_notified(tea)


async def test_linking_accounts_neither_loses_nor_repeats_a_notification(tea: ChatAndEmailWorld) -> None:
    await tea.send("ana", POLL)
    await tea.send("dev", '/action add "Book the room" who:@eli')
    await tea.world.advance(days=1, hours=1)
    await tea.send("eli", "/action done A-1")
    await tea.send("zoe", '/group create "Coffee"', "#coffee")
    dev, zoe = tea.world.get_actors("dev", "zoe")
    (code, *_) = re.findall(r"account\s+link\s+([\w-]+)", (await zoe.send_dm("/account link")).text)
    await dev.send_dm(f"/account link {code}")
    await dev.click("Link accounts")
    await tea.world.advance(days=1)
    assert len(tea.list_messages("zoe", "Book the room")) == 1
    assert tea.list_messages("zoe", "Adopt?") == []


async def test_item_without_a_group_is_mentioned_but_not_named(tea: ChatAndEmailWorld) -> None:
    await tea.send("zoe", '/group create "Coffee"', "#coffee")
    await tea.send("ben", "/join government", "#coffee")
    await tea.send("zoe", '/member remove @ben "Rude"', "#coffee")
    await tea.world.advance(days=2)
    assert list_lines(tea, "You have a new item in your inbox.") == ["Wed 09:00 @ben"]
    assert tea.list_messages("#main", "Coffee") == []


async def test_bounced_invitation_can_be_corrected_during_a_secret_ballot(tea: ChatAndEmailWorld) -> None:
    await tea.invite("ana", "fay", accepts=False)
    tea.email.queue_failures(REFUSAL, channel=f"@{tea.email_accounts['fay'].user}")
    await tea.send("ana", f"{POLL} votes:secret")
    await tea.world.advance(days=1, hours=1)
    await tea.send("ana", "/member reinvite fay address:fay@example.net")
    assert "fay" in await read_notified(tea)
