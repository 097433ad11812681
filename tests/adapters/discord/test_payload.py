"""Tests of the application commands that are registered with Discord."""

from __future__ import annotations

from adapters.discord.manifest import _LOCALES, declared
from bot.framework.buttons import map_slash_names
from bot.i18n.catalog import find_language
from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import faults, needs_contract
from tests.support.parsing import SPECS

DECLARED = declared(SPECS)
TOLD = {entry["name"]: entry for entry in DECLARED.payload}


@needs_contract
def test_discord_takes_our_commands() -> None:
    assert faults("PUT", "/applications/1/commands", list(DECLARED.payload)) == []
    assert request_schemas.commands(list(DECLARED.payload)) == []


def test_twelve_names_are_listed_and_one_for_any_line() -> None:
    assert sorted(TOLD) == sorted(["Make action", "wg", *map_slash_names(SPECS.values())])


def test_a_command_has_the_options_that_its_window_has() -> None:
    options = {name: [option["name"] for option in entry.get("options", ())] for name, entry in TOLD.items()}
    assert options["poll"] == ["question", "options", "method", "closes", "secret", "advisory", "mention"]
    assert options["vote"] == ["poll", "choice", "reason"]
    assert options["help"] == ["topic"]
    assert options["inbox"] == options["manage"] == []


def test_nothing_that_is_said_of_a_command_is_cut_short() -> None:
    entries = [entry for command in TOLD.values() for entry in (command, *command.get("options", ()))]
    assert [entry["name"] for entry in entries if "…" in str(entry)] == []


def test_each_language_has_descriptions_in_discord() -> None:
    supported = sorted(locale for locale in _LOCALES if find_language(locale))
    for command in DECLARED.payload:
        assert (
            sorted(command["description_localizations" if command["type"] == 1 else "name_localizations"])
            == supported
        )
