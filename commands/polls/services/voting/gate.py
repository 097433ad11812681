"""The gate that lets an answer count only for the words that its author saw, and replace a vote only if they agreed.

The ballot box takes nothing but a `BallotPaper`, and only this module makes one. So the rule holds for every way
of answering, including one that forgets to say which version it showed. `docs/development/answers.md` explains it.
"""

from collections.abc import Collection, Sequence

from bot.domain.polls.choices import renumber_choice
from bot.domain.polls.methods import OBJECT, VotingMethod
from bot.i18n.input_words import extend_input_languages
from commands.common.context import Context
from commands.polls import permissions
from commands.polls.commands.voting import CastVote
from commands.polls.domain import unseen_edits
from commands.polls.domain.ballots import parse_choice_leniently, split_vote_and_reason
from commands.polls.domain.options import InvalidChoiceError
from commands.polls.domain.votes import (
    KEEP_CURRENT_VOTE_CHOICE,
    BallotPaper,
    QuestionChangedError,
    ReplacementUnconfirmedError,
    Vote,
)
from commands.polls.selectors.own_vote import find_own_voter
from commands.polls.selectors.seats import find_replacement
from commands.polls.services.opening.time_options import replace_times_with_option_numbers
from commands.polls.services.voting import parsing, rolls
from commands.polls.views.seats import format_replacement_question
from storage.polls import poll_changes
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll
from storage.polls.voters import Voter


def issue_own_paper(ctx: Context, command: CastVote) -> BallotPaper | None:
    """Return the paper for the caller's answer, or None if they are not on the roll and do not enter it by voting.

    Raises:
        QuestionChangedError: The answer may be for an earlier version.
    """
    poll = command.poll
    require_seen(ctx, command, find_own_voter(ctx, poll))
    rolls.enter_informal_roll(ctx, poll)
    voter = find_own_voter(ctx, poll)
    if voter is None:
        return None
    return BallotPaper(
        poll, voter, unseen_option_seq=_find_unseen_option(ctx, command, voter), may_replace=command.confirmed
    )


def issue_entered_paper(ctx: Context, command: CastVote, voter: Voter) -> BallotPaper:
    """Return the paper on which the caller enters a member's answer.

    Raises:
        QuestionChangedError: The answer may be for an earlier version.
    """
    require_seen(ctx, command, voter)
    return BallotPaper(
        command.poll, voter, entered_by_number=ctx.membership.participant_number, may_replace=command.confirmed
    )


def issue_objection_paper(poll: Poll, voter: Voter) -> BallotPaper:
    """Return the paper for casting or withdrawing an objection, which outlasts every edit."""
    return BallotPaper(poll, voter)


def require_may_replace(ctx: Context, paper: BallotPaper, vote: Vote) -> None:
    """Check that a vote replaces no colleague's, unless its voter has agreed to that.

    Raises:
        ReplacementUnconfirmedError: They have to be asked first.
    """
    if paper.may_replace:
        return
    is_entered = paper.entered_by_number is not None
    if replacement := find_replacement(ctx.tx, paper.poll, paper.voter, is_entered=is_entered):
        question = format_replacement_question(replacement, is_entered=is_entered, must_stay=vote.choice != OBJECT)
        raise ReplacementUnconfirmedError(question, paper.voter, vote)


def require_seen(ctx: Context, command: CastVote, voter: Voter | None) -> None:
    """Check that an answer is for the poll as it is now. One without a digest is for the poll as it opened.

    Args:
        command: The answer. Its choice is empty if a ballot has yet to be filled in.
        voter: Whose answer it is, if they are on the roll.

    Raises:
        QuestionChangedError: Its author may have seen other words, or other numbers for the options.
    """
    poll = command.poll
    if poll.is_current_text(command.hash) or not (command.hash or _may_depend_on_version(command)):
        return
    changes = poll_changes.list_changes(ctx.tx, poll.id)
    last_seen = command.hash or (voter.text_digest if voter and voter.has_outdated_vote else "") or ""
    edits = unseen_edits.list_edits_since(poll, changes, last_seen)
    if not (edits or command.hash):
        return
    vote = _read_vote(ctx, command, poll.options)
    earlier_votes = _read_with_earlier_options(ctx, command, edits, vote)
    if command.hash:
        votes = [*earlier_votes.values()][-1:] if earlier_votes else [vote]
    else:
        if vote and vote.choice == OBJECT:
            return
        has_moved = bool(earlier_votes) and not _has_seen_options(ctx, command, voter, edits, earlier_votes)
        if not has_moved and _has_seen_words(ctx, command, voter, edits):
            return
        votes = [*earlier_votes.values(), vote]
    permissions.require_poll_open(poll, ctx.now)
    raise QuestionChangedError(voter, edits, [*dict.fromkeys(filter(None, votes))])


