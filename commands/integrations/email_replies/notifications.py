"""The emails that the bot sends in response to replies."""

from bot.addresses import AccountRef, MessageRef
from bot.blocks import ButtonRow, Heading
from bot.contracts.interactions import MessageContent, Reply
from bot.domain.notifications import OPT_OUT_COMMAND
from bot.framework.buttons import parse_button
from bot.framework.context import MessageContext
from bot.framework.payloads import encode_payload
from bot.i18n import Text
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from commands.common.context import Context
from storage.account import notifications
from storage.members import people
from storage.services import sent_emails
from storage.services.sent_emails import EmailResponse
from storage.session import UnitOfWork


def queue_response(
    ctx: Context,
    key: str,
    account: AccountRef,
    reply: Reply,
    unsubscribe_payload: str,
    replies_to: str = "",
) -> None:
    """Store a response to an email and queue it, with a button to unsubscribe.

    Args:
        ctx: The context of the inbound email.
        key: Identifies the response, so that it is sent once.
        account: The recipient.
        reply: The content, which begins with a heading that becomes the subject.
        unsubscribe_payload: The command that stops the recipient's emails, or "" for the default.
        replies_to: The Message-ID of the email to respond to, if any.
    """
    path, arguments = OPT_OUT_COMMAND
    payload = unsubscribe_payload or encode_payload(path, arguments.items())
    unsubscribe = ButtonRow((parse_button(Text("Unsubscribe"), payload),))
    serialized = serialize_reply(Reply((*reply.blocks, unsubscribe)))
    sent_emails.enqueue_response(
        ctx.tx,
        EmailResponse(key=key, account=account, in_reply_to=replies_to, reply=serialized, created_at=ctx.now),
    )


def render_queued_response(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a stored response as an email, with its heading as the subject."""
    response = sent_emails.find_response(context.tx, context.subject)
    person_id = people.find_person_id_by_address(context.tx, context.address)
    settings = notifications.find_settings(context.tx, person_id) if person_id is not None else None
    if response is None or settings is None:
        return None
    subject, *blocks = deserialize_reply(response.reply).blocks
    assert isinstance(subject, Heading), "every response begins with its subject"
    original = MessageRef(context.address, response.in_reply_to)
    return MessageContent(tuple(blocks), settings.locale, notification_text=subject.text, reply_to=original)
