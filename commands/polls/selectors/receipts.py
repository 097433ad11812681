"""What whoever opens a poll is told, besides what its card says."""

from collections.abc import Iterable

from bot.blocks import Button, ListItem
from bot.contracts.interactions import Reply
from bot.i18n import LazyText, verbatim_text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.common.delivery import estimates
from commands.polls.selectors.delivery import estimate_opening_delivery
from commands.polls.selectors.projections import find_projection_for_notice
from commands.polls.selectors.standing import get_standing, get_standings
from commands.polls.views import consensus, labels
from commands.polls.views.lists import make_poll_list_item
from commands.polls.views.standing import describe_standing
from storage.groups import groups
from storage.polls import participation
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def can_see_cards(ctx: Context) -> bool:
    """Return whether the caller acts in one of the group's channels, or on its pages."""
    channel = ctx.request.channel.without_thread
    has_pages = ctx.tx.capabilities.get(channel).renders_web_pages
    return has_pages or channel in groups.list_channel_addresses(ctx.tx, ctx.group.id)


def format_receipt_deadline(ctx: Context, poll: Poll) -> LazyText | None:
    """Give an open poll's deadline and effect for a receipt, or return None if the sender can see its card or page."""
    if poll.state != PollStatus.OPEN or can_see_cards(ctx):
        return None
    if poll.is_record:
        return describe_standing(get_standing(ctx.tx, poll, ctx.now, public=False)).prospect
    projection = find_projection_for_notice(ctx.tx, poll, ctx.now)
    return join_sentences(consensus.format_deadline(poll, projection), labels.format_non_binding_notice(poll))


def get_open_list_item(ctx: Context, poll: Poll) -> ListItem:
    """Summarise an open poll, which may be a record, for a receipt."""
    standings = get_standings(ctx.tx, [poll], ctx.now, public=ctx.is_outsider)
    return make_poll_list_item(poll, standing=standings.get(poll.id))


def confirm_opening(ctx: Context, poll: Poll, sentence: LazyText, buttons: Iterable[Button] = ()) -> Reply:
    """Confirm a vote that another feature has opened, and name those whom it will miss."""
    estimate = estimate_opening_delivery(ctx, poll, participation.list_roll_person_ids(ctx.tx, poll.id))
    blocks = estimates.address_to_group(ctx, estimate).confirm(
        join_sentences(sentence, format_receipt_deadline(ctx, poll)), buttons
    )
    return Reply(blocks, list_item=make_poll_list_item(poll), posted_title=verbatim_text(poll.question))
