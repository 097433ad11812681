"""Polls: a question put to a frozen roll, decided by rules that everybody can read."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import (
    ChannelAdded,
    DatabaseRestored,
    MembersChanged,
    MembershipClaimed,
    MembersRemoved,
)
from bot.framework.feature import (
    AnonymousAuditText,
    Feature,
    Handler,
    Job,
    Lookup,
    MessageType,
    PublicAuditText,
)
from bot.framework.member_events import MemberDeactivated, RolesCounted, StakeholderChosen
from bot.framework.summaries import PrivilegedAct, SummarySection
from bot.i18n import Plural, Text
from commands.polls import commands, jobs, lookup, notifications, permissions, summaries
from commands.polls.handlers import show
from commands.polls.handlers.closing import binding_polls, close, email_results, ties
from commands.polls.handlers.opening import (
    cancelling,
    consensus_calls,
    create,
    editing,
    handover,
    translations,
)
from commands.polls.handlers.voting import (
    departures,
    eligibility,
    participation,
    recusal,
    reminders,
    removals,
    revote,
    role_counts,
    vote,
)
from commands.polls.models import CARD, DRAW, REMINDER, RESULT
from commands.polls.open_letters import signatures
from storage.polls import consequences as stored_consequences
from storage.polls import polls
from storage.polls import ties as stored_ties
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="poll",
    description=Text("polls: ask the group, vote, see what came out and why"),
    commands=(
        Handler(
            commands.Open,
            consensus_calls.ask_group,
            suits={"like": permissions.is_over},
            customize_form=create.window,
        ),
        Handler(
            commands.ConsensusCall,
            consensus_calls.ask,
            suits={"like": permissions.is_over},
            customize_form=create.window,
        ),
        Handler(
            commands.Vote,
            vote.vote,
            suits={"poll": vote.can_vote},
            customize_form=vote.window,
            alone=lookup.polls_to_vote_on,
            join_prompt=commands.VOTE_JOIN_PROMPT,
        ),
        Handler(commands.Show, show.show),
        Handler(commands.List, show.list_polls),
        Handler(
            commands.Amend, editing.amend, {"poll": editing.may_amend}, customize_form=editing.edit_window
        ),
        Handler(
            translations.Translate,
            translations.translate,
            {"poll": permissions.require_can_edit},
            customize_form=translations.window,
        ),
        Handler(commands.Extend, editing.extend, {"poll": editing.may_extend}, undo=editing.close_as_before),
        Handler(commands.Close, close.close, {"poll": close.may_close}, alone=close.why_not_now),
        Handler(
            commands.Withdraw,
            cancelling.withdraw,
            {"poll": cancelling.require_can_cancel},
        ),
        Handler(commands.Reopen, cancelling.reopen, {"poll": cancelling.may_reopen}),
        Handler(commands.Nudge, reminders.nudge, {"poll": reminders.may_nudge}),
        Handler(commands.Recuse, recusal.recuse, suits={"poll": permissions.can_vote}),
        Handler(
            signatures.Sign,
            signatures.sign,
            {"poll": signatures.may_sign},
            customize_form=signatures.window,
            undo=signatures.restore,
        ),
        Handler(signatures.ConfirmSignature, signatures.confirm, {"poll": signatures.may_strike}),
        Handler(
            signatures.Strike, signatures.strike, {"poll": signatures.may_strike}, undo=signatures.restore
        ),
        Handler(commands.Handover, handover.hand_over, {"poll": handover.require_can_hand_over}),
        Handler(commands.Draw, ties.draw, {"poll": ties.open_tie}, customize_form=ties.window),
    ),
    jobs=(
        Job(commands.OPEN_JOB, "poll", jobs.open_scheduled_poll, long_running=True),
        Job(commands.CLOSE_JOB, "poll", jobs.close_due_poll, long_running=True),
        Job(commands.BREAK_TIE_JOB, "poll", jobs.break_overdue_tie, long_running=True),
        Job(commands.CHECK_VOTERS_JOB, "poll", jobs.check_finished_voters, long_running=True),
        Job("poll renew", "poll", jobs.renew_unreadable_poll, long_running=True),
        Job(commands.PLAN_REMINDERS_JOB, "poll", jobs.plan_reminders, long_running=True),
        Job(commands.LATE_CARD_JOB, "poll", jobs.report_late_card, long_running=True),
        Job(commands.FINALIZE_CANCELLATION_JOB, "poll", jobs.finalize_cancellation, long_running=True),
    ),
    entities=(
        Lookup(
            "poll",
            lookup.find,
            lookup.suggest,
            letter="P",
            card=CARD,
            which=Text("Which poll do you mean?"),
            within={"removed members": removals.closed_with_their_votes},
            began=lambda poll: poll.opens_at,
        ),
    ),
    messages=(
        MessageType(CARD, notifications.poll_card, begins=True, on_lists=True),
        MessageType(RESULT, notifications.result_post, on_lists=True),
        MessageType(DRAW, notifications.draw),
        MessageType(REMINDER, reminders.channel_reminder),
    ),
    listeners={
        ChannelAdded: create.channel_added,
        MemberDeactivated: departures.member_gone,
        MembersChanged: eligibility.members_changed,
        MembersRemoved: removals.members_removed,
        RolesCounted: role_counts.roles_counted,
        DatabaseRestored: revote.restored,
        MembershipClaimed: eligibility.seat_given,
        StakeholderChosen: role_counts.stakeholder_chosen,
    },
    hooks=(
        hooks.inbox(
            lookup.needs,
            handover.needs,
            ties.needs,
            binding_polls.needs,
            signatures.needs,
            precheck=(polls.in_state(PollStatus.OPEN), stored_ties.OPEN, stored_consequences.FAILED),
        ),
        hooks.summary_items(
            {
                SummarySection.DECIDED: summaries.decided,
                SummarySection.UNDECIDED: summaries.undecided,
                SummarySection.OPEN: summaries.to_vote_on,
                SummarySection.STANDING: summaries.commented,
                SummarySection.TOPICS: summaries.topics,
                SummarySection.COMING: summaries.coming,
                SummarySection.PARTICIPATION: participation.members_who_voted,
            }
        ),
        hooks.minutes_lines(
            {"poll.opened": summaries.minutes_of_opened, "poll.closed": summaries.minutes_of_closed}
        ),
        hooks.calendar_events(summaries.dates),
        hooks.email_updates(email_results.results),
        hooks.group_page(show.on_group_page),
        hooks.stakeholder_shares(participation.shares),
        hooks.permission_grant(show.can_open_ballot),
    ),
    powers={
        "ballot.entered": PrivilegedAct(
            lambda n: Plural("{n} vote entered for somebody", "{n} votes entered for somebody", n=n)
        ),
    },
    audit={
        "poll.scheduled": PublicAuditText(Text("Poll planned")),
        "poll.opened": PublicAuditText(Text("Poll opened")),
        "poll.dropped": Text("Poll not opened"),
        "poll.unanswered": Text("Check-in stopped after three rounds without an answer"),
        "poll.amended": PublicAuditText(Text("Poll edited")),
        "poll.corrected": PublicAuditText(Text("Spelling corrected, votes kept")),
        "poll.translated": PublicAuditText(Text("Question translated")),
        "poll.put-off": PublicAuditText(Text("More time for a poll, after an objection")),
        "poll.as-before": PublicAuditText(Text("Poll closes as before")),
        "poll.extended": PublicAuditText(Text("More time for a poll")),
        "poll.renewed": PublicAuditText(Text("New vote, because votes were lost")),
        "poll.nudged": Text("Reminder of a poll"),
        "poll.admitted": Text("Poll opened to new members"),
        "poll.joined": Text("Two places of one person joined in a poll"),
        "poll.recounted": PublicAuditText(Text("Votes of outsiders taken out")),
        "poll.recused": Text("No part in a poll"),
        "poll.spoke": Text("Other stakeholder group in a poll"),
        "poll.gone": Text("Member gone during a poll"),
        "poll.back": Text("Return during a poll"),
        "poll.returned": Text("Vote taken back from a substitute"),
        "poll.signed": PublicAuditText(Text("Letter signed")),
        "poll.unsigned": PublicAuditText(Text("Signature taken back")),
        "poll.confirmed": PublicAuditText(Text("Signature confirmed")),
        "poll.unconfirmed": PublicAuditText(Text("Signature no longer confirmed")),
        "poll.signature-restored": PublicAuditText(Text("Signature put back")),
        "poll.struck": PublicAuditText(Text("Signature removed")),
        "poll.handed": Text("Poll handed over"),
        "poll.withdrawn": PublicAuditText(Text("Poll cancelled")),
        "poll.part-withdrawn": PublicAuditText(Text("Part of a poll cancelled")),
        "poll.counted": Text("Votes of a cancelled poll counted"),
        "poll.reopened": PublicAuditText(Text("Cancelled poll opened again")),
        "poll.stopped": PublicAuditText(Text("Voting ended early")),
        "poll.closed": PublicAuditText(Text("Poll closed")),
        "poll.narrowed": PublicAuditText(Text("Counted without those who withdrew")),
        "poll.not-done": PublicAuditText(Text("Result of a poll not carried out")),
        "poll.draw_announced": PublicAuditText(Text("Draw announced, to break a tie")),
        "poll.drawn": PublicAuditText(Text("Tie broken by a draw")),
        # Nobody needs to know who has not voted.
        "ballot.cast": AnonymousAuditText(Text("Vote", context="record")),
        "ballot.entered": Text("Vote by phone or e-mail"),
        "ballot.withdrawn": AnonymousAuditText(Text("Vote taken back")),
        "ballot.voided": AnonymousAuditText(Text("Vote lost")),
    },
)
