"""Showing a call to the public: a comment period, an open letter or a call for nominations."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block, ButtonRow
from bot.contracts.interactions import Reply
from bot.i18n import verbatim_text
from commands.common.context import Context
from commands.polls import permissions
from commands.polls.models import PollDetails
from commands.polls.public_comment import guests, views
from commands.polls.selectors.details import build_poll_details
from commands.polls.views import lists, open_letter
from storage.polls import polls, signatures
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

SIGNATORIES_PER_MESSAGE = 25


def show_public_call(ctx: Context, poll: Poll) -> Reply:
    """Show a call to the public in full."""
    details = build_poll_details(ctx.tx, poll, ctx.group, public=ctx.is_outsider)
    related = ctx.registry.collect_related_details(ctx, "poll", poll)
    items = polls.list_poll_items(ctx.tx, poll.id) if poll.item_count else ()
    manage_buttons = (*permissions.list_manage_buttons(ctx, poll), *related.manage_buttons)
    blocks = views.render_consultation_details(
        details,
        items,
        _render_signatories(ctx, details),
        related,
        manage_buttons,
    )
    list_item = lists.make_poll_list_item(poll, details.outcome)
    return Reply(blocks, modal_title=verbatim_text(poll.question), list_item=list_item)


def _render_signatories(ctx: Context, details: PollDetails) -> Iterable[Block]:
    """Render the signatories of an open letter, with a way to sign it. Other calls have none."""
    tx = ctx.tx
    poll = details.poll
    counts = details.signature_counts
    if counts is None:
        return ()
    limit = SIGNATORIES_PER_MESSAGE
    organizations = signatures.list_organizations(tx, poll.id, limit)
    individuals = signatures.list_individual_signatories(tx, poll.id, limit - len(organizations))
    unlisted = counts.organization_count + counts.individual_count - len(organizations) - len(individuals)
    blocks: list[Block] = []
    if poll.state == PollStatus.OPEN:
        buttons = [open_letter.make_sign_button(poll)]
        number = guests.find_caller_participant_number(ctx)
        if number is not None and signatures.find_signature(tx, poll.id, number):
            buttons.append(open_letter.make_withdraw_signature_button(poll))
        blocks.append(ButtonRow(buttons))
    blocks += views.render_signatory_list(organizations, individuals, unlisted)
    blocks += views.render_signature_removals(signatures.list_signature_removals(tx, poll.group_id, poll.short_id))
    return blocks
