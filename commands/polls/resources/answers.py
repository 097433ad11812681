"""What a question adds to the read model of its poll."""

from collections.abc import Iterator
from functools import partial

from bot.blocks import Button, ButtonStyle
from bot.framework.calls import button_for, by_number
from bot.framework.permissions import make_button_filter
from bot.framework.resources import make_action
from bot.i18n import Text
from bot.rendering.truncation import truncate_text
from commands.action_items.commands import AddActionItem
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.commands.answers import DeleteAnswer
from commands.polls.domain.details import PollDetails
from commands.polls.permissions import is_offered_ballot
from commands.polls.selectors.delivery import list_chat_channels
from commands.polls.selectors.own_vote import find_own_voter
from commands.polls.selectors.read_models import make_vote
from commands.polls.selectors.voter_lists import can_see_votes
from commands.polls.views import answers, labels
from storage.members.references import StakeholderGroupIndex
from storage.polls import ballots
from storage.polls.ballots import NamedVote
from storage.polls.polls import Poll

MAX_ANSWERS_LISTED = 1000
_MAX_TASK_LENGTH = 200


def make_written_answers(ctx: Context, groups: StakeholderGroupIndex, details: PollDetails) -> schemas.WrittenAnswers:
    """Convert the answers to a question. The public gets only their number."""
    poll = details.poll
    is_visible = can_see_votes(ctx, poll)
    votes = ballots.list_answers(ctx.tx, poll.id, MAX_ANSWERS_LISTED) if is_visible else []
    voter = find_own_voter(ctx, poll)
    is_allowed = make_button_filter(ctx)
    return schemas.WrittenAnswers(
        count=answers.count_answers(details.result),
        items=[
            schemas.WrittenAnswer(
                author=make_vote(ctx, groups, poll, vote).voter,
                text=ctx.localize_optional(vote.reason),
                answered_at=vote.cast_at,
                actions=[
                    make_action(button, ctx.localize) for button in _list_buttons(ctx, poll, vote) if is_allowed(button)
                ],
            )
            for vote in reversed(votes)
        ],
        own_text=(voter.reason or None) if voter and is_visible else None,
        audience=ctx.localize(answers.format_audience(list_chat_channels(ctx))) if is_visible else None,
        actions=[
            make_action(button, ctx.localize)
            for button in labels.make_response_buttons(poll)
            if is_offered_ballot(ctx, poll)
        ],
    )


def _list_buttons(ctx: Context, poll: Poll, vote: NamedVote) -> Iterator[Button]:
    if not vote.reason:
        return
    author = by_number(vote.participant_number)
    task = truncate_text(" ".join(vote.reason.split()), _MAX_TASK_LENGTH)
    add = partial(AddActionItem, text=task, who=author, poll=poll)
    yield button_for(Text("Add action item"), add, poll.group_id, open_form=True)
    if ctx.is_author_or_facilitator(vote.participant_number):
        yield button_for(
            Text("Delete"),
            partial(DeleteAnswer, poll=poll, author=vote.participant_number),
            poll.group_id,
            style=ButtonStyle.DANGER,
        )
