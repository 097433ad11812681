"""Reading the action items of a pasted list. Each row becomes the arguments of `/action add`."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from hashlib import sha256
from typing import ClassVar, Final

from bot.contracts.arguments import quote_argument
from bot.dates.predicates import is_date, is_time_only, resembles_date_word
from bot.errors import CommandError, ErrorCode, invalid_argument_error, require_valid_fields
from bot.framework.signature import get_signature
from bot.i18n import Text
from bot.parse.binder import bind_tokens
from bot.parse.matchers import is_mention, match_people
from bot.parse.pasted_lists import PEOPLE_TITLE_WORDS, TICK, PastedList, Row, index_headings
from bot.parse.resolver import validate_arguments
from bot.parse.tokenizer import UnclosedQuoteError, tokenize_line
from bot.parse.usage import make_unbound_tokens_error
from bot.parse.values import convert_arguments
from bot.rendering.phrases import join_lines
from bot.rendering.role_labels import capitalize_first
from commands.action_items import permissions, selectors
from commands.action_items.commands import NOBODY, AddActionItem, AssignedMembers
from commands.action_items.domain import PastedItem
from commands.action_items.services import due_dates, lifecycle
from commands.common.context import Context

MAX_PASTED_ITEMS: Final = 100
"""It bounds the length of the preview."""
_MAX_LINE_LENGTH: Final = 500
_MAX_QUOTED_LENGTH: Final = 60
_LEADING_NAMES: Final = re.compile(r'(?P<names>[^:"“]{1,200}?)(?P<separator>: | to | will | [-–—] )(?P<task>.+)')
_DEADLINE: Final = re.compile(
    r"(?i)(?P<task>.*[^ ,;(–—-])[ ,;(–—-]+"
    r"(?P<word>due by|due date:|due(?! to | date| diligence| process| course)|deadline(?=:)|(?<!due )by):?"
    r" (?P<date>[^ ():]+(?: [^ ():]+){0,2})\)?"
)
_ASSIGNEE_PLACEHOLDER: Final = "@assignee"
"""Stands for the names in a sentence, because a typed command recognises only mentions."""
_BLANK_CELL: Final = re.compile(r"(?i)\W*|n/a|none|unassigned")
_FINISHED_STATUS: Final = re.compile(
    r"(?i)done|closed|completed?|resolved|cancell?ed|won't do|fait|terminée?|hecho|completad[oa]|feito|concluíd[oa]"
    r"|готово|выполнено|已?完成|مكتمل"
)


class PastedActionItems(PastedList):
    """A pasted list of action items. Finished ones are skipped, as are lines such as "Present: Ana, Ben"."""

    columns_by_heading = index_headings(
        {
            "text": "task|tasks|task name|action|actions|action item|action items|action point|summary|title|what"
            "|to do|todo|card name|tâche|quoi|tarea|acción|tarefa|ação|задача|任务|المهمة",
            "description": "description|name|item|subject",
            "who": "owner|owners|assignee|assignees|assigned to|who|responsible|lead|responsable|qui|quién|responsável"
            "|ответственный|исполнитель|负责人|المسؤول",
            "due": "due|due date|due by|due on|deadline|when|by when|target date|échéance|date limite|fecha límite"
            "|plazo|prazo|срок|截止日期|الموعد النهائي",
            "workstream": "label|workstream|work stream",
            "status": "status|state|statut|estado|статус|状态|الحالة",
        }
    )
    column_labels: ClassVar[Mapping[str, Text]] = {
        "text": Text("Action item"),
        "who": Text("Assignee"),
        "due": Text("Due date"),
        "workstream": Text("Label"),
    }
    unused_export_headings = dict.fromkeys(("issue_key", "card_id"), ".*")  # Jira and Trello
    value_pattern = re.compile(r"\d{1,4}[-/.]\w{1,3}[-/.]\d{1,4}")
    link_scheme = "http"

    def __init__(self, text: str, *answers: str) -> None:
        super().__init__(text, *answers)
        self.skip_rows(self._is_skipped)

    def is_value(self, cell: str) -> bool:
        """Return whether a cell is a date."""
        return bool(self.value_pattern.search(cell)) or is_date(cell)

    def identify_columns(self) -> list[str]:
        """Identify the columns by their headings. A description is the task only if no other column is."""
        columns = [*map(self.find_column, self.heading)]
        description = "text" if "text" not in columns and columns.count("description") == 1 else ""
        columns = [description if column == "description" else column for column in columns]
        return ["" if column in columns[:index] else column for index, column in enumerate(columns)]

    def count_unnamed_columns(self) -> int:
        """Count the cells if over a third of the rows have several. Commas alone may be those of a sentence."""
        widths = [
            len(row.cells)
            for row in self.rows
            if re.search(r"[\t|]", row.text) or any(map(self.value_pattern.match, row.cells[2:]))
        ]
        return max(widths) if 3 * len(widths) > len(self.rows) else 0

    def _is_skipped(self, row: Row) -> bool:
        values = dict(zip(self.columns, row.cells, strict=False))
        return bool(
            re.search(rf"{TICK}|^(?i:{PEOPLE_TITLE_WORDS})", row.marker)
            or re.fullmatch("~~[^~]*~~", values.get("text", ""))
            or _FINISHED_STATUS.fullmatch(values.get("status", ""))
        )


def plan_import(ctx: Context, pasted: PastedActionItems) -> list[PastedItem]:
    """Check every row of a list, without saving anything.

    Raises:
        CommandError: The list is empty or too long, or has invalid rows. Each of them is named.
    """
    if not 0 < len(pasted.rows) <= MAX_PASTED_ITEMS:
        message = Text("Enter from 1 to {maximum} action items, one on each line.", maximum=MAX_PASTED_ITEMS)
        raise invalid_argument_error("items", join_lines(message, *pasted.describe_ignored()))
    items: list[PastedItem] = []
    problems = []
    for row in pasted.rows:
        try:
            arguments = _bind_cells(pasted, row) if pasted.columns else _bind_sentence(ctx, row.text)
            items.append(_make_item(ctx, arguments, items))
        except CommandError as error:
            line = row.text[:_MAX_QUOTED_LENGTH]
            problems += [
                Text("Line {number}, “{line}”: {problem}", number=row.number, line=line, problem=problem)
                for problem in [field.text for field in error.field_errors] or [error.text]
            ]
    if problems:
        raise invalid_argument_error("items", join_lines(*problems[:MAX_PASTED_ITEMS], Text("Nothing was saved.")))
    return items


def save_batch(ctx: Context, items: Sequence[PastedItem], start: int) -> list[str]:
    """Check the items from index `start` of a list again, add them, and return their keys.

    A batch that an interrupted request has already saved is not added twice.
    """
    digest = sha256(repr([item.arguments for item in items]).encode()).hexdigest()  # A draft can be edited.
    batch_id = f"import {ctx.request.draft_key or ctx.request.id} {start} {digest}"
    if (saved := ctx.tx.find_stored_reply(batch_id)) is not None:
        return saved.split()
    keys = [lifecycle.add_item(ctx, _make_command(ctx, item.arguments)).key for item in items]
    ctx.tx.store_reply(batch_id, ctx.now, " ".join(keys))
    return keys


def _make_command(ctx: Context, arguments: dict[str, str]) -> AddActionItem:
    signature = get_signature(AddActionItem)
    values, missing, errors = convert_arguments(signature, {"who": NOBODY} | arguments)
    require_valid_fields(errors)
    if missing:
        raise CommandError(Text("Say what needs to be done."))
    command = AddActionItem(**validate_arguments(ctx, signature, values))
    if command.decision is not None:
        permissions.require_decision_in_force(ctx, command.decision)
    return command


def _make_item(ctx: Context, arguments: dict[str, str], earlier: list[PastedItem]) -> PastedItem:
    command = _make_command(ctx, arguments)
    selectors.find_source_poll(ctx, command)
    members = command.who or AssignedMembers()
    assigned = sum(any(member.person_id != ctx.person_id for member in item.command.who or ()) for item in earlier)
    permissions.require_can_assign_to(ctx, members, is_mediation=False, unsaved_count=assigned)
    dates = due_dates.make_due_dates(ctx, command, [member.participant_number for member in members])
    return PastedItem(arguments, command, dates, due_dates.find_due_day_timezone(ctx, dates))


def _bind_cells(pasted: PastedActionItems, row: Row) -> dict[str, str]:
    arguments = {
        column: cell
        for column, cell in pasted.get_values(row).items()
        if column in pasted.column_labels and not _BLANK_CELL.fullmatch(cell)
    }
    if due := arguments.get("due"):
        _require_day(due)
        # Trackers export a day as its midnight, and Jira writes it as 05/Oct/27.
        due = re.sub(r"(?i)[ T](?:12:00(?::00)? AM|0?0:00[:.0]*Z?)$", "", due)
        arguments["due"] = re.sub(r"/([^\W\d]+)/", r"-\1-", due)
    return arguments


def _bind_sentence(ctx: Context, line: str) -> dict[str, str]:
    """Read a line as `/action add` does. It may begin with names, as minutes do. Without any, nobody is assigned."""
    if len(line) > _MAX_LINE_LENGTH:
        raise CommandError(Text("This line is too long. Please shorten it."))
    line = " ".join(line.split()).rstrip(".;")
    names = "" if "@" in line or re.search(r"\b(?:who|assignee|user):", line) else NOBODY
    match = _LEADING_NAMES.fullmatch(line)
    if match and _is_assignee_list(ctx, match["names"], match["separator"]):
        names = match_people(match["names"].split()) or match["names"]
        line = match["task"]
    if (deadline := _DEADLINE.fullmatch(line)) and _is_meant_as_date(deadline["word"], deadline["date"]):
        # As a named argument, a date that cannot be read is reported, and does not remain in the task.
        line = f"{deadline['task']} due:{quote_argument(deadline['date'])}"
    arguments = _bind_line(f"{_ASSIGNEE_PLACEHOLDER} {line}" if names else line)
    text = arguments.get("text", "").rstrip(" ,;:-–|")
    if "who" not in arguments and any(map(is_mention, text.split())):
        example = Text("Ben to draft the summary by Friday")
        raise CommandError(Text("The assignee or the due date is unclear. Try “{example}”.", example=example))
    who = arguments.get("who", NOBODY).replace(_ASSIGNEE_PLACEHOLDER, names)
    return arguments | {"text": capitalize_first(text), "who": who}


def _bind_line(line: str) -> dict[str, str]:
    signature = get_signature(AddActionItem)
    try:
        binding = bind_tokens(signature, tokenize_line(line))
    except UnclosedQuoteError as error:
        raise CommandError(Text("Please add the closing quotation mark.")) from error
    if binding.unbound_tokens:
        raise CommandError(make_unbound_tokens_error(signature, binding).text)
    if (due := binding.arguments.get("due")) and not re.search(rf'(?:by |due:"?){re.escape(due)}', line):
        _require_day(due)
    return binding.arguments


def _require_day(due: str) -> None:
    """Refuse a time alone, which would mean today. It may be what is left of a date that was not understood."""
    if is_time_only(due):
        raise CommandError(Text("“{input}” is not a valid date. Use the format 2028-12-31.", input=due))


def _is_meant_as_date(word: str, phrase: str) -> bool:
    """Tell "by frday" from "by the board"."""
    words = re.findall(r"\b[^\W\d]+", phrase)
    return (
        word.casefold() != "by"
        or is_date(phrase)
        or bool(PastedActionItems.value_pattern.search(phrase))
        or any(map(resembles_date_word, words[-1:]))
    )


def _is_assignee_list(ctx: Context, text: str, separator: str) -> bool:
    """Tell "Ben to write" from "Write to Ben". An ambiguous name counts, so that it is reported."""
    if match_people(text.split()) or (separator == ": " and not text.casefold().endswith(("due", "deadline"))):
        return True
    try:
        selectors.resolve_assignees(ctx, text, is_key=False)
    except CommandError as error:
        return error.code is not ErrorCode.NOT_FOUND
    return True
