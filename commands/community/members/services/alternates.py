"""Alternates: observers who agree to vote for a member who is away or has recused themselves.

Where the charter allows, a voting member can hold a proxy instead. The limits on proxies are those of the GNSO Council.
"""

from __future__ import annotations

from datetime import datetime

from dateutil.relativedelta import relativedelta

from bot.dates.timezones import end_of_day, get_timezone
from bot.domain.audit_chain import AuditValue, format_timestamp
from bot.domain.delivery_log import Speed
from bot.domain.members import Role
from bot.errors import CommandError, invalid_argument_error, not_found_error
from bot.i18n import LazyText, Plural, ShortDay, Text
from bot.rendering.reply_json import serialize_text
from commands.common.context import Context
from commands.community.members.services import records
from commands.community.members.views.alternates import format_arrangement_change, make_existing_arrangement_error
from storage.account import change_notices, delivery_log
from storage.audit_kinds import MemberAudit
from storage.charters import charters
from storage.members import alternates
from storage.members.alternates import Alternate
from storage.members.memberships import Member

MAX_PROXY_DURATION = relativedelta(months=3)


def request_alternate(ctx: Context, caller: Member, other: Member, until: datetime | None) -> datetime | None:
    """Ask somebody to be the caller's alternate or proxy, and return the proxy's end, or None for an alternate."""
    tx = ctx.tx
    if (
        (reverse_request := alternates.find_for_member(tx, other.id))
        and reverse_request.alternate_membership_id == caller.id
        and not reverse_request.accepted_at
        and not reverse_request.has_lapsed(ctx.now)
    ):
        raise CommandError(
            Text("{name} has asked you to be their alternate. Respond to that request first.", name=other.name)
        )
    if caller.role is Role.OBSERVER:
        raise CommandError(Text("Observers do not vote, so you cannot appoint an alternate."))
    is_proxy = other.role is not Role.OBSERVER and (until is not None or _get_max_proxies(ctx) > 0)
    reason = _explain_proxy_refusal(ctx, caller, other) if is_proxy else _explain_ineligibility(caller, other)
    if reason is not None:
        raise invalid_argument_error("who", reason)
    if is_proxy:
        until = _get_proxy_end(ctx, until)
    elif until is not None:
        text = Text(
            "{name} is an observer, and would be your alternate. Only a proxy has an end date.",
            name=other.name,
        )
        raise invalid_argument_error("until", text)
    earlier = alternates.find_for_member(tx, caller.id)
    if earlier is not None and not earlier.has_lapsed(ctx.now):
        raise make_existing_arrangement_error(earlier)
    if not is_proxy and (represented := alternates.find_accepted_by_alternate(tx, other.id)):
        text = Text(
            "{name} is already the alternate for {other}. Choose someone else.",
            name=other.name,
            other=represented.member.participant.name,
        )
        raise invalid_argument_error("who", text)
    if earlier is not None:
        earlier.ended_at = ctx.now

    alternates.add_request(tx, caller.id, other.id, ctx.now, until)
    _log_stand_in(ctx, MemberAudit.ALTERNATE_REQUESTED, caller, other, until)
    delivery_log.schedule_notification_planning(tx, other.person_id, ctx.now)
    return until


def answer_request(ctx: Context, caller: Member, other: Member, *, accepted: bool) -> Alternate:
    """Accept or decline another member's request that the caller stand in for them, and return it."""
    request = alternates.find_for_member(ctx.tx, other.id)
    if request is None or request.alternate_membership_id != caller.id or request.has_lapsed(ctx.now):
        raise not_found_error(
            Text(
                "{name} has not asked you to be their alternate, or has withdrawn the request.",
                name=other.name,
            )
        )
    until = request.proxy_until
    if request.accepted_at is not None:
        raise CommandError(
            Text("You already hold a proxy for {name}.", name=other.name)
            if until
            else Text("You are already the alternate for {name}.", name=other.name)
        )
    if not accepted:
        request.ended_at = ctx.now
        _log_stand_in(ctx, MemberAudit.ALTERNATE_DECLINED, other, caller, until)
        return request
    # Their eligibility may have changed since they were asked.
    if until is None:
        _require_can_be_alternate(ctx, caller, other)
    elif reason := _explain_proxy_refusal(ctx, other, caller):
        raise CommandError(reason)
    request.accepted_at = ctx.now
    _log_stand_in(ctx, MemberAudit.ALTERNATE_ACCEPTED, other, caller, until)
    if until is not None:
        for member in (caller, other):  # Both are told when it expires.
            delivery_log.schedule_notification_planning(ctx.tx, member.person_id, until)

    return request


def end_arrangement(ctx: Context, caller: Member, other: Member) -> Alternate:
    """End and return the arrangement between two people, whichever of them is the alternate."""
    for member, stand_in in ((caller, other), (other, caller)):
        current = alternates.find_for_member(ctx.tx, member.id)
        if current is None or current.alternate_membership_id != stand_in.id:
            continue
        current.ended_at = ctx.now
        _log_stand_in(ctx, MemberAudit.ALTERNATE_ENDED, member, stand_in, current.proxy_until)
        return current
    raise not_found_error(Text("{name} is not your alternate, and you are not theirs.", name=other.name))


