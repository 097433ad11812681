"""Each person's notification settings, and what their daily messages have told them."""

from collections.abc import Iterable
from dataclasses import fields, replace
from datetime import datetime, timedelta
from functools import cache
from typing import Any, Final

import sqlalchemy as sa
from sqlmodel import Field, col, select, update
from sqlmodel.sql.expression import SelectOfScalar

from bot.addresses import AccountRef, ChannelRef
from bot.frozen import frozen
from bot.i18n import Text
from bot.models.delivery_log import Reason
from bot.models.interactions import UserLocale
from bot.models.members import JoinMethod, resolve_locale
from bot.models.notifications import HOUR, NotificationFrequency, NotificationSchedule, usual_rhythm
from storage.db.base import Model, StoredText, datetime_column, personal_column, table
from storage.db.session import Session
from storage.db.upsert import insert_or_ignore, upsert
from storage.engine import outbox
from storage.groups.tables import (
    ACCOUNT,
    HAS_ACCOUNT,
    IS_ACTIVE,
    IS_COORDINATOR,
    IS_CURRENT,
    MEMBERSHIP,
    ONLY_BY_MAIL,
    PERSON,
    REACHED,
    in_own_groups,
    is_sitting,
)
from storage.members.invitations import WAS_ASKED
from storage.members.people import PERSON_COLUMNS, as_person

REFUSED: Final = "me refused"
"""The kind of job that is set when a private message is refused. Its subject is the address."""
DAILY: Final = "daily message"
REMEMBERED: Final = timedelta(days=90)
"""After this time, an item is announced again as if it were new."""
TRIED_AGAIN: Final = timedelta(days=30)
"""After this time, someone whose private messages were refused is tried again."""


class MailboxRow(Model, table=True):
    """A person's notification settings, and when their last daily message was queued."""

    __tablename__ = "notification_settings"

    person_id: int = personal_column(
        Text("settings of your messages"), foreign_key="person.id", primary_key=True
    )
    often: StoredText
    """A `NotificationFrequency`. Empty until the person has chosen one."""
    hour: int
    quiet: StoredText
    """The quiet days as digits, with Monday as 0: "56"."""
    invited: bool
    """Whether they were asked to opt in to messages."""
    told_at: datetime | None = datetime_column(default=None, nullable=True)
    refused_at: datetime | None = datetime_column(default=None, nullable=True)
    """When their platform refused a private message."""
    is_first: bool = Field(default=True, sa_column_kwargs={"server_default": sa.true()})
    """The last daily message was the first that reached them."""


class ToldRow(Model, table=True):
    """The latest notification that a person got about something. `NotifiedItem` describes the columns."""

    __tablename__ = "notified_item"

    person_id: int = personal_column(
        Text("things in your daily message"), foreign_key="person.id", primary_key=True
    )
    thing: StoredText = Field(primary_key=True)
    kind: StoredText
    message: StoredText
    place: int | None
    line: StoredText
    words: StoredText
    deadline: datetime | None = datetime_column(default=None, nullable=True)
    told_at: datetime = datetime_column()
    is_delivered: bool


