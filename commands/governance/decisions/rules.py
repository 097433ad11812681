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

from bot.i18n import Text
from bot.models.charter_values import AppealStage
from commands.polls.api.results import determination, meaning

ANSWER_WITHIN: Final = timedelta(days=7)
"""Time to determine an outcome, respond to a challenge or decide an appeal, unless the charter sets one."""
FOLLOW_UP_EVERY: Final = timedelta(days=91)
"""Time after the last status update at which facilitators are asked for another."""


class Ruling(StrEnum):
    """The ruling on an appeal."""

    CONFIRMED = "confirmed"
    SET_ASIDE = "set-aside"


RULINGS: Final = ((Ruling.CONFIRMED, Text("Confirm outcome")), (Ruling.SET_ASIDE, Text("Set aside")))


# Outcomes

OUTCOMES: Final = ("consensus", "rough consensus", "strong support", "no consensus")
"""The designations that apply if the charter names none."""


class Cause:
    """Messages that explain why the votes and objections rule out a designation."""

    OPPOSED = Text("Somebody is against it.")
    UNOPPOSED = Text("Nobody is against it.")
    SUSTAINED = Text("An objection was not given up.")
    UNSUSTAINED = Text("No objection is open.")
    UNSUPPORTED = Text("Nobody supports it.")
    UNANSWERED = Text("An objection has no answer yet.")
    UNHEARD = Text("A comment has no answer yet.")
    FEW = Text("No more are for it than against it.")
    MOST = Text("More are for it than against it.")
    NOT_ALL = Text("Not everybody supports it.")
    TOO_FEW = Text("Too few voted.")


def why_excluded(outcome: str, among: Sequence[str], evidence: determination.Evidence) -> Text | None:
    """Return why the votes and objections contradict a designation, or None if they do not.

    Matters of judgement, such as the size of "a small minority", are left to the person who determines the outcome.

    Args:
        outcome: The designation to check.
        designations: All designations of the charter. They decide how "consensus" is understood.
        evidence: The poll's votes, objections and comments.
    """
    against, supporters = evidence.against, evidence.in_favour
    if supporters is not None and evidence.assents:
        supporters += evidence.silent
    sustained = evidence.open_objections + evidence.overruled > 0
    opposed = sustained or bool(against)
    unopposed = not opposed and against is not None
    lacks_majority = supporters is not None and against is not None and supporters <= against
    checks: tuple[tuple[bool, Text], ...] = ()
    match outcome:
        case "full consensus":
            checks = (opposed, Cause.OPPOSED), (supporters == 0, Cause.UNSUPPORTED)
        case "unanimity":
            missing = evidence.in_favour is not None and evidence.in_favour < evidence.seats
            checks = (opposed, Cause.OPPOSED), (missing, Cause.NOT_ALL)
        case "consensus" if "dissent" in among:
            checks = (sustained, Cause.SUSTAINED), (evidence.in_favour == 0, Cause.UNSUPPORTED)
        case "dissent":
            checks = ((not sustained, Cause.UNSUSTAINED),)
        case "consensus":
            checks = (supporters == 0, Cause.UNSUPPORTED), (lacks_majority, Cause.FEW)
        case "strong support but significant opposition":
            checks = (unopposed, Cause.UNOPPOSED), (lacks_majority, Cause.FEW)
        case "divergence":
            checks = ((unopposed and bool(supporters) and not evidence.too_few, Cause.UNOPPOSED),)
        case "minority view":
            has_majority = supporters is not None and not lacks_majority and not evidence.too_few
            checks = (supporters == 0, Cause.UNSUPPORTED), (has_majority, Cause.MOST)
        case "rough consensus":
            # RFC 7282: all issues are addressed, but not necessarily accommodated. No votes are required,
            # because support may come from elsewhere, such as a mailing list, as the chair's rationale
            # explains.
            checks = ((evidence.unanswered > 0, Cause.UNANSWERED),)
        case _:
            pass
    if outcome in _NEED_VOTES:
        checks = ((evidence.too_few, Cause.TOO_FEW), *checks)
    if meaning(outcome):
        checks = (*checks, (evidence.comments > 0, Cause.UNHEARD))
    return next((reason for applies, reason in checks if applies), None)


_NEED_VOTES: Final = ("full consensus", "consensus", "strong support but significant opposition")
"""Designations that cannot be chosen if too few members voted."""


def find_outcome(typed: str, among: Sequence[str]) -> str | None:
    """Return the designation that the input names in full or by prefix, or None without a unique match."""
    query = _folded(typed)
    exact = [designation for designation in among if _folded(designation) == query]
    matches = exact or [
        designation for designation in among if query and _folded(designation).startswith(query)
    ]
    return matches[0] if len(matches) == 1 else None


def _folded(typed: str) -> str:
    return " ".join(typed.casefold().replace("-", " ").replace("_", " ").split())


# Deadlines and appeal stages


def deadline(at: datetime, length: timedelta) -> datetime:
    """Return `start + duration`, rounded up to the minute because deadlines are displayed to the minute."""
    until = at + length
    truncated = until.replace(second=0, microsecond=0)
    return truncated if truncated == until else truncated + timedelta(minutes=1)


def answer_within(ladder: Sequence[AppealStage]) -> timedelta:
    """Return the time allowed for responding to a challenge."""
    return (ladder[0].within if ladder else None) or ANSWER_WITHIN


def bodies(ladder: Sequence[AppealStage]) -> tuple[AppealStage, ...]:
    """List the stages that hear appeals, in order.

    A charter's first stage responds to the challenge and is left out. If there is no other, a neutral
    facilitator decides, which is represented by a stage with an empty name.
    """
    return tuple(ladder[1:]) or (AppealStage(""),)
