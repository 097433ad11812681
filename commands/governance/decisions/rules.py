"""The rules of decisions, without storage: which outcomes the votes allow, who answers, and until when.

Votes decide by themselves, unless the rules of the group leave the outcome to a person: rough consensus, a hum, the
GNSO, the W3C. That person says why, and members can challenge it. Where the words come from: GNSO Working Group
Guidelines section 3.6, RFC 2418 section 3.3, RFC 7282, W3C Process section 5.2.1.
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
"""When an outcome is declared, a challenge answered and an appeal decided, where the rules do not say."""
FOLLOW_UP_EVERY: Final = timedelta(days=91)
"""So long after their last word facilitators are asked how far a decision is carried out."""


class Ruling(StrEnum):
    """What an appeal leads to."""

    CONFIRMED = "confirmed"
    SET_ASIDE = "set-aside"


RULINGS: Final = ((Ruling.CONFIRMED, Text("Confirm outcome")), (Ruling.SET_ASIDE, Text("Set aside")))


# Outcomes

OUTCOMES: Final = ("consensus", "rough consensus", "strong support", "no consensus")
"""Where the rules of a group have no words of their own."""


class Cause:
    """Why an outcome contradicts the votes and objections."""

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
    """Why votes and objections contradict what the outcome means. None where they do not, or where it is for people
    to judge: nobody counts what "a small minority" is."""
    against, supporters = evidence.against, evidence.in_favour
    if supporters is not None and evidence.assents:
        supporters += evidence.silent
    sustained = evidence.open_objections + evidence.overruled > 0
    opposed = sustained or bool(against)
    unopposed = not opposed and against is not None
    not_more = supporters is not None and against is not None and supporters <= against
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
            checks = (supporters == 0, Cause.UNSUPPORTED), (not_more, Cause.FEW)
        case "strong support but significant opposition":
            checks = (unopposed, Cause.UNOPPOSED), (not_more, Cause.FEW)
        case "divergence":
            checks = ((unopposed and bool(supporters) and not evidence.too_few, Cause.UNOPPOSED),)
        case "minority view":
            most = supporters is not None and not not_more and not evidence.too_few
            checks = (supporters == 0, Cause.UNSUPPORTED), (most, Cause.MOST)
        case "rough consensus":
            # RFC 7282: all issues are addressed, but not necessarily accommodated. Support may come from
            # elsewhere, such as a mailing list: then it is the reason that the chair gives.
            checks = ((evidence.unanswered > 0, Cause.UNANSWERED),)
        case _:
            pass
    if outcome in _NEED_VOTES:
        checks = ((evidence.too_few, Cause.TOO_FEW), *checks)
    if meaning(outcome):
        checks = (*checks, (evidence.comments > 0, Cause.UNHEARD))
    return next((cause for holds, cause in checks if holds), None)


_NEED_VOTES: Final = ("full consensus", "consensus", "strong support but significant opposition")
"""Outcomes that cannot be declared where too few voted for any result."""


def find_outcome(typed: str, among: Sequence[str]) -> str | None:
    """The outcome whose name, or its beginning, was typed. None where that is not clear."""
    wanted = _folded(typed)
    exact = [each for each in among if _folded(each) == wanted]
    matches = exact or [each for each in among if wanted and _folded(each).startswith(wanted)]
    return matches[0] if len(matches) == 1 else None


def _folded(typed: str) -> str:
    return " ".join(typed.casefold().replace("-", " ").replace("_", " ").split())


# Time and support


def deadline(at: datetime, length: timedelta) -> datetime:
    """`length` after `at`, rounded up to a minute: people are told deadlines to the minute."""
    until = at + length
    whole = until.replace(second=0, microsecond=0)
    return whole if whole == until else whole + timedelta(minutes=1)


def answer_within(ladder: Sequence[AppealStage]) -> timedelta:
    """How long a challenge may wait for its answer."""
    return (ladder[0].within if ladder else None) or ANSWER_WITHIN


def bodies(ladder: Sequence[AppealStage]) -> tuple[AppealStage, ...]:
    """Who decides on appeals, one after the other. The first step of a ladder answers the challenge; without more
    steps, a neutral facilitator of the group decides (an empty name)."""
    return tuple(ladder[1:]) or (AppealStage(""),)