@frozen
class NotificationSettings:
    """A person's effective notification settings, with their name, locale and account."""

    person_id: int
    name: str
    reader: UserLocale
    account: AccountRef | None
    """The account that gets private messages. None for someone who was listed or invited, but has not joined."""
    rhythm: NotificationSchedule
    chosen: bool
    invited: bool
    told_at: datetime | None
    refused_at: datetime | None
    is_first: bool = True
    requires_opt_in: bool = False
    """Whether the platform of `account` allows private messages only after the person has agreed."""

    def had_today(self, at: datetime) -> bool:
        """Return whether today's daily message has been queued."""
        return self.told_at is not None and self.rhythm.day(self.told_at) == self.rhythm.day(at)

    @property
    def update_rhythm(self) -> NotificationSchedule:
        """The schedule for questions and results by email. Only quiet days that the person chose hold those back."""
        return self.rhythm if self.chosen else replace(self.rhythm, quiet=frozenset())

    @property
    def weekly_rhythm(self) -> NotificationSchedule:
        """The schedule for the weekly digest by email: the person's hour on their first working day."""
        return replace(self.rhythm, often=NotificationFrequency.WEEKLY)

    def find_obstacle(self, now: datetime) -> Reason | None:
        """Return why the person gets no unrequested private messages, or None if they do."""
        if self.account is None:
            return Reason.NO_ADDRESS
        if self.rhythm.often is NotificationFrequency.CHANNEL:
            return Reason.OPTED_OUT
        if self.has_refused(now):
            return Reason.BOUNCED if self.by_mail else Reason.BLOCKED
        return Reason.NOT_OPTED_IN if not self.chosen and self.requires_opt_in else None

    def has_refused(self, now: datetime) -> bool:
        """Return whether a recent message was blocked or bounced."""
        return self.refused_at is not None and now - self.refused_at <= TRIED_AGAIN

    def takes(self, at: datetime) -> bool:
        """Return whether private messages reach the person."""
        return self.find_obstacle(at) is None

    def takes_mail(self, at: datetime) -> bool:
        """Return whether private messages reach the person, and do so by email."""
        return self.by_mail and self.takes(at)

    @property
    def by_mail(self) -> bool:
        """Whether the person uses email only, and so sees no cards in a channel."""
        return self.account is not None and self.account.is_email

    @property
    def address(self) -> str:
        """The outbox address of the private conversation. The person must have an account."""
        assert self.account is not None
        return str(ChannelRef.private(self.account))


MAILBOX, TOLD = table(MailboxRow), table(ToldRow)


@cache  # Votes and planner jobs run it, so it is built once.
def _select_mailbox(opt_in_platforms: tuple[str, ...]) -> sa.Select[*tuple[Any, ...]]:
    # An invited person who has not joined anywhere gets nothing but the invitation, unless they opt in.
    invitation = sa.select(sa.func.min(MEMBERSHIP.c.invitation)).where(MEMBERSHIP.c.person_id == PERSON.c.id)
    is_member = sa.exists().where(MEMBERSHIP.c.person_id == PERSON.c.id, IS_CURRENT).correlate(PERSON)
    has_opted_in = (sa.func.coalesce(MAILBOX.c.often, "") != "") & is_member
    has_joined = (sa.func.coalesce(invitation.correlate(PERSON).scalar_subquery(), "") == "") | has_opted_in
    # Platforms that need an opt-in come last, so that a person with another account need not be asked.
    needs_opt_in = [ACCOUNT.c.ref.startswith(f"{name}:") for name in opt_in_platforms]
    account = (
        sa.select(ACCOUNT.c.ref)
        .where(ACCOUNT.c.person_id == PERSON.c.id, REACHED, has_joined)
        .order_by(ACCOUNT.c.told.desc(), *needs_opt_in, ACCOUNT.c.id)
        .limit(1)
    )
    stored = (
        MAILBOX.c.often,
        MAILBOX.c.hour,
        MAILBOX.c.quiet,
        MAILBOX.c.invited,
        MAILBOX.c.told_at,
        MAILBOX.c.refused_at,
        MAILBOX.c.is_first,
    )
    return (
        sa.select(*stored, account.scalar_subquery(), *PERSON_COLUMNS)
        .outerjoin_from(PERSON, MAILBOX, MAILBOX.c.person_id == PERSON.c.id)
        .where(PERSON.c.id == sa.bindparam("person"))
    )


