"""Telling whoever sends something who will hear of it and when, and who will not.

The times come from the planner's rules, so a confirmation promises what the delivery does.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import field, replace
from datetime import datetime
from functools import cache, partial
from typing import Final

from bot.blocks import Block, Paragraph
from bot.contracts.interactions import Form, FormField
from bot.domain.delivery_log import UNDO_DELAY, Speed
from bot.domain.invitations import InviteeTopic
from bot.domain.notifications import DAY
from bot.framework.inbox import NotificationPolicy
from bot.frozen import frozen
from bot.i18n import LazyText, Plural, ShortDateTime, ShortDay, Text, TextArg
from bot.ids import ParticipantNumber, PersonId
from bot.rendering.delivery_log import MAX_LISTED_NAMES
from bot.rendering.phrases import join_lines, join_with_overflow_count, mark_essential
from commands.common.context import Context
from commands.common.delivery import invitees, mentions, policies, timing
from storage.account import delivery_log, notifications, reach
from storage.account.delivery_log import Notification
from storage.members import memberships

MAX_RECIPIENTS: Final = delivery_log.NOTIFICATION_PLANNING_BATCH_SIZE
"""The most people whose settings a forecast loads. More would hold up other commands."""


@frozen
class Forecast:
    """When people will hear of something. Above `MAX_RECIPIENTS`, it has no times, and only warns."""

    now: datetime
    recipient_count: int
    unchecked_count: int = 0
    """The people of a large audience who may get no private message, and were too many to look up."""
    has_mentions: bool = False
    """Whether anybody can be notified only in the channel."""
    names: dict[PersonId, str] = field(default_factory=dict)
    """The name of each recipient, by person id."""
    times: dict[PersonId, datetime] = field(default_factory=dict)
    """The latest time of each notification, by person id."""
    unreached: list[PersonId] = field(default_factory=list)
    """The ids of those whom no message reaches."""
    unaccepted: list[PersonId] = field(default_factory=list)
    """The ids of the invitees, if the item is not of a kind that they receive."""
    away: dict[PersonId, datetime] = field(default_factory=dict)
    """The end of each absence that holds a notification back, by person id."""
    too_late: list[PersonId] = field(default_factory=list)
    """The ids of those whom an absence or the sender's limit keeps from hearing before the deadline."""

    def render(self) -> tuple[Block, ...]:
        """Render `format_lines` as one paragraph, or as nothing without recipients."""
        lines = self.format_lines()
        return (Paragraph(join_lines(*lines)),) if lines else ()

    def render_warnings(self) -> tuple[Block, ...]:
        """Render `format_warnings` as one paragraph, or as nothing if everybody will be notified."""
        lines = self.format_warnings()
        return (Paragraph(join_lines(*lines)),) if lines else ()

    def format_lines(self) -> list[LazyText]:
        """Format the promise and the warnings for the sender."""
        return [*map(mark_essential, self._format_promise()), *self.format_warnings()]

    def format_warnings(self) -> list[LazyText]:
        """Name those who are away, will not be notified, or not in time."""
        warnings = (
            Plural(
                "{names} cannot be reached.",
                "{names} cannot be reached.",
                n=len(self.unreached),
                names=self._join_names(self.unreached),
            ),
            Plural(
                "{names} will not be notified until they accept their invitation.",
                "{names} will not be notified until they accept their invitations.",
                n=len(self.unaccepted),
                names=self._join_names(self.unaccepted),
            ),
            Plural(
                "{names} will not be notified in time.",
                "{names} will not be notified in time.",
                n=len(self.too_late),
                names=self._join_names(self.too_late),
            ),
            Plural(
                "{n} more person may not be reached. Coordinators can check the member list.",
                "{n} more people may not be reached. Coordinators can check the member list.",
                n=self.unchecked_count,
            ),
        )
        absences = [
            Text("{name} is away until {until}.", name=self.names[person_id], until=ShortDay(until))
            for person_id, until in sorted(self.away.items())[:MAX_LISTED_NAMES]
        ]
        return [*map(mark_essential, absences), *(mark_essential(warning) for warning in warnings if warning.n)]

    def _format_promise(self) -> list[LazyText]:
        if self.recipient_count > MAX_RECIPIENTS:
            return [
                Plural(
                    "Up to {n} person will be notified, at their preferred time.",
                    "Up to {n} people will be notified, each at their preferred time.",
                    n=self.recipient_count,
                )
            ]
        if not self.times:
            return []
        n = len(self.times)
        last = max(self.times.values())
        is_soon = last <= self.now + UNDO_DELAY
        if n == 1:
            name = self._join_names(list(self.times))
            if is_soon:
                return [Text("{name} will be notified within two minutes.", name=name)]
            return [Text("{name} will be notified by {time}.", name=name, time=ShortDateTime(last))]
        if is_soon:
            return [
                Plural(
                    "{n} person will be notified within two minutes.",
                    "{n} people will be notified within two minutes.",
                    n=n,
                )
            ]
        return [
            Plural(
                "{n} person will be notified by {time}.",
                "{n} people will be notified by {time}.",
                n=n,
                time=ShortDateTime(last),
            )
        ]

    def _join_names(self, person_ids: Sequence[PersonId]) -> TextArg:
        return join_with_overflow_count([self.names[person_id] for person_id in sorted(person_ids)], MAX_LISTED_NAMES)


