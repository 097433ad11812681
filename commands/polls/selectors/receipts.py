"""What whoever opens a poll is told, besides what its card says."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Button
from bot.contracts.interactions import Reply
from bot.i18n import LazyText, verbatim_text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.common.delivery import forecast
from commands.polls.selectors.forecasts import make_opening_forecast
from commands.polls.selectors.prospects import find_prospect_for_notice
from commands.polls.views import consensus, records
from commands.polls.views.lists import make_poll_list_item
from storage.groups import groups
from storage.polls import participation
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def find_outlook(ctx: Context, poll: Poll) -> LazyText | None:
    """Give an open poll's deadline and promise for a receipt, or return None if the sender can see its card or page."""
    channel = ctx.request.channel.without_thread
    if poll.state != PollStatus.OPEN or ctx.tx.capabilities.get(channel).renders_web_pages:
        return None
    if channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        return None
    prospect = find_prospect_for_notice(ctx.tx, poll, ctx.now)
    return records.format_outlook(poll, prospect) if poll.is_record else consensus.format_deadline(poll, prospect)


def confirm_opening(ctx: Context, poll: Poll, sentence: LazyText, buttons: Iterable[Button] = ()) -> Reply:
    """Confirm a vote that another feature has opened, and name those whom it will miss."""
    planned = make_opening_forecast(ctx, poll, participation.list_roll_person_ids(ctx.tx, poll.id))
    blocks = forecast.address_to_group(ctx, planned).confirm(join_sentences(sentence, find_outlook(ctx, poll)), buttons)
    return Reply(blocks, list_item=make_poll_list_item(poll), posted_title=verbatim_text(poll.question))
