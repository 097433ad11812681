"""The undo command."""

from __future__ import annotations

from bot.blocks import ButtonRow, Paragraph
from bot.contracts.interactions import Reply
from bot.errors import ErrorCode, not_found_error
from bot.framework.buttons import make_cancel_button
from bot.framework.drafts import find_last_change
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM, UNDO_FLAG
from bot.framework.undo import execute_undo
from bot.i18n import Text
from commands.common.context import Context
from commands.community.account.commands import UndoLastAction
from storage.groups import groups
from storage.members import people

router = CommandRouter()


@router.command()
def undo_last_action(ctx: Context, command: UndoLastAction) -> Reply:
    """Undo the caller's last action in this group, or in any of their groups from a direct message.

    A typed command first names the action, and offers its **Undo** button, which cannot reach a later action.

    Raises:
        CommandError: There is nothing to undo. If the action can be reversed another way, the error offers that.
    """
    group = ctx.group_or_none
    if command.step and ctx.is_undo:
        return execute_undo(ctx, command.step)
    if group is not None:
        # Creating a group is recorded without a group, because the group did not exist yet.
        change = find_last_change(ctx, (group.id, None))
    else:
        own_groups = groups.list_joined_groups(ctx.tx, ctx.person.id) if ctx.person.id is not None else ()
        change = find_last_change(ctx, (None, *(own_group.group_id for own_group in own_groups)))
    if change is None:
        raise not_found_error(Text("There is nothing to undo. Most actions can be undone for up to a day."))
    buttons = change.buttons
    if any((UNDO_FLAG, "yes") in button.values for button in buttons):
        if ctx.is_typed_command and not command.confirmed:
            question = Paragraph(Text("Do you want to undo your last action?"))
            answers = ButtonRow((*buttons, make_cancel_button(Text("Keep it"))))
            return Reply((question, *change.summary, answers), ErrorCode.INCOMPLETE)
        if group is None and (group_id := dict(buttons[0].values).get(GROUP_PARAM)):
            ctx = ctx.for_group(people.load_caller_info(ctx.tx, ctx.account, ctx.request.channel, int(group_id)))
        return ctx.invoke_button(buttons[0])
    raise not_found_error(Text("Your last action cannot be undone with this command."), *buttons)
