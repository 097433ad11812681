"""What Discord is told about our commands."""

from __future__ import annotations

from adapters.discord.manifest import _LOCALES, declared
from bot.framework.buttons import map_slash_names
from bot.i18n.catalog import find_language
from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import faults, needs_contract
from tests.support.parsing import SPECS

DECLARED = declared(SPECS)
TOLD = {each["name"]: each for each in DECLARED.payload}


@needs_contract
def test_discord_takes_our_commands() -> None:
    assert faults("PUT", "/applications/1/commands", list(DECLARED.payload)) == []
    assert request_schemas.commands(list(DECLARED.payload)) == []


def test_twelve_names_are_listed_and_one_for_any_line() -> None:
    assert sorted(TOLD) == sorted(["Make action", "wg", *map_slash_names(SPECS.values())])


def test_a_command_has_the_options_that_its_window_has() -> None:
    options = {name: [option["name"] for option in each.get("options", ())] for name, each in TOLD.items()}
    assert options["poll"] == ["question", "options", "method", "closes", "secret", "advisory", "mention"]
    assert options["vote"] == ["poll", "choice", "reason"]
    assert options["help"] == ["topic"]
    assert options["inbox"] == options["manage"] == []


def test_nothing_that_is_said_of_a_command_is_cut_short() -> None:
    said = [each for top in TOLD.values() for each in (top, *top.get("options", ()))]
    assert [each["name"] for each in said if "…" in str(each)] == []


def test_each_language_has_descriptions_in_discord() -> None:
    spoken = sorted(locale for locale in _LOCALES if find_language(locale))
    for top in DECLARED.payload:
        assert (
            sorted(top["description_localizations" if top["type"] == 1 else "name_localizations"]) == spoken
        )
