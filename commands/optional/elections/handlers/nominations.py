"""Nominating another member, and answering a nomination or the offer of a vacant seat."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from bot.blocks import Paragraph
from bot.contracts.interactions import Form, Reply
from bot.domain.delivery_log import Speed
from bot.errors import CommandError, FormRequired, invalid_argument_error
from bot.framework.feature import passes_guard
from bot.framework.params import PersonRef
from bot.framework.router import CommandRouter
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.optional.elections import permissions, selectors, views
from commands.optional.elections.commands import WithdrawCandidacy
from commands.optional.elections.handlers import candidacy, vacancies
from commands.polls.commands.voting import NominateCandidate
from storage import audit
from storage.account import change_notices, delivery_log, notifications
from storage.audit_kinds import ElectionAudit
from storage.members import memberships
from storage.offices import elections
from storage.offices.elections import CandidateStatus
from storage.polls.polls import Poll

router = CommandRouter(Poll)


def customize_candidacy_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Fill in the caller's earlier statement, or ask for a reason if they have named somebody else."""
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    form = replace(form, subtitle=verbatim_text(poll.question))
    if arguments.get("other") or any(field.name == "who" and (field.value or field.error) for field in form.fields):
        label = Text("Reason for the nomination")
        hint = Text("The nominee will see this message.")
        return replace(form, title=views.NOMINATE_LABEL, submit_label=views.NOMINATE_LABEL).map_fields(
            lambda field: (
                replace(field, label=label, hint=hint) if field.name == "statement" else replace(field, required=True)
            )
        )
    form = replace(form, fields=tuple(field for field in form.fields if field.name != "who"))
    candidate = selectors.find_own_candidacy(ctx, elections.list_candidates_for_poll(ctx.tx, poll))
    return form.with_initial_values({"statement": candidate.statement if candidate else ""})


@router.command(
    guards={"poll": permissions.require_nominations_open_or_seat_offer},
    is_implied_target=partial(passes_guard, permissions.require_nominations_open),
    customize_form=customize_candidacy_form,
)
def stand_nominate_or_accept_seat(ctx: Context, command: NominateCandidate) -> Reply:
    """Nominate the person who is named. Without one, stand for election or accept a vacant seat."""
    poll = command.poll
    if command.other and command.who is None:
        raise FormRequired(NominateCandidate.path)
    if command.who is not None and command.who.membership_id != ctx.membership.id:
        return _nominate_other(ctx, poll, command.who, command.statement)
    if offer := selectors.find_own_seat_offer(ctx, poll):
        return vacancies.accept_vacancy(ctx, poll, offer)
    return candidacy.add_candidacy(ctx, poll, command.statement)


def _nominate_other(ctx: Context, poll: Poll, person: PersonRef, reason: str) -> Reply:
    tx = ctx.tx
    permissions.require_nominations_open(ctx, poll)
    member = memberships.find_member(tx, person.membership_id) if person.membership_id else None
    if member is None or not member.is_active:
        text = Text(
            "{name} is not a member of {group}. Only members can be nominated.",
            name=person.name,
            group=ctx.group.name,
        )
        raise invalid_argument_error("who", text)
    election = elections.get_for_poll(tx, poll)
    nominee = next(
        (
            candidate
            for candidate in elections.list_candidates_for_poll(tx, poll)
            if candidate.participant_number == member.participant_number
        ),
        None,
    )
    if nominee is not None and nominee.is_standing:
        raise CommandError(
            Text("{name} is already a candidate.", name=member.name),
            buttons=(views.make_details_button(poll),),
        )
    if nominee is not None and (nominee.nomination_seq or nominee.status != CandidateStatus.NOT_STANDING):
        text = Text("{name} has already been nominated. It is up to them whether to accept.", name=member.name)
        raise CommandError(text)
    permissions.require_eligible_candidate(ctx, poll, election, member)
    permissions.require_nomination_quota(ctx)
    # The entry does not name the nominee, who is not listed anywhere unless they accept.
    entry = audit.log_event(ctx, ElectionAudit.NOMINATED, poll, reason=reason)
    candidate = nominee or elections.add_candidate(tx, election, member.participant_number, ctx.now)
    candidate.nomination_seq = entry
    delivery_log.schedule_notification_planning(tx, member.person_id, ctx.now)
    confirmation = Text("{name} has been nominated and will be listed as a candidate if they accept.", name=member.name)
    notified = forecast.make_participant_forecast(
        ctx, [member.participant_number], deadline=poll.closes_at, ignores_holiday=True
    )
    return Reply((Paragraph(confirmation), *notified.render()))


@router.command(
    guards={"poll": permissions.require_can_withdraw},
    suggestion_filters={"poll": selectors.is_poll_open_or_offering_caller_a_seat},
    undo=candidacy.undo_withdrawal,
)
def withdraw_candidacy(ctx: Context, command: WithdrawCandidacy) -> Reply:
    """Withdraw from an election, or decline a nomination or a vacant seat."""
    poll = command.poll
    if offer := selectors.find_own_seat_offer(ctx, poll):
        return vacancies.decline_vacancy(ctx, poll, offer)
    candidate = permissions.get_withdrawable_candidate(ctx, poll)
    if not candidate.has_unanswered_nomination:
        return candidacy.withdraw_candidate(ctx, poll, candidate)
    candidate.status = CandidateStatus.DECLINED
    seq = audit.log_event(ctx, ElectionAudit.NOMINATION_DECLINED, poll)
    # Whoever nominated them may want to look for somebody else.
    nomination_seq = candidate.nomination_seq
    assert nomination_seq is not None, "they have been nominated"
    entries = audit.list_non_ballot_entries_between(ctx.tx, poll.group_id, nomination_seq - 1, nomination_seq + 1, 1)
    numbers = [entry.actor_number for entry in entries if entry.actor_number is not None]
    person_ids = notifications.list_person_ids_for_participants(ctx.tx, poll.group_id, numbers)
    change_notices.add_change_notice(ctx, seq, poll.question, person_ids, speed=Speed.AT_ONCE, deadline=poll.closes_at)
    return Reply.from_text(
        Text("You have declined the nomination. You can still nominate yourself until nominations close.")
    ).followed_by(*forecast.render_warnings(ctx, person_ids))
