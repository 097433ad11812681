"""The warnings that somebody has two roles at once."""

from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

from bot.blocks import Block, Button, ButtonRow, StatusLine, Tone, to_blocks
from bot.framework.calls import button_for
from bot.i18n import LazyText, Plural, ShortDay, Text, join_and
from bot.rendering.phrases import join_sentences
from commands.rotation.commands import EditRotation
from commands.rotation.domain.double_roles import CoincidingLists, DoubleRole
from commands.rotation.views import labels
from storage.rotation.turns import Turn


class DoubleRoleWarning(NamedTuple):
    """What to say about a rotation's double roles, with the button that ends them if the reader has one."""

    text: LazyText
    buttons: tuple[Button, ...] = ()


def render_warning(warning: DoubleRoleWarning | None) -> tuple[Block, ...]:
    """Render a warning for a chat, if there is one."""
    return to_blocks((StatusLine(None, warning.text, Tone.WARNING), ButtonRow(warning.buttons))) if warning else ()


def describe_double_roles(doubles: Sequence[DoubleRole]) -> DoubleRoleWarning:
    """Name the first of a rotation's double roles, and count the later turns that have one."""
    holder, turn, other = doubles[0]
    first = Text(
        "{name} is both {role} and {other_role} on {day}.",
        name=holder.participant.name,
        role=labels.format_role(turn.rotation.role),
        other_role=labels.format_role(other.rotation.role),
        day=ShortDay(max(turn.starts_at, other.starts_at)),
    )
    count = len({double.turn.id for double in doubles}) - 1
    later = Plural(
        "Somebody has two roles in {n} later turn too.", "Somebody has two roles in {n} later turns too.", n=count
    )
    return DoubleRoleWarning(join_sentences(first, later if count else None))


def describe_coinciding_lists(lists: CoincidingLists, *, is_coordinator: bool) -> DoubleRoleWarning:
    """Say that two lists coincide. It names nobody, so that it can be stored."""
    newer = lists.newer
    text = Text(
        "The list for {role} coincides with the list for {other_role}, so the same person usually has both roles.",
        role=labels.format_role(newer.role),
        other_role=labels.format_role(lists.older.role),
    )
    button = button_for(
        Text("Start one place later"), partial(EditRotation, rotation=newer, shift=True), newer.group_id
    )
    return DoubleRoleWarning(text, (button,) if is_coordinator else ())


def format_own_other_roles(others: Sequence[Turn]) -> Text:
    """Tell somebody who is asked to take a turn which other turns they hold during it."""
    roles = dict.fromkeys(other.rotation.role for other in others)
    return Text("You are also {roles} during this turn.", roles=join_and(*map(labels.format_role, roles)))
