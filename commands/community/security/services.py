"""Revoking credentials, and changing an email address so that the previous one can take the account back."""

from dataclasses import replace
from datetime import datetime

from bot.addresses import AccountRef, ChannelRef, is_same_email_address
from bot.contracts.auth import EMAIL_CHANGE_REVERT_PERIOD, NEW_LINK_DELAY_AFTER_REVOCATION, SIGN_IN_LINK_MESSAGE_KIND
from bot.domain.notifications import NotificationFrequency
from bot.errors import CommandError, NothingChanged, not_found_error
from bot.i18n import Text
from bot.ids import PersonId
from commands.common.context import Context
from commands.community.security.notifications import EMAIL_ADDED_MESSAGE
from storage.account import email_changes, linking, notifications, planner_jobs, revocations
from storage.engine import outbox
from storage.integrations import tokens
from storage.members import people
from storage.services import merging, projections
from storage.session import UnitOfWork


def revoke_credentials(ctx: Context, account: AccountRef) -> int | None:
    """Revoke a person's sessions, links, codes and tokens. Return the number of tokens, or None for a stranger."""
    tx = ctx.tx
    person_id = people.find_person_id(tx, account)
    if person_id is None:
        revocations.revoke_account_links_and_sessions(tx, account, ctx.now)
        return None
    for linked_account in linking.list_accounts(tx, person_id):
        revocations.revoke_account_links_and_sessions(tx, linked_account, ctx.now)
    linking.delete_code(tx, person_id)
    revoked = tokens.list_tokens(tx, person_id)
    for token in revoked:
        tokens.delete_token(tx, token.key)
    return len(revoked)


def change_email(ctx: Context) -> bool:
    """Set the address that the caller has just confirmed, resume their emails, and return whether they had one.

    The previous address gets a link that reverses the change, and its other links are revoked. If there was none, the
    caller's other accounts are notified instead.

    Raises:
        CommandError: The request does not come from a confirmation link.
        NothingChanged: It is already the caller's address.
    """
    tx = ctx.tx
    web = ctx.web_links
    account = ctx.account
    address = ctx.request.platform_info.email
    if web is None or not address or ctx.person.id is None:
        raise CommandError(
            Text("To change your email address, open your inbox on the website and enter the new address.")
        )
    merging.lock_people(tx, ctx.person.id)
    previous = web.stored.read_email_address(tx, account)
    if is_same_email_address(previous, address):
        raise NothingChanged(Text("{address} is already your email address.", address=address))
    web.stored.save_email_address(tx, account, address)
    _resume_emails(tx, ctx.person.id, ctx.now)
    if not previous:
        for other in linking.list_accounts(tx, ctx.person.id):
            if other != account:
                conversation = ChannelRef.for_private_conversation(other)
                outbox.enqueue_message(tx, EMAIL_ADDED_MESSAGE, str(account), conversation, ctx.now)
        return False
    # The emails that resume at once go to the new address, and their links must work.
    sent_until = ctx.now - NEW_LINK_DELAY_AFTER_REVOCATION
    revocations.revoke_account_links_and_sessions(tx, account, sent_until, includes_sessions=False)
    key = ctx.generate_key()
    email_changes.add_email_change(tx, key, account, ctx.now)
    web.stored.save_previous_email_address(tx, account, key, previous, ctx.now + EMAIL_CHANGE_REVERT_PERIOD)
    # A card is never folded into a summary after an outage. Its own outbox address keeps a bounce from the previous
    # mailbox from counting against the new one.
    mailbox = ChannelRef.for_email_recipient(f"previous.{key}")
    outbox.enqueue_card(tx, email_changes.EMAIL_CHANGED_MESSAGE_KIND, key, mailbox, ctx.now)
    tx.queued_messages.pop()  # Whether the previous mailbox still exists is not part of the reply.
    return True


def revert_email_change(ctx: Context, key: str) -> int | None:
    """Restore an account's previous email address, revoke all its credentials, and send a new sign-in link.

    Returns:
        The result of `revoke_credentials`.

    Raises:
        CommandError: The change has expired, or it or an earlier one was already reversed.
    """
    tx = ctx.tx
    web = ctx.web_links
    change = email_changes.find_by_key(tx, key)
    expired = not_found_error(
        Text(
            "This link has expired or has already been used. If you are locked out, contact a coordinator"
            " of your group."
        )
    )
    if web is None or change is None or ctx.now >= change.expires_at:
        raise expired
    account = change.account
    person_id = people.find_person_id(tx, account)
    assert person_id is not None, "an erasure deletes the changes"
    merging.lock_people(tx, person_id)
    previous = web.stored.find_previous_email_address(tx, account, change.key, change.expires_at)
    # Later changes go too. Their links went to addresses that the thief may control.
    if previous is None or email_changes.find_by_key(tx, change.key) is None:
        raise expired
    email_changes.delete_this_and_later_changes(tx, change.account, change.id)
    web.stored.save_email_address(tx, account, previous)
    _resume_emails(tx, person_id, ctx.now)
    token_count = revoke_credentials(ctx, account)
    mailbox = ChannelRef.for_private_conversation(account)
    outbox.enqueue_message(tx, SIGN_IN_LINK_MESSAGE_KIND, "", mailbox, ctx.now + NEW_LINK_DELAY_AFTER_REVOCATION)
    return token_count


def _resume_emails(tx: UnitOfWork, person_id: PersonId, now: datetime) -> None:
    """Send emails again after a bounce, or after someone switched them off."""
    if settings := notifications.find_settings(tx, person_id):
        schedule = settings.schedule
        if not schedule.frequency.allows_private_messages:
            schedule = replace(schedule, frequency=NotificationFrequency.DAILY)
        notifications.save_settings(tx, replace(settings, schedule=schedule))
        notifications.clear_refusals(tx, person_id)
        projections.apply_reach_change(tx, person_id, now)
        planner_jobs.schedule_notification_planning(tx, person_id, now)
