"""Standard buttons, menus and links: confirmations, **Undo**, search, and the filter for closed groups.

It also names the command paths that the engine and the adapters refer to, because they cannot import features.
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
"""The arguments on a button, as `(name, value)` pairs."""
# Paths that the engine handles itself. They name no command.
YES: Final = "yes"
"""Continues with a draft, adding any value that was picked from a menu."""
EDIT: Final = "edit"
"""Reopens a form with the values in a draft."""
NO: Final = "no"
"""Declines a confirmation."""
PICK: Final = "pick"
"""Runs the command that was picked from a menu of commands (`make_command_menu`)."""
INBOX: Final = "me"
"""The command that shows the caller's pending items. Every platform supports it."""
LINK: Final = "member link"
"""The command that links two accounts with a code."""
INVITATION: Final = "member invitation"
"""The command that shows an invited person who invited them."""
VOTE: Final = "poll vote"
"""The command that casts a ballot."""
LETTER_TEXT: Final = "letter text"
"""The command that renders a poll for an email, with instructions for replying."""
LETTER_ANSWER: Final = "letter answer"
"""The command that processes a reply to an email."""
LETTER_COMMENT: Final = "letter comment"
"""The command that processes a reply on a mailing list."""
LETTER_EXPOSED: Final = "letter exposed"
"""The command that reports that a personal email has reached a mailing list."""
START: Final = "group create"
"""The command that creates a group."""
SIGN_IN_LINK: Final = "sign-in link"
"""The kind of message that emails someone a link to their own inbox."""
SIGN_OUT: Final = "account signout"
CHANGE_EMAIL: Final = "account email"
REVERT_EMAIL: Final = "account revert"
PICKED: Final = "button"
"""The parameter of `COMMAND_MENU_PATH`. Its value is the payload of the picked button."""


def map_slash_names(specs: Iterable[CommandSignature]) -> dict[str, CommandSignature]:
    """Index the commands that have their own slash command by its name: `vote` for `poll vote`."""
    return {
        signature.command.get_slash_name(): signature
        for signature in specs
        if signature.command.get_slash_name()
    }


def make_command_menu(label: LazyText, buttons: Sequence[Button]) -> Select:
    """Make a select menu from buttons. Picking an option has the same effect as clicking its button.

    Raises:
        PayloadTooLongError: A button's values do not fit into a payload.
    """
    options = tuple(
        SelectOption(button.label, encode_payload(button.path, button.values)) for button in buttons
    )
    return Select(label, PICK, (), PICKED, options)


def confirmation(command: type[Command], draft: str, things: Sequence[str] = ()) -> Reply:
    """Render the question that precedes a command whose effect is hard to undo.

    Args:
        command: The command to confirm.
        draft_key: The key of the draft that holds its arguments.
        short_ids: The entities to list, if the command ends several at once.
    """
    title = command.title or command.description
    text = command.confirm.question or command.description
    label = command.form.submit or title
    cancel_label = command.confirm.cancel_label
    if things:
        text, label = Text("{title}: {things}?", title=title, things=join_and(*things)), title
        cancel_label = Text("Keep them")
    confirm_button = Button(label, YES, (("draft", draft),), ButtonStyle.DANGER)
    return Reply(
        (Paragraph(text), ButtonRow((confirm_button, Button(cancel_label, NO)))), ErrorCode.INCOMPLETE
    )


def make_inverse_buttons(path: str, *values: tuple[str, str]) -> tuple[Button, ...]:
    """Make an **Undo** button that runs the opposite command.

    Args:
        path: The path of the opposite command.
        *values: Its arguments, as `(name, value)` pairs.

    Returns:
        The button, or an empty tuple if the values do not fit into a payload.
    """
    button = Button(Text("Undo"), path, (*values, (UNDO, "yes")))
    try:
        encode_payload(button.path, button.values)
    except PayloadTooLongError:
        return ()
    return (button,)


def undo_expired_error(why: LazyText, *otherwise: Button) -> CommandError:
    """Make the error for an **Undo** that is no longer possible, with buttons for any alternatives."""
    return CommandError(Text("Too late to undo this. {why}", why=why), buttons=otherwise)


def undone(reply: Reply) -> Reply:
    """Return a reply whose first line begins with "Undone", as the answer to an **Undo** button."""
    match reply.blocks:
        case (StatusLine() as original, *others):
            first: Block = StatusLine(Text("Undone:"), original.text)
        case (Paragraph() as original, *others):
            first = StatusLine(Text("Undone."), original.text)
        case others:
            first = Paragraph(Text("Undone."))
    return replace(reply, blocks=(first, *others))


def which_one(text: LazyText, param: str, things: Sequence[Suggestion], values: Values) -> Reply:
    """Render a menu that asks which of several entities is meant.

    Args:
        question: The text above the menu.
        param: The parameter that receives the picked value.
        candidates: The entities to offer.
        values: The values that identify the draft with the other arguments.
    """
    options = tuple(SelectOption(candidate.label, candidate.value) for candidate in things)
    select = Select(Text("Choose one"), YES, values, param, options)
    return Reply((Paragraph(text), select), ErrorCode.INCOMPLETE)


