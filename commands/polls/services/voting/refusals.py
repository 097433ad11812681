"""Showing an answer again that the gate has refused, so that one press confirms it."""

from dataclasses import replace
from functools import partial
from typing import Final

from bot.blocks import Button, ButtonStyle
from bot.contracts.auth import AuthLevel
from bot.contracts.interactions import Reply, RequestSource
from bot.domain.polls.methods import OBJECT
from bot.errors import CommandError, ErrorCode
from bot.framework.buttons import make_continue_button
from bot.framework.calls import button_for, by_number
from bot.framework.payloads import ENTITY_KEY_PREFIX, PayloadTooLongError, encode_payload
from bot.framework.signature import GROUP_PARAM
from bot.i18n import LazyText, Text
from bot.ports.store import Draft
from commands.common.context import Context
from commands.polls.commands.voting import CastVote
from commands.polls.domain.votes import QuestionChangedError, ReplacementUnconfirmedError, Vote
from commands.polls.selectors.own_vote import describe_edits_since_vote
from commands.polls.selectors.seats import find_replacement
from commands.polls.selectors.versions import describe_unseen_edits, find_change_since_vote
from commands.polls.views import labels, refused_answers
from commands.polls.views.seats import format_replacement_question
from commands.polls.views.versions import make_confirmation_buttons
from commands.polls.views.vote_controls import BALLOT_FORM_PROMPTS
from storage.polls.polls import Poll
from storage.polls.voters import Voter

_MAX_CONFIRMATIONS: Final = 3
"""The most readings of one answer that are offered. Each change to the options can add one."""
_REPLACES: Final = ("confirmed", "yes")


def render_refusal(ctx: Context, command: CastVote, error: QuestionChangedError) -> Reply:
    """Show what has changed, and offer to confirm the answer for the present version.

    Raises:
        CommandError: The caller is an API client, which has no buttons to press.
    """
    poll = command.poll
    notices = _describe_edits(ctx, command, error)
    question = _find_replacement_question(ctx, command, error)
    if ctx.auth_level <= AuthLevel.WRITE_TOKEN:
        raise refused_answers.make_version_conflict_error(poll, notices, question)
    # A secret choice is stored nowhere. After one click on an old button, the new buttons are just as quick.
    is_one_click = command.hash and not (command.reason or command.for_ or poll.method in BALLOT_FORM_PROMPTS)
    votes = () if (poll.rules.is_secret or is_one_click) and not question else error.votes[-_MAX_CONFIRMATIONS:]
    replaces = command.confirmed or question is not None
    buttons = [_make_confirm_button(ctx, command, error.voter, vote, replaces=replaces) for vote in votes]
    if command.for_:  # The usual buttons would cast the facilitator's own vote.
        buttons.append(_make_ballot_button(command, error))
        reply = refused_answers.render_entered_vote_refused(poll, command.for_.name, notices, votes, buttons, question)
    else:
        buttons += () if votes else make_confirmation_buttons(poll, find_change_since_vote(ctx.tx, poll, error.voter))
        reply = refused_answers.render_revote_prompt(poll, ctx.group, error.voter, notices, votes, buttons, question)
    return _keep_buttons(ctx, reply) if votes else reply


def render_replacement_question(ctx: Context, command: CastVote, error: ReplacementUnconfirmedError) -> Reply:
    """Ask whether a vote shall replace a colleague's.

    Raises:
        CommandError: The caller is an API client, which has no buttons to press.
    """
    if ctx.auth_level <= AuthLevel.WRITE_TOKEN:
        raise refused_answers.make_replacement_conflict_error(error.text)
    button = _make_confirm_button(ctx, command, error.voter, error.vote, replaces=True)
    return _keep_buttons(ctx, refused_answers.render_replacement_question(command.poll, error.text, error.vote, button))


def require_may_fill_in_ballot(ctx: Context, poll: Poll, voter: Voter | None, *, is_confirmed: bool) -> None:
    """Ask about a colleague's vote before a chat shows a secret ballot's form, whose marks could not be kept meanwhile.

    Raises:
        CommandError: The question, with the button that opens the form.
    """
    is_asked_first = poll.rules.is_secret and poll.method in BALLOT_FORM_PROMPTS and not _is_on_page(ctx)
    if is_asked_first and not is_confirmed and (replacement := find_replacement(ctx.tx, poll, voter)):
        raise CommandError(format_replacement_question(replacement), buttons=(_make_replacing_ballot_button(poll),))


