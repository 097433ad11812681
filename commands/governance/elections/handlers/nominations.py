"""Nominating another member, and answering a nomination or the offer of a vacant seat."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Footnote, Paragraph
from bot.errors import CommandError, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.i18n import Text, verbatim
from bot.models.interactions import Form, Reply
from commands.governance.elections import lookup, permissions, views
from commands.governance.elections.commands import Nominate, Stand, Withdraw
from commands.governance.elections.handlers import candidacy, vacancies
from storage import audit, elections
from storage.account import delivery_log, notifications
from storage.elections import CandidateStatus
from storage.members import memberships
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def nominate(ctx: CommandContext[UnitOfWork], command: Nominate) -> Reply:
    """Nominate a member. Members who name themselves stand for election."""
    return stand(ctx, Stand(poll=command.poll, statement=command.reason, who=command.who))


def stand(ctx: CommandContext[UnitOfWork], command: Stand) -> Reply:
    """Nominate the person who is named. Without one, stand for election or accept a vacant seat."""
    poll = command.poll
    if command.who is not None and command.who.seat_id != ctx.membership.id:
        return _nominate_other(ctx, poll, command.who, command.statement)
    if offer := lookup.find_offer(ctx, poll):
        return vacancies.accept(ctx, poll, offer)
    return candidacy.stand(ctx, poll, command.statement)


def fill_nomination_form(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Show the election's question on the nomination form."""
    poll: Poll | None = known.get("poll")
    return form if poll is None else replace(form, question=verbatim(poll.question))


def fill_form(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Fill in the caller's earlier statement, or ask for a reason if they have named somebody else."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return form
    form = fill_nomination_form(ctx, known, form)
    if any(field.name == "who" for field in form.fields):
        label, hint = Text("Why do you nominate them?"), Text("The nominee reads this.")
        return replace(form, title=views.NOMINATE, submit=views.NOMINATE).map_fields(
            lambda field: replace(field, label=label, hint=hint) if field.name == "statement" else field
        )
    candidate = lookup.own(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return form.filled({"statement": candidate.statement if candidate else ""})


def _nominate_other(ctx: CommandContext[UnitOfWork], poll: Poll, who: PersonRef, reason: str) -> Reply:
    tx = ctx.tx
    permissions.may_stand(ctx, poll)
    member = memberships.find_member(tx, who.seat_id) if who.seat_id else None
    if member is None or not member.is_present:
        text = Text(
            "{name} is not a member of {group}. Only members can be nominated.",
            name=who.name,
            group=ctx.group.name,
        )
        raise invalid_argument("who", text)
    election = elections.get_by_key(tx, poll.subject)
    nominee = next(
        (
            candidate
            for candidate in elections.list_candidates_for_poll(tx, poll)
            if candidate.participant == member.number
        ),
        None,
    )
    if nominee is not None and nominee.stands:
        raise CommandError(
            Text("{name} is already a candidate.", name=member.name), buttons=(views.details_button(poll),)
        )
    if nominee is not None and (nominee.nomination_seq or nominee.stage != CandidateStatus.NONE):
        text = Text(
            "{name} has already been nominated. It is up to them whether they stand.", name=member.name
        )
        raise CommandError(text)
    permissions.require_eligible(ctx, poll, election, member)
    permissions.require_nomination_quota(ctx)
    # The entry does not name the nominee, who is not listed anywhere unless they accept.
    entry = audit.log_event(ctx, "election.nominated", poll, reason=reason)
    row = (
        elections.to_change(tx, nominee)
        if nominee
        else elections.add_candidate(tx, election, member.number, ctx.now)
    )
    row.nomination_seq = entry
    delivery_log.wake(tx, member.person_id, ctx.now, urgent=True)
    confirmation = Text(
        "{name} has been asked, and is listed as a candidate after accepting.", name=member.name
    )
    settings = notifications.find_settings(tx, member.person_id)
    is_away = dict(memberships.absences(tx, member.person_id, ctx.now)).get(poll.group_id) is not None
    if settings is not None and settings.takes(ctx.now) and not is_away:
        return Reply.of(confirmation)
    # A nomination is private, so the channel cannot name the nominee instead.
    warning = Text(
        "{name} gets no private message at present. Tell them to look in their inbox.", name=member.name
    )
    return Reply((Paragraph(confirmation), Footnote(warning)))


def withdraw(ctx: CommandContext[UnitOfWork], command: Withdraw) -> Reply:
    """Withdraw from an election, or decline a nomination or a vacant seat."""
    poll = command.poll
    if offer := lookup.find_offer(ctx, poll):
        return vacancies.decline(ctx, poll, offer)
    candidate = permissions.may_withdraw(ctx, poll)
    if not candidate.is_nominated:
        return candidacy.withdraw(ctx, poll, candidate)
    elections.to_change(ctx.tx, candidate).stage = CandidateStatus.DECLINED
    audit.log_event(ctx, "election.nomination-declined", poll)
    return Reply.of(Text("You have declined the nomination. You can still stand until nominations close."))
