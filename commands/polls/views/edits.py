"""What changed in a question since people voted: for them, on its card, and for all who read of it later."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Final

from bot.blocks import Block, Paragraph, StatusLine
from bot.i18n import LazyText, RelativeTime, ShortDay, Text, join_and
from bot.i18n.catalog import get_native_name
from bot.rendering.phrases import join_lines, name_or_erased
from commands.polls.models import Edit
from commands.polls.views.labels import join_sentences
from storage.polls.polls import Change
from storage.polls.states import ChangeKind

_MOST: Final = 5
"""Edits that are told. The record has them all."""
_CHANGED: Final[Mapping[str, Text]] = {
    "options": Text("The answers changed."),
    "text": Text("The background changed."),
    "link": Text("The link changed."),
}


def _edits(changes: Iterable[Change]) -> list[tuple[Change, Edit]]:
    return [(change, Edit.from_json(change.edit)) for change in changes if change.edit]


def since_vote(
    changes: Sequence[Change], seq: int, languages: Collection[str], *, counts: bool
) -> list[LazyText]:
    """To somebody who reads these languages: the edits from the entry `seq` on. `counts`: their vote does."""
    since = [(change, edit) for change, edit in _edits(changes) if change.seq >= seq]
    since = [(change, edit) for change, edit in since if not edit.language or edit.language in languages]
    corrected = [_correction(edit) for change, edit in since if change.kind == ChangeKind.CORRECTED]
    others = [edit for change, edit in since if change.kind != ChangeKind.CORRECTED]
    if counts:
        return [*((Text("The text that you answered is back."),) if others else ()), *corrected[-_MOST:]]
    told: dict[tuple[str, str], LazyText] = {}
    for edit in others:
        for about, sentence in _what_changed(edit):
            told.setdefault(about, sentence)  # The first one has the question that they read.
    return [*[*told.values()][:_MOST], *corrected[-_MOST:]]  # Votes on other parts may stay.


def _what_changed(edit: Edit) -> Iterator[tuple[tuple[str, str], LazyText]]:
    if edit.language:
        language = get_native_name(edit.language)
        yield (edit.part, edit.language), Text("The translation changed: {language}.", language=language)
    elif edit.part:
        yield (edit.part, ""), Text("Part {part} changed.", part=edit.part)
    else:
        for name, was in edit.was.items():
            before = Text("The question was: “{question}”", question=str(was))
            yield ("", name), _CHANGED.get(name, before)


def _correction(edit: Edit) -> LazyText:
    if not edit.words:
        return Text("Small slips were corrected, such as capitals or punctuation.")
    words: list[LazyText] = [Text("“{was}” is now “{now}”", was=was, now=now) for was, now in edit.words]
    text = Text("The spelling was corrected: {words}.", words=join_and(*words))
    return join_sentences(Text("Part {part} changed.", part=edit.part), text) if edit.part else text


def on_card(changes: Sequence[Change]) -> Iterator[Block]:
    """The last edit that asks people again, and the last correction."""
    amended = [change for change in changes if change.kind == ChangeKind.AMENDED]
    if amended:
        edit, changed = Edit.from_json(amended[-1].edit), RelativeTime(amended[-1].at)
        again = Text("Vote again if you voted before.")
        if edit.returns:
            again = Text("It is an earlier text, and its votes count again.")
        if edit.part:
            yield StatusLine(Text("Part {part} changed {changed}.", part=edit.part, changed=changed), again)
        else:
            yield StatusLine(Text("The question changed {changed}.", changed=changed), again)
    if corrected := [change for change in changes if change.kind == ChangeKind.CORRECTED]:
        yield Paragraph(Text("Spelling corrected {day}. Votes were kept.", day=ShortDay(corrected[-1].at)))


def corrections(changes: Sequence[Change]) -> Iterator[Block]:
    """Who kept the votes over which change, for Details and the page, also after the close."""
    told = [
        Text(
            "{day}, {name}: {correction}",
            day=ShortDay(change.at),
            name=name_or_erased(change.name),
            correction=_correction(edit),
        )
        for change, edit in _edits(changes)
        if change.kind == ChangeKind.CORRECTED
    ]
    if told:
        yield Paragraph(join_lines(*told[-_MOST:], Text("Votes were kept.")))
