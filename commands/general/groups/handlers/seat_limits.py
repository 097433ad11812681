"""`/group set places:"government 25, youth 10%"`: how many members each stakeholder group can have."""

from __future__ import annotations

import re
from collections.abc import Mapping

from bot.errors import CommandError, FieldError
from bot.framework.context import CommandContext
from bot.i18n import Code, LazyText, StakeholderName, Text, join_and
from bot.i18n.input_words import matches_text
from storage.groups import groups, seat_limits
from storage.session import UnitOfWork

_EACH = re.compile(r"\s*(.+?)[\s:：=]*(\d{1,5})\s*([%％٪]?)\s*")


def read(ctx: CommandContext[UnitOfWork], typed: str, faults: list[FieldError]) -> dict[int, str]:
    """The limits by the id of the stakeholder group. They replace all others, and "none" is no limit at all."""
    limits: dict[int, str] = {}
    for item in () if matches_text(typed, "none") else filter(str.strip, re.split(r"[,;|，、،；؛]", typed)):
        found = _EACH.fullmatch(item)
        if found is None or int(found[2]) < 1 or (found[3] and int(found[2]) > 100):
            example = Code(Text('places:"government 25, youth 10%"'))
            text = Text(
                "Write a stakeholder group and a number from 1 on, or a share: {example}", example=example
            )
            faults.append(FieldError("places", text))
            break
        try:
            stakeholder = ctx.registry.entities["stakeholder"].find(ctx, found[1], False)
        except CommandError as refusal:
            faults.append(FieldError("places", refusal.text))
            break
        limits[stakeholder.id] = f"{int(found[2])}{'%' if found[3] else ''}"
    return limits


def save(ctx: CommandContext[UnitOfWork], limits: Mapping[int, str]) -> None:
    """Nobody loses a place by it."""
    for each in groups.list_stakeholders(ctx.tx, ctx.group.id):
        seat_limits.set_limit(ctx.tx, each.id, limits.get(each.id, ""))


def in_words(ctx: CommandContext[UnitOfWork]) -> LazyText | None:
    limited = seat_limits.limits(ctx.tx, ctx.group.id)
    named = (Text("{answer} {n}", answer=StakeholderName(each.name), n=each.places) for each in limited)
    return Text("{names}", names=join_and(*named)) if limited else None


def as_typed(ctx: CommandContext[UnitOfWork]) -> str:
    return ", ".join(f"{each.name} {each.places}" for each in seat_limits.limits(ctx.tx, ctx.group.id))
