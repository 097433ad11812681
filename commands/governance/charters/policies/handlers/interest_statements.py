"""The question for each member. They answer it by their statement of interest, and are asked each year whether that is
still right (GNSO Operating Procedures, 5.3)."""

from __future__ import annotations

import textwrap
from collections.abc import Iterable
from datetime import timedelta
from typing import Final

from bot.blocks import make_button
from bot.errors import CommandError, not_found
from bot.framework.context import CommandContext
from bot.framework.events import MembersChanged
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Text, verbatim
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.rendering.phrases import with_group_name, with_label
from commands.governance.charters.policies.commands import ConfirmStatement
from storage import audit
from storage.account import delivery_log
from storage.charters import policies
from storage.groups import groups
from storage.members import interests, memberships, people
from storage.members.memberships import Member
from storage.session import UnitOfWork

ASKED_FOR: Final = timedelta(days=60)
"""So long the yearly question waits in the inbox. Daily messages would tell it anew after 90 days."""
_QUOTED: Final = 200
"""Characters of a statement that the inbox repeats."""


def ask_everybody(ctx: CommandContext[UnitOfWork]) -> None:
    """The group has a new question."""
    members = policies.members(ctx.tx, ctx.group.id)
    for participant, _ in members:
        policies.ask_member(ctx.tx, ctx.group.id, participant, ctx.now)
    delivery_log.wake_all(ctx.tx, (person_id for _, person_id in members), ctx.now)


def ask_newcomers(ctx: CommandContext[UnitOfWork], event: MembersChanged) -> None:
    tx, group = ctx.tx, ctx.group_or_none
    if group is None or not policies.of_group(tx, group.id).member_question:
        return
    new = [each for each in event.participants if interests.last(tx, group.id, each, None) is None]
    for participant in new:
        policies.ask_member(tx, group.id, participant, ctx.now)
    delivery_log.wake_participants(tx, group.id, new, ctx.now)


def find_declarer(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> tuple[int, Member]:
    """The group and the seat, for a timer."""
    group_id, number = map(int, typed.split("/"))
    seat = memberships.find_by_number(ctx.tx, group_id, number)
    if seat is None or people.get_group(ctx.tx, group_id).stage is GroupStatus.CLOSED:
        raise not_found(Text("There is no such person."))
    return group_id, seat


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    for asked in policies.of_person(ctx.tx, ctx.person.id or 0):
        statement = interests.last(ctx.tx, asked.group_id, asked.participant, None)
        elsewhere = groups.get_other_group_name(ctx.tx, ctx.group_or_none, asked.group_id)
        own = make_button(Text("Details"), "member show", asked.group_id)
        if not statement and asked.question:
            answer = make_button(Text("Answer"), "member declare", asked.group_id)
            yield InboxItem(
                with_group_name(elsewhere, with_label(Text("The group asks:"), asked.question)),
                (answer,),
                page=own,
            )
        elif statement and ctx.now < asked.since + ASKED_FOR:
            about: LazyText = (
                verbatim(asked.question) if asked.question else Text("Your statement of interest:")
            )
            text = Text(
                "{about} “{statement}” {question}",
                about=about,
                statement=textwrap.shorten(statement, _QUOTED, placeholder="…"),
                question=Bold(Text("Is this still right?")),
            )
            still = make_button(Text("Still right"), ConfirmStatement.path, asked.group_id)
            change = make_button(Text("Change"), "member declare", asked.group_id)
            yield InboxItem(with_group_name(elsewhere, text), (still, change), page=own)


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmStatement) -> Reply:
    tx, group_id, number = ctx.tx, ctx.group.id, ctx.membership.number
    statement = interests.last(tx, group_id, number, None)
    if not statement:
        declare = make_button(Text("Declare interest"), "member declare", group_id)
        raise CommandError(Text("You have made no statement of interest."), buttons=(declare,))
    if policies.is_asked(tx, group_id, number):
        facts = {"participant": number}
        audit.append_entry(
            tx, group_id, "words.confirmed", ctx.now, by=number, subject=f"#{number}", facts=facts
        )
        policies.member_answered(tx, group_id, number, ctx.now)
    return Reply.of(Text("Your statement stays: “{statement}”", statement=statement))
