"""Casting, changing and withdrawing votes with `/poll vote`. Each person has one vote until the poll closes.

Voting is the most frequent command, so it is kept fast. One query loads the poll with everything needed,
one ballot and one audit entry are written, and people who vote alike share a cached reply.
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
"""The choice on the button that withdraws a vote. People type `none`, unless that is an option."""
MOST_ASKED = 5
_TAKE_BACK = keyword_set(f"{TAKE_BACK} none withdraw")


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Build the ballot, after checking that the caller can vote and has seen the current text."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return ballot_forms.window(ctx, known, form)
    if known.get("for_") is None or ctx.person.gone:
        _must_have_vote(ctx, poll)
    if not text_version.is_current(ctx, poll, known.get("read", "")):
        raise confirmations.has_changed(poll)
    return text_version.pinned(ballot_forms.window(ctx, known, form), poll)


def vote(ctx: CommandContext[UnitOfWork], command: Vote) -> Reply:
    """Cast, change or withdraw the caller's vote, or enter a vote for another member.

    A vote on an outdated text is not counted. A typed vote applies to the current text, so its reply
    repeats the question.
    """
    poll = command.poll
    if command.for_ is None or ctx.person.gone:
        _must_have_vote(ctx, poll, command)
    if not text_version.is_current(ctx, poll, command.read):
        require_open(poll, ctx.now)
        edit_notices = text_version.news_of_vote(ctx, poll) if poll.unconfirmed else ()
        return Reply(confirmations.asked_anew(poll, edit_notices), ErrorCode.CONFLICT)
    reply = _vote(ctx, command) if command.for_ is None else _vote_for_member(ctx, command, command.for_)
    if command.place and (next_page_prompt := ballot_forms.next_page(poll, command.place)):
        reply = replace(reply, blocks=(*reply.blocks, *next_page_prompt))
    if command.read == poll.digest or _takes_back(poll, command.choice):
        return reply
    return replace(reply, blocks=confirmations.with_question(poll, reply.blocks))


def _vote(ctx: CommandContext[UnitOfWork], command: Vote) -> Reply:
    poll, languages = command.poll, text_version.languages(ctx)
    if poll.place is None:  # The caller is away but votes anyway.
        poll = return_own_place(ctx, poll)
        command = replace(command, poll=poll)
    voter, shared = poll.place, poll.shared
    assert voter is not None, "the vote was just returned from the alternate"
    assert shared is not None, "the poll is stored"
    if _takes_back(poll, command.choice):
        return _take_back(ctx, poll, voter)
    if poll.parts:
        if not command.reason:
            _must_have_reason(poll, "")
        own_voter = replace(voter, entered_by=0)
        reply = item_votes.vote(ctx, poll, own_voter, command.choice, command.reason, languages)
        pending_voters.tell_asker_when_complete(ctx, poll)
        return reply
    choice, reason, duplicate = _read_choice(ctx, command)
    if poll.visibility == Visibility.SECRET:
        return _vote_secretly(ctx, poll, voter, choice, reason)
    if choice == voter.choice and not reason:
        reason = voter.reason  # Confirming a vote or clicking again keeps the reason.
    if not reason:
        _must_have_reason(poll, choice)
    previous = voter.choice if poll.voted and voter.choice else ""
    is_up_to_date = voter.digest == poll.digests.of_voter(languages) and not (
        voter.entered_by or voter.changed_seq
    )
    if is_up_to_date and (choice, reason) == (previous, voter.reason):
        return confirmations.voted(shared, choice, previous, reason)  # The same vote is already stored.
    objection = _cast(ctx, poll, voter, choice, reason, languages)
    if choice == previous and objection is None and reason != voter.reason:
        return Reply(confirmations.saved(reason), otherwise=confirmations.take_back(poll))
    by_role = ctx.membership_or_none is not None and bool(ctx.membership.held_by) and not previous
    stakeholder = voter_rolls.stakeholder_of(ctx.tx, poll.id, voter.seat_id) if by_role else ""
    reply = confirmations.voted(shared, choice, previous, reason, duplicate, objection, stakeholder)
    if stakeholder and (other_mappings := representation.choices(ctx.tx, ctx.group.id, ctx.membership.id)):
        reply = replace(reply, blocks=(*reply.blocks, confirmations.speak_for(ctx.group.id, other_mappings)))
    opt_in = _invitation(ctx)
    return replace(reply, blocks=(*reply.blocks, *opt_in)) if opt_in else reply


def store_vote(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    place: Voter,
    choice: str,
    reason: str,
    languages: Sequence[str],
    entered_by: int = 0,
) -> None:
    """Store a non-secret ballot and its audit entry.

    `languages` are those that the voter reads. They select the text version, and do not appear in the audit entry.
    """
    tx, salts = ctx.tx, (ctx.generate_key(), ctx.generate_key() if reason else "")
    vote, salted_reason = (salts[0], choice), (salts[1], reason)
    ballots.cast(
        tx, poll.id, place.seat_id, poll.digests.of_voter(languages), vote, salted_reason, entered_by
    )
    facts: dict[str, AuditValue] = {
        "digest": poll.digest,
        "choice": audit_chain.salted_hash(salts[0], "choice", choice),
    }
    if reason:
        facts["reason"] = audit_chain.salted_hash(salts[1], "reason", reason)
    if entered_by:
        facts["for"] = place.number
    kind, actor = ("ballot.entered", entered_by) if entered_by else ("ballot.cast", place.number)
    audit.append_entry(tx, poll.group_id, kind, ctx.now, by=actor, subject=poll.short, facts=facts)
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
    """Store a vote and update what depends on it. Return any notice about the voter's objection."""
    item_votes.must_be_free_to_grade(ctx.tx, poll, place)
    store_vote(ctx, poll, place, choice, reason, languages, entered_by)
    outbox.refresh_cards(ctx.tx, CARD, poll.key)
    if not poll.voted:
        pending_voters.tell_asker_when_complete(
            ctx, polls.get_parent_poll(ctx.tx, poll) if poll.part_of else poll
        )
    allows_objection = OBJECT in VotingMethod(poll.method).traits.answers
    return report_objection(ctx, poll, place, choice, reason) if allows_objection else None


