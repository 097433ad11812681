"""The inbox items of voters, proposers and facilitators."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Final

from bot.domain.delivery_log import Speed
from bot.domain.polls.poll_rules import LastCall
from bot.framework import hooks
from bot.framework.calls import button_for, unparsed
from bot.framework.feature import passes_guard
from bot.framework.inbox import (
    ONLY_VERSION,
    UNNAMED_ITEM_LINE,
    InboxItem,
    Privacy,
    get_channel_news_speed,
    make_version,
)
from bot.i18n import Bold, Text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import join_sentences, with_group_name
from commands.common.context import Context
from commands.common.delivery import policies
from commands.polls.commands.viewing import ShowPoll
from commands.polls.domain.periods import MIN_POLL_DURATION_FOR_REMINDER
from commands.polls.notifications.result_items import list_result_items
from commands.polls.permissions import is_candidate_or_subject
from commands.polls.selectors import own_vote
from commands.polls.selectors.agreed_times import find_time_chooser, get_event_speed
from commands.polls.selectors.closing_time import require_can_close_early
from commands.polls.selectors.finding import list_awaiting_and_proposed_polls, needs_call_to_vote
from commands.polls.selectors.outcome import (
    load_execution_failure,
    load_visible_result,
)
from commands.polls.selectors.versions import find_amendment
from commands.polls.selectors.working_days import is_about_office_or_rules
from commands.polls.services.closing.binding_polls import list_person_ids_to_notify_of_failure
from commands.polls.views import card, chosen_time, draws, lists
from commands.polls.views.disclosure import format_inference_warning
from commands.polls.views.drafts import make_reader_buttons
from commands.polls.views.edit_notices import format_restore_notice
from commands.polls.views.labels import make_details_button
from storage.account import delivery_log
from storage.account.notifications import find_participant_person_id
from storage.audit import find_actor_number
from storage.audit_kinds import PollAudit
from storage.groups import groups
from storage.members import memberships, people
from storage.polls import (
    binding_polls,
    chosen_times,
    closed,
    interests,
    participation,
    poll_changes,
    polls,
    ties,
    voter_rolls,
)
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus, VoteVisibility
from storage.polls.voters import Voter

EXECUTION_FAILURE_INBOX_PERIOD = timedelta(days=14)
"""How long a result that could not be carried out stays in the inbox."""


def list_voter_and_proposer_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield inbox items for the polls that await the caller's vote, and for their own polls that need action.

    The former come first, earliest deadline first, and include edited polls and votes entered for the
    caller. The latter are polls whose card was posted late, or which can be closed because everyone has
    voted.
    """
    awaiting, proposed = list_awaiting_and_proposed_polls(ctx, include_edited=True)
    may_be_edited = [entry.poll.id for entry in awaiting if entry.voter.changed_seq or _ignores_vote(ctx, entry.poll)]
    edits_by_poll = poll_changes.list_text_changes(ctx.tx, may_be_edited) if ctx.is_planning_notifications else {}
    for entry in awaiting:
        poll = entry.poll
        voter = entry.voter
        entered_by_name = _get_participant_name(ctx, poll, voter.entered_by_number) if voter.has_voted else ""
        alternate_for = _get_participant_name(ctx, poll, voter.represented_participant_number)
        edit_notices = own_vote.describe_edits_since_vote(ctx, poll, voter)
        if (voter.changed_seq or not voter.has_voted) and (loss := format_restore_notice(poll)):
            edit_notices.append(loss)
        # This member has seen neither a ballot nor a receipt.
        if entered_by_name and (warning := format_inference_warning(poll, people.get_group(ctx.tx, poll.group_id))):
            edit_notices.append(warning)
        if edit_notices or entered_by_name or needs_call_to_vote(ctx, poll, voter):
            edits = edits_by_poll.get(poll.id, [])
            item = lists.make_vote_inbox_item(
                entry,
                version=_make_vote_version(poll, voter, len(edits) if edit_notices else 0),
                entered_by=entered_by_name,
                alternate_for=alternate_for,
                edit_notices=edit_notices,
                amendment=find_amendment(ctx, poll, voter),
            )
            if poll.group_id in ctx.mention_group_ids:
                yield from _list_items_for_mention(ctx, poll, voter, item, edits)
            else:
                yield _add_speed_and_sender(ctx, poll, voter, item, edits) if ctx.is_planning_notifications else item
    incomplete = {entry.poll.id for entry in awaiting if not entry.voter.has_voted}
    for poll in proposed:
        can_extend = not poll.is_extended and not is_about_office_or_rules(poll)
        if poll.posting.was_posted_late and can_extend and ctx.now < poll.closes_at:
            yield lists.make_late_card_inbox_item(
                poll, groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, poll.group_id)
            )
        if (
            ctx.now < poll.closes_at
            and poll.id not in incomplete
            # In a large group this is faster than the guard.
            and participation.has_everyone_voted(ctx.tx, poll, ctx.now)
            and passes_guard(require_can_close_early, ctx, poll)
        ):
            yield lists.make_all_voted_inbox_item(
                poll, groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, poll.group_id)
            )


