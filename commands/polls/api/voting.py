"""How other features take part in a poll: by objecting, by commenting, and by e-mail."""

from __future__ import annotations

from bot.blocks import Button
from bot.framework.context import CommandContext
from bot.i18n import LazyText, Text
from commands.polls.handlers.details import get_rules
from commands.polls.handlers.opening.editing import put_off
from commands.polls.handlers.voting.eligibility import return_own_place
from commands.polls.handlers.voting.text_version import is_current, languages
from commands.polls.handlers.voting.vote import remove_vote, store_vote
from commands.polls.models import CommentMailed, VoteChanged
from commands.polls.public_comment import guests
from commands.polls.rules.ballots import list_choices
from commands.polls.rules.email_votes import read_written, written_choices
from commands.polls.rules.methods import NO, OBJECT, VotingMethod
from commands.polls.rules.options import own_answers
from commands.polls.rules.poll_rules import load_rules
from commands.polls.views import labels
from commands.polls.views.items import part_label
from commands.polls.views.labels import ask_members, author
from commands.polls.views.labels import make_poll_button as poll_button
from storage.polls import polls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus, Visibility
from storage.session import UnitOfWork

__all__ = [
    "CommentMailed",
    "VoteChanged",
    "answer_words",
    "answers_by_mail",
    "ask_members",
    "author",
    "can_object",
    "cast_objection",
    "counts_as_no",
    "guests",
    "has_objected",
    "is_current",
    "own_answers",
    "part_label",
    "poll_button",
    "put_off",
    "read_mail",
    "return_own_place",
    "stop_objecting",
]


# Answers by e-mail


def answers_by_mail(poll: Poll) -> tuple[str, ...]:
    """The choices that can be given by e-mail. Empty where it has to be the page: e-mails are not secret."""
    return () if poll.visibility == Visibility.SECRET else written_choices(get_rules(poll), poll.options)


def read_mail(poll: Poll, text: str) -> tuple[str, str] | None:
    """The choice that somebody wrote in the first line, and their reason. None: it is not certain."""
    return read_written(get_rules(poll), poll.options, text)


def answer_words(poll: Poll, choice: str) -> LazyText:
    """The answer as somebody writes it: "yes", "2 (Nairobi)"."""
    if choice.startswith("#"):
        return Text(
            "{number} ({option})", number=choice[1:], option=labels.format_choice(poll.options, choice)
        )
    return labels.format_choice(poll.options, choice)


# Objections


def can_object(poll: Poll) -> bool:
    """Whether people vote by objecting: then an objection is also the vote."""
    return OBJECT in VotingMethod(poll.method).traits.answers


def has_objected(poll: Poll) -> bool:
    """Whether the caller has voted so themselves, on the question as it is now."""
    return poll.voted and poll.place is not None and poll.place.choice == OBJECT and not poll.place.entered_by


def counts_as_no(poll: Poll) -> bool:
    """Whether an objection of somebody who has not voted counts as a vote against it."""
    answers = VotingMethod(poll.method).traits.answers
    return NO in answers and not poll.voted and poll.visibility != Visibility.SECRET


def cast_objection(ctx: CommandContext[UnitOfWork], poll: Poll, reason: str) -> None:
    """The caller, who can vote, votes by objecting. Nobody is told of it as a change of their vote."""
    assert poll.place is not None, "only eligible voters can object"
    store_vote(ctx, poll, poll.place, OBJECT, reason, languages(ctx))


def stop_objecting(ctx: CommandContext[UnitOfWork], poll_key: str) -> tuple[Button, ...]:
    """The caller does not object any more: if their vote did, it is taken back. Returns the buttons with which they can
    vote now."""
    poll = polls.find_in_any_group(ctx.tx, poll_key, ctx.person.id)
    assert poll is not None, "a poll is never deleted"
    place = poll.place
    if place is None or poll.state != PollStatus.OPEN or ctx.now >= poll.closes_at:
        return ()
    if place.choice == OBJECT:
        remove_vote(ctx, poll, place, "ballot.withdrawn")
    elif poll.voted:
        return ()
    either = {OBJECT, NO}.intersection(VotingMethod(poll.method).traits.answers)
    answers = list_choices(load_rules(poll.rules)) if either else ()
    return tuple(
        labels.vote_button(poll, labels.format_button_label(poll.options, each), choice=each)
        for each in answers
        if each != OBJECT
    )
