"""The `/new` menu, which opens the form of whatever the caller may create."""

from __future__ import annotations

from bot.blocks import Paragraph
from bot.contracts.interactions import Reply
from bot.errors import CommandError
from bot.framework.buttons import make_command_menu
from bot.framework.permissions import list_create_buttons
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.community.account.commands import ShowNewMenu

router = CommandRouter()


@router.command()
def show_new_menu(ctx: Context, command: ShowNewMenu) -> Reply:
    """Show the same entries as **New** on the group's web pages.

    Raises:
        CommandError: The caller may create nothing, as in a closed group.
    """
    buttons = list_create_buttons(ctx)
    if not buttons:
        raise CommandError(Text("You cannot create anything in {group}.", group=ctx.group.name))
    question = Text("What would you like to create in {group}?", group=ctx.group.name)
    return Reply((Paragraph(question), make_command_menu(Text("Choose"), buttons)))
