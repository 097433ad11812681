"""Action items: assignees, due dates and overdue notices."""

from __future__ import annotations
from functools import partial
from bot.framework import hooks
from bot.framework.events import MemberLeft
from bot.framework.events import MembersRemoved
from bot.framework.events import SuspensionEnded
from bot.framework.feature import Feature
from bot.framework.feature import Handler
from bot.framework.feature import Job
from bot.framework.feature import Lookup
from bot.framework.feature import PublicAuditText
from bot.framework.feature import passes_guard
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.action_items import commands
from commands.action_items import handlers
from commands.action_items import jobs
from commands.action_items import lookup
from commands.action_items import notifications
from commands.action_items import permissions
from commands.action_items import summaries
from storage import action_items
from storage.action_items import Status
from storage.session import UnitOfWork

_CHANGE = {"action": permissions.may_change}

feature = Feature[UnitOfWork](
    name="action",
    description=Text("actions: who does what by when"),
    commands=(
        Handler(
            commands.Add,
            handlers.add,
            {"decision": permissions.may_carry_out, "poll": permissions.may_follow_up},
            customize_form=handlers.window,
            alone=handlers.own_actions,
        ),
        Handler(commands.Mediate, handlers.mediate, customize_form=handlers.mediator_window),
        Handler(commands.List, handlers.list_actions),
        Handler(commands.Show, handlers.show),
        Handler(
            commands.Edit, handlers.edit, _CHANGE, customize_form=handlers.window, undo=handlers.restore_text
        ),
        # A completed item can still be given a result, so the guard only filters suggestions.
        Handler(
            commands.Done,
            handlers.done,
            suits={"action": partial(passes_guard, permissions.may_change)},
        ),
        Handler(commands.Assign, handlers.assign, _CHANGE, customize_form=handlers.window),
        Handler(commands.Decline, handlers.decline, {"action": permissions.may_decline}),
        Handler(commands.RescheduleActionItem, handlers.due, _CHANGE, customize_form=handlers.window),
        Handler(
            commands.Drop,
            handlers.drop,
            {"action": permissions.may_cancel},
        ),
        Handler(commands.Reopen, handlers.reopen, {"action": permissions.may_reopen}),
        Handler(commands.Remind, handlers.remind, {"action": permissions.require_can_remind}),
    ),
    jobs=(Job(jobs.OVERDUE_JOB, "action", jobs.mark_overdue),),
    entities=(
        Lookup(
            "action",
            lookup.find,
            lookup.suggest,
            letter="A",
            which=Text("Which action do you mean?"),
            within={"poll": summaries.within},
            began=lambda item: item.created_at,
        ),
        Lookup("owners", lookup.find_owners, lookup.suggest_owners, lookup.as_typed),
        Lookup(
            "owners or group", lookup.find_owners_or_group, lookup.suggest_owners_or_group, lookup.as_typed
        ),
    ),
    listeners={
        SuspensionEnded: handlers.end_suspension,
        MemberLeft: handlers.member_left,
        MembersRemoved: handlers.members_removed,
    },
    hooks=(
        hooks.inbox(notifications.needs, precheck=(action_items.in_state(Status.OPEN),)),
        hooks.summary_items(
            {
                SummarySection.COMING: summaries.coming,
                SummarySection.WORK: summaries.work,
                SummarySection.TOPICS: summaries.topics,
            }
        ),
        hooks.minutes_lines(
            {
                "action.added": summaries.minutes_of_added,
                "action.done": summaries.minutes_of_done,
            }
        ),
        hooks.calendar_events(summaries.dates),
        hooks.group_page(summaries.on_group_page),
        hooks.stakeholder_shares(summaries.shares),
    ),
    audit={
        "action.added": PublicAuditText(Text("Action added")),
        "action.edited": PublicAuditText(Text("Action edited")),
        "action.assigned": PublicAuditText(Text("Action reassigned")),
        "action.returned": PublicAuditText(Text("Action given back")),
        "action.moved": PublicAuditText(Text("New due date of an action")),
        "action.done": PublicAuditText(Text("Action done")),
        "action.dropped": PublicAuditText(Text("Action cancelled")),
        "action.reopened": PublicAuditText(Text("Action opened again")),
    },
)
