"""Module."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import Final

from bot.addresses import ChannelRef
from bot.blocks import Button, ButtonRow, ButtonStyle, Paragraph
from bot.framework.context import CommandContext, MessageContext
from bot.framework.inbox import InboxItem
from bot.i18n import LazyText, Plural, Text, join_and
from bot.models.interactions import MessageContent
from commands.general.account.privacy.commands import WARNED_JOB, Keep
from storage.account import notifications, retention
from storage.members import people
from storage.session import UnitOfWork

WARNING: Final = "privacy warning"
"""The message. Its subject is the id of the person."""
UNREACHED: Final = "privacy unreached"
"""The message for a coordinator. Its subject: they, the group, and when the days began."""
NOTICE: Final = 30
"""Days from the warning until the data is erased. One that has not arrived is sent again after as many."""
_KEEP: Final = Button(Text("Keep my data"), Keep.path, style=ButtonStyle.PRIMARY)


def has_no_account(tx: UnitOfWork, person_id: int) -> bool:
    box = notifications.find_settings(tx, person_id)
    return box is None or box.account is None


def unreached(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """One message has all names of a group and a day."""
    tx, (reader_id, group_id, at) = context.tx, context.subject.split()
    listed = dict(retention.of_group(tx, int(group_id), datetime.fromisoformat(at)))
    names = sorted(name for person_id, name in listed.items() if has_no_account(tx, person_id))
    if not names or (box := notifications.find_settings(tx, int(reader_id))) is None:
        return None
    text = Text(
        "These people of {group} have been in no group here for a long time, and I cannot write to them:",
        group=people.get_group(tx, int(group_id)).name,
    )
    erased = Plural(
        "In {n} day I erase their names. Numbers take their place in the record.",
        "In {n} days I erase their names. Numbers take their place in the record.",
        n=NOTICE,
    )
    blocks = Paragraph(text), Paragraph(Text("{answers}.", answers=join_and(*names))), Paragraph(erased)
    return MessageContent(blocks, box.reader, push=Text("Names will be erased"))


def _text(days: int) -> LazyText:
    return Plural(
        "You have been in no group here for a long time. In {n} day I erase your name and accounts.",
        "You have been in no group here for a long time. In {n} days I erase your name and accounts.",
        n=days,
    )


def warning(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    person_id = int(context.subject)
    state, box = (
        retention.of_person(context.tx, person_id),
        notifications.find_settings(context.tx, person_id),
    )
    if state is None or state.is_kept or box is None:
        return None
    account, web = ChannelRef.parse(context.address).account, context.registry.web
    if account.is_email and not (web and web.mails and web.address_of(context.tx, account)):
        return None  # No e-mail would leave, and yet it would count as arrived.
    stays = Paragraph(Text("Votes, polls and actions stay, with a number in place of your name."))
    signed = Paragraph(Text("If you signed an open letter, your signature goes."))
    blocks = (
        Paragraph(_text(NOTICE)),
        stays,
        signed,
        ButtonRow((_KEEP,)),
    )
    return MessageContent(blocks, box.reader, push=Text("Your data will be erased"), once_posted=WARNED_JOB)


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    state, after = retention.of_person(ctx.tx, ctx.person.id or 0), ctx.registry.forgets_after
    if (
        state is not None
        and not state.is_kept
        and after
        and retention.is_idle(ctx.tx, state.person_id, ctx.now - after)
    ):
        yield InboxItem(_text(max(NOTICE - state.days, 1)), (_KEEP,), page=Button(Text("Details"), "privacy"))
