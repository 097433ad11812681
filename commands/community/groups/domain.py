"""Values and rules of a group's settings, stakeholder groups, page address, channels, holidays and checklist."""

import re
import unicodedata
from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Block, Button
from bot.dates.series import Breaks
from bot.domain.members import GroupProfile
from bot.frozen import frozen
from bot.i18n import Code, LazyText, Plural, Text, verbatim_text
from bot.i18n.input_words import make_keyword_set
from storage.groups.tables import StakeholderGroup

_NONE_KEYWORDS: Final = make_keyword_set("none no")
"""Input that means an empty list."""


@frozen
class PlannedStakeholder:
    """A stakeholder group as it will be after a change."""

    existing_stakeholder: StakeholderGroup | None
    """The stored stakeholder group, or None if it is new."""
    name: str


@frozen
class StakeholderChangePlan:
    """The changes that a new list of stakeholder groups implies, and any validation errors."""

    resulting_stakeholders: tuple[PlannedStakeholder, ...]
    """The stakeholder groups after the change, in order."""
    removed_stakeholders: tuple[StakeholderGroup, ...]
    errors: tuple[LazyText, ...]


def plan_stakeholder_changes(
    current: Sequence[StakeholderGroup],
    member_counts: Mapping[int | None, int],
    wanted: Sequence[str],
    normalize: Callable[[str], str],
    max_length: int,
) -> StakeholderChangePlan:
    """Compare a new list of stakeholder groups with the current one.

    Removing a stakeholder group that has members is an error, so that nobody loses their membership.

    Args:
        current: The stored stakeholder groups, including closed ones.
        member_counts: The number of members, by the id of each stakeholder group that has any.
        wanted: The new names in order. An item "old > new" renames a stakeholder group.
        normalize: Makes names comparable.
        max_length: The longest allowed name, in characters.
    """
    if len(wanted) == 1 and normalize(wanted[0]) in _NONE_KEYWORDS:
        wanted = ()
    by_name = {stakeholder.normalized_name: stakeholder for stakeholder in current}
    planned: dict[str, PlannedStakeholder] = {}
    errors: list[LazyText] = []
    for item in wanted:
        before, arrow, after = (part.strip() for part in item.partition(">"))
        name = after if arrow else before
        existing = by_name.get(normalize(before))
        usable_name = name if normalize(name) else ""
        if error := _validate_item(item, usable_name, existing, by_name.get(normalize(name)), max_length):
            errors.append(error)
        elif normalize(name) in planned:
            errors.append(Text("“{name}” appears twice in the list.", name=name))
        else:
            planned[normalize(name)] = PlannedStakeholder(existing, name)
    kept_ids = {
        stakeholder.existing_stakeholder.id for stakeholder in planned.values() if stakeholder.existing_stakeholder
    }
    removed = tuple(
        stakeholder for stakeholder in current if not stakeholder.is_closed and stakeholder.id not in kept_ids
    )
    if not errors:
        occupied = (stakeholder for stakeholder in removed if stakeholder.id in member_counts)
        errors += (_format_has_members_error(stakeholder, member_counts[stakeholder.id]) for stakeholder in occupied)
    return StakeholderChangePlan(tuple(planned.values()), removed, tuple(errors))


def _validate_item(
    item: str,
    name: str,
    existing: StakeholderGroup | None,
    same_name: StakeholderGroup | None,
    max_length: int,
) -> Text | None:
    """Return the error for an item of the list, or None if it is valid.

    The item gives `name` to `existing`, or to a new stakeholder group. `same_name` currently has that name.
    """
    if not name or ">" in name:
        example = Code(Text("old name > new name"))
        return Text(
            "“{item}” is not a valid name. To rename a stakeholder group, use {example}.",
            item=item,
            example=example,
        )
    if len(name) > max_length:
        return Text("“{name}” is too long. The limit is {maximum} characters.", name=name, maximum=max_length)
    if ">" in item and existing is None:
        return Text("There is no stakeholder group called “{name}” to rename.", name=item.partition(">")[0].strip())
    if same_name is not None and same_name is not existing:
        return Text("A stakeholder group called “{name}” already exists.", name=same_name.name)
    return None


