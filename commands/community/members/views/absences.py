"""Rendering of absences."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.blocks import Button
from bot.contracts.interactions import Reply
from bot.framework.calls import by_number, undo_buttons_for
from bot.i18n import LazyText, ShortDay, Text
from bot.rendering.phrases import join_sentences
from commands.community.members import domain
from commands.community.members.commands import SetAbsence
from commands.community.members.domain import TimeSpan
from storage.members.memberships import Member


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


def make_absence_undo_buttons(
    member: Member, before: list[TimeSpan], after: list[TimeSpan], *, is_own: bool
) -> tuple[Button, ...]:
    """Return the button that reverses the change, or nothing if more than one span was added or removed."""
    added = _subtract_all(after, before)
    removed = _subtract_all(before, after)
    if len(added) + len(removed) != 1:
        return ()
    since, until = (*added, *removed)[0]
    who = None if is_own else by_number(member.participant_number)
    call = partial(SetAbsence, who=who, since=since, until=until)
    return undo_buttons_for(partial(call, cancel=True) if added else call, member.group_id)


def _subtract_all(spans: list[TimeSpan], others: list[TimeSpan]) -> list[TimeSpan]:
    for other in others:
        spans = domain.subtract_span(spans, other)
    return spans
