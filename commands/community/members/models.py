"""Values that describe memberships before they are saved."""

from __future__ import annotations

from datetime import datetime

from bot.blocks import Button
from bot.domain.members import Role
from bot.framework.params import PersonRef
from bot.frozen import frozen
from bot.i18n import LazyText
from bot.parse.member_lists import ListedPerson
from storage.disclosures import Disclosure
from storage.groups.tables import StakeholderGroup
from storage.members.memberships import Member


@frozen
class PlannedMembership:
    """The stakeholder group, role and other details that a new or updated membership should have."""

    stakeholder: StakeholderGroup | None
    role: Role
    region: str = ""
    affiliation: str = ""
    can_vote: bool = True
    platform_role_id: str | None = None
    """The platform role or user group on which the membership depends, or "" if there is none."""
    term_ends_at: datetime | None = None
    """The last day of the term of office, or None if the term has no end."""


@frozen
class ImportEntry:
    """A person from a pasted list, with the membership that the list gives them."""

    person: PersonRef
    """A stranger has neither an account nor a person id."""
    planned_membership: PlannedMembership
    """The membership that the list gives them."""
    existing_member: Member | None
    """Their current or most recent membership, or None if they never had one."""
    listed: ListedPerson
    """What the list says about them."""

    @property
    def email_address(self) -> str:
        """The address that the list gives, or ""."""
        return self.listed.email

    @property
    def is_name_only(self) -> bool:
        """Whether the entry has neither an email address nor a chat account."""
        return not self.email_address and self.person.account is None


@frozen
class ProfileDisclosures:
    """The disclosures on a member's profile that one viewer may read."""

    statement: str = ""
    asks_statement: bool = False
    """Whether a missing statement is shown as "Not stated"."""
    capacity: LazyText | None = None
    """None if the group does not ask."""
    contacts: tuple[Disclosure, ...] = ()
    """Newest first."""
    buttons: tuple[Button, ...] = ()
    """On the viewer's own profile, the questions besides the statement of interest."""
