"""The statistics of a reporting period.

They are computed rather than entered, and members, the public and the recipient all get them from this module.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from bot.framework import hooks
from bot.framework.registry import Registry
from bot.framework.summaries import (
    ALWAYS,
    PrivilegedAct,
    StakeholderShare,
    SummaryContext,
    SummaryItem,
    SummarySection,
)
from bot.i18n import LazyText
from bot.models.members import Group
from commands.governance.reports import views
from commands.governance.reports.rules import ReportingPeriod
from commands.governance.reports.views import Heard, Turnout
from commands.polls.api import results
from storage import audit, reports
from storage.action_items import ActionItemEvent, ActionView, as_it_was
from storage.members import memberships
from storage.objections import comments
from storage.polls import closed
from storage.session import UnitOfWork

Context = SummaryContext[UnitOfWork]
TERMS_AHEAD: Final = timedelta(days=93)
"""A report mentions the terms of office that end within a quarter after its period."""


def context_of(
    registry: Registry[UnitOfWork],
    tx: UnitOfWork,
    group: Group,
    period: ReportingPeriod,
    at: datetime,
    *,
    is_outside: bool,
    begins: datetime = ALWAYS,
) -> Context:
    """Return the summary context for a reporting period, cut off at `now` if it has not ended.

    `is_outside` restricts it to what non-members may see. Anything that began before `visible_from` is left out.
    """
    since, until = (
        bound - datetime.resolution for bound in (period.begins(group.zone), period.ends(group.zone))
    )
    return SummaryContext(
        registry=registry,
        tx=tx,
        now=at,
        group=group,
        since=since,
        until=min(until, at),
        coordinates=False,
        is_outside=is_outside,
        begins=begins,
    )


def _span(context: Context) -> tuple[UnitOfWork, int, datetime, datetime, datetime]:
    return context.tx, context.group.id, context.since, context.until, context.begins


def items(context: Context, section: SummarySection) -> list[SummaryItem]:
    """List the summary items that all features contribute to a section, in feature order."""
    return context.registry.list_summary_items(section, context)


def summary(context: Context) -> list[LazyText]:
    """List a report's key figures, one line per subject. They name no person and no poll question."""
    numbers = (
        views.voted(_turnout(context)),
        views.objections(reports.objections(*_span(context))),
        views.comments(consultations(context)),
        views.meetings(reports.meetings(*_span(context))),
        views.members(reports.members(context.tx, context.group.id, context.until), _next_terms(context)),
        views.powers([*_powers(context)]),
    )
    return [*(item.text for item in items(context, SummarySection.SUMMARY)), *filter(None, numbers)]


def _next_terms(context: Context) -> list[datetime]:
    """List the end time of each term of office that ends next, if that is within the horizon.

    A report on an old period therefore says nothing about current terms.
    """
    ends = (membership.term_until for membership in memberships.with_term(context.tx, context.group.id))
    soon = [end for end in ends if end is not None and context.now < end <= context.until + TERMS_AHEAD]
    return [end for end in soon if end == soon[0]]


def _turnout(context: Context) -> list[Turnout]:
    """Return the turnout by stakeholder group in the polls that closed in the period.

    For outsiders, small groups are merged, because their figures would reveal how often one person voted.
    """
    voted, eligible, min_size = Counter[str](), Counter[str](), Counter[str]()
    for row in closed.closed_between(*_span(context)):
        result = results.get_outcome(context.tx, row, public=context.is_outside).result
        for line in (result.lines or (result.overall,)) if result else ():
            name = line.stakeholder or ""
            voted[name] += line.voted
            eligible[name] += line.seats
            min_size[name] = min(min_size[name] or line.seats, line.seats or min_size[name])
    names = [name for name in eligible if eligible[name]]
    merged: list[str] = [name for name in names if not name]
    if context.is_outside:
        by_size = sorted(names, key=min_size.__getitem__)
        merged += by_size[: results.how_many_joined([min_size[name] for name in by_size])]
    separate = [Turnout(name, voted[name], eligible[name]) for name in names if name not in merged]
    others = Turnout("", sum(voted[name] for name in {*merged}), sum(eligible[name] for name in {*merged}))
    return [*separate, others] if merged else separate


def list_power_uses(context: Context) -> list[reports.Deed]:
    """List the period's privileged acts, oldest first, except those undone within the period."""
    definitions = _get_powers(context)
    hidden = audit.hidden(context.tx, context.group.id, context.begins)
    acts: list[reports.Deed] = []
    for act in reports.deeds(context.tx, context.group.id, max(context.since, context.begins), context.until):
        if act.kind in definitions and (act.subject not in hidden or act.subject.startswith("#")):
            acts.append(act)
        elif undone := [
            earlier
            for earlier in acts
            if earlier.subject == act.subject and definitions[earlier.kind].undone_by == act.kind
        ]:
            acts.remove(undone[-1])
    return acts


def _get_powers(context: Context) -> dict[str, PrivilegedAct]:
    return {
        kind: definition
        for feature in context.registry.features
        for kind, definition in feature.powers.items()
    }


def _powers(context: Context) -> Iterable[LazyText]:
    counts = Counter(act.kind for act in list_power_uses(context))
    return (
        definition.words(counts[kind]) for kind, definition in _get_powers(context).items() if counts[kind]
    )


def consultations(context: Context) -> list[Heard]:
    """List the period's public comment polls with their current counts.

    The counts are not cut off at the end of the period, because responses often come later.
    """
    tx = context.tx
    return [
        Heard(f"P-{poll.number}", poll.question, comments.heard(tx, poll.id), comments.changing(tx, poll.id))
        for poll in reports.consultations(*_span(context))
    ]


def by_label(context: Context) -> list[list[ActionView]]:
    """Return labelled action items as they were at the end of the period, grouped by label.

    Cancelled items and those completed before the period are left out. Labels ignore case and accents.
    """
    events: dict[int, list[ActionItemEvent]] = {}
    for event in reports.labelled_steps(*_span(context)):
        events.setdefault(event.number, []).append(event)
    by_label: dict[str, list[ActionView]] = {}
    for current in reports.labelled_actions(*_span(context)):
        action_item = as_it_was(current, events.get(current.number, ()), context.until)
        if action_item.ended_at is None or (
            action_item.state == "done" and action_item.ended_at > context.since
        ):
            by_label.setdefault(action_item.line_folded, []).append(action_item)
    in_order = sorted(
        by_label, key=lambda label: re.sub("[0-9]+", lambda number: number[0].zfill(9), label)
    )  # Padding the numbers sorts C2 before C10.
    return [by_label[label] for label in in_order]


def shares(context: Context) -> list[StakeholderShare]:
    """List how each activity was divided among the stakeholder groups. This is for members only."""
    providers = context.registry.get_hooks(hooks.stakeholder_shares)
    return [share for provider in providers for share in provider(context) if any(share.counts.values())]
