"""Guards for acting on a liaison request, and limits on sending one. Each raises `CommandError`."""

from __future__ import annotations

from bot.blocks import Button, make_button
from bot.errors import CommandError, permission_denied
from bot.framework.context import CommandContext
from bot.framework.error_replies import role_needed
from bot.framework.permissions import can_use
from bot.framework.quotas import get_quota_start
from bot.framework.signature import get_signature
from bot.i18n import ShortDay, Text
from bot.models.members import Role
from commands.governance.liaisons import views
from commands.governance.liaisons.lookup import read
from commands.governance.liaisons.rules import MOST_A_DAY, MOST_STEPS, MOST_WAITING, MOST_WITHDRAWN, WEEK
from storage import liaisons
from storage.groups import subgroups
from storage.groups.subgroups import OtherGroup
from storage.liaisons import LiaisonRequest, RequestStatus
from storage.polls import consequences
from storage.session import UnitOfWork

_OFFERS_LOOKED_AT = 1000


def _refusal(ctx: CommandContext[UnitOfWork], request: LiaisonRequest, text: Text) -> CommandError:
    """Make an error that includes the request's status, which tells who has to act next."""
    status = views.status(read(ctx, request))
    return CommandError(
        Text("{said} {sentence}", said=text, sentence=status), buttons=(views.details(request),)
    )