def _log_stand_in(
    ctx: Context, kind: MemberAudit, member: Member, stand_in: Member, proxy_until: datetime | None
) -> None:
    facts: dict[str, AuditValue] = {"alternate": stand_in.participant_number}
    if proxy_until is not None:
        facts["proxy_until"] = format_timestamp(proxy_until)
    seq = records.log_member_event(ctx, kind, member.participant_number, facts)
    if kind == MemberAudit.ALTERNATE_REQUESTED:  # A request has an inbox item of its own.
        return
    headline = format_arrangement_change(
        kind, is_proxy=proxy_until is not None, is_for_stand_in=member.person_id == ctx.person.id
    )
    person_ids = [member.person_id, stand_in.person_id]
    speed = Speed.DAILY if kind == MemberAudit.ALTERNATE_ENDED else Speed.AT_ONCE
    change_notices.add_change_notice(
        ctx, seq, ctx.group.name, person_ids, headline=serialize_text(headline), speed=speed
    )


def _get_max_proxies(ctx: Context) -> int:
    """Return how many proxies a member may hold in any kind of poll under the group's charter."""
    charter = charters.get_current(ctx.tx, ctx.group.id).rules
    return max(charter.get_policy(kind).proxies or 0 for kind in ("", *charter.policies_by_poll_kind))


def _get_proxy_end(ctx: Context, until: datetime | None) -> datetime:
    """Return when a new proxy expires.

    Raises:
        CommandError: The requested end is in the past, or too far ahead.
    """
    timezone = ctx.locale.timezone
    latest = end_of_day(ctx.now.astimezone(get_timezone(timezone)) + MAX_PROXY_DURATION, timezone)
    if until is not None and not ctx.now < until <= latest:
        text = Text("A proxy lasts three months at most. Choose a date between today and {day}.", day=ShortDay(latest))
        raise invalid_argument_error("until", text)
    return until or latest


def _explain_proxy_refusal(ctx: Context, giver: Member, holder: Member) -> LazyText | None:
    """Return why `holder` cannot hold the giver's proxy, or None if they can."""
    if not (max_proxies := _get_max_proxies(ctx)):
        return Text("Your decision rules do not allow proxies. An observer can be named as an alternate instead.")
    for member in (giver, holder):
        if not (member.is_active and member.can_vote) or member.is_yet_to_join or member.role is Role.OBSERVER:
            return Text("Only voting members can give or hold a proxy, and {name} is not one.", name=member.name)
    if holder.stakeholder_id != giver.stakeholder_id:
        return Text(
            "A proxy must stay within a stakeholder group, but {name} and {other} represent different ones.",
            name=giver.name,
            other=holder.name,
        )
    if held := alternates.list_held_proxies(ctx.tx, giver.id, ctx.now):
        return Text(
            "A proxy cannot be passed on, and {name} holds one for {other}. That proxy must end first.",
            name=giver.name,
            other=held[0].member.participant.name,
        )
    if (given := alternates.find_accepted_for_member(ctx.tx, holder.id, ctx.now)) and given.proxy_until:
        return Text(
            "A proxy cannot be passed on, and {name} has given theirs to {other}. That proxy must end first.",
            name=holder.name,
            other=given.stand_in.participant.name,
        )
    others = [
        proxy
        for proxy in alternates.list_held_proxies(ctx.tx, holder.id, ctx.now)
        if proxy.member.number != giver.participant_number
    ]
    if len(others) >= max_proxies:
        return Plural(
            "{name} already holds {n} proxy, which is the most that your decision rules allow.",
            "{name} already holds {n} proxies, which is the most that your decision rules allow.",
            n=len(others),
            name=holder.name,
        )
    return None


def _explain_ineligibility(member: Member, other: Member) -> Text | None:
    """Return why `other` cannot be the member's alternate, or None if they can."""
    name = other.name
    if other.is_yet_to_join or not other.is_active:
        return Text("{name} has not joined the group yet. Choose someone else.", name=name)
    if other.stakeholder_id != member.stakeholder_id:
        return Text(
            "{name} represents a different stakeholder group. Choose an observer from your own stakeholder group.",
            name=name,
        )
    if other.role is not Role.OBSERVER:
        return Text(
            "Your alternate must be one of the group’s observers, and {name} is not. Your decision rules do"
            " not allow proxies. Choose an observer from your stakeholder group.",
            name=name,
        )
    return None


def _require_can_be_alternate(ctx: Context, caller: Member, other: Member) -> None:
    if caller.role is not Role.OBSERVER:
        raise CommandError(Text("Only observers can act as alternates, and you are no longer an observer."))
    if caller.stakeholder_id != other.stakeholder_id:
        raise CommandError(
            Text(
                "You cannot be the alternate for {name}, because you now represent different stakeholder groups.",
                name=other.name,
            )
        )
    if represented := alternates.find_accepted_by_alternate(ctx.tx, caller.id):
        raise CommandError(
            Text(
                "You are already the alternate for {name}. An alternate can represent only one member.",
                name=represented.member.participant.name,
            )
        )
