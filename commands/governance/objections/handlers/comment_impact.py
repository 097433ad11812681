"""Comparison of the text that went to public comment with the text that members now vote on."""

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
"""Maximum number of changed items in a chat. A web page shows all of them."""
NAMED = 100
"""Maximum number of comments that are credited for the change to one item."""


def what_changed(ctx: CommandContext[UnitOfWork], poll: Poll) -> Iterable[Block]:
    """Render what changed in each item since the public comment period, and which comments caused it.

    Nothing is rendered if the poll follows no earlier poll that the caller can see.
    """
    earlier = polls.by_id(ctx.tx, poll.follows) if poll.follows else None
    if earlier is None or not visibility.is_visible(ctx, "poll", earlier):
        return ()
    before, after = _parts(ctx.tx, earlier), _parts(ctx.tx, poll)
    changes = [
        change
        for number in dict.fromkeys((*before, *after))
        for change in _changed(ctx.tx, number, before.get(number), after.get(number))
    ]
    if not changes:
        return (Paragraph(Text("The text is the same as in {poll}.", poll=earlier.short)),)
    shown = changes if ctx.is_page else changes[:MOST]
    more = len(changes) - len(shown)
    title = Heading(Text("What changed since {poll}", poll=earlier.short))
    overflow = (Paragraph(Text("And {k} more.", k=more)),) if more else ()
    return title, *map(Paragraph, shown), *overflow


def _parts(tx: UnitOfWork, poll: Poll) -> dict[str, Poll]:
    """Return a poll's items by number. A poll without items is its own item, with the number ""."""
    return {item.part: item for item in polls.list_items(tx, poll.id)} if poll.parts else {"": poll}


def _changed(tx: UnitOfWork, part: str, before: Poll | None, now: Poll | None) -> Iterator[LazyText]:
    pairs = [*differences(_text(before), _text(now))]
    if not pairs:
        return
    texts: list[LazyText] = [Text("{part}", part=Bold(Text("Part {part}", part=part)))] if part else []
    for old, new in pairs:
        texts += [Text("Was: {text}", text=old)] if old else []
        texts += [Text("Now: {text}", text=new)] if new else []
    accepted = comments.that_changed(tx, before.id, NAMED) if before else ()
    yield join_lines(*texts, *map(_because, accepted))


def _text(poll: Poll | None) -> str:
    return f"{poll.question}\n{poll.text}" if poll else ""


def differences(before: str, after: str) -> Iterator[tuple[str, str]]:
    """Yield the old and the new text of each changed run of lines. Either may be empty."""
    old, new = ([line for line in text.splitlines() if line.strip()] for text in (before, after))
    for operation, first, last, start, end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if operation != "equal":
            yield "\n".join(old[first:last]), "\n".join(new[start:end])


def _because(comment: Objection) -> LazyText:
    name, text = author(comment), text_or_erased(comment.text)
    return Text("Because of {id}, {name}: {text}", id=comment.short, name=name, text=text)
