"""Consensus polls: questions put to a frozen voter roll and decided by published rules.

This module is the table of contents. A poll's life runs through these modules:

- It is opened by `handlers.opening.create.open_poll`, which also schedules its closing job.
- Votes are cast by `handlers.voting.vote.cast_vote`.
- At its deadline, the scheduler runs `jobs.close_due_poll`, which calls `handlers.closing.close.close_poll`.
- Its card and result are posted by `notifications`.

Other features use polls only through `api`. The subfeatures are `public_comment`, `open_letters`,
`email_replies` and `tally`.
"""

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
from commands.polls import commands, jobs, lookup, models, notifications, permissions
from commands.polls.handlers import show
from commands.polls.handlers.closing import close, ties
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
    recusal,
    reminders,
    removals,
    revote,
    role_counts,
    vote,
)
from commands.polls.open_letters import handlers as letters
from commands.polls.open_letters.commands import ConfirmSignature, Sign, Strike
from commands.polls.open_letters.notifications import list_signature_inbox_items
from commands.polls.open_letters.permissions import may_sign, may_strike
from commands.polls.summaries import calendars, digests, email_updates, minutes, participation
from storage.polls import consequences, polls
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
            alone=show.polls_to_vote_on,
            join_prompt=commands.VOTE_JOIN_PROMPT,
        ),
        Handler(commands.Show, show.show),
        Handler(commands.List, show.list_polls),
        Handler(
            commands.Amend, editing.amend, {"poll": permissions.may_amend}, customize_form=editing.edit_window
        ),
        Handler(
            commands.Translate,
            translations.translate,
            {"poll": permissions.require_can_edit},
            customize_form=translations.window,
        ),
        Handler(
            commands.Extend, editing.extend, {"poll": permissions.may_extend}, undo=editing.close_as_before
        ),
        Handler(commands.Close, close.close, {"poll": permissions.may_close}, alone=close.why_not_now),
        Handler(commands.Withdraw, cancelling.withdraw, {"poll": permissions.require_can_cancel}),
        Handler(commands.Reopen, cancelling.reopen, {"poll": permissions.may_reopen}),
        Handler(commands.Nudge, reminders.nudge, {"poll": permissions.may_nudge}),
        Handler(commands.Recuse, recusal.recuse, suits={"poll": permissions.can_vote}),
        Handler(
            Sign,
            letters.sign,
            {"poll": may_sign},
            customize_form=letters.window,
            undo=letters.restore,
        ),
        Handler(ConfirmSignature, letters.confirm, {"poll": may_strike}),
        Handler(Strike, letters.strike, {"poll": may_strike}, undo=letters.restore),
        Handler(commands.Handover, handover.hand_over, {"poll": permissions.require_can_hand_over}),
        Handler(commands.Draw, ties.draw, {"poll": permissions.open_tie}, customize_form=ties.window),
    ),
    jobs=(
        Job(models.OPEN_JOB, "poll", jobs.open_scheduled_poll, long_running=True),
        # Closes a poll at its deadline.
        Job(models.CLOSE_JOB, "poll", jobs.close_due_poll, long_running=True),
        Job(models.BREAK_TIE_JOB, "poll", jobs.break_overdue_tie, long_running=True),
        Job(models.CHECK_VOTERS_JOB, "poll", jobs.check_finished_voters, long_running=True),
        Job("poll renew", "poll", jobs.renew_unreadable_poll, long_running=True),
        Job(models.PLAN_REMINDERS_JOB, "poll", jobs.plan_reminders, long_running=True),
        Job(models.LATE_CARD_JOB, "poll", jobs.report_late_card, long_running=True),
        Job(models.FINALIZE_CANCELLATION_JOB, "poll", jobs.finalize_cancellation, long_running=True),
    ),
    entities=(
        Lookup(
            "poll",
            lookup.find,
            lookup.suggest,
            letter="P",
            card=models.CARD,
            which=Text("Which poll do you mean?"),
            within={"removed members": removals.closed_with_their_votes},
            began=lambda poll: poll.opens_at,
        ),
    ),
    messages=(
        MessageType(models.CARD, notifications.poll_card, begins=True, on_lists=True),
        MessageType(models.RESULT, notifications.result_post, on_lists=True),
        MessageType(models.DRAW, notifications.draw),
        MessageType(models.REMINDER, notifications.channel_reminder),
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
            notifications.list_vote_inbox_items,
            notifications.list_reassigned_inbox_items,
            notifications.list_tie_inbox_items,
            notifications.list_failure_inbox_items,
            list_signature_inbox_items,
            precheck=(polls.in_state(PollStatus.OPEN), stored_ties.OPEN, consequences.FAILED),
        ),
        hooks.summary_items(
            {
                SummarySection.DECIDED: digests.decided,
                SummarySection.UNDECIDED: digests.undecided,
                SummarySection.OPEN: digests.to_vote_on,
                SummarySection.STANDING: digests.commented,
                SummarySection.TOPICS: digests.topics,
                SummarySection.COMING: digests.coming,
                SummarySection.PARTICIPATION: participation.members_who_voted,
            }
        ),
        hooks.minutes_lines(
            {"poll.opened": minutes.minutes_of_opened, "poll.closed": minutes.minutes_of_closed}
        ),
        hooks.calendar_events(calendars.dates),
        hooks.email_updates(email_updates.results),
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
        # These entries are anonymous, so that the log does not reveal who has not voted.
        "ballot.cast": AnonymousAuditText(Text("Vote", context="record")),
        "ballot.entered": Text("Vote by phone or e-mail"),
        "ballot.withdrawn": AnonymousAuditText(Text("Vote taken back")),
        "ballot.voided": AnonymousAuditText(Text("Vote lost")),
    },
)