def _format_has_members_error(stakeholder: StakeholderGroup, member_count: int) -> LazyText:
    return Plural(
        "“{name}” cannot be removed because it still has {n} member. Keep it in the list, or rename it with {rename}.",
        "“{name}” cannot be removed because it still has {n} members. Keep it in the list, or rename it with {rename}.",
        n=member_count,
        name=stakeholder.name,
        rename=Code(Text("{old} > new name", old=stakeholder.name)),
    )


_RESERVED_SLUGS = frozenset(
    (
        "account",
        "api",
        "language",
        "openapi",
        "in",
        "inbox",
        "do",
        "ask",
        "said",
        "start",
        "healthz",
        "readyz",
        "metrics",
        "slack",
        "discord",
        "play",
        "static",
        "help",
        "robots",
        "icon",
        "convenor",
    )
)
_SLUG_PATTERN = r"[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])"


def make_page_slug(name: str) -> str:
    """Derive a URL slug from a group's name, such as "harmattan-wg" from "Harmattan WG"."""
    decomposed = unicodedata.normalize("NFKD", name.casefold())
    letters = "".join(
        letter if letter.isascii() and letter.isalnum() else " "
        for letter in decomposed
        if letter.isprintable() and not unicodedata.combining(letter)
    )
    return "-".join(letters.split())[:40].strip("-")


def is_valid_page_slug(text: str) -> bool:
    """Return whether a text is a well-formed slug for a group's page and is not a reserved URL path."""
    return re.fullmatch(_SLUG_PATTERN, text) is not None and text not in _RESERVED_SLUGS


def can_remove_channel(group: GroupProfile, channel: ChannelRef, channel_count: int) -> bool:
    """Return whether a group can do without one of its channels. Its page can take the place of a mailing list."""
    return channel_count > 1 or (channel.is_mailing_list and bool(group.slug))


@frozen
class GroupChannel:
    """A channel of a group, as it is shown in lists and menus."""

    channel_ref: ChannelRef
    name: str
    """The channel's name on its platform when it was added. It may be empty."""
    button_key: str
    """The identifier used in buttons, because an address may be too long for a payload."""

    @property
    def label(self) -> Text:
        """The display name, such as "#wsis (Slack)", or the address of a mailing list."""
        if self.channel_ref.is_mailing_list:
            return verbatim_text(self.channel_ref.channel)
        name = verbatim_text(f"#{self.name}") if self.name else Text("{channel}", channel=self.channel_ref)
        if self.channel_ref.platform == "console":  # The demo's chat is no product that a reader would know.
            return name
        return Text("{channel} ({platform})", channel=name, platform=self.channel_ref.platform.capitalize())


@frozen
class SettingsChange:
    """The difference between a group's settings and the requested ones. A part that is None stays as it is."""

    values: Mapping[str, tuple[str, str]]
    """The new and the old value of each simple setting that changes, by the name of its parameter."""
    stakeholder_plan: StakeholderChangePlan | None
    page: tuple[str, datetime | None] | None
    """The page's address, and the time from which it is public, if it is."""
    effects: Sequence[LazyText] = ()
    """What a new time zone has moved, and what it has not."""

    @property
    def has_only_values(self) -> bool:
        """Whether nothing but simple settings changes."""
        return self.stakeholder_plan is None and self.page is None


@frozen
class HolidayUpdate:
    """What follows from a change of holidays."""

    remaining: Breaks
    """All holidays that are not over."""
    effects: tuple[LazyText, ...]
    delivery: tuple[Block, ...]
    """The warning about members without a chat who will not be told."""


@frozen
class ChecklistItem:
    """One task, with the button that begins it."""

    title: LazyText
    description: LazyText
    button: Button
    is_done: bool


@frozen
class Checklist:
    """The tasks of a new group. The first unfinished one has the primary button."""

    introduction: LazyText
    items: tuple[ChecklistItem, ...]

    @property
    def progress_label(self) -> Text:
        """The number of finished tasks: "1 of 4 done"."""
        return Text("{done} of {total} done", done=sum(item.is_done for item in self.items), total=len(self.items))
