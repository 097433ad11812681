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
from commands.polls.views import consensus, labels, records
from commands.polls.views.lists import make_poll_list_item
from storage.groups import groups
from storage.polls import participation
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def can_see_cards(ctx: Context) -> bool:
    """Return whether the caller acts in one of the group's channels, or on its pages."""
    channel = ctx.request.channel.without_thread
    has_pages = ctx.tx.capabilities.get(channel).renders_web_pages
    return has_pages or channel in groups.list_channel_addresses(ctx.tx, ctx.group.id)


def find_outlook(ctx: Context, poll: Poll) -> LazyText | None:
    """Give an open poll's deadline and effect for a receipt, or return None if the sender can see its card or page."""
    if poll.state != PollStatus.OPEN or can_see_cards(ctx):
        return None
    prospect = find_prospect_for_notice(ctx.tx, poll, ctx.now)
    if poll.is_record:
        return records.format_deadline(poll, prospect)
    return join_sentences(consensus.format_deadline(poll, prospect), labels.format_non_binding_notice(poll))


def confirm_opening(ctx: Context, poll: Poll, sentence: LazyText, buttons: Iterable[Button] = ()) -> Reply:
    """Confirm a vote that another feature has opened, and name those whom it will miss."""
    planned = make_opening_forecast(ctx, poll, participation.list_roll_person_ids(ctx.tx, poll.id))
    blocks = forecast.address_to_group(ctx, planned).confirm(join_sentences(sentence, find_outlook(ctx, poll)), buttons)
    return Reply(blocks, list_item=make_poll_list_item(poll), posted_title=verbatim_text(poll.question))
