"""Decisions: determining outcomes, challenges and appeals, and tracking implementation."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import ActionItemChanged, PollEnded
from bot.framework.feature import EntityLookup, Feature, Handler, Job, PublicAuditText
from bot.framework.summaries import PrivilegedAct, SummarySection
from bot.i18n import Plural, Text
from commands.governance.decisions import commands, jobs, lookup, notifications, permissions, summaries
from commands.governance.decisions.handlers import (
    appeals,
    determination,
    forms,
    implementation,
    item_determination,
    review,
    show,
    suspension,
    web_pages,
)
from storage import action_items
from storage.decisions import decisions
from storage.polls import pending_outcomes
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="decision",
    description=Text("decisions: declare an outcome, challenge it, and follow it up"),
    commands=(
        Handler(
            commands.DetermineOutcome,
            item_determination.determine_outcome,
            {"poll": permissions.require_can_determine},
            customize_form=forms.customize_determination_form,
            overview=determination.show_outcome_overview,
        ),
        Handler(
            commands.ChallengeOutcome,
            appeals.challenge_outcome,
            {"decision": permissions.require_can_challenge},
        ),
        Handler(
            commands.RespondToChallenge,
            appeals.respond_to_challenge,
            {"decision": permissions.require_can_respond_to_challenge},
            customize_form=forms.customize_challenge_response_form,
        ),
        Handler(
            commands.AcceptChallengeResponse,
            appeals.accept_challenge_response,
            {"decision": permissions.require_can_accept_response},
        ),
        Handler(commands.AppealOutcome, appeals.appeal_outcome, {"decision": permissions.require_can_appeal}),
        Handler(
            commands.SupportAppeal,
            appeals.support_appeal,
            {"decision": permissions.require_can_support_appeal},
        ),
        Handler(
            commands.DecideAppeal,
            appeals.decide_appeal,
            {"decision": permissions.require_can_decide_appeal},
            customize_form=forms.customize_ruling_form,
        ),
        Handler(
            commands.AddMinorityView, review.add_minority_view, {"decision": permissions.require_in_force}
        ),
        Handler(commands.ScheduleReview, review.schedule_review, {"decision": permissions.require_in_force}),
        Handler(
            commands.SupersedeDecision,
            review.supersede_decision,
            {"decision": permissions.require_can_supersede, "by": permissions.require_undisputed},
            customize_form=forms.customize_supersede_form,
        ),
        Handler(
            commands.UpdateImplementationStatus,
            implementation.update_implementation_status,
            {"decision": permissions.get_implementable_decision},
            customize_form=implementation.customize_status_form,
            undo=implementation.undo_status_update,
        ),
        Handler(
            commands.ReviewSuspendedItems,
            suspension.review_suspended_items,
            {"decision": permissions.require_suspended_items},
        ),
        Handler(commands.ShowDecision, show.show_decision),
        Handler(commands.ListDecisions, show.list_decisions),
    ),
    jobs=(
        Job(commands.STATUS_REQUEST_JOB_KIND, "decision", jobs.request_quarterly_status_update),
        Job("appeal lapse", "decision", jobs.lapse_unsupported_appeals),
    ),
    entities=(
        EntityLookup(
            "decision",
            lookup.get_decision,
            lookup.suggest_decisions,
            short_id_prefix="D",
            related_details={"poll": show.get_decision_details},
            get_start_time=lambda decision: decision.poll_opened_at,
        ),
        # These values stay raw text, because the valid outcomes and meanings depend on the poll.
        EntityLookup("designation", lambda ctx, raw, is_key: raw, lookup.suggest_outcomes, str),
        EntityLookup("meaning", lambda ctx, raw, is_key: raw, lookup.suggest_outcome_meanings, str),
    ),
    listeners={
        PollEnded: determination.handle_poll_ended,
        ActionItemChanged: implementation.handle_action_item_changed,
    },
    hooks=(
        hooks.inbox(
            notifications.list_determination_inbox_items,
            notifications.list_dispute_and_review_inbox_items,
            notifications.list_status_request_inbox_items,
            notifications.list_suspension_inbox_items,
            precheck=(
                pending_outcomes.INBOX_QUERY,
                *decisions.INBOX_QUERIES,
                action_items.SUSPENDED_INBOX_QUERY,
            ),
        ),
        hooks.summary_items(
            {
                SummarySection.UPCOMING: summaries.list_upcoming_deadlines,
                SummarySection.AGENDA_ITEMS: summaries.suggest_agenda_items,
                SummarySection.REPORT_FIGURES: summaries.list_decision_totals,
                SummarySection.IMPLEMENTATION: summaries.list_implementation_lines,
            }
        ),
        hooks.minutes_lines({"decision.determined": summaries.make_outcome_minutes_line}),
        hooks.calendar_events(summaries.list_calendar_events),
        hooks.decision_summary(summaries.find_decision_summary),
        hooks.group_page(web_pages.render_recent_decisions),
    ),
    privileged_acts={
        "decision.determined": PrivilegedAct(
            lambda n: Plural("{n} outcome declared", "{n} outcomes declared", n=n)
        ),
        "decision.appeal_decided": PrivilegedAct(
            lambda n: Plural("{n} appeal decided", "{n} appeals decided", n=n)
        ),
    },
    audit_descriptions={
        "decision.adopted": PublicAuditText(Text("Decision recorded")),
        "decision.determined": PublicAuditText(Text("Outcome declared")),
        "decision.unopposed": PublicAuditText(Text("Outcome declared by itself")),
        "decision.challenged": PublicAuditText(Text("Outcome challenged")),
        "decision.challenge_answered": PublicAuditText(Text("Challenge answered")),
        "decision.response_accepted": PublicAuditText(Text("Answer to a challenge accepted")),
        "decision.appealed": PublicAuditText(Text("Appeal")),
        "decision.appeal_supported": PublicAuditText(Text("Appeal supported")),
        "decision.appeal_decided": PublicAuditText(Text("Appeal decided")),
        "decision.appeal_lapsed": PublicAuditText(Text("Appeal closed: too few supported it")),
        "decision.superseded": PublicAuditText(Text("Decision replaced")),
        "decision.restored": PublicAuditText(Text("Decision in force again")),
        "decision.action_items_kept": PublicAuditText(Text("Action items of a former decision kept")),
        "decision.minority_view_added": PublicAuditText(Text("Minority view added")),
        "decision.review_scheduled": PublicAuditText(Text("Date of a review")),
        "decision.progress_reported": PublicAuditText(Text("Progress of a decision")),
    },
)
