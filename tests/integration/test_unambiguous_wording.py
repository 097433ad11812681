"""Statements that must be unambiguous, and the same on every surface."""

import re

import pytest

from adapters.discord.markup import DiscordMarkup
from adapters.slack.markup import SlackMarkup
from bot.contracts.interactions import UserLocale
from bot.i18n import Text
from bot.rendering import phrases
from bot.rendering.formatter import Markup, PlainMarkup, format_text
from commands import FEATURES
from commands.community.groups.commands import CharterPresetChoice
from commands.governance.charters.selectors import load_presets
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group, publish_group
from tests.support.scenarios.invitations import KAJA, open_draft_poll, send_invitations
from tests.support.scenarios.new_groups import activate_group
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, get_email_text

NON_BINDING = "The result is non-binding."


@pytest.mark.parametrize("markup", [SlackMarkup(), DiscordMarkup()])
def test_chats_show_authorship_by_layout(markup: Markup) -> None:
    def render(text: Text) -> str:
        return format_text(text, UserLocale(), markup)

    assert render(phrases.with_badge("Zoe", Text("guest"))) == "Zoe `guest`"
    assert "Zoe `guest`" not in render(Text("{name}", name="Zoe `guest`"))
    note = phrases.format_text_or_erased_placeholder("No\nResolved")
    assert render(Text("Zoe:{note}Reply", note=note)) == "Zoe:\n> No\n> Resolved\nReply"


def test_plain_text_prefixes_further_lines_of_user_text() -> None:
    note = phrases.format_text_or_erased_placeholder("No\nResolved")
    assert format_text(note, UserLocale(), PlainMarkup()) == "No\n> Resolved"


async def test_non_binding_poll_says_so_before_the_vote(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/poll open "Tea?" binding:no')
    assert NON_BINDING in (await ben.send("/vote P-1", expect="prompt")).text
    assert NON_BINDING in (await ben.send("/poll show P-1")).text
    await ana.send('/poll open "Coffee?"')
    assert NON_BINDING not in (await ben.send("/vote P-2", expect="prompt")).text


async def test_invitation_names_the_group_and_labels_a_quick_poll(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await open_draft_poll(site)
    await ana.send("/poll cancel P-1")
    await ana.send('/poll open "Tea?" binding:no')
    email = (await send_invitations(site, ana))[1][KAJA]
    assert "Harmattan" in email["Subject"]
    assert email["From"].addresses[0].display_name == "Convenor"
    assert re.search(r"Tea\?\n.* Quick poll by ana", get_email_text(email))


async def test_time_slots_in_an_email_are_readable(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/poll open "When?" method:availability options:"12 jan 7:00 | 13 jan 7:00"')
    await site.world.advance(days=1)
    (text,) = map(get_email_text, site.mail_server.take_emails())
    assert re.search(r"1\. Tue 12 Jan 2027, \d\d:00 (UTC|in \w+)", text), text
    assert "2027-01-12T" not in text


async def test_closed_non_binding_poll_states_a_preference(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Where?" options:"Lima | Oslo" binding:no')
    await ana.send("/vote P-1 Lima")
    assert (
        await world.advance(days=7)
    ).get_post() == "Where?\nLima preferred. Private sector and civil society did not vote."


async def test_balanced_poll_says_that_only_one_stakeholder_group_voted(world: World) -> None:
    people = await create_group(world, members={"ana": GOVERNMENT, "ben": GOVERNMENT, "cleo": GOVERNMENT})
    await people[0].send("/charter propose balanced")
    await people[0].send('/poll open "Tea?"')
    for person in people:
        await person.send("/vote P-1 yes")
    outcome = (await world.advance(days=7)).get_poll_outcome()
    assert "Only one stakeholder group voted: government." in outcome


async def test_rejected_motion_is_a_decision_that_takes_minority_views(world: World) -> None:
    ana, *others = await create_group(world)
    await ana.send('/poll open "Tea?"')
    for person in others:
        await person.send("/vote P-1 no")
    await world.advance(days=7)
    assert re.search(r"D-1.*Rejected", (await ana.send("/decision list")).text, re.DOTALL)
    await ana.send('/decision minority D-1 "Tea is good"')
    assert "Tea is good" in (await ana.send("/decision show D-1")).text


async def test_member_who_left_is_told_so(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await activate_group(world)
    await ana.send('/poll open "Tea?"')
    await world.advance(hours=1)
    await ben.send("/member leave")
    assert "You left the group during this poll" in (await ben.send("/vote P-1 yes", expect="refusal")).text
    await ben.send(f"/member join {GOVERNMENT}")
    assert "You voted Yes" in (await ben.send("/vote P-1 yes")).text


async def test_group_can_be_created_with_any_preset(world: World) -> None:
    assert set(CharterPresetChoice) == set(load_presets())
    ana = world.get_actor("ana")
    await ana.send('/group create "Tea" rules:gnso-working-group')
    assert "GNSO working group" in (await ana.send("/charter show")).text


async def test_objecting_to_a_call_for_comments_opens_the_comment_form(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await publish_group(ana)
    await ana.send('/call "Thoughts?" asks:comments')
    zoe = world.get_actor("zoe")
    assert "comment" in (await zoe.send("/object P-1", expect="prompt")).text.partition("Required fields:")[2]
    assert "Comment posted" in (await zoe.send('/object P-1 "Too long"')).text


async def test_monthly_digest_names_its_period(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/digest schedule "every month"')
    text = (await ana.send("/digest show")).text
    assert re.match(r"Digest for Tea · .+ to .+", text)
    assert "week" not in text.partition("\n")[0]


async def test_mistyped_vote_is_not_offered_as_a_reason(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/poll open "Tea?"')
    assert "reason:yse" not in (await ana.send("/vote P-1 yse", expect="refusal")).text


def test_help_headings_are_capitalised() -> None:
    assert all(feature.description.source[0].isupper() for feature in FEATURES)
