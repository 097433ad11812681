"""`/privacy` and `/privacy export`: tell people what is stored about them."""

from __future__ import annotations

from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models.auth import AuthLevel
from bot.models.interactions import Reply
from commands.general.account.privacy import views
from commands.general.account.privacy.commands import Export, Privacy
from commands.general.account.privacy.rules import paged
from storage.account import erased_accounts, personal_data
from storage.account.personal_data import Holding
from storage.session import UnitOfWork


def privacy(ctx: CommandContext[UnitOfWork], command: Privacy) -> Reply:
    if ctx.person.id is None:
        return views.nothing(erased=was_erased(ctx))
    return views.kept(erased=was_erased(ctx), is_on_web=ctx.tx.capabilities.get(ctx.account).has_pages)


def was_erased(ctx: CommandContext[UnitOfWork]) -> bool:
    """Whether everything was erased once that led to the account."""
    return bool(erased_accounts.among(ctx.tx, [ctx.account]))


def export(ctx: CommandContext[UnitOfWork], command: Export) -> Reply:
    stored = _stored(ctx)
    if not stored:
        return views.nothing(erased=was_erased(ctx))
    pages = paged([(each.title, each.row) for each in stored])
    if command.page > len(pages):
        raise invalid_argument("page", Text("It ends with page {pages}.", pages=len(pages)))
    mail = ctx.request.known.mail
    hidden = not mail and ctx.person.id is not None and bool(personal_data.mailed(ctx.tx, ctx.person.id))
    address = views.address(mail) if mail or hidden else None
    shown = views.page(pages[command.page - 1], command.page, len(pages), len(stored), address)
    return Reply(shown, file=views.file(stored, ctx.locale, address))


def _stored(ctx: CommandContext[UnitOfWork]) -> list[Holding]:
    stored = [] if ctx.person.id is None else list(personal_data.all_of(ctx.tx, ctx.person.id))
    if ctx.auth < AuthLevel.REPORTED_SESSION:  # An unsent form may hold a secret vote.
        return [holding for holding in stored if holding.table != "draft"]
    return stored
