"""TODO."""

from __future__ import annotations

from typing import Final

from bot.addresses import AccountRef, ChannelRef, MessageRef
from bot.blocks import Button, ButtonRow, Heading
from bot.framework.context import CommandContext, MessageContext
from bot.framework.payloads import decode_payload
from bot.i18n import Text
from bot.models.interactions import MessageContent, Reply
from bot.models.notifications import NO_MESSAGES
from bot.rendering.reply_json import deserialize_reply, serialize_reply
from storage.account import notifications
from storage.engine import sent_emails
from storage.engine.sent_emails import LetterAnswer
from storage.members import people
from storage.session import UnitOfWork

ANSWER: Final = sent_emails.ANSWER


def queue_response(
    ctx: CommandContext[UnitOfWork],
    key: str,
    account: AccountRef,
    reply: Reply,
    stop: str = "",
    replies_to: str = "",
) -> None:
    """`stop`: the command that ends our e-mails to them, if it is not the usual one."""
    path, given = decode_payload(stop) if stop else NO_MESSAGES
    way_out = ButtonRow((Button(Text("Stop"), path, tuple(given.items())),))
    packed = serialize_reply(Reply((*reply.blocks, way_out)))
    sent_emails.promise_answer(
        ctx.tx, LetterAnswer(key=key, account=str(account), replies_to=replies_to, reply=packed, at=ctx.now)
    )


def promised_answer(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """The heading of a reply is the subject of the e-mail."""
    answer = sent_emails.answer(context.tx, context.subject)
    person_id = people.person_of_address(context.tx, context.address)
    box = notifications.find_settings(context.tx, person_id) if person_id is not None else None
    if answer is None or box is None:
        return None
    subject, *said = deserialize_reply(answer.reply).blocks
    assert isinstance(subject, Heading), "every response begins with its subject"
    theirs = MessageRef(ChannelRef.parse(context.address), answer.replies_to)
    return MessageContent(tuple(said), box.reader, push=subject.text, answers=theirs)
