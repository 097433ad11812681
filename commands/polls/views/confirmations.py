"""Replies to voters and to those who manage a poll."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import lru_cache

from bot import blocks
from bot.blocks import Block, Button, ButtonRow, Footnote, Heading, Paragraph, StatusLine
from bot.errors import CommandError, ErrorCode
from bot.framework import buttons
from bot.i18n import Bold, LazyText, Plural, RelativeTime, ShortDateTime, StakeholderName, Text, verbatim
from bot.i18n.translated import combine_translations
from bot.models.interactions import Reply
from bot.rendering import phrases
from bot.rendering.role_labels import capitalize_first
from commands.polls.models import PollDetails
from commands.polls.rules.methods import ABSTAIN, OBJECT, VotingMethod
from commands.polls.rules.options import ChoiceFault, InvalidChoiceError
from commands.polls.rules.rankings import tiers_of
from commands.polls.rules.scores import NONE
from commands.polls.views import draws, labels
from commands.polls.views.card import ASKS, times_before_close, vote_buttons
from commands.polls.views.labels import make_poll_button
from storage.members.role_mappings import RoleMapping
from storage.polls.polls import Poll, PollBase, SharedPoll
from storage.polls.states import Visibility

_WINDOW = 5
"""The number of ranks that one ballot form asks for."""
_MOST_ROLES = 4
"""The most buttons that offer to represent another stakeholder group."""


# Replies to voters


@lru_cache(maxsize=256)  # Everyone who casts the same vote gets the same reply.
def voted(
    poll: SharedPoll,
    choice: str,
    before: str,
    reason: str = "",
    twice: str = "",
    objection: LazyText | None = None,
    speaks: str = "",
) -> Reply:
    """Build the reply that confirms a vote by repeating it.

    Args:
        poll: The poll, without anything that is specific to the voter.
        choice: The stored choice.
        previous_choice: The choice that it replaces, or "".
        reason: The reason given with the vote, or "".
        duplicate: An option that the voter ranked twice, or "".
        objection: A notice about the objection that the vote raised or withdrew.
        stakeholder: The stakeholder group that the voter represents through a platform role, or "".
    """
    withdraw_button = take_back(poll)
    if choice == OBJECT and objection is not None:
        withdraw_row = ButtonRow((replace(withdraw_button, label=Text("Withdraw")),))
        return Reply(
            (Paragraph(objection), withdraw_row), brief=brief(poll, choice), otherwise=withdraw_button
        )
    lines = [
        labels.join_sentences(_vote(poll, choice, before, speaks), *labels.names_follow(poll, bool(before)))
    ]
    if twice:
        lines.append(_stood_twice(poll, choice, twice))
    if reason and choice != before:
        lines.append(phrases.saved(reason))
    if objection is not None:
        lines.append(objection)
    blocks = (*map(Paragraph, lines), *_changing(poll, choice, reason=reason))
    return Reply(blocks, brief=brief(poll, choice), otherwise=withdraw_button)


def entered(poll: Poll, name: str, choice: str, *, has_address: bool) -> tuple[Block, ...]:
    """Render the reply to a facilitator who entered a vote for another member.

    `has_address` says whether that member can be notified.
    """
    saved_vote = Text("Vote of {name}: {choice}.", name=name, choice=Bold(vote_in_words(poll, choice)))
    if not has_address:
        return Paragraph(saved_vote), Paragraph(
            Text("{name} has no address here, so I cannot tell them.", name=name)
        )
    can_change = Text(
        "{name} is told, and can change it until {closes}.", name=name, closes=ShortDateTime(poll.closes_at)
    )
    return Paragraph(saved_vote), Paragraph(can_change)


def saved(reason: str) -> tuple[Block, ...]:
    """Render a paragraph that repeats a saved reason, or nothing if it is empty."""
    return (Paragraph(phrases.saved(reason)),) if reason else ()


def voted_secretly(poll: Poll, choice: str) -> tuple[Block, ...]:
    """Render the confirmation of a secret vote.

    With an empty `choice` the reply does not reveal the vote, so it can be stored.
    """
    if not choice:
        return (Paragraph(Text("Your secret vote is counted.")),)
    text = Text("Your secret vote is counted: {choice}.", choice=Bold(vote_in_words(poll, choice)))
    return (Paragraph(text), *_changing(poll, choice, reason=""))


def brief(poll: PollBase, choice: str) -> LazyText:
    """Format the line that replaces a poll in the daily message once the member has voted."""
    if poll.visibility == Visibility.SECRET:
        return Text("Your secret vote is counted: {question}", question=poll.question)
    return Text(
        "You voted {choice}: {question}", choice=Bold(vote_in_words(poll, choice)), question=poll.question
    )


_GIVEN = {
    VotingMethod.APPROVAL: Text("Your answers:"),
    VotingMethod.RANKED: Text("Your order:"),
    VotingMethod.SCORE: Text("Your points:"),
    VotingMethod.AVAILABILITY: Text("Your times:"),
}


def _vote(poll: PollBase, choice: str, before: str, speaks: str = "") -> LazyText:
    vote, until = Bold(vote_in_words(poll, choice)), ShortDateTime(poll.closes_at)
    if choice == before:
        return Text("Your vote is already {choice}.", choice=vote)
    if poll.method in _GIVEN and choice != ABSTAIN:
        label = _GIVEN[VotingMethod(poll.method)]
        return Text(
            "{given} {choice}\nYou can change it until {closes}.", given=label, choice=vote, closes=until
        )
    if before:
        return Text("Changed: you now vote {choice}.", choice=vote)
    if speaks:
        return Text(
            "You voted {choice}. You represent: {stakeholder}. You can change it until {closes}.",
            choice=vote,
            stakeholder=speaks,
            closes=until,
        )
    return Text("You voted {choice}. You can change it until {closes}.", choice=vote, closes=until)


def vote_in_words(poll: PollBase, choice: str) -> LazyText:
    """Format a stored choice for its voter: "yes", "1. Nairobi 2. Geneva", "Access 5 and Prices 3"."""
    if choice == NONE and poll.method == VotingMethod.AVAILABILITY:
        return Text("none suits you")
    if poll.method != VotingMethod.RANKED or choice == ABSTAIN or ">" not in choice:
        return labels.format_choice(poll.options, choice)
    return verbatim(combine_translations(lambda options: _places(options, choice), poll.options))


def _places(options: Sequence[str], choice: str) -> str:
    tiers = (" = ".join(options[index] for index in tier) for tier in tiers_of(choice))
    return " ".join(f"{number}. {names}" for number, names in enumerate(tiers, 1))


def _stood_twice(poll: PollBase, choice: str, twice: str) -> LazyText:
    option, index = labels.format_choice(poll.options, twice), choice.split(">").index(twice)
    return Text("{answer} stood twice. It is number {n}.", answer=option, n=index + 1)


def _changing(poll: PollBase, choice: str, *, reason: str) -> tuple[Block, ...]:
    """Render buttons to change a vote that needs a form, to rank more options, and to add a reason."""
    buttons: list[Button] = []
    if poll.method in ASKS:
        buttons.append(labels.vote_button(poll, Text("Change")))
    if poll.method == VotingMethod.RANKED and choice != ABSTAIN:
        ranked_count = choice.count(">") + 1
        if _WINDOW <= ranked_count < len(poll.options):
            buttons.append(labels.vote_button(poll, Text("Rank more"), place=str(ranked_count + 1)))
    if not reason and poll.visibility != Visibility.SECRET:
        buttons.append(add_reason(poll))
    return (ButtonRow(tuple(buttons)),) if buttons else ()


def speak_for(group_id: int, roles: Sequence[RoleMapping]) -> ButtonRow:
    """Render buttons with which a member who has several mapped roles chooses a stakeholder group."""
    return ButtonRow(
        tuple(
            blocks.make_button(
                Text("{stakeholder}", stakeholder=StakeholderName(capitalize_first(role.stakeholder))),
                "member join",
                group_id,
                stakeholder=str(role.stakeholder_id),
            )
            for role in roles[:_MOST_ROLES]
        )
    )


def add_reason(poll: PollBase) -> Button:
    """Build a button that adds a reason to a vote without changing the choice."""
    return labels.vote_button(poll, Text("Add reason"), choice="=", window="yes")


def take_back(poll: PollBase) -> Button:
    """Build a button that withdraws the caller's vote."""
    return make_poll_button(poll, Text("Take my vote back"), "poll vote", choice="-")


