"""Inbox items about nominations, and the announcement of an unfilled seat."""

from collections.abc import Iterable, Iterator

from bot.blocks import Button, ButtonRow, Paragraph
from bot.contracts.interactions import MessageContent
from bot.domain.delivery_log import NEW_ITEM_NOTIFICATION_WINDOW
from bot.domain.members import Role
from bot.framework.context import MessageContext
from bot.framework.inbox import InboxItem
from bot.rendering.phrases import join_lines
from commands.common.context import Context
from commands.common.offices.announcement_texts import describe_announcement
from commands.common.offices.office_announcements import format_subject
from commands.optional.elections import selectors, views
from storage import audit_queries
from storage.account.change_notices import INBOX_DISPLAY_PERIOD
from storage.members import memberships
from storage.offices import elections, nominations
from storage.offices.elections import CandidateStatus, Election
from storage.offices.nominations import NominationStatus
from storage.polls import office_votes
from storage.polls.binding_polls import get_latest_election_poll
from storage.session import UnitOfWork


def list_election_inbox_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield the caller's nominations, refusals, invitations to stand and voters to approve, from all their groups."""
    for election in elections.list_with_unexpired_terms_for_person(ctx.tx, ctx.person_id, ctx.now):
        yield from _list_nominations(ctx, election)
        yield from _list_calls_to_stand(ctx, election)
        yield from _list_unapproved_voters(ctx, election)


def _list_nominations(ctx: Context, election: Election) -> Iterator[InboxItem]:
    tx = ctx.tx
    poll = get_latest_election_poll(tx, election.id)
    if not selectors.is_open_call(poll) or poll.closes_at <= ctx.now:
        return
    member = memberships.find_latest_for_person(tx, election.group_id, ctx.person_id)
    if not member or not member.is_active:
        return
    period = NEW_ITEM_NOTIFICATION_WINDOW if ctx.is_planning_notifications else INBOX_DISPLAY_PERIOD
    for nomination in nominations.list_nominations(tx, poll.id):
        if nomination.nominee_number == member.participant_number and nomination.is_pending:
            nominator, reason = selectors.get_nominator_and_reason(tx, nomination)
            key = nominations.make_request_key(poll.key)
            yield views.render_nomination_inbox_item(poll, election, nomination, nominator, reason, key)
        elif (
            nomination.status is NominationStatus.DECLINED
            and nomination.declined_at is not None
            and nomination.declined_at > ctx.now - period
            and not (ctx.is_planning_notifications and nomination.is_nominator_told)
            and nominations.find_nominator(tx, nomination) == member.participant_number
        ):
            nominee = audit_queries.get_participant_name(tx, poll.group_id, nomination.nominee_number)
            key = nominations.make_refusal_key(tx, poll.key, nomination.nominee_number)
            yield views.render_refusal_inbox_item(poll, nominee, key)


def _list_calls_to_stand(ctx: Context, election: Election) -> Iterable[InboxItem]:
    """Invite the caller to stand while nominations are open, unless they observe, are too senior or were nominated."""
    tx = ctx.tx
    poll = get_latest_election_poll(tx, election.id)
    if not selectors.is_open_call(poll) or poll.closes_at <= ctx.now:
        return
    member = memberships.find_latest_for_person(tx, election.group_id, ctx.person_id)
    if member is None or not member.is_active or selectors.is_too_senior(member, election):
        return
    own_candidate = selectors.find_candidate(elections.list_candidates(tx, election.id), member.participant_number)
    is_undecided = own_candidate.status == CandidateStatus.NOT_STANDING if own_candidate else not member.is_observer
    if is_undecided and nominations.find_nomination(tx, poll.id, member.participant_number) is None:
        yield views.render_invitation_to_stand_for_election(poll, election)


def _list_unapproved_voters(ctx: Context, election: Election) -> Iterator[InboxItem]:
    """Offer a coordinator to approve those who have admitted themselves since nominations opened."""
    tx = ctx.tx
    call = get_latest_election_poll(tx, election.id)
    if not selectors.is_open_call(call):
        return
    member = memberships.find_latest_for_person(tx, election.group_id, ctx.person_id)
    if member is not None and member.effective_role is Role.COORDINATOR:
        for membership_id in office_votes.list_unapproved_ids(tx, call.group_id, call.opens_at)[: ctx.inbox_limit]:
            if (newcomer := memberships.get_member(tx, membership_id)).is_active:
                yield views.render_unapproved_voter_inbox_item(call, election, newcomer)


def list_new_election_buttons(tx: UnitOfWork, group_id: int) -> list[Button]:
    """Offer to open an election."""
    return [views.make_new_election_button(group_id)]


def render_unfilled_seat(context: MessageContext[UnitOfWork]) -> MessageContent:
    """Render the announcement that a winner will not take office."""
    tx = context.tx
    election_id, entry = map(int, context.subject.split("/"))
    poll = get_latest_election_poll(tx, election_id)
    lines = describe_announcement(tx, poll.group_id, format_subject(poll.group_id, [entry]))
    blocks = Paragraph(join_lines(*lines)), ButtonRow((views.make_repeat_election_button(poll),))
    return MessageContent(blocks, tx.get_group(poll.group_id).locale)
