"""Rendering of the audit log, of its verification, and of the restore notice."""

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.blocks import Block, ButtonRow, Footnote, Heading, Paragraph, StatusLine
from bot.domain.audit_chain import ValidChain
from bot.domain.audit_export import AuditCheckpoint
from bot.domain.audit_report import AuditLogDamage, VerificationReport
from bot.domain.members import GroupProfile
from bot.framework.calls import button_for, page_button_for
from bot.i18n import Bold, Code, LazyText, Plural, ShortDateTime, ShortDay, Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import join_lines
from commands.community.account.commands import ShowInbox
from commands.governance.audit.commands import ShowAuditLog, VerifyAuditLog
from storage.audit_tables import AuditEntry

MAX_DIFFERENCES_IN_CHAT = 15


INCOMPLETE_HASH_ERROR_TEXT = Text("Enter all 64 characters of the hash, as a partial hash could be forged.")


def format_participant(number: ParticipantNumber, name: str) -> LazyText:
    """Return a participant's name, or their number if the name is empty because it was erased."""
    return verbatim_text(name) if name else Text("Participant {number}", number=number)


def format_subject(subject: str, names: dict[ParticipantNumber, str]) -> LazyText | None:
    """Format an entry's subject: a short id, or a participant's name in place of their number."""
    if not subject.startswith("#"):
        return verbatim_text(subject) if subject else None
    number = ParticipantNumber(int(subject[1:]))
    return format_participant(number, names.get(number, ""))


def format_entry(seq: int, actor: LazyText, action: LazyText, subject: LazyText | None, created_at: datetime) -> Text:
    """Format an audit entry as one line."""
    arguments = {
        "number": Bold(Text("{number}", number=seq)),
        "name": actor,
        "action": action,
        "time": ShortDateTime(created_at),
    }
    if subject is not None:
        return Text("{number} {action}: {name}, {subject}, {time}", subject=subject, **arguments)
    return Text("{number} {action}: {name}, {time}", **arguments)


def render_entries(
    group: GroupProfile, rows: Sequence[LazyText], subject: str, next_before: int | None
) -> tuple[Block, ...]:
    """Render one page of formatted audit entries.

    `next_before` is the number of the oldest entry shown, or None if there are no older ones.
    """
    buttons = [button_for(Text("Verify audit log"), VerifyAuditLog, group.id)]
    if next_before is not None:
        older = partial(ShowAuditLog, before=next_before, subject=subject)
        buttons.append(page_button_for(Text("Older entries"), older, group.id))
    heading = Heading(Text("Audit log for {group}", group=group.name))
    return heading, Paragraph(join_lines(*rows)), ButtonRow(tuple(buttons))


def render_verification(
    report: VerificationReport,
    reused_from: datetime | None,
    matching_entry: AuditEntry | None = None,
    export_url: str = "",
) -> tuple[Block, ...]:
    """Render the result of a verification for a chat.

    The server cannot vouch for itself, so the text never claims that nothing was changed. `matching_entry`
    has the hash that the caller gave. `reused_from` is when the tables and the older entries were checked,
    unless that was just now.
    """
    result = report.log
    age = (Footnote(Text("Last full check: {time}.", time=ShortDateTime(reused_from))),) if reused_from else ()
    if isinstance(result, AuditLogDamage):
        if result.is_only_personal_value_changed:
            text = Text(
                "The text of audit log entry {seq} has been altered. Please report this to the server administrator.",
                seq=result.entry_number,
            )
        else:
            text = Text(
                "Entry {seq} has been altered or is missing. Please report this to the server administrator.",
                seq=result.entry_number,
            )
        return (StatusLine(Text("The audit log has been altered."), text), *age)
    if report.difference_count:
        headline = Text("The group’s data does not match its audit log.")
        advice = Text("It has been changed outside Convenor. Please report this to the server administrator.")
        differences = Paragraph(join_lines(*report.list_differences(MAX_DIFFERENCES_IN_CHAT)))
        return StatusLine(headline, advice), differences, *age
    summary = _render_summary(result, reused_from)
    newest = Footnote(Text("Latest hash: {hash}", hash=Code(_format_head(result))))
    export_note = (
        (Footnote(Text("Download the audit log to verify it yourself: {file}", file=export_url)),) if export_url else ()
    )
    if matching_entry is None:
        return summary, newest, *export_note
    return summary, _render_matching_entry(matching_entry, is_full_check=reused_from is None), newest


def _render_summary(result: ValidChain, reused_from: datetime | None) -> Paragraph:
    """Say that the log is intact and the tables agree with it, and when that was checked unless it was just now."""
    headline: LazyText
    if reused_from is None:
        headline = _format_entry_count(result)
        comparison = Text("Questions, named votes, results, roles and offices match it.")
    else:
        headline = Text("The audit log was intact at the last full check ({time}).", time=ShortDateTime(reused_from))
        comparison = Text(
            "Questions, named votes, results, roles and offices matched it then. Only newer entries have been"
            " checked since."
        )
    return Paragraph(join_lines(Text("{headline}", headline=Bold(headline)), comparison))


def _format_entry_count(result: ValidChain) -> Plural:
    return Plural(
        "The audit log is intact ({n} entry checked).",
        "The audit log is intact (all {n} entries checked).",
        n=result.entry_count,
    )


def _format_head(result: ValidChain) -> str:
    return str(AuditCheckpoint(result.head_hash, result.entry_count))


def _render_matching_entry(entry: AuditEntry, *, is_full_check: bool) -> StatusLine:
    """Render the confirmation that a hash that somebody kept belongs to an entry."""
    headline = Text("This hash matches entry {n}, dated {day}.", n=entry.seq, day=ShortDay(entry.created_at))
    if not is_full_check:
        return StatusLine(headline, Text("The entry is still in the audit log."))
    return StatusLine(headline, Text("The entry is still in the audit log and has not been altered."))


def render_restore_notice(since: datetime, poll_count: int, *, has_paused: bool) -> tuple[Block, ...]:
    """Render what was lost and revoked in a restore. `poll_count` counts the polls whose votes should be checked."""
    loss = StatusLine(
        Text("All changes made since {since} have been lost.", since=ShortDateTime(since)),
        Text("The server failed and has been restored from a backup."),
    )
    revoked = [
        Paragraph(
            Text(
                "All API tokens, sign-in links and calendar subscriptions have been revoked. Create new"
                " ones if you need them."
            )
        )
    ]
    if has_paused:
        revoked.append(
            Paragraph(Text("Delivery to webhooks and mailing lists is paused until a coordinator resumes it."))
        )
    if not poll_count:
        return (loss, *revoked)
    request = Plural(
        "Please check your response in {n} open poll. Any result already announced for it no longer stands.",
        "Please check your responses in {n} open polls. Any results already announced for them no longer stand.",
        n=poll_count,
    )
    return (loss, Paragraph(request), *revoked, ButtonRow((button_for(Text("My inbox"), ShowInbox),)))
