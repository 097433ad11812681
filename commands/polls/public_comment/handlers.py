"""TODO."""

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
    """All that there is to know of it, in a chat and on its page."""
    details = build_details(ctx.tx, poll, ctx.group, public=ctx.is_outside)
    within = ctx.registry.within(ctx, "poll", poll)
    parts = polls.list_items(ctx.tx, poll.id) if poll.parts else ()
    comes_by_mail = ctx.is_page and ctx.web is not None and ctx.web.mails
    can_comment = comes_by_mail and poll.state == PollStatus.OPEN and details.heard is not None
    manage = (*permissions.menu_buttons(ctx, poll), *within.manage)
    shown = views.shown(
        details,
        parts,
        _signatories(ctx, details),
        within,
        () if ctx.is_page else manage,
        ctx.group if can_comment else None,
    )
    if ctx.is_page:
        managed = poll_page.managed(Text("Manage this call"), manage)
        return Reply((*shown, *managed), entry=poll_page.entry(poll, details.outcome))
    return Reply(shown, window=verbatim(poll.question))


def _signatories(ctx: CommandContext[UnitOfWork], details: PollDetails) -> Iterable[Block]:
    """Of a letter, with the way to sign it."""
    tx, poll, signed = ctx.tx, details.poll, details.signed
    if signed is None:
        return ()
    most = ON_PAGE if ctx.is_page else LISTED
    organisations = signatures.organisations(tx, poll.id, most)
    people = signatures.people(tx, poll.id, most - len(organisations))
    more = signed.organisations + signed.people - len(organisations) - len(people)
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
    return *signing, *open_letter.listed(organisations, people, more), *removed
