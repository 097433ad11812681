"""Sending, claiming, answering, referring, declining and withdrawing liaison requests."""

from datetime import datetime
from functools import partial

from bot.contracts.interactions import Reply
from bot.dates.units import WEEK
from bot.errors import CommandError, invalid_argument_error
from bot.framework.calls import by_number
from bot.i18n import Text
from bot.ids import ParticipantNumber
from bot.parse.due_dates import resolve_due_date
from commands.action_items.commands import AddActionItem
from commands.common.context import Context
from commands.optional.liaisons import domain, permissions
from commands.optional.liaisons.commands import ReferLiaisonRequest, RespondToLiaisonRequest
from commands.optional.liaisons.services import transitions
from commands.optional.liaisons.services.transitions import LiaisonRequestChanges
from storage.action_items import action_items
from storage.optional import liaisons, subgroups
from storage.optional.liaisons import LiaisonEventKind, LiaisonRequest, LiaisonSide, LiaisonStatus
from storage.optional.subgroups import LiaisonTargetGroup
from storage.polls.states import PollStatus

_ALREADY_REQUESTED_TEXT = Text("This help has already been requested, and the request is still open.")


def add_request(
    ctx: Context,
    text: str,
    other: LiaisonTargetGroup | None,
    due: datetime | None,
    *,
    helper_number: ParticipantNumber | None = None,
    claimant_number: ParticipantNumber | None = None,
) -> LiaisonSide:
    """Store a request to the group `other`, or to all related groups. `LiaisonRequest` describes the numbers."""
    tx = ctx.tx
    group = ctx.group
    due_at = resolve_due_date(ctx, "due", due, group.timezone) if due else ctx.now + domain.DEFAULT_RESPONSE_PERIOD
    permissions.require_subgroup_mandate_not_ended(ctx, group.id)
    if other is None:
        permissions.require_can_offer_to_related_groups(ctx, helper_number)
    else:
        permissions.require_can_send(ctx, other)
    is_unsolicited = other is not None and permissions.would_request_be_unsolicited(ctx, other)
    row = LiaisonRequest(
        key=ctx.generate_key(),
        sender_group_id=group.id,
        text=text,
        helper_number=helper_number,
        claimant_number=claimant_number,
        sent_at=ctx.now,
        is_offer=other is None,
        due_at=due_at,
        state=LiaisonStatus.WAITING if other else LiaisonStatus.OFFERED,
        assigned_group_id=other.group.id if other else None,
    )
    request_id = tx.save(row).id
    side = transitions.add_group_as_request_party(ctx, request_id, group.id, None)
    if other is None:
        transitions.offer_to_related_groups(ctx, side)
    else:
        _add_recipient(ctx, request_id, other, is_unsolicited=is_unsolicited)
    kind = LiaisonEventKind.SENT if other else LiaisonEventKind.OFFERED
    transitions.apply_request_event(ctx, side, LiaisonEventKind.HELP_OFFERED if helper_number else kind)
    return side


def claim_request(ctx: Context, side: LiaisonSide, text: str) -> None:
    """Claim an open offer for the caller, which removes it from the other groups."""
    parties = {party.group_id for party in liaisons.list_request_sides(ctx.tx, side.request_id)}
    transitions.apply_request_event(
        ctx,
        side,
        LiaisonEventKind.CLAIMED,
        text=text,
        leaving=parties - {ctx.group.id, side.request.sender_group_id},
        state=LiaisonStatus.IN_PROGRESS,
        assigned_group_id=ctx.group.id,
        claimant_number=ctx.membership.participant_number,
    )


def respond_to_request(ctx: Context, command: RespondToLiaisonRequest) -> None:
    """Send a final or interim response to a request. An interim response can change the due date.

    Raises:
        CommandError: The cited poll has not closed, the due date cannot be set, or the history has no room for an
            interim response.
    """
    side = command.request
    request = side.request
    group_id = ctx.group.id
    poll = command.poll
    if poll is not None and poll.state != PollStatus.CLOSED:
        raise invalid_argument_error("poll", Text("A response can only cite a poll that has closed."))
    changes: LiaisonRequestChanges = {}
    is_interim = command.interim or command.due is not None
    if command.due is not None:
        permissions.require_assigned_to_callers_group(ctx, side)
        changes["due_at"] = resolve_due_date(ctx, "due", command.due, request.sender.timezone)
    if is_interim:
        permissions.require_below_event_limit(ctx, side)
        if request.assigned_group_id == group_id:
            changes["state"] = LiaisonStatus.IN_PROGRESS
    else:
        claimed_by = request.claimant_number if request.assigned_group_id == group_id else None
        changes = {
            "state": LiaisonStatus.ANSWERED,
            "assigned_group_id": group_id,
            "claimant_number": claimed_by,
        }
    kind = LiaisonEventKind.INTERIM_RESPONSE if is_interim else LiaisonEventKind.RESPONDED
    transitions.apply_request_event(ctx, side, kind, text=command.text, poll_id=poll.id if poll else None, **changes)


