"""Guests: outsiders who take part through a public page. They have a participant number but no permissions."""

from bot.domain.members import JoinMethod
from bot.errors import permission_denied_error
from bot.i18n import Text
from bot.ids import ParticipantNumber
from bot.rendering.phrases import prevent_url_autolinking
from commands.common.context import Context
from storage.account import erased_accounts, linking
from storage.members import display_names, membership_changes, memberships


def disable_links_if_guest(ctx: Context, text: str) -> str:
    """Return a text with its links disabled, unless the caller is a member."""
    return text if ctx.membership_or_none is not None else prevent_url_autolinking(text)


def find_caller_participant_number(ctx: Context) -> ParticipantNumber | None:
    """Return the caller's participant number, even if they have left the group.

    It is None for someone who never took part or was removed.
    """
    if ctx.membership_or_none is not None:
        return ctx.membership_or_none.participant_number
    if ctx.person.id is None:
        return None
    membership = memberships.find_latest_for_person(ctx.tx, ctx.group.id, ctx.person.id)
    return None if membership is None or membership.is_removed else membership.participant_number


def require_caller_not_removed(ctx: Context) -> None:
    """Check that the caller was not removed from the group. Anyone else who can read a call may take part.

    Raises:
        CommandError: The caller was removed, even if they have since erased their data.
    """
    person_id = ctx.person.id
    tx = ctx.tx
    group = ctx.group
    membership = None if person_id is None else memberships.find_latest_for_person(tx, group.id, person_id)
    accounts = [] if person_id is None else linking.list_accounts(tx, person_id)
    if (membership is not None and membership.is_removed) or erased_accounts.was_erased_after_removal(
        tx, accounts or [ctx.account], group.id
    ):
        raise permission_denied_error(
            Text("You cannot comment because a coordinator has removed you from {group}.", group=group.name)
        )


def get_or_create_participant_number(ctx: Context) -> ParticipantNumber:
    """Return the caller's participant number, adding them as a guest if they have none.

    A guest who has proved their email address gets the name that they give.
    """
    tx = ctx.tx
    platform_info = ctx.request.platform_info
    if ctx.membership_or_none is not None:
        return ctx.membership.participant_number
    name = prevent_url_autolinking(platform_info.name or ctx.person.name or ctx.account.user)
    person_id = tx.get_or_create_person(ctx.account, prevent_url_autolinking(ctx.person.name) or name, ctx.now)
    membership = memberships.find_latest_for_person(tx, ctx.group.id, person_id)
    if membership is None or membership.is_removed:
        return membership_changes.add_guest(tx, ctx.group.id, person_id, name, ctx.now)
    if platform_info.email and platform_info.name and membership.join_method == JoinMethod.GUEST:
        display_names.set_name(tx, membership.group_id, person_id, membership.participant_number, name)
    return membership.participant_number
