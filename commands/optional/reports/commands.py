"""Command declarations for reports."""

from typing import Annotated

from bot.framework.commands import ANY_PERIOD_PAGE_PATH, Command, Menu, MenuItem, Modal, Page, Permission
from bot.framework.params import BoolParam, TextParam
from bot.i18n import Text

_PERIOD_PARAM = TextParam(
    description=Text("the reporting period, such as 2027 or July to September"),
    label=Text("Reporting period"),
    max_length=100,
)


class ShowReport(Command):
    path = "report show"
    aliases = ("report",)
    title = Text("Report")
    description = Text("View the activity report for any period")
    permission = Permission.ANYONE
    read_only = True
    long_running = True
    example = '/report show "this quarter"'
    entry_points = (MenuItem(Menu.MORE), Page("report"), Page(ANY_PERIOD_PAGE_PATH), Modal())

    period: Annotated[str, _PERIOD_PARAM] = ""
    plain: Annotated[
        bool, BoolParam(description=Text("whether to show the report as plain text for copying"), hidden=True)
    ] = False
