"""The wording of a decision's history."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from bot.blocks import Block, Paragraph
from bot.i18n import Bold, LazyText, LongDate, ShortDay, Text, join_and
from bot.rendering.phrases import (
    format_name_or_placeholder,
    format_participant,
    format_text_or_erased_placeholder,
    join_sentences,
)
from commands.governance.decisions.domain.history import DecisionEvent, DecisionEventKind, Standing
from commands.polls.views.determinations import format_designation, mark_disputed

_FIXED_LABELS: Final = {
    DecisionEventKind.ADOPTED: Text("Adopted"),
    DecisionEventKind.REJECTED: Text("Not adopted"),
    DecisionEventKind.RECORDED: Text("Recorded as final"),
    DecisionEventKind.APPEAL_LAPSED: Text("Appeal lapsed for lack of support"),
    DecisionEventKind.REINSTATED: Text("Decision reinstated"),
}


def _format_outcome(event: DecisionEvent) -> LazyText:
    outcome = event.outcome
    assert outcome is not None, "the event declared an outcome"
    return format_designation(outcome.designation, outcome.winning_options, is_adopted=outcome.is_adopted)


def format_event_label(event: DecisionEvent) -> LazyText:
    """Say who did what, without a full stop: "Challenge from Ben"."""
    name = format_name_or_placeholder(event.actor_name)
    parties = join_and(*(format_participant(case.appellant) for case in event.cases))
    match event.kind:
        case DecisionEventKind.DETERMINED:
            return Text("{word}, as determined by {name}", word=_format_outcome(event), name=name)
        case DecisionEventKind.CHALLENGED:
            return Text("Challenge from {name}", name=name)
        case DecisionEventKind.MAINTAINED:
            return Text("Outcome maintained by {name}, in response to {names}", name=name, names=parties)
        case DecisionEventKind.CHANGED:
            return Text(
                "Outcome changed to “{outcome}” by {name}, in response to {names}",
                outcome=_format_outcome(event),
                name=name,
                names=parties,
            )
        case DecisionEventKind.RESPONSE_ACCEPTED:
            return Text("Response accepted by {name}", name=name)
        case DecisionEventKind.APPEALED if body := event.cases[0].appeal_body:
            return Text("Appeal from {name} to {body}", name=name, body=body)
        case DecisionEventKind.APPEALED:
            return Text("Appeal from {name}", name=name)
        case DecisionEventKind.APPEAL_SUPPORTED:
            return Text("Appeal supported by {name}", name=name)
        case DecisionEventKind.CONFIRMED:
            return Text("Outcome confirmed by {name}, on appeal from {names}", name=name, names=parties)
        case DecisionEventKind.SET_ASIDE:
            return Text("Outcome set aside by {name}, on appeal from {names}", name=name, names=parties)
        case DecisionEventKind.SUPERSEDED if not event.other_decision_id:
            return Text("Superseded by a later decision")
        case DecisionEventKind.SUPERSEDED:
            return Text("Superseded by {decision}", decision=event.other_decision_id)
        case DecisionEventKind.SUPERSEDES:
            return Text("Supersedes {decision}", decision=event.other_decision_id)
        case kind:
            return _FIXED_LABELS[kind]


def format_event(event: DecisionEvent, label: LazyText, day: ShortDay | LongDate) -> LazyText:
    """Format an event with a label, its day and any reasons."""
    text = format_text_or_erased_placeholder(event.text)
    line = Text("{label}: {title}", label=label, title=text) if event.has_reasons else Text("{text}.", text=label)
    return Text("{day} · {text}", day=day, text=line)


def render_history(events: Sequence[DecisionEvent], objection_steps: Mapping[int, Block]) -> tuple[Block, ...]:
    """Render a history for a chat, in the order of the audit log, or nothing while the outcome is its only step.

    Args:
        objection_steps: The steps of the poll's objections, by the sequence number of their audit entries.
    """
    steps = dict(objection_steps)
    for event in events:
        label = Text("{title}", title=Bold(format_event_label(event)))
        steps[event.seq] = Paragraph(format_event(event, label, ShortDay(event.occurred_at)))
    return tuple(steps[seq] for seq in sorted(steps)) if len(steps) > 1 else ()


def format_minutes_line(event: DecisionEvent, decision_short_id: str) -> LazyText:
    """Format an event for the minutes of the meeting in which it happened."""
    label = Text("{label}: {title}", label=decision_short_id, title=format_event_label(event))
    if not event.has_reasons:
        return Text("{text}.", text=label)
    return Text("{word}. {text}", word=label, text=format_text_or_erased_placeholder(event.text))


def format_reasons(event: DecisionEvent) -> LazyText:
    """Quote the rationale of a determination, or of a response that changed the outcome."""
    name = format_name_or_placeholder(event.actor_name)
    return Text("{name} wrote: “{text}”", name=name, text=format_text_or_erased_placeholder(event.text))


def format_standing(standing: Standing, undisputed_label: LazyText | None) -> LazyText:
    """Say what a decision's outcome was at some time, without a full stop.

    Args:
        undisputed_label: The label that its poll's responses give it, or None if it is known by its designation.
    """
    if standing.is_set_aside:
        return Text("Overturned on appeal")
    if standing.ended:
        return format_event_label(standing.ended)
    label = undisputed_label or _format_outcome(standing.decided)
    pending = standing.pending_cases
    return mark_disputed(label, is_appeal=any(case.level for case in pending)) if pending else label


def format_later_changes(events: Iterable[DecisionEvent], timezone: str) -> LazyText | None:
    """Say what some later events did to an outcome, as in "Set aside on Thu 3 Dec.", or return None if nothing."""
    notes = [_format_change(event, ShortDay(event.occurred_at, timezone)) for event in events if event.changes_standing]
    return join_sentences(*notes) if notes else None


def _format_change(event: DecisionEvent, day: ShortDay) -> LazyText:
    match event.kind:
        case DecisionEventKind.SET_ASIDE:
            return Text("Set aside on {day}.", day=day)
        case DecisionEventKind.SUPERSEDED if not event.other_decision_id:
            return Text("Superseded by a later decision on {day}.", day=day)
        case DecisionEventKind.SUPERSEDED:
            return Text("Superseded by {decision} on {day}.", decision=event.other_decision_id, day=day)
        case DecisionEventKind.REINSTATED:
            return Text("Reinstated on {day}.", day=day)
        case DecisionEventKind.CHANGED:
            return Text("Changed on {day} to “{outcome}”.", day=day, outcome=_format_outcome(event))
        case _:
            return Text("Determined again on {day} as “{outcome}”.", day=day, outcome=_format_outcome(event))
