"""Offers of help, within one group and between related groups."""

import pytest

from bot.contracts.interactions import Reply
from bot.errors import ErrorCode
from tests.support.harness import World, format_response
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.scenarios.liaisons import TEAM, approve_subgroup

OFFER = '/liaison offer "Translation into French" due:"20 december"'


NETWORK_MEMBERS = {"ana": "", "ben": "government affiliation:Harbour", "chi": GOVERNMENT}


async def test_requesting_an_offer_assigns_an_action_item_and_keeps_the_offer(world: World) -> None:
    ana, ben, chi = await create_group(world, name="Network", members=NETWORK_MEMBERS)
    card = (await ben.send(OFFER)).get_post()
    assert "Harbour offers: Translation into French" in card
    assert "Offered by ben until Sun 20 Dec" in card
    assert "your own offer" in (await ben.click("Request this", expect="refusal")).text
    await chi.click("Request this")
    assert "already been requested" in (await chi.click("Request this", expect="refusal")).text
    await ana.click("Request this")
    assert (await ben.send("/action")).text.count("Translation into French") >= 2
    assert "0 open requests. Offers of help: 1." in (await chi.send("/liaison list")).text

    await world.advance(days=25)
    assert "The offer has expired." in format_response(Reply(world.get_message("Harbour offers").blocks))
    assert "no longer available" in (await chi.send("/liaison claim Q-1", expect="refusal")).text


async def test_only_the_member_or_a_facilitator_withdraws_an_offer(world: World) -> None:
    ana, ben, chi = await create_group(world, name="Network", members=NETWORK_MEMBERS)
    await ben.send(OFFER)
    assert (await chi.send("/liaison withdraw Q-1", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    assert "The offer was withdrawn." in (await ben.send("/liaison withdraw Q-1")).get_post()
    assert "Request this" in (await ben.click("Undo")).get_post()
    await ana.send("/liaison withdraw Q-1")
    await ana.send('/liaison send "Who can host?" who:anybody')
    assert (await ben.send("/liaison withdraw Q-2", expect="refusal")).error_code is ErrorCode.NOT_ALLOWED


async def test_offers_are_limited_for_each_member_and_end_when_they_leave(world: World) -> None:
    ana, ben, chi = await create_group(world, name="Network", members=NETWORK_MEMBERS)
    for number in range(5):
        await ben.send(f'/liaison offer "Room {number}"')
    assert "You already have 5 open offers" in (await ben.send(OFFER, expect="refusal")).text
    await chi.send(OFFER)
    await ben.send("/member leave confirmed:yes")
    await world.advance(hours=1)
    assert "Offers of help: 1." in (await ana.send("/liaison list")).text


@pytest.mark.postgres
async def test_offer_keeps_its_organisation_until_the_author_is_erased(world: World) -> None:
    _, ben, _ = await create_group(world, name="Network", members=NETWORK_MEMBERS)
    await ben.send(OFFER)
    for line, name in (("/member leave confirmed:yes", "Harbour"), ("/privacy erase confirmed:yes", "Network")):
        await ben.send(line)
        await world.advance(minutes=65)
        card = format_response(Reply(world.get_message("offers: Translation").blocks))
        assert f"{name} offers:" in card
        assert "The offer was withdrawn." in card


async def test_related_group_requests_an_offer_from_the_member_s_group(world: World) -> None:
    ana, ben, _, eve = await approve_subgroup(world)
    posted = await eve.send(OFFER, TEAM)
    (card,) = (post.text for post in posted.step.posts if post.channel_name == "#main")
    assert "Drafting team offers: Translation into French" in card
    assert "eve" not in card
    assert "Request sent" in (await ben.send("/liaison claim Q-1")).text
    assert "already been requested" in (await ana.send("/liaison claim Q-1", expect="refusal")).text
    assert "Translation into French\nRespond by" in (await eve.send("/inbox", TEAM)).text
    await eve.send('/liaison respond Q-2 "Send me the text"', TEAM)
    await ana.send("/liaison withdraw Q-1", expect="refusal")
    await ana.send('/subgroup remove "Drafting team"')
    assert "no longer available" in (await ana.send("/liaison claim Q-1", expect="refusal")).text


async def test_public_group_does_not_publish_a_private_offer(world: World) -> None:
    ana, ben, _, eve = await approve_subgroup(world)
    await ana.send("/group settings public:yes")
    await eve.send(OFFER, TEAM)
    assert "This offer is private" in (await ben.send("/liaison claim Q-1", expect="refusal")).text
    await ben.send('/liaison claim Q-1 text:"Please translate our charter"')
    assert "French" not in (await ana.send("/liaison Q-2")).text
