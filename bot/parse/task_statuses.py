"""What the status of a task in a spreadsheet or a tracker's export means: open, finished, or something to ask about."""

import re
from collections import Counter
from collections.abc import Iterable
from enum import Enum
from typing import Final

from bot.contracts.form_fields import Suggestion
from bot.dates.predicates import is_date
from bot.i18n import Text
from bot.i18n.languages import fold_case_and_accents
from bot.parse.pasted_lists import MAX_QUOTED_LENGTH, TICK, PastedList, label_cells
from bot.rendering.truncation import truncate_text

_MAX_STATUS_LENGTH: Final = 60
_MAX_QUESTIONS: Final = 8
"""Further unknown statuses share one question, because their column probably holds remarks."""


class TaskState(Enum):
    """What a status means. The value is a person's answer to that question."""

    OPEN = "open"
    FINISHED = "finished"


_CHOICES: Final = (
    Suggestion(TaskState.OPEN.value, Text("Still open: add them")),
    Suggestion(TaskState.FINISHED.value, Text("Finished or dropped: skip them")),
)


def _compile(words: str) -> re.Pattern[str]:
    return re.compile(fold_case_and_accents(words))


_FINISHED: Final = _compile(
    "done|finished|closed|completed?|resolved|fixed|cancell?ed|rejected|declined|dropped|abandoned|withdrawn|obsolete"
    "|duplicate|invalid|archived|removed|deleted|won't (?:do|fix)|wontfix|not planned"
    "|faite?|(?:terminé|fermé|résolu|annulé|rejeté|archivé|clôturé)e?s?"
    "|(?:hech|feit|completad|terminad|finalizad|concluíd|cerrad|fechad|resuelt|resolvid|cancelad|rechazad|rejeitad"
    "|archivad|arquivad)[oa]s?|готово|(?:выполнен|завершен|закрыт|решен|отменен|отклонен)[оа]?"
    "|已?(?:完成|关闭|解决|取消|拒绝|归档)|(?:مكتمل|منجز|مغلق|مرفوض)ة?|ملغى|تم"
)
_OPEN: Final = _compile(
    "(?:re-?)?open(?:ed)?|new|to[- ]?do|backlog|doing|active|assigned|started|ongoing|underway|wip|planned|next|ready"
    "|up next|this week|next week|outstanding|overdue|late|delayed|blocked|stuck|feedback|incomplete"
    "|unresolved|no|false"
    "|on (?:hold|track)|at risk|in[- ](?:progress|process|review)|under review|review|working on it"
    "|selected for development|not (?:yet )?(?:started|done|finished|completed?)|not yet|(?:pending|waiting|awaiting).*"
    "|à faire|ouverte?|nouveau|en (?:cours|attente|curso|progreso|proceso|espera)|non (?:commencé|démarré)e?"
    "|(?:abiert|abert|nuev|nov)[oa]|pendiente|pendente|por hacer|a fazer|em (?:andamento|curso)|(?:no|não) iniciad[oa]"
    "|(?:открыт|не начат)[оа]?|новая|в (?:работе|процессе)|待办|新建|进行中|未开始|未完成|(?:مفتوح|جديد)ة?|قيد التنفيذ"
)
_STATUS_WITH_REMARK: Final = re.compile(
    r"[^\w☐❌]*(?P<status>[^\W\d][\w' -]*?)(?: on)?(?:\W*|(?: ?[(\[,:;]| [-–—] | (?=\d)).*)"
)
"""A status with a symbol, a date or a remark: "✅ Completed", "Done 12 Nov", "Done (Ben)"."""
_RESERVATION: Final = re.compile(r"(?i)[?%]|\b(?:part\w*|almost|mostly|except|but|by|pending|\d+ of)\b")
"""What keeps a task open although its status has the word "Done"."""
_TICKED: Final = re.compile(
    rf"(?i)yes|y|x|true|checked|1|100(?:[.,]0+)? ?%?|oui|vrai|s[ií]m?|verdadei?ro|да|истина|是|نعم|(?:{TICK})\W*"
)
_UNTICKED: Final = re.compile(r"(?i)n|n/a|unchecked|\d\d?|0[.,]\d+|non|faux|não|falso|нет|ложь|否|لا|[✗✘❌]")
_BLANK: Final = re.compile(r"[-–—☐]*|\[ ?\]|\d\d?(?:[.,]\d+)? ?%")


