"""How somebody votes on the parts of a poll: on all of them with one press, or on some by their numbers."""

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
"""The choice on the whole of somebody who voted on its parts one by one."""


def vote(
    ctx: CommandContext[UnitOfWork],
    whole: Poll,
    place: Voter,
    typed: str,
    reason: str,
    languages: Sequence[str],
) -> Reply:
    """A vote on all parts holds where the person said nothing else, in whatever order. The `place` says who enters it
    for them, if somebody does. `languages`: those that they read."""
    own, rules = parts.own_votes(ctx.tx, whole.id, place.seat_id, place.number), load_rules(whole.rules)
    conflicted = must_be_free_to_grade(ctx.tx, whole, place)
    own = [part for part in own if part.part not in conflicted]
    if (choice := _meant(rules, to_all(typed))) is not None:
        return _vote_on_all(ctx, whole, place, own, choice, reason, languages)
    try:
        said = read_by_number(typed, [part.part for part in own], lambda answer: _read(rules, answer))
    except UnknownPart as unknown:
        (number,) = unknown.args
        text = Text("There is no part {part} here.", part=number)
        if any(part.part == number for part in polls.list_items(ctx.tx, whole.id)):
            text = Text("You have no vote on part {part}. Leave it out.", part=number)
        raise invalid_argument("choice", text) from None
    except ValueError:
        raise reject_choice(ctx, quote_invalid_vote(whole, typed, views.how_to_vote(rules))) from None
    if OBJECT in said.values():
        raise _needs_a_reason(whole)
    if place.entered_by and INTEREST in said.values():
        raise permission_denied(Text("Everybody declares their own interests."))
    apart = [number for number, answer in said.items() if answer == INTEREST]
    if apart:
        _step_aside(ctx, whole, apart)
        own = [part for part in own if part.part not in apart]
        said = {number: answer for number, answer in said.items() if answer != INTEREST}
    return _vote_by_part(ctx, whole, place, own, said, apart, languages)


def as_a_whole(tx: UnitOfWork, whole: Poll, number: int, choice: str) -> str:
    """How the `choice` of this participant is told. Who said yes to all parts, and then no to one, did not vote yes."""
    return BY_PART if parts.with_other_vote(tx, whole.id, number) is not None else choice


def must_be_free_to_grade(tx: UnitOfWork, poll: Poll, place: Voter) -> Collection[str]:
    """Raises CommandError for somebody who declared an interest in what they would grade. They have a place only if they did
    so before it opened. Returns the parts in which they have one."""
    if not poll.is_graded:
        return ()
    conflicted = interests.declared_parts(tx, poll.part_of or poll.id, place.number)
    if "" in conflicted or poll.part in conflicted:
        raise permission_denied(Text("With an interest in a proposal, you do not grade it."))
    return conflicted


def _read(rules: PollRules, typed: str) -> str:
    """Raises InvalidChoiceError."""
    if rules.method is not VotingMethod.SCORE:
        return read_vote(rules, (), typed)[0]
    if typed == INTEREST:
        return INTEREST
    return read_vote(rules, ONE, typed.removesuffix(" points").removesuffix(" point"))[0]


def _meant(rules: PollRules, typed: str) -> str | None:
    """What is said of all parts. An interest is in one of them."""
    try:
        return None if typed == INTEREST else _read(rules, typed)
    except InvalidChoiceError:
        return None


def _step_aside(ctx: CommandContext[UnitOfWork], whole: Poll, numbers: Sequence[str]) -> None:
    """Who has an interest in a part does not grade it."""
    for part in polls.list_items(ctx.tx, whole.id, ctx.person.id):
        if part.part in numbers:
            ctx.invoke_button(make_poll_button(part, Text("Step aside"), "poll recuse", sure="yes"))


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
    given = [part for part in own if not part.objects and (part.choice is None or part.with_all)]
    _cast(ctx, place, languages, ((part, salt, choice) for part in given))
    why, digest = (ctx.generate_key() if reason else "", reason), whole.digests.of_voter(languages)
    ballots.cast(tx, whole.id, place.seat_id, digest, (salt, choice), why, place.entered_by)
    facts: dict[str, AuditValue] = {
        "digest": whole.digest,
        "choice": audit_chain.salted_hash(salt, "choice", choice),
        "parts": [part.part for part in given],
    }
    if reason:
        facts["reason"] = audit_chain.salted_hash(why[0], "reason", reason)
    _note(ctx, whole, place, facts)
    return Reply(
        views.voted_on_all(whole, choice, len(given), len(own)),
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
    votes = [(part, ctx.generate_key(), said[part.part]) for part in own if part.part in said]
    _cast(ctx, place, languages, votes)
    each: list[AuditValue] = [
        {"part": part.part, "choice": audit_chain.salted_hash(salt, "choice", choice)}
        for part, salt, choice in votes
    ]
    if each:
        _note(ctx, whole, place, {"digest": whole.digest, "parts": each})
        _update_whole(ctx, whole, place, languages)
    waiting = [part.part for part in own if part.waits(assents=False) and part.part not in said]
    return Reply(
        views.voted_by_part(whole, said, waiting, [part.part for part in own], apart),
        brief=views.brief(whole),
        otherwise=views.take_back(whole),
    )


def _cast(
    ctx: CommandContext[UnitOfWork],
    place: Voter,
    languages: Sequence[str],
    votes: Iterable[tuple[OwnVote, str, str]],
) -> None:
    """Each part with the salt and the choice."""
    each = (
        (part.poll_id, text_versions.read(part.readings).of_voter(languages), salt, choice)
        for part, salt, choice in votes
    )
    ballots.cast_many(ctx.tx, place.seat_id, place.entered_by, each)


def _note(
    ctx: CommandContext[UnitOfWork], whole: Poll, place: Voter, facts: Mapping[str, AuditValue]
) -> None:
    kind, by = "ballot.cast", place.number
    if place.entered_by:
        kind, by, facts = "ballot.entered", place.entered_by, {**facts, "for": place.number}
    audit.append_entry(ctx.tx, whole.group_id, kind, ctx.now, by=by, subject=whole.short, facts=facts)
    outbox.refresh_cards(ctx.tx, CARD, whole.key)


def after_vote_on_part(
    ctx: CommandContext[UnitOfWork], part: Poll, place: Voter, languages: Sequence[str] = ()
) -> None:
    """A vote on one part was given by somebody who reads these `languages`. Without them, it is gone."""
    _update_whole(ctx, polls.get_parent_poll(ctx.tx, part), place, languages)


def _update_whole(
    ctx: CommandContext[UnitOfWork], whole: Poll, place: Voter, languages: Sequence[str]
) -> None:
    """Who has a ballot on any part has one on the whole. It says whether other parts wait for them."""
    tx, before = ctx.tx, polls.find_voter(ctx.tx, whole.id, place.number)
    assert before is not None, "an item's voters are on its parent's roll"
    own = parts.own_votes(tx, whole.id, place.seat_id, place.number)
    if not any(part.has_ballot for part in own):
        ballots.remove(tx, whole.id, place.seat_id)
        return
    if languages and not whole.digests.counts(before.digest):
        vote, digest = (ctx.generate_key(), BY_PART), whole.digests.of_voter(languages)
        ballots.cast(tx, whole.id, place.seat_id, digest, vote, ("", ""), place.entered_by)
    unfinished = any(part.waits(assents=load_rules(whole.rules).assents) for part in own)
    is_outdated = any(part.waits(assents=True) for part in own)
    parts.mark(tx, whole.id, place.seat_id, unfinished, before.changed_seq if is_outdated else 0)