def find_settings(session: Session, person_id: int) -> NotificationSettings | None:
    """Return a person's settings, with defaults for what they have not chosen. None if there is no such person."""
    opt_in_platforms = session.capabilities.list_opt_in_platforms()
    row = session.exec(_select_mailbox(opt_in_platforms), params={"person": person_id}).first()
    if row is None:
        return None
    frequency, hour, quiet_days, was_asked, notified_at, refused_at, is_first, ref, *person_columns = row
    account = AccountRef.parse(ref) if ref else None
    person = as_person(*person_columns)
    locale = resolve_locale(person)
    if frequency:
        quiet = frozenset(map(int, quiet_days))
        schedule = NotificationSchedule(locale.zone, NotificationFrequency(frequency), hour or HOUR, quiet)
    else:  # The quiet days follow the weekend of the person's time zone.
        schedule = usual_rhythm(locale.zone)
    return NotificationSettings(
        person_id=person_id,
        name=person.name,
        reader=locale,
        account=account,
        rhythm=schedule,
        chosen=bool(frequency),
        invited=bool(was_asked),
        told_at=notified_at,
        refused_at=refused_at,
        is_first=bool(is_first),
        requires_opt_in=account is not None and account.platform in opt_in_platforms,
    )


# FOR NO KEY UPDATE, so that commands can still insert rows that refer to the person.
_LOCK_PERSON = (
    sa.select(PERSON.c.id).where(PERSON.c.id == sa.bindparam("person")).with_for_update(key_share=True)
)


def lock_mailbox(session: Session, person_id: int) -> NotificationSettings | None:
    """Return a person's settings, after waiting for any other instance that is planning for them."""
    if session.postgresql:
        session.scalar(_LOCK_PERSON, {"person": person_id})
    return find_settings(session, person_id)


REFUSES = sa.select(MAILBOX.c.person_id).where(
    MAILBOX.c.person_id == sa.bindparam("person", type_=sa.Integer), MAILBOX.c.refused_at.is_not(None)
)
"""The inbox query for a refused private message to the person."""


def is_refused(session: Session, person_id: int) -> bool:
    """Return whether a private message was refused since the person last changed their settings."""
    query = select(MailboxRow.refused_at).where(MailboxRow.person_id == person_id)
    return session.exec(query).first() is not None


def _has_refused(person_id: sa.ColumnElement[int]) -> sa.ColumnElement[bool]:
    return sa.exists().where(MAILBOX.c.person_id == person_id, MAILBOX.c.refused_at.is_not(None))


_theirs = MEMBERSHIP.alias("other")
UNREACHED = in_own_groups(_theirs, IS_COORDINATOR, is_sitting(_theirs), _has_refused(_theirs.c.person_id))
"""The inbox query for members who refuse messages, in the groups that the person coordinates."""


def members_not_reached(session: Session, group_id: int) -> list[tuple[int, str]]:
    """List the number and name of each member without a chat whose email address bounces."""
    query = sa.select(MEMBERSHIP.c.number, MEMBERSHIP.c.name).where(
        MEMBERSHIP.c.group_id == group_id, IS_CURRENT, ONLY_BY_MAIL, _has_refused(MEMBERSHIP.c.person_id)
    )
    return [(number, name) for number, name in session.exec(query).all()]


def count_refused_invitations(session: Session, group_id: int) -> int:
    """Count those of `list_bouncing_members` who were invited."""
    refused = WAS_ASKED, ONLY_BY_MAIL, _has_refused(MEMBERSHIP.c.person_id)
    query = sa.select(sa.func.count()).where(MEMBERSHIP.c.group_id == group_id, IS_CURRENT, *refused)
    return session.scalars(query).one()


_has_stopped_email = sa.exists().where(
    MAILBOX.c.person_id == MEMBERSHIP.c.person_id,
    MAILBOX.c.refused_at.is_not(None) | (MAILBOX.c.often == NotificationFrequency.CHANNEL.value),
)
_is_invited = MEMBERSHIP.c.invitation != ""
IS_UNREACHABLE: Final = (_is_invited | _has_stopped_email) & ONLY_BY_MAIL
"""Members without a chat who have not accepted their invitation, have turned emails off, or whose address bounces."""


def list_unreachable_names(session: Session, group_id: int, has_channel: bool) -> list[str]:
    """List the members who neither get email nor can see the group's cards."""
    is_unreachable = IS_UNREACHABLE if has_channel else IS_UNREACHABLE | ~HAS_ACCOUNT
    query = sa.select(MEMBERSHIP.c.name).where(
        MEMBERSHIP.c.group_id == group_id, is_sitting(MEMBERSHIP), IS_ACTIVE, is_unreachable
    )
    return list(session.scalars(query.order_by(MEMBERSHIP.c.number)))


