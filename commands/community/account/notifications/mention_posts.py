"""The channel post that mentions members whom no private message reaches."""

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import field, replace
from functools import partial

from bot.addresses import AccountRef
from bot.blocks import Button, ButtonRow, ButtonStyle, Divider, Paragraph, Part, to_blocks
from bot.contracts.interactions import MessageContent
from bot.domain.delivery_log import DeliveryReason
from bot.framework.calls import button_for
from bot.framework.context import MessageContext
from bot.framework.inbox import UNNAMED_ITEM_LINE, InboxItem, Privacy, Rank
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, ShortDateTime, Text, TextArg, TimeStyle, join_and, map_text_args, to_text
from bot.rendering.phrases import join_lines, split_lines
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


@frozen
class _Row:
    """What the channel sees of an item."""

    text: LazyText
    button: Button | None = None
    sort_key: tuple[float, ...] = field(default=(math.inf,), compare=False)
    """A digest comes first. Labels come last, because their place must not tell what they stand for."""
    greeting: LazyText | None = None
    """What precedes the names and the text in a welcome."""
    title: LazyText | None = None
    """The first line of the text, if the others are news that may differ from one person to the next."""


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
    accounts: dict[_Row, set[AccountRef]] = {}
    keys = set()
    for entry in entries:
        if entry.person_id not in inboxes:
            continue
        item = inboxes[entry.person_id].get(entry.entity_key)
        if item is None:
            continue
        keys.add(entry.entity_key)
        named = accounts.setdefault(_make_row(tx, entry, item), set())
        if routes[entry.person_id] in audience.named:
            named.add(routes[entry.person_id].account)
    if not accounts:
        return None
    # Rows and accounts are sorted, because the order in which they were planned can depend on who has voted.
    ordered = sorted(accounts, key=lambda row: (row.sort_key, serialize_text(row.text)))
    blocks = to_blocks([_render_rows({row: tuple(sorted(accounts[row])) for row in ordered}), Divider()])
    # Discord alerts with this text alone, so it must name every item. It appends the names that are missing.
    lines = [block.text for block in blocks if isinstance(block, Paragraph)]
    first = next(iter(accounts))
    button: Button | None = button_for(Text("My inbox"), ShowInbox, group.id)
    if first.greeting and len(accounts) == 1:  # A lone welcome has one row of buttons.
        blocks = blocks[:1]
        button = replace(first.button, style=ButtonStyle.PRIMARY) if first.button else None
    return MessageContent(
        (*blocks, ButtonRow((button, mentions.OPT_IN_BUTTON))),
        group.locale,
        notification_text=join_lines(*lines) if len(accounts) > 1 else first.greeting or first.text,
        notified_role_ids=audience.role_ids,
        mentioned_notification_keys=frozenset(keys),
    )


def _make_row(tx: UnitOfWork, entry: Notification, item: InboxItem) -> _Row:
    # A voter's first notice must name the poll, because their silence can count from then on.
    is_singled_out = entry.reason is DeliveryReason.FALLBACK and item.policy.depends_on_vote
    if is_singled_out and not notified_voters.is_first_notice(tx, entry):
        return _Row(to_text(Bold(UNNAMED_ITEM_LINE)))
    if item.digest:
        return _Row(to_text(Bold(item.digest.format_mention())), item.open_button, (-math.inf,))
    if item.policy.privacy is not Privacy.PUBLIC:
        return _Row(to_text(Bold(item.policy.label)))
    button = (
        replace(item.open_button, style=ButtonStyle.PLAIN, screen_reader_context=None) if item.open_button else None
    )
    if item.policy.rank is Rank.WELCOME and item.news:
        return _Row(item.news, button, (-math.inf, 0), greeting=item.title)
    text = map_text_args(join_lines(Bold(item.title), item.summary), partial(_shorten_deadline, item))
    return _Row(text, button, item.sort_key, title=item.title if item.summary else None)


def _shorten_deadline(item: InboxItem, arg: TextArg) -> TextArg:
    """Leave an item's exact deadline to its card. The time of a meeting is the news itself, and stays."""
    if isinstance(arg, ShortDateTime) and arg.instant == item.due_at and item.calendar_event is None:
        return replace(arg, style=TimeStyle.BRIEF)
    return arg


def _render_rows(accounts: Mapping[_Row, tuple[AccountRef, ...]]) -> Iterator[Part]:
    """Render each item once. Where people have different news, the names come first, so that each finds their own."""
    by_title: dict[LazyText | None, list[_Row]] = defaultdict(list)
    for row in accounts:
        by_title[row.title].append(row)
    shared = {title: rows for title, rows in by_title.items() if title and len({accounts[row] for row in rows}) > 1}
    sections: dict[tuple[AccountRef, ...], list[_Row]] = defaultdict(list)
    for row in accounts:
        if row.title not in shared:
            sections[accounts[row]].append(row)
    for rows in shared.values():
        yield _render_item_with_several_news(rows, accounts)
    is_alone = not shared and len(sections) == 1
    for names in sorted(sections, key=bool):  # Below other people's names, a row for a role would seem to be theirs.
        has_names = bool(names) and not sections[names][-1].greeting
        yield Text("{label}:", label=join_and(*names)) if has_names and not is_alone else None
        yield _render_section(sections[names], names)
        yield to_text(join_and(*names)) if has_names and is_alone else None  # A long list would bury the news.


def _render_item_with_several_news(
    rows: Sequence[_Row], accounts: Mapping[_Row, Sequence[AccountRef]]
) -> Iterator[Part]:
    """Render an item's title, and below it each line of news once, after the names of those whom it concerns."""
    said: list[LazyText] = []
    for row in rows:
        title, summary = split_lines(row.text)
        lines = split_lines(summary)
        lines = [line for line in lines if line not in said] or lines
        news = join_lines(*lines)
        line = Text("{label}: {title}", label=join_and(*accounts[row]), title=news) if accounts[row] else news
        yield join_lines(None if said else title, line)
        yield ButtonRow((row.button,), is_beside_text=True)
        said += lines


def _render_section(rows: Sequence[_Row], accounts: Sequence[AccountRef]) -> Iterator[Part]:
    """Render the rows for the same people. Only a welcome names them itself."""
    for row in rows:
        if row.greeting and accounts:
            yield Text(
                "{welcome}, {names}. {text}", welcome=Bold(row.greeting), names=join_and(*accounts), text=row.text
            )
        else:
            yield join_lines(Bold(row.greeting) if row.greeting else None, row.text)
        yield ButtonRow((row.button,), is_beside_text=True)
