"""What comments changed: the text on which everybody commented, beside the one that members are asked about now."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from difflib import SequenceMatcher

from bot.blocks import Block, Heading, Paragraph
from bot.framework import visibility
from bot.framework.context import CommandContext
from bot.i18n import Bold, LazyText, Text
from bot.rendering.phrases import join_lines, text_or_erased
from commands.polls.api.voting import author
from storage.objections import comments
from storage.objections.objections import Objection
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

MOST = 3
"""Changes that are shown in a chat. A page has room for all."""
NAMED = 100
"""Comments that changed one part."""


def what_changed(ctx: CommandContext[UnitOfWork], poll: Poll) -> Iterable[Block]:
    """Part by part, with the comments that caused it. Nothing where members are asked first."""
    earlier = polls.by_id(ctx.tx, poll.follows) if poll.follows else None
    if earlier is None or not visibility.is_visible(ctx, "poll", earlier):
        return ()
    before, now = _parts(ctx.tx, earlier), _parts(ctx.tx, poll)
    changes = [
        each
        for part in dict.fromkeys((*before, *now))
        for each in _changed(ctx.tx, part, before.get(part), now.get(part))
    ]
    if not changes:
        return (Paragraph(Text("The text is the same as in {poll}.", poll=earlier.short)),)
    shown = changes if ctx.is_page else changes[:MOST]
    more = len(changes) - len(shown)
    title = Heading(Text("What changed since {poll}", poll=earlier.short))
    rest = (Paragraph(Text("And {k} more.", k=more)),) if more else ()
    return title, *map(Paragraph, shown), *rest


def _parts(tx: UnitOfWork, poll: Poll) -> dict[str, Poll]:
    """By their own numbers. A text without parts is one."""
    return {part.part: part for part in polls.list_items(tx, poll.id)} if poll.parts else {"": poll}


def _changed(tx: UnitOfWork, part: str, before: Poll | None, now: Poll | None) -> Iterator[LazyText]:
    pairs = [*differences(_text(before), _text(now))]
    if not pairs:
        return
    texts: list[LazyText] = [Text("{part}", part=Bold(Text("Part {part}", part=part)))] if part else []
    for old, new in pairs:
        texts += [Text("Was: {text}", text=old)] if old else []
        texts += [Text("Now: {text}", text=new)] if new else []
    caused = comments.that_changed(tx, before.id, NAMED) if before else ()
    yield join_lines(*texts, *map(_because, caused))


def _text(poll: Poll | None) -> str:
    return f"{poll.question}\n{poll.text}" if poll else ""


def differences(before: str, after: str) -> Iterator[tuple[str, str]]:
    """The lines that are others now: what stood there, and what stands there. Either may be empty."""
    old, new = ([line for line in text.splitlines() if line.strip()] for text in (before, after))
    for same, first, last, start, end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if same != "equal":
            yield "\n".join(old[first:last]), "\n".join(new[start:end])


def _because(comment: Objection) -> LazyText:
    name, text = author(comment), text_or_erased(comment.text)
    return Text("Because of {id}, {name}: {text}", id=comment.short, name=name, text=text)
