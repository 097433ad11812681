"""The inbox items about email replies that could not be counted."""

from collections.abc import Iterable
from dataclasses import replace

from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Plural, ShortDateTime, Text
from bot.rendering.delivery_log import MAX_LISTED_NAMES
from bot.rendering.phrases import join_sentences, join_with_overflow_count
from commands.common.context import Context
from commands.common.delivery import policies
from commands.polls.services.notices import list_proposer_ids
from commands.polls.services.voting.entering import can_vote_be_entered
from commands.polls.views.requests import make_poll_item
from storage.members import memberships
from storage.polls import uncounted_replies
from storage.polls.voters import Voter


def list_uncounted_reply_items(ctx: Context) -> Iterable[InboxItem]:
    """Yield an item for each poll with uncounted replies by others, if the caller proposed it or facilitates."""
    tx = ctx.tx
    for poll in uncounted_replies.list_open_polls(tx, ctx.person_id):
        facilitator_ids = [member.person_id for member in memberships.list_facilitators(tx, poll.group_id)]
        if ctx.now >= poll.closes_at or ctx.person_id not in (*facilitator_ids, *list_proposer_ids(tx, poll)):
            continue
        replies = [reply for reply in uncounted_replies.list_for_poll(tx, poll.id) if reply.person_id != ctx.person_id]
        if not replies:
            continue
        names = join_with_overflow_count([reply.name for reply in replies], MAX_LISTED_NAMES)
        can_be_entered = all(can_vote_be_entered(ctx, poll, reply.person_id) for reply in replies)
        yield make_poll_item(
            poll,
            Text("Ask {names} by {closes}", names=names, closes=ShortDateTime(poll.closes_at)),
            news=_format_news(len(replies), can_be_entered=can_be_entered),
            key=f"{poll.key} replies",
            version=make_version(poll.closes_at, *sorted(reply.number for reply in replies)),
            policy=policies.PRIVATE_OBJECTION,
            sender=replies[-1].number,
        )


def _format_news(count: int, *, can_be_entered: bool) -> Plural:
    if can_be_entered:
        return Plural(
            "Their reply by email could not be counted, and may be an objection. They can answer on the poll’s"
            " page, or a facilitator can enter their answer.",
            "Their replies by email could not be counted, and may be objections. They can answer on the poll’s"
            " page, or a facilitator can enter their answers.",
            n=count,
        )
    return Plural(
        "Their reply by email could not be counted, and may be an objection. They can answer on the poll’s page.",
        "Their replies by email could not be counted, and may be objections. They can answer on the poll’s page.",
        n=count,
    )


def mention_own_reply(item: InboxItem, voter: Voter) -> InboxItem:
    """Say in a private request to vote that the reader's reply was not counted, and have them reminded of it."""
    if voter.replied_at is None:
        return item
    earlier = Text("Your earlier response still counts.") if voter.has_voted else None
    return replace(
        item,
        news=join_sentences(Text("Your reply by email was not counted."), earlier, item.news),
        policy=replace(item.policy, needs_deadline_reminder=True),
        is_optional=False,
    )