def _vote_for_member(ctx: CommandContext[UnitOfWork], command: Vote, whose: PersonRef) -> Reply:
    """Enter, as a facilitator, a vote that came by phone or email. The member is notified and can change it."""
    membership, tx = ctx.membership_or_none, ctx.tx
    if membership is None or membership.acts_as.rank < Role.FACILITATOR.rank:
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
        member_voter = replace(poll.place, entered_by=membership.number)
        item_votes.vote(ctx, poll, member_voter, command.choice, command.reason, languages)
        entered = polls.find_voter(tx, poll.id, member_voter.number)
        names_items = any(map(str.isdecimal, command.choice))
        choice = item_votes.BY_PART if names_items or not entered else entered.choice or item_votes.BY_PART
    else:
        choice, reason, _ = _read_choice(ctx, replace(command, poll=poll))
        if not reason:
            _must_have_reason(poll, choice)
        _cast(ctx, poll, poll.place, choice, reason, languages, membership.number)
    delivery_log.wake(tx, whose.person_id, ctx.now)
    return Reply(confirmations.entered(poll, whose.name, choice, has_address=bool(accounts)))


def _invitation(ctx: CommandContext[UnitOfWork]) -> tuple[Block, ...]:
    """Render the offer of private messages that follows a first vote, on platforms that require an opt-in."""
    if ctx.person.id is None or not ctx.tx.capabilities.get(ctx.account).requires_opt_in:
        return ()
    frequency = notifications.invite(ctx.tx, ctx.person.id)
    return invitation(frequency) if frequency else ()


def report_objection(
    ctx: CommandContext[UnitOfWork], poll: Poll, place: Voter, choice: str, reason: str
) -> LazyText | None:
    """Emit `VoteChanged`, so that the vote raises or withdraws an objection. Return any notice for the voter."""
    old_objection = place.reason if place.choice == OBJECT else None
    new_objection = reason if choice == OBJECT else None
    replies = ctx.emit(VoteChanged(poll, place.number, old_objection, new_objection))
    return replies[0] if replies else None


def _vote_secretly(
    ctx: CommandContext[UnitOfWork], poll: Poll, place: Voter, choice: str, reason: str
) -> Reply:
    """Cast a secret ballot. No audit entry, draft or stored reply may reveal the choice."""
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


# Withdrawing a vote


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
    """Remove a voter's ballot, if there is one.

    Removing a secret ballot leaves no audit entry, which would reveal that there was one.
    """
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


