"""Asking coordinators about paused recipients, and resuming them. storage/integrations/recipients.py decides what is paused."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from hashlib import sha256
from typing import Final

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph, make_button
from bot.errors import NothingChanged, not_found
from bot.framework.context import CommandContext
from bot.framework.events import Event
from bot.framework.feature import SuggestionFilter
from bot.framework.inbox import InboxItem
from bot.i18n import LazyText, Text
from bot.models.interactions import Reply, Suggestion
from bot.rendering.phrases import with_group_name
from commands.general.integrations.recipients.commands import List, Resume
from storage import audit
from storage.account import delivery_log
from storage.groups import groups
from storage.integrations import recipients, webhooks
from storage.integrations.recipients import Recipient, RecipientKind
from storage.members import people
from storage.session import UnitOfWork

RESUMED: Final = "recipient.resumed"


def make_id(recipient: Recipient) -> str:
    """Return an id that fits on a button, however long the address is."""
    return sha256(f"{recipient.kind} {recipient.key}".encode()).hexdigest()[:16]


def _get_name(tx: UnitOfWork, recipient: Recipient) -> str:
    group = groups.by_key(tx, recipient.name) if recipient.kind == RecipientKind.REPORT else None
    return group.name if group else recipient.name


def _describe(tx: UnitOfWork, recipient: Recipient) -> LazyText:
    name = _get_name(tx, recipient)
    match RecipientKind(recipient.kind):
        case RecipientKind.WEBHOOK:
            return Text("Webhook to {name}", name=name)
        case RecipientKind.MAILING_LIST:
            return Text("Mailing list {name}", name=name)
        case RecipientKind.REPORT:
            return Text("Reports to {name}", name=name)


def _explain_pause(tx: UnitOfWork, group_id: int, recipient: Recipient) -> LazyText:
    label = _describe(tx, recipient)
    if recipient.owner_number == recipients.NO_OWNER:
        return Text(
            "{recipient}: paused, because a backup was restored. Should it continue?", recipient=label
        )
    return Text(
        "{recipient}: paused, because {name} set it up and has left the group. Should it continue?",
        recipient=label,
        name=audit.name_of(tx, group_id, recipient.owner_number) or "",
    )


def _make_buttons(group_id: int, recipient: Recipient) -> tuple[Button, Button]:
    """Return Resume, and a button that leads to the command which removes such a recipient."""
    remove = {
        RecipientKind.WEBHOOK: make_button(
            Text("Remove webhook"), "webhook remove", group_id, webhook=recipient.key
        ),
        RecipientKind.MAILING_LIST: make_button(Text("Channels"), "group home", group_id),
        RecipientKind.REPORT: make_button(Text("Change receiver"), "report schedule", group_id),
    }[RecipientKind(recipient.kind)]
    return make_button(Resume.title, Resume.path, group_id, recipient=make_id(recipient)), remove


def list_recipients(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """Show each recipient with its state."""
    tx, group = ctx.tx, ctx.group
    blocks: list[Block] = []
    for recipient in recipients.list_of_group(tx, group.id):
        if recipient.is_paused(group, ctx.now):
            blocks += (
                Paragraph(_explain_pause(tx, group.id, recipient)),
                ButtonRow(_make_buttons(group.id, recipient)),
            )
        else:
            owner = audit.name_of(tx, group.id, recipient.owner_number) or ""
            text = Text(
                "{recipient}: active, set up by {name}.", recipient=_describe(tx, recipient), name=owner
            )
            blocks.append(Paragraph(text))
    empty = Paragraph(Text("This group has no webhook, mailing list or report receiver."))
    return Reply((Heading(List.title), *(blocks or (empty,))))


def resume(ctx: CommandContext[UnitOfWork], command: Resume) -> Reply:
    """Make the caller the owner of a paused recipient. A webhook then gets the events that it missed."""
    tx, recipient, label = ctx.tx, command.recipient, _describe(ctx.tx, command.recipient)
    if not recipient.is_paused(ctx.group, ctx.now):
        raise NothingChanged(Text("{recipient}: already active.", recipient=label))
    recipients.set_owner(tx, RecipientKind(recipient.kind), recipient.key, ctx.membership.number)
    if webhook := webhooks.by_key(tx, recipient.key):
        webhooks.send_again(tx, webhook.address, ctx.now)
    audit.append_entry(
        tx,
        ctx.group.id,
        RESUMED,
        ctx.now,
        by=ctx.membership.number,
        facts={"kind": recipient.kind},
        personal={"receiver": (ctx.generate_key(), _get_name(tx, recipient))},
    )
    return Reply.of(Text("{recipient}: resumed. You are now responsible for it.", recipient=label))


def notify_coordinators(ctx: CommandContext[UnitOfWork], event: Event) -> None:
    """Notify the coordinators if a departure has left a recipient paused."""
    if recipients.list_paused(ctx.tx, ctx.group, ctx.now):
        delivery_log.wake_coordinators(ctx.tx, ctx.group.id, ctx.now, urgent=True)


def list_inbox_items(ctx: CommandContext[UnitOfWork]) -> Iterator[InboxItem]:
    """Yield an item for each paused recipient in the groups that the caller coordinates."""
    tx = ctx.tx
    for membership in groups.list_for_person(tx, ctx.person.id or 0):
        if not membership.coordinates:
            continue
        group = people.get_group(tx, membership.id)
        for recipient in recipients.list_paused(tx, group, ctx.now):
            text = with_group_name(
                groups.get_other_group_name(tx, ctx.group_or_none, group.id),
                _explain_pause(tx, group.id, recipient),
            )
            details = make_button(Text("Details"), List.path, group.id)
            yield InboxItem(text, _make_buttons(group.id, recipient), trouble=True, page=details)


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Recipient:
    """Return the recipient with this id or name. Among equal names, a paused one is meant."""
    named = [
        recipient
        for recipient in recipients.list_of_group(ctx.tx, ctx.group.id)
        if typed.casefold() in (make_id(recipient), _get_name(ctx.tx, recipient).casefold())
    ]
    matches = [recipient for recipient in named if recipient.is_paused(ctx.group, ctx.now)] or named
    if len(matches) != 1:
        raise not_found(
            Text("Which recipient do you mean? Choose it from the list."),
            make_button(List.title, List.path, ctx.group.id),
        )
    return matches[0]


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the paused recipients whose name contains what was typed."""
    return [
        Suggestion(make_id(recipient), _describe(ctx.tx, recipient))
        for recipient in recipients.list_paused(ctx.tx, ctx.group, ctx.now)
        if typed.casefold() in _get_name(ctx.tx, recipient).casefold()
    ]
