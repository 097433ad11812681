"""Linking and unlinking the accounts of one person.

Participants keep their identities and numbers in every group, so linking is not written to any audit log.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from bot.addresses import AccountRef, ChannelRef
from bot.blocks import Button, Paragraph
from bot.errors import CommandError, ErrorCode, not_found, permission_denied
from bot.framework.buttons import SIGN_IN_LINK
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.framework.permissions import require_auth
from bot.i18n import Code, Text, join_and
from bot.models.auth import AuthLevel
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.ports import Draft, WebLinks
from commands.general.members.commands import Invite, Link, Unlink
from commands.general.members.handlers import changes, pending_invitations
from commands.general.members.lookup import seat_before, unknown_account_error
from commands.general.members.notifications import USED
from commands.general.members.rules import CODE_LIFE, MOST_WRONG, code_of, hash_of, wrong_so_far
from commands.general.members.views import accounts as views
from storage.account import delegations, delivery_log, erased_accounts, linking, merging, personal_data
from storage.account.linking import LinkCode
from storage.account.merging import Double
from storage.engine import outbox
from storage.groups import groups
from storage.members import memberships, offices, people
from storage.members.memberships import Member
from storage.session import UnitOfWork


def link(ctx: CommandContext[UnitOfWork], command: Link) -> Reply:
    """Issue or redeem a link code, redirect private messages, or get another member a sign-in link."""
    if command.who is not None and not command.code:
        return _link_for_member(ctx, command.who)
    # A linked account outlasts "Sign out everywhere", so the holder of a forwarded email must not add one.
    require_auth(ctx, AuthLevel.VERIFIED)
    if command.code:
        return _use(ctx, command)
    return _bring_messages(ctx) if command.messages else _make(ctx)


def _make(ctx: CommandContext[UnitOfWork]) -> Reply:
    person_id = ctx.tx.person_of(ctx.account, ctx.person.name, ctx.now)
    code, accounts = _new_code(ctx, person_id, ctx.account), linking.list_accounts(ctx.tx, person_id)
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        return views.made_on_page(code)
    return views.made(code, accounts, ctx.web.way_in() if ctx.web else "")


def _new_code(ctx: CommandContext[UnitOfWork], person_id: int, account: AccountRef) -> str:
    code = code_of(ctx.generate_key())
    linking.keep_code(ctx.tx, person_id, hash_of(code), account, ctx.now + CODE_LIFE)
    return code


def _link_for_member(ctx: CommandContext[UnitOfWork], who: PersonRef) -> Reply:
    """Get a member a sign-in link. The coordinator sees it only if the member has no account of their own."""
    tx, group = ctx.tx, ctx.group_or_none
    if group is None or not ctx.is_coordinator:
        raise permission_denied(Text("Only a coordinator can make a link for somebody else."))
    if ctx.web is None:
        raise CommandError(Text("This server has no web address yet. Ask the person who runs it to set one."))
    member = seat_before(ctx, who)
    if member is None or member.until is not None:
        raise not_found(Text("{name} is not a member of {group}.", name=who.name, group=group.name))
    if member.invitation:
        return pending_invitations.invite_again(ctx, Invite(who=who))
    merging.lock(tx, member.person_id)
    if own_accounts := delegations.list_own_accounts(tx, member.person_id):
        return _email_link(ctx, ctx.web, member, own_accounts)
    if len(groups.list_for_person(tx, member.person_id)) > 1:
        text = Text(
            "A link would open other groups of {name} too. Add their email address instead.", name=member.name
        )
        raise CommandError(
            text, buttons=(Button(Text("Add address"), Invite.path, (*member.mark, ("window", "yes"))),)
        )
    # With the link, the caller could act in their name.
    offices.require_can_hand_over(ctx, member)
    delegations.revoke(tx, member.person_id, ctx.now)
    account = people.add_account(tx, member.person_id, AccountRef.for_email(ctx.generate_key()))
    delegations.add(tx, account, ctx.membership.number)
    changes.log_member_event(ctx, "member.linked", member.number)
    return views.link_for(member.name, ctx.web.way_in(account), _new_code(ctx, member.person_id, account))


def _email_link(
    ctx: CommandContext[UnitOfWork], web: WebLinks, seat: Member, accounts: Sequence[AccountRef]
) -> Reply:
    """Send a sign-in link to the member's own address, at most once a day."""
    tx = ctx.tx
    if chats := [account.platform.capitalize() for account in accounts if not account.is_email]:
        raise CommandError(Text("{name} uses {chat}, and gets a link there.", name=seat.name, chat=chats[0]))
    account = next((account for account in accounts if web.address_of(tx, account)), None)
    if account is None or not web.mails:
        raise CommandError(
            Text(
                "A link for {name} can only go to their own address, and this server cannot send it."
                " Ask the person who runs it.",
                name=seat.name,
            )
        )
    marker = f"{SIGN_IN_LINK} {account}"
    if tx.draft(marker, str(account), ctx.now) is not None:
        raise CommandError(
            Text(
                "{name} was sent a link today. They can ask for another one at {address}",
                name=seat.name,
                address=web.way_in(),
            )
        )
    tx.keep_draft(marker, Draft(str(account), Link.path, {}), ctx.now)
    outbox.enqueue_message(tx, SIGN_IN_LINK, "", str(ChannelRef.private(account)), ctx.now)
    return Reply.of(
        Text("A link is on its way to the email address of {name}. Only they receive it.", name=seat.name)
    )


