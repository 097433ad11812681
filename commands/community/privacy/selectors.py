"""Finding members whose data a coordinator may erase."""

from __future__ import annotations

import re

from bot.domain.members import JoinMethod
from bot.errors import not_found_error, permission_denied_error
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from storage.account import delegations
from storage.db.normalize import normalize_name
from storage.members import memberships, people
from storage.members.memberships import Member


def get_member_without_account(ctx: Context, text: str, *, is_key: bool) -> Member:
    """Return a current or former member, by name or `#number`, who cannot sign in to erase their own data.

    Raises:
        CommandError: No member or several match, or the member has an account of their own.
    """
    tx = ctx.tx
    group_id = ctx.group.id
    if number := re.fullmatch("#([0-9]{1,9})", text):
        numbers = {ParticipantNumber(int(number[1]))}
    else:
        numbers = {
            member.participant_number
            for member in memberships.list_by_name(tx, group_id, normalize_name(text.removeprefix("@")))
        }
    member = memberships.find_latest_by_number(tx, group_id, numbers.pop()) if len(numbers) == 1 else None
    if member is None or member.join_method == JoinMethod.GUEST or not people.get_person_name(tx, member.person_id):
        raise not_found_error(
            Text(
                "“{input}” does not match exactly one member. Enter their full name or participant number, such as #7.",
                input=text,
            )
        )
    if delegations.list_undelegated_accounts(tx, member.person_id):
        raise permission_denied_error(
            Text("{name} has their own account, so only they can erase their data.", name=member.name)
        )
    return member
