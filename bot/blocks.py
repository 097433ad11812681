"""The closed union of what a message is made of. Renderers `match` over it and end in `assert_never`.

Every message has a complete plain-text form; pictures and colours only ever add to it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from enum import StrEnum
from typing import Final

from bot.addresses import MessageRef
from bot.frozen import frozen
from bot.i18n import Bold, Code, LazyText, Text


class PageArea(StrEnum):
    """Where on a page a heading stands, with all that follows it until the next heading or divider."""

    BESIDE = "beside"
    VOTE = "vote"
    """In a frame, to which the top of the page leads."""
    FORM = "form"
    """One button follows, about the thing on the page. Its form stands in its place where that is possible."""


@frozen
class Heading:
    text: LazyText
    area: PageArea | None = None


@frozen
class Paragraph:
    text: LazyText


@frozen
class Footnote:
    """Small print: one line that nobody has to read first.

    `id` is the short id of what the message shows. It comes last here, and first in a console, where people
    type it. `tone` is for a message that has no `State`, such as an open question.
    """

    text: LazyText
    id: str = ""
    tone: Tone | None = None


class Tone(StrEnum):
    """How something stands, for a glance. The words of a state always say it, too."""

    OPEN = "open"
    """An open question."""
    DONE = "done"
    """Passed, done, resolved."""
    NOT = "not"
    """It did not pass, or was set aside."""
    CARE = "care"
    """Late, an open objection, an outcome to declare."""
    OVER = "over"
    """No result, or cancelled."""

    @property
    def mark(self) -> str:
        return _LOOKS[self][0]

    @property
    def colour(self) -> int:
        """People who are colour-blind can tell the five apart."""
        return _LOOKS[self][1]


_LOOKS: Final[Mapping[Tone, tuple[str, int]]] = {
    Tone.OPEN: ("", 0x0072B2),
    Tone.DONE: ("✓", 0x009E73),
    Tone.NOT: ("✗", 0xD55E00),
    Tone.CARE: ("!", 0xE69F00),
    Tone.OVER: ("", 0x80848E),
}


@frozen
class StatusLine:
    """The state of something: a word in bold with its punctuation, then the rest: "Passed.", "7 yes". Without a word,
    the text says it all: "Closes tomorrow."."""

    word: LazyText | None
    text: LazyText
    tone: Tone | None = None
    """None: it is only a line that begins in bold."""

    @property
    def line(self) -> Text:
        if self.word is None:
            return Text("{text}", text=self.text)
        return Text("{word} {text}", word=Bold(self.word), text=self.text)

    @property
    def marked(self) -> Text:
        """The same where no colour can be shown: "✓ Passed. 7 yes"."""
        mark = self.tone.mark if self.tone else ""
        return Text("{mark} {line}", mark=mark, line=self.line) if mark else self.line


@frozen
class FieldList:
    """Short labelled facts: (label, value)."""

    rows: tuple[tuple[LazyText, LazyText], ...]


@frozen
class Breakdown:
    """How numbers are made up: `parts` are "yes" and "no", a row is "Government" with a number for each part.
    With only one part, the block above says what is counted."""

    parts: tuple[LazyText, ...]
    rows: tuple[tuple[LazyText, tuple[int, ...]], ...]
    seats: tuple[int, ...] = ()
    """For each row, how many there could have been: pages show who is missing."""
    neutral: int = 0
    """So many parts at the end count neither for nor against, such as abstentions."""


@frozen
class Table:
    head: tuple[LazyText, ...]
    rows: tuple[tuple[LazyText, ...], ...]
    folds: bool = False
    """Its cells are sentences. On a narrow page they stand below each other."""


@frozen
class Quote:
    """What somebody said, in their own words; `by` is who. `copied`: people want to copy it, so it is shown in a field
    or in a block of code."""

    text: LazyText
    by: LazyText | None = None
    copied: bool = False


@frozen
class Divider:
    """A line between the blocks above and below."""


LINK = "link"
"""The path of a button that leads to a message."""


class ButtonStyle(StrEnum):
    PLAIN = "plain"
    PRIMARY = "primary"
    DANGER = "danger"


@frozen
class Button:
    """A command whose arguments are chosen. Missing required arguments open a form.

    `values` carry unique keys, never short ids: an old button must not act on a new thing. If the command
    concerns a group, `group` is its id.
    """

    label: LazyText
    path: str
    values: tuple[tuple[str, str], ...] = ()
    style: ButtonStyle = ButtonStyle.PLAIN
    about: LazyText | None = None
    """What it is about, for people who hear the button alone: "Yes: Send the draft?"."""

    @property
    def to(self) -> MessageRef | None:
        """The message that it leads to, if it is a link and no command."""
        return MessageRef.parse(self.values[0][1]) if self.path == LINK else None


def make_button(label: LazyText, path: str, group_id: int, **values: str) -> Button:
    """A button about something in a group, which `values` name by its key. `window="yes"` opens the window of a command
    that could do without it."""
    return Button(label, path, (("group", str(group_id)), *values.items()))


def link(label: LazyText, to: MessageRef) -> Button:
    """A button that leads to a message on the same platform."""
    return Button(label, LINK, (("to", str(to)),))


@frozen
class ButtonRow:
    buttons: tuple[Button, ...]


@frozen
class Expandable:
    """What only some want to read. Chats show the button, which asks for it; a page shows the blocks in place."""

    button: Button
    blocks: tuple[Block, ...]


@frozen
class ListItem:
    """One thing in a list on a page: its short id, what it says, which leads to its own page, and its state. In
    chat it is one line. `at` is when it was asked, decided or given."""

    id: str
    title: LazyText
    text: LazyText
    at: datetime
    ended: datetime | None = None
    """When it was over: feeds tell of that, too."""
    buttons: tuple[Button, ...] = ()
    """What the reader can do with it at once. One that is `Style.PRIMARY` leads to its page."""
    kind: LazyText | None = None
    """What a citation calls it: "Decision"."""
    on: datetime | None = None
    """The day that lists and citations name, where it is not `at`: that of a meeting."""
    address: str = ""
    """Of its group, in a list that has things of several groups."""
    shown_by: Button | None = None
    """Where its title leads, if it has no id."""

    @property
    def line(self) -> Text:
        return Text("{id} {title} {text}", id=Code(self.id), title=self.title, text=self.text)


@frozen
class SelectOption:
    """One of what a select offers. `about` is shown beside it where there is room, and stands elsewhere in the
    message, too."""

    label: LazyText
    value: str
    about: LazyText | None = None


@frozen
class Select:
    """A command with all arguments but one. The reader picks the missing one, `param`, from a menu.

    What is said of a button's values holds for those of its options, too. Up to `most` are picked together, and
    given as a list is on a line, parted by `|`.
    """

    label: LazyText
    path: str
    values: tuple[tuple[str, str], ...]
    param: str
    options: tuple[SelectOption, ...]
    most: int = 1
    selected: str = ""
    """The value of the option that the message shows. The row of buttons below the menu then acts on the selection:
    each of them has this value for `param`. A chat redraws the message at each pick. A page submits both together."""

    @property
    def asking(self) -> Button:
        """A button that opens the form, for platforms without such menus."""
        return Button(self.label, self.path, self.values)

    def picking(self, option: SelectOption) -> Button:
        """What picking this option does, as a button."""
        return Button(option.label, self.path, (*self.values, (self.param, option.value)))


def make_select(
    label: LazyText,
    path: str,
    group_id: int,
    param: str,
    options: Iterable[tuple[LazyText, str]],
    **values: str,
) -> Select:
    """A menu about something in a group. Each option has its words, and what it gives to `param`."""
    given = (("group", str(group_id)), *values.items())
    return Select(label, path, given, param, tuple(SelectOption(*option) for option in options))


Written = Heading | Paragraph | Footnote | StatusLine | FieldList | Breakdown | Table | Quote | Divider
"""What is only read."""
InChat = Written | ButtonRow | Select
Block = InChat | Expandable | ListItem


def to_chat_blocks(blocks: Iterable[Block]) -> list[InChat]:
    """The blocks as chats and terminals show them: of `Expandable` its button, in the row above it."""
    shown: list[InChat] = []
    row: tuple[Button, ...] = ()
    for block in blocks:
        if isinstance(block, Expandable):
            row = (*row, block.button)
            continue
        if row:
            shown.append(ButtonRow(row))
        row = block.buttons if isinstance(block, ButtonRow | ListItem) else ()
        if not isinstance(block, ButtonRow):
            shown.append(Paragraph(block.line) if isinstance(block, ListItem) else block)
    if row:
        shown.append(ButtonRow(row))
    return shown


def tone_of(blocks: Iterable[Block]) -> Tone | None:
    """How the thing stands that a message shows. None also for several things that stand differently."""
    tones = {block.tone for block in blocks if isinstance(block, StatusLine | Footnote) and block.tone}
    return tones.pop() if len(tones) == 1 else None


def disambiguate_labels(labels: Sequence[LazyText], write: Callable[[LazyText], str]) -> list[str]:
    """The labels of what stands side by side, as `write` puts each into one line and cuts it. Those that read alike
    then are numbered."""
    shown = [write(label) for label in labels]
    often = Counter(shown)
    return [
        write(Text("{number}. {label}", number=number, label=label)) if often[line] > 1 else line
        for number, (label, line) in enumerate(zip(labels, shown, strict=True), 1)
    ]