def read_status(status: str) -> TaskState | None:
    """Return what a status, or the name of a board's list, means. Return None if that is unknown."""
    text = fold_case_and_accents(status[:_MAX_STATUS_LENGTH]).replace("’", "'").replace("_", " ")
    if re.fullmatch(rf"(?:{TICK})\W*|100 ?%", status):
        return TaskState.FINISHED
    match = _STATUS_WITH_REMARK.fullmatch(text)
    words = match["status"] if match else text
    if _BLANK.fullmatch(status) or _OPEN.fullmatch(words):
        return TaskState.OPEN
    if _RESERVATION.search(status):
        return TaskState.OPEN if any(map(_FINISHED.fullmatch, re.findall(r"\w+", text))) else None
    return TaskState.FINISHED if _FINISHED.fullmatch(words) else None


def is_completion_heading(heading: str) -> bool:
    """Return whether a column's ticks or dates mark finished tasks, as under "Done?" and "Completed At"."""
    return read_status(re.sub(r"(?i)^(?:date|is|%) | (?:at|date)$|\?$", "", heading)) is TaskState.FINISHED


def _is_ticked(cell: str) -> bool:
    """Return whether a cell of such a column says yes, or has a date."""
    has_date = re.match(r"\d{1,4}[-/.]\w{1,3}[-/.]\d{1,4}", cell) or (
        re.match(r"\d+ [^\W\d]|[^\W\d]{3,}\.? \d", cell) and is_date(cell[:_MAX_STATUS_LENGTH])
    )
    return bool(_TICKED.fullmatch(cell) or has_date) or read_status(cell) is TaskState.FINISHED


def find_finished_rows(table: PastedList) -> set[int]:
    """Return the numbers of a table's archived and finished tasks, and have it ask about each unknown status."""
    values = {row.number: label_cells(table.columns, row.cells) for row in table.rows}
    has_ticks = "status" in table.columns and is_completion_heading(table.heading[table.columns.index("status")])
    tick_columns = ("archived", "completed", *(["status"] if has_ticks else []))
    ticked = {
        number for number, cells in values.items() if any(_is_ticked(cells.get(column, "")) for column in tick_columns)
    }
    statuses = [
        (number, cell)
        for number, cells in values.items()
        if number not in ticked
        for column in ("status", "completed")
        if (cell := cells.get(column)) and not (column in tick_columns and _UNTICKED.fullmatch(cell))
    ]
    states = _ask_about_statuses(table, (status for _, status in statuses))
    return ticked | {number for number, status in statuses if states[status] is TaskState.FINISHED}


def _ask_about_statuses(table: PastedList, statuses: Iterable[str]) -> dict[str, TaskState | None]:
    """Return the meaning of each status, or None while its question has no answer."""

    def ask(name: str, label: Text) -> TaskState | None:
        answer = table.ask_about_value(name, label, Text("Are the tasks with this status still open?"), _CHOICES)
        return TaskState(answer) if answer else None

    states = {status: read_status(status) for status, _ in Counter(statuses).most_common()}
    unknown = [status for status, state in states.items() if state is None]
    for status in unknown[:_MAX_QUESTIONS]:
        label = Text("Status “{status}”", status=truncate_text(status, MAX_QUOTED_LENGTH))
        states[status] = ask(f"status {status}", label)
    if others := unknown[_MAX_QUESTIONS:]:
        states |= dict.fromkeys(others, ask("other statuses", Text("All other statuses")))
    return states
