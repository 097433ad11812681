"""The body of a vote in the API, which takes the same typed ballots that the API returns."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Annotated, ClassVar, assert_never

from pydantic import Field

from bot.domain.polls.methods import ABSTAIN, NO
from bot.domain.schemas import RequestBody, RequestPersonId, Schema
from bot.errors import invalid_argument_error
from bot.i18n import Code, Text
from commands.polls import schemas
from commands.polls.domain.votes import WITHDRAW_CHOICE
from commands.polls.selectors.read_models import BALLOT_TYPES


class VoteRequest(RequestBody):
    """Cast, change or withdraw a vote."""

    field_names: ClassVar[Mapping[str, str]] = {"choice": "ballot", "hash": "version", "for": "voter"}

    ballot: schemas.Ballot | None
    """Of the type that the poll's `ballot_paper` names, with the keys of its choices. Null withdraws the vote."""
    reason: Annotated[str, Field(max_length=4000)] | None = None
    version: Annotated[str, Field(max_length=100)] | None = None
    """The `version` of the poll that the voter read. If its text has changed since, the vote is refused."""
    voter: RequestPersonId | None = None
    """The id of the member whose proxy the caller holds or, for a facilitator, who voted by phone or email."""

    def to_arguments(self, current: Schema | None) -> dict[str, str]:
        """Return the arguments of `poll vote`, or raise `CommandError` if the ballot does not suit the poll."""
        assert isinstance(current, schemas.Poll)
        return {
            "choice": _format_ballot(self.ballot, current) if self.ballot else WITHDRAW_CHOICE,
            "reason": self.reason or "",
            "hash": self.version or "",
            "for": f"#{self.voter}" if self.voter else "",
        }


def _format_ballot(ballot: schemas.Ballot, poll: schemas.Poll) -> str:
    """Format a ballot as a voter would type it, so that the command validates it."""
    expected = "choice" if poll.items or poll.parent_id else BALLOT_TYPES.get(poll.method, "choice")
    is_abstention = isinstance(ballot, schemas.ChoiceBallot) and ballot.choice in (ABSTAIN, NO)
    if ballot.type != expected and not is_abstention:
        raise invalid_argument_error(
            "ballot", Text("This poll takes a ballot of the type {type}.", type=Code(expected))
        )
    match ballot:
        case schemas.ChoiceBallot():
            return ballot.choice if poll.items else _join_keys("", [ballot.choice])
        case schemas.ApprovalBallot():
            return _join_keys("|", ballot.approved)
        case schemas.RankingBallot():
            return ">".join(_join_keys("=", tier) for tier in ballot.ranking or [[]])
        case schemas.ScoresBallot():
            return _format_ratings(ballot.scores)
        case schemas.AvailabilityBallot():
            return _format_ratings(ballot.availability)
        case _:
            assert_never(ballot)


def _format_ratings(ratings: Mapping[str, object]) -> str:
    pairs = [[key, str(rating)] for key, rating in ratings.items()]
    return "|".join(_join_keys("=", pair) for pair in pairs or [[]])


def _join_keys(separator: str, keys: list[str]) -> str:
    """Join keys, after checking that none could be read as several, or as a withdrawal."""
    if not keys or not all(re.fullmatch(r"#[0-9]+|(?!none$|withdraw$)[a-z0-9][a-z0-9-]*", key) for key in keys):
        text = Text("Use the keys of the poll’s choices, such as {example}.", example=Code("#1"))
        raise invalid_argument_error("ballot", text)
    return separator.join(keys)
