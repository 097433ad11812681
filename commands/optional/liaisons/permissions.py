"""Guards for acting on a liaison request, and limits on sending one. Each raises `CommandError`."""

from bot.blocks import Button
from bot.dates.units import WEEK
from bot.domain.members import Role
from bot.errors import CommandError, permission_denied_error
from bot.framework.calls import button_for
from bot.framework.error_replies import explain_required_role
from bot.framework.permissions import can_use_command
from bot.framework.quotas import get_quota_day_start
from bot.framework.signature import get_signature
from bot.i18n import ShortDay, Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.optional.liaisons import domain, selectors, views
from commands.optional.liaisons.commands import ListLiaisonRequests
from storage.optional import liaisons, subgroups
from storage.optional.liaisons import LiaisonSide, LiaisonStatus
from storage.optional.subgroups import LiaisonTargetGroup

_MAX_OFFERS_SCANNED = 1000


def _make_status_error(ctx: Context, side: LiaisonSide, text: Text) -> CommandError:
    """Make an error that includes the request's status, which tells who has to act next."""
    status = views.format_status(selectors.make_liaison_view_for_caller(ctx, side))
    return CommandError(
        Text("{notice} {sentence}", notice=text, sentence=status), buttons=(views.make_details_button(side),)
    )


def _require_representative(ctx: Context, side: LiaisonSide) -> None:
    has_claimed = (
        side.request.assigned_group_id == ctx.group.id
        and side.request.claimant_number == ctx.membership.participant_number
    )
    if not has_claimed and not ctx.membership.can_facilitate:
        raise permission_denied_error(explain_required_role(ctx, Role.FACILITATOR))


def require_can_respond(ctx: Context, side: LiaisonSide) -> None:
    """Check that the caller may respond for the assigned group, or for one that referred the request.

    A group that refers a request remains responsible for it.
    The request must still need a response, and the caller must be a facilitator or have claimed it.

    Raises:
        CommandError: The request does not await this group's response, or the caller cannot represent the group.
    """
    request = side.request
    is_recipient = request.assigned_group_id == ctx.group.id or request.sender_group_id != ctx.group.id
    if side.last_visible_event_id or not request.needs_response or not is_recipient:
        raise _make_status_error(ctx, side, Text("This request is not awaiting a response from your group."))
    _require_representative(ctx, side)


def require_assigned_to_callers_group(ctx: Context, side: LiaisonSide) -> None:
    """Check that the request awaits the response of the caller's group, to which it is assigned.

    Raises:
        CommandError: It does not, the caller is neither a facilitator nor its claimant, or its history is full.
    """
    require_can_respond(ctx, side)
    if side.request.assigned_group_id != ctx.group.id:
        raise _make_status_error(ctx, side, Text("This request is not awaiting a response from your group."))
    require_below_event_limit(ctx, side)


def require_below_event_limit(ctx: Context, side: LiaisonSide) -> None:
    """Check that the request's history has room for another event.

    Raises:
        CommandError: It has reached `MAX_EVENTS_PER_REQUEST`.
    """
    if len(liaisons.list_events(ctx.tx, side.request_id)) >= domain.MAX_EVENTS_PER_REQUEST:
        raise CommandError(Text("This request has reached the maximum number of updates. Close it and send a new one."))


def require_can_decline(ctx: Context, side: LiaisonSide) -> None:
    """Check that the caller may decline the request.

    Raises:
        CommandError: It comes from a subgroup, which has to be answered, or `require_assigned_to_callers_group` refuses
            it.
    """
    require_assigned_to_callers_group(ctx, side)
    if side.is_from_subgroup:
        text = Text(
            "A request from one of your subgroups cannot be declined. Send a response, even if the answer is no."
        )
        raise CommandError(text, buttons=(views.make_respond_button(side),))


def require_can_claim(ctx: Context, side: LiaisonSide) -> None:
    """Check that the caller's group can claim an offer.

    Raises:
        CommandError: It is no longer open, it is the caller's own or that of a member who has left, its history is
            full, or the group's mandate has ended.
    """
    request = side.request
    if request.helper_number:
        if request.state != LiaisonStatus.OFFERED or selectors.find_offering_member(ctx.tx, side) is None:
            raise CommandError(Text("This offer is no longer available."))
        if _is_callers_offer(ctx, side):
            raise CommandError(Text("You cannot request your own offer."))
    if side.last_visible_event_id or request.state != LiaisonStatus.OFFERED:
        raise _make_status_error(
            ctx, side, Text("This liaison request is no longer on offer, so your group cannot claim it.")
        )
    require_subgroup_mandate_not_ended(ctx, ctx.group.id)
    require_below_event_limit(ctx, side)


