"""What waits for a person, as their inbox and their daily message show it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from bot.blocks import Block, Button, ButtonRow, Divider, Footnote, Heading, Paragraph, make_button
from bot.framework.buttons import make_command_menu, page_link
from bot.framework.email_updates import GROUP_MARK
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, Code, LazyText, Plural, Text, verbatim
from bot.models.interactions import Reply
from bot.rendering.phrases import (
    activity,
    and_more,
    and_who_facilitates,
    join_lines,
    name_or_erased,
    text_or_erased,
    what_waits,
    with_group_name,
    with_label,
)
from bot.rendering.plain_text import list_buttons
from bot.rendering.reply_json import deserialize_reply
from bot.rendering.role_labels import gone_words
from storage.account.change_notices import ChangeNotice
from storage.groups.activity import OwnGroup

ME = "me"
_ABOUT = Text("Convenor helps working groups decide: ask a question, vote with one tap, and keep a record.")
THINGS = 5
"""How many waiting things are shown at once, and how many groups."""


def inbox(
    needs: Sequence[InboxItem],
    page: int,
    groups: Sequence[OwnGroup],
    here: Button | None,
    start: Sequence[Button],
    page_at: datetime | None = None,
) -> Reply:
    """`here` joins or starts a group, where that is possible; `start` are the buttons at the foot. `page_at`: the
    time, if it is a page on the web."""
    first = (page - 1) * THINGS
    blocks: list[Block] = [Heading(what_waits(len(needs)))]
    if not needs and not groups:  # Somebody new, such as on the Home tab of Slack.
        blocks = [Heading(Text("Convenor")), Paragraph(_ABOUT)]
    addresses: dict[int | None, str] = {
        group.id: group.address or f"{GROUP_MARK}{group.id}" for group in groups
    }
    for need in needs[first : first + THINGS]:
        blocks += (need.on_page(page_at, addresses.get(need.group, "")),) if page_at else _thing(need)
    left = len(needs) - first - THINGS
    if left > 0:
        blocks += [
            Paragraph(and_more(left)),
            ButtonRow((Button(Text("Next", context="page"), ME, (("page", str(page + 1)),)),)),
        ]
    blocks.append(Divider())
    if not groups:
        text = Text("You are in no group yet.")
        if here is None and page_at is None:
            text = Text(
                "You are in no group yet. To start one, type {line} in its channel.", line=Code("/manage")
            )
        blocks.append(Paragraph(text))
    for group in groups[:THINGS]:
        blocks += _group(group, is_page=page_at is not None)
    if len(groups) > THINGS:
        others = [make_button(verbatim(group.name), "group show", group.id) for group in groups[THINGS:]]
        blocks.append(make_command_menu(Text("Other groups"), others))
    if here is not None:
        blocks.append(ButtonRow((here,)))
    return Reply((*blocks, Divider(), ButtonRow(tuple(start))))


def _thing(need: InboxItem) -> tuple[Block, ...]:
    """A screen reader that comes to a button alone says what it is about."""
    buttons = tuple(replace(button, about=button.about or need.text) for button in need.buttons)
    return (Paragraph(need.text), *((ButtonRow(buttons),) if buttons else ()))


def _group(group: OwnGroup, *, is_page: bool) -> Iterator[Block]:
    who = [group.facilitator] if group.facilitator else []
    name = Bold(group.name)
    if not group.is_present:
        waits = Text("You wait to be let in to {group}.", group=name)
        yield Paragraph(gone_words(name, lost_role=group.lost_role) if group.gone else waits)
        return
    address = group.address if is_page else ""
    yield Paragraph(
        join_lines(
            page_link(name, address),
            and_who_facilitates(activity(group.polls, group.actions, group.requests), who),
        )
    )
    if not address:  # Else its page has all that.
        yield ButtonRow(
            (
                make_button(Text("Polls"), "poll list", group.id),
                make_button(Text("Actions"), "action list", group.id),
                make_button(Text("Group"), "group show", group.id),
            )
        )
    if group.missed:
        missed = Plural(
            "{n} poll opened before you joined.", "{n} polls opened before you joined.", n=group.missed
        )
        yield Paragraph(missed)
        yield ButtonRow((make_button(Text("Show them"), "poll list", group.id),))


def daily(things: Sequence[InboxItem | Paragraph], group: str, *, has_foot: bool) -> tuple[Block, ...]:
    """Render the daily message. It names every item, and the first ones have buttons.

    A paragraph stands for an item that has been dealt with. The foot has **Settings**, and `group` if it is the
    reader's only one.
    """
    waiting = sum(isinstance(each, InboxItem) for each in things)
    blocks: list[Block] = [Heading(what_waits(waiting))] if len(things) != 1 else []
    for each in things[:THINGS]:
        blocks += _thing(each) if isinstance(each, InboxItem) else (each,)
    if others := [each.text for each in things[THINGS:] if isinstance(each, InboxItem)]:
        blocks += [*map(Paragraph, others), ButtonRow((Button(Text("Open inbox"), ME),))]
    if not has_foot:
        return tuple(blocks)
    if group:
        blocks.append(Footnote(verbatim(group)))
    return (*blocks, ButtonRow((Button(Text("Settings"), "settings"),)))


def push(things: Sequence[InboxItem | Paragraph]) -> LazyText | None:
    """For phones. A single thing speaks for itself."""
    needs = [each for each in things if isinstance(each, InboxItem)]
    if len(needs) < 2:
        return needs[0].push if needs else None
    return Text("{title}. First: {first}", title=what_waits(len(needs)), first=needs[0].text)


def unreached() -> InboxItem:
    """For who wants messages, and whose platform refuses them."""
    allow = Button(Text("How to allow it"), "help", (("topic", "messages"),))
    return InboxItem(Text("I cannot message you."), (allow,), trouble=True, at_once=False, page=allow)


def how_to_allow(advice: LazyText | None) -> Reply:
    """Explain how to allow private messages, with the platform's own `advice` if it has any."""
    where = advice or Text(
        "Your workspace may have switched my messages off. An administrator can allow them."
    )
    again = Button(Text("Yes, message me"), "settings", (("messages", "daily"),))
    return Reply((Paragraph(where), Paragraph(Text("Then press this button.")), ButtonRow((again,))))


def change(notice: ChangeNotice, happened: Text, elsewhere: str, page: str | Button) -> InboxItem:
    """`happened`: the words of its entry in the record."""
    text: LazyText = with_label(Text("{happened}:", happened=happened), text_or_erased(notice.title))
    if notice.is_undone:
        text = Text("{name} took this back. {change}", name=name_or_erased(notice.name), change=text)
    elif notice.reason:
        text = join_lines(
            text, Text("{name}: {text}", name=name_or_erased(notice.name), text=text_or_erased(notice.reason))
        )
    elif notice.name:
        text = join_lines(text, Text("By {name}.", name=name_or_erased(notice.name)))
    buttons = tuple(list_buttons(deserialize_reply(notice.offers).blocks)) if notice.offers else ()
    return InboxItem(with_group_name(elsewhere, text), buttons, key=notice.thing, page=page)
