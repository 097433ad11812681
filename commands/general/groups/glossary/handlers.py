"""Handlers of the glossary commands."""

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
"""The longest term, in characters, that fits the argument of `/help`."""
LISTED = 10
WRITTEN: Final = DailyQuota(
    member=30,
    new=5,
    facilitator=200,
    text=lambda n: Text("You have explained {n} words today. Go on tomorrow.", n=n),
    kinds=("glossary.added", "glossary.changed"),
)


def add(ctx: CommandContext[UnitOfWork], command: Add) -> Reply:
    """Add a term and its meaning to the group's glossary.

    Raises:
        CommandError: The term is invalid or already defined, the glossary is full, or the caller's daily
            quota is used up.
    """
    word = command.word.rstrip(":= ")
    if not any(map(str.isalnum, word)):
        raise invalid_argument("word", Text("A name needs letters or numbers."))
    if len(word) > LONGEST:
        raise invalid_argument(
            "word", Text("Your text has {length} characters. {most} fit.", length=len(word), most=LONGEST)
        )
    if existing := glossary.find(ctx.tx, ctx.group.id, word):
        text = Text("“{word}” is already explained: {meaning}", word=existing.word, meaning=existing.meaning)
        raise CommandError(text, buttons=_buttons(ctx, existing)[:1])
    if glossary.count(ctx.tx, ctx.group.id) >= MOST_WORDS:
        raise CommandError(Text("A glossary has room for {n} words. Remove one first.", n=MOST_WORDS))
    return _save(ctx, Add, ctx.generate_key(), word, command.meaning, None)


def add_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Split input such as "PDP = Policy development process" into the form's term and meaning."""
    text = known.get("word", "")
    parts = re.split(r"\s*[:=]\s*|\s[-–]\s", text, maxsplit=1)
    if len(parts) == 1 and text.count(" ") > 1:
        parts = text.split(" ", 1)
    if len(parts) == 1 or known.get("meaning"):
        return form
    values = dict(zip(("word", "meaning"), parts, strict=True))
    return form.map_fields(lambda field: replace(field, value=values.get(field.name, field.value)))


def edit(ctx: CommandContext[UnitOfWork], command: Edit) -> Reply:
    """Change the meaning of a glossary term."""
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
    hint = Paragraph(Text("Everybody finds it in the glossary, and with {help}.", help=Code(f"/help {word}")))
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        hint = Paragraph(Text("Everybody finds it in the glossary."))
    undo_buttons = make_undo_buttons(
        ctx, command, word=word, meaning=meaning, before=before and _as_kept(before)
    )
    return Reply((saved, hint, ButtonRow(undo_buttons)))


def remove(ctx: CommandContext[UnitOfWork], command: Remove) -> Reply:
    """Remove a term from the glossary, and offer to undo it."""
    entry = command.word
    may_change(ctx, entry)
    glossary.remove(ctx.tx, entry.key)
    _note(ctx, "glossary.removed", entry.word, "")
    undo_buttons = make_undo_buttons(ctx, Remove, word=entry.word, meaning=None, before=_as_kept(entry))
    return Reply(render_ended(Text("Removed:"), verbatim(entry.word), buttons=undo_buttons))


def _as_kept(word: Word) -> tuple[str, str, str, int, datetime]:
    return word.key, word.word, word.meaning, word.author, word.at


def take_back(ctx: CommandContext[UnitOfWork], step: Mapping[str, Any]) -> Reply:
    """Restore a glossary entry to its state before it was added, edited or removed.

    Raises:
        CommandError: Somebody has changed the entry since.
    """
    current = glossary.find(ctx.tx, ctx.group.id, step["word"])
    if (current.meaning if current else None) != step["meaning"]:
        raise undo_conflict_error()
    if step["before"] is None:
        assert current is not None, "it was added"
        return remove(ctx, Remove(word=current))
    key, word, meaning, author, written_at = step["before"]
    glossary.keep(ctx.tx, ctx.group.id, key, word, meaning, author, datetime.fromisoformat(written_at))
    _note(ctx, "glossary.changed" if current else "glossary.added", word, meaning)
    return Reply.of(Text("{word}: {meaning}", word=word, meaning=meaning))


def _note(ctx: CommandContext[UnitOfWork], kind: str, word: str, meaning: str) -> None:
    audit.log_event(ctx, kind, audit.NewEntity(ctx.group.id, ""), {"word": word}, text=meaning)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current meaning of the term."""
    entry: Word | None = known.get("word")
    return replace(form.filled({"meaning": entry.meaning}), question=verbatim(entry.word)) if entry else form


def list_words(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """List or search the glossary. An exact match is shown alone, with buttons to edit or remove it."""
    entries, group = glossary.of_group(ctx.tx, ctx.group.id, ctx.begins), ctx.group
    exact = [entry for entry in entries if entry.folded == glossary.as_sought(command.search)]
    matches = exact or [
        entry
        for entry in entries
        if has_words(f"{entry.word} {entry.meaning}", normalize_name(command.search))
    ]
    shown, rest = matches[(command.page - 1) * LISTED :][:LISTED], matches[command.page * LISTED :]
    listing: Block = FieldList(tuple((verbatim(entry.word), verbatim(entry.meaning)) for entry in shown))
    if not shown:
        listing = Paragraph(
            Text("I cannot find this word.") if entries else Text("No word is explained yet.")
        )
    buttons = [*_buttons(ctx, exact[0])] if exact else []
    if can_use(ctx, get_signature(Add)):
        buttons.append(make_button(Text("Explain a word"), Add.path, group.id))
    if not exact and any(passes_guard(may_change, ctx, entry) for entry in shown):
        buttons += (make_button(action.title, action.path, group.id) for action in (Edit, Remove))
    blocks: list[Block] = [Heading(Text("Glossary")), listing]
    if rest and command.search:  # The search text does not fit into the payload of a "Next" button.
        blocks.append(Paragraph(and_more(len(rest))))
    elif rest:
        buttons.append(make_next_page_button(Text("Next", context="page"), List.path, group.id, command.page))
    return Reply((*blocks, ButtonRow(tuple(buttons))) if buttons else tuple(blocks))


def _buttons(ctx: CommandContext[UnitOfWork], word: Word) -> tuple[Button, ...]:
    allowed = (Edit, Remove) if passes_guard(may_change, ctx, word) else ()
    return tuple(make_button(action.title, action.path, word.group_id, word=word.key) for action in allowed)


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Yield a link to the glossary for a member's view of the group page, unless the glossary is empty."""
    if ctx.membership_or_none is not None and glossary.any_word(ctx.tx, ctx.group.id, ctx.begins):
        yield ButtonRow((make_button(Text("Glossary"), List.path, ctx.group.id),))
