"""Showing and exporting a person's stored data."""

from __future__ import annotations

from bot.contracts.auth import AuthLevel
from bot.contracts.interactions import Reply
from bot.errors import invalid_argument_error
from bot.framework.permissions import explain_unmet_precondition
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.community.privacy import views
from commands.community.privacy.commands import ErasePersonalData, ExportPersonalData, ShowPrivacySummary
from commands.community.privacy.domain import paginate_export_rows
from storage.account import erased_accounts
from storage.services import personal_data
from storage.services.personal_data import ExportedRow

router = CommandRouter()


@router.command()
def show_privacy_summary(ctx: Context, command: ShowPrivacySummary) -> Reply:
    """Show what kinds of data are stored about the caller, with buttons to export or erase them."""
    if ctx.person.id is None:
        return views.render_no_data(was_erased=was_caller_erased(ctx))
    return views.render_privacy_summary(
        was_erased=was_caller_erased(ctx), is_on_web=ctx.tx.capabilities.get(ctx.account).renders_web_pages
    ).followed_by(explain_unmet_precondition(ctx, ErasePersonalData.path))


def was_caller_erased(ctx: Context) -> bool:
    """Return whether the data of the caller's account has been erased before."""
    return bool(erased_accounts.filter_erased_accounts(ctx.tx, [ctx.account]))


@router.command()
def export_personal_data(ctx: Context, command: ExportPersonalData) -> Reply:
    """Show one page of the caller's stored data, and attach all of it as a JSON file."""
    records = _list_exportable_records(ctx)
    if not records:
        return views.render_no_data(was_erased=was_caller_erased(ctx))
    pages = paginate_export_rows([(record.title, record.values_json) for record in records])
    if command.page > len(pages):
        raise invalid_argument_error(
            "page", Text("This page does not exist. The export ends on page {pages}.", pages=len(pages))
        )
    email = ctx.request.platform_info.email
    is_email_encrypted = (
        not email and ctx.person.id is not None and bool(personal_data.list_email_account_ids(ctx.tx, ctx.person.id))
    )
    email_line = views.format_exported_email_address(email) if email or is_email_encrypted else None
    blocks = views.render_export_page(pages[command.page - 1], command.page, len(pages), len(records), email_line)
    return Reply(blocks, attachment=views.make_export_file(records, ctx.locale, email_line))


def _list_exportable_records(ctx: Context) -> list[ExportedRow]:
    records = [] if ctx.person.id is None else list(personal_data.export_personal_data(ctx.tx, ctx.person.id))
    if ctx.auth_level < AuthLevel.SESSION_WITH_CHANGE_NOTICE:  # An unsent form may hold a secret vote.
        return [record for record in records if record.table_name != "draft"]
    return records