def refer_request(ctx: Context, command: ReferLiaisonRequest) -> None:
    """Refer a request to another group, unless it would be unsolicited there.

    A group that does not know this one has to be sent a request in this group's own name.

    Raises:
        CommandError: The request has already passed through that group, would be unsolicited, or cannot be sent there.
    """
    side = command.request
    other = command.to
    parties = {party.group_id: party for party in liaisons.list_request_sides(ctx.tx, side.request_id)}
    earlier = parties.get(other.group.id)
    name = other.group.name
    if earlier is not None and not earlier.last_visible_event_id and earlier.from_group_id != ctx.group.id:
        raise invalid_argument_error(
            "to",
            Text(
                "This request has already passed through {group}, so it cannot be referred there. Respond"
                " to it or decline it.",
                group=name,
            ),
        )
    if permissions.would_request_be_unsolicited(ctx, other):
        raise invalid_argument_error(
            "to",
            Text(
                "This request can only be referred to a group that has had contact with yours. Send"
                " {group} a new liaison request instead.",
                group=name,
            ),
        )
    permissions.require_can_send(ctx, other)
    _add_recipient(ctx, side.request_id, other)
    changes: LiaisonRequestChanges = {
        "state": LiaisonStatus.WAITING,
        "assigned_group_id": other.group.id,
        "claimant_number": None,
    }
    transitions.apply_request_event(ctx, side, LiaisonEventKind.REFERRED, text=command.note, **changes)


def decline_request(ctx: Context, side: LiaisonSide, reason: str) -> None:
    """Decline a request, returning it to the group that referred it, to the open offer or to its sender."""
    request = side.request
    parties = {party.group_id: party for party in liaisons.list_request_sides(ctx.tx, side.request_id)}
    previous_id = side.from_group_id
    while previous_id and parties[previous_id].is_group_closed:
        previous_id = parties[previous_id].from_group_id
    decline = partial(transitions.apply_request_event, ctx, side, LiaisonEventKind.DECLINED, text=reason)
    if previous_id not in (request.sender_group_id, None):
        decline(
            leaving=[ctx.group.id], state=LiaisonStatus.WAITING, assigned_group_id=previous_id, claimant_number=None
        )
    elif request.is_offer:
        transitions.offer_to_related_groups(ctx, side)
        due_at = max(request.due_at, ctx.now + WEEK)
        decline(state=LiaisonStatus.OFFERED, assigned_group_id=None, claimant_number=None, due_at=due_at)
    else:
        decline(state=LiaisonStatus.DECLINED)


def dispute_response(ctx: Context, side: LiaisonSide, reason: str) -> None:
    """Reject a response as insufficient, allowing at least a week for the next one."""
    due_at = max(side.request.due_at, ctx.now + WEEK)
    transitions.apply_request_event(
        ctx, side, LiaisonEventKind.DISPUTED, text=reason, state=LiaisonStatus.DISPUTED, due_at=due_at
    )


def withdraw_request(ctx: Context, side: LiaisonSide, reason: str = "") -> None:
    """Withdraw a request or an offer."""
    transitions.apply_request_event(ctx, side, LiaisonEventKind.WITHDRAWN, text=reason, state=LiaisonStatus.WITHDRAWN)


def assign_action_item_to_helper(ctx: Context, offer: LiaisonRequest, text: str) -> Reply:
    """Take up the offer of a member of the caller's group, by running the command that adds an action item.

    Raises:
        CommandError: The caller has already asked for the same help, or the action item is refused.
    """
    assert offer.helper_number is not None, "only offers of help are requested"
    text = _get_help_text(ctx, offer, text)
    own_items = action_items.list_open_created_by(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    if any(item.text == text and offer.helper_number in item.assignee_numbers for item in own_items):
        raise CommandError(_ALREADY_REQUESTED_TEXT)
    return ctx.run_command(partial(AddActionItem, text=text, who=by_number(offer.helper_number)))


def request_help_from_group(ctx: Context, offer: LiaisonRequest, text: str) -> LiaisonSide:
    """Take up the offer of a member of a related group, by sending that group a request.

    Raises:
        CommandError: The groups are no longer related, or the same request still awaits a response.
    """
    text = _get_help_text(ctx, offer, text)
    related = {other.id: other for other in subgroups.list_related_groups(ctx.tx, ctx.group.id)}
    if (other := related.get(offer.sender_group_id)) is None:
        raise CommandError(Text("This offer is no longer available."))
    earlier = liaisons.list_between_groups(ctx.tx, ctx.group.id, other.id, domain.MAX_DAILY_REQUESTS_PER_RECIPIENT)
    if any(
        row.request.needs_response and (row.request.text, row.request.claimant_number) == (text, offer.helper_number)
        for row in earlier
    ):
        raise CommandError(_ALREADY_REQUESTED_TEXT)
    target = LiaisonTargetGroup(other, other.name, is_related_or_joined=True)
    return add_request(ctx, text, target, None, claimant_number=offer.helper_number)


def _get_help_text(ctx: Context, offer: LiaisonRequest, text: str) -> str:
    if not text and ctx.group.public_from is not None and not offer.is_public:
        raise invalid_argument_error(
            "text",
            Text("This offer is private, but your request will be public. Describe what you need in your own words."),
        )
    return text or offer.text


def _add_recipient(
    ctx: Context,
    request_id: int,
    other: LiaisonTargetGroup,
    *,
    is_unsolicited: bool = False,
) -> None:
    link = subgroups.find_agreed_parent_link(ctx.tx, ctx.group.id)
    is_from_subgroup = link is not None and link.parent_id == other.group.id
    transitions.add_group_as_request_party(
        ctx,
        request_id,
        other.group.id,
        ctx.group.id,
        is_from_subgroup=is_from_subgroup,
        is_unsolicited=is_unsolicited,
    )
