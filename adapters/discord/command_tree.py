"""The `discord.app_commands.CommandTree`, generated from the command manifest.

discord.py routes slash commands, autocomplete and context menus to the callbacks that are built here. Each
callback passes its values to the `InteractionDispatcher`.
"""

import asyncio
import inspect
import json
from collections.abc import Mapping
from typing import Any, Final, Protocol, override

import discord
from discord import app_commands

from adapters.discord import internals
from adapters.discord.manifest import (
    SETUP_COMMAND,
    CommandManifest,
    ContextMenuSpec,
    GroupSpec,
    LineCommandSpec,
    Localized,
    Option,
    OptionKind,
    SlashCommandSpec,
    get_max_text_length,
    map_locales_to_languages,
)
from bot.framework.signature import CommandSignature

_INVALID_PAYLOAD_ERRORS: Final = (KeyError, TypeError, AttributeError, ValueError)


class CommandListener(Protocol):
    """The receiver of the tree's interactions."""

    async def handle_slash_command(
        self, interaction: discord.Interaction, spec: SlashCommandSpec, values: Mapping[str, Any]
    ) -> None:
        """Run a command with its option values, by option name, and respond."""

    async def handle_autocomplete(
        self, interaction: discord.Interaction, spec: SlashCommandSpec, option: Option, text: str
    ) -> list[app_commands.Choice[str]]:
        """Return the suggestions for the text that has been typed into an option."""

    async def handle_line(self, interaction: discord.Interaction, line: str) -> None:
        """Run a typed line, and respond."""

    async def handle_line_autocomplete(
        self, interaction: discord.Interaction, text: str
    ) -> list[app_commands.Choice[str]]:
        """Return the commands that match the start of a line."""

    async def handle_context_menu(
        self, interaction: discord.Interaction, spec: ContextMenuSpec, message: discord.Message
    ) -> None:
        """Run a command on a message, and respond."""


class ManifestTranslator(app_commands.Translator):
    """The translator that supplies the manifest's translations to discord.py."""

    @override
    async def translate(
        self,
        string: app_commands.locale_str,
        locale: discord.Locale,
        context: app_commands.TranslationContextTypes,
    ) -> str | None:
        """Return a translation. English is listed too, because Discord otherwise falls back unpredictably."""
        language = map_locales_to_languages().get(locale)
        localized: Localized = string.extras["localized"]
        return None if language is None else localized.get(language)


