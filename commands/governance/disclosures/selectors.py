"""Finding the poll that an answer is about, the answer that it replaces, and what a viewer may read."""

from __future__ import annotations

from typing import Final

from bot.domain.disclosures import PROPOSER_QUESTIONS, DisclosureQuestion
from bot.domain.members import GroupStatus, Role
from bot.errors import not_found_error
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.governance.disclosures import permissions
from commands.polls.selectors.own_vote import find_own_voter
from storage import disclosures
from storage.charters import policies
from storage.db.normalize import normalize_name
from storage.disclosures import Disclosure
from storage.members import memberships, people
from storage.members.memberships import Member
from storage.polls.annotations import get_annotations
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

STATEMENT_AUTHOR_KIND: Final = "member with a statement"
"""The entity type that the yearly job looks up."""


def get_poll_by_any_id(ctx: Context, raw: str, *, is_key: bool) -> Poll:
    """Return the poll that its key, its short id or the short id of its decision refers to.

    Raises:
        CommandError: The group has no such poll or decision.
    """
    if not is_key and raw.strip()[:1] in ("d", "D"):
        raw = ctx.registry.entities["decision"].get(ctx, raw, is_key=False).poll.key
        is_key = True
    poll: Poll = ctx.registry.entities["poll"].get(ctx, raw, is_key=is_key)
    return poll


def get_interest_statement_author(ctx: Context, raw: str, *, is_key: bool) -> Member:
    """Return the member for a job subject of the form "group id/participant".

    Raises:
        CommandError: The member has left, or the group is closed.
    """
    group_id, number = map(int, raw.split("/"))
    membership = memberships.find_by_number(ctx.tx, group_id, ParticipantNumber(number))
    if membership is None or people.get_group(ctx.tx, group_id).status is GroupStatus.CLOSED:
        raise not_found_error(Text("That person was not found."))
    return membership


def list_own_proposals(ctx: Context, question: DisclosureQuestion) -> list[Poll]:
    """List the caller's unfinished proposals that have this question."""
    if question not in PROPOSER_QUESTIONS:
        return []
    rows = disclosures.list_for_participant(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    keys = [row.poll_key for row in rows if row.question is question and row.poll_key and row.is_poll_unfinished]
    return [get_poll_by_any_id(ctx, key, is_key=True) for key in keys]


def find_previous_answer(
    ctx: Context, question: DisclosureQuestion, poll: Poll | None, jurisdiction: str = ""
) -> Disclosure | None:
    """Return the answer or request that a new answer of the caller would replace. Contacts are never replaced."""
    if question is DisclosureQuestion.CONTACT:
        return None
    authors = None if question in PROPOSER_QUESTIONS else [ctx.membership.participant_number]
    rows = disclosures.list_for_question(ctx.tx, question, ctx.group.id, authors, poll.id if poll else None)
    return next((row for row in rows if normalize_name(row.jurisdiction) == normalize_name(jurisdiction)), None)


@frozen
class PollDisclosures:
    """The disclosures about a poll that one viewer may read."""

    proposer_answers: list[Disclosure]
    """Including the questions that have not been answered."""
    jurisdictions: list[Disclosure]
    """By jurisdiction. Only members and observers may see the authors."""
    contacts: list[Disclosure]
    """Newest first."""
    answerable_questions: list[DisclosureQuestion]


def load_poll_disclosures(ctx: Context, poll: Poll) -> PollDisclosures:
    """Load the disclosures about a poll for the caller. Answers remain when their question is switched off."""
    policy = policies.get_policy(ctx.tx, poll.group_id)
    rows = disclosures.list_for_poll(ctx.tx, poll.id) if get_annotations(ctx.tx, poll.id).has_disclosures else []
    membership = ctx.membership_or_none
    is_member = membership is not None and membership.effective_role is not Role.OBSERVER

    def list_answers(question: DisclosureQuestion) -> list[Disclosure]:
        return [row for row in rows if row.question is question and row.is_answered]

    proposer_answers = [
        row
        for question in PROPOSER_QUESTIONS
        for row in rows
        if row.question is question and (row.is_answered or row.prompt or policy.asks(question))
    ]
    # The poll has its own button for declaring an interest.
    offered = (
        *(row.question for row in proposer_answers),
        DisclosureQuestion.JURISDICTION,
        DisclosureQuestion.CONTACT,
        *((DisclosureQuestion.CAPACITY,) if find_own_voter(ctx, poll) else ()),
    )
    return PollDisclosures(
        proposer_answers,
        sorted(
            list_answers(DisclosureQuestion.JURISDICTION), key=lambda row: (normalize_name(row.jurisdiction), row.id)
        ),
        list_answers(DisclosureQuestion.CONTACT) if is_member else [],
        [question for question in offered if permissions.can_answer(ctx, policy, question, poll)],
    )


def has_vote(ctx: Context, poll: Poll) -> bool:
    """Return whether the caller can vote in an open poll."""
    is_open = poll.state == PollStatus.OPEN and ctx.now < poll.closes_at
    return is_open and (find_own_voter(ctx, poll) is not None)
