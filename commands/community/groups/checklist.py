"""The checklist with which a coordinator sets up a new group, on its overview and in chat."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import ButtonStyle
from bot.domain.members import GroupStatus
from bot.framework.calls import button_for
from bot.i18n import LazyText, Plural, Text
from bot.rendering.phrases import format_charter_title
from commands.common.context import Context
from commands.community.groups.models import Checklist, ChecklistItem
from commands.community.members.commands import AddMembers, ImportMembers
from commands.digests.commands import DEFAULT_RECURRENCE
from commands.governance.charters.commands import ShowCharter
from commands.polls.commands.opening import OpenPoll
from commands.rotation.commands import CreateRotation
from storage.charters import charters
from storage.groups import groups
from storage.services.setup_progress import SetupProgress, get_setup_progress


def find_checklist(ctx: Context) -> Checklist | None:
    """Return the checklist for a coordinator of an open group, or None if it is complete or hidden."""
    if not ctx.is_coordinator or ctx.group.status is GroupStatus.CLOSED:
        return None
    if groups.get_group_row(ctx.tx, ctx.group.id).checklist_hidden_at is not None:
        return None
    progress = get_setup_progress(ctx.tx, ctx.group.id)
    items = _list_items(ctx, progress)
    current = next((item for item in items if not item.is_done), None)
    if current is None:
        return None
    items[items.index(current)] = replace(current, button=replace(current.button, style=ButtonStyle.PRIMARY))
    introduction = Text("You are its coordinator.")
    if progress.digest_series and progress.digest_series.recurrence == DEFAULT_RECURRENCE:
        introduction = Text("You are its coordinator, and will receive a digest on Mondays.")
    return Checklist(introduction, tuple(items))


def _list_items(ctx: Context, progress: SetupProgress) -> list[ChecklistItem]:
    group_id = ctx.group.id
    title = format_charter_title(charters.get_current(ctx.tx, group_id).rules)
    rules: LazyText = Text("{rules}.", rules=title)
    turns = Text("Members take turns.")
    if count := progress.stakeholder_group_count:
        rules = Plural(
            "{rules}, with {n} stakeholder group.", "{rules}, with {n} stakeholder groups.", n=count, rules=title
        )
        turns = Text("Stakeholder groups take turns.")
    if ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        change = button_for(Text("Change"), ShowCharter, group_id)
        invitation = Text("Paste names and email addresses. They need no account.")
        invite = button_for(Text("Invite people"), ImportMembers, group_id)
    else:
        change = button_for(Text("Change rules"), ShowCharter, group_id)  # A chat has all buttons in one row.
        invitation = Text("Choose them from this chat.")
        invite = button_for(Text("Add people"), AddMembers, group_id)
    return [
        # No group is created without rules.
        ChecklistItem(Text("Choose decision rules"), rules, change, is_done=True),
        ChecklistItem(Text("Invite members"), invitation, invite, is_done=progress.has_members),
        ChecklistItem(
            Text("Ask your first question"),
            Text("Make a decision, or find a time to meet."),
            button_for(Text("New poll"), OpenPoll, group_id),
            is_done=progress.has_poll,
        ),
        ChecklistItem(
            Text("Share the facilitation"),
            turns,
            button_for(Text("New rotation"), CreateRotation, group_id),
            is_done=progress.has_rotation,
        ),
    ]
