"""`/poll vote`: each person has one vote, and can change it until the poll closes.

Nothing happens as often as votes, so they are fast. One query reads the poll with all that is needed. One ballot and
one entry of the record are written. People who vote alike share one answer (`answers.voted`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from bot import blocks
from bot.blocks import Block, Paragraph
from bot.errors import (
    CommandError,
    ErrorCode,
    FormRequired,
    MembershipRequiredError,
    invalid_argument,
    permission_denied,
)
from bot.framework.context import CommandContext
from bot.framework.params import PersonRef
from bot.framework.permissions import NOT_LET_IN, membership_required_error, only_roles
from bot.framework.signature import INEXACT
from bot.i18n import Bold, LazyText, Text
from bot.i18n.input_words import keyword_set, read_also
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.auth import AuthLevel
from bot.models.interactions import Form, Reply
from bot.models.members import GroupStatus, JoinPolicy, Role
from bot.models.notifications import invitation
from commands.polls import permissions
from commands.polls.commands import VOTE_JOIN_PROMPT, Vote
from commands.polls.handlers.opening.method_options import times_as_numbers
from commands.polls.handlers.voting import ballot_forms, item_votes, pending_voters, text_version
from commands.polls.handlers.voting.ballot_forms import AS_BEFORE, own_choice
from commands.polls.handlers.voting.eligibility import return_own_place
from commands.polls.models import CARD, VoteChanged
from commands.polls.permissions import FINAL_VOTE_NOTICE, not_open, require_can_change_vote, require_open
from commands.polls.rules.ballots import read_vote, split_vote
from commands.polls.rules.methods import OBJECT, VotingMethod
from commands.polls.rules.options import ChoiceFault, InvalidChoiceError
from commands.polls.rules.poll_rules import TallyMethod, load_rules
from commands.polls.views import confirmations
from commands.polls.views.labels import NOT_ON_ROLL, make_poll_button, vote_button
from storage import audit
from storage.account import delivery_log, linking, notifications
from storage.engine import outbox
from storage.members import people
from storage.polls import alternates, ballots, parts, polls, representation, secret_ballots, voter_rolls
from storage.polls.polls import Poll, Voter
from storage.polls.states import OffReason, PollStatus, Reasons, Visibility
from storage.session import UnitOfWork

TAKE_BACK = "-"
"""The choice on the button that takes a vote back. People type `none`, unless that is an answer."""
MOST_ASKED = 5
"""Buttons among which somebody chooses."""
_TAKE_BACK = keyword_set(f"{TAKE_BACK} none withdraw")


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Raises CommandError: who cannot vote is told before they choose."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return ballot_forms.window(ctx, known, form)
    if known.get("for_") is None or ctx.person.gone:
        _must_have_vote(ctx, poll)
    if not text_version.is_current(ctx, poll, known.get("read", "")):
        raise confirmations.has_changed(poll)
    return text_version.pinned(ballot_forms.window(ctx, known, form), poll)


def vote(ctx: CommandContext[UnitOfWork], command: Vote) -> Reply:
    """A typed vote is for the text as it stands, so its answer repeats the question."""
    poll = command.poll
    if command.for_ is None or ctx.person.gone:
        _must_have_vote(ctx, poll, command)
    if not text_version.is_current(ctx, poll, command.read):
        require_open(poll, ctx.now)
        changed = text_version.news_of_vote(ctx, poll) if poll.unconfirmed else ()
        return Reply(confirmations.asked_anew(poll, changed), ErrorCode.CONFLICT)
    reply = _vote(ctx, command) if command.for_ is None else _vote_for_member(ctx, command, command.for_)
    if command.place and (more := ballot_forms.next_page(poll, command.place)):
        reply = replace(reply, blocks=(*reply.blocks, *more))
    if command.read == poll.digest or _takes_back(poll, command.choice):
        return reply
    return replace(reply, blocks=confirmations.with_question(poll, reply.blocks))


def _vote(ctx: CommandContext[UnitOfWork], command: Vote) -> Reply:
    poll, languages = command.poll, text_version.languages(ctx)
    if poll.place is None:  # They are away, and vote all the same.
        poll = return_own_place(ctx, poll)
        command = replace(command, poll=poll)
    place, shared = poll.place, poll.shared
    assert place is not None, "the vote was just returned from the alternate"
    assert shared is not None, "the poll is stored"
    if _takes_back(poll, command.choice):
        return _take_back(ctx, poll, place)
    if poll.parts:
        if not command.reason:
            _must_have_reason(poll, "")
        own = replace(place, entered_by=0)
        reply = item_votes.vote(ctx, poll, own, command.choice, command.reason, languages)
        pending_voters.tell_asker_when_complete(ctx, poll)
        return reply
    choice, reason, twice = _read_choice(ctx, command)
    if poll.visibility == Visibility.SECRET:
        return _vote_secretly(ctx, poll, place, choice, reason)
    if choice == place.choice and not reason:
        reason = place.reason  # Confirming, or pressing again, does not take the reason back.
    if not reason:
        _must_have_reason(poll, choice)
    before = place.choice if poll.voted and place.choice else ""
    is_up_to_date = place.digest == poll.digests.of_voter(languages) and not (
        place.entered_by or place.changed_seq
    )
    if is_up_to_date and (choice, reason) == (before, place.reason):
        return confirmations.voted(shared, choice, before, reason)  # They have this very vote already.
    objection = _cast(ctx, poll, place, choice, reason, languages)
    if choice == before and objection is None and reason != place.reason:
        return Reply(confirmations.saved(reason), otherwise=confirmations.take_back(poll))
    by_role = ctx.membership_or_none is not None and bool(ctx.membership.held_by) and not before
    speaks = voter_rolls.stakeholder_of(ctx.tx, poll.id, place.seat_id) if by_role else ""
    reply = confirmations.voted(shared, choice, before, reason, twice, objection, speaks)
    if speaks and (others := representation.choices(ctx.tx, ctx.group.id, ctx.membership.id)):
        reply = replace(reply, blocks=(*reply.blocks, confirmations.speak_for(ctx.group.id, others)))
    invitation = _invitation(ctx)
    return replace(reply, blocks=(*reply.blocks, *invitation)) if invitation else reply


def store_vote(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    place: Voter,
    choice: str,
    reason: str,
    languages: Sequence[str],
    entered_by: int = 0,
) -> None:
    """Stores the vote of somebody who reads these languages. Its entry in the record does not tell them."""
    tx, salts = ctx.tx, (ctx.generate_key(), ctx.generate_key() if reason else "")
    vote, why = (salts[0], choice), (salts[1], reason)
    ballots.cast(tx, poll.id, place.seat_id, poll.digests.of_voter(languages), vote, why, entered_by)
    facts: dict[str, AuditValue] = {
        "digest": poll.digest,
        "choice": audit_chain.salted_hash(salts[0], "choice", choice),
    }
    if reason:
        facts["reason"] = audit_chain.salted_hash(salts[1], "reason", reason)
    if entered_by:
        facts["for"] = place.number
    kind, by = ("ballot.entered", entered_by) if entered_by else ("ballot.cast", place.number)
    audit.append_entry(tx, poll.group_id, kind, ctx.now, by=by, subject=poll.short, facts=facts)
    if poll.part_of is not None:
        item_votes.after_vote_on_part(ctx, poll, replace(place, entered_by=entered_by), languages)


def _cast(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    place: Voter,
    choice: str,
    reason: str,
    languages: Sequence[str],
    entered_by: int = 0,
) -> LazyText | None:
    """Stores the vote, and updates what depends on it. Returns what the voter is told of their objection, if it is
    one."""
    item_votes.must_be_free_to_grade(ctx.tx, poll, place)
    store_vote(ctx, poll, place, choice, reason, languages, entered_by)
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    if not poll.voted:
        pending_voters.tell_asker_when_complete(
            ctx, polls.get_parent_poll(ctx.tx, poll) if poll.part_of else poll
        )
    objectable = OBJECT in VotingMethod(poll.method).traits.answers
    return report_objection(ctx, poll, place, choice, reason) if objectable else None


def _vote_for_member(ctx: CommandContext[UnitOfWork], command: Vote, whose: PersonRef) -> Reply:
    """A facilitator enters a vote that came by phone or e-mail. The person is told, and can change it."""
    seat, tx = ctx.membership_or_none, ctx.tx
    if seat is None or seat.acts_as.rank < Role.FACILITATOR.rank:
        raise permission_denied(Text("Only facilitators can enter a vote for somebody else."))
    poll = polls.find_in_any_group(tx, command.poll.key, whose.person_id)
    assert poll is not None, "a poll is never deleted"
    require_open(poll, ctx.now)
    if poll.visibility == Visibility.SECRET:
        raise permission_denied(Text("This ballot is secret, so everybody votes for themselves."))
    if poll.people:
        raise permission_denied(Text("This poll is about people, so everybody votes for themselves."))
    if poll.place is None or whose.person_id is None:
        raise permission_denied(Text("{name} cannot vote on this poll.", name=whose.name))
    accounts = linking.list_accounts(tx, whose.person_id)
    if any(not account.is_email for account in accounts):
        raise permission_denied(Text("{name} has an account in a chat, and votes there.", name=whose.name))
    if poll.place.choice is not None and not poll.place.entered_by:
        raise permission_denied(
            Text("{name} has voted already. Nobody else can change that.", name=whose.name)
        )
    person = people.find_person(tx, whose.person_id)
    languages = (person.language if person and person.language else ctx.group.language,)
    if poll.parts:
        theirs = replace(poll.place, entered_by=seat.number)
        item_votes.vote(ctx, poll, theirs, command.choice, command.reason, languages)
        entered = polls.find_voter(tx, poll.id, theirs.number)
        names_parts = any(map(str.isdecimal, command.choice))
        choice = item_votes.BY_PART if names_parts or not entered else entered.choice or item_votes.BY_PART
    else:
        choice, reason, _ = _read_choice(ctx, replace(command, poll=poll))
        if not reason:
            _must_have_reason(poll, choice)
        _cast(ctx, poll, poll.place, choice, reason, languages, seat.number)
    delivery_log.wake(tx, whose.person_id, ctx.now)
    return Reply(confirmations.entered(poll, whose.name, choice, has_address=bool(accounts)))


def _invitation(ctx: CommandContext[UnitOfWork]) -> tuple[Block, ...]:
    """On some platforms people are asked first if they want messages: after their first vote."""
    if ctx.person.id is None or not ctx.tx.capabilities.get(ctx.account).requires_opt_in:
        return ()
    rhythm = notifications.invite(ctx.tx, ctx.person.id)
    return invitation(rhythm) if rhythm else ()


def report_objection(
    ctx: CommandContext[UnitOfWork], poll: Poll, place: Voter, choice: str, reason: str
) -> LazyText | None:
    """Tells other features if this vote objects, or does not any more. Returns what the voter is told of it."""
    before = place.reason if place.choice == OBJECT else None
    now = reason if choice == OBJECT else None
    replies = ctx.emit(VoteChanged(poll, place.number, before, now))
    return replies[0] if replies else None


def _vote_secretly(
    ctx: CommandContext[UnitOfWork], poll: Poll, place: Voter, choice: str, reason: str
) -> Reply:
    """Nothing that is kept beside the ballot box may say what was voted: no entry, no draft, and an
    answer that is kept without the choice."""
    if reason:
        raise CommandError(
            Text("This ballot is secret. A reason could show who wrote it. Please vote without one."),
            ErrorCode.MALFORMED,
        )
    is_final = ctx.auth is AuthLevel.DELEGATED
    secret_ballots.cast(ctx.tx, poll.id, place.seat_id, choice, ctx.generate_key(), is_final=is_final)
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    if not poll.voted:
        pending_voters.tell_asker_when_complete(ctx, poll)
    if is_final:
        return Reply(
            (*confirmations.voted_secretly(poll, ""), Paragraph(FINAL_VOTE_NOTICE)),
            brief=confirmations.brief(poll, choice),
        )
    return Reply(
        (*confirmations.voted_secretly(poll, choice), *_invitation(ctx)),
        instead=confirmations.voted_secretly(poll, ""),
        brief=confirmations.brief(poll, choice),
        otherwise=confirmations.take_back(poll),
    )


# Taking it back


def _takes_back(poll: Poll, typed: str) -> bool:
    if typed in VotingMethod(poll.method).traits.answers or typed.casefold() not in _TAKE_BACK:
        return False
    try:
        read_vote(load_rules(poll.rules), poll.options, typed)
    except InvalidChoiceError:
        return True
    return False


def _take_back(ctx: CommandContext[UnitOfWork], poll: Poll, place: Voter) -> Reply:
    if place.choice is None and not place.voted_secretly:
        raise CommandError(Text("You have not voted on this yet."))
    remove_vote(ctx, poll, place, "ballot.withdrawn")
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    reply = report_objection(ctx, poll, place, "", "") if place.choice == OBJECT else None
    return Reply(confirmations.taken_back(poll, reply))


def remove_vote(ctx: CommandContext[UnitOfWork], poll: Poll, place: Voter, entry: str) -> None:
    """Removes the vote, if there is one. The record has no `entry` about a secret vote: not even that there was one."""
    # The voter may need a reminder again.
    delivery_log.wake_participants(ctx.tx, poll.group_id, [place.number], ctx.now)
    if place.voted_secretly:
        secret_ballots.remove(ctx.tx, poll.id, place.seat_id)
    elif place.choice is not None:
        ballots.remove(ctx.tx, poll.id, place.seat_id)
        audit.append_entry(ctx.tx, poll.group_id, entry, ctx.now, by=place.number, subject=poll.short)
        if poll.parts:
            parts.take_back(ctx.tx, poll.id, place.seat_id, OBJECT)
        if poll.part_of is not None:
            item_votes.after_vote_on_part(ctx, poll, place)


# Who may


def _must_have_vote(ctx: CommandContext[UnitOfWork], poll: Poll, command: Vote | None = None) -> None:
    """Raises CommandError unless the poll is open and the caller can vote in it. Somebody who is away can, though a
    substitute has their place. `command` has the vote, where one is given already."""
    if poll.state != PollStatus.OPEN or ctx.now >= poll.closes_at:
        raise not_open(poll)
    require_can_change_vote(ctx, poll)
    if poll.place is not None:
        return
    permissions.must_take_votes(poll)
    aside = None if ctx.person.id is None else alternates.non_voter(ctx.tx, poll.id, ctx.person.id)
    if aside is not None and aside.off == OffReason.RECUSED:
        raise permission_denied(STEPPED_ASIDE)
    if aside is None or aside.off != OffReason.AWAY:
        raise _no_vote(ctx, poll, command)


STEPPED_ASIDE = Text("You gave up your vote on this. That cannot be undone.")


def _no_vote(ctx: CommandContext[UnitOfWork], poll: Poll, command: Vote | None) -> CommandError:
    if ctx.person.gone:
        return membership_required_error(ctx, Vote)
    if (
        poll.people
        and ctx.membership_or_none is not None
        and ctx.membership.votes
        and ctx.membership.role is not Role.OBSERVER
    ):
        return permission_denied(
            NOT_ON_ROLL, make_poll_button(poll, Text("See voters"), "poll show", part="voters")
        )
    if ctx.membership_or_none is None and ctx.group.joining is JoinPolicy.ROLES:
        return only_roles(ctx)
    if ctx.membership_or_none is None and ctx.group.stage is GroupStatus.FORMING and not poll.people:
        # While a group is forming, a new member can vote in polls that are already open.
        return _join_by_vote(ctx, poll, command)
    if ctx.person.waits:
        return permission_denied(NOT_LET_IN)
    if ctx.membership_or_none is None:
        join = blocks.make_button(Text("Join for the next one"), "member join", poll.group_id)
        return permission_denied(Text("This poll opened before you joined."), join)
    comment = make_poll_button(poll, Text("Add a comment"), "objection raise", kind="comment")
    sighting = ctx.request.known.sighting
    if sighting is not None and sighting.since is not None and sighting.since > poll.opens_at:
        return permission_denied(Text("You came after this poll opened, so you cannot vote on it."), comment)
    if ctx.membership.acts_as is Role.OBSERVER:
        return permission_denied(Text("Observers cannot vote. You can add a comment."), comment)
    if not ctx.membership.votes:
        return permission_denied(Text("You have no vote in this group. You can add a comment."), comment)
    return permission_denied(Text("This poll opened before you joined, so you cannot vote on it."), comment)


def _join_by_vote(
    ctx: CommandContext[UnitOfWork], poll: Poll, command: Vote | None
) -> MembershipRequiredError:
    """It counts when they join. A secret vote is never stored before that."""
    is_secret, text = poll.visibility == Visibility.SECRET, VOTE_JOIN_PROMPT.refusal
    if ctx.person.waits:
        text = NOT_LET_IN
    elif command is not None and not poll.parts and not _takes_back(poll, command.choice):
        with suppress(FormRequired):  # Only members get a ballot.
            choice = confirmations.vote_in_words(poll, _read_choice(ctx, command)[0])
            text = Text("{vote}", vote=Bold(Text("You vote {choice}.", choice=choice)))
    return MembershipRequiredError(
        text, until=poll.closes_at, is_secret=is_secret, carries=(("read", poll.digest),)
    )


# What was typed


def can_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Whether the caller can vote on a poll, and what they typed is an answer to it: `/vote Rome`."""
    typed = ctx.request.given.get("choice", "")
    if not permissions.can_vote(ctx, poll) or not typed or typed.casefold() in _TAKE_BACK:
        return permissions.can_vote(ctx, poll)
    return bool(split_vote(load_rules(poll.rules), poll.options, typed)[0])


