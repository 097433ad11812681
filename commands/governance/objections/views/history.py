"""The history of an objection or a public comment, in chat, in minutes and in files."""

from collections.abc import Iterator, Sequence

from bot.blocks import Block, Button, ButtonRow, Paragraph, to_blocks
from bot.i18n import Bold, LazyText, ShortDay, StakeholderName, Text, join_and
from bot.rendering.phrases import (
    format_name_or_placeholder,
    format_text_or_erased_placeholder,
    join_lines,
    with_badge,
)
from commands.governance.objections.views import cards, public_comments
from commands.polls.views.labels import format_objection_author
from storage.objections.history import History, ObjectionEvent, ObjectionEventKind
from storage.objections.objections import Objection, ObjectionSupporter

_TEXTLESS_KINDS = ObjectionEventKind.MAINTAINED, ObjectionEventKind.RESOLVED, ObjectionEventKind.WITHDRAWN


def format_event_label(objection: Objection, event: ObjectionEvent) -> LazyText:
    """Say who did what, without a full stop: "Response from Ana"."""
    return _format_label(objection, event.kind, event.actor_name)


def _format_label(objection: Objection, kind: ObjectionEventKind, actor_name: str) -> LazyText:
    name = format_objection_author(objection)
    match kind:
        case ObjectionEventKind.RAISED if objection.is_comment:
            return Text("Comment from {name}", name=name)
        case ObjectionEventKind.RAISED if objection.is_dispute:
            return Text("Dispute from {name}", name=name)
        case ObjectionEventKind.RAISED:
            return Text("Objection from {name}", name=name)
        case ObjectionEventKind.REWORDED:
            return Text("Reworded by {name}", name=name)
        case ObjectionEventKind.RESPONDED:
            return Text("Response from {name}", name=format_name_or_placeholder(actor_name))
        case ObjectionEventKind.MAINTAINED:
            return Text("Kept open by {name}", name=name)
        case ObjectionEventKind.RESOLVED:
            return Text("Resolved by {name}", name=name)
        case ObjectionEventKind.WITHDRAWN:
            return Text("Withdrawn by {name}", name=name)
        case ObjectionEventKind.OVERRULED:
            return Text("Overruled by {name}", name=format_name_or_placeholder(actor_name))


def format_event_text(event: ObjectionEvent) -> LazyText | None:
    """Return what was written, a placeholder if it was erased, or None for an act without words."""
    return None if event.kind in _TEXTLESS_KINDS else format_text_or_erased_placeholder(event.text)


def render_objection(
    objection: Objection, history: History, supporters: Sequence[ObjectionSupporter], buttons: Sequence[Button]
) -> tuple[Block, ...]:
    """Render an objection or a public comment with each of the given events, its supporters and its buttons."""
    current = max(index for index, event in enumerate(history) if event.is_wording)
    earlier = [join_lines(*_format_event(objection, event)) for event in history[:current]]
    earlier_numbers = history[current].earlier_supporter_numbers
    names = [each.participant.name for each in supporters if each.participant_number not in earlier_numbers]
    statement = [*_format_event(objection, history[current], is_current=True), *_format_supporters(names)]
    # A shortened or a public history may lack the wordings under which the other supporters would be named.
    others = [each for each in supporters if each.participant_number in earlier_numbers]
    named = {name for event in history[:current] for name in event.supporter_names}
    if others := [each for each in others if each.participant.name not in named]:
        earlier_names = join_and(*(each.participant.name for each in others))
        statement.append(Text("Also objecting, with an earlier wording: {names}.", names=earlier_names))
    later = [line for event in history[current + 1 :] for line in _format_event(objection, event)]
    support = cards.make_support_button(objection)
    if not (later and support in buttons):
        return to_blocks([*earlier, join_lines(*statement, *later), ButtonRow(buttons)])
    # Below a response, "I also object" would seem to answer that.
    other_buttons = ButtonRow(button for button in buttons if button != support)
    return to_blocks([*earlier, join_lines(*statement), ButtonRow([support]), join_lines(*later), other_buttons])


