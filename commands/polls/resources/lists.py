"""The list of polls."""

from bot.blocks import ButtonStyle
from bot.domain.schemas import PAGE_SIZE, CursorPage, SinglePage
from bot.framework.calls import button_for
from bot.framework.permissions import can_use_command
from bot.framework.resources import make_action
from bot.framework.signature import get_signature
from bot.i18n import Text
from commands.common.context import Context
from commands.polls import schemas
from commands.polls.commands.opening import OpenPoll
from commands.polls.commands.viewing import ListPolls, ShowPoll
from commands.polls.schemas import PollSummary
from commands.polls.selectors.public_wording import redact_for_caller
from commands.polls.selectors.reach import LiveTurnout
from commands.polls.selectors.read_models import STATES, make_summary, summarize_open_polls, summarize_polls
from storage.members.references import StakeholderGroupIndex
from storage.objections import comments
from storage.polls import polls
from storage.polls.states import PollStatus


def list_polls(ctx: Context, command: ListPolls, filters: schemas.PollFilters) -> CursorPage[PollSummary]:
    """List polls, newest first."""
    status = next((status for status, (state, _) in STATES.items() if state is filters.state), None)
    rows = polls.list_polls(
        ctx.tx,
        ctx.group.id,
        status,
        ctx.page_size + 1,
        search=filters.search,
        since=ctx.visible_since,
        before_number=filters.cursor,
    )
    rows = [redact_for_caller(ctx, poll) for poll in rows]
    return CursorPage[PollSummary].from_items(
        summarize_polls(ctx, rows), lambda poll: poll.id.removeprefix("P-"), ctx.page_size
    )


def list_open_polls(ctx: Context, command: ListPolls) -> CursorPage[schemas.OpenPollSummary]:
    """List the newest open polls on a single page, earliest deadline first."""
    rows = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, PAGE_SIZE, since=ctx.visible_since)
    rows.sort(key=lambda poll: (poll.closes_at, poll.number))
    return CursorPage[schemas.OpenPollSummary](items=summarize_open_polls(ctx, rows), next_cursor=None)


def list_drafts(ctx: Context, command: ListPolls) -> SinglePage[schemas.DraftSummary]:
    """List the newest drafts that are open for comments."""
    scheduled = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.SCHEDULED, PAGE_SIZE, since=ctx.visible_since)
    own_number = ctx.membership.participant_number if ctx.membership_or_none else None
    return SinglePage[schemas.DraftSummary](
        items=[
            schemas.DraftSummary(
                **dict(make_summary(ctx, StakeholderGroupIndex(ctx), poll, None, LiveTurnout(()))),
                comment_count=comments.count_comments(ctx.tx, poll.id).comment_count,
                viewer_is_proposer=poll.proposer_number == own_number,
            )
            for poll in scheduled
            if poll.is_draft
        ]
    )


def count_polls(ctx: Context, command: ListPolls) -> schemas.PollCounts:
    """Count polls by status."""
    counts = polls.count_by_state(ctx.tx, ctx.group.id, ctx.visible_since)
    actions = []
    if ctx.membership_or_none is not None and can_use_command(ctx, get_signature(OpenPoll)):
        add = button_for(Text("New poll"), OpenPoll, ctx.group.id)
        actions.append(make_action(add, ctx.localize, ButtonStyle.PRIMARY))
    return schemas.PollCounts(
        scheduled=counts.get(PollStatus.SCHEDULED, 0),
        open=counts.get(PollStatus.OPEN, 0),
        closed=counts.get(PollStatus.CLOSED, 0),
        cancelled=counts.get(PollStatus.CANCELLED, 0),
        actions=actions,
    )


def get_poll_summary(ctx: Context, command: ShowPoll) -> PollSummary:
    """Get only a poll's status and turnout, which is quick enough to repeat while it is open."""
    return summarize_polls(ctx, [command.poll])[0]
