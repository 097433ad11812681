"""Tests of the application commands that are registered with Discord."""

from __future__ import annotations

from adapters.discord.manifest import _DISCORD_LOCALES, build_manifest
from bot.framework.buttons import index_by_slash_name
from bot.i18n.catalog import find_supported_language
from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import list_contract_violations, needs_contract
from tests.support.parsing import SIGNATURES

MANIFEST = build_manifest(SIGNATURES)
COMMANDS_BY_NAME = {entry["name"]: entry for entry in MANIFEST.registration_payload}


@needs_contract
def test_manifest_satisfies_discord_contract() -> None:
    assert (
        list_contract_violations("PUT", "/applications/1/commands", list(MANIFEST.registration_payload)) == []
    )
    assert request_schemas.validate_commands(list(MANIFEST.registration_payload)) == []


def test_manifest_lists_slash_commands_wg_and_context_menu() -> None:
    assert sorted(COMMANDS_BY_NAME) == sorted(
        ["Make action", "wg", *index_by_slash_name(SIGNATURES.values())]
    )


def test_command_options_match_form_fields() -> None:
    options = {
        name: [option["name"] for option in entry.get("options", ())]
        for name, entry in COMMANDS_BY_NAME.items()
    }
    assert options["poll"] == ["question", "options", "method", "closes", "secret", "advisory", "mention"]
    assert options["vote"] == ["poll", "choice", "reason"]
    assert options["help"] == ["topic"]
    assert options["inbox"] == options["manage"] == []


def test_descriptions_are_not_truncated() -> None:
    entries = [
        entry for command in COMMANDS_BY_NAME.values() for entry in (command, *command.get("options", ()))
    ]
    assert [entry["name"] for entry in entries if "…" in str(entry)] == []


def test_commands_are_localized_for_every_supported_locale() -> None:
    supported = sorted(locale for locale in _DISCORD_LOCALES if find_supported_language(locale))
    for command in MANIFEST.registration_payload:
        assert (
            sorted(command["description_localizations" if command["type"] == 1 else "name_localizations"])
            == supported
        )