def _must_speak_for_group(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    has_claimed = request.holder_id == ctx.group.id and request.taken_by == ctx.membership.number
    if not has_claimed and ctx.membership.acts_as.rank < Role.FACILITATOR.rank:
        raise permission_denied(role_needed(ctx, Role.FACILITATOR))


def may_answer(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the caller may respond for the assigned group, or for one that referred the request.

    A group that refers a request remains responsible for it.
    """
    is_recipient = request.holder_id == ctx.group.id or request.asker_id != ctx.group.id
    if request.left_at or not request.owes_answer or not is_recipient:
        raise _refusal(ctx, request, Text("This request does not wait for your group."))
    _must_speak_for_group(ctx, request)


def may_work(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the request is assigned to the caller's group, and that the caller may work on it."""
    may_answer(ctx, request)
    if request.holder_id != ctx.group.id:
        raise _refusal(ctx, request, Text("This request does not wait for your group."))
    must_have_room(ctx, request)


def must_have_room(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the request's history has not reached `MAX_EVENTS`."""
    if len(liaisons.steps(ctx.tx, request.id)) >= MOST_STEPS:
        raise CommandError(Text("This request has changed very often. End it, and begin a new one."))


def may_hand_over(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the caller may refer the request to another group, or put it to the members."""
    may_work(ctx, request)
    if consequences.running_about(ctx.tx, ctx.group.id, consequences.REQUEST, request.key):
        raise _refusal(ctx, request, Text("Wait for the result, or cancel the call."))


def may_decline(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the caller may decline the request. A subgroup's request has to be answered."""
    may_hand_over(ctx, request)
    if request.is_advice:
        text = Text("This comes from a part of your group. Answer it, even if the answer is no.")
        raise CommandError(text, buttons=(views.answer(request),))


def may_move(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the caller may change the due date, for the sender or the assigned group."""
    if request.asker_id == ctx.group.id and (request.owes_answer or request.state == RequestStatus.OFFERED):
        _must_speak_for_group(ctx, request)
        must_have_room(ctx, request)
    else:
        may_work(ctx, request)


def may_take(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the request is an open offer that the caller's group can claim."""
    if request.left_at or request.state != RequestStatus.OFFERED:
        raise _refusal(ctx, request, Text("Nobody is looked for now."))
    must_have_mandate(ctx, ctx.group.id)
    must_have_room(ctx, request)


def may_withdraw(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the caller's group sent the request, and that it is not finished."""
    if request.asker_id != ctx.group.id:
        raise _refusal(ctx, request, Text("Only the group that asks can do this."))
    if request.is_over:
        raise _refusal(ctx, request, Text("This request is over."))


def may_accept(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that the caller's group sent the request, and that there is a response to accept."""
    may_withdraw(ctx, request)
    if request.state not in (RequestStatus.ANSWERED, RequestStatus.DISPUTED):
        raise _refusal(ctx, request, Text("There is no answer yet."))


def may_dispute(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """Check that there is a new response to dispute, from a group that is not closed."""
    may_accept(ctx, request)
    must_have_room(ctx, request)
    if read(ctx, request).is_stuck:
        raise CommandError(Text("That group is closed."), buttons=(views.details(request),))
    if request.state == RequestStatus.DISPUTED:
        raise _refusal(ctx, request, Text("There is no new answer yet."))


# Between two groups


def must_have_mandate(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    """Check that the group is not a subgroup whose mandate has ended."""
    link = subgroups.find_parent_link(ctx.tx, group_id)
    if link is not None and link.until is not None and link.has_ended(ctx.now):
        text = Text(
            "The mandate of {group} ended {day}. Its larger group can extend it.",
            group=link.part,
            day=ShortDay(link.until, link.zone),
        )
        raise CommandError(text)


def is_stranger(ctx: CommandContext[UnitOfWork], other: OtherGroup) -> bool:
    """Return whether a request from the caller's group to the other would be unsolicited.

    That is so for an unrelated group that did not take up the last request or, if there was none, has never
    sent one itself. Withdrawing a request in time does not get around having it declined.
    """
    if other.is_close:
        return False
    recent = liaisons.given(ctx.tx, ctx.group.id, other.group.id, MOST_A_DAY)
    if not recent:
        return not liaisons.given(ctx.tx, other.group.id, ctx.group.id, 1)
    return (
        recent[0].is_unknown
        or recent[0].state == RequestStatus.DECLINED
        or any(
            request.state == RequestStatus.DECLINED and request.changed_at > ctx.now - WEEK
            for request in recent
        )
        or [request.state for request in recent[:MOST_WITHDRAWN]]
        == [RequestStatus.WITHDRAWN] * MOST_WITHDRAWN
    )


def must_be_heard(ctx: CommandContext[UnitOfWork], other: OtherGroup) -> None:
    """Check that the other group can receive one more request from the caller's group."""
    tx, sender_id, group = ctx.tx, ctx.group.id, other.group
    must_have_mandate(ctx, group.id)
    buttons = (make_button(Text("Show requests"), "request list", sender_id),)
    if liaisons.untouched(tx, sender_id, group.id) >= MOST_WAITING:
        text = Text(
            "{most} of your requests wait at {group}. Withdraw one, or wait until one is taken up.",
            most=MOST_WAITING,
            group=group.name,
        )
        raise CommandError(text, buttons=buttons)
    recent = liaisons.given(tx, sender_id, group.id, MOST_A_DAY)
    if ctx.registry.has_budgets and len(recent) == MOST_A_DAY and recent[-1].since >= get_quota_start(ctx):
        raise CommandError(Text("Your group has sent many requests today. You can send more tomorrow."))
    if not is_stranger(ctx, other):
        return
    if recent and recent[0].is_open and recent[0].state == RequestStatus.WAITING:
        text = Text("{group} has not taken up your last request. Wait for that.", group=group.name)
        raise CommandError(text, buttons=buttons)
    ended = [request.changed_at for request in recent if not request.is_open]
    if ended and (allowed_at := max(ended) + WEEK) > ctx.now:
        raise CommandError(
            Text("You can ask {group} again from {day}.", group=group.name, day=ShortDay(allowed_at))
        )
    if liaisons.from_strangers(tx, group.id, ctx.now - WEEK) >= MOST_WAITING:
        text = Text(
            "Many new groups have asked {group} this week. Try again next week, or join it first.",
            group=group.name,
        )
        raise CommandError(text)


def may_offer(ctx: CommandContext[UnitOfWork]) -> None:
    """Check that the group has not reached its limits on open offers.

    Each offer posts a card in every channel of the related groups.
    """
    sender_id, tx = ctx.group.id, ctx.tx
    offers = [
        request
        for is_open in (True, False)
        for request in liaisons.list_requests(
            tx, sender_id, is_open, _OFFERS_LOOKED_AT if is_open else MOST_A_DAY
        )
        if request.is_offer and request.asker_id == sender_id
    ]
    if sum(request.state == RequestStatus.OFFERED for request in offers) >= MOST_WAITING:
        text = Text("{most} of your requests wait for anybody. Withdraw one first.", most=MOST_WAITING)
        raise CommandError(text, buttons=(make_button(Text("Show requests"), "request list", sender_id),))
    if (
        ctx.registry.has_budgets
        and sum(request.asked_at >= get_quota_start(ctx) for request in offers) >= MOST_WAITING
    ):
        raise CommandError(Text("Your group has sent many requests today. You can send more tomorrow."))


def list_allowed_buttons(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> list[Button]:
    """List the buttons for everything that the caller can do with the request now."""
    if ctx.membership_or_none is None:
        return []
    handlers = ctx.registry.commands
    allowed = [
        button
        for button in views.all_buttons(request)
        if can_use(ctx, get_signature(handlers[button.path].command))
        and handlers[button.path].takes(ctx, "request", request)
    ]
    offers_mediation = allowed and request.state == RequestStatus.DISPUTED
    return [*allowed, views.mediator(request)] if offers_mediation else allowed
