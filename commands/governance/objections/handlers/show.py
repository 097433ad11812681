"""New."""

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
    """The newest, open ones first, each with what this reader can do. A menu opens the others."""
    if poll.asks_everybody:
        return comments.within(ctx, poll, has_form=_can_write(ctx, poll))
    return _with_changes(ctx, poll) if poll.follows else _usual(ctx, poll)


def _with_changes(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Everybody has commented on an earlier version."""
    usual = _usual(ctx, poll)
    return replace(usual, blocks=(*comment_impact.what_changed(ctx, poll), *usual.blocks))


def _usual(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    raised = list_objections_and_comments(ctx.tx, poll)
    if ctx.is_page:  # There each part has its own.
        raised = [each for each in raised if each.poll_id == poll.id]
    comment = public_comments.comment_form(poll) if _can_write(ctx, poll) else ()
    if not raised:
        return RelatedDetails(comment)
    supporters = objections.supporters(ctx.tx, poll.id)
    raised.sort(key=lambda each: (not each.is_open, -each.number))
    seen = raised if ctx.is_page else raised[: cards.SHOWN]  # Disagreement is never folded away for good.
    blocks = [block for each in seen for block in _shown(ctx, each, supporters, of_whole=poll.parts > 0)]
    if ctx.is_page:
        return RelatedDetails((Heading(Text("What people say")), *blocks, *comment))
    return RelatedDetails((*blocks, *((cards.menu(raised),) if len(raised) > cards.SHOWN else ())))


def _can_write(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Whether it is the page of the whole, and comments from there reach us."""
    arrives = ctx.membership_or_none is not None or (ctx.web is not None and ctx.web.mails)
    is_whole = poll.part_of is None
    return ctx.is_page and arrives and is_whole and passes_guard(permissions.may_comment_on, ctx, poll)


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    supporters = objections.supporters(ctx.tx, command.objection.poll_id)
    shown = _shown(ctx, command.objection, supporters, is_alone=True)
    if not ctx.is_page:
        return Reply(tuple(shown))
    entry = cards.entry(command.objection)
    return Reply((Heading(entry.title), *shown), entry=entry)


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
    names = [each.name for each in supporters if each.objection_id == objection.id and not each.gone]
    buttons = list(available_buttons.what_can_be_done(ctx, objection))
    is_own = ctx.membership_or_none is not None and ctx.membership.number == objection.raised_by
    if is_alone and is_own and buttons and objection.poll_state == "open":
        buttons.append(cards.edit_own(objection))
    return cards.shown(objection, names, buttons, of_whole=of_whole)