def _is_callers_offer(ctx: Context, side: LiaisonSide) -> bool:
    return (side.request.sender_group_id, side.request.helper_number) == (
        ctx.group.id,
        ctx.membership.participant_number,
    )


def require_can_withdraw(ctx: Context, side: LiaisonSide) -> None:
    """Check that the caller can withdraw the request.

    Raises:
        CommandError: It is finished or another group's, or the caller neither facilitates nor made the offer.
    """
    if not _is_callers_offer(ctx, side) and not ctx.membership.can_facilitate:
        raise permission_denied_error(explain_required_role(ctx, Role.FACILITATOR))
    if side.request.sender_group_id != ctx.group.id:
        raise _make_status_error(ctx, side, Text("Only the group that sent the request can do this."))
    if side.request.is_finished:
        raise _make_status_error(ctx, side, Text("This request has been closed."))


def require_can_accept_response(ctx: Context, side: LiaisonSide) -> None:
    """Check that the caller can accept the response to a request.

    Raises:
        CommandError: There is no response, the request is finished, or the caller cannot act for its sender.
    """
    require_can_withdraw(ctx, side)
    if side.request.state not in (LiaisonStatus.ANSWERED, LiaisonStatus.DISPUTED):
        raise _make_status_error(ctx, side, Text("There has been no response to this request yet."))


def require_can_dispute_response(ctx: Context, side: LiaisonSide) -> None:
    """Check that the caller can dispute the response to a request.

    Raises:
        CommandError: They could not accept it either, it is already disputed, the responding group is closed, or the
            request's history is full.
    """
    require_can_accept_response(ctx, side)
    require_below_event_limit(ctx, side)
    if selectors.make_liaison_view_for_caller(ctx, side).is_assigned_group_closed:
        raise CommandError(Text("The group has been closed."), buttons=(views.make_details_button(side),))
    if side.request.state == LiaisonStatus.DISPUTED:
        raise _make_status_error(
            ctx, side, Text("There has been no new response since your group disputed the last one.")
        )


# Between two groups


def require_subgroup_mandate_not_ended(ctx: Context, group_id: int) -> None:
    """Check that a group still has its mandate, if it is a subgroup.

    Raises:
        CommandError: The mandate has ended.
    """
    link = subgroups.find_agreed_parent_link(ctx.tx, group_id)
    if link is not None and link.ends_at is not None and link.has_ended(ctx.now):
        text = Text(
            "The mandate of {group} ended on {day}. Its parent group can extend the mandate.",
            group=link.subgroup.name,
            day=ShortDay(link.ends_at, link.parent.timezone),
        )
        raise CommandError(text)


def would_request_be_unsolicited(ctx: Context, other: LiaisonTargetGroup) -> bool:
    """Return whether a request from the caller's group to the other would be unsolicited.

    That is so for an unrelated group that did not take up the last request or, if there was none, has never
    sent one itself. Withdrawing a request in time does not get around having it declined.
    """
    if other.is_related_or_joined:
        return False
    recent = liaisons.list_between_groups(ctx.tx, ctx.group.id, other.group.id, domain.MAX_DAILY_REQUESTS_PER_RECIPIENT)
    if not recent:
        return not liaisons.list_between_groups(ctx.tx, other.group.id, ctx.group.id, 1)
    return (
        recent[0].is_unsolicited
        or recent[0].request.state == LiaisonStatus.DECLINED
        or any(side.request.state == LiaisonStatus.DECLINED and side.changed_at > ctx.now - WEEK for side in recent)
        or [side.request.state for side in recent[: domain.WITHDRAWALS_BEFORE_COUNTING_AS_UNSOLICITED]]
        == [LiaisonStatus.WITHDRAWN] * domain.WITHDRAWALS_BEFORE_COUNTING_AS_UNSOLICITED
    )


