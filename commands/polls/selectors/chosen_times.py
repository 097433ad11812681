"""Who chose the time of a scheduling poll, and when the members hear of it."""

from __future__ import annotations

from bot.domain.delivery_log import Speed
from commands.common.context import Context
from commands.common.delivery.forecast import Forecast, make_forecast
from commands.polls.views.chosen_time import make_calendar_event
from storage.account import delivery_log
from storage.audit import find_actor_number
from storage.audit_kinds import PollAudit
from storage.groups.tables import Participant
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def find_time_chooser(tx: UnitOfWork, poll: Poll) -> Participant | None:
    """Return who chose a poll's current time, or None if Convenor did at the deadline."""
    number = find_actor_number(tx, poll.group_id, poll.short_id, (PollAudit.CLOSED, PollAudit.TIME_CHANGED))
    return tx.get(Participant, {"group_id": poll.group_id, "number": number}) if number else None


def get_event_speed(poll: Poll) -> Speed:
    """Return how soon members hear of a chosen time. A change is urgent, because they may rely on the old time."""
    return Speed.AT_ONCE if poll.event_revision > 1 else Speed.DAILY


def forecast_chosen_time(ctx: Context, poll: Poll) -> Forecast:
    """Work out when the members hear of the time that the caller has just chosen."""
    person_ids = delivery_log.list_member_person_ids(ctx.tx, poll.group_id)
    return make_forecast(ctx, person_ids, get_event_speed(poll), deadline=poll.event_starts_at)


def find_calendar_url(ctx: Context, poll: Poll) -> str | None:
    """Return the link that downloads a poll's event, or None for an outsider or on a server without web pages."""
    web = ctx.registry.web
    if web is None or ctx.membership_or_none is None or ctx.sees_only_public_content:
        return None
    return web.make_event_url(poll.group_id, make_calendar_event(poll).uid)