class ManifestCommandTree(app_commands.CommandTree[discord.Client]):
    """The tree of all commands in a manifest, available in servers and in direct messages to the bot.

    Args:
        client: The client that receives the interactions.
        listener: The receiver of the interactions, or None if the tree is only used to describe the commands.
    """

    def __init__(
        self, client: discord.Client, manifest: CommandManifest, listener: CommandListener | None = None
    ) -> None:
        super().__init__(
            client,
            allowed_contexts=app_commands.AppCommandContext(guild=True, dm_channel=True),
            allowed_installs=app_commands.AppInstallationType(guild=True),
        )
        self._listener = listener
        for entry in manifest.slash_commands:
            self.add_command(self._make_group(entry) if isinstance(entry, GroupSpec) else self._make_command(entry))
        self.add_command(self._make_line_command(manifest.line_command))
        for menu in manifest.context_menus:
            self.add_command(self._make_context_menu(menu))

    @property
    def listener(self) -> CommandListener:
        """The receiver of the interactions."""
        assert self._listener is not None, "a tree without a listener is never connected"
        return self._listener

    async def make_payload(self) -> list[dict[str, Any]]:
        """Build the definitions that `sync` would send to Discord."""
        return await internals.make_command_payload(self, ManifestTranslator())

    def _make_group(self, spec: GroupSpec) -> app_commands.Group:
        group = app_commands.Group(name=_to_locale_str(spec.name), description=_to_locale_str(spec.description))
        for subcommand in spec.subcommands:
            group.add_command(self._make_command(subcommand))
        return group

    def _make_command(self, spec: SlashCommandSpec) -> app_commands.Command[Any, ..., None]:
        # Option names such as "for" are not valid names of Python parameters.
        options = {f"option_{number}": option for number, option in enumerate(spec.options)}

        async def callback(interaction: discord.Interaction, **values: Any) -> None:
            by_name = {options[key].name.default: value for key, value in values.items() if value is not None}
            await self.listener.handle_slash_command(interaction, spec, by_name)

        # discord.py reads the options from the callback's signature and from its decorators.
        vars(callback)["__signature__"] = _make_callback_signature(options)
        app_commands.rename(**{key: _to_locale_str(option.name) for key, option in options.items()})(callback)
        app_commands.describe(**{key: _to_locale_str(option.description) for key, option in options.items()})(callback)
        app_commands.choices(**{key: _make_choices(option) for key, option in options.items() if option.choices})(
            callback
        )
        command: app_commands.Command[Any, ..., None] = app_commands.Command(
            name=_to_locale_str(spec.name), description=_to_locale_str(spec.description), callback=callback
        )
        for key, option in options.items():
            if option.kind is OptionKind.AUTOCOMPLETE:
                self._add_autocomplete(command, key, spec, option)
        if spec.name.default == SETUP_COMMAND:
            # This only hides the command. The engine checks the permission itself.
            command.default_permissions = discord.Permissions(manage_channels=True)
        return command

    def _make_line_command(self, spec: LineCommandSpec) -> app_commands.Command[Any, ..., None]:
        async def suggest(interaction: discord.Interaction, text: str) -> list[app_commands.Choice[str]]:
            return await self.listener.handle_line_autocomplete(interaction, text)

        @app_commands.command(name=_to_locale_str(spec.name), description=_to_locale_str(spec.description))
        @app_commands.rename(line=_to_locale_str(spec.option_name))
        @app_commands.describe(line=_to_locale_str(spec.option_description))
        @app_commands.autocomplete(line=suggest)
        async def run_line(interaction: discord.Interaction, line: str) -> None:
            await self.listener.handle_line(interaction, line)

        return run_line

    def _add_autocomplete(
        self, command: app_commands.Command[Any, ..., None], key: str, spec: SlashCommandSpec, option: Option
    ) -> None:
        @command.autocomplete(key)
        async def suggest(interaction: discord.Interaction, text: str) -> list[app_commands.Choice[str]]:
            return await self.listener.handle_autocomplete(interaction, spec, option, text)

    def _make_context_menu(self, spec: ContextMenuSpec) -> app_commands.ContextMenu:
        async def callback(interaction: discord.Interaction, message: discord.Message) -> None:
            await self.listener.handle_context_menu(interaction, spec, message)

        return app_commands.ContextMenu(name=_to_locale_str(spec.name), callback=callback)


def matches_registered_command(interaction: discord.Interaction) -> bool:
    """Return whether an interaction is well formed, and names a command and options that the tree has.

    A client can still offer the previous version's commands. discord.py would ignore an unknown option, and
    the command would run without its value.
    """
    try:
        command = interaction.command
        if not isinstance(command, app_commands.Command):
            return command is not None
        names = {parameter.display_name for parameter in command.parameters}
        return all(name in names and not isinstance(value, list | dict) for name, value in interaction.namespace)
    except _INVALID_PAYLOAD_ERRORS:
        return False


async def make_manifest_payload(manifest: CommandManifest) -> list[dict[str, Any]]:
    """Build the definitions of a manifest's commands without connecting to Discord."""
    return await ManifestCommandTree(discord.Client(intents=discord.Intents(guilds=True)), manifest).make_payload()


def format_manifest(signatures: Mapping[str, CommandSignature]) -> str:
    """Format the application command definitions as indented JSON."""
    payload = asyncio.run(make_manifest_payload(CommandManifest(signatures)))
    return json.dumps(payload, ensure_ascii=False, indent=2)


def _make_callback_signature(options: Mapping[str, Option]) -> inspect.Signature:
    parameter = inspect.Parameter
    return inspect.Signature(
        [
            parameter("interaction", parameter.POSITIONAL_OR_KEYWORD, annotation=discord.Interaction),
            *(
                parameter(
                    key,
                    parameter.KEYWORD_ONLY,
                    annotation=_get_annotation(option),
                    default=parameter.empty if option.is_required else None,
                )
                for key, option in options.items()
            ),
        ]
    )


def _get_annotation(option: Option) -> Any:
    """Return the type annotation from which discord.py derives an option's type and range."""
    range_type: Any = app_commands.Range  # Type checkers see it as `Annotated`, which takes no variables.
    match option.kind:
        case OptionKind.BOOLEAN:
            return bool
        case OptionKind.USER:
            return discord.User
        case OptionKind.TEXT:
            return range_type[str, None, get_max_text_length(option.param)]
        case _:
            return str


def _make_choices(option: Option) -> list[app_commands.Choice[str]]:
    return [app_commands.Choice(name=_to_locale_str(label), value=value) for value, label in option.choices.items()]


def _to_locale_str(localized: Localized) -> app_commands.locale_str:
    return app_commands.locale_str(localized.default, localized=localized)