def _make_vote_version(poll: Poll, voter: Voter, edit_count: int) -> str:
    """Return the version of a request to vote. `edit_count` is 0 if no edit concerns this voter."""
    entered_vote = (voter.entered_by_number, voter.choice) if voter.has_voted and voter.entered_by_number else ()
    standing = voter.has_voted, voter.has_outdated_vote, voter.represented_participant_number
    return make_version(poll.question, poll.closes_at, edit_count, *standing, *entered_vote)


def _list_items_for_mention(
    ctx: Context, poll: Poll, voter: Voter, item: InboxItem, edits: Sequence[poll_changes.PollChange]
) -> Iterable[InboxItem]:
    """Yield a poll's item for a voter who is mentioned in public, so that nothing depends on their vote.

    A non-binding poll mentions them only when somebody reminds the voters.
    """
    line = card.format_voting_period(poll)
    if poll.last_call:
        line = Text("Last call: {text}", text=line)
    is_secret = poll.visibility == VoteVisibility.SECRET
    public = _add_speed_and_sender(ctx, poll, voter, item, edits)
    policy = replace(
        public.policy,
        speed=public.policy.speed if poll.is_binding else Speed.DIGEST,
        depends_on_vote=not is_secret,
        needs_deadline_reminder=poll.is_binding and poll.closes_at - poll.opens_at > MIN_POLL_DURATION_FOR_REMINDER,
    )
    yield replace(public, policy=policy, public_line=join_sentences(line, format_restore_notice(poll)))
    if voter.has_voted and voter.entered_by_number:  # They must be able to check a vote cast in their name.
        yield replace(
            item,
            key=f"{poll.key} entered",
            policy=replace(
                item.policy,
                speed=Speed.AT_ONCE,
                privacy=Privacy.CONFIDENTIAL if is_secret else Privacy.PRIVATE,
                needs_deadline_reminder=False,
            ),
            public_line=UNNAMED_ITEM_LINE,
            sender_number=voter.entered_by_number,
        )


def _ignores_vote(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller's notifications of a poll must not depend on whether they have voted."""
    return poll.group_id in ctx.mention_group_ids or poll.visibility == VoteVisibility.SECRET


def _add_speed_and_sender(
    ctx: Context, poll: Poll, voter: Voter, item: InboxItem, edits: Sequence[poll_changes.PollChange]
) -> InboxItem:
    """Say how soon a voter hears of a poll, and who caused that.

    In a secret ballot or a mention, neither these nor what counts as a change depend on whether they have voted.
    """
    is_mention = poll.group_id in ctx.mention_group_ids
    if voter.has_voted and voter.entered_by_number and not is_mention:
        return replace(item.with_speed(Speed.AT_ONCE), sender_number=voter.entered_by_number)
    ignores_vote = _ignores_vote(ctx, poll)
    if ignores_vote:
        item = replace(item, version=f"{poll.closes_at} {len(edits)}")
    if poll.last_call and poll.last_call.closes_at == poll.closes_at:
        is_last_call = _gets_last_call(ctx, poll, poll.last_call, voter)
        item = replace(item, policy=replace(item.policy, is_last_call=is_last_call))
        if not edits:  # The others are only reminded of the new deadline.
            return item.with_speed(Speed.DAILY if is_last_call else Speed.DIGEST)
    if edits:
        voids_vote = edits[-1].kind is PollChangeKind.AMENDED if ignores_vote else not voter.has_voted
        return replace(
            item.with_speed(Speed.AT_ONCE if voids_vote else Speed.DAILY), sender_number=edits[-1].actor_number
        )
    speed = Speed.DAILY if poll.is_binding or voter.has_outdated_vote else get_channel_news_speed(ctx.account)
    if poll.is_check_in and voter.participant_number == poll.proposer_number:
        return item.with_speed(speed)  # Each round opens by itself, and asks its proposer too.
    return replace(item.with_speed(speed), sender_number=poll.proposer_number)


def _gets_last_call(ctx: Context, poll: Poll, last_call: LastCall, voter: Voter) -> bool:
    """Return whether a voter's stakeholder group was silent. A secret ballot's notices go to the whole roll."""
    if poll.rules.is_secret:
        return True
    return voter_rolls.get_stakeholder(ctx.tx, poll.id, voter.membership_id) in last_call.stakeholder_names


def _get_participant_name(ctx: Context, poll: Poll, number: ParticipantNumber | None) -> str:
    membership = memberships.find_by_number(ctx.tx, poll.group_id, number) if number else None
    return membership.name if membership else ""


def list_chosen_time_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield the upcoming times that polls have chosen, to notify and remind the caller. They replace the result."""
    if not ctx.is_planning_notifications:
        return
    for poll, number in chosen_times.list_upcoming_for_person(ctx.tx, ctx.person_id, ctx.now):
        other_group = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, poll.group_id)
        result = load_visible_result(poll, public=False)
        assert result is not None, "a poll with an event has been counted"
        item = chosen_time.make_inbox_item(poll, result, find_time_chooser(ctx.tx, poll), other_group)
        yield item.with_speed(Speed.AT_ONCE if number == poll.proposer_number else get_event_speed(poll))


def list_draft_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each draft that somebody else has shared in the caller's groups."""
    for poll in polls.list_drafts_for_person(ctx.tx, ctx.person_id, ctx.inbox_limit):
        other_group = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, poll.group_id)
        text = Text("A draft is open for comments: {question}", question=Bold(poll.question))
        yield InboxItem(
            with_group_name(other_group, text),
            make_reader_buttons(poll),
            key=f"{poll.key} draft",
            group_id=poll.group_id,
            version=poll.key,  # An edit is not announced again.
            public_line=text,
            policy=policies.NOTICE,
            sender_number=poll.proposer_number,
            web_link_target=lists.make_poll_list_item(poll),
        )


