"""Somebody joins in a chat, and is called like a person who was invited by e-mail. If they are the same, a link to the
invited address says so: a name alone opens nothing."""

from __future__ import annotations

from bot.addresses import ChannelRef
from bot.blocks import Block
from bot.errors import Refusal, malformed
from bot.framework.feature import Call, MemberLeft, MembersChanged, MessageContext, SeatGiven
from bot.i18n import Text
from bot.models.interactions import Reply, View
from bot.models.notifications import MAILED
from bot.ports import Draft
from commands.general.members.commands import Same
from commands.general.members.handlers.admission import listed_as
from commands.general.members.lookup import seat_of
from commands.general.members.views import invitations as views
from storage.account import linking, merging
from storage.account.linking import LinkCode
from storage.engine import outbox
from storage.members import memberships, offices, people
from storage.members.memberships import MemberSeat
from storage.session import Session

LETTER = "same person"
"""The message to the invited address; its subject is the group and the participant who joined in a chat."""


def question(call: Call[Session], number: int) -> tuple[Block, ...]:
    """For who has just joined."""
    listed = _invited_as(call, memberships.by_number(call.tx, call.group.id, number))
    return () if listed is None else views.is_that_you(call.group, listed.name)


def _invited_as(call: Call[Session], seat: MemberSeat | None) -> MemberSeat | None:
    """Who has the same name and was invited by e-mail."""
    listed = listed_as(call, seat) if seat is not None and call.account.platform != MAILED else None
    return listed if listed is not None and listed.invitation else None


def same(call: Call[Session], command: Same) -> Reply:
    return _join(call, command.was) if command.was else _ask(call, command.address)


def _ask(call: Call[Session], address: str) -> Reply:
    """Email a confirmation link to the invited address, at most once a day.

    The caller has to name that address. Otherwise a coordinator could invite their own mailbox under a newcomer's
    name, and become one person with them. The reply does not tell whether the address was right.
    """
    tx, group, seat = call.tx, call.group, seat_of(call, None)
    listed = _invited_as(call, seat)
    if listed is None:
        raise Refusal(Text("Nobody with your name was invited by e-mail."))
    if not address:
        raise malformed("address", Text("Enter the email address at which you were invited."))
    key, accounts = _mark(group.id, seat.number), call.web.known_by(tx, address) if call.web else ()
    account = next((own for own in linking.accounts(tx, listed.person_id) if own in accounts), None)
    if account is not None and tx.draft(key, str(call.account), call.at) is None:
        tx.keep_draft(key, Draft(str(call.account), Same.path, {"invited": str(account)}), call.at)
        outbox.post(tx, LETTER, f"{group.id}/{seat.number}", str(ChannelRef.private(account)), call.at)
        tx.posts.pop()  # A note about the delivery would confirm the address.
    return Reply.of(Text("If you were invited at that address, open the link that we have sent there."))


def _mark(group_id: int, number: int) -> str:
    """Of the draft that says that somebody asked for it."""
    return f"same person {group_id}/{number}"


def letter(context: MessageContext[Session]) -> View | None:
    group_id, number = map(int, context.subject.split("/"))
    group, seat = people.group_of(context.tx, group_id), memberships.by_number(context.tx, group_id, number)
    if seat is None:
        return None
    chat = next(
        (each for each in linking.accounts(context.tx, seat.person_id) if each.platform != MAILED), None
    )
    platform = chat.platform.capitalize() if chat else ""
    name = seat.name.removesuffix(f" {number}")
    return View(views.confirm_chat(group, name, platform, number), group.reader, is_sign_in=True)


def _join(call: Call[Session], number: int) -> Reply:
    """By the link in the e-mail: who invited them meant this person. They keep the seat that waited for them, and what
    they did since they joined."""
    tx, mine, joined = call.tx, seat_of(call, None), memberships.by_number(call.tx, call.group.id, number)
    known = linking.accounts(tx, joined.person_id) if joined is not None else ()
    drafts = ((account, tx.draft(_mark(call.group.id, number), str(account), call.at)) for account in known)
    chat = next(
        (account for account, draft in drafts if draft and draft.given["invited"] == str(call.account)), None
    )
    if joined is None or chat is None or joined.until is not None or joined.person_id == mine.person_id:
        raise Refusal(Text("This link is too old. Ask for a new one in the chat."))
    offices.require_not_party(call, joined)  # A vote knows them by this membership.
    memberships.end(tx, joined.id, call.at)
    offices.merge_offices(call, joined, mine)
    call.emit(SeatGiven(joined.number, mine.number))
    if merging.doubles(tx, joined.person_id, mine.person_id):
        raise Refusal(
            Text("Both accounts are members of another group, too. Leave it with one of them first.")
        )
    merging.join(tx, LinkCode(joined.person_id, chat), mine.person_id, call.account, mine.name, call.at)
    call.emit(MemberLeft(joined.number))
    call.emit(MembersChanged((mine.number,)))
    return Reply.of(
        Text("You are one person in {group} now, by e-mail and in the chat.", group=call.group.name)
    )
