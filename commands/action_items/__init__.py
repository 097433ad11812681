"""Action items: assignees, due dates and overdue notices."""

from __future__ import annotations

from functools import partial

from bot.framework import hooks
from bot.framework.events import DecisionSuspensionEnded, MemberLeft, MembersRemoved
from bot.framework.feature import EntityLookup, Feature, Handler, Job, PublicAuditText, passes_guard
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.action_items import commands, handlers, jobs, lookup, notifications, permissions, summaries
from storage import action_items
from storage.action_items import ActionItemStatus
from storage.session import UnitOfWork

_OPEN_ITEM_GUARDS = {"action": permissions.require_open_and_editable}

feature = Feature[UnitOfWork](
    name="action",
    description=Text("actions: who does what by when"),
    commands=(
        Handler(
            commands.AddActionItem,
            handlers.add_action_item,
            {
                "decision": permissions.require_decision_in_force,
                "poll": permissions.require_can_follow_up_poll,
            },
            customize_form=handlers.customize_action_item_form,
            overview=handlers.list_own_action_items,
        ),
        Handler(
            commands.RequestMediation,
            handlers.request_mediation,
            customize_form=handlers.customize_mediation_form,
        ),
        Handler(commands.ListActionItems, handlers.list_action_items),
        Handler(commands.ShowActionItem, handlers.show_action_item),
        Handler(
            commands.EditActionItem,
            handlers.edit_action_item,
            _OPEN_ITEM_GUARDS,
            customize_form=handlers.customize_action_item_form,
            undo=handlers.undo_action_item_edit,
        ),
        # A completed item can still be given a result, so the guard only filters suggestions.
        Handler(
            commands.CompleteActionItem,
            handlers.complete_action_item,
            suggestion_filters={"action": partial(passes_guard, permissions.require_open_and_editable)},
        ),
        Handler(
            commands.AssignActionItem,
            handlers.assign_action_item,
            _OPEN_ITEM_GUARDS,
            customize_form=handlers.customize_action_item_form,
        ),
        Handler(
            commands.DeclineActionItem,
            handlers.decline_action_item,
            {"action": permissions.require_can_decline},
        ),
        Handler(
            commands.RescheduleActionItem,
            handlers.reschedule_action_item,
            _OPEN_ITEM_GUARDS,
            customize_form=handlers.customize_action_item_form,
        ),
        Handler(
            commands.CancelActionItem,
            handlers.cancel_action_item,
            {"action": permissions.require_can_cancel},
        ),
        Handler(
            commands.ReopenActionItem, handlers.reopen_action_item, {"action": permissions.require_can_reopen}
        ),
        Handler(
            commands.RemindAssignees, handlers.remind_assignees, {"action": permissions.require_can_remind}
        ),
    ),
    jobs=(Job(jobs.MARK_OVERDUE_JOB, "action", jobs.mark_overdue),),
    entities=(
        EntityLookup(
            "action",
            lookup.get_action_item,
            lookup.suggest_action_items,
            short_id_prefix="A",
            choice_prompt=Text("Which action do you mean?"),
            related_details={"poll": summaries.render_poll_follow_ups},
            get_start_time=lambda item: item.created_at,
        ),
        EntityLookup("owners", lookup.resolve_assignees, lookup.suggest_assignees, lookup.format_assignees),
        EntityLookup(
            "owners or group",
            lookup.resolve_assignees_or_group,
            lookup.suggest_assignees_or_group,
            lookup.format_assignees,
        ),
    ),
    listeners={
        DecisionSuspensionEnded: handlers.on_suspension_ended,
        MemberLeft: handlers.on_member_left,
        MembersRemoved: handlers.on_members_removed,
    },
    hooks=(
        hooks.inbox(
            notifications.list_inbox_items, precheck=(action_items.make_inbox_query(ActionItemStatus.OPEN),)
        ),
        hooks.summary_items(
            {
                SummarySection.UPCOMING: summaries.list_long_overdue_digest_items,
                SummarySection.ASSIGNMENTS: summaries.list_pinned_card_items,
                SummarySection.AGENDA_ITEMS: summaries.list_agenda_items,
            }
        ),
        hooks.minutes_lines(
            {
                "action.added": summaries.make_added_minutes_line,
                "action.completed": summaries.make_done_minutes_line,
            }
        ),
        hooks.calendar_events(summaries.list_calendar_events),
        hooks.group_page(summaries.render_group_page_section),
        hooks.stakeholder_shares(summaries.list_stakeholder_shares),
    ),
    audit_descriptions={
        "action.added": PublicAuditText(Text("Action added")),
        "action.edited": PublicAuditText(Text("Action edited")),
        "action.assigned": PublicAuditText(Text("Action reassigned")),
        "action.declined": PublicAuditText(Text("Action given back")),
        "action.rescheduled": PublicAuditText(Text("New due date of an action")),
        "action.completed": PublicAuditText(Text("Action done")),
        "action.cancelled": PublicAuditText(Text("Action cancelled")),
        "action.reopened": PublicAuditText(Text("Action opened again")),
    },
)
