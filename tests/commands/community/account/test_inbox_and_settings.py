"""Personal commands: the inbox, help and settings."""

import re

import pytest

from bot.errors import ErrorCode
from commands import FEATURES
from commands.community.account.views.help_topics import HELP_TERMS
from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group

USER_COMMANDS = [
    handler.command
    for feature in FEATURES
    for handler in feature.commands
    if handler.command.permission.is_requestable_by_users and not handler.command.hidden
]


# Inbox


async def test_inbox_shows_all_groups_in_any_channel(world: World) -> None:
    await create_group(world, name="Tea WG", members={"ana": "", "ben": GOVERNMENT})
    ben = world.get_actor("ben")
    await ben.send('/group create "Coffee"', "#coffee")
    for response in (
        await ben.send("/inbox"),
        await ben.send("/inbox", "#elsewhere"),
        await ben.send_dm("/wg"),
    ):
        assert "Tea WG" in response.text
        assert "Coffee" in response.text
    # The current channel's group comes first.
    assert (text := (await ben.send("/inbox", "#coffee")).text).index("Coffee") < text.index("Tea WG")


async def test_inbox_offers_a_non_member_to_join_the_channels_group(world: World) -> None:
    await create_group(world, name="Tea WG", members={"ana": "", "ben": GOVERNMENT})
    cleo = world.get_actor("cleo")
    await cleo.send("/inbox")
    response = await cleo.click("Join")
    assert "Tea WG" in response.text or "stakeholder" in response.text


# Help


NOUNS = sorted({command.path.partition(" ")[0] for command in USER_COMMANDS})


@pytest.mark.all_modules
async def test_help_topic_is_short_and_has_an_example(world: World) -> None:
    for topic in (*NOUNS, *(term.translate_word("en") for term in HELP_TERMS)):
        response = await world.get_actor("ana").send(f"/help {topic}")
        assert len(re.findall(r"[^\W_][\w’'-]*", response.text)) <= 75, response.text
        assert any(line.startswith("For example: /") for line in response.text.splitlines()), response.text
        for command in USER_COMMANDS if topic in NOUNS else ():
            noun, _, verb = command.path.partition(" ")
            assert noun != topic or verb in response.text


async def test_every_command_has_a_help_page(world: World) -> None:
    for command in USER_COMMANDS:
        response = await world.get_actor("ana").send(f"/help {command.path}")
        assert response.text.startswith(f"/{command.get_slash_name() or command.path}")
        assert len(response.text.splitlines()) <= 12, response.text


async def test_system_commands_have_no_help_page(world: World) -> None:
    aliases = {name for command in USER_COMMANDS for name in command.aliases}
    paths = [
        handler.command.path
        for feature in FEATURES
        for handler in feature.commands
        if not handler.command.permission.is_requestable_by_users and handler.command.path not in aliases
    ]
    assert paths
    paths += [job.kind for feature in FEATURES for job in feature.jobs if job.kind not in aliases]
    for path in paths:
        assert (await world.get_actor("ana").send(f"/help {path}", expect="refusal")).error_code is ErrorCode.NOT_FOUND


@pytest.mark.parametrize(("text", "suggestion"), [("membr", "/help member"), ("member jion", "/help member join")])
async def test_unknown_help_topic_suggests_the_closest_match(world: World, text: str, suggestion: str) -> None:
    rejected = await world.get_actor("ana").send(f"/help {text}", expect="refusal")
    assert rejected.error_code is ErrorCode.NOT_FOUND
    assert suggestion in rejected.text


async def test_help_for_a_question_uses_its_last_known_word(world: World) -> None:
    assert "Vote in an open poll" in (await world.get_actor("ana").send("/help how do I vote?")).text


async def test_unmatched_help_topic_points_to_the_command_list(world: World) -> None:
    rejected = await world.get_actor("ana").send("/help zzzzzz", expect="refusal")
    assert rejected.error_code is ErrorCode.NOT_FOUND
    assert "/help" in rejected.text


async def test_bare_noun_shows_its_list(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send("/group create Tea")
    assert (await ana.send("/member")).text == (await ana.send("/member list")).text
    assert "/member join" in (await ana.send("/help member")).text


# Settings


async def test_language_setting_survives_a_restart(world: World) -> None:
    await create_group(world, name="Tea WG", members={"ana": "", "ben": GOVERNMENT})
    ben, ana = world.get_actors("ben", "ana")
    await ben.send("/settings language:French")
    await world.restart()
    assert "français" in (await ben.send("/settings")).text
    assert "English" in (await ana.send("/settings")).text
    await ben.send("/settings language:auto")
    assert "English" in (await ben.send("/settings")).text


async def test_timezone_can_be_set_and_reset(world: World) -> None:
    await create_group(world, name="Tea WG", members={"ana": "", "ben": GOVERNMENT})
    ben = world.get_actor("ben")
    assert (await ben.send('/settings zone:"new york"')).text == "Saved: Your time zone is now New York."
    assert "Time zone: New York" in (await ben.send("/settings")).text
    await ben.send("/settings zone:auto")
    assert "Time zone: UTC" in (await ben.send("/settings")).text


@pytest.mark.parametrize(
    ("text", "saved"),
    [
        ("zone:Senegal", "Saved: Your time zone is now Dakar."),
        ("zone:Allemagne", "Saved: Your time zone is now Berlin."),
        ("new york", "Saved: Your time zone is now New York."),
        ("français", "Enregistré\xa0: .* français."),
        ("french", "Enregistré\xa0: .* français."),
    ],
)
async def test_settings_accept_country_and_language_names(world: World, text: str, saved: str) -> None:
    assert re.fullmatch(saved, (await world.get_actor("ana").send(f"/settings {text}")).text)


async def test_invalid_settings_are_rejected(world: World) -> None:
    for text, expected in [
        ("zone:Brazil", "Try America/Sao_Paulo"),
        ("zone:Sengal", "Try Africa/Dakar."),
        ("zone:naroibi", "Try Africa/Nairobi"),
        ("zone:EST", "“EST” is not a recognised time zone."),
        ("language:klingon", "Convenor is available in English,"),
        ("at:3:00", "The choices are 7, 8, 9"),
    ]:
        rejected = await world.get_actor("ana").send(f"/settings {text}", expect="refusal")
        assert rejected.error_code is ErrorCode.MALFORMED, text
        assert expected in rejected.text


async def test_personal_settings_are_not_written_to_the_audit_log(world: World) -> None:
    await create_group(world, name="Tea WG", members={"ana": "", "ben": GOVERNMENT})
    ben = world.get_actor("ben")
    before = (await ben.send("/audit verify")).text
    await ben.send("/settings zone:Tokyo language:fr")
    await ben.send("/settings language:en")
    assert (await ben.send("/audit verify")).text == before
