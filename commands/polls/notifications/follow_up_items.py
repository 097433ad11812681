"""A coordinator's duty to take up a consensus poll that has ended without a decision."""

from collections.abc import Iterator

from bot.domain.delivery_log import NEWS_PERIOD
from bot.framework.inbox import ONLY_VERSION, InboxItem
from bot.i18n import Text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.common.delivery import policies
from commands.polls.domain.details import can_be_asked_again
from commands.polls.selectors.finding import MAX_OPEN_POLLS
from commands.polls.selectors.outcome import list_outcomes
from commands.polls.views.brief_result import summarize_outcome
from commands.polls.views.consensus import list_next_steps
from commands.polls.views.requests import make_poll_item
from storage.polls import closed, polls


def list_failed_consensus_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield an item for each such poll of the past week, until its question is asked again. None is notified."""
    if ctx.is_planning_notifications:
        return
    since = ctx.now - NEWS_PERIOD
    rows = closed.list_undecided_consensus_polls(ctx.tx, ctx.person_id, since)
    for group_id in dict.fromkeys(row.poll.group_id for row in rows):
        own = [row for row in rows if row.poll.group_id == group_id and row.poll.is_proposal]
        outcomes = list_outcomes(ctx.tx, own, public=False)
        latest = polls.list_polls(ctx.tx, group_id, None, MAX_OPEN_POLLS)
        for poll, *_ in own:
            outcome = outcomes[poll.id]
            is_open_question = outcome.is_adopted is None and can_be_asked_again(poll)
            if is_open_question and (buttons := list_next_steps(poll, outcome, latest)):
                lead, news = summarize_outcome(poll, outcome)
                yield make_poll_item(
                    poll,
                    Text("Choose what happens next"),
                    *buttons,
                    news=join_sentences(Text("{text}.", text=lead), news),
                    key=f"{poll.key} next",
                    version=ONLY_VERSION,
                    policy=policies.INBOX_ONLY,
                )