def taken_back(poll: Poll, objection: LazyText | None = None) -> tuple[Block, ...]:
    """Render the confirmation that a vote was withdrawn, with any notice about its objection."""
    text = Text(
        "Your vote is taken back. You can vote again until {closes}.", closes=ShortDateTime(poll.closes_at)
    )
    return (Paragraph(text), *((Paragraph(objection),) if objection else ()))


def with_question(poll: PollBase, answer: Sequence[Block]) -> tuple[Block, ...]:
    """Add the poll's question as a footnote below the reply to a vote."""
    return (*answer, Footnote(verbatim(poll.question)))


def asked_anew(poll: Poll, changed: Sequence[LazyText]) -> tuple[Block, ...]:
    """Render the current question and its vote controls for someone who voted on an earlier text.

    `edit_notices` describe the edits since their last vote, if they have one.
    """
    return (
        Heading(verbatim(poll.question)),
        Paragraph(phrases.join_lines(_anew(poll), *changed)),
        *vote_buttons(poll),
    )


def has_changed(poll: Poll) -> CommandError:
    """Build the error that is shown instead of a ballot form if the question has changed."""
    text = phrases.join_lines(Text("{question}", question=Bold(poll.question)), _anew(poll))
    return CommandError(
        text,
        ErrorCode.CONFLICT,
        buttons=(
            make_poll_button(poll, Text("Details"), "poll show"),
            labels.vote_button(poll, Text("Vote")),
        ),
    )


def _anew(poll: Poll) -> LazyText:
    if poll.unconfirmed:
        return Text("The question changed after you voted. Please vote again.")
    return Text("The question has just changed. Please vote on this one.")