def store_mailbox(session: Session, box: NotificationSettings) -> None:
    """Store a person's settings and delivery status."""
    # An upsert, because commands in different groups share no lock and may both write the first row.
    session.exec(upsert(session, MailboxRow), params=_to_columns(box))


def _to_columns(box: NotificationSettings) -> dict[str, object]:
    schedule = box.rhythm
    return {
        "person_id": box.person_id,
        "frequency": schedule.often if box.chosen else "",
        "hour": schedule.hour,
        "quiet_days": "".join(map(str, sorted(schedule.quiet))),
        "was_asked": box.invited,
        "notified_at": box.told_at,
        "refused_at": box.refused_at,
        "is_first_message": box.is_first,
    }


def write_though_invited(session: Session, person_id: int) -> None:
    """Start sending messages to an invited person, whom the group still sees as invited."""
    settings = find_settings(session, person_id)
    if settings is not None and settings.account is None:
        store_mailbox(session, replace(settings, chosen=True))


def invite(session: Session, person_id: int) -> NotificationSchedule | None:
    """Record that a person is asked to opt in, and return their schedule. None if they were asked or have chosen."""
    settings = find_settings(session, person_id)
    if settings is None or settings.chosen or settings.invited:
        return None
    store_mailbox(session, replace(settings, invited=True))
    return settings.rhythm


_PERSON_OF_PARTICIPANT = sa.select(MEMBERSHIP.c.person_id).where(
    MEMBERSHIP.c.group_id == sa.bindparam("group_id"),
    MEMBERSHIP.c.number == sa.bindparam("number"),
    IS_CURRENT | (MEMBERSHIP.c.arrival == JoinMethod.GUEST.value),
)


def person_of(session: Session, group_id: int, participant: int) -> int | None:
    """Return the person id of a current participant or a guest, or None if they have left."""
    return session.scalars(_PERSON_OF_PARTICIPANT, {"group_id": group_id, "number": participant}).first()


def list_person_ids(session: Session, group_id: int, participants: Iterable[int]) -> list[int]:
    """List the person ids of those participants who have not left."""
    persons = (person_of(session, group_id, number) for number in participants)
    return [person_id for person_id in persons if person_id is not None]


# Notified items


@frozen(kw_only=True)
class NotifiedItem:
    """Something that a person has been notified of. It is a snapshot, which the planner keeps while it writes."""

    thing: str
    kind: str
    """The `NotificationKind` of the latest notification."""
    message: str
    """The subject of the daily message that carried it."""
    place: int | None
    """Its position in that message. None once the message is no longer edited."""
    line: str = ""
    """The packed text that the message shows instead, once the person has dealt with it."""
    words: str
    """A hash of what they read. Empty if somebody has asked for it to be repeated."""
    deadline: datetime | None
    told_at: datetime
    is_delivered: bool
    """False if the person could not be reached, or the message failed."""

    @property
    def is_repeat_requested(self) -> bool:
        """Whether it is to be announced again."""
        return not self.words


_ITEM_FIELDS: Final = tuple(field.name for field in fields(NotifiedItem))
_ITEMS = select(ToldRow).execution_options(populate_existing=True)  # `save_notified` bypasses loaded rows.


def _list_items(session: Session, query: SelectOfScalar[ToldRow], **params: object) -> list[NotifiedItem]:
    rows = session.exec(query, params=params)
    return [NotifiedItem(**{name: getattr(row, name) for name in _ITEM_FIELDS}) for row in rows]


_ITEMS_OF_PERSON = _ITEMS.where(ToldRow.person_id == sa.bindparam("person_id"))


def list_notified(session: Session, person_id: int) -> list[NotifiedItem]:
    """List everything that a person may still remember."""
    return _list_items(session, _ITEMS_OF_PERSON, person_id=person_id)


