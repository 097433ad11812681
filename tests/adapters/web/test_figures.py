"""The calculations behind the charts, tables and sections of pages."""

from datetime import UTC, datetime, timedelta
from typing import Any, cast
from zoneinfo import ZoneInfo

import pytest

from adapters.web.views.chart_geometry import LineChart, StackedChart, TrendChart
from bot.blocks import Tone
from bot.domain.schemas import Schema, StakeholderGroupRef
from commands.action_items.schemas import Urgency
from commands.digests.schemas import DigestResult, DigestVotes
from commands.optional.reports.schemas import ActivityShares, Balance
from commands.reminders.schemas import ReminderSchedule, ScheduledReminder
from commands.rotation.schemas import Rotation, TurnShare


def make_partial[S: Schema](schema: type[S], **fields: Any) -> S:
    """Make a schema with only the fields that a calculation reads."""
    return cast(S, schema.model_construct(**fields))


def test_line_chart_breaks_at_an_unknown_value() -> None:
    chart = LineChart(140, [("Jan", 0), ("Feb", 100), ("Mar", None), ("Apr", 50)])
    assert [(point.x, point.y) for point in chart.points] == [(12.5, 118), (37.5, 18), (62.5, None), (87.5, 68)]
    assert chart.area_path == "M0.5 118V118.0l1 -100.0V118Z"


def test_trend_bridges_an_unknown_value() -> None:
    chart = TrendChart(130, [("Jan", 50), ("Feb", None), ("Mar", 100)])
    assert chart.area_polygon == "3.0,108 3.0,63.0 97.0,18.0 97.0,108"


def test_stacked_column_skips_zero_and_labels_only_tall_segments() -> None:
    [column] = StackedChart(122, [("Jan", [1, 0, 9])]).columns
    segments = [(segment.index, segment.y, segment.height, segment.label_y) for segment in column.segments]
    assert segments == [(0, 0, 10, None), (2, 10, 90, 59)]


@pytest.mark.parametrize(("percent", "expected"), [(19, True), (20, False), (40, False), (41, True)])
def test_share_is_disproportionate_beyond_ten_points(percent: int, expected: bool) -> None:
    votes = ActivityShares(label="Votes", counts=[percent, 100 - percent])
    balance = Balance(stakeholder_groups=[None, None], seats=[3, 7], activities=[votes])
    assert balance.is_disproportionate(votes, 0) is expected


@pytest.mark.parametrize(("days", "expected"), [(0, Urgency.OVERDUE), (7, Urgency.DUE_SOON), (7.1, Urgency.LATER)])
def test_urgency_follows_from_the_due_date(days: float, expected: Urgency) -> None:
    now = datetime(2027, 3, 1, tzinfo=UTC)
    assert Urgency.from_due_date(now + timedelta(days=days), now) is expected


def test_digest_counts_every_choice_before_the_objection_as_in_favour() -> None:
    row = DigestVotes(name="Government", eligible=12, counts=[4, 1, 3, 2], counts_label="")
    result = DigestResult(
        label="",
        badge="",
        tone=Tone.FAILURE,
        choices=["Support", "Can live with it", "Object", "Abstain"],
        neutral_choice_count=1,
        is_for_or_against=True,
        by_stakeholder_group=[row],
    )
    assert result.count_by_side(row) == {"in_favour": 5, "against": 3, "neutral": 2, "absent": 2}


@pytest.mark.parametrize(
    ("counts", "ungrouped", "equal_share", "scale"),
    [
        pytest.param([], None, 0, 0, id="no stakeholder groups"),
        pytest.param([4, 2], None, 3, 6, id="an equal share is half a bar"),
        pytest.param([5, 1], 0, 2, 5, id="ungrouped members count before their first turn"),
    ],
)
def test_equal_share_of_turns(counts: list[int], ungrouped: int | None, equal_share: float, scale: float) -> None:
    shares = [
        TurnShare(stakeholder_group=StakeholderGroupRef(id=index, name=str(index), position=index), turn_count=count)
        for index, count in enumerate(counts)
    ]
    rotation = make_partial(Rotation, shares=shares, turn_count_without_stakeholder_group=ungrouped)
    assert (rotation.equal_share, rotation.share_scale) == (equal_share, scale)


def test_next_seven_days_end_at_the_readers_midnight() -> None:
    now = datetime(2027, 3, 1, 9, tzinfo=ZoneInfo("Asia/Tokyo"))
    midnight = datetime(2027, 3, 7, 15, tzinfo=UTC)
    sent = make_partial(ScheduledReminder, sent_at=now, due_at=midnight)
    soon = make_partial(ScheduledReminder, sent_at=None, due_at=midnight - timedelta(minutes=1))
    later = make_partial(ScheduledReminder, sent_at=None, due_at=midnight)
    schedule = make_partial(ReminderSchedule, items=[sent, soon, later])
    assert schedule.group_by_period(now) == [("due", [sent]), ("soon", [soon]), ("later", [later])]
