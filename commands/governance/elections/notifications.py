"""Inbox items about nominations, vacancies and expired terms."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime

from bot.blocks import make_button
from bot.framework.buttons import make_members_button
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Text
from bot.models.members import Role
from bot.rendering.phrases import with_group_name
from bot.rendering.role_labels import terms_ended
from commands.governance.elections import lookup, views
from commands.governance.elections.lookup import last_poll, list_leavers
from commands.governance.elections.rules import OFFER_PERIOD
from storage import audit, elections
from storage.elections import CandidateStatus, Election
from storage.groups import groups
from storage.members import memberships, terms_of_office
from storage.session import UnitOfWork


def list_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterator[InboxItem]:
    """Yield what the elections of all their groups ask of the caller."""
    for election in elections.current_for(ctx.tx, ctx.person.id or 0, ctx.now):
        yield from _list_nominations(ctx, election)
        yield from _list_calls_to_stand(ctx, election)
        yield from _list_vacancy_items(ctx, election)


def _list_nominations(ctx: CommandContext[UnitOfWork], election: Election) -> Iterator[InboxItem]:
    tx, poll = ctx.tx, lookup.last_poll(ctx.tx, election.key)
    if poll.purpose != elections.CALL or poll.ended_at is not None:
        return
    seat = memberships.find_latest(tx, election.group_id, ctx.person.id or 0)
    for each in elections.list_candidates(tx, election.id) if seat and seat.is_present else ():
        if seat and each.participant == seat.number and each.is_nominated:
            seq = each.nomination_seq
            (entry,) = audit.between(tx, election.group_id, seq - 1, seq + 1, 1)
            nominator = audit.name_of(tx, election.group_id, entry.by or 0) or ""
            reason = audit.find_personal_value(tx, election.group_id, seq, "reason") or ""
            elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, election.group_id)
            yield views.render_nomination(poll, nominator, reason, elsewhere)


def _list_calls_to_stand(ctx: CommandContext[UnitOfWork], election: Election) -> Iterable[InboxItem]:
    """People without a chat see no card. So their inbox asks them."""
    tx, poll = ctx.tx, last_poll(ctx.tx, election.key)
    if poll.purpose != elections.CALL or poll.ended_at or ctx.tx.capabilities.get(ctx.account).has_channels:
        return
    seat = memberships.find_latest(tx, election.group_id, ctx.person.id or 0)
    if seat is None or not seat.is_present or seat.role.rank > election.gives.rank:
        return
    mine = next(
        (each for each in elections.list_candidates(tx, election.id) if each.participant == seat.number), None
    )
    if mine is None or (mine.stage == CandidateStatus.NONE and not mine.is_nominated):
        yield views.can_stand(poll, groups.get_other_group_name(tx, ctx.group_or_none, election.group_id))


def _list_vacancy_items(ctx: CommandContext[UnitOfWork], election: Election) -> Iterator[InboxItem]:
    """Yield the offer of a vacant seat for its recipient, and a notice of it for coordinators."""
    tx, everybody = ctx.tx, elections.list_candidates(ctx.tx, election.id)
    offered = [each for each in everybody if each.stage == CandidateStatus.ASKED]
    seat = memberships.find_latest(tx, election.group_id, ctx.person.id or 0) if offered else None
    if seat is None or not seat.is_present:
        return
    poll = lookup.last_poll(tx, election.key)
    elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, election.group_id)
    for leaver, successor in zip(list_leavers(tx, election, everybody), offered, strict=False):
        deadline = min((successor.offered_at or ctx.now) + OFFER_PERIOD, election.until)
        if successor.participant == seat.number:
            yield views.render_offer(poll, election, deadline, elsewhere)
        elif seat.coordinates:
            later = everybody[everybody.index(successor) + 1 :]
            tied = [
                each.name
                for each in later
                if each.rank == successor.rank and each.stage == CandidateStatus.STANDS
            ]
            yield views.render_vacancy(poll, leaver, successor, tied, elsewhere)


def list_expired_term_items(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For coordinators. Not of a role for which an election is under way."""
    tx = ctx.tx
    for mine in groups.list_for_person(tx, ctx.person.id or 0):
        over = terms_of_office.over(tx, mine.id, ctx.now) if mine.coordinates else []
        elected = _being_elected(tx, mine.id, ctx.now) if over else set()
        if over := [seat for seat in over if seat.role not in elected]:
            can_go = any(seat.role is not Role.COORDINATOR for seat in over)
            buttons = (
                *((make_button(Text("Let them go"), "election release", mine.id),) if can_go else ()),
                views.elect_button(mine.id),
            )
            text = Text(
                "{said} {sentence}",
                said=terms_ended(seat.term_until for seat in over),
                sentence=views.names(over),
            )
            elsewhere = groups.get_other_group_name(tx, ctx.group_or_none, mine.id)
            yield InboxItem(
                with_group_name(elsewhere, text),
                buttons,
                key=f"terms {mine.id}",
                page=make_members_button(mine.id),
            )


def _being_elected(tx: UnitOfWork, group_id: int, at: datetime) -> set[Role]:
    return {
        each.gives for each in elections.current(tx, group_id, at) if not last_poll(tx, each.key).ended_at
    }