def _bring_messages(ctx: CommandContext[UnitOfWork]) -> Reply:
    tx, account = ctx.tx, ctx.account
    person_id = tx.person_of(account, ctx.person.name, ctx.now)
    linking.choose_for_messages(tx, person_id, account)
    linking.bring_messages(tx, person_id, account, ctx.now)
    for other in linking.list_accounts(tx, person_id):
        delivery_log.readdress_queued(tx, str(ChannelRef.private(other)), str(ChannelRef.private(account)))
    delivery_log.wake(tx, person_id, ctx.now)
    return Reply.of(Text("Private messages now come to {account}.", account=views.shown(account)))


# Redeeming a code


def _use(ctx: CommandContext[UnitOfWork], command: Link) -> Reply:
    tx, account = ctx.tx, ctx.account
    failed_attempts = wrong_so_far(linking.wrong_tries(tx, account), ctx.now)
    if failed_attempts >= MOST_WRONG:
        raise CommandError(
            Text(
                "These were {n} wrong codes in a row. Wait ten minutes, then type {link} with your other account for a"
                " new one.",
                n=failed_attempts,
                link=Code(f"/{Link.path}"),
            )
        )
    link_code, caller_id = _understood(ctx, hash_of(command.code))
    if link_code is None:
        linking.count_try(tx, account, failed_attempts + 1, ctx.now)
        # The message is the same for unknown, expired and used codes, so that it does not reveal which codes
        # exist.
        text = Text(
            "This code is wrong or too old. For a new one, type {link} with your other account.",
            link=Code(f"/{Link.path}"),
        )
        return replace(Reply.of(text), why=ErrorCode.NOT_FOUND)
    issuer = delegations.find_issuer(tx, link_code.account)
    if issuer is not None and (caller_id is not None or not account.is_email):
        text = Text(
            "A code from a coordinator cannot link accounts. It only signs you in, at {address}",
            address=ctx.web.way_in() if ctx.web else "",
        )
        raise permission_denied(text)
    duplicates = _can_be_joined(ctx, link_code.person_id, caller_id)
    name = ctx.request.known.name or ctx.person.name or account.user
    if not command.confirm_:
        code_owner = (
            link_code.account,
            people.name_of(tx, link_code.person_id),
            _sits_in(ctx, link_code.person_id),
        )
        return views.to_confirm(
            code_owner, (account, name, _sits_in(ctx, caller_id) if caller_id else []), command.code
        )
    previous_name = name if caller_id is None else people.name_of(tx, caller_id)
    for duplicate in duplicates:
        memberships.end_membership(tx, duplicate.seat_id, ctx.now)
    merging.join(tx, link_code, caller_id, account, previous_name, ctx.now)
    if issuer is not None:
        delegations.add(tx, account, issuer)
    delivery_log.wake(tx, link_code.person_id, ctx.now)
    linking.forget_tries(tx, account)
    accounts = linking.list_accounts(tx, link_code.person_id)
    # A thief may have redirected private messages, so the original account is notified too.
    original = [candidate for candidate in accounts if linking.link_of(tx, candidate) is None]
    for recipient in dict.fromkeys((link_code.account, *original)):
        outbox.enqueue_message(tx, USED, str(account), str(ChannelRef.private(recipient)), ctx.now)
    return views.joined(account, link_code.account, accounts[0])


