"""Tests of command mentions, pasted command lines and the resolution of mentions to names."""

from __future__ import annotations

from typing import Any

import pytest

from adapters.discord.command_mentions import CommandMentions
from adapters.discord.directory import Directory
from adapters.discord.dispatch import _unquoted
from adapters.discord.markup import DiscordMarkup, NoticeMarkup
from bot.addresses import AccountRef, ChannelRef
from bot.framework.buttons import map_slash_names
from bot.i18n import Code, Text
from bot.models.interactions import Request, RequestSource, UserLocale
from bot.rendering.formatter import format_text
from tests.adapters.discord import payloads
from tests.adapters.discord.harness import Town
from tests.adapters.discord.test_payload import DECLARED
from tests.support.parsing import SPECS

TYPED = {**map_slash_names(SPECS.values()), **SPECS}


def hints(*, told: bool = True) -> CommandMentions:
    mentions = CommandMentions(TYPED)
    if told:
        mentions.learn([{"id": f"7{len(name)}", "name": name, "type": 1} for name in DECLARED.paths])
    return mentions


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("/me", "</inbox:75>"),
        ("/vote P-1 yes", "</vote:74> `poll:P-1 choice:yes`"),
        ('/poll vote P-1 yes reason:"It is time."', "</vote:74> `poll:P-1 choice:yes reason:It is time.`"),
        ('/poll "Lunch?"', "</poll:74> `question:Lunch?`"),
        ("/join government", "</join:74> `stakeholder:government`"),
        ("/join government role:observer", "</wg:72> `line:join government role:observer`"),
        ('/poll close "P-1"', '</wg:72> `line:poll close "P-1"`'),
        ("/poll show POLL", "</wg:72> `line:poll show POLL`"),
        ('group:"Tea party"', "`group:Tea party`"),
        ("/poll shwo P-1", "`/poll shwo P-1`"),
        ("/tea", "`/tea`"),
        ("P-1", "`P-1`"),
        ("closes:", "`closes:`"),
    ],
)
def test_a_command_can_be_clicked_and_its_options_have_names(code: str, expected: str) -> None:
    """A command without a slash command of its own is written after `/wg`."""
    assert DiscordMarkup(hints()).code(code, UserLocale()) == expected


def test_where_nothing_can_be_clicked_it_can_be_typed() -> None:
    assert DiscordMarkup(hints(told=False)).code("/vote P-1", UserLocale()) == "`/vote poll:P-1`"
    assert NoticeMarkup(hints()).code("/vote P-1", UserLocale()) == "/vote poll:P-1"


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
def test_one_pair_of_quotes_is_taken_away(raw: str, expected: str) -> None:
    assert _unquoted(raw) == expected


RESOLVED: Any = {
    "users": {
        "4002": {"id": "4002", "username": "ben", "global_name": "Ben Okri"},
        "4003": {"id": "4003", "username": "ben2", "global_name": "Ben Okri", "bot": True},
    },
    "members": {"4002": {"nick": None}},
    "channels": {"5": {"name": "tea"}},
    "roles": {"6": {"name": "youth"}},
}


async def read(text: str, resolved: Any = RESOLVED) -> Request:
    ana = AccountRef("discord", "", "4001")
    request = Request("1", ana, ChannelRef("discord", "1", "2"), RequestSource.SLASH, given={"text": text})
    return await Directory().of(request, resolved)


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
async def test_texts_have_names_in_them(raw: str, expected: str) -> None:
    assert (await read(raw)).given == {"text": expected}


async def test_who_is_mentioned_is_still_known() -> None:
    info = (await read("<@4002> <@4003> <@&6>")).known
    ben, robot = AccountRef("discord", "", "4002"), AccountRef("discord", "", "4003")
    assert info.mentions == {"@Ben-Okri": ben, "@Ben-Okri-2": robot}
    assert info.names == {ben: "Ben Okri", robot: "Ben Okri"}
    assert info.bots == {robot}
    assert list(info.user_groups) == ["@youth"]


@pytest.mark.parametrize("resolved", [None, [], {"users": None}, {"users": {"4002": 1}, "members": []}])
async def test_what_discord_does_not_say_has_a_number(resolved: Any) -> None:
    assert (await read("Ask <@4002>", resolved)).given == {"text": "Ask @4002"}


async def test_a_question_is_posted_with_names(discord_bot: Town) -> None:
    ana, ben = discord_bot.person("ana", administrator=True), discord_bot.person("ben")
    discord_bot.discord.channels.append({"id": "42", "type": 0, "name": "kitchen"})
    await ana.uses("group create", name="Tea")
    await ana.uses("join", stakeholder="government")
    await ana.uses("poll", question=f'"Shall <@{ben.number}> make <:matcha:77> in <#42>?"')
    shown = await ana.uses("poll show", poll="P-1")
    assert r"Shall \@Ben make :matcha: in \#kitchen?" in shown.text
    unknown = await ana.uses("wg", line='pol "Tea?"')
    command_id = next(command["id"] for command in discord_bot.discord.commands if command["name"] == "poll")
    assert f":{command_id}>" in unknown.text
    posted = [
        request.body
        for request in discord_bot.discord.requests
        if request.path.endswith(f"{payloads.HOME}/messages")
    ]
    assert not any(body["allowed_mentions"]["users"] for body in posted)


async def test_a_line_that_was_pasted_into_one_option_is_read_whole(discord_bot: Town) -> None:
    ana = discord_bot.person("ana", administrator=True)
    await ana.uses("group create", name="Tea")
    await ana.uses("join", stakeholder="government")
    posted = await ana.uses("poll", question='"Where do we meet?" Nairobi, Geneva closes:tomorrow')
    assert "**Posted:** Where do we meet?" in posted.text
    assert "Answers: Nairobi and Geneva." in posted.text
    assert "You voted **Nairobi**" in (await ana.uses("vote", poll="P-1 nairobi")).text
    assert "“It is near”" in (await ana.uses("vote", poll="P-1", choice='nairobi reason:"It is near"')).text
    posted = await ana.uses("poll", question='"Tea" for all?', closes='closes:"tomorrow"')
    assert '**Posted:** "Tea" for all?' in posted.text
    copied = await ana.uses("wg", line="</vote:74> `poll:P-2 choice:yes`")
    assert "You voted **yes**" in copied.text


def test_option_names_are_translated_and_their_values_are_not() -> None:
    line = Text("{line}", line=Code('/action "Say due:friday" due:friday'))
    formatted = format_text(line, UserLocale("fr"), NoticeMarkup(hints()))
    assert formatted == "/action texte:Say due:friday échéance:friday"