def _read_choice(ctx: CommandContext[UnitOfWork], command: Vote) -> tuple[str, str, str]:
    """The choice as it is stored, the reason, and an answer that stood twice."""
    poll, typed, reason = command.poll, command.choice, command.reason
    before = own_choice(ctx, poll) if typed == AS_BEFORE or command.place else ""
    if typed == AS_BEFORE and before:
        return before, reason, ""
    rules = load_rules(poll.rules)
    if rules.method is VotingMethod.AVAILABILITY:
        typed = times_as_numbers(ctx, poll.options, typed)
    try:
        choice, twice = read_vote(rules, poll.options, typed, before, command.place)
    except InvalidChoiceError as bad:
        if read_also(typed):  # `me abstengo`, in an English group
            return _read_choice(ctx, command)
        raise _reject_choice(ctx, command, bad) from None
    if rules.method is VotingMethod.SCORE and command.place:
        choice = ballot_forms.with_other_pages(poll, choice, before, command.place)
    if "=" in choice and rules.counting is TallyMethod.SCOTTISH_STV:
        raise _one_at_each_place(poll, choice)
    return choice, reason, twice


def _one_at_each_place(poll: Poll, choice: str) -> CommandError:
    """Where a vote counts only as far as it names one answer at a time, it is asked which one comes first."""
    tiers = [tier.split("=") for tier in choice.split(">")]
    place = next(place for place, tier in enumerate(tiers) if len(tier) > 1)
    asked = Text("Who comes next?") if place else Text("Who comes first?")
    buttons = []
    for first in tiers[place]:
        rest = [pick for pick in tiers[place] if pick != first]
        again = ">".join(map("=".join, (*tiers[:place], [first], rest, *tiers[place + 1 :])))
        buttons.append(vote_button(poll, confirmations.vote_in_words(poll, first), choice=again))
    text = Text("One answer at each place. {asked}", asked=asked)
    return CommandError(text, ErrorCode.INCOMPLETE, buttons=tuple(buttons[:MOST_ASKED]))


def _reject_choice(ctx: CommandContext[UnitOfWork], command: Vote, error: InvalidChoiceError) -> Exception:
    """Return what to raise for a text that is not a vote. `/vote no it is late` is offered as a vote and a reason."""
    poll, text = command.poll, confirmations.explain_invalid_choice(command.poll, error)
    if poll.visibility == Visibility.SECRET:  # Nothing may store or repeat what was typed.
        return (
            permissions.reject_choice(ctx, text) if ctx.is_typed else CommandError(text, ErrorCode.MALFORMED)
        )
    choice, rest = split_vote(load_rules(poll.rules), poll.options, command.choice)
    if ctx.is_typed and choice and rest and error.fault is ChoiceFault.UNKNOWN:
        reason = f"{rest} {command.reason}".strip()
        return FormRequired(Vote.path, {"choice": choice, "reason": reason, INEXACT: "yes"})
    return permissions.reject_choice(ctx, text)


def _must_have_reason(poll: Poll, choice: str) -> None:
    if choice == OBJECT:
        raise invalid_argument("reason", Text("What would go wrong? An objection needs its reason."))
    if poll.reasons == Reasons.REQUIRED:
        raise invalid_argument("reason", Text("The rules ask for a reason with each vote."))
