"""The rules for who may answer a question, and when."""

from __future__ import annotations

from bot.domain.disclosures import PROPOSER_QUESTIONS, DisclosureQuestion
from bot.domain.members import Role
from bot.errors import CommandError, permission_denied_error
from bot.i18n import Code, Text, join_and
from commands.common.context import Context
from storage import disclosures
from storage.charters.policies import ParticipationPolicy
from storage.polls.polls import Poll
from storage.polls.states import PollStatus, VoteVisibility

POLL_QUESTIONS = (*PROPOSER_QUESTIONS, DisclosureQuestion.JURISDICTION)
"""The questions that have no general answer."""
WHOLE_POLL_QUESTIONS = (*PROPOSER_QUESTIONS, DisclosureQuestion.CAPACITY)
"""The questions that describe what voters saw or did. They apply to all items, and are fixed when the poll ends."""
_OBSERVER_QUESTIONS = (DisclosureQuestion.INTEREST, DisclosureQuestion.CAPACITY)
"""The questions that observers answer too."""


def list_questions_in_use(policy: ParticipationPolicy) -> list[DisclosureQuestion]:
    """List the questions that can be answered. An interest can always be declared, because recusal needs it."""
    return [
        question for question in DisclosureQuestion if policy.asks(question) or question is DisclosureQuestion.INTEREST
    ]


def require_can_answer(
    ctx: Context,
    policy: ParticipationPolicy,
    question: DisclosureQuestion,
    poll: Poll | None,
) -> None:
    """Check that the calling member may answer a question, about a poll or in general.

    Raises:
        CommandError: The group does not ask the question, it is not addressed to the caller, or it does not
            apply to the poll.
    """
    in_use = list_questions_in_use(policy)
    # A poll keeps the group's own question, even if the group has changed or removed it since.
    if question not in in_use and not (poll and question is DisclosureQuestion.PROPOSAL):
        raise CommandError(
            Text(
                "This group does not ask the question {question}. The questions in use are: {questions}.",
                question=Code(question.value),
                questions=join_and(*(Code(other.value) for other in in_use)),
            )
        )
    if ctx.membership.effective_role is Role.OBSERVER and question not in _OBSERVER_QUESTIONS:
        raise permission_denied_error(Text("Only members can answer this question, and you are an observer."))
    if poll is not None:
        _require_applies_to_poll(question, poll)
    if poll is not None and question in PROPOSER_QUESTIONS:
        _require_proposer(ctx, question, poll)


def can_answer(
    ctx: Context,
    policy: ParticipationPolicy,
    question: DisclosureQuestion,
    poll: Poll | None,
) -> bool:
    """Return whether the caller is a member who passes `require_can_answer`."""
    if ctx.membership_or_none is None:
        return False
    try:
        require_can_answer(ctx, policy, question, poll)
    except CommandError:
        return False
    return True


def _require_applies_to_poll(question: DisclosureQuestion, poll: Poll) -> None:
    if poll.state == PollStatus.CANCELLED:
        raise CommandError(Text("{poll} has been cancelled.", poll=Code(poll.short_id)))
    if question in WHOLE_POLL_QUESTIONS and poll.ended_at is not None:
        raise CommandError(Text("This poll has closed, so the response can no longer be changed."))
    if question is DisclosureQuestion.CAPACITY and (poll.visibility == VoteVisibility.SECRET or poll.is_open_call):
        raise CommandError(Text("A capacity is recorded only with votes by name, never with a secret ballot."))


def _require_proposer(ctx: Context, question: DisclosureQuestion, poll: Poll) -> None:
    is_proposer = ctx.membership.participant_number == poll.proposer_number
    if question is not DisclosureQuestion.PROPOSAL:
        if not is_proposer:
            raise permission_denied_error(Text("Only the proposer can answer this question."))
        return
    if not disclosures.list_for_question(ctx.tx, question, poll.group_id, None, poll.id):
        raise CommandError(
            Text(
                "There is nothing to answer, because the group’s standard question for proposers does not"
                " apply to this poll."
            )
        )
    if not is_proposer and not ctx.membership.can_facilitate:
        raise permission_denied_error(
            Text(
                "Only the proposer or a facilitator can answer the question that this group asks about every proposal."
            )
        )
