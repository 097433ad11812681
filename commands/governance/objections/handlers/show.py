"""Showing objections, individually and in the details of their poll."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace

from bot.blocks import Block, Heading
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails, passes_guard
from bot.i18n import Text
from bot.models.interactions import Reply
from commands.governance.objections import permissions
from commands.governance.objections.commands import Show
from commands.governance.objections.handlers import available_buttons, comment_impact, comments
from commands.governance.objections.lookup import list_objections_and_comments
from commands.governance.objections.views import cards, public_comments
from storage.objections import objections
from storage.objections.objections import Objection, ObjectionStatus, Supporter
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Return the objections and comments for a poll's details, each with the caller's buttons.

    Open ones come first, then the newest. In a chat, a menu leads to those that are not shown.
    """
    if poll.asks_everybody:
        return comments.within(ctx, poll, has_form=_can_write(ctx, poll))
    return _with_changes(ctx, poll) if poll.follows else _usual(ctx, poll)


def _with_changes(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Return the details, preceded by the changes since the public comment period."""
    details = _usual(ctx, poll)
    return replace(details, blocks=(*comment_impact.what_changed(ctx, poll), *details.blocks))


def _usual(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    raised = list_objections_and_comments(ctx.tx, poll)
    if ctx.is_page:  # On the web, each item lists its own objections.
        raised = [objection for objection in raised if objection.poll_id == poll.id]
    comment_form = public_comments.comment_form(poll) if _can_write(ctx, poll) else ()
    if not raised:
        return RelatedDetails(comment_form)
    supporters = objections.supporters(ctx.tx, poll.id)
    raised.sort(key=lambda objection: (not objection.is_open, -objection.number))
    # The web page shows every objection, so that none is out of reach.
    visible = raised if ctx.is_page else raised[: cards.SHOWN]
    blocks = [
        block
        for objection in visible
        for block in _shown(ctx, objection, supporters, of_whole=poll.parts > 0)
    ]
    if ctx.is_page:
        return RelatedDetails((Heading(Text("What people say")), *blocks, *comment_form))
    return RelatedDetails((*blocks, *((cards.menu(raised),) if len(raised) > cards.SHOWN else ())))


def _can_write(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Return whether this is a top-level poll's web page from which the caller can submit a comment."""
    can_submit = ctx.membership_or_none is not None or (ctx.web is not None and ctx.web.mails)
    is_top_level = poll.part_of is None
    return ctx.is_page and can_submit and is_top_level and passes_guard(permissions.may_comment_on, ctx, poll)


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show an objection or comment with its supporters, its response and the caller's buttons."""
    supporters = objections.supporters(ctx.tx, command.objection.poll_id)
    blocks = _shown(ctx, command.objection, supporters, is_alone=True)
    if not ctx.is_page:
        return Reply(tuple(blocks))
    list_item = cards.entry(command.objection)
    return Reply((Heading(list_item.title), *blocks), entry=list_item)


def _shown(
    ctx: CommandContext[UnitOfWork],
    objection: Objection,
    supporters: Sequence[Supporter],
    *,
    of_whole: bool = False,
    is_alone: bool = False,
) -> Iterable[Block]:
    if objection.state == ObjectionStatus.HIDDEN:
        return (public_comments.is_hidden(objection),)
    if objection.was_asked_for:
        return public_comments.shown(objection, available_buttons.what_can_be_done(ctx, objection))
    names = [
        supporter.name
        for supporter in supporters
        if supporter.objection_id == objection.id and not supporter.gone
    ]
    buttons = list(available_buttons.what_can_be_done(ctx, objection))
    is_own = ctx.membership_or_none is not None and ctx.membership.number == objection.raised_by
    if is_alone and is_own and buttons and objection.poll_state == "open":
        buttons.append(cards.edit_own(objection))
    return cards.shown(objection, names, buttons, of_whole=of_whole)