def require_can_send(ctx: Context, other: LiaisonTargetGroup) -> None:
    """Check that the caller's group may send one more request to the other group.

    Raises:
        CommandError: The recipient's mandate has ended, or a limit on pending, daily or unsolicited
            requests is reached.
    """
    tx = ctx.tx
    sender_id = ctx.group.id
    group = other.group
    require_subgroup_mandate_not_ended(ctx, group.id)
    buttons = (button_for(Text("View liaison requests"), ListLiaisonRequests, sender_id),)
    if liaisons.count_unclaimed_from_group(tx, sender_id, group.id) >= domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT:
        text = Text(
            "Your group already has {maximum} requests pending with {group}. Withdraw one, or wait until"
            " that group acts on one.",
            maximum=domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT,
            group=group.name,
        )
        raise CommandError(text, buttons=buttons)
    recent = liaisons.list_between_groups(tx, sender_id, group.id, domain.MAX_DAILY_REQUESTS_PER_RECIPIENT)
    if (
        ctx.registry.enforces_quotas
        and len(recent) == domain.MAX_DAILY_REQUESTS_PER_RECIPIENT
        and recent[-1].received_at >= get_quota_day_start(ctx)
    ):
        raise CommandError(Text("Your group has reached the daily limit for liaison requests. Try again tomorrow."))
    if not would_request_be_unsolicited(ctx, other):
        return
    if recent and recent[0].is_open and recent[0].request.state == LiaisonStatus.WAITING:
        text = Text(
            "{group} has not yet acted on your previous liaison request. Wait until it does before sending another.",
            group=group.name,
        )
        raise CommandError(text, buttons=buttons)
    ended = [side.changed_at for side in recent if not side.is_open]
    if ended and (allowed_at := max(ended) + WEEK) > ctx.now:
        raise CommandError(
            Text(
                "You can send another request to {group} from {day}.",
                group=group.name,
                day=ShortDay(allowed_at),
            )
        )
    if liaisons.count_unsolicited(tx, group.id, ctx.now - WEEK) >= domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT:
        text = Text(
            "{group} has reached its weekly limit for requests from groups that are not linked to it. Try"
            " again next week, or become a member of that group first.",
            group=group.name,
        )
        raise CommandError(text)


def require_can_offer_to_related_groups(ctx: Context, helper_number: ParticipantNumber | None) -> None:
    """Check the limits on a group's open requests or, with `helper_number`, on that member's offers of help.

    Each posts a card in every channel of the related groups.

    Raises:
        CommandError: Too many are unclaimed, or too many were posted today.
    """
    sender_id = ctx.group.id
    posted = [
        side
        for is_open in (True, False)
        for side in liaisons.list_requests(
            ctx.tx,
            sender_id,
            _MAX_OFFERS_SCANNED if is_open else domain.MAX_DAILY_REQUESTS_PER_RECIPIENT,
            is_open=is_open,
        )
        if side.request.is_offer and side.request.sender_group_id == sender_id
    ]
    own = [side for side in posted if side.request.helper_number == helper_number]
    if sum(side.request.state == LiaisonStatus.OFFERED for side in own) >= domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT:
        text = Text(
            "Your group already has {maximum} liaison requests waiting for a related group to claim them."
            " Withdraw one before sending another.",
            maximum=domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT,
        )
        if helper_number:
            text = Text(
                "You already have {maximum} open offers. Withdraw one before posting another.",
                maximum=domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT,
            )
        raise CommandError(text, buttons=(button_for(Text("View liaison requests"), ListLiaisonRequests, sender_id),))
    day_start = get_quota_day_start(ctx)
    if ctx.registry.enforces_quotas and (
        sum(side.request.sent_at >= day_start for side in own) >= domain.MAX_UNCLAIMED_REQUESTS_PER_RECIPIENT
        or sum(side.request.sent_at >= day_start for side in posted) >= domain.MAX_DAILY_REQUESTS_PER_RECIPIENT
    ):
        raise CommandError(
            Text("The daily limit for offers has been reached. Try again tomorrow.")
            if helper_number
            else Text("Your group has reached the daily limit for liaison requests. Try again tomorrow.")
        )


def list_allowed_buttons(ctx: Context, side: LiaisonSide) -> list[Button]:
    """List the buttons for everything that the caller can do with the request now."""
    if ctx.membership_or_none is None:
        return []
    handlers = ctx.registry.commands
    return [
        button
        for button in views.make_all_request_buttons(side)
        if can_use_command(ctx, get_signature(handlers[button.path].command))
        and handlers[button.path].is_applicable_to_entity(ctx, "request", side)
    ]
