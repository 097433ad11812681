"""Rendering of office holders and their terms."""

from __future__ import annotations

from collections.abc import Sequence

from bot.blocks import Button
from bot.contracts.interactions import Reply
from bot.domain.members import Role
from bot.i18n import Bold, LazyText, Text, join_and
from bot.rendering.phrases import (
    format_name_or_placeholder,
    join_sentences,
)
from bot.rendering.role_labels import format_term_end
from commands.common.offices.labels import format_member_names
from commands.common.offices.terms_of_office import Office
from storage.members.memberships import Member


def format_office_holder(member: Member) -> LazyText:
    """Format a member's name, adding the end of the term for a coordinator who has one."""
    if member.term_ends_at is None or member.role is not Role.COORDINATOR:
        return format_name_or_placeholder(member.name)
    return Text("{name}, until {day}", name=member.name, day=format_term_end(member.term_ends_at))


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
