"""The handler of `/disclose`."""

from bot.contracts.interactions import Reply
from bot.errors import FormRequired
from bot.framework.params import CLEARED
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.optional.disclosures import forms, services
from commands.optional.disclosures.commands import Disclose

router = CommandRouter()


@router.command(customize_form=forms.customize_statement_form)
def set_statement(ctx: Context, command: Disclose) -> Reply:
    """Replace or remove the caller's statement of interest.

    Raises:
        FormRequired: The command gives no text.
    """
    if command.text is None:
        raise FormRequired(Disclose.path)
    text = "" if command.text is CLEARED else command.text
    services.save_statement(ctx, text)
    if not text:
        return Reply.from_text(Text("Your statement of interest has been removed."))
    return Reply.from_text(Text("Statement saved: “{text}” Members can read it on your profile.", text=text))