def list_reassigned_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each open poll that was reassigned to the caller."""
    for key in interests.list_reassigned_poll_keys(ctx.tx, ctx.person_id):
        poll = polls.find_in_any_group(ctx.tx, key)
        if poll is None or poll.state != PollStatus.OPEN:
            continue
        reassignments = interests.list_reassignments(ctx.tx, poll.id)
        if find_participant_person_id(ctx.tx, poll.group_id, reassignments[-1].to_number) != ctx.person.id:
            continue
        text = Text("This poll has been reassigned to you: {question}", question=Bold(poll.question))
        other_group = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, poll.group_id)
        yield InboxItem(
            with_group_name(other_group, text),
            (make_details_button(poll),),
            key=f"{poll.key} handover",
            group_id=poll.group_id,
            version=make_version(len(reassignments)),
            due_at=poll.closes_at,
            policy=policies.URGENT_REQUEST,
            sender_number=find_actor_number(ctx.tx, poll.group_id, poll.short_id, [PollAudit.REASSIGNED]),
            web_link_target=poll.short_id,
        )


def list_tie_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each unbroken tie that the caller can break as an impartial facilitator."""
    for tie in ties.list_open_ties(ctx.tx, ctx.person_id, ctx.inbox_limit):
        membership = memberships.find_latest_for_person(ctx.tx, tie.group_id, ctx.person_id)
        if membership and is_candidate_or_subject(ctx.tx, tie.poll, membership.participant_number):
            continue
        other_group = groups.get_name_unless_current_group(ctx.tx, ctx.group_or_none, tie.group_id)
        yield draws.make_tie_inbox_item(tie, other_group)


def list_execution_failure_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an inbox item for each recent poll result that could not be carried out, with reason and remedy.

    Only the proposer gets it or, if they have left, the coordinators.
    """
    tx = ctx.tx
    person_id = ctx.person.id
    for poll in binding_polls.list_failed_to_execute_since(tx, ctx.person_id, ctx.now - EXECUTION_FAILURE_INBOX_PERIOD):
        if person_id in list_person_ids_to_notify_of_failure(tx, poll):
            reason, buttons = load_execution_failure(poll)
            text = Text("Result not applied: {question} {reason}", question=Bold(poll.question), reason=reason)
            yield InboxItem(
                with_group_name(groups.get_name_unless_current_group(tx, ctx.group_or_none, poll.group_id), text),
                (*buttons, button_for(Text("Details"), partial(ShowPoll, poll=unparsed(poll.key)), poll.group_id)),
                key=f"{poll.key} failed",
                group_id=poll.group_id,
                version=ONLY_VERSION,
                policy=policies.UNAPPLIED_RESULT,
                web_link_target=poll.short_id,
            )


INBOX_HOOKS: Final = (
    hooks.make_inbox_hook(
        list_voter_and_proposer_inbox_items,
        precheck=(polls.make_inbox_query(PollStatus.OPEN),),
    ),
    hooks.make_inbox_hook(list_draft_inbox_items, precheck=(polls.DRAFT_INBOX_QUERY,)),
    hooks.make_inbox_hook(list_reassigned_inbox_items, precheck=(interests.REASSIGNED_POLL_INBOX_QUERY,)),
    hooks.make_inbox_hook(
        list_result_items,
        precheck=(
            *closed.OWN_RESULT_INBOX_QUERIES,
            *delivery_log.CURRENT_RESULT_INBOX_QUERIES,
            people.EMAIL_ONLY_INBOX_QUERY,
        ),
    ),
    hooks.make_inbox_hook(list_chosen_time_items, precheck=(chosen_times.UPCOMING_EVENT_INBOX_QUERY,)),
    hooks.make_inbox_hook(list_tie_inbox_items, precheck=(ties.UNBROKEN_TIE_INBOX_QUERY,)),
    hooks.make_inbox_hook(
        list_execution_failure_inbox_items,
        precheck=(binding_polls.FAILED_BINDING_POLL_INBOX_QUERY,),
    ),
)
"""The sources of inbox items. Each runs only if its precheck finds something."""
