"""Permissions and guards that depend on the charter in force."""

from __future__ import annotations

from bot.blocks import make_button
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.charters import load_charter
from bot.models.members import Role
from bot.rendering.phrases import rules_name
from storage.charters import charters
from storage.session import UnitOfWork

_OPENING = ("poll open", "call", "meeting open")


def lets_members_ask(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """Return whether the charter lets the caller, as a member, run the poll-opening command `path`."""
    membership = ctx.membership_or_none
    if path not in _OPENING or membership is None or membership.acts_as.rank < Role.MEMBER.rank:
        return False
    return load_charter(charters.get_current(ctx.tx, ctx.group.id).rules).terms.openers == Role.MEMBER.value


def must_have_turnout(ctx: CommandContext[UnitOfWork]) -> None:
    """Check that the group can choose its quorum.

    Raises:
        CommandError: The charter follows published rules that define their own quorum.
    """
    charter = load_charter(charters.get_current(ctx.tx, ctx.group.id).rules)
    if charter.terms.turnout is None:
        text = Text("Your rules say themselves how many must vote: {rules}.", rules=rules_name(charter))
        raise CommandError(
            text, buttons=(make_button(Text("Read all rules"), "group charter", ctx.group.id, all="yes"),)
        )
