"""Module."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches

from bot.blocks import Heading
from bot.errors import CommandError, not_found
from bot.framework.commands import Menu
from bot.framework.context import CommandContext
from bot.framework.permissions import can_use, in_menu
from bot.framework.signature import get_signature
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.i18n.input_words import to_english_keywords
from bot.models.interactions import Reply
from bot.parse.command_finder import map_names
from commands.general.account.commands import Help
from commands.general.account.views import help_text, inbox
from commands.general.account.views.help_topics import GLOSSARY, term
from storage.groups import glossary, groups
from storage.groups.glossary import Word
from storage.session import UnitOfWork

_ALSO = {"rotation": "rota", "turn": "rota", "turns": "rota", "polls": "poll", "actions": "action"}
"""What people call some topics."""
_FOR_ALL = ("inbox", "vote", "object", "action", "remind", "away", "join")
_FOR_SOME = ("poll", "call", "meet", "manage")
_MORE = ("member show", "reminder list", "privacy", "record show", "digest now", "settings")
"""The order of the book, which is that of use."""


def show_help(ctx: CommandContext[UnitOfWork], command: Help) -> Reply:
    """What a group says of a word stands below our own help, and never in its place."""
    known = [*_own_words(ctx)] if command.topic else []
    sought = glossary.as_sought(command.topic)
    own = [(group, word) for group, word in known if word.folded == sought]
    try:
        reply = _our_help(ctx, command, [word.word for _, word in known])
    except CommandError:
        if not own:
            raise
        return Reply((Heading(verbatim(own[0][1].word)), *help_text.own_meanings(own)))
    return replace(reply, blocks=(*reply.blocks, *help_text.own_meanings(own)))


def _own_words(ctx: CommandContext[UnitOfWork]) -> Iterable[tuple[str, Word]]:
    """The glossary of this group, or of all groups of the person. Each word with the name of its group."""
    if ctx.group_or_none is not None:
        if can_use(ctx, get_signature(ctx.registry.commands["glossary"].command)):
            for word in glossary.of_group(ctx.tx, ctx.group.id, ctx.begins):
                yield ctx.group.name, word
        return
    for mine in groups.list_for_person(ctx.tx, ctx.person.id) if ctx.person.id is not None else ():
        for word in glossary.of_group(ctx.tx, mine.id, ctx.begins) if mine.is_present else ():
            yield mine.name, word


def _our_help(ctx: CommandContext[UnitOfWork], command: Help, own_words: list[str]) -> Reply:
    """Raises CommandError where there is none."""
    typed = " ".join(command.topic.casefold().lstrip("/").removeprefix("wg ").split())
    if not typed:
        more = sorted(in_menu(ctx, Menu.MORE), key=lambda button: _place(_MORE, button.path))
        return help_text.overview(_short_names(ctx), more)
    if typed == "messages":
        return inbox.how_to_allow(ctx.tx.capabilities.get(ctx.account).private_message_help)
    if (explained := term(typed)) is not None:
        return help_text.meaning(explained)
    typable = [
        handles.command for handles in ctx.registry.commands.values() if handles.command.permission.of_people
    ]
    topic = _ALSO.get(typed, typed)
    if of_topic := [each for each in typable if each.path.partition(" ")[0] == topic]:
        return help_text.topic(topic, of_topic)
    for each in typable:
        if typed in map_names(get_signature(each)):
            return help_text.command(each)
    for ours in (each for each in to_english_keywords(typed) if each != typed):
        with suppress(CommandError):
            return show_help(ctx, replace(command, topic=ours))
    words = typed.strip("?!. ").split(" ")
    is_question = len(words) > 2 and glossary.as_sought(typed) not in map(glossary.as_sought, own_words)
    for word in reversed(words if is_question else []):  # "how do I vote?"
        with suppress(CommandError):
            return show_help(ctx, replace(command, topic=word))
    paths = [each.path for each in typable]
    names = [
        *(path.partition(" ")[0] for path in paths),
        *paths,
        *(each.named(ctx.locale.language) for each in GLOSSARY),
        *(word.casefold() for word in own_words),
    ]
    if close := get_close_matches(typed, dict.fromkeys(names), 3):
        near = join_and(*(Code(f"/help {each}") for each in close))
        raise not_found(
            Text("There is no help about “{topic}”. The nearest: {near}.", topic=command.topic, near=near)
        )
    raise not_found(
        Text(
            "There is no help about “{topic}”. To see all topics: {help}",
            topic=command.topic,
            help=Code("/help"),
        )
    )


def _place(order: tuple[str, ...], name: str) -> int:
    return order.index(name) if name in order else len(order)


def _short_names(ctx: CommandContext[UnitOfWork]) -> list[tuple[str, LazyText]]:
    """What everybody can do, also who has not joined yet; then what this person may do besides."""
    commands = {
        handles.command.get_slash_name(): handles.command for handles in ctx.registry.commands.values()
    }
    own: list[str] = []
    if ctx.membership_or_none is not None:
        own = [name for name in _FOR_SOME if can_use(ctx, get_signature(commands[name]))]
        if not ctx.is_coordinator:  # Others may only start a group with it.
            own = [name for name in own if name != "manage"]
    return [(name, commands[name].description) for name in (*_FOR_ALL, *own)]
