"""The commands `/ask` and `/answer`."""

from bot.contracts.interactions import Reply
from bot.domain.polls.methods import ANSWER, VotingMethod
from bot.errors import FieldError, FormRequired
from bot.framework.feature import JoinPrompt
from bot.framework.router import CommandRouter
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.answers import AnswerQuestion, DeleteAnswer
from commands.polls.commands.opening import AskQuestion, OpenPoll
from commands.polls.commands.voting import CastVote
from commands.polls.forms.vote import customize_answer_form
from commands.polls.permissions import require_question
from commands.polls.services.opening import create
from commands.polls.services.voting import casting
from commands.polls.services.voting.answers import delete_written_answer
from commands.polls.views import answers, opening
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

router = CommandRouter(Poll)


@router.command(joins_at_once=True)
def ask_question(ctx: Context, command: AskQuestion) -> Reply:
    """Ask the group a question that is answered in words, once or on a schedule."""
    request = OpenPoll(
        question=command.question,
        closes=command.closes,
        every=command.every,
        allow_duplicate=command.allow_duplicate,
        method=VotingMethod.ANSWERS,
    )
    return opening.render_poll_posted(create.post_poll(ctx, request), ctx.group.language)


@router.command(
    guards={"poll": require_question},
    is_implied_target=lambda ctx, poll: poll.state == PollStatus.OPEN,
    customize_form=customize_answer_form,
    join_prompt=JoinPrompt(
        Text("Only members can answer."), Text("Your answer will be posted once your membership is approved.")
    ),
    joins_at_once=True,
)
def answer_question(ctx: Context, command: AnswerQuestion) -> Reply:
    """Post or replace the caller's answer.

    Raises:
        FormRequired: The question has been edited since the caller read it.
    """
    poll = command.poll
    if command.hash not in ("", poll.current_text_digest):
        text = Text("The question now reads “{question}” Check your answer, and post it again.", question=poll.question)
        raise FormRequired(AnswerQuestion.path, {"hash": poll.current_text_digest}, errors=(FieldError("text", text),))
    return answers.render_receipt(casting.submit_vote(ctx, CastVote(poll=poll, choice=ANSWER, reason=command.text)))


@router.command(guards={"poll": require_question})
def delete_answer(ctx: Context, command: DeleteAnswer) -> Reply:
    """Delete the caller's answer or, for a facilitator, anybody's."""
    delete_written_answer(ctx, command)
    return Reply.from_text(Text("Answer deleted."))
