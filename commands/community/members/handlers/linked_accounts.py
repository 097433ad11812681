"""Linking and unlinking the accounts of one person.

Participants keep their identities and numbers in every group, so linking is not written to any audit log.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from functools import partial

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Paragraph
from bot.contracts.auth import LINK_CODE_LIFETIME_MINUTES, SIGN_IN_LINK_MESSAGE_KIND, AuthLevel
from bot.contracts.interactions import Reply
from bot.domain.members import GroupStatus
from bot.errors import CommandError, ErrorCode, not_found_error, permission_denied_error
from bot.framework.calls import button_for, by_number
from bot.framework.params import PersonRef
from bot.framework.permissions import require_auth_level
from bot.framework.router import CommandRouter
from bot.i18n import Code, Text, join_and
from bot.ids import PersonId
from bot.ports.store import Draft
from bot.ports.web import WebServices
from commands.common.context import Context
from commands.common.offices import office_guards
from commands.community.members.commands import LinkAccount, ReinviteMember, UnlinkAccount
from commands.community.members.domain import (
    ACCOUNT_LINK_LOCKOUT_PERIOD,
    MAX_FAILED_LINK_ATTEMPTS,
    count_failed_link_attempts,
    hash_link_code,
    make_link_code,
)
from commands.community.members.handlers import changes, reinvite
from commands.community.members.notifications import ACCOUNT_LINKED_MESSAGE
from commands.community.members.selectors import find_latest_membership, make_unknown_account_error
from commands.community.members.views import accounts as views
from storage.account import delegations, delivery_log, erased_accounts, linking, notifications
from storage.account.linking import LinkCode
from storage.audit_kinds import MemberAudit
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.rotation import rotations
from storage.services import merging, personal_data
from storage.services.merging import DuplicateMembership

router = CommandRouter()


@router.command()
def link_account(ctx: Context, command: LinkAccount) -> Reply:
    """Issue or redeem a link code, redirect private messages, or get another member a sign-in link."""
    if command.who is not None and not command.code:
        return _issue_member_link(ctx, command.who)
    # A linked account outlasts "Sign out everywhere", so the holder of a forwarded email must not add one.
    require_auth_level(ctx, AuthLevel.VERIFIED)
    if command.code:
        return _redeem_code(ctx, command)
    return _redirect_messages(ctx) if command.messages else _issue_code(ctx)


def _issue_code(ctx: Context) -> Reply:
    person_id = ctx.tx.get_or_create_person(ctx.account, ctx.person.name, ctx.now)
    code = _create_code(ctx, person_id, ctx.account)
    accounts = linking.list_accounts(ctx.tx, person_id)
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        return views.render_link_code_page(code)
    return views.render_link_code(code, accounts, ctx.web_links.make_sign_in_url() if ctx.web_links else "")


def _create_code(ctx: Context, person_id: PersonId, account: AccountRef) -> str:
    code = make_link_code(ctx.generate_key())
    linking.save_code(
        ctx.tx,
        person_id,
        hash_link_code(code),
        account,
        ctx.now + timedelta(minutes=LINK_CODE_LIFETIME_MINUTES),
    )
    return code


def _issue_member_link(ctx: Context, person_ref: PersonRef) -> Reply:
    """Get a member a sign-in link. The coordinator sees it only if the member has no account of their own."""
    tx = ctx.tx
    group = ctx.group_or_none
    if group is None or not ctx.is_coordinator:
        raise permission_denied_error(Text("Only a coordinator can create a sign-in link for someone else."))
    if ctx.web_links is None:
        raise CommandError(Text("This Convenor server has no public URL yet. Ask its administrator to set one."))
    member = find_latest_membership(ctx, person_ref)
    if member is None or member.ended_at is not None:
        raise not_found_error(Text("{name} is not a member of {group}.", name=person_ref.name, group=group.name))
    if member.invitation_status:
        return reinvite.reinvite_member(ctx, ReinviteMember(who=person_ref))
    merging.lock_people(tx, member.person_id)
    if own_accounts := delegations.list_undelegated_accounts(tx, member.person_id):
        return _email_link(ctx, ctx.web_links, member, own_accounts)
    if len(groups.list_joined_groups(tx, member.person_id)) > 1:
        text = Text(
            "You cannot create a sign-in link for {name}, because it would also give access to their"
            " other groups. Add their email address instead.",
            name=member.name,
        )
        raise CommandError(
            text,
            buttons=(
                button_for(
                    Text("Add email address"),
                    partial(ReinviteMember, who=by_number(member.participant_number)),
                    member.group_id,
                    open_form=True,
                ),
            ),
        )
    # With the link, the caller could act in their name.
    office_guards.require_can_reassign_membership(ctx, member)
    delegations.revoke_delegations(tx, member.person_id, ctx.now)
    account = people.add_account(tx, member.person_id, AccountRef.from_email_account_key(ctx.generate_key()))
    delegations.add_delegation(tx, account)
    changes.log_member_event(ctx, MemberAudit.LINK_ISSUED, member.participant_number)
    return views.render_member_sign_in_link(
        member.name, ctx.web_links.make_sign_in_url(account), _create_code(ctx, member.person_id, account)
    )


def _email_link(ctx: Context, web: WebServices, member: Member, accounts: Sequence[AccountRef]) -> Reply:
    """Send a sign-in link to the member's own address, at most once a day."""
    tx = ctx.tx
    if chats := [account.platform.capitalize() for account in accounts if not account.is_email_account]:
        raise CommandError(
            Text("{name} uses {chat} and can request a sign-in link there.", name=member.name, chat=chats[0])
        )
    account = next((account for account in accounts if web.read_email_address(tx, account)), None)
    if account is None or not web.can_send_email:
        raise CommandError(
            Text(
                "A sign-in link for {name} can only be sent to their own email address, and this Convenor"
                " server cannot email them. Contact the server administrator.",
                name=member.name,
            )
        )
    marker = f"{SIGN_IN_LINK_MESSAGE_KIND} {account}"
    if tx.find_draft(marker, account, ctx.now) is not None:
        raise CommandError(
            Text(
                "A sign-in link has already been sent to {name} today. They can request another at {address}",
                name=member.name,
                address=web.make_sign_in_url(),
            )
        )
    tx.save_draft(marker, Draft(account, LinkAccount.path, {}), ctx.now)
    outbox.enqueue_message(tx, SIGN_IN_LINK_MESSAGE_KIND, "", ChannelRef.for_private_conversation(account), ctx.now)
    return Reply.from_text(
        Text("A sign-in link is being emailed to {name}. No one else will receive it.", name=member.name)
    )


