"""Adding the action items of a pasted list. Each line is read like the arguments of `/action add`."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final

from bot.blocks import ButtonRow, ButtonStyle, StatusLine
from bot.contracts.interactions import Reply
from bot.dates.predicates import resembles_date_word
from bot.domain.delivery_log import Speed
from bot.domain.invitations import InviteeTopic
from bot.errors import CommandError, ErrorCode, invalid_argument_error, require_valid_fields
from bot.framework import drafts
from bot.framework.buttons import make_continue_button, make_edit_draft_button
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM, SKIP_CONFIRMATION_PARAM, get_signature
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Plural, Text
from bot.parse.binder import bind_tokens
from bot.parse.matchers import is_mention
from bot.parse.resolver import validate_arguments
from bot.parse.tokenizer import UnclosedQuoteError, tokenize_line
from bot.parse.usage import make_unbound_tokens_error
from bot.parse.values import convert_arguments
from bot.rendering.phrases import join_lines
from bot.rendering.role_labels import capitalize_first
from commands.action_items import permissions, selectors
from commands.action_items.commands import NOBODY, AddActionItem, ImportActionItems
from commands.action_items.domain import PastedItem
from commands.action_items.services import due_dates, lifecycle
from commands.action_items.views import cards
from commands.common.context import Context
from commands.common.delivery import forecast
from storage.action_items import ActionItemStatus

router = CommandRouter()

MAX_PASTED_ITEMS: Final = 30
"""It bounds the transaction, and the length of the preview."""
_MAX_LINE_LENGTH: Final = 500
_MAX_QUOTED_LENGTH: Final = 60
_LIST_MARKER: Final = re.compile(r"^(?:[-*•–] ?|\d{1,3}[.)] )?(?:\[ ?\] )?(?:(?:action|todo): )?", re.IGNORECASE)
_LEADING_NAMES: Final = re.compile(r'(?P<names>[^:"“]{1,200}?)(?P<separator>: | to | will )(?P<task>.+)')
_UNREAD_DATE: Final = re.compile(r" (?:by|due) (\S+)$")


@frozen
class ImportedItems:
    """The action items that Undo cancels."""

    keys: list[str]


def undo_import(ctx: Context, saved: ImportedItems) -> Reply:
    """Cancel the action items of a list, unless somebody has worked on one."""
    for key in saved.keys:
        item = selectors.get_action_item(ctx, key, is_key=True)
        if not item.is_untouched:
            raise undo_conflict_error()
        lifecycle.end_item(ctx, item, ActionItemStatus.CANCELLED)
    return Reply.from_text(
        Plural("{n} action item was cancelled.", "{n} action items were cancelled.", n=len(saved.keys))
    )


@router.command(undo=undo_import)
def import_action_items(ctx: Context, command: ImportActionItems) -> Reply:
    """Preview a list of action items, or add them all once it is confirmed.

    Raises:
        CommandError: The list is too long, or has bad lines. Each is named, and nothing is saved.
    """
    if command.confirmed and ctx.request.draft_key:
        _use_preview(ctx)
    pasted = _parse_list(ctx, command.items)
    if not command.confirmed:
        return _make_preview(ctx, command, pasted)
    items = [lifecycle.add_item(ctx, line.command) for line in pasted]
    person_ids = {member.person_id for line in pasted for member in line.command.who or ()}
    deadline = min((item.due_at for item in items if item.due_at), default=None)
    planned = forecast.make_forecast(
        ctx, sorted(person_ids), Speed.AT_ONCE, deadline=deadline, invitee_topic=InviteeTopic.ACTION_ITEM
    )
    return Reply.from_parts(
        StatusLine(Text("Added:"), Plural("{n} action item", "{n} action items", n=len(items))),
        join_lines(*map(cards.format_menu_label, items)),
        ButtonRow(make_undo_buttons(ctx, ImportActionItems, ImportedItems([item.key for item in items]))),
        planned.render(),
    )


def _use_preview(ctx: Context) -> None:
    """Record that a preview has been confirmed, so that a second click adds nothing."""
    request_id = f"import {ctx.request.draft_key}"
    if ctx.tx.find_stored_reply(request_id) is not None:
        raise CommandError(Text("This action has already been completed."))
    ctx.tx.store_reply(request_id, ctx.now, "")


def _make_preview(ctx: Context, command: ImportActionItems, pasted: list[PastedItem]) -> Reply:
    ctx = replace(ctx, request=replace(ctx.request, draft_key=""))  # Each button needs its own draft.
    signature = get_signature(ImportActionItems)
    arguments = {"items": command.items, GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}"}
    key = drafts.save_draft(ctx, signature, arguments, [(SKIP_CONFIRMATION_PARAM, f"{ENTITY_KEY_PREFIX}yes")])
    label = Plural("Add {n} action item", "Add {n} action items", n=len(pasted))
    add = make_continue_button(label, key, style=ButtonStyle.PRIMARY)
    edit = make_edit_draft_button(Text("Edit"), drafts.save_draft(ctx, signature, arguments))
    return Reply.from_parts(
        Text("Check the list. Nothing has been saved yet."),
        [cards.format_pasted_item(line, ctx.now) for line in pasted],
        ButtonRow((add, edit)),
    )


def _parse_list(ctx: Context, text: str) -> list[PastedItem]:
    # Discord's options cannot contain line breaks, so bars separate the items of a single line.
    rows = text.split("\n" if "\n" in text else "|")
    lines = {number: " ".join(row.split()) for number, row in enumerate(rows, 1) if row.strip()}
    if not 0 < len(lines) <= MAX_PASTED_ITEMS:
        message = Text("Enter from 1 to {maximum} action items, one on each line.", maximum=MAX_PASTED_ITEMS)
        raise invalid_argument_error("items", message)
    pasted: list[PastedItem] = []
    problems = []
    for number, line in lines.items():
        try:
            pasted.append(_parse_line(ctx, line, pasted))
        except CommandError as error:
            quoted = line[:_MAX_QUOTED_LENGTH]
            problems.append(Text("Line {number}, “{line}”: {problem}", number=number, line=quoted, problem=error.text))
    if problems:
        raise invalid_argument_error("items", join_lines(*problems, Text("Nothing was saved.")))
    return pasted


def _parse_line(ctx: Context, line: str, earlier: list[PastedItem]) -> PastedItem:
    if len(line) > _MAX_LINE_LENGTH:
        raise CommandError(Text("This line is too long. Please shorten it."))
    signature = get_signature(AddActionItem)
    values, missing, errors = convert_arguments(signature, _bind_line(ctx, _LIST_MARKER.sub("", line).rstrip(".;")))
    require_valid_fields(errors)
    if missing:
        raise CommandError(Text("Say what needs to be done."))
    command = AddActionItem(**validate_arguments(ctx, signature, values))
    if command.decision is not None:
        permissions.require_decision_in_force(ctx, command.decision)
    selectors.find_source_poll(ctx, command)
    members = command.who or ()
    assigned = sum(any(member.person_id != ctx.person_id for member in item.command.who or ()) for item in earlier)
    permissions.require_can_assign_to(ctx, members, is_mediation=False, unsaved_count=assigned)
    return PastedItem(
        command, due_dates.make_due_dates(ctx, command, [member.participant_number for member in members])
    )


def _bind_line(ctx: Context, line: str) -> dict[str, str]:
    """Divide a line into arguments. It may begin with names, as minutes do. Without any, nobody is assigned."""
    names = ""
    match = _LEADING_NAMES.fullmatch(line)
    if match and (match["separator"] == ": " or _is_assignee_list(ctx, match["names"])):
        names = match["names"].replace(" @", ", @") if all(map(is_mention, match["names"].split())) else match["names"]
        line = match["task"]
    signature = get_signature(AddActionItem)
    try:
        binding = bind_tokens(signature, tokenize_line(line))
    except UnclosedQuoteError as error:
        raise CommandError(Text("Please add the closing quotation mark.")) from error
    if binding.unbound_tokens:
        raise CommandError(make_unbound_tokens_error(signature, binding).text)
    arguments = dict(binding.arguments)
    text = arguments.get("text", "").rstrip(" ,;:-–|")
    if names and "who" in arguments:  # In "Ben to call @cleo", the mention belongs to the task.
        text = f"{text} {arguments['who']}"
    if (unread := _UNREAD_DATE.search(text)) and resembles_date_word(unread[1]):
        arguments.setdefault("due", unread[1])  # The error then says what is wrong with it.
    names = names or arguments.get("who", "")
    if not names and any(map(is_mention, text.split())):
        example = Text("Ben to draft the summary by Friday")
        raise CommandError(Text("The assignee or the due date is unclear. Try “{example}”.", example=example))
    return arguments | {"text": capitalize_first(text), "who": names or NOBODY}


def _is_assignee_list(ctx: Context, text: str) -> bool:
    """Tell "Ben to write" from "Write to Ben". An ambiguous name counts, so that it is reported."""
    if all(map(is_mention, text.split())):
        return True
    try:
        selectors.resolve_assignees(ctx, text, is_key=False)
    except CommandError as error:
        return error.code is not ErrorCode.NOT_FOUND
    return True
