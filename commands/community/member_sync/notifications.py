"""Inbox items about deactivated members, hidden channels, deleted roles and groups without a coordinator."""

from collections.abc import Iterable, Iterator
from functools import partial

from bot.framework.calls import button_for, unparsed
from bot.framework.inbox import ONLY_VERSION, InboxItem, make_version
from bot.i18n import Plural, Text
from bot.rendering.phrases import join_sentences, join_with_overflow_count
from commands.common.context import Context
from commands.community.groups.commands import ShowManageMenu
from commands.community.member_sync.commands import ReplaceDeletedRole
from commands.community.members.commands import ListMembers, RemoveMembers
from commands.polls.views.kept_votes import format_kept_votes, list_ask_again_buttons
from storage.groups import groups
from storage.members import role_mappings, sync_state
from storage.polls import kept_votes
from storage.session import UnitOfWork

MAX_NAMES_LISTED = 5
"""The number of people who are named. Any others are counted."""


def list_inbox_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield inbox items about deactivated members and deleted roles in the groups that the caller coordinates.

    An acting coordinator gets them too, with a notice that the group has no other coordinator.
    """
    group_ids = {group.group_id for group in groups.list_joined_groups(ctx.tx, ctx.person_id) if group.is_coordinator}
    for group_id, name in sync_state.list_acting_coordinator_groups(ctx.tx, ctx.person_id):
        manage = button_for(Text("Manage group"), ShowManageMenu, group_id)
        yield InboxItem(
            Text("{group} currently has no coordinator", group=name),
            (manage,),
            news=Text("You can act as coordinator in the meantime."),
            key=f"manage {group_id}",
            group_id=group_id,
            version=ONLY_VERSION,
            open_button=manage,
            is_optional=True,
        )
        group_ids.add(group_id)
    for group_id in sorted(group_ids):
        yield from _list_deactivated_items(ctx.tx, group_id)
        yield from _list_deleted_role_items(ctx.tx, group_id)


def _list_deactivated_items(tx: UnitOfWork, group_id: int) -> Iterator[InboxItem]:
    """Yield one item for all who cannot see the channel, and one for all who lost their platform role."""
    deactivated = sync_state.list_deactivated(tx, group_id)
    for lost_role in (False, True):
        members = [member for member in deactivated if member.has_lost_platform_role is lost_role]
        if not members:
            continue
        names = join_with_overflow_count([member.name for member in members], MAX_NAMES_LISTED)
        headline = Plural("{n} member cannot see the channel", "{n} members cannot see the channel", n=len(members))
        advice = Text(
            "{names} cannot read or vote in new polls. Give them access to the channel, or remove them from the group.",
            names=names,
        )
        if lost_role:
            headline = Plural(
                "{n} member has lost the Slack or Discord role required for this group",
                "{n} members have lost the Slack or Discord role required for this group",
                n=len(members),
            )
            advice = Text(
                "{names} cannot read the group’s content or vote in new polls until their access is restored.",
                names=names,
            )
        polls = kept_votes.list_open_polls(tx, group_id, [member.participant_number for member in members])
        participants = "|".join(f"#{member.participant_number}" for member in members)
        show = button_for(Text("View members"), ListMembers, group_id)
        remove = button_for(Text("Remove from group"), partial(RemoveMembers, who=unparsed(participants)), group_id)
        key = f"{'roleless' if lost_role else 'gone'} {group_id}"
        yield InboxItem(
            headline,
            (show, remove, *list_ask_again_buttons(polls)),
            news=join_sentences(advice, format_kept_votes(polls)),
            key=key,
            group_id=group_id,
            version=make_version(participants),
            open_button=show,
        )


def _list_deleted_role_items(tx: UnitOfWork, group_id: int) -> Iterator[InboxItem]:
    for role in role_mappings.list_deleted_roles(tx, group_id):
        members = Plural(
            "The {n} member who had this role can still vote.",
            "The {n} members who had this role can still vote.",
            n=role.member_count,
        )
        choose = button_for(
            Text("Replace deleted role"), partial(ReplaceDeletedRole, old=unparsed(role.platform_role_id)), group_id
        )
        yield InboxItem(
            Text("The role {role} has been deleted", role=role.name),
            (choose,),
            news=members if role.member_count else None,
            key=f"role {role.platform_role_id}",
            group_id=group_id,
            version=make_version(group_id, role.member_count),
            open_button=button_for(Text("Members"), ListMembers, group_id),
        )
