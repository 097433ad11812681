"""Reports on a group's activity in any period, for its members, the public and a supervising body."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.feature import Feature, Handler, Job, MessageType, PublicAuditText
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
        Handler(commands.Show, show.show),
        Handler(commands.Balance, show.balance),
        Handler(commands.Schedule, submission.schedule, customize_form=submission.settings_window),
        Handler(commands.Write, submission.write, customize_form=submission.window),
    ),
    jobs=(Job(commands.REPORT_DUE_JOB, "digest", jobs.request_report),),
    messages=(
        MessageType(notifications.POSTED, notifications.to_group, on_lists=True),
        MessageType(notifications.RECEIVED, notifications.to_receiver, on_lists=True),
    ),
    hooks=(
        hooks.inbox(notifications.needs, precheck=(schedules.OWED,)),
        hooks.summary_items(
            {SummarySection.REPORTS: summaries.to_read, SummarySection.STANDING: summaries.last_year}
        ),
        hooks.group_page(show.on_group_page),
    ),
    audit={"report.scheduled": Text("Report set up"), reports.SENT: PublicAuditText(Text("Report sent"))},
)
