"""What somebody is told whose answer may be for an earlier version of a poll."""

from collections.abc import Sequence
from dataclasses import replace

from bot.blocks import Button, ButtonRow, Footnote, Heading, Paragraph, Part
from bot.contracts.interactions import Reply
from bot.domain.members import GroupProfile
from bot.errors import CommandError, ErrorCode
from bot.framework.buttons import make_cancel_button
from bot.i18n import Bold, Code, LazyText, Text
from bot.rendering.phrases import join_lines, join_sentences
from commands.polls.domain.votes import Vote
from commands.polls.views.confirmations import format_vote
from commands.polls.views.disclosure import summarize_ballot_privacy
from commands.polls.views.edit_notices import LARGE_CHANGE_NOTICE
from commands.polls.views.vote_controls import BALLOT_FORM_PROMPTS, render_inline_controls, render_text
from storage.polls.polls import Poll
from storage.polls.voters import Voter


def render_revote_prompt(
    poll: Poll,
    group: GroupProfile,
    voter: Voter | None,
    edit_notices: Sequence[LazyText],
    votes: Sequence[Vote],
    buttons: Sequence[Button],
    question: LazyText | None,
) -> Reply:
    """Refuse a vote on an earlier version, and show the present one.

    Args:
        votes: What the answer may mean, if it can be confirmed.
        buttons: Those that confirm one of `votes`, or else keep the voter's earlier vote.
        question: Whether to replace a colleague's vote, which those buttons then answer too.
    """
    notice = Text("Your vote has not been counted yet, because the poll has changed.")
    reply = Reply.from_parts(
        Heading(poll.question),
        join_lines(notice if votes else _format_changed_notice(voter), *edit_notices),
        _render_text_and_votes(poll, edit_notices, votes),
        question,
        ButtonRow(buttons),
        render_inline_controls(poll) if votes or not buttons else None,
        Footnote(summarize_ballot_privacy(poll, group)),
        error_code=ErrorCode.CONFLICT,
    )
    return _hide_secret_vote(poll, reply) if votes else reply


def render_entered_vote_refused(
    poll: Poll,
    name: str,
    edit_notices: Sequence[LazyText],
    votes: Sequence[Vote],
    buttons: Sequence[Button],
    question: LazyText | None,
) -> Reply:
    """Ask a facilitator whether the vote that they enter is for the present version."""
    notice = Text(
        "The poll has changed, so no vote has been recorded for {name} yet. Check that they mean the present version.",
        name=name,
    )
    return Reply.from_parts(
        Heading(poll.question),
        join_lines(notice, *edit_notices),
        _render_text_and_votes(poll, edit_notices, votes),
        question,
        ButtonRow(buttons),
        error_code=ErrorCode.CONFLICT,
    )


def render_replacement_question(poll: Poll, question: LazyText, vote: Vote, button: Button) -> Reply:
    """Ask whether a vote shall replace a colleague's."""
    reply = Reply.from_parts(
        Heading(poll.question),
        question,
        Bold(format_vote(poll, vote.choice)) if poll.method in BALLOT_FORM_PROMPTS else None,
        Text("Your reason: “{reason}”", reason=vote.reason) if vote.reason else None,
        ButtonRow((button, make_cancel_button(Text("Cancel")))),
        error_code=ErrorCode.CONFLICT,
    )
    return _hide_secret_vote(poll, reply)


def _hide_secret_vote(poll: Poll, reply: Reply) -> Reply:
    """Keep a secret choice out of whatever is stored of a reply."""
    stored = (Paragraph(Text("Your vote has not been counted yet.")),)
    return replace(reply, blocks_for_repeated_request=stored) if poll.rules.is_secret else reply


def _render_text_and_votes(poll: Poll, edit_notices: Sequence[LazyText], votes: Sequence[Vote]) -> list[Part]:
    """Render the text, in full if a vote can be confirmed without a difference, and what a button has no room for."""
    is_full = bool(votes) and (LARGE_CHANGE_NOTICE in edit_notices or not edit_notices)
    ballots = [Bold(format_vote(poll, vote.choice)) for vote in votes if poll.method in BALLOT_FORM_PROMPTS]
    reason = votes[-1].reason if votes else ""
    return [
        render_text(poll, is_full=is_full),
        Text("The numbers of the options have changed. Which do you mean?") if len(votes) > 1 else None,
        join_lines(*ballots) if ballots else None,
        Text("Your reason: “{reason}”", reason=reason) if reason else None,
    ]


def format_confirm_label(poll: Poll, vote: Vote) -> LazyText:
    """Label the button that casts a refused vote on the present version."""
    return Text("Confirm: {answer}", answer=format_vote(poll, vote.choice))


def make_question_changed_error(
    poll: Poll, voter: Voter | None, edit_notices: Sequence[LazyText], button: Button
) -> CommandError:
    """Build the error that is shown instead of a ballot form if the question has changed."""
    text = join_lines(Bold(poll.question), _format_changed_notice(voter), *edit_notices)
    return CommandError(text, ErrorCode.CONFLICT, buttons=(button,))


def make_version_conflict_error(
    poll: Poll, edit_notices: Sequence[LazyText], question: LazyText | None
) -> CommandError:
    """Build the error that tells an API client which version its voter has to read."""
    advice = Text(
        "The poll has changed, so the vote was not counted. Show it to the voter again, and send the vote with"
        " the version {version}.",
        version=Code(poll.current_text_digest),
    )
    replacement = make_replacement_conflict_error(question).text if question else None
    return CommandError(join_sentences(advice, *edit_notices, replacement), ErrorCode.CONFLICT)


def make_replacement_conflict_error(question: LazyText) -> CommandError:
    """Build the error that tells an API client what to ask its voter."""
    advice = Text("If the voter agrees, send the vote again with {field}.", field=Code('"replace": true'))
    return CommandError(join_sentences(question, advice), ErrorCode.CONFLICT)


def _format_changed_notice(voter: Voter | None) -> LazyText:
    if voter and voter.has_outdated_vote:
        return Text("The poll has changed since you voted. Please vote again.")
    return Text("The poll has just changed. Please vote on the new wording.")
