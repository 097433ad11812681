"""The commands `/inbox`, `/new` and `/undo`."""

from collections.abc import Sequence

from bot.blocks import Button, ButtonRow, ButtonStyle, Paragraph
from bot.contracts.interactions import Reply
from bot.domain.members import GroupStatus
from bot.errors import CommandError, ErrorCode, not_found_error
from bot.framework import hooks, new_menu
from bot.framework.buttons import make_cancel_button, make_command_menu
from bot.framework.calls import button_for
from bot.framework.drafts import find_last_change
from bot.framework.inbox import InboxItem, merge_by_topic
from bot.framework.permissions import list_allowed_actions, list_allowed_create_menu_items
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM
from bot.framework.undo import execute_undo
from bot.framework.undo_marks import is_undo_button
from bot.i18n import Text
from commands.common.context import Context
from commands.common.undoing import undo_by_restoring
from commands.community.account.commands import ShowInbox, ShowNewMenu, UndoLastAction
from commands.community.account.views import inbox
from commands.community.groups.commands import CreateGroup
from commands.community.members.commands import JoinGroup
from storage.groups import groups
from storage.members import callers
from storage.services import activity
from storage.services.activity import GroupActivity

router = CommandRouter()


MAX_EXPANDED_GROUPS = 3
"""The most groups whose overview a Home tab shows. Slack allows it 100 blocks."""


@router.command()
def show_inbox(ctx: Context, command: ShowInbox) -> Reply:
    """Show the caller's pending items and groups, with buttons for common actions."""
    own_groups = [] if ctx.person.id is None else activity.list_group_activity(ctx.tx, ctx.person.id, ctx.now)
    group = ctx.group_or_none
    if group is not None:  # List the group of this channel first.
        own_groups.sort(key=lambda own_group: own_group.group_id != group.id)
    join_button = _find_join_button(ctx, has_groups=bool(own_groups))
    capabilities = ctx.tx.capabilities.get(ctx.account)
    footer_buttons = inbox.make_footer_buttons(
        own_groups, group.id if group else None, has_commands=capabilities.has_commands
    )
    items = merge_by_topic(ctx.registry.list_inbox_items(ctx))
    if ctx.request.platform_info.display.is_home_tab:
        return _render_home(ctx, items, own_groups, join_button)
    return inbox.render_inbox(
        items, command.page, own_groups, join_button, footer_buttons, ctx.now, is_page=capabilities.renders_web_pages
    )


def _render_home(
    ctx: Context, items: Sequence[InboxItem], own_groups: Sequence[GroupActivity], join_button: Button | None
) -> Reply:
    overviews = {}
    create_buttons: dict[str, Button] = {}
    items = [item for item in items if not item.policy.is_result]  # Each group lists its decisions.
    for group_id in [group.group_id for group in own_groups if group.is_active][:MAX_EXPANDED_GROUPS]:
        member = ctx.for_group(callers.load_caller_info(ctx.tx, ctx.account, ctx.request.channel, group_id))
        shown_ids = {item.topic_id for item in items[: inbox.PAGE_SIZE] if item.group_id == group_id}
        for render in ctx.registry.get_hooks(hooks.group_overview_hook):
            overviews[group_id] = tuple(render(member, member.group, shown_ids))
        create_buttons |= {
            button.path: button for button in inbox.make_create_buttons(None) if list_allowed_actions(member, [button])
        }
    return inbox.render_home(items, own_groups, overviews, join_button, [*create_buttons.values()], ctx.now)


def _find_join_button(ctx: Context, *, has_groups: bool) -> Button | None:
    group = ctx.group_or_none
    if group is not None and ctx.membership_or_none is None and group.status is not GroupStatus.CLOSED:
        has_joined = ctx.person.is_awaiting_approval or ctx.person.is_deactivated
        return None if has_joined else button_for(Text("Join"), JoinGroup, group.id)
    if not has_groups and (
        ctx.request.platform_info.display.channel_picker_workspace or not ctx.request.channel.is_private
    ):
        return button_for(Text("Create a group"), CreateGroup, style=ButtonStyle.PRIMARY)
    return None


@router.command()
def show_new_menu(ctx: Context, command: ShowNewMenu) -> Reply:
    """Show the same entries as **New** on the group's web pages.

    Raises:
        CommandError: The caller may create nothing, as in a closed group.
    """
    entries = list_allowed_create_menu_items(ctx)
    if not entries:
        raise CommandError(Text("You cannot create anything in {group}.", group=ctx.group.name))
    question = Text("What would you like to create in {group}?", group=ctx.group.name)
    menu = make_command_menu(Text("Choose"), new_menu.make_buttons(ctx.group, entries))
    return Reply.from_parts(question, new_menu.format_sections(entries), menu)


@router.command()
def undo_last_action(ctx: Context, command: UndoLastAction) -> Reply:
    """Undo the caller's last action in this group, or in any of their groups from a direct message.

    A typed command first names the action, and offers its **Undo** button, which cannot reach a later action.

    Raises:
        CommandError: There is nothing to undo. If the action can be reversed another way, the error offers that.
    """
    if command.step and ctx.is_undo:
        return execute_undo(ctx, command.step, undo_by_restoring)
    change = find_last_change(ctx, _list_undo_scopes(ctx))
    if change is None:
        raise not_found_error(Text("There is nothing to undo. Most actions can be undone for an hour."))
    buttons = change.buttons
    if not any(map(is_undo_button, buttons)):
        raise not_found_error(Text("Your last action cannot be undone with this command."), *buttons)
    if ctx.is_typed_command and not command.confirmed:
        question = Paragraph(Text("Do you want to undo your last action?"))
        answers = ButtonRow((*buttons, make_cancel_button(Text("Keep it"))))
        return Reply((question, *change.summary, answers), ErrorCode.INCOMPLETE)
    if ctx.group_or_none is None and (group_id := dict(buttons[0].values).get(GROUP_PARAM)):
        ctx = ctx.for_group(callers.load_caller_info(ctx.tx, ctx.account, ctx.request.channel, int(group_id)))
    return ctx.invoke_button(buttons[0])


def _list_undo_scopes(ctx: Context) -> tuple[int | None, ...]:
    # Creating a group is recorded without a group, because the group did not exist yet.
    if ctx.group_or_none is not None:
        return ctx.group.id, None
    own_groups = groups.list_joined_groups(ctx.tx, ctx.person.id) if ctx.person.id is not None else ()
    return None, *(own_group.group_id for own_group in own_groups)
