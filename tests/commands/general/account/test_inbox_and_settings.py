"""Personal commands: the inbox, help and settings."""

from __future__ import annotations
import re
import pytest
from bot.errors import ErrorCode
from commands import FEATURES
from commands.general.account.views.help_topics import GLOSSARY
from tests.support.harness import World
from tests.support.snapshot import played_once

TYPED = [
    handler.command
    for feature in FEATURES
    for handler in feature.commands
    if handler.command.permission.of_people
]


@played_once
async def tea(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea WG"')
    await ben.says("/member join government")


# Inbox


async def test_the_inbox_shows_every_group_wherever_one_asks(world: World) -> None:
    await tea(world)
    ben = world.person("ben")
    await ben.says('/group create "Coffee"', "#coffee")
    for response in (
        await ben.says("/me"),
        await ben.says("/inbox", "#elsewhere"),
        await ben.whispers("/wg"),
    ):
        assert "Tea WG" in response.text
        assert "Coffee" in response.text
    # The current channel's group comes first.
    assert (text := (await ben.says("/me", "#coffee")).text).index("Coffee") < text.index("Tea WG")


async def test_who_has_no_seat_in_the_group_of_a_channel_can_take_one_at_once(world: World) -> None:
    await tea(world)
    cleo = world.person("cleo")
    await cleo.says("/me")
    response = await cleo.presses("Join")
    assert "Tea WG" in response.text or "stakeholder" in response.text


# Help


NOUNS = sorted({command.path.partition(" ")[0] for command in TYPED})


async def test_a_topic_has_sixty_words_at_most_and_an_example(world: World) -> None:
    for topic in (*NOUNS, *(term.named("en") for term in GLOSSARY)):
        response = await world.person("ana").says(f"/help {topic}")
        assert response.ok, topic
        assert len(re.findall(r"[^\W_][\w’'-]*", response.text)) <= 60, response.text
        assert any(line.startswith("For example: /") for line in response.text.splitlines()), response.text
        for command in TYPED if topic in NOUNS else ():
            noun, _, verb = command.path.partition(" ")
            assert noun != topic or verb in response.text


async def test_every_command_has_a_page_of_its_own(world: World) -> None:
    for command in TYPED:
        response = await world.person("ana").says(f"/help {command.path}")
        assert response.ok, command.path
        assert response.text.startswith(f"/{command.get_slash_name() or command.path}")
        assert len(response.text.splitlines()) <= 12, response.text


async def test_commands_of_the_clock_are_nobodys_business(world: World) -> None:
    aliases = {name for command in TYPED for name in command.aliases}
    paths = [
        handler.command.path
        for feature in FEATURES
        for handler in feature.commands
        if not handler.command.permission.of_people and handler.command.path not in aliases
    ]
    assert paths
    paths += [job.kind for feature in FEATURES for job in feature.jobs if job.kind not in aliases]
    for path in paths:
        assert (await world.person("ana").says(f"/help {path}")).why is ErrorCode.NOT_FOUND


@pytest.mark.parametrize(
    ("text", "suggestion"), [("membr", "/help member"), ("member jion", "/help member join")]
)
async def test_an_unknown_topic_is_answered_with_the_nearest(
    world: World, text: str, suggestion: str
) -> None:
    rejected = await world.person("ana").says(f"/help {text}")
    assert rejected.why is ErrorCode.NOT_FOUND
    assert suggestion in rejected.text


async def test_a_question_leads_to_the_last_word_that_has_help(world: World) -> None:
    assert "Vote in an open poll" in (await world.person("ana").says("/help how do I vote?")).text


async def test_a_topic_like_nothing_leads_to_the_list(world: World) -> None:
    rejected = await world.person("ana").says("/help zzzzzz")
    assert rejected.why is ErrorCode.NOT_FOUND
    assert "/help" in rejected.text


async def test_a_noun_alone_is_a_question(world: World) -> None:
    assert "/member join" in (await world.person("ana").says("/member")).text


# Settings


async def test_one_chooses_a_language_and_keeps_it(world: World) -> None:
    await tea(world)
    ben, ana = world.people("ben", "ana")
    assert (await ben.says("/settings language:French")).ok
    await world.restarts()
    assert "français" in (await ben.says("/settings")).text
    assert "English" in (await ana.says("/settings")).text
    await ben.says("/settings language:auto")
    assert "English" in (await ben.says("/settings")).text


async def test_one_chooses_a_zone_and_moments_follow(world: World) -> None:
    await tea(world)
    ben = world.person("ben")
    assert (await ben.says('/settings zone:"new york"')).text == "Saved: New York."
    assert "Time zone: New York" in (await ben.says("/settings")).text
    await ben.says("/settings zone:auto")
    assert "Time zone: UTC" in (await ben.says("/settings")).text


@pytest.mark.parametrize(
    ("text", "saved"),
    [
        ("zone:Senegal", "Saved: Dakar."),
        ("zone:Allemagne", "Saved: Berlin."),
        ("new york", "Saved: New York."),
        ("français", "Enregistré\xa0: français."),
        ("french", "Enregistré\xa0: français."),
    ],
)
async def test_countries_and_languages_are_understood(world: World, text: str, saved: str) -> None:
    assert (await world.person("ana").says(f"/settings {text}")).text == saved


async def test_what_nobody_can_choose_is_refused(world: World) -> None:
    for text, expected in [
        ("zone:Brazil", "Try America/Sao_Paulo"),
        ("zone:Sengal", "Try Africa/Dakar."),
        ("zone:naroibi", "Try Africa/Nairobi"),
        ("zone:EST", "I do not know the time zone “EST”."),
        ("language:klingon", "I speak English, "),
        ("at:3:00", "Choose one of 7, 8, 9"),
    ]:
        rejected = await world.person("ana").says(f"/settings {text}")
        assert rejected.why is ErrorCode.MALFORMED, text
        assert expected in rejected.text


async def test_settings_are_no_entries_of_the_record(world: World) -> None:
    await tea(world)
    ben = world.person("ben")
    before = (await ben.says("/record verify")).text
    await ben.says("/settings zone:Tokyo language:fr")
    await ben.says("/settings language:en")
    assert (await ben.says("/record verify")).text == before
