"""Rendering of office holders and their terms."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime

from bot.blocks import Button
from bot.contracts.interactions import Reply
from bot.domain.members import Role
from bot.i18n import Bold, LazyText, Text, TextArg, join_and
from bot.rendering.phrases import (
    format_name_or_placeholder,
    format_overflow_count,
    join_commas,
    join_sentences,
    join_with_overflow_count,
)
from bot.rendering.role_labels import format_office, format_role, format_term_end
from commands.common.offices.labels import MAX_NAMES_PER_SENTENCE, format_member_names
from commands.common.offices.terms_of_office import Office
from storage.members.memberships import Member


@dataclass
class ListedOffice:
    """An office on the group's page."""

    role: Role
    title: str | None
    holders: list[Member] = field(default_factory=list)
    successors: list[tuple[datetime, list[str]]] = field(default_factory=list)
    """The day of each handover, with the names of those who then take office."""


def format_office_holders(office: ListedOffice) -> LazyText:
    """Name an office, its holders and their successors: "Chair: Amina. From 1 December: Ben."."""
    labels = {Role.COORDINATOR: Text("Coordinator"), Role.FACILITATOR: Text("Facilitator")}
    label: TextArg = office.title or labels.get(office.role, Text("Member"))
    if office.role is Role.COORDINATOR and not office.title and len(office.holders) > 1:
        label = Text("Coordinators")
    names = _join_names([member.name for member in office.holders]) if office.holders else Text("nobody")
    is_unnamed = not office.title and office.role is not Role.COORDINATOR  # Its present holders are not listed.
    handovers = (
        Text("From {day}: {names}.", day=format_term_end(day), names=_join_names(successors))
        for day, successors in office.successors
    )
    return join_sentences(
        Text("{label}:", label=label) if is_unnamed else Text("{office}: {names}.", office=label, names=names),
        *handovers,
    )


def _join_names(names: Sequence[str]) -> TextArg:
    return join_with_overflow_count([*map(format_name_or_placeholder, names)], MAX_NAMES_PER_SENTENCE)


def format_role_and_terms(office: ListedOffice) -> LazyText | None:
    """Give the role that comes with a title, unless it is the ordinary one, and the ends of the holders' terms."""
    notes: list[LazyText] = [format_role(office.role)] if office.title and office.role is not Role.MEMBER else []
    ends = [(member.name, member.term_ends_at) for member in office.holders if member.term_ends_at]
    if len(ends) == len(office.holders) and len({end for _, end in ends}) == 1:
        notes.append(Text("until {day}", day=format_term_end(ends[0][1])))
    else:
        notes += (
            Text("{name}, until {day}", name=name, day=format_term_end(end))
            for name, end in ends[:MAX_NAMES_PER_SENTENCE]
        )
    return join_commas(notes) if notes else None


def format_ending_terms(holders: Sequence[Member]) -> LazyText:
    """Say whose elected terms end soon, with a sentence for each office and day."""
    terms: dict[tuple[datetime, Role, str | None], list[Member]] = {}
    for member in holders:
        assert member.term_ends_at is not None, "only a term with an end can be ending"
        terms.setdefault((member.term_ends_at, member.role, member.office_title), []).append(member)
    sentences = [
        Text(
            "The term of {names} as {role} ends on {day}.",
            names=_join_names([member.name for member in members]),
            role=format_office(role, title),
            day=format_term_end(ends_at),
        )
        for (ends_at, role, title), members in sorted(terms.items(), key=lambda item: item[0][0])
    ]
    hidden_count = len(sentences[MAX_NAMES_PER_SENTENCE:])
    return join_sentences(
        *sentences[:MAX_NAMES_PER_SENTENCE], format_overflow_count(hidden_count) if hidden_count else None
    )


def format_coordinators_stay_in_office_notice(coordinators: Sequence[str]) -> LazyText:
    """Format the notice that some coordinators remain in office although their terms have ended."""
    return Text(
        "These coordinators remain in office until they resign or are replaced: {names}.",
        names=join_and(*coordinators),
    )


def render_terms_ended_confirmation(
    outgoing: Sequence[Member],
    coordinators: Sequence[str],
    election_buttons: Sequence[Button],
    undo_buttons: Sequence[Button],
) -> Reply:
    """Render the new roles of those whose terms were ended, and the coordinators who remain."""
    texts: list[LazyText] = []
    for role, label in (
        (Role.MEMBER, Text("Role changed to member:")),
        (Role.OBSERVER, Text("Role changed to observer:")),
    ):
        if affected := [member for member in outgoing if Office.after_term(member).role is role]:
            texts.append(Text("{label} {names}", label=Bold(label), names=format_member_names(affected)))
    if coordinators:
        texts.append(format_coordinators_stay_in_office_notice(coordinators))
    return Reply.from_text(join_sentences(*texts), *undo_buttons, *(election_buttons if coordinators else ()))
