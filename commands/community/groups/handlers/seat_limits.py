"""Reading and showing seat limits, such as `seats:"government 40%, region North 2, organisation 1"`."""

from __future__ import annotations

import re
from functools import partial

from bot.errors import CommandError, FieldError
from bot.i18n import Code, LazyText, StakeholderName, Text, TextArg, join_and
from bot.i18n.input_words import matches_any_translation
from commands.common.context import Context
from commands.common.offices import seat_limits
from storage.db.normalize import normalize_name
from storage.groups import groups
from storage.members import memberships
from storage.offices.seat_limits import SeatLimit, SeatLimitKind, list_seat_limits

_LIMIT_PATTERN = re.compile(r"\s*(.+?)[\s:：=]*(\d{1,5})\s*([%％٪]?)\s*")
_MAX_NAMES_OFFERED = 20


def parse_seat_limits(ctx: Context, raw: str, errors: list[FieldError]) -> list[SeatLimit]:
    """Parse a list of limits, appending the first error to `errors`. The text "none" gives no limits."""
    if matches_any_translation(raw, "none"):
        return []
    members = memberships.list_current(ctx.tx, ctx.group.id)
    known = [limit.name for limit in list_seat_limits(ctx.tx, ctx.group.id) if not limit.stakeholder_id]
    known += (member.region for member in members)
    regions = {normalize_name(region): region for region in known if region}
    try:
        limits = [_parse_limit(ctx, item, regions) for item in re.split(r"[,;|，、،；؛]", raw) if item.strip()]
    except CommandError as error:
        errors.append(FieldError("seats", error.text))
        return []
    return [*{(limit.kind, normalize_name(limit.name)): limit for limit in limits}.values()]


def _parse_limit(ctx: Context, item: str, regions: dict[str, str]) -> SeatLimit:
    """Parse one limit. `regions` has the group's known regions by normalized name."""
    match = _LIMIT_PATTERN.fullmatch(item)
    if match is None or int(match[2]) < 1 or (match[3] and int(match[2]) > 100):
        raise CommandError(
            Text(
                "Enter a name followed by a number (1 or more) or a percentage, for example {example}",
                example=Code('seats:"government 40%, region North 2, organisation 1"'),
            )
        )
    name = match[1].strip()
    make_limit = partial(SeatLimit, maximum=int(match[2]), is_percentage=bool(match[3]))
    stakeholders = groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id)
    # A part of its name is enough for a stakeholder group, so only the full name takes precedence.
    if all(stakeholder.normalized_name != normalize_name(name) for stakeholder in stakeholders):
        if matches_any_translation(name.casefold().replace("organiz", "organis"), "Organisation"):
            return make_limit(SeatLimitKind.ORGANIZATION)
        if region := regions.get(normalize_name(name)):
            return make_limit(SeatLimitKind.REGION, name=region)
        keyword, _, region = map(str.strip, name.partition(" "))
        if normalize_name(region) and matches_any_translation(keyword, "Region"):
            return make_limit(SeatLimitKind.REGION, name=regions.get(normalize_name(region), region))
    try:
        stakeholder = ctx.registry.entities["stakeholder"].get(ctx, name, is_key=False)
    except CommandError as error:
        names: list[TextArg] = [*(StakeholderName(known.name) for known in stakeholders), *regions.values()]
        text = Text(
            "“{name}” does not identify a stakeholder group or a member’s region. The known names are {names}."
            " For a new region, enter {example}.",
            name=name,
            names=join_and(*names[:_MAX_NAMES_OFFERED], Code("organisation")),
            example=Code(f"region {name} {make_limit(SeatLimitKind.REGION).format_maximum()}"),
        )
        raise CommandError(text) from error
    return make_limit(SeatLimitKind.STAKEHOLDER_GROUP, name=stakeholder.name, stakeholder_id=stakeholder.id)


def format_seat_limits(ctx: Context) -> LazyText | None:
    """Format the group's seat limits for display, or return None if it has none."""
    parts = [
        Text("{option} {n}", option=seat_limits.format_name(limit), n=limit.format_maximum())
        if limit.name
        else Text("{n} per organisation", n=limit.format_maximum())
        for limit in list_seat_limits(ctx.tx, ctx.group.id)
    ]
    return Text("{names}", names=join_and(*parts)) if parts else None


def format_seat_limits_as_input(ctx: Context) -> str:
    """Format the group's seat limits in the syntax that `parse_seat_limits` accepts."""
    return ", ".join(
        " ".join(filter(None, (None if limit.stakeholder_id else limit.kind, limit.name, limit.format_maximum())))
        for limit in list_seat_limits(ctx.tx, ctx.group.id)
    )
