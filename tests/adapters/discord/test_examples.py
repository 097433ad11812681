"""Tests that the examples in the help can be typed as Discord shows them."""

import re

import pytest

from adapters.discord.dispatch import parse_slash_command
from adapters.discord.interaction import InteractionInfo
from adapters.discord.manifest import OptionKind, SlashCommandSpec
from adapters.discord.markup import NotificationMarkup
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import UserLocale
from bot.contracts.platform_info import PlatformInfo
from bot.i18n import Code, Text
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import use_input_languages
from bot.parse.binder import bind_tokens
from bot.parse.values import convert_arguments
from bot.rendering.formatter import PlainMarkup, format_text
from commands.community.account.views.help_topics import HELP_TERMS
from tests.adapters.discord.native_commands import (
    TYPED_PATHS,
    get_command_mentions,
    get_manifest,
)
from tests.support.chat.parsing import SIGNATURES

EXAMPLES = [
    *dict.fromkeys(SIGNATURES[path].command.example for path in TYPED_PATHS),
    *(term.example for term in HELP_TERMS),
]


def read_options(spec: SlashCommandSpec, typed: str, language: str) -> dict[str, str]:
    """Return the arguments that the adapter gets when `name:value` pairs are typed with translated names."""
    options = {option.name.get(language): option for option in spec.options}
    loose, *parts = re.split(rf"(?:^| )({'|'.join(options)}):", typed)
    assert not loose, "Discord drops text outside an option"
    values: dict[str, str | bool] = {}
    for name, text in zip(parts[::2], parts[1::2], strict=True):
        option = options[name]
        accepted: dict[str, str | bool] = {label.get(language): value for value, label in option.choices.items()}
        if option.kind is OptionKind.BOOLEAN:
            accepted = {"True": True, "False": False}
        values[option.name.default] = accepted[text] if accepted else text
    info = InteractionInfo(1, {}, AccountRef("discord", "", "1"), ChannelRef("discord", "1", "2"), PlatformInfo())
    return dict(parse_slash_command(info, spec, values).arguments)


@pytest.mark.parametrize("language", list_languages())
def test_every_example_means_the_same_when_typed_as_discord_shows_it(language: str) -> None:
    mentions, locale = get_command_mentions(), UserLocale(language)
    assert mentions.parser is not None
    for example in EXAMPLES:
        text = Text("{line}", line=Code(example))
        neutral = format_text(text, locale, PlainMarkup()).strip("`\u2066\u2068\u2069")
        shown = format_text(text, locale, NotificationMarkup(mentions)).strip("\u2066\u2068\u2069")
        with use_input_languages(language):
            match = mentions.parser.find_command(neutral)
            expected = bind_tokens(match.signature, match.argument_tokens).arguments
            if shown.startswith("/convenor "):
                assert shown.partition(":")[2] == neutral.removeprefix("/")
                continue
            signature = match.signature
            name = get_manifest().names_by_path[signature.path]
            arguments = read_options(get_manifest().specs_by_name[name], shown.removeprefix(f"/{name}"), language)
            assert convert_arguments(signature, arguments) == convert_arguments(signature, expected), shown
