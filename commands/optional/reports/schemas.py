"""The read models of reports."""

from collections.abc import Sequence
from datetime import date
from fractions import Fraction
from typing import Final, override

from pydantic import AwareDatetime

from bot.domain.schemas import FilterText, Schema, StakeholderGroupRef, Tabular

_MAX_BALANCED_GAP_POINTS: Final = 10


class StakeholderTurnout(Schema):
    """The votes that a stakeholder group cast, and those that it could have cast."""

    stakeholder_group: StakeholderGroupRef | None
    """Null for voters who have none. For viewers outside the group, small groups are counted here too."""
    voted: int
    eligible: int
    percent: int


class Turnout(Schema):
    """The turnout in the polls that closed in a period."""

    poll_count: int
    voted: int
    eligible: int
    percent: int | None
    """Null if nobody could vote."""
    by_stakeholder_group: list[StakeholderTurnout]

    def find_row(self, group: StakeholderGroupRef | None) -> StakeholderTurnout | None:
        """Find the turnout of a stakeholder group, or of the voters who have none."""
        return next((row for row in self.by_stakeholder_group if row.stakeholder_group == group), None)

    def count_votes(self, group: StakeholderGroupRef | None) -> int:
        """Count the votes that a stakeholder group cast."""
        return sum(row.voted for row in self.by_stakeholder_group if row.stakeholder_group == group)


class MonthTurnout(Turnout):
    """The turnout in one calendar month of the group's time zone."""

    month: date
    """Its first day."""
    label: str
    """Its abbreviated name."""


class TurnoutHistory(Turnout):
    """The turnout in a period, and in each of its months."""

    months: list[MonthTurnout]
    """Oldest first, from the start of the group's visible history until now."""

    @property
    def recent_trend(self) -> list[tuple[str, int | None]]:
        """The label and percentage of the last six months, beginning with the first of them that has a turnout.

        It is empty if fewer than three have one, because those show no trend.
        """
        months = self.months[-6:]
        measured = [index for index, month in enumerate(months) if month.percent is not None]
        if len(measured) < 3:
            return []
        return [(month.label, month.percent) for month in months[measured[0] :]]

    @property
    def months_with_voters(self) -> list[MonthTurnout]:
        """The months in which somebody could vote."""
        return [month for month in self.months if month.eligible]

    @property
    def recent_months(self) -> list[MonthTurnout]:
        """The last twelve months at most."""
        return self.months[-12:]

    def list_monthly_percents(self, group: StakeholderGroupRef | None) -> list[tuple[str, int | None]]:
        """List each month's label with a stakeholder group's turnout, which is None if it had no voters."""
        rows = ((month.label, month.find_row(group)) for month in self.months)
        return [(label, row.percent if row else None) for label, row in rows]

    def list_recent_votes(self, groups: Sequence[StakeholderGroupRef | None]) -> list[tuple[str, list[int]]]:
        """List each recent month's label with the number of votes that each stakeholder group cast."""
        return [(month.label, [month.count_votes(group) for group in groups]) for month in self.recent_months]


class ReportFilters(Schema):
    """The period of a report."""

    period: FilterText = ""
    """Such as "2027", "2027-q3" or "2027-07-01..2027-08-15". By default, the last six months."""


class Period(Schema):
    """A range of days in the group's time zone."""

    id: str
    """The value of `period` that selects it."""
    name: str
    first_day: date
    last_day: date


class ObjectionCounts(Schema):
    """The objections that were raised in a period, as they stood at its end."""

    total: int
    answered: int
    withdrawn: int
    """Withdrawn or resolved without a response."""


class ActionItemCounts(Schema):
    """The action items that were completed in a period, or should have been."""

    done: int
    on_time: int
    """Those that were completed by their due date, or had none."""
    overdue: int
    """Those that were open and past their due date at the end of the period."""

    @property
    def total(self) -> int:
        """The number of those that were completed or overdue."""
        return self.done + self.overdue


class ActivityShares(Schema):
    """How one kind of activity was divided among the stakeholder groups."""

    label: str
    counts: list[int]
    """One for each of `Balance.stakeholder_groups`."""


class Balance(Schema):
    """Each stakeholder group's activity, beside its number of members."""

    stakeholder_groups: list[StakeholderGroupRef | None]
    """Members who have none are left out of every figure."""
    seats: list[int]
    """The current number of voting members of each."""
    activities: list[ActivityShares]

    def is_disproportionate(self, activity: ActivityShares, index: int) -> bool:
        """Return whether a share of an activity is more than 10 points from the share of seats.

        `index` is a position in `stakeholder_groups`.
        """
        if not any(self.seats) or not any(activity.counts):
            return False
        gap = Fraction(activity.counts[index], sum(activity.counts)) - Fraction(self.seats[index], sum(self.seats))
        return 100 * abs(gap) > _MAX_BALANCED_GAP_POINTS


class ReportLine(Schema):
    """A decision, a public comment period, an action item or a request, with its status at the end of the period."""

    id: str
    title: str
    status_label: str
    later_note: str | None = None
    """What has become of a decision since the period ended."""


class LabelProgress(Schema):
    """The action items that share a label."""

    label: str
    summary: str
    items: list[ReportLine]


class AdministrativeAction(Schema):
    """A use of a role's power on a person or on a running procedure."""

    created_at: AwareDatetime
    label: str
    actor_name: str
    target: str
    """The members or the entity that it concerned, such as "Ben" or "P-3"."""


class Report(Tabular):
    """A group's activity in a period."""

    period: Period
    as_of: AwareDatetime
    """The end of the period, or now if it has not ended."""
    available_periods: list[Period]
    key_figures: list[str]
    """The summary that chat shows too."""
    turnout: TurnoutHistory
    objections: ObjectionCounts
    action_items: ActionItemCounts
    balance: Balance | None
    """Null for viewers outside the group."""
    decisions: list[ReportLine]
    public_comment_periods: list[ReportLine]
    liaison_requests: list[ReportLine]
    """Those that were sent, received, answered or otherwise changed in the period."""
    subgroups: list[str]
    """The names of the groups that were its subgroups in the period."""
    ended_subgroups: list[str]
    """Those among them that were no longer its subgroups at the period's end."""
    labels: list[LabelProgress]
    administrative_actions: list[AdministrativeAction] | None
    """Null for viewers outside the group."""
    notes: list[str]

    @override
    def to_rows(self) -> list[list[str]]:
        """List the turnout by month and stakeholder group."""
        rows = [
            [
                f"{month.month:%Y-%m}",
                row.stakeholder_group.name if row.stakeholder_group else "",
                *map(str, (row.voted, row.eligible, row.percent)),
            ]
            for month in self.turnout.months
            for row in month.by_stakeholder_group
        ]
        return [["month", "stakeholder_group", "voted", "eligible", "turnout_percent"], *rows]


class ReportText(Schema):
    """A report as plain text to pass on. It has only what people outside the group may see."""

    period: Period
    lines: list[str]
