"""Rendering of absences."""

from collections.abc import Sequence
from datetime import datetime

from bot.blocks import Button
from bot.contracts.interactions import Reply
from bot.i18n import LazyText, ShortDay, Text
from bot.rendering.phrases import join_sentences


def render_absences(
    spans: Sequence[tuple[datetime, datetime]],
    name: str,
    now: datetime,
    consequences: Sequence[LazyText],
    *buttons: Button,
) -> Reply:
    """Render a member's absences. `name` is empty if they are the caller's own.

    `consequences` are sentences from other features, such as who takes over the member's turn.
    """
    if not spans:
        present = (
            Text("{name} is no longer marked as away.", name=name)
            if name
            else Text("You are no longer marked as away.")
        )
        return Reply.from_text(join_sentences(present, *consequences), *buttons)
    texts = [_format_absence(since if since > now else None, until, name) for since, until in spans]
    return Reply.from_text(join_sentences(*texts, *consequences), *buttons)


def _format_absence(since: datetime | None, until: datetime, name: str) -> LazyText:
    if since is None and name:
        return Text("{name} is away until {until}.", name=name, until=ShortDay(until))
    if since is None:
        return Text("You are away until {until}.", until=ShortDay(until))
    if name:
        return Text(
            "{name} is away from {since} until {until}.",
            name=name,
            since=ShortDay(since),
            until=ShortDay(until),
        )
    return Text("You are away from {since} until {until}.", since=ShortDay(since), until=ShortDay(until))
