"""Members explain words. Who wrote a meaning can change or remove it, and so can facilitators."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime
from typing import Any, Final

from bot.blocks import Block, Button, ButtonRow, FieldList, Heading, Paragraph, StatusLine, make_button
from bot.errors import CommandError, invalid_argument, require_change
from bot.framework.buttons import make_next_page_button
from bot.framework.context import CommandContext
from bot.framework.feature import passes_guard
from bot.framework.permissions import can_use
from bot.framework.quotas import DailyQuota, require_quota
from bot.framework.signature import get_signature
from bot.framework.undo import make_undo_buttons, render_ended, undo_conflict_error
from bot.i18n import Code, Text, verbatim
from bot.models.interactions import Form, Reply
from bot.rendering.phrases import and_more
from commands.general.groups.glossary.commands import Add, Edit, List, Remove
from commands.general.groups.glossary.permissions import may_change
from storage import audit
from storage.db.normalize import has_words, normalize_name
from storage.groups import glossary
from storage.groups.glossary import Word
from storage.session import UnitOfWork

MOST_WORDS: Final = 500
LONGEST: Final = 60
"""Characters of a word: so many fit behind `/help`."""
LISTED = 10
WRITTEN: Final = DailyQuota(
    member=30,
    new=5,
    facilitator=200,
    text=lambda n: Text("You have explained {n} words today. Go on tomorrow.", n=n),
    kinds=("glossary.added", "glossary.changed"),
)


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    word = command.word.rstrip(":= ")
    if not any(map(str.isalnum, word)):
        raise invalid_argument("word", Text("A name needs letters or numbers."))
    if len(word) > LONGEST:
        raise invalid_argument(
            "word", Text("Your text has {length} characters. {most} fit.", length=len(word), most=LONGEST)
        )
    if known := glossary.find(ctx.tx, ctx.group.id, word):
        text = Text("“{word}” is already explained: {meaning}", word=known.word, meaning=known.meaning)
        raise CommandError(text, buttons=_buttons(ctx, known)[:1])
    if glossary.count(ctx.tx, ctx.group.id) >= MOST_WORDS:
        raise CommandError(Text("A glossary has room for {n} words. Remove one first.", n=MOST_WORDS))
    return _save(ctx, Add, ctx.generate_key(), word, command.meaning, None)


def add_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """`/glossary add PDP = Policy development process` has both in one text."""
    typed = known.get("word", "")
    parts = re.split(r"\s*[:=]\s*|\s[-–]\s", typed, maxsplit=1)
    if len(parts) == 1 and typed.count(" ") > 1:
        parts = typed.split(" ", 1)
    if len(parts) == 1 or known.get("meaning"):
        return form
    values = dict(zip(("word", "meaning"), parts, strict=True))
    return form.map_fields(lambda field: replace(field, value=values.get(field.name, field.value)))


def edit(ctx: CommandContext[UnitOfWork], command: Edit) -> Reply:
    may_change(ctx, command.word)
    require_change(command.word.meaning, command.meaning)
    return _save(ctx, Edit, command.word.key, command.word.word, command.meaning, command.word)


def _save(
    ctx: CommandContext[UnitOfWork],
    command: type[Add | Edit],
    key: str,
    word: str,
    meaning: str,
    before: Word | None,
) -> Reply:
    require_quota(ctx, WRITTEN)
    glossary.keep(ctx.tx, ctx.group.id, key, word, meaning, ctx.membership.number, ctx.now)
    _note(ctx, "glossary.changed" if before else "glossary.added", word, meaning)
    saved = StatusLine(Text("Saved:"), Text("{word}: {meaning}", word=word, meaning=meaning))
    how = Paragraph(Text("Everybody finds it in the glossary, and with {help}.", help=Code(f"/help {word}")))
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        how = Paragraph(Text("Everybody finds it in the glossary."))
    undo = make_undo_buttons(ctx, command, word=word, meaning=meaning, before=before and _as_kept(before))
    return Reply((saved, how, ButtonRow(undo)))


def remove(ctx: CommandContext[UnitOfWork], command: Remove) -> Reply:
    word = command.word
    may_change(ctx, word)
    glossary.remove(ctx.tx, word.key)
    _note(ctx, "glossary.removed", word.word, "")
    undo = make_undo_buttons(ctx, Remove, word=word.word, meaning=None, before=_as_kept(word))
    return Reply(render_ended(Text("Removed:"), verbatim(word.word), buttons=undo))


def _as_kept(word: Word) -> tuple[str, str, str, int, datetime]:
    return word.key, word.word, word.meaning, word.author, word.at


def take_back(ctx: CommandContext[UnitOfWork], step: Mapping[str, Any]) -> Reply:
    """The word is as it was before, unless somebody has changed it since."""
    now = glossary.find(ctx.tx, ctx.group.id, step["word"])
    if (now.meaning if now else None) != step["meaning"]:
        raise undo_conflict_error()
    if step["before"] is None:
        assert now is not None, "it was added"
        return remove(ctx, Remove(word=now))
    key, word, meaning, author, at = step["before"]
    glossary.keep(ctx.tx, ctx.group.id, key, word, meaning, author, datetime.fromisoformat(at))
    _note(ctx, "glossary.changed" if now else "glossary.added", word, meaning)
    return Reply.of(Text("{word}: {meaning}", word=word, meaning=meaning))


def _note(ctx: CommandContext[UnitOfWork], kind: str, word: str, meaning: str) -> None:
    audit.log_event(ctx, kind, audit.NewEntity(ctx.group.id, ""), {"word": word}, text=meaning)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    word: Word | None = known.get("word")
    return replace(form.filled({"meaning": word.meaning}), question=verbatim(word.word)) if word else form


# Reading


def list_words(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """A search for a word itself shows it alone, with what can be done to it."""
    every, group = glossary.of_group(ctx.tx, ctx.group.id, ctx.begins), ctx.group
    exact = [each for each in every if each.folded == glossary.as_sought(command.search)]
    found = exact or [
        each for each in every if has_words(f"{each.word} {each.meaning}", normalize_name(command.search))
    ]
    shown, rest = found[(command.page - 1) * LISTED :][:LISTED], found[command.page * LISTED :]
    listed: Block = FieldList(tuple((verbatim(each.word), verbatim(each.meaning)) for each in shown))
    if not shown:
        listed = Paragraph(Text("I cannot find this word.") if every else Text("No word is explained yet."))
    buttons = [*_buttons(ctx, exact[0])] if exact else []
    if can_use(ctx, get_signature(Add)):
        buttons.append(make_button(Text("Explain a word"), Add.path, group.id))
    if not exact and any(passes_guard(may_change, ctx, each) for each in shown):
        buttons += (make_button(each.title, each.path, group.id) for each in (Edit, Remove))
    blocks: list[Block] = [Heading(Text("Glossary")), listed]
    if rest and command.search:  # A button has no room for the words.
        blocks.append(Paragraph(and_more(len(rest))))
    elif rest:
        buttons.append(make_next_page_button(Text("Next", context="page"), List.path, group.id, command.page))
    return Reply((*blocks, ButtonRow(tuple(buttons))) if buttons else tuple(blocks))


def _buttons(ctx: CommandContext[UnitOfWork], word: Word) -> tuple[Button, ...]:
    able = (Edit, Remove) if passes_guard(may_change, ctx, word) else ()
    return tuple(make_button(each.title, each.path, word.group_id, word=word.key) for each in able)


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    if ctx.membership_or_none is not None and glossary.any_word(ctx.tx, ctx.group.id, ctx.begins):
        yield ButtonRow((make_button(Text("Glossary"), List.path, ctx.group.id),))