def render_steps(objection: Objection, history: History, supporters: Sequence[ObjectionSupporter]) -> dict[int, Block]:
    """Render each event by its sequence number. It names its objection, so that it can stand among other events."""
    kind = Text("Dispute", context="noun") if objection.is_dispute else Text("Objection")
    subject = Text("{word} {text}", word=kind, text=objection.short_id)
    current = [event for event in history if event.is_wording][-1]
    names = [
        each.participant.name for each in supporters if each.participant_number not in current.earlier_supporter_numbers
    ]
    steps: dict[int, Block] = {}
    for event in history:
        lines = _format_event(objection, event, is_current=event is current, subject=subject)
        steps[event.seq] = Paragraph(join_lines(*lines, *_format_supporters(names if event is current else ())))
    return steps


def _format_event(
    objection: Objection, event: ObjectionEvent, *, is_current: bool = False, subject: LazyText | None = None
) -> Iterator[LazyText]:
    label = format_event_label(objection, event)
    if event.kind is ObjectionEventKind.RAISED or is_current:
        label = _format_author(objection, is_current=is_current)
        if event.kind is ObjectionEventKind.REWORDED:
            label = Text("Reworded by {name}", name=label)
    text = format_event_text(event)
    line = Text("{label}: {title}", label=label, title=text) if text else Text("{text}.", text=label)
    if subject:
        line = Text("{day} · {text}", day=subject, text=line)
    yield Text("{day} · {text}", day=ShortDay(event.occurred_at), text=line)
    if event.remedy:
        yield cards.format_remedy(format_text_or_erased_placeholder(event.remedy))
    yield from _format_supporters(event.supporter_names)


def _format_author(objection: Objection, *, is_current: bool) -> LazyText:
    """Name an author with whom they speak for. A commenter's organisation and opinion belong to the latest wording."""
    name: LazyText = Text("{name}", name=Bold(format_objection_author(objection)))
    if not objection.is_comment and objection.stakeholder:
        return Text("{name} ({note})", name=name, note=StakeholderName(objection.stakeholder))
    if is_current and objection.organization:
        organization = with_badge(objection.organization, Text("unverified"))
        name = Text("{name}, {organisation}", name=name, organisation=organization)
    if is_current and objection.opinion:
        return Text("{name} ({note})", name=name, note=public_comments.OPINION_LABELS[objection.opinion])
    return name


def _format_supporters(names: Sequence[str]) -> list[LazyText]:
    return [Text("Also objecting: {names}.", names=join_and(*names))] if names else []


def format_wordless_minutes_line(objection: Objection, kind: ObjectionEventKind) -> LazyText:
    """Format an act of an objection's author for the minutes, without anything that they wrote."""
    author = format_objection_author(objection)
    if kind is ObjectionEventKind.RESOLVED:
        return Text("{name} confirmed that their objection was resolved.", name=author)
    if kind is ObjectionEventKind.MAINTAINED:
        return Text("{name} maintains their objection.", name=author)
    return Text("{text}.", text=_format_label(objection, kind, ""))


def format_erased_minutes_line(comment: Objection, kind: ObjectionEventKind) -> LazyText:
    """Format a comment's wording for the minutes, as it reads once its text has been erased."""
    return Text("{label}: {title}", label=_format_label(comment, kind, ""), title=format_text_or_erased_placeholder(""))


def format_minutes_line(objection: Objection, event: ObjectionEvent) -> LazyText:
    """Format an event for the minutes of the meeting in which it happened."""
    author = format_objection_author(objection)
    text = format_event_text(event)
    if text is None:
        return format_wordless_minutes_line(objection, event.kind)
    if event.kind is ObjectionEventKind.RAISED and not objection.is_comment:
        return Text("{name} objected: {reason}", name=author, reason=text)
    if event.is_response and not objection.is_comment:
        name = format_name_or_placeholder(event.actor_name)
        return Text("{name} responded to an objection: {reply}", name=name, reply=text)
    return Text("{label}: {title}", label=format_event_label(objection, event), title=text)
