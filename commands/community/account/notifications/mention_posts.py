"""The channel post that mentions members whom no private message reaches. It shows only public lines."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from bot.addresses import AccountRef
from bot.blocks import ButtonRow, Paragraph
from bot.contracts.interactions import MessageContent
from bot.domain.delivery_log import DeliveryReason
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.inbox import UNNAMED_ITEM_LINE, InboxItem
from bot.i18n import LazyText, Text, join_and
from bot.rendering.phrases import join_lines, remove_group_name
from bot.rendering.reply_json import serialize_text
from commands.common.delivery import mentions
from commands.common.delivery.pending import collect_pending_inbox_items
from commands.community.account.commands import ShowInbox
from storage.account import delivery_log, notifications, reach
from storage.account.delivery_log import Notification
from storage.members import people
from storage.polls import notified_voters
from storage.session import UnitOfWork

_ROLE_HOLDER_SAMPLE_SIZE = 10
"""The inboxes that are read to word a line for roles, which can have thousands of holders."""


def render_mention_post(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render a line for each item that is still pending, with those concerned. Return None if none is left."""
    tx = context.tx
    entries = delivery_log.list_unsent(tx, context.subject, context.address)
    if not entries or entries[0].group_id is None:
        return None
    group = people.get_group(tx, entries[0].group_id)
    routes = reach.get_mention_routes(tx, group.id, {entry.person_id for entry in entries if entry.person_id})
    audience = mentions.select_audience(tx, routes.values())
    read_ids = [route.person_id for route in (*audience.named, *audience.role_holders[:_ROLE_HOLDER_SAMPLE_SIZE])]
    inboxes = {
        settings.person_id: collect_pending_inbox_items(
            context.registry, tx, context.now, settings, {group.id: routes[settings.person_id]}
        )
        for settings in notifications.list_settings(tx, read_ids)
    }
    lines: dict[str, LazyText] = {}
    accounts: dict[str, set[AccountRef]] = defaultdict(set)
    keys = set()
    for entry in entries:
        if entry.person_id not in inboxes:
            continue
        item = inboxes[entry.person_id].get(entry.entity_key)
        if item is None or item.policy.is_confidential:
            continue
        line = _format_line(tx, entry, item)
        line_key = serialize_text(remove_group_name(line))
        lines[line_key] = line
        keys.add(entry.entity_key)
        if routes[entry.person_id] in audience.named:
            accounts[line_key].add(routes[entry.person_id].account)
    if not lines:
        return None
    # Accounts are sorted, because the order in which they were planned can depend on who has voted.
    paragraphs = [_render_line(line, sorted(accounts[line_key])) for line_key, line in lines.items()]
    buttons = ButtonRow((button_for(Text("My inbox"), ShowInbox, group.id), mentions.OPT_IN_BUTTON))
    return MessageContent(
        (*paragraphs, buttons),
        group.locale,
        # Discord alerts with this text alone, so it must name every item.
        notification_text=join_lines(*(paragraph.text for paragraph in paragraphs))
        if len(lines) > 1
        else next(iter(lines.values())),
        notified_role_ids=audience.role_ids,
        mentioned_notification_keys=frozenset(keys),
    )


def _format_line(tx: UnitOfWork, entry: Notification, item: InboxItem) -> LazyText:
    # A voter's first notice must name the poll, because their silence can count from then on.
    is_singled_out = entry.reason is DeliveryReason.FALLBACK and item.policy.depends_on_vote
    if is_singled_out and not notified_voters.is_first_notice(tx, entry):
        return UNNAMED_ITEM_LINE
    return item.format_public_line()


def _render_line(line: LazyText, accounts: Sequence[AccountRef]) -> Paragraph:
    if not accounts:
        return Paragraph(line)
    return Paragraph(Text("{people}: {notice}", people=join_and(*accounts), notice=line))
