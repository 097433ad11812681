"""Counts what happened in a period. Nobody writes these numbers, and members, the public and a receiver read them from
this one place."""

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
"""A report names the terms that end in the quarter after it."""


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
    """Its last moment is `at` at the latest."""
    since, until = (
        each - datetime.resolution for each in (period.begins(group.zone), period.ends(group.zone))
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
    """What all features tell, in their order."""
    return context.registry.list_summary_items(section, context)


def summary(context: Context) -> list[LazyText]:
    """The numbers, a line for each subject. It names no person and no question."""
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
    """The end of each term that ends next, if that is soon. An old report says nothing of today's terms."""
    ends = (seat.term_until for seat in memberships.with_term(context.tx, context.group.id))
    soon = [end for end in ends if end is not None and context.now < end <= context.until + TERMS_AHEAD]
    return [end for end in soon if end == soon[0]]


def _turnout(context: Context) -> list[Turnout]:
    """By stakeholder group, in the polls that closed. Outside the group, small ones are counted together: their number
    would tell how often one person voted."""
    voted, could, people = Counter[str](), Counter[str](), Counter[str]()
    for row in closed.closed_between(*_span(context)):
        result = results.get_outcome(context.tx, row, public=context.is_outside).result
        for line in (result.lines or (result.overall,)) if result else ():
            name = line.stakeholder or ""
            voted[name] += line.voted
            could[name] += line.seats
            people[name] = min(people[name] or line.seats, line.seats or people[name])
    names = [name for name in could if could[name]]
    together: list[str] = [name for name in names if not name]
    if context.is_outside:
        by_size = sorted(names, key=people.__getitem__)
        together += by_size[: results.how_many_joined([people[name] for name in by_size])]
    alone = [Turnout(name, voted[name], could[name]) for name in names if name not in together]
    others = Turnout("", sum(voted[name] for name in {*together}), sum(could[name] for name in {*together}))
    return [*alone, others] if together else alone


def list_power_uses(context: Context) -> list[reports.Deed]:
    """List the uses of power in the period, oldest first. What was taken back in the same period does not count."""
    powers = _get_powers(context)
    hidden = audit.hidden(context.tx, context.group.id, context.begins)
    used: list[reports.Deed] = []
    for deed in reports.deeds(
        context.tx, context.group.id, max(context.since, context.begins), context.until
    ):
        if deed.kind in powers and (deed.subject not in hidden or deed.subject.startswith("#")):
            used.append(deed)
        elif undone := [
            each for each in used if each.subject == deed.subject and powers[each.kind].undone_by == deed.kind
        ]:
            used.remove(undone[-1])
    return used


def _get_powers(context: Context) -> dict[str, PrivilegedAct]:
    return {kind: power for feature in context.registry.features for kind, power in feature.powers.items()}


def _powers(context: Context) -> Iterable[LazyText]:
    often = Counter(deed.kind for deed in list_power_uses(context))
    return (power.words(often[kind]) for kind, power in _get_powers(context).items() if often[kind])


def consultations(context: Context) -> list[Heard]:
    """Their comments and answers as they are now: answers often come after the end of a period."""
    tx = context.tx
    return [
        Heard(f"P-{each.number}", each.question, comments.heard(tx, each.id), comments.changing(tx, each.id))
        for each in reports.consultations(*_span(context))
    ]


def by_label(context: Context) -> list[list[ActionView]]:
    """The actions of each label as they were at the end, without cancelled ones. Capitals and accents do not matter."""
    steps: dict[int, list[ActionItemEvent]] = {}
    for step in reports.labelled_steps(*_span(context)):
        steps.setdefault(step.number, []).append(step)
    found: dict[str, list[ActionView]] = {}
    for now in reports.labelled_actions(*_span(context)):
        action = as_it_was(now, steps.get(now.number, ()), context.until)
        if action.ended_at is None or (action.state == "done" and action.ended_at > context.since):
            found.setdefault(action.line_folded, []).append(action)
    in_order = sorted(
        found, key=lambda label: re.sub("[0-9]+", lambda number: number[0].zfill(9), label)
    )  # C2, C10
    return [found[label] for label in in_order]


def shares(context: Context) -> list[StakeholderShare]:
    """How each thing was shared between the stakeholder groups. Only members read that."""
    tellers = context.registry.get_hooks(hooks.stakeholder_shares)
    return [share for tell in tellers for share in tell(context) if any(share.counts.values())]
