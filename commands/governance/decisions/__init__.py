"""Decisions: determining outcomes, challenges and appeals, and tracking implementation."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.events import ActionItemChanged, PollEnded
from bot.framework.feature import Feature, Handler, Job, Lookup, PublicAuditText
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
            commands.Determine,
            item_determination.declare,
            {"poll": permissions.require_can_determine},
            customize_form=forms.declaring_window,
            alone=determination.waiting_outcomes,
        ),
        Handler(commands.Challenge, appeals.challenge, {"decision": permissions.may_challenge}),
        Handler(
            commands.Answer,
            appeals.answer,
            {"decision": permissions.may_answer},
            customize_form=forms.changing,
        ),
        Handler(commands.Accept, appeals.accept, {"decision": permissions.may_accept}),
        Handler(commands.Appeal, appeals.appeal, {"decision": permissions.may_appeal}),
        Handler(commands.Sign, appeals.sign, {"decision": permissions.may_support}),
        Handler(commands.Rule, appeals.rule, {"decision": permissions.may_rule}, customize_form=forms.ruling),
        Handler(commands.Minority, review.minority, {"decision": permissions.require_in_force}),
        Handler(commands.Review, review.review, {"decision": permissions.require_in_force}),
        Handler(
            commands.Supersede,
            review.supersede,
            {"decision": permissions.require_can_supersede, "by": permissions.may_be_replaced},
            customize_form=forms.replacing,
        ),
        Handler(
            commands.Status,
            implementation.status,
            {"decision": permissions.may_follow_up},
            customize_form=implementation.window,
            undo=implementation.take_back,
        ),
        Handler(
            commands.ReviewActions, suspension.review_actions, {"decision": permissions.require_suspended}
        ),
        Handler(commands.Show, show.show),
        Handler(commands.List, show.list_decisions),
    ),
    jobs=(
        Job(commands.REQUEST_PROGRESS_JOB, "decision", jobs.request_progress_report),
        Job("decision lapse", "decision", jobs.lapse_appeals),
    ),
    entities=(
        Lookup(
            "decision",
            lookup.find,
            lookup.suggest,
            letter="D",
            within={"poll": show.within},
            began=lambda decision: decision.poll_opened_at,
        ),
        # These values stay raw text, because the valid outcomes and meanings depend on the poll.
        Lookup("designation", lambda ctx, raw, is_key: raw, lookup.suggest_outcomes, str),
        Lookup("meaning", lambda ctx, raw, is_key: raw, lookup.suggest_meanings, str),
    ),
    listeners={PollEnded: determination.poll_ended, ActionItemChanged: implementation.action_changed},
    hooks=(
        hooks.inbox(
            notifications.to_declare,
            notifications.contested,
            notifications.questions,
            notifications.list_inbox_items,
            precheck=(pending_outcomes.ANY, *decisions.WAITING, action_items.ANY_SUSPENDED),
        ),
        hooks.summary_items(
            {
                SummarySection.COMING: summaries.coming,
                SummarySection.TOPICS: summaries.topics,
                SummarySection.SUMMARY: summaries.summary,
                SummarySection.CARRIED_OUT: summaries.carried_out,
            }
        ),
        hooks.minutes_lines({"decision.determined": summaries.minutes_of_outcome}),
        hooks.calendar_events(summaries.dates),
        hooks.decision_summary(summaries.summary_of),
        hooks.group_page(web_pages.newest),
    ),
    powers={
        "decision.determined": PrivilegedAct(
            lambda n: Plural("{n} outcome declared", "{n} outcomes declared", n=n)
        ),
        "decision.ruled": PrivilegedAct(lambda n: Plural("{n} appeal decided", "{n} appeals decided", n=n)),
    },
    audit={
        "decision.adopted": PublicAuditText(Text("Decision recorded")),
        "decision.determined": PublicAuditText(Text("Outcome declared")),
        "decision.unopposed": PublicAuditText(Text("Outcome declared by itself")),
        "decision.challenged": PublicAuditText(Text("Outcome challenged")),
        "decision.answered": PublicAuditText(Text("Challenge answered")),
        "decision.accepted": PublicAuditText(Text("Answer to a challenge accepted")),
        "decision.appealed": PublicAuditText(Text("Appeal")),
        "decision.signed": PublicAuditText(Text("Appeal supported")),
        "decision.ruled": PublicAuditText(Text("Appeal decided")),
        "decision.lapsed": PublicAuditText(Text("Appeal closed: too few supported it")),
        "decision.superseded": PublicAuditText(Text("Decision replaced")),
        "decision.restored": PublicAuditText(Text("Decision in force again")),
        "decision.actions-kept": PublicAuditText(Text("Action items of a former decision kept")),
        "decision.dissented": PublicAuditText(Text("Minority view added")),
        "decision.scheduled": PublicAuditText(Text("Date of a review")),
        "decision.reported": PublicAuditText(Text("Progress of a decision")),
    },
)
