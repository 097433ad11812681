"""Tests of command mentions, pasted command lines and the resolution of mentions to names."""

from dataclasses import replace
from typing import Any

import pytest

from adapters.discord.command_mentions import CommandMentions
from adapters.discord.directory import DiscordDirectory
from adapters.discord.dispatch import _unquote_value
from adapters.discord.markup import DiscordMarkup, NotificationMarkup
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, RequestSource, UserLocale
from bot.i18n import Code, Text
from bot.rendering.formatter import format_text
from tests.adapters.discord.native_commands import get_command_mentions, get_command_payload


def make_command_mentions(*, synced: bool = True) -> CommandMentions:
    names = [command["name"] for command in get_command_payload() if synced]
    return replace(get_command_mentions(), command_ids_by_name={name: 70 + len(name) for name in names})


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("/inbox", "</inbox:75>"),
        ("/vote P-1 yes", "</vote:74> `poll:P-1 choice:yes`"),
        ('/poll vote P-1 yes reason:"It is time."', "</vote:74> `poll:P-1 choice:yes reason:It is time.`"),
        ('/poll "Lunch?" advisory', "</poll open:74> `question:Lunch? binding:False`"),
        ('/poll "Lunch?" quorum:3', '</convenor:78> `command:poll "Lunch?" quorum:3`'),
        ("/join government", "</join:74> `stakeholder:government`"),
        ("/poll list closed", "</poll list:74> `state:closed`"),
        ("/poll P-1 close", "</poll close:74> `poll:P-1`"),
        ("/action assign A-1 @ana", "</action assign:76> `action:A-1 who:@ana`"),
        ("/action assign A-1 who:Kaja", "</convenor:78> `command:action assign A-1 who:Kaja`"),
        ("/group create", "</setup:75>"),
        ("/privacy", "</convenor:78> `command:privacy`"),
        ("/member", "</member list:76>"),
        ("/wg account link", "`/wg account link`"),
        ('group:"Tea party"', "`group:Tea party`"),
        ("/poll shwo P-1", "`/poll shwo P-1`"),
        ("/tea", "`/tea`"),
        ("P-1", "`P-1`"),
        ("closes:", "`closes:`"),
    ],
)
def test_command_is_formatted_as_mention_with_named_options(code: str, expected: str) -> None:
    assert DiscordMarkup(make_command_mentions()).render_code(code, UserLocale()) == expected


def test_command_is_plain_text_where_mention_is_unavailable() -> None:
    assert (
        DiscordMarkup(make_command_mentions(synced=False)).render_code("/vote P-1", UserLocale()) == "`/vote poll:P-1`"
    )
    assert NotificationMarkup(make_command_mentions()).render_code("/vote P-1", UserLocale()) == "/vote poll:P-1"


@pytest.mark.parametrize(
    ("raw", "expected"),
    [
        ('"Shall we meet?"', "Shall we meet?"),
        ("“Shall we meet?”", "Shall we meet?"),
        ("« On y va ? »", " On y va ? "),
        ('"Red" "Blue"', '"Red" "Blue"'),
        ('"Tea" or coffee?', '"Tea" or coffee?'),
        ('5" or 6"?', '5" or 6"?'),
        ('"Tea', '"Tea'),
        ('when:"friday"', 'when:"friday"'),
        ("", ""),
    ],
)
def test_enclosing_quotes_are_stripped(raw: str, expected: str) -> None:
    assert _unquote_value(raw) == expected


RESOLVED: Any = {
    "users": {
        "4002": {"id": "4002", "username": "ben", "global_name": "Ben Okri"},
        "4003": {"id": "4003", "username": "ben2", "global_name": "Ben Okri", "bot": True},
    },
    "members": {"4002": {"nick": None}},
    "channels": {"5": {"name": "tea"}},
    "roles": {"6": {"name": "youth"}},
}


async def resolve_text(text: str, resolved: Any = RESOLVED) -> Request:
    ana = AccountRef("discord", "", "4001")
    request = Request("1", ana, ChannelRef("discord", "1", "2"), RequestSource.SLASH, arguments={"text": text})
    return await DiscordDirectory().resolve_mentions(request, resolved)


@pytest.mark.parametrize(
    ("raw", "expected"),
    [
        ("Ask <@4002>, <@!4002>!", "Ask @Ben-Okri, @Ben-Okri!"),
        ("<@4002> or <@4003>?", "@Ben-Okri or @Ben-Okri-2?"),
        ("In <#5>, with <@&6> <a:party:77><:tea_pot:78>", "In #tea, with @youth :party::tea_pot:"),
        ("Try </poll open:99>", "Try /poll open"),
        ("<@9>, <#9>, <@&9>", "@9-2, #9, @9"),
        ("At <t:1796396400:F> or <t:1796396400>", "At 2026-12-04 15:00 UTC or 2026-12-04 15:00 UTC"),
        ("1 < 2 <b> <@everyone>", "1 < 2 <b> <@everyone>"),
    ],
)
async def test_mentions_are_replaced_with_names(raw: str, expected: str) -> None:
    assert (await resolve_text(raw)).arguments == {"text": expected}


async def test_mentioned_users_and_roles_are_recorded() -> None:
    info = (await resolve_text("<@4002> <@4003> <@&6>")).platform_info
    ben, robot = AccountRef("discord", "", "4002"), AccountRef("discord", "", "4003")
    assert info.mentions.accounts == {"@Ben-Okri": ben, "@Ben-Okri-2": robot}
    assert info.mentions.names == {ben: "Ben Okri", robot: "Ben Okri"}
    assert info.mentions.bots == {robot}
    assert list(info.mentions.user_groups) == ["@youth"]


@pytest.mark.parametrize("resolved", [None, [], {"users": None}, {"users": {"4002": 1}, "members": []}])
async def test_unresolved_mention_falls_back_to_id(resolved: Any) -> None:
    assert (await resolve_text("Ask <@4002>", resolved)).arguments == {"text": "Ask @4002"}


def test_option_names_are_translated_but_values_are_not() -> None:
    line = Text("{line}", line=Code('/action "Say due:friday" due:friday'))
    formatted = format_text(line, UserLocale("fr"), NotificationMarkup(make_command_mentions()))
    assert formatted == "/action add texte:Say due:friday échéance:friday"
