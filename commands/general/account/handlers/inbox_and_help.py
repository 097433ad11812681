"""The inbox, the help, and Undo."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches

from bot.blocks import Button, ButtonStyle, Heading, make_button
from bot.errors import CommandError, not_found
from bot.framework.commands import Menu
from bot.framework.context import CommandContext
from bot.framework.drafts import last_undo
from bot.framework.inbox import InboxItem
from bot.framework.permissions import can_use, in_menu
from bot.framework.signature import GROUP, UNDO, get_signature
from bot.framework.undo import take_back
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.i18n.input_words import to_english_keywords
from bot.models.delivery_log import MAX_PLANNED, NEW_WINDOW
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.parse.command_finder import map_names
from commands.general.account.commands import Help, Me, Undo
from commands.general.account.views import help_text, inbox
from commands.general.account.views.help_topics import GLOSSARY, term
from storage.account import change_notices, notifications
from storage.groups import activity, glossary, groups
from storage.groups.glossary import Word
from storage.members import people
from storage.session import UnitOfWork

MAX_CHANGES = 10
"""Changes by others that the inbox shows."""


def me(ctx: CommandContext[UnitOfWork], command: Me) -> Reply:
    mine = [] if ctx.person.id is None else activity.of_person(ctx.tx, ctx.person.id, ctx.now)
    group = ctx.group_or_none
    mark = group.mark if group else ()
    if group is not None:  # The one of this channel first.
        mine.sort(key=lambda each: each.id != group.id)
    here = None
    if group is not None and ctx.membership_or_none is None and group.stage is not GroupStatus.CLOSED:
        here = None if ctx.person.waits or ctx.person.gone else Button(Text("Join"), "member join", mark)
    elif not mine and (ctx.request.known.picks_from or not ctx.request.channel.is_private):
        here = Button(Text("Start a group"), "group create", style=ButtonStyle.PRIMARY)
    start = []
    if any(each.is_present for each in mine):
        if group is None or can_use(ctx, get_signature(ctx.registry.commands["poll open"].command)):
            start.append(Button(Text("New poll"), "poll open", mark))
        start.append(Button(Text("Add action"), "action add", mark))
        start.append(Button(Text("Remind me"), "reminder add", mark))
    start.append(Button(Text("Settings"), "settings"))
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        start.append(Button(Text("My data"), "privacy"))
    if any(each.coordinates for each in mine):
        start.append(Button(Text("Manage group"), "manage", mark))
    page_at = ctx.now if ctx.tx.capabilities.get(ctx.account).has_pages else None
    return inbox.inbox(ctx.registry.waiting(ctx), command.page, mine, here, start, page_at)


def unreached(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """Somebody who wants messages and cannot have them."""
    if ctx.person.id is not None and notifications.is_refused(ctx.tx, ctx.person.id):
        yield inbox.unreached()


def changes(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """What others ended or moved, where it concerns this person."""
    window, limit = (NEW_WINDOW, MAX_PLANNED) if ctx.is_planning else (change_notices.SHOWN, MAX_CHANGES)
    for each in change_notices.of_person(ctx.tx, ctx.person.id or 0, ctx.now - window, limit):
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, each.group_id)
        group = make_button(Text("Show group"), "group show", each.group_id)
        page = each.subject if ctx.registry.shown_by(each.subject) else group
        yield inbox.change(each, ctx.registry.entries[each.kind], elsewhere, page)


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


def undo(ctx: CommandContext[UnitOfWork], command: Undo) -> Reply:
    """Presses the Undo button of what the person did last in this group, or offers the way that is left. In a private
    message it is their last step in any group."""
    here = ctx.group_or_none
    if command.step and ctx.is_undo:
        return take_back(ctx, command.step)
    if here is not None:
        buttons = last_undo(ctx, (here.id, 0))  # Who started a group did so before it was there.
    else:
        mine = groups.list_for_person(ctx.tx, ctx.person.id) if ctx.person.id is not None else ()
        buttons = last_undo(ctx, (0, *(each.id for each in mine)))
    if buttons is None:
        raise not_found(Text("There is nothing that I could undo here. Most steps can be undone for a day."))
    if any((UNDO, "yes") in button.values for button in buttons):
        if here is None and (group_id := dict(buttons[0].values).get(GROUP)):
            ctx = ctx.within(people.context(ctx.tx, ctx.account, ctx.request.channel, int(group_id)))
        return ctx.invoke_button(buttons[0])
    raise not_found(Text("There is no Undo for what you did last."), *buttons)


_ALSO = {"rotation": "rota", "turn": "rota", "turns": "rota", "polls": "poll", "actions": "action"}
"""What people call some topics."""
_FOR_ALL = ("inbox", "vote", "object", "action", "remind", "away", "join")
_FOR_SOME = ("poll", "call", "meet", "manage")
_MORE = ("member show", "reminder list", "privacy", "record show", "digest now", "settings")
"""The order of the book, which is that of use."""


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