def _understood(ctx: CommandContext[UnitOfWork], code_hash: str) -> tuple[LinkCode | None, int | None]:
    """Lock the code's owner and the caller, and return the valid code, if any, and the caller's person id, if any."""
    tx = ctx.tx
    link_code = linking.by_code(tx, code_hash, ctx.now)
    if link_code is not None:
        merging.lock(tx, link_code.person_id, people.find_person_id(tx, ctx.account))
        # Two people may have used one code, or each other's, at the same moment.
        link_code = linking.by_code(tx, code_hash, ctx.now)
    return link_code, people.find_person_id(tx, ctx.account)


def _can_be_joined(ctx: CommandContext[UnitOfWork], first: int, second: int | None) -> list[Double]:
    """Check that two people can be merged, and return their duplicate memberships in closed groups.

    Nobody can leave a closed group, so those memberships are ended without asking.

    Raises:
        CommandError: The result would have two memberships in a group or two ballots in a poll, or the
            caller's account is already linked.
    """
    if second is None:
        return []
    if second == first:
        raise CommandError(
            Text(
                "This is a code of your own, and this account is yours already. Type it with the account that you want"
                " to link."
            )
        )
    if len(linking.list_accounts(ctx.tx, second)) > 1:
        raise CommandError(
            Text(
                "This account is one of several that are linked already. Make the code here, with {link}, and type it"
                " with the other account.",
                link=Code(f"/{Link.path}"),
            )
        )
    duplicates = merging.doubles(ctx.tx, first, second)
    if open_groups := [
        duplicate.group for duplicate in duplicates if duplicate.stage is not GroupStatus.CLOSED
    ]:
        raise CommandError(
            Text(
                "Both accounts are members of {groups}. Leave with one of them first: {leave}",
                groups=join_and(*open_groups),
                leave=Code("/member leave"),
            )
        )
    if polls := merging.two_ballots(ctx.tx, first, second):
        poll_labels = (
            Text("{poll} ({group})", poll=Code(short_id), group=group) for short_id, group in polls
        )
        text = Text(
            "Both accounts can vote on {polls}. Link them when that has closed.", polls=join_and(*poll_labels)
        )
        raise CommandError(text)
    return duplicates


def _sits_in(ctx: CommandContext[UnitOfWork], person_id: int) -> list[str]:
    return [group.name for group in groups.list_for_person(ctx.tx, person_id)]


# Unlinking


def unlink(ctx: CommandContext[UnitOfWork], command: Unlink) -> Reply:
    """Separate an account from the caller, together with the memberships that it brought.

    If they stayed behind, somebody with a stolen code could keep a membership.
    """
    tx, account = ctx.tx, command.account.account
    person_id = ctx.person.id
    assert person_id is not None
    merging.lock(tx, person_id)
    # Both accounts may unlink at the same moment.
    if people.find_person_id(tx, account) != person_id:
        raise unknown_account_error(ctx, views.address(account))
    new_person_id = merging.part(tx, person_id, command.account, ctx.now)
    delivery_log.wake_all(tx, (person_id, new_person_id), ctx.now)
    group_ids = {part.group_id for part in personal_data.parts(tx, person_id)}
    latest = {group_id: memberships.find_latest(tx, group_id, person_id) for group_id in group_ids}
    removed = [group_id for group_id, member in latest.items() if member is not None and member.removed]
    if removed:
        erased_accounts.add(tx, [account], removed, ctx.generate_key(), erased=False)
    confirmation = Paragraph(Text("{account} is no longer linked with you.", account=views.shown(account)))
    if not (moved_groups := _sits_in(ctx, new_person_id)):
        return Reply((confirmation,))
    return Reply(
        (
            confirmation,
            Paragraph(Text("These memberships went with it: {groups}.", groups=join_and(*moved_groups))),
        )
    )
