"""The commands `/poll add`, `/poll remove` and `/poll hide`."""

from __future__ import annotations

from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.i18n import Text
from commands.common.context import Context
from commands.polls import permissions
from commands.polls.commands import AddPollOption, HidePollOption, RemovePollOption
from commands.polls.domain.changes import HiddenOption
from commands.polls.forms.managing import customize_hiding_form, customize_removal_form
from commands.polls.services.editing import option_changes, option_hiding
from commands.polls.views import editing
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(guards={"poll": permissions.require_can_add_option})
def add_option(ctx: Context, command: AddPollOption) -> Reply:
    """Add an option to an informal poll."""
    change = option_changes.add_option(ctx, command)
    return editing.render_option_change(change)


@router.command(guards={"poll": permissions.require_can_remove_option}, customize_form=customize_removal_form)
def remove_option(ctx: Context, command: RemovePollOption) -> Reply:
    """Remove an option from an informal poll."""
    change = option_changes.remove_option(ctx, command)
    return editing.render_option_change(change)


def undo_hide_option(ctx: Context, saved: HiddenOption) -> Reply:
    """Show the wording of a removed option again."""
    option_hiding.undo_hide_option(ctx, saved)
    return Reply.from_text(Text("The removed option is no longer hidden."))


@router.command(
    guards={"poll": permissions.require_can_hide_option}, customize_form=customize_hiding_form, undo=undo_hide_option
)
def hide_option(ctx: Context, command: HidePollOption) -> Reply:
    """Hide the wording of a removed option."""
    hidden = option_hiding.hide_option(ctx, command)
    undo = make_undo_buttons(ctx, HidePollOption, hidden.undo_state)
    return editing.render_option_hidden(hidden, command.reason, undo)