def _may_depend_on_version(command: CastVote) -> bool:
    """Return whether an edit could matter to an answer without a digest. It reads nothing, for the sake of speed."""
    poll = command.poll
    if poll.collects_answers or not (poll.edited_at or (poll.options and any(map(str.isdigit, command.choice)))):
        return False
    return command.choice != KEEP_CURRENT_VOTE_CHOICE and not parsing.is_withdrawal(poll, command.choice)


def _is_callers_edit(ctx: Context, command: CastVote, change: PollChange) -> bool:
    """Return whether the voter made an edit. One who enters a vote has seen it, but the member may not have."""
    membership = ctx.membership_or_none
    return not command.for_ and membership is not None and change.actor_number == membership.participant_number


def _has_seen_words(ctx: Context, command: CastVote, voter: Voter | None, edits: Sequence[PollChange]) -> bool:
    rewordings = [change for change in edits if unseen_edits.is_rewording(command.poll, change)]
    if not rewordings or _is_callers_edit(ctx, command, rewordings[-1]):
        return True
    # An objection is accepted unseen, and so proves nothing.
    return voter is not None and voter.has_voted and voter.choice != OBJECT


def _has_seen_options(
    ctx: Context, command: CastVote, voter: Voter | None, edits: Sequence[PollChange], moving_seqs: Collection[int]
) -> bool:
    """Return whether the voter has edited the poll or voted in it since the numbers of their options last moved."""
    moved_seq = max(moving_seqs)
    if any(change.seq >= moved_seq and _is_callers_edit(ctx, command, change) for change in edits):
        return True
    if voter is None or not voter.has_voted:
        return False
    # Secret ballots cannot be renumbered, so no secret ballot that counts is older than the numbers.
    number = voter.participant_number
    return voter.has_voted_secretly or poll_changes.has_voted_since(ctx.tx, command.poll, number, moved_seq)


def _read_with_earlier_options(
    ctx: Context, command: CastVote, edits: Sequence[PollChange], vote: Vote | None
) -> dict[int, Vote | None]:
    """Return what an answer meant before each edit that changed its meaning, by audit entry and newest first.

    The votes have the present numbers. None stands for a vote for removed options only.
    """
    poll = command.poll
    votes: dict[int, Vote | None] = {}
    for change, options in unseen_edits.iter_earlier_options(poll, edits):
        if earlier := _read_vote(ctx, command, options):
            choice = renumber_choice(earlier.choice, options, poll.options)
            if vote is None or choice != vote.choice:
                votes[change.seq] = Vote(choice, earlier.reason) if choice else None
    return votes


def _read_vote(ctx: Context, command: CastVote, options: Sequence[str]) -> Vote | None:
    """Read an answer as if the poll had these options. Return None if it is not a whole vote then."""
    rules = command.poll.rules
    raw = command.choice
    if not raw or command.position > 1:
        return None
    if rules.method is VotingMethod.AVAILABILITY:
        raw = replace_times_with_option_numbers(ctx, options, raw)
    try:
        return Vote(parse_choice_leniently(rules, options, raw), command.reason)
    except InvalidChoiceError:
        if extend_input_languages(raw):
            return _read_vote(ctx, command, options)
        choice, rest = split_vote_and_reason(rules, options, raw)
        return Vote(choice, f"{rest} {command.reason}".strip()) if choice and rest else None


def list_options_to_mention(ctx: Context, command: CastVote, paper: BallotPaper) -> tuple[str, ...]:
    """List the added options that an answer without a digest may have missed, so that its receipt can name them.

    Its ballot is not marked, because the result would then say that it was cast before they were added.
    """
    poll, voter = paper.poll, paper.voter
    if command.hash or not poll.options or voter.has_voted:
        return ()
    edits = unseen_edits.list_edits_since(poll, poll_changes.list_changes(ctx.tx, poll.id))
    seen_seq = max((change.seq for change in edits if _is_callers_edit(ctx, command, change)), default=0)
    return tuple(option for option, seq in unseen_edits.list_added_options(poll, edits).items() if seq > seen_seq)


def _find_unseen_option(ctx: Context, command: CastVote, voter: Voter) -> int | None:
    """Return the audit entry of the first option that was missing from a ballot, unless its voter has seen it."""
    poll = command.poll
    is_up_to_date = voter.has_voted and not voter.changed_seq
    if is_up_to_date or not poll.options or command.hash in ("", poll.current_text_digest):
        return None
    edits = unseen_edits.list_edits_since(poll, poll_changes.list_changes(ctx.tx, poll.id), command.hash)
    return min(unseen_edits.list_added_options(poll, edits).values(), default=None)
