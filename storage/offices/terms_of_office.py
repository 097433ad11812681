"""Queries for terms of office. A term is one date on a membership."""

from sqlalchemy.orm import aliased
from sqlmodel import col

from storage.groups.tables import (
    IS_COORDINATOR_CONDITION,
    Membership,
    current_membership_condition,
    select_rows_in_person_groups,
)

_HOLDER = aliased(Membership, name="holder")
TERM_OF_OFFICE_INBOX_QUERY = select_rows_in_person_groups(
    _HOLDER, IS_COORDINATOR_CONDITION, current_membership_condition(_HOLDER), col(_HOLDER.term_ends_at).is_not(None)
)
"""The inbox query for terms in the groups that the person coordinates."""
