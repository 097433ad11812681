"""The operator's descriptions of data that does not match its audit log."""

from collections.abc import Sequence

from bot.contracts.interactions import UserLocale
from bot.domain.audit_report import AuditLogDamage, VerificationReport
from bot.rendering.formatter import format_plain_text


def format_problems(report: VerificationReport) -> list[str]:
    """Describe each problem of a report in one line of English, for operators."""
    if not isinstance(report.log, AuditLogDamage):
        return [format_plain_text(text, UserLocale()) for text in report.list_differences()]
    if report.log.is_only_personal_value_changed:
        return [f"the text of entry {report.log.entry_number} has been changed"]
    return [f"entry {report.log.entry_number} is missing or has been changed"]


def format_failed_reports(reports: Sequence[VerificationReport], consequence: str) -> str:
    """Describe each problem of some groups on a line of its own, followed by the consequence."""
    lines = [f"  {report.group_name}: {problem}" for report in reports for problem in format_problems(report)]
    return "\n".join(("The data does not match its audit log:", *lines, consequence))
