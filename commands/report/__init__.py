"""Reports: what a group did in any period, for its members, the public, and a body that waits for an account."""

from __future__ import annotations

from bot.feature import Feature, Handler, Message, Overview, PublicEntry
from bot.reports import Section
from bot.text import Text
from commands.report import commands, sending, show
from storage import digests, reports
from storage.session import Session

feature = Feature[Session](
    name="report",
    about=Text("reports for any time, and for those who wait for one"),
    commands=(
        Handler(commands.Show, show.show),
        Handler(commands.Balance, show.balance),
        Handler(commands.Schedule, sending.schedule, window=sending.settings_window),
        Handler(commands.Write, sending.write, window=sending.window),
        Handler(commands.Due, sending.due),
    ),
    messages=(
        Message(sending.POSTED, sending.to_group, on_lists=True),
        Message(sending.RECEIVED, sending.to_receiver, on_lists=True),
    ),
    overview=Overview(
        waits=(sending.needs,),
        sought=(digests.OWED,),
        lines={Section.REPORTS: show.to_read, Section.STANDING: show.last_year},
        page=show.on_group_page,
    ),
    entries={"report.scheduled": Text("Report set up"), reports.SENT: PublicEntry(Text("Report sent"))},
)
