"""Emails to invitees, and the notice that an account was linked."""

from collections.abc import Sequence
from dataclasses import replace

from bot.addresses import AccountRef
from bot.contracts.interactions import MessageContent
from bot.domain.invitations import InviteeTopic
from bot.domain.members import GroupStatus, resolve_locale
from bot.framework.context import MessageContext
from bot.framework.inbox import InboxItem
from bot.ids import ParticipantNumber
from commands.common.delivery.pending import collect_pending_inbox_items
from commands.community.members import selectors
from commands.community.members.views import invitations as invitation_views
from commands.community.members.views import invitee_emails as invitee_email_views
from commands.community.members.views import linked_accounts as linked_account_views
from commands.community.members.views.invitee_emails import EmailPart
from storage.account import linking, notifications
from storage.members import invitations, memberships, people
from storage.members.invitations import InviteeEmail
from storage.members.memberships import Member
from storage.polls import polls
from storage.session import UnitOfWork

INVITATION_CLAIM_MESSAGE = "invitation claim"
"""The message kind that asks an invited address to confirm a chat account.

Its subject is the group's id and the participant who joined in the chat.
"""


ACCOUNT_LINKED_MESSAGE = "member linked"
"""The message kind that tells an account that its link code was used. Its subject is the new account."""


def render_invitee_email(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render an invitation, or a later email to an invitee, from the items that are still pending.

    A group's part is left out if its invitation was answered or the group has closed in the meantime. The result is
    None if nothing is left.
    """
    tx = context.tx
    person_id = people.find_person_id_by_address(tx, context.address)
    if person_id is None or (settings := notifications.find_settings(tx, person_id)) is None:
        return None
    pending = collect_pending_inbox_items(context.registry, tx, context.now, settings)
    carried = {
        item.entity_key: pending[item.entity_key]
        for item in notifications.list_daily_message_items(tx, person_id)
        if item.message_subject == context.subject and item.entity_key in pending
    }
    invited = {member.group_id: member for member in memberships.list_open_invitations(tx, person_id)}
    parts = []
    keys = set[str]()
    for email in invitations.list_email_parts(tx, context.subject):
        items = {key: item for key, item in carried.items() if item.group_id == email.group_id}
        is_open = email.group_id in invited and people.get_group(tx, email.group_id).status is not GroupStatus.CLOSED
        if is_open and (items or email.is_invitation):
            parts.append(_load_email_part(context, email, invited[email.group_id], [*items.values()]))
            keys.update(items)
    if not parts:
        return None
    person = people.find_person(tx, person_id)
    assert person is not None, "they have settings"
    content = invitee_email_views.render_email(parts, resolve_locale(person, parts[0].group), context.now)
    return replace(content, mentioned_notification_keys=frozenset(keys))


def _load_email_part(
    context: MessageContext[UnitOfWork], email: InviteeEmail, member: Member, items: Sequence[InboxItem]
) -> EmailPart:
    tx = context.tx
    group = people.get_group(tx, member.group_id)
    inviter = memberships.find_inviter(tx, member.group_id, member)
    poll_topics = InviteeTopic.BINDING_POLL, InviteeTopic.QUICK_POLL
    poll_key = next((item.key for item in items if item.policy.invitee_topic in poll_topics), None)
    return EmailPart(
        group=group,
        member=member,
        inviter_name=inviter.name if inviter else group.name,
        inviter_address=selectors.get_email_address(tx, context.registry.web, inviter) if inviter else None,
        note=memberships.get_membership_row(tx, member.id).invitation_note if inviter else None,
        is_invitation=email.is_invitation,
        is_trusted=memberships.has_accepted_invitation(tx, group.id),
        allowance=invitations.get_allowance(invitations.list_emails(tx, email.mailbox_digest), group.id),
        items=items,
        first_poll=polls.find_in_any_group(tx, poll_key) if poll_key else None,
    )


def render_invitation_claim_email(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the email that asks an invited person to confirm that a chat account is theirs.

    The result is None if the member who joined in the chat has left.
    """
    group_id, number = map(int, context.subject.split("/"))
    group = people.get_group(context.tx, group_id)
    member = memberships.find_by_number(context.tx, group_id, ParticipantNumber(number))
    if member is None:
        return None
    chat_account = next(
        (account for account in linking.list_accounts(context.tx, member.person_id) if not account.is_email_account),
        None,
    )
    platform = chat_account.platform.capitalize() if chat_account else ""
    name = member.name.removesuffix(f" {number}")
    return MessageContent(
        invitation_views.render_invitation_claim_prompt(group, name, platform, ParticipantNumber(number)),
        group.locale,
        has_sign_in_link=True,
    )


def render_account_linked(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the notice that a link code was used, or return None if the account is no longer linked."""
    account = AccountRef.parse(context.subject)
    linked = linking.find_linked_account(context.tx, account)
    person_id = people.find_person_id_by_address(context.tx, context.address)
    if linked is None or person_id is None or people.find_person_id(context.tx, account) != person_id:
        return None
    person = people.find_person(context.tx, person_id)
    assert person is not None
    return MessageContent(
        linked_account_views.render_link_code_used_notice(account, linked.name), resolve_locale(person)
    )
