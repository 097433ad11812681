"""The search for commands by name or description, for platforms that list only some of them."""

from itertools import islice

from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import Request, Suggestions
from bot.engine.adapter_support import read_suggestions
from bot.engine.dispatcher import Engine
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.framework.modules import get_unlisted_paths
from bot.framework.permissions import can_use_command
from bot.framework.signature import GROUP_PARAM, CommandSignature
from bot.i18n import verbatim_text
from bot.i18n.input_words import translate_command_word
from bot.i18n.languages import fold_case_and_accents
from bot.parse.command_finder import CommandMatch
from bot.parse.parser import CommandParser
from bot.ports.store import Transaction

_MAX_QUERY_LENGTH = 100
"""Characters. Anything longer is a whole command, and not a search."""


async def suggest_commands[T: Transaction](engine: Engine[T], request: Request) -> Suggestions:
    """Suggest the commands that match `request.line` and that the caller may use. It never raises.

    Each value is a line to run. In a private conversation, the commands of all the caller's groups are suggested.
    """
    line = request.line

    def suggest(tx: T) -> Suggestions:
        ctx = engine.make_context(tx, request, {})
        contexts = [ctx]
        if ctx.group_or_none is None and request.channel.is_private:
            names = tx.list_group_names_of_account(ctx.account)[:MAX_MENU_OPTIONS]
            contexts += [engine.make_context(tx, request, {GROUP_PARAM: name}) for name in names]
        scopes = [(context, get_unlisted_paths(context)) for context in contexts]
        allowed = (
            suggestion
            for signature, suggestion in _list_matches(ctx, engine.parser, line.strip().removeprefix("/"))
            if any(
                signature.path not in unlisted and can_use_command(context, signature) for context, unlisted in scopes
            )
        )
        return Suggestions(tuple(islice(allowed, MAX_MENU_OPTIONS)))

    if len(line) > _MAX_QUERY_LENGTH:
        return Suggestions(())
    return await read_suggestions(engine, request, suggest)


def _list_matches[T: Transaction](
    ctx: CommandContext[T], parser: CommandParser[T], line: str
) -> list[tuple[CommandSignature, Suggestion]]:
    """List the commands whose names begin with the line, then those whose names or descriptions have all its words."""
    query = fold_case_and_accents(line)
    by_name: list[tuple[CommandSignature, Suggestion]] = []
    by_words = []
    for path, signature in parser.signatures.items():
        command = signature.command
        if command.hidden:
            continue
        translated = " ".join(translate_command_word(word, ctx.locale.language) for word in path.split())
        names = (path, command.get_slash_name() or path, fold_case_and_accents(translated))
        description = ctx.localize(command.description)
        searched = " ".join((*names, *command.aliases, fold_case_and_accents(description)))
        usage_name = command.get_usage_name()
        entry = signature, Suggestion(usage_name, verbatim_text(usage_name), verbatim_text(description))
        if query in names:
            by_name.insert(0, entry)
        elif any(name.startswith(query) for name in names):
            by_name.append(entry)
        elif all(word in searched for word in query.split()):
            by_words.append(entry)
    if not by_name and (match := _find_command_with_arguments(parser, line)):
        # Enter picks the first suggestion. `poll close P-1` must keep its id, but "poll deadline" is a search.
        position = 0 if match.has_multiword_name else len(by_words)
        by_words.insert(position, (match.signature, Suggestion(line, verbatim_text(line))))
    return [*by_name, *by_words]


def _find_command_with_arguments[T: Transaction](parser: CommandParser[T], line: str) -> CommandMatch | None:
    try:
        match = parser.find_command(line)
    except CommandError:
        return None
    return match if match.argument_tokens else None
