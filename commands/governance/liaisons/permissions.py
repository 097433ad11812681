"""Who may do what with a request, and which group may ask which. Each raises CommandError."""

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
    """With how it stands, which says whose turn it is."""
    stands = views.status(read(ctx, request))
    return CommandError(
        Text("{said} {sentence}", said=text, sentence=stands), buttons=(views.details(request),)
    )


def _must_speak_for_group(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    has_taken = request.holder_id == ctx.group.id and request.taken_by == ctx.membership.number
    if not has_taken and ctx.membership.acts_as.rank < Role.FACILITATOR.rank:
        raise permission_denied(role_needed(ctx, Role.FACILITATOR))


def may_answer(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """The group that has it, and one that has passed it on: that stays responsible."""
    is_asked = request.holder_id == ctx.group.id or request.asker_id != ctx.group.id
    if request.left_at or not request.owes_answer or not is_asked:
        raise _refusal(ctx, request, Text("This request does not wait for your group."))
    _must_speak_for_group(ctx, request)


def may_work(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """On a request that the group has now."""
    may_answer(ctx, request)
    if request.holder_id != ctx.group.id:
        raise _refusal(ctx, request, Text("This request does not wait for your group."))
    must_have_room(ctx, request)


def must_have_room(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    if len(liaisons.steps(ctx.tx, request.id)) >= MOST_STEPS:
        raise CommandError(Text("This request has changed very often. End it, and begin a new one."))


def may_hand_over(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """To members, or to another group."""
    may_work(ctx, request)
    if consequences.running_about(ctx.tx, ctx.group.id, consequences.REQUEST, request.key):
        raise _refusal(ctx, request, Text("Wait for the result, or cancel the call."))


def may_decline(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    may_hand_over(ctx, request)
    if request.is_advice:
        text = Text("This comes from a part of your group. Answer it, even if the answer is no.")
        raise CommandError(text, buttons=(views.answer(request),))


def may_move(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    """The group that has it, or the one that asks."""
    if request.asker_id == ctx.group.id and (request.owes_answer or request.state == RequestStatus.OFFERED):
        _must_speak_for_group(ctx, request)
        must_have_room(ctx, request)
    else:
        may_work(ctx, request)


def may_take(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    if request.left_at or request.state != RequestStatus.OFFERED:
        raise _refusal(ctx, request, Text("Nobody is looked for now."))
    must_have_mandate(ctx, ctx.group.id)
    must_have_room(ctx, request)


def may_withdraw(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    if request.asker_id != ctx.group.id:
        raise _refusal(ctx, request, Text("Only the group that asks can do this."))
    if request.is_over:
        raise _refusal(ctx, request, Text("This request is over."))


def may_accept(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    may_withdraw(ctx, request)
    if request.state not in (RequestStatus.ANSWERED, RequestStatus.DISPUTED):
        raise _refusal(ctx, request, Text("There is no answer yet."))


def may_dispute(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> None:
    may_accept(ctx, request)
    must_have_room(ctx, request)
    if read(ctx, request).is_stuck:
        raise CommandError(Text("That group is closed."), buttons=(views.details(request),))
    if request.state == RequestStatus.DISPUTED:
        raise _refusal(ctx, request, Text("There is no new answer yet."))


# Between two groups


def must_have_mandate(ctx: CommandContext[UnitOfWork], group_id: int) -> None:
    link = subgroups.find_parent_link(ctx.tx, group_id)
    if link is not None and link.until is not None and link.has_ended(ctx.now):
        text = Text(
            "The mandate of {group} ended {day}. Its larger group can extend it.",
            group=link.part,
            day=ShortDay(link.until, link.zone),
        )
        raise CommandError(text)


def is_stranger(ctx: CommandContext[UnitOfWork], other: OtherGroup) -> bool:
    """Whether the caller's group is one to the other: that has not taken up its last request, and never asked it.

    Withdrawing in time does not get around **Not us**.
    """
    if other.is_close:
        return False
    last = liaisons.given(ctx.tx, ctx.group.id, other.group.id, MOST_A_DAY)
    if not last:
        return not liaisons.given(ctx.tx, other.group.id, ctx.group.id, 1)
    return (
        last[0].is_unknown
        or last[0].state == RequestStatus.DECLINED
        or any(each.state == RequestStatus.DECLINED and each.changed_at > ctx.now - WEEK for each in last)
        or [each.state for each in last[:MOST_WITHDRAWN]] == [RequestStatus.WITHDRAWN] * MOST_WITHDRAWN
    )


def must_be_heard(ctx: CommandContext[UnitOfWork], other: OtherGroup) -> None:
    """Whether the other group takes one more request of the caller's group."""
    tx, own, group = ctx.tx, ctx.group.id, other.group
    must_have_mandate(ctx, group.id)
    show = (make_button(Text("Show requests"), "request list", own),)
    if liaisons.untouched(tx, own, group.id) >= MOST_WAITING:
        text = Text(
            "{most} of your requests wait at {group}. Withdraw one, or wait until one is taken up.",
            most=MOST_WAITING,
            group=group.name,
        )
        raise CommandError(text, buttons=show)
    newest = liaisons.given(tx, own, group.id, MOST_A_DAY)
    if ctx.registry.has_budgets and len(newest) == MOST_A_DAY and newest[-1].since >= get_quota_start(ctx):
        raise CommandError(Text("Your group has sent many requests today. You can send more tomorrow."))
    if not is_stranger(ctx, other):
        return
    if newest and newest[0].is_open and newest[0].state == RequestStatus.WAITING:
        text = Text("{group} has not taken up your last request. Wait for that.", group=group.name)
        raise CommandError(text, buttons=show)
    ended = [each.changed_at for each in newest if not each.is_open]
    if ended and (again := max(ended) + WEEK) > ctx.now:
        raise CommandError(
            Text("You can ask {group} again from {day}.", group=group.name, day=ShortDay(again))
        )
    if liaisons.from_strangers(tx, group.id, ctx.now - WEEK) >= MOST_WAITING:
        text = Text(
            "Many new groups have asked {group} this week. Try again next week, or join it first.",
            group=group.name,
        )
        raise CommandError(text)


def may_offer(ctx: CommandContext[UnitOfWork]) -> None:
    """Each offer is a card in every channel of the family."""
    own, tx = ctx.group.id, ctx.tx
    offers = [
        each
        for is_open in (True, False)
        for each in liaisons.list_requests(tx, own, is_open, _OFFERS_LOOKED_AT if is_open else MOST_A_DAY)
        if each.is_offer and each.asker_id == own
    ]
    if sum(each.state == RequestStatus.OFFERED for each in offers) >= MOST_WAITING:
        text = Text("{most} of your requests wait for anybody. Withdraw one first.", most=MOST_WAITING)
        raise CommandError(text, buttons=(make_button(Text("Show requests"), "request list", own),))
    if (
        ctx.registry.has_budgets
        and sum(each.asked_at >= get_quota_start(ctx) for each in offers) >= MOST_WAITING
    ):
        raise CommandError(Text("Your group has sent many requests today. You can send more tomorrow."))


def list_allowed_buttons(ctx: CommandContext[UnitOfWork], request: LiaisonRequest) -> list[Button]:
    """What this reader can do now."""
    if ctx.membership_or_none is None:
        return []
    handlers = ctx.registry.commands
    possible = [
        each
        for each in views.all_buttons(request)
        if can_use(ctx, get_signature(handlers[each.path].command))
        and handlers[each.path].takes(ctx, "request", request)
    ]
    mediates = possible and request.state == RequestStatus.DISPUTED
    return [*possible, views.mediator(request)] if mediates else possible