def _find_replacement_question(ctx: Context, command: CastVote, error: QuestionChangedError) -> LazyText | None:
    """Return the question about a colleague's vote, if the press that confirms the new words has to answer it too."""
    if command.confirmed or not error.votes:
        return None
    is_entered = command.for_ is not None
    replacement = find_replacement(ctx.tx, command.poll, error.voter, is_entered=is_entered)
    must_stay = error.votes[-1].choice != OBJECT
    return format_replacement_question(replacement, is_entered=is_entered, must_stay=must_stay) if replacement else None


def _keep_buttons(ctx: Context, reply: Reply) -> Reply:
    """Slack would show any other error below a field of the submitted form, without its buttons."""
    is_after_form = ctx.request.source is RequestSource.FORM and ctx.request.channel.is_on_chat_platform
    return replace(reply, error_code=ErrorCode.INCOMPLETE) if is_after_form else reply


def _is_on_page(ctx: Context) -> bool:
    return ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages


def make_form_error(ctx: Context, command: CastVote, error: QuestionChangedError) -> CommandError:
    """Build the error that takes the place of a ballot form, which has no room for what has changed."""
    poll = command.poll
    button = _make_ballot_button(command, error) if command.for_ else labels.make_read_button(poll)
    voter = None if command.for_ else error.voter
    return refused_answers.make_question_changed_error(poll, voter, _describe_edits(ctx, command, error), button)


def _describe_edits(ctx: Context, command: CastVote, error: QuestionChangedError) -> list[LazyText]:
    voter = error.voter
    if voter and voter.has_outdated_vote and not command.for_:
        return describe_edits_since_vote(ctx, command.poll, voter)
    return describe_unseen_edits(ctx, command.poll, error.edits)


def _make_ballot_button(command: CastVote, error: QuestionChangedError) -> Button:
    """Build the button that opens the present ballot of the member whose vote is entered."""
    assert error.voter is not None, "a vote is entered only for somebody on the roll"
    poll = command.poll
    call = partial(CastVote, poll=poll, hash=poll.current_text_digest, for_=by_number(error.voter.participant_number))
    return button_for(Text("Enter vote"), call, poll.group_id, open_form=True)


def _make_replacing_ballot_button(poll: Poll) -> Button:
    button = labels.make_vote_button(poll, Text("Confirm, and open the ballot"), open_form=True)
    return replace(button, values=(*button.values, _REPLACES), style=ButtonStyle.PRIMARY)


def _make_confirm_button(ctx: Context, command: CastVote, voter: Voter | None, vote: Vote, *, replaces: bool) -> Button:
    poll = command.poll
    values = {"choice": vote.choice}
    if vote.reason:
        values["reason"] = vote.reason
    if command.position:
        values["position"] = str(command.position)
    if command.for_ and voter:
        values["for"] = by_number(voter.participant_number)
    if replaces:
        values.update([_REPLACES])
    label = refused_answers.format_confirm_label(poll, vote)
    if not (_is_on_page(ctx) or poll.rules.is_secret):  # A personal link cannot continue a draft.
        return make_continue_button(label, _save_draft(ctx, poll, values), style=ButtonStyle.PRIMARY)
    button = labels.make_vote_button(poll, label)
    button = replace(button, values=(*button.values, *values.items()), style=ButtonStyle.PRIMARY)
    return button if _is_on_page(ctx) or _fits_chat(button) else _make_replacing_ballot_button(poll)


def _fits_chat(button: Button) -> bool:
    try:
        encode_payload(button.path, button.values)
    except PayloadTooLongError:
        return False
    return True


def _save_draft(ctx: Context, poll: Poll, values: dict[str, str]) -> str:
    """Save a named vote for the present version, because a chat's button has no room for a ballot and its reason."""
    target = {GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{poll.group_id}", "poll": ENTITY_KEY_PREFIX + poll.key}
    key = ctx.generate_key()
    ctx.tx.save_draft(
        key, Draft(ctx.account, CastVote.path, {**target, **values, "hash": poll.current_text_digest}), ctx.now
    )
    return key
