"""How translations of a question are shown: to who adds one, and beside the first text."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Block, ButtonRow, FieldList, Paragraph, StatusLine
from bot.framework import buttons
from bot.i18n import LazyText, Text, TextList, join_and, verbatim
from bot.i18n.catalog import get_native_name
from bot.rendering.phrases import join_lines
from bot.rendering.role_labels import capitalize_first
from commands.polls.views.labels import make_poll_button, option
from storage.polls.polls import PollBase
from storage.polls.translations import Said

_ROOM = 2000
"""Characters of all languages together, in the details of a chat."""


def listed(answers: Sequence[str]) -> TextList:
    """As they were typed, and not for the reader."""
    return join_and(*(option(str(answer)) for answer in answers))


def in_each_language(poll: PollBase, *, whole: bool = False) -> FieldList:
    """The first text, and then each translation with the name of its language. Without `whole`, what is too long for a
    chat is left out: the background, and then the answers."""
    others = poll.translated
    is_told = any(each["text"] for each in others.values())
    first = Said(question=str(poll.question), options=poll.options, text=str(poll.text) if is_told else "")
    names: list[LazyText] = [Text("First text, which counts")]
    names += (verbatim(capitalize_first(get_native_name(language))) for language in others)
    texts = [first, *others.values()]
    if not whole and _length(texts) > _ROOM:
        texts = [Said(question=each["question"], options=each["options"], text="") for each in texts]
    if not whole and _length(texts) > _ROOM:
        texts = [Said(question=each["question"], options=(), text="") for each in texts]
    return FieldList(tuple(zip(names, map(_said, texts), strict=True)))


def _length(texts: Sequence[Said]) -> int:
    return sum(len("".join((each["question"], *each["options"], each["text"]))) for each in texts)


def _said(text: Said) -> LazyText:
    said: LazyText = verbatim(text["question"])
    if text["options"]:
        said = Text("{question} {answers}", question=text["question"], answers=listed(text["options"]))
    return join_lines(said, verbatim(text["text"])) if text["text"] else said


def saved(poll: PollBase, said: Said, language: str, *, is_new: bool) -> tuple[Block, ...]:
    """Repeats what was saved. A new translation can be undone."""
    blocks: list[Block] = [StatusLine(Text("Saved:"), _in(said, language))]
    if said["options"]:
        blocks.append(Paragraph(Text("Answers: {answers}.", answers=listed(said["options"]))))
    target = ("group", str(poll.group_id)), ("poll", poll.key), ("language", language), ("question", "-")
    if is_new and (undo := buttons.make_inverse_buttons("poll translate", *target)):
        blocks.append(ButtonRow(undo))
    return tuple(blocks)


def taken_away(said: Said, language: str) -> tuple[Block, ...]:
    return (StatusLine(Text("Removed:"), _in(said, language)),)


def _in(said: Said, language: str) -> LazyText:
    return Text("{question} ({language})", question=said["question"], language=get_native_name(language))


def removed(poll: PollBase) -> tuple[Block, ...]:
    """To somebody who edited the question."""
    add = make_poll_button(poll, Text("Add translation"), "poll translate")
    return Paragraph(Text("The translations are removed. Please add them again.")), ButtonRow((add,))