def explain_invalid_choice(poll: Poll, bad: InvalidChoiceError) -> LazyText:
    """Explain why a text is not a vote. For a secret ballot the text is not repeated."""
    candidates = labels.answers(poll.options, bad.candidates)
    match bad.fault:
        case ChoiceFault.AMBIGUOUS:
            return Text("This could mean {candidates}. Which one?", candidates=candidates)
        case ChoiceFault.SEVERAL:
            return Text("Choose one answer only.")
        case ChoiceFault.TWICE:
            return Text("You name {candidates} twice. Name each answer once.", candidates=candidates)
        case ChoiceFault.MARK:
            return Text("Give each answer one of these: {marks}.", marks=candidates)
        case ChoiceFault.EMPTY | ChoiceFault.UNKNOWN:
            pass
    text = Text("This is not an answer here. Choose from {candidates}.", candidates=candidates)
    return quote_invalid_vote(poll, bad.typed, text)


def quote_invalid_vote(poll: Poll, typed: str, explanation: LazyText) -> LazyText:
    """Put what was typed in front of an explanation, unless the poll is secret."""
    if poll.visibility == Visibility.SECRET or not typed.strip():
        return explanation
    return labels.join_sentences(Text("You wrote: “{text}”", text=typed[:100]), explanation)


# Replies to a poll's managers


def ended(details: PollDetails) -> tuple[Block, ...]:
    """Render the outcome for the person who closed the poll or broke its tie."""
    assert details.outcome is not None, "a poll that is over"
    return details.outcome.line, *draws.notes(details)


def withdrawn(
    poll: Poll, reason: str, *, undone: bool, can_reopen: bool = True, objections: int = 0
) -> tuple[Block, ...]:
    """Render the confirmation that a poll or item was cancelled, or that posting it was undone.

    `open_objections` is the number of objections that are open against a cancelled item.
    """
    if undone:
        return (StatusLine(Text("Undone:"), verbatim(poll.question)),)
    undo = buttons.make_inverse_buttons(
        "poll reopen", *labels.make_poll_button(poll, Text("Undo"), "poll reopen").values
    )
    confirmation = StatusLine(Text("Cancelled:"), verbatim(poll.question)), *saved(reason)
    if not can_reopen:
        return confirmation
    if poll.part_of is None:
        return *confirmation, ButtonRow((*undo, labels.make_repeat_button(poll)))
    sentences: list[LazyText] = [Text("The other parts go on.")]
    if objections:
        sentences.append(
            Plural(
                "{n} objection to it stays on the record, and needs no answer.",
                "{n} objections to it stay on the record, and need no answer.",
                n=objections,
            )
        )
    return *confirmation, Paragraph(labels.join_sentences(*sentences)), ButtonRow(undo)


def reopened(poll: Poll) -> tuple[Block, ...]:
    """Render the confirmation that a cancelled poll is open again."""
    return (StatusLine(Text("Open again:", context="done"), verbatim(poll.question)),)


def amended(new: LazyText) -> Block:
    """Render a status line with the new text of an edited poll."""
    return StatusLine(Text("Changed:"), new)


def after_edit(poll: Poll, asked: int, counted: int, *, kept: bool = False) -> tuple[Block, ...]:
    """Tell the editor how an edit affects existing votes or signatures.

    Args:
        poll: The edited poll.
        invalidated_count: The number of people who are asked to vote or sign again.
        valid_count: The number of people whose vote or signature counts for the new text.
        were_kept: True if these were kept through the edit, False if it restored their text.
    """
    sentences: list[LazyText] = []
    if asked and poll.method == VotingMethod.SIGNATURES:
        sentences.append(
            Plural("{n} person who signed is asked again.", "{n} people who signed are asked again.", n=asked)
        )
    elif asked:
        sentences.append(
            Plural(
                "{n} person who voted is asked to vote again.",
                "{n} people who voted are asked to vote again.",
                n=asked,
            )
        )
    if counted and kept:
        sentences.append(
            Plural(
                "{n} person has answered. That stays, and they are told.",
                "{n} people have answered. That stays, and they are told.",
                n=counted,
            )
        )
    elif counted:
        sentences.append(
            Plural(
                "{n} person answered this text before. That counts again.",
                "{n} people answered this text before. That counts again.",
                n=counted,
            )
        )
    return (Paragraph(labels.join_sentences(*sentences)),) if sentences else ()


def extended(poll: Poll, until: datetime, reason: str) -> tuple[Block, ...]:
    """Render the confirmation of a poll's new deadline."""
    warning = map(Paragraph, times_before_close(poll, until))
    return (
        StatusLine(Text("New date:"), Text("{until}.", until=ShortDateTime(until))),
        Paragraph(verbatim(poll.question)),
        *saved(reason),
        *warning,
    )


def reminded_before(last: datetime, again: datetime) -> LazyText:
    """Say when the channel was last reminded and when the next reminder is allowed."""
    return Text(
        "The channel was reminded {last}. You can remind it again {again}.",
        last=RelativeTime(last),
        again=RelativeTime(again),
    )
