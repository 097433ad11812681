"""What is offered besides a feature's own buttons: short names, menus, Undo, and a question before what cannot be
undone. Nothing is offered that would be refused since its group was closed.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Final
from urllib.parse import urlencode

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    ButtonStyle,
    Expandable,
    Heading,
    ListItem,
    Paragraph,
    Select,
    SelectOption,
    StatusLine,
    make_button,
)
from bot.errors import CommandError, ErrorCode
from bot.framework.commands import Command, Scope
from bot.framework.params import EntityParam
from bot.framework.payloads import PayloadTooLongError, encode_payload
from bot.framework.signature import GROUP, UNDO, CommandSignature
from bot.i18n import LazyText, Link, Text, TextArg, join_and
from bot.models.interactions import Reply, Request, RequestSource, Suggestion

Values = tuple[tuple[str, str], ...]
"""What a button carries."""
# Paths on buttons of the engine's own: they name no command.
YES: Final = "yes"
"""Goes on with a draft. What was picked from a menu is added to it."""
EDIT: Final = "edit"
"""Opens a form again, filled with what was typed."""
NO: Final = "no"
PICK: Final = "pick"
INBOX: Final = "me"
"""What waits for somebody: every platform can show it."""
LINK: Final = "member link"
"""Joins two accounts by a code."""
INVITATION: Final = "member invitation"
"""Who invited somebody that has not come yet."""
VOTE: Final = "poll vote"
LETTER_TEXT: Final = "letter text"
"""What an e-mail about a poll says of it, and how it can be answered."""
LETTER_ANSWER: Final = "letter answer"
"""Somebody answered an e-mail."""
LETTER_COMMENT: Final = "letter comment"
"""Somebody answered on a mailing list."""
LETTER_EXPOSED: Final = "letter exposed"
"""An e-mail for one person has reached a mailing list."""
START: Final = "group create"
SIGN_IN_LINK: Final = "sign-in link"
"""The kind of message that emails someone a link to their own inbox."""
SIGN_OUT: Final = "account signout"
CHANGE_EMAIL: Final = "account email"
REVERT_EMAIL: Final = "account revert"
PICKED: Final = "button"
"""The value with which `PICK` comes: the button that was picked, packed."""


def map_slash_names(specs: Iterable[CommandSignature]) -> dict[str, CommandSignature]:
    """The commands that have a short name, by it: `vote` for `poll vote`."""
    return {spec.command.get_slash_name(): spec for spec in specs if spec.command.get_slash_name()}


def make_command_menu(label: LazyText, buttons: Sequence[Button]) -> Select:
    """A menu of commands: to pick one of them is to press its button."""
    options = tuple(
        SelectOption(button.label, encode_payload(button.path, button.values)) for button in buttons
    )
    return Select(label, PICK, (), PICKED, options)


def confirmation(command: type[Command], draft: str, things: Sequence[str] = ()) -> Reply:
    """Asks for a yes. `draft`: the key of the draft with its values. `things`: where it ends several at once."""
    title = command.title or command.description
    text, label, keep = (
        command.confirm.question or command.description,
        command.form.submit or title,
        command.confirm.cancel_label,
    )
    if things:
        text, label = Text("{title}: {things}?", title=title, things=join_and(*things)), title
        keep = Text("Keep them")
    yes = Button(label, YES, (("draft", draft),), ButtonStyle.DANGER)
    return Reply((Paragraph(text), ButtonRow((yes, Button(keep, NO)))), ErrorCode.INCOMPLETE)


def make_inverse_buttons(path: str, *values: tuple[str, str]) -> tuple[Button, ...]:
    """The button of the opposite command, for a confirmation. There is none where the values are too long for it."""
    opposite = Button(Text("Undo"), path, (*values, (UNDO, "yes")))
    try:
        encode_payload(opposite.path, opposite.values)
    except PayloadTooLongError:
        return ()
    return (opposite,)


def undo_expired_error(why: LazyText, *otherwise: Button) -> CommandError:
    """Where **Undo** cannot help any more, with the way that is left."""
    return CommandError(Text("Too late to undo this. {why}", why=why), buttons=otherwise)


def undone(reply: Reply) -> Reply:
    """The confirmation of the opposite command, as the answer to **Undo**."""
    match reply.blocks:
        case (StatusLine() as said, *others):
            first: Block = StatusLine(Text("Undone:"), said.text)
        case (Paragraph() as said, *others):
            first = StatusLine(Text("Undone."), said.text)
        case others:
            first = Paragraph(Text("Undone."))
    return replace(reply, blocks=(first, *others))


def which_one(text: LazyText, param: str, things: Sequence[Suggestion], values: Values) -> Reply:
    """Asks which of several things is meant. `values` name the draft that keeps the rest."""
    options = tuple(SelectOption(each.label, each.value) for each in things)
    select = Select(Text("Choose one"), YES, values, param, options)
    return Reply((Paragraph(text), select), ErrorCode.INCOMPLETE)


# On the web


def search_page(
    title: LazyText, path: str, words: str, entries: Sequence[ListItem], more: Button | None
) -> tuple[Block, ...]:
    """A list as a page, with a field to search it: `words` are those that were searched for, `path` is its command."""
    nothing = Text("There is nothing here yet.")
    if words:
        nothing = Text(
            "Nothing about “{words}”. Search looks through titles, texts, reasons and ids.", words=words
        )
    return (
        Heading(title),
        search(path),
        *(entries or (Paragraph(nothing),)),
        *((ButtonRow((more,)),) if more else ()),
    )


def make_next_page_button(label: Text, path: str, group_id: int, page: int, **values: str) -> Button:
    """Shows the page of a list that follows `page`. Empty `values` are left out."""
    given = {name: value for name, value in values.items() if value}
    return make_button(label, path, group_id, **given, page=str(page + 1))


def way_in(*, mails: bool) -> Text:
    """On public pages: leads members to the page where they sign in."""
    return Text("I am a member: send me my link") if mails else Text("I am a member: I have a code")


def form(label: LazyText, address: str, path: str, **given: str) -> Link:
    """On public pages of the group at `address`: leads to the form of a command that everybody may use."""
    return Link(
        label, MessageRef(ChannelRef.for_page(address), f"ask/{path.replace(' ', '.')}?{urlencode(given)}")
    )


def page_link(label: TextArg, address: str, page: str = "") -> LazyText:
    """On the web it leads to the group at `address`, or to one of its pages. Without an address it is only words."""
    to = MessageRef(ChannelRef.for_page(address), page)
    return Text("{link}", link=Link(label, to) if address else label)


def make_members_button(group_id: int) -> Button:
    return Button(Text("Members"), "member list", (("group", str(group_id)),))


def search(path: str) -> ButtonRow:
    """A field for words to search for, on a page: a value that is empty is asked for there."""
    return ButtonRow(
        (Button(Text("Search"), path, (("search", ""),), about=Text("interpretation, budget, D-14")),)
    )


# In a closed group

CommandOf = Callable[[str], type[Command] | None]
"""The command that a path names."""


def without_refused_buttons(
    blocks: tuple[Block, ...], command_of: CommandOf, is_closed: Callable[[int], bool]
) -> tuple[Block, ...]:
    """`blocks` without the buttons and selects that would be refused since their group was closed. `is_closed` tells
    it of a group by its id."""
    blocks = tuple(
        replace(block, blocks=without_refused_buttons(block.blocks, command_of, is_closed))
        if isinstance(block, Expandable)
        else block
        for block in blocks
    )
    groups = {_changes(button, command_of) for block in blocks for button in _pressed(block)}
    shut = {group for group in groups if group is not None and is_closed(group)}
    if not shut:
        return blocks
    left: list[Block] = []
    for block in blocks:
        pressed = _pressed(block)
        open_ones = tuple(each for each in pressed if _changes(each, command_of) not in shut)
        if isinstance(block, ButtonRow):
            block = ButtonRow(open_ones)
        if open_ones or not pressed:
            left.append(block)
    return tuple(left)


def _pressed(block: Block) -> tuple[Button, ...]:
    match block:
        case ButtonRow():
            return block.buttons
        case Select():
            return (block.asking,)
        case Expandable():
            return (block.button,)
        case _:
            return ()


def _changes(button: Button, command_of: CommandOf) -> int | None:
    """The id of the group that this button would change; None where it would change none."""
    command = command_of(button.path)
    if command is None or command.read_only or command.scope not in (Scope.GROUP, Scope.OWN):
        return None
    group = dict(button.values).get("group", "")
    return int(group) if group.isdecimal() else None


def details_button(specs: Mapping[str, CommandSignature], request: Request, path: str) -> Button:
    """Shows the thing that the request was about, or the inbox."""
    spec = specs.get(path)
    for param in spec.params if spec else ():
        show = f"{param.kind.kind} show" if isinstance(param.kind, EntityParam) else ""
        if show in specs and request.source is RequestSource.PRESS and request.given.get(param.name):
            target = ((name, request.given.get(name, "")) for name in (GROUP, param.name))
            return Button(Text("Details"), show, tuple(target))
    return Button(Text("Open inbox"), INBOX)
