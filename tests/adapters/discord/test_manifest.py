"""Tests of the application commands that are registered with Discord."""

from collections.abc import Iterator
from typing import Any

import pytest
from simcord.enums import OptionType

from adapters.discord.manifest import CommandManifest, map_locales_to_languages
from bot.contracts.interactions import UserLocale
from bot.framework.params import CustomParam
from bot.i18n import Text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import load_vocabulary, use_input_languages
from bot.parse.values import is_clearing
from bot.rendering.formatter import PlainMarkup, format_text
from scripts.i18n.list_untranslated import list_command_words
from tests.adapters.discord import request_schemas
from tests.adapters.discord.contract import list_contract_violations
from tests.adapters.discord.native_commands import get_command_payload, get_manifest
from tests.support.chat.parsing import SIGNATURES

Json = dict[str, Any]


def index_commands(payload: list[Json]) -> dict[str, Json]:
    """Index the definitions of commands and subcommands by their full names."""
    commands = {command["name"]: command for command in payload}
    return commands | {
        f"{name} {option['name']}": option
        for name, command in commands.items()
        for option in command.get("options", ())
        if option["type"] == OptionType.SUBCOMMAND
    }


def get_options(name: str) -> dict[str, Json]:
    return {option["name"]: option for option in index_commands(get_command_payload())[name]["options"]}


def walk_definitions(definitions: list[Json]) -> Iterator[Json]:
    for definition in definitions:
        yield definition
        yield from walk_definitions(definition.get("options", []))


def test_payload_satisfies_discords_limits() -> None:
    assert list_contract_violations("PUT", "/applications/1/commands", get_command_payload()) == []
    assert request_schemas.validate_commands(get_command_payload()) == []


def test_rows_have_at_most_eight_options() -> None:
    assert max(len(spec.options) for spec in get_manifest().specs_by_name.values()) <= 8


def test_target_of_a_writing_command_is_required() -> None:
    for name, spec in get_manifest().specs_by_name.items():
        target = spec.signature.entity_param
        if target and target.required:
            assert get_options(name)[target.name]["required"], name


def test_modules_and_plugins_add_no_rows() -> None:
    modules = {spec.signature.command.__module__ for spec in get_manifest().specs_by_name.values()}
    assert not [module for module in modules if "optional" in module]
    with_plugin = CommandManifest({**SIGNATURES, "tea brew": SIGNATURES["inbox"]})
    assert with_plugin.slash_commands == get_manifest().slash_commands


def test_options_have_native_types() -> None:
    poll = get_options("poll open")
    assert (poll["question"]["type"], poll["question"]["max_length"]) == (OptionType.STRING, 300)
    assert poll["binding"]["type"] == OptionType.BOOLEAN
    assert poll["method"]["choices"]
    assert poll["closes"]["autocomplete"]
    assert [name for name, option in poll.items() if option["required"]] == ["question"]
    assert get_options("action assign")["who"]["type"] == OptionType.USER


def test_only_setup_has_default_permissions() -> None:
    restricted = [command["name"] for command in get_command_payload() if command["default_member_permissions"]]
    assert restricted == ["setup"]


def test_descriptions_are_not_truncated() -> None:
    descriptions = {
        description
        for definition in walk_definitions(get_command_payload())
        for description in definition.get("description_localizations", {}).values()
    }
    assert [text for text in descriptions if text.endswith("…") and len(text) > 90] == []


def test_everything_is_localized_for_every_supported_locale() -> None:
    locales = {"en-US", "en-GB", "es-ES", "es-419", "fr", "pt-BR", "ru", "zh-CN"}
    for definition in walk_definitions(get_command_payload()):
        assert definition["name_localizations"].keys() == locales
        assert {*definition.get("description_localizations", locales)} == locales
    assert index_commands(get_command_payload())["poll close"]["name_localizations"]["fr"] == "clore"


@pytest.mark.parametrize("language", sorted({*map_locales_to_languages().values()} - {"en"}))
def test_every_translated_command_word_is_used(language: str) -> None:
    translated = load_vocabulary(language).parsed_toml.get("commands", {})
    assert translated.keys() - list_command_words() == set(), (
        f"Remove these from [commands] in commands/locales/{language}/typed.toml."
    )


def test_translated_names_do_not_collide() -> None:
    payload = get_command_payload()
    for siblings in (payload, *(definition.get("options", ()) for definition in walk_definitions(payload))):
        for locale in map_locales_to_languages():
            names = [name for item in siblings for name in {item["name"], item["name_localizations"][locale.value]}]
            assert len(names) == len(set(names)), names


@pytest.mark.parametrize("language", list_languages())
def test_suggested_examples_are_accepted(language: str) -> None:
    types = {option.param.type for spec in get_manifest().specs_by_name.values() for option in spec.options}
    with use_input_languages(language):
        for param_type in types:
            if isinstance(param_type, CustomParam):
                examples = [*param_type.list_examples()]
                assert examples, param_type.description
                for example in examples:
                    text = (
                        format_text(example, UserLocale(language), PlainMarkup())
                        if isinstance(example, Text)
                        else example
                    )
                    if not is_clearing(text, param_type):
                        param_type.parse(text)


def test_day_of_a_record_is_translated_as_a_date() -> None:
    names = {option.name.default: option.name.get("fr") for option in get_manifest().specs_by_name["agreed"].options}
    assert names["on"] == "date"
