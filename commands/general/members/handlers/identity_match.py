"""Somebody joins in a chat, and is called like a person who was invited by e-mail. If they are the same, a link to the
invited address says so: a name alone opens nothing."""

from __future__ import annotations

from bot.addresses import ChannelRef
from bot.blocks import Block
from bot.errors import CommandError, invalid_argument
from bot.framework.context import CommandContext
from bot.framework.events import MemberLeft, MembersChanged, MembershipClaimed
from bot.i18n import Text
from bot.models.interactions import Reply
from bot.ports import Draft
from commands.general.members.commands import Same
from commands.general.members.lookup import get_member, listed_as
from commands.general.members.notifications import CLAIM_EMAIL
from commands.general.members.views import invitations as views
from storage.account import linking, merging
from storage.account.linking import LinkCode
from storage.engine import outbox
from storage.members import memberships, offices
from storage.members.memberships import Member
from storage.session import UnitOfWork


def question(ctx: CommandContext[UnitOfWork], number: int) -> tuple[Block, ...]:
    """For who has just joined."""
    listed = _invited_as(ctx, memberships.find_by_number(ctx.tx, ctx.group.id, number))
    return () if listed is None else views.is_that_you(ctx.group, listed.name)


def _invited_as(ctx: CommandContext[UnitOfWork], seat: Member | None) -> Member | None:
    """Who has the same name and was invited by e-mail."""
    listed = listed_as(ctx, seat) if seat is not None and not ctx.account.is_email else None
    return listed if listed is not None and listed.invitation else None


def same(ctx: CommandContext[UnitOfWork], command: Same) -> Reply:
    return _join(ctx, command.was) if command.was else _ask(ctx, command.address)


def _ask(ctx: CommandContext[UnitOfWork], address: str) -> Reply:
    """Email a confirmation link to the invited address, at most once a day.

    The caller has to name that address. Otherwise a coordinator could invite their own mailbox under a newcomer's
    name, and become one person with them. The reply does not tell whether the address was right.
    """
    tx, group, seat = ctx.tx, ctx.group, get_member(ctx, None)
    listed = _invited_as(ctx, seat)
    if listed is None:
        raise CommandError(Text("Nobody with your name was invited by e-mail."))
    if not address:
        raise invalid_argument("address", Text("Enter the email address at which you were invited."))
    key, accounts = _mark(group.id, seat.number), ctx.web.known_by(tx, address) if ctx.web else ()
    account = next((own for own in linking.list_accounts(tx, listed.person_id) if own in accounts), None)
    if account is not None and tx.draft(key, str(ctx.account), ctx.now) is None:
        tx.keep_draft(key, Draft(str(ctx.account), Same.path, {"invited": str(account)}), ctx.now)
        outbox.enqueue_message(
            tx, CLAIM_EMAIL, f"{group.id}/{seat.number}", str(ChannelRef.private(account)), ctx.now
        )
        tx.posts.pop()  # A note about the delivery would confirm the address.
    return Reply.of(Text("If you were invited at that address, open the link that we have sent there."))


def _mark(group_id: int, number: int) -> str:
    """Of the draft that says that somebody asked for it."""
    return f"same person {group_id}/{number}"


def _join(ctx: CommandContext[UnitOfWork], number: int) -> Reply:
    """By the link in the e-mail: who invited them meant this person. They keep the seat that waited for them, and what
    they did since they joined."""
    tx, mine = ctx.tx, get_member(ctx, None)
    joined = memberships.find_by_number(tx, ctx.group.id, number)
    known = linking.list_accounts(tx, joined.person_id) if joined is not None else ()
    drafts = ((account, tx.draft(_mark(ctx.group.id, number), str(account), ctx.now)) for account in known)
    chat = next(
        (account for account, draft in drafts if draft and draft.given["invited"] == str(ctx.account)), None
    )
    if joined is None or chat is None or joined.until is not None or joined.person_id == mine.person_id:
        raise CommandError(Text("This link is too old. Ask for a new one in the chat."))
    offices.require_not_party(ctx, joined)  # A vote knows them by this membership.
    memberships.end_membership(tx, joined.id, ctx.now)
    offices.merge_offices(ctx, joined, mine)
    ctx.emit(MembershipClaimed(joined.number, mine.number))
    if merging.doubles(tx, joined.person_id, mine.person_id):
        raise CommandError(
            Text("Both accounts are members of another group, too. Leave it with one of them first.")
        )
    merging.join(tx, LinkCode(joined.person_id, chat), mine.person_id, ctx.account, mine.name, ctx.now)
    ctx.emit(MemberLeft(joined.number))
    ctx.emit(MembersChanged((mine.number,)))
    return Reply.of(
        Text("You are one person in {group} now, by e-mail and in the chat.", group=ctx.group.name)
    )