def _redirect_messages(ctx: Context) -> Reply:
    tx = ctx.tx
    account = ctx.account
    person_id = tx.get_or_create_person(account, ctx.person.name, ctx.now)
    linking.set_preferred_account(tx, person_id, account)
    notifications.opt_in(tx, account)
    linking.redirect_pending_messages(tx, person_id, account, ctx.now)
    for other in linking.list_accounts(tx, person_id):
        delivery_log.readdress_queued_notifications(
            tx,
            ChannelRef.for_private_conversation(other),
            ChannelRef.for_private_conversation(account),
        )
    delivery_log.schedule_notification_planning(tx, person_id, ctx.now)
    return Reply.from_text(
        Text("Direct messages will now be sent to {account}.", account=views.format_account_monospace(account))
    )


# Redeeming a code


def _redeem_code(ctx: Context, command: LinkAccount) -> Reply:
    tx = ctx.tx
    account = ctx.account
    failed_attempts = count_failed_link_attempts(linking.find_failed_attempts(tx, account), ctx.now)
    if failed_attempts >= MAX_FAILED_LINK_ATTEMPTS:
        raise CommandError(
            Text(
                "You have entered {n} incorrect codes in a row. Wait {minutes} minutes, then run {link} from"
                " your other account to get a new code.",
                n=failed_attempts,
                minutes=ACCOUNT_LINK_LOCKOUT_PERIOD // timedelta(minutes=1),
                link=Code(f"/{LinkAccount.path}"),
            )
        )
    link_code, caller_id = _lock_people(ctx, hash_link_code(command.code))
    if link_code is None:
        linking.set_failed_attempts(tx, account, failed_attempts + 1, ctx.now)
        # The message is the same for unknown, expired and used codes, so that it does not reveal which codes
        # exist.
        text = Text(
            "This code is invalid or has expired. To get a new one, run {link} from your other account.",
            link=Code(f"/{LinkAccount.path}"),
        )
        return replace(Reply.from_text(text), error_code=ErrorCode.NOT_FOUND)
    is_delegated = delegations.is_delegated(tx, link_code.account)
    if is_delegated and (caller_id is not None or not account.is_email_account):
        text = Text(
            "This is a sign-in code from a coordinator, so it cannot be used to link accounts. Use it to"
            " sign in at {address}",
            address=ctx.web_links.make_sign_in_url() if ctx.web_links else "",
        )
        raise permission_denied_error(text)
    duplicates = _check_can_merge(ctx, link_code.person_id, caller_id)
    name = ctx.request.platform_info.name or ctx.person.name or account.user
    if not command.confirm_:
        code_owner = (
            link_code.account,
            people.get_person_name(tx, link_code.person_id),
            _list_group_names(ctx, link_code.person_id),
        )
        return views.render_link_accounts_prompt(
            code_owner, (account, name, _list_group_names(ctx, caller_id) if caller_id else []), command.code
        )
    previous_name = name if caller_id is None else people.get_person_name(tx, caller_id)
    for duplicate in duplicates:
        memberships.end_membership(tx, duplicate.membership_id, ctx.now)
    merging.link_account(tx, link_code.person_id, link_code.account, caller_id, account, previous_name, ctx.now)
    rotations.schedule_replanning_for_person(tx, link_code.person_id, ctx.now)
    if is_delegated:
        delegations.add_delegation(tx, account)
    delivery_log.schedule_notification_planning(tx, link_code.person_id, ctx.now)
    linking.reset_failed_attempts(tx, account)
    accounts = linking.list_accounts(tx, link_code.person_id)
    # A thief may have redirected private messages, so the original account is notified too.
    original = [candidate for candidate in accounts if linking.find_linked_account(tx, candidate) is None]
    for recipient in dict.fromkeys((link_code.account, *original)):
        outbox.enqueue_message(
            tx,
            ACCOUNT_LINKED_MESSAGE,
            str(account),
            ChannelRef.for_private_conversation(recipient),
            ctx.now,
        )
    return views.render_link_success(account, link_code.account, accounts[0])


