"""Showing a call to the public: a comment period, an open letter or a call for nominations."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Block, ButtonRow, Paragraph
from bot.framework.buttons import form
from bot.framework.context import CommandContext
from bot.i18n import Text, verbatim
from bot.models.interactions import Reply
from commands.polls import permissions
from commands.polls.handlers.details import build_details
from commands.polls.models import PollDetails
from commands.polls.public_comment import guests
from commands.polls.views import consultation as views
from commands.polls.views import open_letter
from commands.polls.views import page as poll_page
from storage.polls import polls, signatures
from storage.polls.polls import Poll
from storage.polls.states import PollStatus
from storage.session import UnitOfWork

LISTED = 25
ON_PAGE = 1000


def show_open_call(ctx: CommandContext[UnitOfWork], poll: Poll) -> Reply:
    """Show a call to the public in full, in a chat or as a web page."""
    details = build_details(ctx.tx, poll, ctx.group, public=ctx.is_outside)
    related = ctx.registry.within(ctx, "poll", poll)
    items = polls.list_items(ctx.tx, poll.id) if poll.parts else ()
    accepts_email = ctx.is_page and ctx.web is not None and ctx.web.mails
    can_comment = accepts_email and poll.state == PollStatus.OPEN and details.heard is not None
    manage_buttons = (*permissions.menu_buttons(ctx, poll), *related.manage)
    blocks = views.shown(
        details,
        items,
        _signatories(ctx, details),
        related,
        () if ctx.is_page else manage_buttons,
        ctx.group if can_comment else None,
    )
    if ctx.is_page:
        manage_blocks = poll_page.managed(Text("Manage this call"), manage_buttons)
        return Reply((*blocks, *manage_blocks), entry=poll_page.entry(poll, details.outcome))
    return Reply(blocks, window=verbatim(poll.question))


def _signatories(ctx: CommandContext[UnitOfWork], details: PollDetails) -> Iterable[Block]:
    """Render the signatories of an open letter, with a way to sign it. Other calls have none."""
    tx, poll, counts = ctx.tx, details.poll, details.signed
    if counts is None:
        return ()
    limit = ON_PAGE if ctx.is_page else LISTED
    organizations = signatures.organisations(tx, poll.id, limit)
    individuals = signatures.people(tx, poll.id, limit - len(organizations))
    unlisted = counts.organisations + counts.people - len(organizations) - len(individuals)
    signing: tuple[Block, ...] = ()
    if poll.state == PollStatus.OPEN and ctx.is_page:
        signing = (
            Paragraph(
                Text(
                    "{sign}",
                    sign=form(
                        Text("Sign this letter"),
                        ctx.group.address,
                        "poll sign",
                        poll=poll.short,
                        read=poll.digest,
                    ),
                )
            ),
        )
    elif poll.state == PollStatus.OPEN:
        has_signed = signatures.of_participant(tx, poll.id, guests.own_number(ctx) or 0) is not None
        signing = (
            ButtonRow((open_letter.sign_button(poll), *open_letter.take_back(poll, has_signed=has_signed))),
        )
    removed = open_letter.removed(signatures.removals(tx, poll.group_id, poll.short))
    return *signing, *open_letter.listed(organizations, individuals, unlisted), *removed
