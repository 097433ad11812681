"""The holidays on a group's page."""

from collections.abc import Iterator

from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.framework.permissions import list_allowed_actions
from bot.i18n import Text
from commands.common.context import Context
from commands.community.groups import selectors
from commands.community.groups.views import configuration


def list_page_sections(ctx: Context) -> Iterator[OverviewSection]:
    """Yield the holidays for the group's page, if there are any."""
    if holidays := selectors.list_holidays(ctx):
        yield OverviewSection(
            title=ctx.localize(Text("Holidays")),
            entries=[OverviewEntry(text=ctx.localize(configuration.format_holidays(holidays)))],
            is_fact=True,
            actions=list_allowed_actions(ctx, configuration.make_holiday_removal_buttons(ctx.group, holidays)),
        )