def make_forecast(
    ctx: Context,
    person_ids: Iterable[PersonId],
    policy: NotificationPolicy,
    *,
    deadline: datetime | None = None,
    start: datetime | None = None,
    has_sender: bool = True,
    is_repeat: bool = False,
) -> Forecast:
    """Work out when people will hear of an item that the caller causes in the current group.

    Args:
        ctx: The sender's context.
        person_ids: The recipients. The caller is left out.
        policy: The item's policy.
        deadline: When the item is due, if ever.
        start: When it enters their inboxes. None means now.
        has_sender: False if the item has no `sender_number`, and so shares a limit with all others that have none.
        is_repeat: Whether it is a reminder or an edit, which counts as no new poll for invitees.
    """
    ids = set(person_ids).difference([ctx.person.id])
    forecast = Forecast(ctx.now, len(ids))
    has_new_poll = policy.invitee_topic is InviteeTopic.BINDING_POLL and not is_repeat
    is_large = len(ids) > MAX_RECIPIENTS
    if is_large:
        # A post names the lowest ids, so whoever is left over among these is left over among all.
        in_doubt = sorted(
            ids.intersection(reach.list_person_ids_in_doubt(ctx.tx, ctx.group.id, includes_invitees=not has_new_poll))
        )
        ids = set(in_doubt[:MAX_RECIPIENTS])
        forecast = replace(forecast, unchecked_count=len(in_doubt) - len(ids))
    if not ids:
        return forecast
    start = start or ctx.now
    load_immediate = cache(lambda: delivery_log.list_immediate_notifications(ctx.tx, ids, ctx.now - DAY))

    def list_immediate(person_id: PersonId) -> list[Notification]:
        own = (entry for entry in load_immediate() if entry.person_id == person_id)
        return timing.select_by_sender(own, ctx.person.id if has_sender else None, policy)

    rows = notifications.list_settings_with_absences(ctx.tx, ctx.group.id, ids, ctx.now)
    recipients = [settings for settings, _ in rows]
    mention_routes = mentions.get_usable_routes(ctx, recipients)
    forecast = replace(forecast, has_mentions=bool(mention_routes))
    invited = invitees.get_prospects(ctx, recipients, has_new_poll=has_new_poll)
    for settings, absences in rows:
        person_id = settings.person_id
        invitee = invited.get(person_id)
        forecast.names[person_id] = invitee.name if invitee else settings.name
        is_reached = (
            invitee.can_be_emailed if invitee else settings.is_reachable(ctx.now) or person_id in mention_routes
        )
        if invitee and policy.invitee_topic is None:
            forecast.unaccepted.append(person_id)
            continue
        if not is_reached:
            forecast.unreached.append(person_id)
            continue
        schedule = timing.get_schedule(settings, mention_routes.get(person_id), ctx.group.holidays, policy)
        recipient = timing.Recipient(schedule, absences, partial(list_immediate, person_id))
        send_at, away_until = _predict_time(recipient, invitee, policy.speed, start, deadline)
        if away_until is not None:
            forecast.away[person_id] = away_until
        if deadline is not None and start < deadline <= send_at:
            forecast.too_late.append(person_id)
        elif away_until is None or len(ids) == 1:  # One absence must not set the time for all.
            forecast.times[person_id] = send_at
    return replace(forecast, times={}, away={}) if is_large else forecast


def make_participant_forecast(
    ctx: Context, numbers: Iterable[ParticipantNumber], policy: NotificationPolicy, *, deadline: datetime | None
) -> Forecast:
    """Work out when some participants will hear of an item. See `make_forecast`."""
    ids = notifications.list_person_ids_for_participants(ctx.tx, ctx.group.id, numbers)
    return make_forecast(ctx, ids, policy, deadline=deadline)


def render_warnings(
    ctx: Context, person_ids: Iterable[PersonId], policy: NotificationPolicy = policies.NOTICE
) -> tuple[Block, ...]:
    """Name those who will miss an item, in a reply that promises no time. See `make_forecast`."""
    return make_forecast(ctx, person_ids, policy).render_warnings()


def _predict_time(
    recipient: timing.Recipient,
    invitee: invitees.EmailProspect | None,
    speed: Speed,
    start: datetime,
    deadline: datetime | None,
) -> tuple[datetime, datetime | None]:
    if invitee is None:
        return timing.predict_announcement_time(recipient, speed, start, deadline, None)
    return timing.predict_announcement_time(
        recipient, invitees.limit_speed(speed), start, deadline, invitee.last_email_at
    )


def warn_of_unreached_members(ctx: Context, form: Form, field_name: str, policy: NotificationPolicy) -> Form:
    """Name the members who cannot be reached, below the field in which the sender chooses recipients."""
    if ctx.membership_or_none is None or all(other.name != field_name for other in form.fields):
        return form
    person_ids = memberships.list_active_person_ids(ctx.tx, ctx.group.id, limit=MAX_RECIPIENTS + 2)
    if len(person_ids) > MAX_RECIPIENTS + 1:
        return form  # The confirmation warns about those who were chosen.
    planned = make_forecast(ctx, person_ids, policy.with_speed(Speed.DAILY))
    warnings = replace(planned, away={}).format_warnings()

    def add_hint(other: FormField) -> FormField:
        if other.name != field_name or not warnings:
            return other
        return replace(other, hint=join_lines(*filter(None, (other.hint, *warnings))))

    return form.map_fields(add_hint)
