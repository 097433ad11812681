"""Saving a statement of interest."""

from typing import Final

from bot.errors import require_change
from bot.framework.modules import require_module
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.i18n import Text
from commands.common.context import Context
from storage import audit
from storage.optional import disclosures
from storage.optional.audit_kinds import DisclosureAudit

STATEMENT_QUOTA: Final = DailyQuota(
    member_limit=30,
    new_member_limit=15,
    facilitator_limit=60,
    format_limit_reached=lambda count: Text(
        "You have reached the daily limit of {maximum} disclosures. Try again tomorrow.", maximum=count
    ),
    audit_kinds=(DisclosureAudit.CHANGED,),
)
"""Changes are limited because every version stays in the audit log."""


def require_editable_statement(ctx: Context) -> str:
    """Return the caller's statement, or "". One that is shown can be corrected even while the module is off.

    Raises:
        CommandError: They have none, and the module is off.
    """
    text = disclosures.get_statement_text(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    if not text:
        require_module(ctx, "disclosures")
    return text


def save_statement(ctx: Context, text: str) -> None:
    """Replace the caller's statement. An empty text removes it.

    Raises:
        CommandError: The module is off, nothing would change, or the daily quota is used up.
    """
    require_change(require_editable_statement(ctx), text)
    require_remaining_quota(ctx, STATEMENT_QUOTA)
    author = ctx.membership.participant_number
    subject = audit.AuditSubject(ctx.group.id, f"#{author}")
    audit.log_event(ctx, DisclosureAudit.CHANGED, subject, {"participant": author}, text=text)
    ctx.tx.merge(disclosures.InterestStatement(group_id=ctx.group.id, author_number=author, text=text))
