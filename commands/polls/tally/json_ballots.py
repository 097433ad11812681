"""Convenor's JSON ballot file format, which can express what BLT cannot.

    {
      "title": "Chair 2027",
      "options": ["Ana", "Ben", "None of these"],   omitted for a motion, whose only option is "yes"
      "seats": 1,
      "withdrawn": ["Ben"],
      "default": "None of these",                    debian: the default option, or null
      "voters": 972, "quorum": 47,                   debian: the eligible voters, or the quorum itself
      "majorities": {"Ana": 3},                      debian: 3:1 against the default option
      "scale": [0, 5],                               score: the lowest and the highest score
      "houses": {"CPH": 7, "NCPH": 13},              gnso-council: voting seats (these are the default)
      "motion": "initiate-pdp",                      gnso-council: a key of GNSO_MOTION_THRESHOLDS
      "ballots": [
        {"weight": 3, "ranking": ["Ana", ["Ben", "None of these"]]},
        {"approvals": ["Ana", "Ben"]},
        {"scores": {"Ana": 5, "Ben": 2}},
        {"choice": "yes", "house": "CPH"},           yes, no or abstain; an absent voter has no ballot
        {"choice": "no", "member": "O", "reasoned": false}
      ]
    }

Only "ballots" is required. Each ballot has exactly one of `ranking`, `approvals`, `scores` and `choice`,
and its weight defaults to 1. For `iso-dis`, `member` is `P` (participating) or `O` (observing), and
`reasoned` says whether a negative vote was accompanied by technical reasons.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from fractions import Fraction
from typing import Annotated, Any, Literal

from pydantic import BaseModel, ConfigDict, Field, ValidationError

from bot.errors import CommandError, invalid_argument
from bot.i18n import Code, LazyText, Text
from commands.polls.tally.elections import (
    Approved,
    Ballot,
    BallotSet,
    CountOptions,
    Position,
    Ranked,
    Scored,
    Side,
)
from commands.polls.tally.errors import MOST_OPTIONS, MOST_WEIGHT, in_line, quoted

Whole = Annotated[int, Field(ge=1, le=MOST_WEIGHT)]
Score = Annotated[int, Field(ge=-(10**6), le=10**6)]


class _Ballot(BaseModel):
    model_config = ConfigDict(extra="forbid", strict=True)

    weight: Whole = 1
    ranking: list[str | list[str]] | None = None
    approvals: list[str] | None = None
    scores: dict[str, Score] | None = None
    choice: Literal["yes", "no", "abstain"] | None = None
    house: str = ""
    member: Literal["P", "O"] = "P"
    reasoned: bool = True


class _File(BaseModel):
    model_config = ConfigDict(extra="forbid", strict=True)

    ballots: list[_Ballot]
    options: Annotated[list[str], Field(min_length=1, max_length=MOST_OPTIONS)] = ["yes"]
    title: str = ""
    seats: Whole = 1
    withdrawn: list[str] = []
    default: str | None = None
    voters: Annotated[int, Field(ge=0, le=MOST_WEIGHT)] | None = None
    quorum: Annotated[int, Field(ge=0, le=MOST_WEIGHT)] | None = None
    majorities: dict[str, Whole] = {}
    scale: Annotated[list[Score], Field(min_length=2, max_length=2)] = [0, 5]
    houses: dict[str, Whole] | None = None
    motion: str = "default"


def read_export(text: str) -> BallotSet:
    """Parse a JSON ballot file.

    Raises:
        CommandError: The file is malformed. The message gives the line number or the path of the value.
    """
    try:
        file = _File.model_validate(json.loads(text, object_pairs_hook=_unique))
    except json.JSONDecodeError as error:
        raise in_line(error.lineno, Text("this is no valid JSON ({why}).", why=error.msg)) from None
    except ValidationError as error:
        first = error.errors()[0]
        raise _wrong(".".join(map(str, first["loc"])), Text("{why}.", why=first["msg"])) from None
    except (ValueError, RecursionError) as error:
        raise invalid_argument("file", Text("This JSON cannot be read ({why}).", why=str(error)[:80])) from None
    return _Reader(file).election()


def _unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    values = dict(pairs)
    if len(values) < len(pairs):
        raise ValueError(f"a name stands twice in one object: {', '.join(values)}")
    return values


def _wrong(place: str, fault: LazyText) -> CommandError:
    """Build an error that points to a JSON path such as `ballots.0.weight`."""
    return invalid_argument("file", Text("In {place}: {fault}", place=Code(place), fault=fault))


class _Reader:
    """A converter from a validated file to a ballot set, which resolves option names to indexes."""

    def __init__(self, file: _File) -> None:
        self._file = file
        self._places = {name: index for index, name in enumerate(file.options)}
        if len(self._places) < len(file.options) or not all(map(str.strip, file.options)):
            raise _wrong("options", Text("each option needs a name of its own."))

    def election(self) -> BallotSet:
        """Convert the file to a ballot set."""
        file = self._file
        lowest, highest = file.scale
        if lowest >= highest:
            raise _wrong("scale", Text("a scale is a lowest and a highest score."))
        ballots = Counter[Ballot]()
        for number, ballot in enumerate(file.ballots):
            ballots[self._ballot(ballot, f"ballots.{number}")] += ballot.weight
        count_options = CountOptions(
            default=None if file.default is None else self._options([file.default], "default")[0],
            voters=file.voters,
            quorum=file.quorum,
            majorities=tuple(
                (self._options([name], "majorities")[0], Fraction(ratio))
                for name, ratio in file.majorities.items()
            ),
            scale=(lowest, highest),
            houses=file.houses,
            motion=file.motion,
        )
        withdrawn = frozenset(self._options(file.withdrawn, "withdrawn"))
        return BallotSet(tuple(file.options), ballots, file.seats, withdrawn, file.title, count_options)

    def _ballot(self, ballot: _Ballot, place: str) -> Ballot:
        fields = ballot.model_fields_set - {"weight"}
        if ballot.ranking is not None and fields == {"ranking"}:
            tiers = [[tier] if isinstance(tier, str) else tier for tier in ballot.ranking]
            self._options((name for tier in tiers for name in tier), place)
            return Ranked(tuple(tuple(sorted(self._options(tier, place))) for tier in tiers if tier))
        if ballot.approvals is not None and fields == {"approvals"}:
            return Approved(self._options(ballot.approvals, place))
        if ballot.scores is not None and fields == {"scores"}:
            lowest, highest = self._file.scale
            if not all(lowest <= score <= highest for score in ballot.scores.values()):
                raise _wrong(place, Text("a score is from {least} to {most}.", least=lowest, most=highest))
            options = self._options(ballot.scores, place)
            return Scored(tuple(sorted(zip(options, ballot.scores.values(), strict=True))))
        if ballot.choice is not None and fields <= {"choice", "house", "member", "reasoned"}:
            return Position(Side(ballot.choice), ballot.house, ballot.member == "P", ballot.reasoned)
        raise _wrong(
            place,
            Text("a ballot holds one ranking, or approvals, or scores, or a choice with what belongs to it."),
        )

    def _options(self, names: Iterable[str], place: str) -> tuple[int, ...]:
        """Return the indexes of the named options. A name may not be repeated."""
        indexes: list[int] = []
        for name in names:
            if name not in self._places:
                raise _wrong(place, Text("{name} is not one of the options.", name=quoted(name)))
            if self._places[name] in indexes:
                raise _wrong(place, Text("{name} stands twice.", name=quoted(name)))
            indexes.append(self._places[name])
        return tuple(indexes)