# Web pages


def search_page(
    title: LazyText, path: str, words: str, entries: Sequence[ListItem], more: Button | None
) -> tuple[Block, ...]:
    """Render a list as a web page with a search field.

    Args:
        title: The page's heading.
        path: The command that lists and searches.
        query: The current search text, or "".
        items: The results.
        next_page: The button for the next page, or None on the last one.
    """
    empty_text = Text("There is nothing here yet.")
    if words:
        empty_text = Text(
            "Nothing about “{words}”. Search looks through titles, texts, reasons and ids.", words=words
        )
    return (
        Heading(title),
        search(path),
        *(entries or (Paragraph(empty_text),)),
        *((ButtonRow((more,)),) if more else ()),
    )


def make_next_page_button(label: Text, path: str, group_id: int, page: int, **values: str) -> Button:
    """Make the button that shows the page after `page` of a list. Empty `values` are omitted."""
    non_empty = {name: value for name, value in values.items() if value}
    return make_button(label, path, group_id, **non_empty, page=str(page + 1))


def way_in(*, mails: bool) -> Text:
    """Return the label of the link from a public page to the sign-in page."""
    return Text("I am a member: send me my link") if mails else Text("I am a member: I have a code")


def form(label: LazyText, address: str, path: str, **given: str) -> Link:
    """Make a link from a public page to the form of a command that anyone may use.

    Args:
        label: The text of the link.
        group_address: The group's web address.
        path: The command's path.
        **arguments: Values to fill in.
    """
    return Link(
        label, MessageRef(ChannelRef.for_page(address), f"ask/{path.replace(' ', '.')}?{urlencode(given)}")
    )


def page_link(label: TextArg, address: str, page: str = "") -> LazyText:
    """Make a link to a web page.

    Args:
        label: The text of the link.
        address: The first segment of the page's path, usually a group's web address. With "", the label is
            returned without a link.
        page: A page below that address, or "" for the main page.
    """
    target = MessageRef(ChannelRef.for_page(address), page)
    return Text("{link}", link=Link(label, target) if address else label)


def make_members_button(group_id: int) -> Button:
    """Make the button that lists a group's members."""
    return Button(Text("Members"), "member list", (("group", str(group_id)),))


def search(path: str) -> ButtonRow:
    """Render a search field for a list command. Web pages show a button's empty value as a text field."""
    return ButtonRow(
        (Button(Text("Search"), path, (("search", ""),), about=Text("interpretation, budget, D-14")),)
    )


# Closed groups

CommandOf = Callable[[str], type[Command] | None]
"""A function that returns the command with a given path, or None."""


def without_refused_buttons(
    blocks: tuple[Block, ...], command_of: CommandOf, is_closed: Callable[[int], bool]
) -> tuple[Block, ...]:
    """Remove the buttons and menus that would change a closed group, because they would be refused.

    Args:
        blocks: The blocks of a message.
        find_command: Returns the command with a given path, or None.
        is_closed: Returns whether the group with a given id is closed.
    """
    blocks = tuple(
        replace(block, blocks=without_refused_buttons(block.blocks, command_of, is_closed))
        if isinstance(block, Expandable)
        else block
        for block in blocks
    )
    group_ids = {_changes(button, command_of) for block in blocks for button in _pressed(block)}
    closed_ids = {group_id for group_id in group_ids if group_id is not None and is_closed(group_id)}
    if not closed_ids:
        return blocks
    remaining: list[Block] = []
    for block in blocks:
        buttons = _pressed(block)
        usable = tuple(button for button in buttons if _changes(button, command_of) not in closed_ids)
        if isinstance(block, ButtonRow):
            block = ButtonRow(usable)
        if usable or not buttons:
            remaining.append(block)
    return tuple(remaining)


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
    """Return the id of the group that a button would change, or None if it changes none."""
    command = command_of(button.path)
    if command is None or command.read_only or command.scope not in (Scope.GROUP, Scope.OWN):
        return None
    group_id = dict(button.values).get("group", "")
    return int(group_id) if group_id.isdecimal() else None


def details_button(specs: Mapping[str, CommandSignature], request: Request, path: str) -> Button:
    """Make a button that shows the entity that a clicked button was about, or else the inbox.

    Args:
        signatures: All commands, by path.
        request: The request whose arguments identify the entity.
        path: The path of the command that was requested.
    """
    signature = specs.get(path)
    for param in signature.params if signature else ():
        show_path = f"{param.kind.kind} show" if isinstance(param.kind, EntityParam) else ""
        if show_path in specs and request.source is RequestSource.PRESS and request.given.get(param.name):
            target = ((name, request.given.get(name, "")) for name in (GROUP, param.name))
            return Button(Text("Details"), show_path, tuple(target))
    return Button(Text("Open inbox"), INBOX)
