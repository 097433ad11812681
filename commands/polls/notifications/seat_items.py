"""What a delegate is told when their organisation's ballot is replaced or voided."""

from dataclasses import replace

from bot.framework.inbox import InboxItem, NotificationPolicy, make_version
from bot.i18n import ShortDateTime, Text
from commands.common.context import Context
from commands.common.delivery import policies
from commands.polls.selectors.seats import OwnSeat, find_seat, is_known_to_be_out
from commands.polls.views.labels import make_vote_button
from commands.polls.views.requests import make_poll_item
from commands.polls.views.seats import format_replacement_notice
from storage.polls.polls import Poll
from storage.polls.voters import Voter


def find_seat_item(ctx: Context, poll: Poll, voter: Voter) -> InboxItem | None:
    """Return the request to fill an emptied seat, or else the notice that a colleague has replaced a vote."""
    has_news = (voter.vacancy_key or voter.replacement_key) and ctx.now < poll.closes_at
    seat = find_seat(ctx.tx, poll, voter) if has_news else None
    if seat is None:
        return None
    if voter.vacancy_key:
        return _find_vacancy_item(poll, voter, seat)
    delegation, own = seat
    holders = [] if poll.rules.is_secret else delegation.list_voting_colleagues(own)
    return make_poll_item(
        poll,
        Text("Your vote was replaced"),
        *([make_vote_button(poll, Text("Vote again"), open_form=True)] if delegation.can_cast(own) else []),
        news=format_replacement_notice(own.organization, holders[-1].name if holders else None),
        key=f"{poll.key} replaced",
        version=make_version(voter.replacement_key),
        policy=_get_policy(poll),
        is_optional=True,
    )


def _find_vacancy_item(poll: Poll, voter: Voter, seat: OwnSeat) -> InboxItem | None:
    """Ask a delegate to vote. In a secret ballot, the request is the same whoever has voted."""
    delegation, own = seat
    is_filled = not poll.rules.is_secret and (voter.has_voted or delegation.is_taken_for(own))
    if is_filled or is_known_to_be_out(poll, seat):
        return None
    return make_poll_item(
        poll,
        Text(
            "Vote for {organisation} by {closes}", organisation=own.organization, closes=ShortDateTime(poll.closes_at)
        ),
        make_vote_button(poll, Text("Vote"), open_form=True),
        news=Text(
            "A colleague has recused themselves. If they had voted, that vote is void, and no earlier one comes back."
        )
        if poll.rules.is_secret
        else Text("A colleague’s vote no longer counts, and no earlier one comes back."),
        key=f"{poll.key} replaced",
        version=make_version(voter.vacancy_key),
        policy=_get_policy(poll),
        is_optional=voter.has_voted,
    )


def _get_policy(poll: Poll) -> NotificationPolicy:
    # A mention in the channel would show that they had voted in secret.
    return replace(policies.URGENT_CHANGE, is_mentioned=not poll.rules.is_secret)
