"""Sentences about alternates and proxies."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from bot.errors import CommandError
from bot.framework.calls import button_for, by_number
from bot.i18n import ShortDay, Text
from commands.community.members.commands import AlternateActionChoice, ManageAlternate
from storage.audit_kinds import MemberAudit
from storage.members.alternates import Alternate
from storage.members.memberships import Member


def format_request_sent(stand_in: Member, until: datetime | None) -> Text:
    """Say that somebody has been asked to be an alternate or, if there is an end, to hold a proxy."""
    if until is None:
        return Text("{name} has been asked to be your alternate.", name=stand_in.name)
    return Text("{name} has been asked to hold your proxy until {day}.", name=stand_in.name, day=ShortDay(until))


def format_request_answered(request: Alternate, requester: Member) -> Text:
    """Confirm the answer to a request to whoever gave it."""
    name = requester.name
    if request.accepted_at is None:
        if request.proxy_until:
            return Text("You have declined to hold a proxy for {name}.", name=name)
        return Text("You have declined to be the alternate for {name}.", name=name)
    if request.proxy_until:
        return Text(
            "You hold a proxy for {name} until {day}. After your own vote in a poll, you can vote for them.",
            name=name,
            day=ShortDay(request.proxy_until),
        )
    return Text("You are now the alternate for {name}. In future polls, you will vote when they cannot.", name=name)


def format_arrangement_ended(ended: Alternate, caller: Member, other: Member) -> Text:
    """Confirm the end of an arrangement to whoever ended it."""
    member, stand_in = (caller, other) if ended.alternate_membership_id == other.id else (other, caller)
    if ended.proxy_until:
        return Text("{name} no longer holds a proxy for {other}.", name=stand_in.name, other=member.name)
    if member is caller:
        return Text("{name} is no longer your alternate.", name=other.name)
    return Text("You are no longer the alternate for {name}.", name=other.name)


def format_arrangement_change(kind: str, *, is_proxy: bool, is_for_stand_in: bool) -> Text:
    """Say what the answer to a request, or the end of an arrangement, means for the other person."""
    if kind == MemberAudit.ALTERNATE_ACCEPTED:
        return (
            Text("Your request for a proxy has been accepted.")
            if is_proxy
            else Text("Your request for an alternate has been accepted.")
        )
    if kind == MemberAudit.ALTERNATE_DECLINED:
        return (
            Text("Your request for a proxy has been declined.")
            if is_proxy
            else Text("Your request for an alternate has been declined.")
        )
    if is_for_stand_in:
        return (
            Text("A proxy that you were given has been withdrawn.")
            if is_proxy
            else Text("You are no longer needed as an alternate.")
        )
    return Text("No one holds your proxy any longer.") if is_proxy else Text("You no longer have an alternate.")


def make_existing_arrangement_error(existing: Alternate) -> CommandError:
    """Make the error for a member who already has an alternate or proxy, or has asked for one."""
    name = existing.stand_in.participant.name
    if existing.accepted_at is None:
        return CommandError(Text("You have already asked {name}, who has not responded yet.", name=name))
    if not existing.proxy_until:
        return CommandError(Text("{name} is already your alternate.", name=name))
    end = partial(ManageAlternate, who=by_number(existing.stand_in.number), change=AlternateActionChoice.END)
    text = Text("{name} already holds your proxy. End that proxy first.", name=name)
    return CommandError(text, buttons=(button_for(Text("End proxy"), end, existing.member.group_id),))