_DISPLAYED = _ITEMS_OF_PERSON.where(col(ToldRow.place).is_not(None)).order_by(col(ToldRow.place))


def list_displayed(session: Session, person_id: int) -> list[NotifiedItem]:
    """List the items of a person's daily messages that are still queued or edited, in their order."""
    return _list_items(session, _DISPLAYED, person_id=person_id)


def told_since(session: Session, group_id: int, thing: str, since: datetime) -> list[int]:
    """List the ids of a group's people who were notified of something at or after a given time."""
    was_notified = (
        (TOLD.c.person_id == MEMBERSHIP.c.person_id) & (TOLD.c.thing == thing) & (TOLD.c.told_at >= since)
    )
    query = (
        sa.select(MEMBERSHIP.c.person_id).join(TOLD, was_notified).where(MEMBERSHIP.c.group_id == group_id)
    )
    return list(session.scalars(query))


def save_notified(session: Session, person_id: int, item: NotifiedItem) -> None:
    """Remember a notification, in place of any earlier one about the same thing."""
    columns = {name: getattr(item, name) for name in _ITEM_FIELDS}
    session.exec(upsert(session, ToldRow), params={"person_id": person_id, **columns})


# Each daily message runs these statements, so they are built once.
_MARK_NOTIFIED = sa.update(MAILBOX).where(MAILBOX.c.person_id == sa.bindparam("person"))
_IS_OWN_ITEM = TOLD.c.person_id == sa.bindparam("person")
_DELETE_EXPIRED_ITEMS = sa.delete(TOLD).where(_IS_OWN_ITEM, TOLD.c.told_at < sa.bindparam("before"))
_HAS_CARD = sa.exists().where(outbox.OUTBOX.c.subject == TOLD.c.message)
_CLOSE_ITEMS = (
    sa.update(TOLD)
    .where(_IS_OWN_ITEM, TOLD.c.place.is_not(None), ~_HAS_CARD)
    .values(position=None, replacement="")
)


def start_daily_message(session: Session, box: NotificationSettings, now: datetime) -> None:
    """Record that a daily message is queued, and stop editing earlier ones. Those that are still queued remain so."""
    person = {"person": box.person_id}
    if box.told_at is None:  # Otherwise the row exists.
        session.exec(insert_or_ignore(session, MailboxRow, on=("person_id",)), params=_to_columns(box))
    # Only these two columns are overwritten, because the person may be saving their settings at the same time.
    session.exec(
        _MARK_NOTIFIED, params={**person, "notified_at": now, "is_first_message": box.told_at is None}
    )
    session.write_deferred()
    outbox.drop_settled_cards(session, DAILY, box.address)
    session.exec(_DELETE_EXPIRED_ITEMS, params={**person, "before": now - REMEMBERED})
    session.exec(_CLOSE_ITEMS, params=person)


def _update_item(person_id: int, thing: str) -> sa.Update:
    return update(ToldRow).where(col(ToldRow.person_id) == person_id, col(ToldRow.thing) == thing)


def request_repeat(session: Session, person_id: int, thing: str, now: datetime) -> None:
    """Make the planner announce something, even if the person has heard of it or it is not normally announced."""
    was_notified = session.exec(
        _update_item(person_id, thing).values(text_hash="", is_delivered=True)
    ).rowcount
    if not was_notified and find_settings(session, person_id) is not None:
        item = NotifiedItem(
            thing=thing,
            kind="",
            message="",
            place=None,
            words="",
            deadline=None,
            told_at=now,
            is_delivered=True,
        )
        save_notified(session, person_id, item)


def mark_undelivered(session: Session, person: int, key: str, failed_message: str) -> None:
    """Record that an item did not arrive, so that it is planned again once the person can be reached."""
    item = _update_item(person, key).where(col(ToldRow.message) == failed_message)
    session.exec(item.values(is_delivered=False))


def set_line(session: Session, person: int, key: str, line: str) -> None:
    """Show a packed text in place of an item that has been dealt with."""
    session.exec(_update_item(person, key).values(replacement=line))
