"""Signing out everywhere, and changing an email address so that the previous one can take the account back."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from bot.addresses import AccountRef, ChannelRef, is_same_email_address
from bot.blocks import Heading, Paragraph
from bot.contracts.auth import EMAIL_CHANGE_REVERT_PERIOD, NEW_LINK_DELAY_AFTER_REVOCATION, SIGN_IN_LINK_MESSAGE_KIND
from bot.contracts.interactions import Reply
from bot.domain.notifications import NotificationFrequency
from bot.errors import CommandError, NothingChanged, not_found_error
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.i18n import LazyText, Plural, Text
from bot.ids import PersonId
from commands.common.context import Context
from commands.community.security.commands import ChangeEmail, RevertEmailChange, SignOutEverywhere
from commands.community.security.notifications import EMAIL_ADDED_MESSAGE
from storage.account import delivery_log, email_changes, linking, notifications, revocations
from storage.engine import outbox
from storage.integrations import tokens
from storage.members import people
from storage.rotation import rotations
from storage.services import merging
from storage.session import UnitOfWork

router = CommandRouter()


@router.command()
def sign_out_everywhere(ctx: Context, command: SignOutEverywhere) -> Reply:
    """Revoke the caller's sessions, links, link codes and API tokens, on all their accounts."""
    heading = Heading(Text("You have been signed out"))
    return Reply((heading, Paragraph(_revoke_credentials(ctx, ctx.account))), is_user_erased=True)


def _revoke_credentials(ctx: Context, account: AccountRef) -> LazyText:
    """Revoke the sessions, links, codes and tokens of the account's person, and return a summary."""
    tx = ctx.tx
    person_id = people.find_person_id(tx, account)
    ended = Text("All your browser sessions, email links and calendar subscriptions have been revoked.")
    if person_id is None:
        revocations.revoke_account_links_and_sessions(tx, account, ctx.now)
        return ended
    for linked_account in linking.list_accounts(tx, person_id):
        revocations.revoke_account_links_and_sessions(tx, linked_account, ctx.now)
    linking.delete_code(tx, person_id)
    revoked = tokens.list_tokens(tx, person_id)
    for token in revoked:
        tokens.delete_token(tx, token.key)
    if not revoked:
        return Text("{notice} {sentence}", notice=ended, sentence=Text("You had no API tokens to revoke."))
    count = Plural("{n} API token was revoked.", "{n} API tokens were revoked.", n=len(revoked))
    return Text("{notice} {sentence}", notice=ended, sentence=count)


@router.command()
def change_email(ctx: Context, command: ChangeEmail) -> Reply:
    """Set the email address that the caller has just confirmed, and resume emails to them.

    The previous address gets a link that reverses the change. If there was none, the caller's other
    accounts are notified instead.

    Raises:
        CommandError: The request does not come from a confirmation link.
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
    previous = web.read_email_address(tx, account)
    if is_same_email_address(previous, address):
        raise NothingChanged(Text("{address} is already your email address.", address=address))
    web.save_email_address(tx, account, address)
    _resume_emails(tx, ctx.person.id, ctx.now)
    changed = Text("Your email address is now {address}.", address=address)
    if not previous:
        for other in linking.list_accounts(tx, ctx.person.id):
            if other != account:
                outbox.enqueue_message(
                    tx,
                    EMAIL_ADDED_MESSAGE,
                    str(account),
                    ChannelRef.for_private_conversation(other),
                    ctx.now,
                )
        return Reply.from_text(changed)
    key = ctx.generate_key()
    email_changes.add_email_change(tx, key, account, ctx.now)
    web.save_previous_email_address(tx, account, key, previous, ctx.now + EMAIL_CHANGE_REVERT_PERIOD)
    # A card is never folded into a summary after an outage. Its own outbox address keeps a bounce from the previous
    # mailbox from counting against the new one.
    outbox.enqueue_card(
        tx,
        email_changes.EMAIL_CHANGED_MESSAGE_KIND,
        key,
        ChannelRef.for_email_recipient(f"previous.{key}"),
        ctx.now,
    )
    tx.queued_messages.pop()  # Whether the previous mailbox still exists is not part of the reply.
    notified = Text(
        "We are sending a notice to your previous address, with a link to reverse this change within {days}"
        " days. Links in earlier emails will keep working until you sign out everywhere.",
        days=EMAIL_CHANGE_REVERT_PERIOD.days,
    )
    reply = Reply.from_text(notified, button_for(SignOutEverywhere.title, SignOutEverywhere))
    return replace(reply, blocks=(Paragraph(changed), *reply.blocks))


@router.command()
def revert_email_change(ctx: Context, command: RevertEmailChange) -> Reply:
    """Restore an account's previous email address, revoke all its credentials, and send a new sign-in link.

    Raises:
        CommandError: The change has expired, or it or an earlier one was already reversed.
    """
    tx = ctx.tx
    web = ctx.web_links
    change = email_changes.find_by_key(tx, command.change)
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
    previous = web.find_previous_email_address(tx, account, change.key, change.expires_at)
    # Later changes go too. Their links went to addresses that the thief may control.
    if previous is None or email_changes.find_by_key(tx, change.key) is None:
        raise expired
    email_changes.delete_this_and_later_changes(tx, change.account, change.id)
    web.save_email_address(tx, account, previous)
    _resume_emails(tx, person_id, ctx.now)
    ended = _revoke_credentials(ctx, account)
    outbox.enqueue_message(
        tx,
        SIGN_IN_LINK_MESSAGE_KIND,
        "",
        ChannelRef.for_private_conversation(account),
        ctx.now + NEW_LINK_DELAY_AFTER_REVOCATION,
    )
    return Reply(
        (
            Heading(Text("Your previous email address has been restored")),
            Paragraph(ended),
            Paragraph(
                Text(
                    "We are sending you a new sign-in link. Please check that no one has changed your votes"
                    " or settings."
                )
            ),
        )
    )


def _resume_emails(tx: UnitOfWork, person_id: PersonId, now: datetime) -> None:
    """Send emails again after a bounce, or after someone switched them off."""
    if settings := notifications.find_settings(tx, person_id):
        schedule = settings.schedule
        if not schedule.frequency.allows_private_messages:
            schedule = replace(schedule, frequency=NotificationFrequency.DAILY)
        notifications.save_settings(tx, replace(settings, schedule=schedule))
        notifications.clear_refusals(tx, person_id)
        rotations.schedule_replanning_for_person(tx, person_id, now)
        delivery_log.schedule_notification_planning(tx, person_id, now)