def _lock_people(ctx: Context, code_hash: str) -> tuple[LinkCode | None, PersonId | None]:
    """Lock the code's owner and the caller, and return the valid code, if any, and the caller's person id, if any."""
    tx = ctx.tx
    link_code = linking.find_code(tx, code_hash, ctx.now)
    if link_code is not None:
        merging.lock_people(tx, link_code.person_id, people.find_person_id(tx, ctx.account))
        # Two people may have used one code, or each other's, at the same moment.
        link_code = linking.find_code(tx, code_hash, ctx.now)
    return link_code, people.find_person_id(tx, ctx.account)


def _check_can_merge(ctx: Context, owner_id: PersonId, caller_id: PersonId | None) -> list[DuplicateMembership]:
    """Check that two people can be merged, and return their duplicate memberships in closed groups.

    Nobody can leave a closed group, so those memberships are ended without asking.

    Raises:
        CommandError: The result would have two memberships in a group or two ballots in a poll, or the
            caller's account is already linked.
    """
    if caller_id is None:
        return []
    if caller_id == owner_id:
        raise CommandError(
            Text(
                "This code was issued to the account that you are using now. Enter it from the other"
                " account that you want to link."
            )
        )
    if len(linking.list_accounts(ctx.tx, caller_id)) > 1:
        raise CommandError(
            Text(
                "This account already has a linked account. To add another, use {link} here to get a"
                " code, then enter the code from the new account.",
                link=Code(f"/{LinkAccount.path}"),
            )
        )
    duplicates = merging.list_duplicate_memberships(ctx.tx, owner_id, caller_id)
    if open_groups := [
        duplicate.group_name for duplicate in duplicates if duplicate.group_status is not GroupStatus.CLOSED
    ]:
        raise CommandError(
            Text(
                "These accounts cannot be linked, because both are members of {groups}. First remove one"
                " of the memberships with {leave}",
                groups=join_and(*open_groups),
                leave=Code("/member leave"),
            )
        )
    if polls := merging.list_polls_with_both_on_roll(ctx.tx, owner_id, caller_id):
        poll_labels = (Text("{poll} ({group})", poll=Code(short_id), group=group) for short_id, group in polls)
        text = Text(
            "These accounts cannot be linked yet, because each has its own vote in {polls}. Try again"
            " after voting has closed.",
            polls=join_and(*poll_labels),
        )
        raise CommandError(text)
    return duplicates


def _list_group_names(ctx: Context, person_id: PersonId) -> list[str]:
    return [group.group_name for group in groups.list_joined_groups(ctx.tx, person_id)]


# Unlinking


@router.command()
def unlink_account(ctx: Context, command: UnlinkAccount) -> Reply:
    """Separate an account from the caller, together with the memberships that it brought.

    If they stayed behind, somebody with a stolen code could keep a membership.
    """
    tx = ctx.tx
    account = command.account.account
    person_id = ctx.person.id
    assert person_id is not None
    merging.lock_people(tx, person_id)
    # Both accounts may unlink at the same moment.
    if people.find_person_id(tx, account) != person_id:
        raise make_unknown_account_error(ctx, views.format_account(account))
    new_person_id = merging.unlink_account(tx, person_id, command.account, ctx.now)
    delivery_log.schedule_bulk_notification_planning(tx, (person_id, new_person_id), ctx.now)
    rotations.schedule_replanning_for_person(tx, person_id, ctx.now)
    group_ids = {part.group_id for part in personal_data.list_participations(tx, person_id)}
    latest = {group_id: memberships.find_latest_for_person(tx, group_id, person_id) for group_id in group_ids}
    removed = [group_id for group_id, member in latest.items() if member is not None and member.is_removed]
    if removed:
        erased_accounts.add_erased_accounts(tx, [account], removed, ctx.generate_key(), erased=False)
    confirmation = Paragraph(Text("{account} has been unlinked.", account=views.format_account_monospace(account)))
    if not (moved_groups := _list_group_names(ctx, new_person_id)):
        return Reply((confirmation,))
    return Reply(
        (
            confirmation,
            Paragraph(Text("The unlinked account remains a member of {groups}.", groups=join_and(*moved_groups))),
        )
    )
