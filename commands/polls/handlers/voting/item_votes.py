"""Voting on the items of a multipart poll: on all of them at once, or on some by number."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence

from bot.errors import CommandError, invalid_argument, permission_denied
from bot.framework.context import CommandContext
from bot.i18n import Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from commands.polls.models import CARD
from commands.polls.permissions import reject_choice
from commands.polls.rules.ballots import read_vote
from commands.polls.rules.grades import INTEREST, ONE
from commands.polls.rules.item_lists import UnknownPart, read_by_number, to_all
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.rules.options import InvalidChoiceError
from commands.polls.rules.poll_rules import PollRules, load_rules
from commands.polls.views import items as views
from commands.polls.views.confirmations import quote_invalid_vote
from commands.polls.views.labels import make_poll_button
from storage import audit
from storage.engine import outbox
from storage.members import interests
from storage.polls import ballots, parts, polls, text_versions
from storage.polls.parts import OwnVote
from storage.polls.polls import Poll, Voter
from storage.session import UnitOfWork

BY_PART = "parts"
"""The choice that is stored on the parent for someone who voted item by item."""


def vote(
    ctx: CommandContext[UnitOfWork],
    whole: Poll,
    place: Voter,
    typed: str,
    reason: str,
    languages: Sequence[str],
) -> Reply:
    """Cast a vote on all items, or on the items that the text names.

    A vote on all items applies to those on which the voter has no individual vote, in whichever order they
    were cast.

    Args:
        ctx: The caller's context.
        parent: The multipart poll.
        voter: Whose vote it is. Its `entered_by` names the facilitator who enters it, if any.
        raw: One choice, or choices by item number.
        reason: The reason for a vote on all items.
        languages: The languages in which the voter reads the poll.

    Raises:
        CommandError: The text is not a valid vote, or the voter may not vote on a named item.
    """
    item_votes, rules = (
        parts.own_votes(ctx.tx, whole.id, place.seat_id, place.number),
        load_rules(whole.rules),
    )
    conflicted = must_be_free_to_grade(ctx.tx, whole, place)
    item_votes = [item for item in item_votes if item.part not in conflicted]
    if (choice := _meant(rules, to_all(typed))) is not None:
        return _vote_on_all(ctx, whole, place, item_votes, choice, reason, languages)
    try:
        choices = read_by_number(
            typed, [item.part for item in item_votes], lambda item_choice: _read(rules, item_choice)
        )
    except UnknownPart as error:
        (number,) = error.args
        text = Text("There is no part {part} here.", part=number)
        if any(item.part == number for item in polls.list_items(ctx.tx, whole.id)):
            text = Text("You have no vote on part {part}. Leave it out.", part=number)
        raise invalid_argument("choice", text) from None
    except ValueError:
        raise reject_choice(ctx, quote_invalid_vote(whole, typed, views.how_to_vote(rules))) from None
    if OBJECT in choices.values():
        raise _needs_a_reason(whole)
    if place.entered_by and INTEREST in choices.values():
        raise permission_denied(Text("Everybody declares their own interests."))
    recused = [number for number, item_choice in choices.items() if item_choice == INTEREST]
    if recused:
        _step_aside(ctx, whole, recused)
        item_votes = [item for item in item_votes if item.part not in recused]
        choices = {number: item_choice for number, item_choice in choices.items() if item_choice != INTEREST}
    return _vote_by_part(ctx, whole, place, item_votes, choices, recused, languages)


def as_a_whole(tx: UnitOfWork, whole: Poll, number: int, choice: str) -> str:
    """Return a participant's choice on a multipart poll for display.

    It is `PER_ITEM_CHOICE` if any item differs: someone who voted yes on all items and then no on one did
    not vote yes.
    """
    return BY_PART if parts.with_other_vote(tx, whole.id, number) is not None else choice


def must_be_free_to_grade(tx: UnitOfWork, poll: Poll, place: Voter) -> Collection[str]:
    """Return the numbers of the items that a voter may not score because they declared an interest.

    Such a voter is on the roll only if they declared the interest before the poll opened.

    Raises:
        CommandError: Their interest is in this item, or in the whole poll.
    """
    if not poll.is_graded:
        return ()
    conflicted = interests.declared_parts(tx, poll.part_of or poll.id, place.number)
    if "" in conflicted or poll.part in conflicted:
        raise permission_denied(Text("With an interest in a proposal, you do not grade it."))
    return conflicted


def _read(rules: PollRules, typed: str) -> str:
    """Parse the choice for one item, or raise `InvalidChoiceError`."""
    if rules.method is not VotingMethod.SCORE:
        return read_vote(rules, (), typed)[0]
    if typed == INTEREST:
        return INTEREST
    return read_vote(rules, ONE, typed.removesuffix(" points").removesuffix(" point"))[0]


def _meant(rules: PollRules, typed: str) -> str | None:
    """Parse a choice for all items, or return None. An interest can be declared only in single items."""
    try:
        return None if typed == INTEREST else _read(rules, typed)
    except InvalidChoiceError:
        return None


def _step_aside(ctx: CommandContext[UnitOfWork], whole: Poll, numbers: Sequence[str]) -> None:
    for item in polls.list_items(ctx.tx, whole.id, ctx.person.id):
        if item.part in numbers:
            ctx.invoke_button(make_poll_button(item, Text("Step aside"), "poll recuse", sure="yes"))


def _needs_a_reason(whole: Poll) -> CommandError:
    text = Text("An objection is about one part, and needs its reason.")
    return CommandError(text, buttons=(views.object_button(whole),))


def _vote_on_all(
    ctx: CommandContext[UnitOfWork],
    whole: Poll,
    place: Voter,
    own: list[OwnVote],
    choice: str,
    reason: str,
    languages: Sequence[str],
) -> Reply:
    if choice == OBJECT:
        raise _needs_a_reason(whole)
    tx, salt = ctx.tx, ctx.generate_key()
    affected = [item for item in own if not item.objects and (item.choice is None or item.with_all)]
    _cast(ctx, place, languages, ((item, salt, choice) for item in affected))
    salted_reason, digest = (ctx.generate_key() if reason else "", reason), whole.digests.of_voter(languages)
    ballots.cast(tx, whole.id, place.seat_id, digest, (salt, choice), salted_reason, place.entered_by)
    facts: dict[str, AuditValue] = {
        "digest": whole.digest,
        "choice": audit_chain.salted_hash(salt, "choice", choice),
        "parts": [item.part for item in affected],
    }
    if reason:
        facts["reason"] = audit_chain.salted_hash(salted_reason[0], "reason", reason)
    _note(ctx, whole, place, facts)
    return Reply(
        views.voted_on_all(whole, choice, len(affected), len(own)),
        brief=views.brief(whole),
        otherwise=views.take_back(whole),
    )


def _vote_by_part(
    ctx: CommandContext[UnitOfWork],
    whole: Poll,
    place: Voter,
    own: list[OwnVote],
    said: Mapping[str, str],
    apart: Sequence[str],
    languages: Sequence[str],
) -> Reply:
    votes = [(item, ctx.generate_key(), said[item.part]) for item in own if item.part in said]
    _cast(ctx, place, languages, votes)
    item_facts: list[AuditValue] = [
        {"part": item.part, "choice": audit_chain.salted_hash(salt, "choice", choice)}
        for item, salt, choice in votes
    ]
    if item_facts:
        _note(ctx, whole, place, {"digest": whole.digest, "parts": item_facts})
        _update_whole(ctx, whole, place, languages)
    remaining = [item.part for item in own if item.waits(assents=False) and item.part not in said]
    return Reply(
        views.voted_by_part(whole, said, remaining, [item.part for item in own], apart),
        brief=views.brief(whole),
        otherwise=views.take_back(whole),
    )


def _cast(
    ctx: CommandContext[UnitOfWork],
    place: Voter,
    languages: Sequence[str],
    votes: Iterable[tuple[OwnVote, str, str]],
) -> None:
    """Store ballots, each given as the item, a salt and the choice."""
    rows = (
        (item.poll_id, text_versions.read(item.readings).of_voter(languages), salt, choice)
        for item, salt, choice in votes
    )
    ballots.cast_many(ctx.tx, place.seat_id, place.entered_by, rows)


def _note(
    ctx: CommandContext[UnitOfWork], whole: Poll, place: Voter, facts: Mapping[str, AuditValue]
) -> None:
    kind, actor = "ballot.cast", place.number
    if place.entered_by:
        kind, actor, facts = "ballot.entered", place.entered_by, {**facts, "for": place.number}
    audit.append_entry(ctx.tx, whole.group_id, kind, ctx.now, by=actor, subject=whole.short, facts=facts)
    outbox.refresh_cards(ctx.tx, CARD, whole.key)


def after_vote_on_part(
    ctx: CommandContext[UnitOfWork], part: Poll, place: Voter, languages: Sequence[str] = ()
) -> None:
    """Update a voter's ballot on the parent after their vote on one item changed.

    `languages` are those that the voter reads. They are empty if the vote was removed.
    """
    _update_whole(ctx, polls.get_parent_poll(ctx.tx, part), place, languages)


def _update_whole(
    ctx: CommandContext[UnitOfWork], whole: Poll, place: Voter, languages: Sequence[str]
) -> None:
    """Keep a ballot on the parent while the voter has one on any item, and note whether items remain."""
    tx, parent_voter = ctx.tx, polls.find_voter(ctx.tx, whole.id, place.number)
    assert parent_voter is not None, "an item's voters are on its parent's roll"
    item_votes = parts.own_votes(tx, whole.id, place.seat_id, place.number)
    if not any(item.has_ballot for item in item_votes):
        ballots.remove(tx, whole.id, place.seat_id)
        return
    if languages and not whole.digests.counts(parent_voter.digest):
        vote, digest = (ctx.generate_key(), BY_PART), whole.digests.of_voter(languages)
        ballots.cast(tx, whole.id, place.seat_id, digest, vote, ("", ""), place.entered_by)
    unfinished = any(item.waits(assents=load_rules(whole.rules).assents) for item in item_votes)
    is_outdated = any(item.waits(assents=True) for item in item_votes)
    parts.mark(tx, whole.id, place.seat_id, unfinished, parent_voter.changed_seq if is_outdated else 0)
