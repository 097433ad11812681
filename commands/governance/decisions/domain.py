"""Pure rules for decisions: which outcomes the votes allow, who hears appeals, and deadlines.

Votes decide by themselves unless the charter leaves the outcome to a person, as with rough consensus, a
hum, the GNSO and the W3C. That person gives a rationale, and members can challenge it. The designations
come from the GNSO Working Group Guidelines section 3.6, RFC 2418 section 3.3, RFC 7282 and the W3C Process
section 5.2.1.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from enum import StrEnum
from typing import Final

from bot.domain.charter_values import (
    DEFAULT_APPEAL_STAGE,
    DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT,
    AppealStage,
)
from bot.i18n import Text
from commands.polls.domain.consensus_levels import is_adopting_designation
from commands.polls.selectors import determination

IMPLEMENTATION_UPDATE_INTERVAL: Final = timedelta(days=91)
"""Time after the last status update at which facilitators are asked for another."""


class AppealRuling(StrEnum):
    """The ruling on an appeal."""

    CONFIRMED = "confirmed"
    SET_ASIDE = "set-aside"


APPEAL_RULING_LABELS: Final = (
    (AppealRuling.CONFIRMED, Text("Confirm outcome")),
    (AppealRuling.SET_ASIDE, Text("Set aside")),
)


# Outcomes

DEFAULT_DESIGNATIONS: Final = ("consensus", "rough consensus", "strong support", "no consensus")
"""The designations that apply if the charter names none."""


class DesignationRuledOutMessages:
    """Messages that explain why the votes and objections rule out a designation."""

    OPPOSED = Text("At least one member is opposed.")
    UNOPPOSED = Text("No one is opposed.")
    OBJECTION_SUSTAINED = Text("At least one objection remains unresolved.")
    NO_OBJECTION = Text("There are no unresolved objections.")
    UNSUPPORTED = Text("No one has supported the proposal.")
    UNANSWERED_OBJECTION = Text("An objection is still awaiting a response.")
    UNANSWERED_COMMENT = Text("At least one comment needs a response before the outcome is determined.")
    NO_MAJORITY = Text("The votes in favour do not outnumber the votes against.")
    MAJORITY = Text("There are more votes in favour than against.")
    NOT_UNANIMOUS = Text("Support is not unanimous.")
    NO_QUORUM = Text("The quorum was not reached.")


def find_designation_exclusion_reason(
    outcome: str, designations: Sequence[str], evidence: determination.ConsensusEvidence
) -> Text | None:
    """Return why the votes and objections contradict a designation, or None if they do not.

    Matters of judgement, such as the size of "a small minority", are left to the person who determines the outcome.

    Args:
        outcome: The designation to check.
        designations: All designations of the charter. They decide how "consensus" is understood.
        evidence: The poll's votes, objections and comments.
    """
    against = evidence.against_count
    supporters = evidence.in_favor_count
    if supporters is not None and evidence.silence_is_consent:
        supporters += evidence.silent_count
    sustained = evidence.open_objection_count + evidence.overruled_objection_count > 0
    opposed = sustained or bool(against)
    unopposed = not opposed and against is not None
    lacks_majority = supporters is not None and against is not None and supporters <= against
    checks: tuple[tuple[bool, Text], ...] = ()
    match outcome:
        case "full consensus":
            checks = (
                (opposed, DesignationRuledOutMessages.OPPOSED),
                (supporters == 0, DesignationRuledOutMessages.UNSUPPORTED),
            )
        case "unanimity":
            missing = evidence.in_favor_count is not None and evidence.in_favor_count < evidence.eligible_count
            checks = (
                (opposed, DesignationRuledOutMessages.OPPOSED),
                (missing, DesignationRuledOutMessages.NOT_UNANIMOUS),
            )
        case "consensus" if "dissent" in designations:
            checks = (
                (sustained, DesignationRuledOutMessages.OBJECTION_SUSTAINED),
                (evidence.in_favor_count == 0, DesignationRuledOutMessages.UNSUPPORTED),
            )
        case "dissent":
            checks = ((not sustained, DesignationRuledOutMessages.NO_OBJECTION),)
        case "consensus":
            checks = (
                (supporters == 0, DesignationRuledOutMessages.UNSUPPORTED),
                (lacks_majority, DesignationRuledOutMessages.NO_MAJORITY),
            )
        case "strong support but significant opposition":
            checks = (
                (unopposed, DesignationRuledOutMessages.UNOPPOSED),
                (lacks_majority, DesignationRuledOutMessages.NO_MAJORITY),
            )
        case "divergence":
            checks = (
                (
                    unopposed and bool(supporters) and not evidence.has_too_few_votes,
                    DesignationRuledOutMessages.UNOPPOSED,
                ),
            )
        case "minority view":
            has_majority = supporters is not None and not lacks_majority and not evidence.has_too_few_votes
            checks = (
                (supporters == 0, DesignationRuledOutMessages.UNSUPPORTED),
                (has_majority, DesignationRuledOutMessages.MAJORITY),
            )
        case "rough consensus":
            # RFC 7282: all issues are addressed, but not necessarily accommodated. No votes are required,
            # because support may come from elsewhere, such as a mailing list, as the chair's rationale
            # explains.
            checks = ((evidence.unanswered_objection_count > 0, DesignationRuledOutMessages.UNANSWERED_OBJECTION),)
        case _:
            pass
    if outcome in _REQUIRING_QUORUM:
        checks = ((evidence.has_too_few_votes, DesignationRuledOutMessages.NO_QUORUM), *checks)
    if is_adopting_designation(outcome):
        checks = (
            *checks,
            (evidence.unanswered_comment_count > 0, DesignationRuledOutMessages.UNANSWERED_COMMENT),
        )
    return next((reason for applies, reason in checks if applies), None)


_REQUIRING_QUORUM: Final = ("full consensus", "consensus", "strong support but significant opposition")
"""Designations that cannot be chosen if too few members voted."""


def find_designation_by_name(raw: str, designations: Sequence[str]) -> str | None:
    """Return the designation that the input names in full or by prefix, or None without a unique match."""
    query = _normalize_words(raw)
    exact = [designation for designation in designations if _normalize_words(designation) == query]
    matches = exact or [
        designation for designation in designations if query and _normalize_words(designation).startswith(query)
    ]
    return matches[0] if len(matches) == 1 else None


def _normalize_words(raw: str) -> str:
    return " ".join(raw.casefold().replace("-", " ").replace("_", " ").split())


# Deadlines and appeal stages


def compute_deadline(start: datetime, duration: timedelta) -> datetime:
    """Return `start + duration`, rounded up to the minute because deadlines are displayed to the minute."""
    until = start + duration
    truncated = until.replace(second=0, microsecond=0)
    return truncated if truncated == until else truncated + timedelta(minutes=1)


def get_challenge_response_period(stages: Sequence[AppealStage]) -> timedelta:
    """Return the time allowed for responding to a challenge."""
    return (stages[0].time_limit if stages else None) or DEFAULT_DETERMINATION_AND_APPEAL_TIME_LIMIT


def list_appeal_stages(stages: Sequence[AppealStage]) -> tuple[AppealStage, ...]:
    """List the stages that hear appeals, in order.

    A charter's first stage responds to the challenge and is left out. If there is no other, a neutral
    facilitator decides, which is represented by a stage with an empty name.
    """
    return tuple(stages[1:]) or (DEFAULT_APPEAL_STAGE,)
