"""Showing and exporting a person's stored data."""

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
    """Show what kinds of data are stored about the caller, with buttons to export or erase them."""
    if ctx.person.id is None:
        return views.nothing(erased=was_erased(ctx))
    return views.kept(erased=was_erased(ctx), is_on_web=ctx.tx.capabilities.get(ctx.account).has_pages)


def was_erased(ctx: CommandContext[UnitOfWork]) -> bool:
    """Return whether the data of the caller's account has been erased before."""
    return bool(erased_accounts.among(ctx.tx, [ctx.account]))


def export(ctx: CommandContext[UnitOfWork], command: Export) -> Reply:
    """Show one page of the caller's stored data, and attach all of it as a JSON file."""
    records = _stored(ctx)
    if not records:
        return views.nothing(erased=was_erased(ctx))
    pages = paged([(record.title, record.row) for record in records])
    if command.page > len(pages):
        raise invalid_argument("page", Text("It ends with page {pages}.", pages=len(pages)))
    email = ctx.request.known.mail
    is_email_encrypted = (
        not email and ctx.person.id is not None and bool(personal_data.mailed(ctx.tx, ctx.person.id))
    )
    email_line = views.address(email) if email or is_email_encrypted else None
    blocks = views.page(pages[command.page - 1], command.page, len(pages), len(records), email_line)
    return Reply(blocks, file=views.file(records, ctx.locale, email_line))


def _stored(ctx: CommandContext[UnitOfWork]) -> list[Holding]:
    records = [] if ctx.person.id is None else list(personal_data.all_of(ctx.tx, ctx.person.id))
    if ctx.auth < AuthLevel.REPORTED_SESSION:  # An unsent form may hold a secret vote.
        return [record for record in records if record.table != "draft"]
    return records