# Eligibility


def _must_have_vote(ctx: CommandContext[UnitOfWork], poll: Poll, command: Vote | None = None) -> None:
    """Check that a poll is open and the caller can vote in it.

    An absent member can vote even if an alternate has replaced them. `command` is the vote, if one was
    already given.
    """
    if poll.state != PollStatus.OPEN or ctx.now >= poll.closes_at:
        raise not_open(poll)
    require_can_change_vote(ctx, poll)
    if poll.place is not None:
        return
    permissions.must_take_votes(poll)
    non_voter = None if ctx.person.id is None else alternates.non_voter(ctx.tx, poll.id, ctx.person.id)
    if non_voter is not None and non_voter.off == OffReason.RECUSED:
        raise permission_denied(STEPPED_ASIDE)
    if non_voter is None or non_voter.off != OffReason.AWAY:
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
    status = ctx.request.known.sighting
    if status is not None and status.since is not None and status.since > poll.opens_at:
        return permission_denied(Text("You came after this poll opened, so you cannot vote on it."), comment)
    if ctx.membership.acts_as is Role.OBSERVER:
        return permission_denied(Text("Observers cannot vote. You can add a comment."), comment)
    if not ctx.membership.votes:
        return permission_denied(Text("You have no vote in this group. You can add a comment."), comment)
    return permission_denied(Text("This poll opened before you joined, so you cannot vote on it."), comment)


def _join_by_vote(
    ctx: CommandContext[UnitOfWork], poll: Poll, command: Vote | None
) -> MembershipRequiredError:
    """Return the error that offers to join the group, after which the vote counts.

    A secret vote is never stored in the meantime.
    """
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


# Parsing the choice


def can_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Return whether the caller can vote in a poll and any choice that they typed fits it, as in `/vote Rome`."""
    raw = ctx.request.given.get("choice", "")
    if not permissions.can_vote(ctx, poll) or not raw or raw.casefold() in _TAKE_BACK:
        return permissions.can_vote(ctx, poll)
    return bool(split_vote(load_rules(poll.rules), poll.options, raw)[0])


def _read_choice(ctx: CommandContext[UnitOfWork], command: Vote) -> tuple[str, str, str]:
    """Return the choice in stored form, the reason, and any option that was named twice."""
    poll, raw, reason = command.poll, command.choice, command.reason
    previous = own_choice(ctx, poll) if raw == AS_BEFORE or command.place else ""
    if raw == AS_BEFORE and previous:
        return previous, reason, ""
    rules = load_rules(poll.rules)
    if rules.method is VotingMethod.AVAILABILITY:
        raw = times_as_numbers(ctx, poll.options, raw)
    try:
        choice, duplicate = read_vote(rules, poll.options, raw, previous, command.place)
    except InvalidChoiceError as error:
        if read_also(raw):  # Retry in another language, as for `me abstengo` in an English group.
            return _read_choice(ctx, command)
        raise _reject_choice(ctx, command, error) from None
    if rules.method is VotingMethod.SCORE and command.place:
        choice = ballot_forms.with_other_pages(poll, choice, previous, command.place)
    if "=" in choice and rules.counting is TallyMethod.SCOTTISH_STV:
        raise _one_at_each_place(poll, choice)
    return choice, reason, duplicate


def _one_at_each_place(poll: Poll, choice: str) -> CommandError:
    """Return the error that asks which tied option comes first, for a count that allows no equal ranks."""
    tiers = [tier.split("=") for tier in choice.split(">")]
    rank = next(rank for rank, tier in enumerate(tiers) if len(tier) > 1)
    question = Text("Who comes next?") if rank else Text("Who comes first?")
    buttons = []
    for first in tiers[rank]:
        rest = [pick for pick in tiers[rank] if pick != first]
        ranking = ">".join(map("=".join, (*tiers[:rank], [first], rest, *tiers[rank + 1 :])))
        buttons.append(vote_button(poll, confirmations.vote_in_words(poll, first), choice=ranking))
    text = Text("One answer at each place. {asked}", asked=question)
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
    """Check that a vote may be cast without a reason."""
    if choice == OBJECT:
        raise invalid_argument("reason", Text("What would go wrong? An objection needs its reason."))
    if poll.reasons == Reasons.REQUIRED:
        raise invalid_argument("reason", Text("The rules ask for a reason with each vote."))
