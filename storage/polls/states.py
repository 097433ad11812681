"""The enums that are stored with a poll, its changes and its voter roll."""

from enum import StrEnum


class PollCategory(StrEnum):
    """What a poll is. It is fixed when the poll is posted. The views are in `commands/polls/views`."""

    VOTE = "vote"
    """Members vote, seek consensus or find a time. Views: `card`, and `consensus` for the consensus methods."""
    CHECK_IN = "check_in"
    """A recurring poll that decides nothing, such as "Who is coming this week?". Views: `card`."""
    QUESTION = "question"
    """Members answer in their own words, once or on a schedule. It decides nothing. Views: `answers`."""
    RECORD = "record"
    """An `Agreement` made elsewhere, such as in a call, which members can dispute. Views: `records`."""
    COMMENT_PERIOD = "comment_period"
    """The public comments on a text. It has no voter roll and no ballots. Views: `public_calls`."""
    NOMINATIONS = "nominations"
    """The call for candidates that begins an election. It has no voter roll and no ballots. Views: `elections`."""


CHECK_INS_AND_QUESTIONS = (PollCategory.CHECK_IN, PollCategory.QUESTION)
"""The categories that only ask members how things stand."""


class PollStatus(StrEnum):
    """The status of a poll."""

    SCHEDULED = "scheduled"
    OPEN = "open"
    CLOSED = "closed"
    CANCELLED = "cancelled"


class VoteVisibility(StrEnum):
    """Which votes can be seen, and when. It is fixed when the poll opens."""

    OPEN = "open"
    """Each vote is visible by name at any time."""
    AFTER_CLOSE = "after"
    """Only the turnout is visible until the poll closes."""
    SECRET = "secret"  # noqa: S105
    """Individual votes are never visible."""


class PollChangeKind(StrEnum):
    """The kinds of change to a poll that are announced to everyone."""

    REVISED = "revised"
    """The texts were edited before anyone responded, so nobody is notified."""
    AMENDED = "amended"
    CORRECTED = "corrected"
    """Only the spelling was changed, and the votes were kept. It occurs in stored history, but is never written."""
    OPTIONS_ADDED = "options_added"
    OPTIONS_REMOVED = "options_removed"
    OPTION_HIDDEN = "option_hidden"
    """The wording of a removed option is no longer shown."""
    EXTENDED = "extended"
    POSTPONED = "postponed"
    """The close was postponed because of an objection on the last day."""
    LAST_CALL = "last_call"
    """The close was postponed to hear from silent stakeholder groups."""
    REPLY_AWAITED = "reply_awaited"
    """The close was postponed because a late reply by email could not be counted."""
    SEAT_AWAITED = "seat_awaited"
    """The close was postponed because a delegate recused themselves late, so that a colleague can vote."""
    TIME_RESTORED = "time_restored"
    """The close was postponed by the working time that an outage or refused email took."""
    RENEWED = "renewed"
    """Votes were lost, and everyone votes again."""
    CANCELLED = "cancelled"
    REOPENED = "reopened"
    UNDONE = "undone"
    """The poll was undone before anyone voted."""
    REDACTED = "redacted"
    """The wording of the cancelled poll is hidden from outsiders."""
    NO_VOTERS = "no_voters"
    """The poll could not open because nobody was eligible to vote."""
    TOO_FEW_FOR_SECRECY = "too_few_for_secrecy"
    """The poll could not open because there were too few voters for a secret ballot."""
    OVER_AFFILIATION_CAP = "over_affiliation_cap"
    """The poll could not open because an organisation had more voters than a secret ballot allows."""
    CHARTER_CONFLICT = "charter_conflict"
    """The poll could not open because the group's new charter does not allow it."""
    UNANSWERED = "unanswered"
    """The check-in did not open because nobody answered its last rounds."""


class ExclusionReason(StrEnum):
    """Why a person on a voter roll does not take part."""

    RECUSED = "recused"
    LEFT_UNCOUNTED = "left_uncounted"
    """They left the channel without voting, and are no longer counted."""
    LEFT_STILL_COUNTED = "left_still_counted"
    """They left the channel but are still counted: they have voted, or the quorum would become too low."""
