"""The read models of a person's inbox and account."""

from pydantic import AwareDatetime

from bot.domain.notifications import NotificationFrequency
from bot.domain.schemas import Action, Schema, SinglePage
from commands.community.account.commands import Weekday


class InboxItem(Schema):
    """Something that needs the caller's attention."""

    title: str
    details: list[str]
    lead: str | None = None
    """The request with which the details begin, such as "Vote by Fri 15 Jan, 19:00"."""
    subject_id: str | None
    """The short id of what it concerns, such as "P-1"."""
    topic_id: str | None
    """The short id of its topic: the poll's for an objection or a comment, and otherwise `subject_id`."""
    earlier_ids: list[str]
    """For a repeating action item, the earlier dates for which it stands too."""
    group_address: str | None
    due_at: AwareDatetime | None
    is_overdue: bool
    is_problem: bool
    is_informational: bool
    """Whether it is only news, and asks nothing of the caller."""
    view: Action | None
    """The command that shows its subject, if that has no id."""
    actions: list[Action]


class Inbox(SinglePage[InboxItem]):
    """The items that need the caller's attention, most urgent first."""

    @property
    def requests(self) -> list[InboxItem]:
        """The items that ask something of the caller."""
        return [item for item in self.items if not item.is_informational]

    @property
    def news(self) -> list[InboxItem]:
        """The items that only inform."""
        return [item for item in self.items if item.is_informational]

    def find_next_item(self, current_id: str) -> InboxItem | None:
        """Return the most urgent item that asks for something, apart from those about the subject `current_id`."""
        return next((item for item in self.requests if item.subject_id != current_id), None)


class JoinedGroup(Schema):
    """An open group that the caller belongs to, or has asked to join."""

    address: str
    name: str
    is_active: bool
    notice: str | None
    """Why the membership is not active."""
    open_poll_count: int | None
    """Null, like the other counts, unless the membership is active."""
    open_action_item_count: int | None
    missed_poll_count: int | None
    """The open polls that began before the caller joined."""


class PersonalInbox(Inbox):
    """The caller's inbox across all their groups."""

    groups: list[JoinedGroup]
    actions: list[Action]
    """What the caller may create in at least one of them."""


class NotificationSettings(Schema):
    """When the caller is notified."""

    frequency: NotificationFrequency
    hour: int
    """In their time zone."""
    schedule_label: str
    quiet_days: list[Weekday]
    quiet_days_label: str | None
    state_labels: list[str]
    """Whether and how they are notified. There is one for each group if that differs between them."""
    recent_deliveries: list[str]
    """What became of their latest notifications."""


class GroupProfile(Schema):
    """How one of the caller's groups lists them."""

    group_name: str
    name: str
    organisation: str | None
    actions: list[Action]


class Account(Schema):
    """The caller's profile and settings."""

    name: str
    language: str
    timezone: str
    timezone_label: str
    email_address: str | None
    can_change_email_address: bool
    platforms: list[str]
    """The platforms of their linked accounts."""
    profiles: list[GroupProfile]
    notifications: NotificationSettings
    actions: dict[str, list[Action]]
    """What they may do, by the section of the account page."""
