"""Reports on a group's activity in any period, for its members, the public and a supervising body."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.feature import Feature, Handler, Job, OutboxMessageType, PublicAuditText
from bot.framework.summaries import SummarySection
from bot.i18n import Text
from commands.governance.reports import commands, jobs, notifications, summaries
from commands.governance.reports.handlers import show, submission
from storage import reports
from storage.digests import schedules
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="report",
    description=Text("reports for any time, and for those who wait for one"),
    commands=(
        Handler(commands.ShowReport, show.show_report),
        Handler(commands.ShowStakeholderBalance, show.show_stakeholder_balance),
        Handler(
            commands.ScheduleReports,
            submission.schedule_reports,
            customize_form=submission.customize_schedule_form,
        ),
        Handler(
            commands.SubmitReport,
            submission.submit_report,
            customize_form=submission.customize_submission_form,
        ),
    ),
    jobs=(Job(commands.REPORT_DUE_JOB_KIND, "digest", jobs.request_report),),
    messages=(
        OutboxMessageType(
            notifications.GROUP_REPORT_MESSAGE_KIND,
            notifications.render_group_report,
            is_sent_to_mailing_lists=True,
        ),
        OutboxMessageType(
            notifications.RECIPIENT_REPORT_MESSAGE_KIND,
            notifications.render_recipient_report,
            is_sent_to_mailing_lists=True,
        ),
    ),
    hooks=(
        hooks.inbox(notifications.list_inbox_items, precheck=(schedules.INBOX_QUERY,)),
        hooks.summary_items(
            {
                SummarySection.REPORTS: summaries.list_recent_reports,
                SummarySection.STATUS: summaries.list_annual_report_link,
            }
        ),
        hooks.group_page(show.render_report_link),
    ),
    audit_descriptions={
        "report.scheduled": Text("Report set up"),
        reports.REPORT_SENT_AUDIT_KIND: PublicAuditText(Text("Report sent")),
    },
)
