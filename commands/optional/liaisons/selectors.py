"""Finding liaison requests and their recipients, and deciding what a viewer may see of a request."""

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime

from bot.blocks import StatusLine, Tone
from bot.contracts.form_fields import Suggestion
from bot.contracts.interactions import SystemActor
from bot.domain.notifications import MemberState
from bot.errors import not_found_error
from bot.framework.feature import SuggestionFilter, accept_all_entities
from bot.framework.form_limits import MAX_MENU_OPTIONS
from bot.i18n import Code, LazyText, Text, verbatim_text
from bot.i18n.input_words import make_keyword_set
from bot.ids import PersonId
from bot.normalize import normalize_name
from bot.parse.tokenizer import parse_short_id_number
from bot.rendering.phrases import ensure_full_stop, prevent_url_autolinking, with_badge
from commands.common.context import Context
from commands.optional.liaisons import views
from commands.optional.liaisons.views import LiaisonEventView, LiaisonRequestView
from commands.polls.selectors.outcome import get_outcome
from commands.polls.selectors.public_wording import format_public_question
from storage.account import notifications, reach
from storage.db.normalize import filter_matches
from storage.groups import group_locks
from storage.members import memberships
from storage.members.memberships import Member
from storage.optional import liaisons, subgroups
from storage.optional.liaisons import LiaisonEvent, LiaisonRecipient, LiaisonSide
from storage.session import UnitOfWork

ANY_RELATED_GROUP_KEYWORD = "anybody"
_ANYBODY_KEYWORDS = make_keyword_set("anybody anyone")
MAX_REQUESTS_COUNTED_IN_TOTALS = 1000
"""The maximum number of open requests that the totals above a list take into account."""


def get_request(ctx: Context, text: str, *, is_key: bool) -> LiaisonSide:
    """Return the request that a short id or key refers to, as the caller's group sees it.

    A job gets the sender's view, and locks the sending group.

    Raises:
        CommandError: The group is not a party to such a request.
    """
    tx = ctx.tx
    if ctx.request.actor is SystemActor.SCHEDULER:
        if side := liaisons.find_sender_side(tx, text):
            group_locks.lock_group_and_refresh(tx, side.request.sender_group_id, side, side.request)
    elif is_key:
        side = liaisons.find_by_key(tx, ctx.group.id, text)
    else:
        side = liaisons.find_by_number(tx, ctx.group.id, parse_short_id_number(text, "q"))
    if side is None:
        raise not_found_error(
            Text(
                "That liaison request was not found in this group. To view all requests, use {list}",
                list=Code("/liaison list"),
            )
            if is_key
            else Text("No liaison request matches “{input}”.", input=text)
        )
    return side


def suggest_requests(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest the group's requests that match the text, open ones first."""
    if ctx.group_or_none is None:
        return ()
    requests = (
        side
        for is_open in (True, False)
        for side in liaisons.list_requests(ctx.tx, ctx.group.id, 4 * MAX_MENU_OPTIONS, is_open=is_open)
    )
    matches = filter_matches(requests, text, is_suitable, lambda side: f"{side.short_id} {side.request.text}")
    return [Suggestion(side.short_id, views.format_menu_label(side)) for side in matches[:MAX_MENU_OPTIONS]]


def get_time_for_public_visibility_check(side: LiaisonSide) -> datetime:
    """Return the time that decides whether the public may see a request.

    Requests from private groups and unsolicited requests get the earliest possible time, which keeps them
    off public pages.
    """
    return side.received_at if side.request.is_public and not side.is_unsolicited else datetime.min.replace(tzinfo=UTC)


def get_recipient(ctx: Context, text: str, *, is_key: bool) -> LiaisonRecipient:
    """Return the group that the text names, or the recipient that stands for any related group."""
    if normalize_name(text) in _ANYBODY_KEYWORDS:
        return LiaisonRecipient(None)
    return LiaisonRecipient(ctx.registry.entities["other group"].get(ctx, text, is_key=is_key))


def suggest_recipients(ctx: Context, text: str, is_suitable: SuggestionFilter) -> Sequence[Suggestion]:
    """Suggest other groups, and "anybody" for an open offer."""
    others = ctx.registry.entities["other group"].suggest(ctx, text, accept_all_entities)[: MAX_MENU_OPTIONS - 1]
    return (
        [*others, Suggestion(ANY_RELATED_GROUP_KEYWORD, Text("Any related group"))]
        if normalize_name(text) in ANY_RELATED_GROUP_KEYWORD
        else others
    )


def find_offering_member(tx: UnitOfWork, side: LiaisonSide) -> Member | None:
    """Return the member who offers help, or None if it is not such an offer or they have left."""
    request = side.request
    if not request.helper_number:
        return None
    return memberships.find_by_number(tx, request.sender_group_id, request.helper_number)


# Visibility


def make_liaison_view_for_caller(ctx: Context, side: LiaisonSide, *, with_events: bool = False) -> LiaisonRequestView:
    """Return what the caller may see of a request."""
    return make_liaison_view(ctx.tx, side, ctx.now, public=ctx.sees_only_public_content, with_events=with_events)


def list_liaison_views_for_caller(ctx: Context, requests: Sequence[LiaisonSide]) -> list[LiaisonRequestView]:
    """Return what the caller may see of each request, without its history."""
    parties = liaisons.list_request_sides(ctx.tx, *(side.request_id for side in requests))
    return [
        make_liaison_view(ctx.tx, side, ctx.now, public=ctx.sees_only_public_content, loaded_sides=parties)
        for side in requests
    ]


def make_liaison_view(
    tx: UnitOfWork,
    side: LiaisonSide,
    now: datetime,
    *,
    public: bool = False,
    with_events: bool = False,
    loaded_sides: Sequence[LiaisonSide] = (),
    loaded_events: Sequence[LiaisonEvent] = (),
) -> LiaisonRequestView:
    """Return what a member of the request's group, or the public, may see of it.

    All rendering is based on this view alone. A private group is named only to its related groups and to
    those that it deals with directly. The public sees neither its name nor its words.
    """
    request = side.request
    parties = {
        party.group_id: party
        for party in loaded_sides or liaisons.list_request_sides(tx, side.request_id)
        if party.request_id == side.request_id
    }
    names = _get_visible_group_names(tx, side, parties, now, public=public)
    text = request.text
    if side.is_unsolicited:  # Any group can call itself "Board of ICANN".
        names[request.sender_group_id] = with_badge(
            parties[request.sender_group_id].group.name, Text("unverified name")
        )
        text = prevent_url_autolinking(text)
    events = liaisons.list_events(tx, side.request_id) if with_events else loaded_events
    event_views = (
        _make_event_view(tx, event, parties.get(event.group_id), side, public=public)
        for event in events
        if event.request_id == side.request_id and event.id <= (side.last_visible_event_id or event.id)
    )
    assignee = parties.get(request.assigned_group_id) if request.assigned_group_id else None
    helper = (
        memberships.find_latest_by_number(tx, request.sender_group_id, request.helper_number)
        if request.helper_number and not public
        else None
    )
    return LiaisonRequestView(
        side,
        text,
        names,
        tuple(event_views),
        now,
        is_assigned_group_closed=assignee is not None and assignee.is_group_closed,
        helper_name=helper.name
        if helper and helper.ended_at is None and side.group_id == request.sender_group_id
        else "",
        helper_affiliation=helper.affiliation if helper else "",
    )


def _get_visible_group_names(
    tx: UnitOfWork, side: LiaisonSide, parties: Mapping[int, LiaisonSide], now: datetime, *, public: bool
) -> dict[int, LazyText]:
    known: set[int | None] = {side.group_id}
    if not public:
        known |= {
            side.from_group_id,
            *(party.group_id for party in parties.values() if party.from_group_id == side.group_id),
        }
        if parties.keys() - known:
            related = tx.read_once(
                (make_liaison_view, side.group_id),
                lambda: subgroups.list_related_groups(tx, side.group_id),
            )
            known |= {group.id for group in related}
    return {
        party.group_id: verbatim_text(party.group.name)
        for party in parties.values()
        if party.group_id in known or party.was_public(now)
    }


def _make_event_view(
    tx: UnitOfWork, event: LiaisonEvent, party: LiaisonSide | None, side: LiaisonSide, *, public: bool
) -> LiaisonEventView:
    poll = event.poll
    written_at = poll.began_at if poll else event.created_at
    if public and (party is None or not party.was_public(written_at)):
        return LiaisonEventView(event, None)
    text: LazyText = verbatim_text(prevent_url_autolinking(event.text) if side.is_unsolicited else event.text)
    if poll is not None and poll.ended_at is not None:
        # All groups see the same outcome, without individual votes.
        outcome = get_outcome(tx, poll, public=True)
        text = Text(
            "{text} Poll: “{question}” {outcome}",
            text=ensure_full_stop(event.text),
            question=format_public_question(poll),
            outcome=outcome.label_with_explanation,
        )
    return LiaisonEventView(event, text if event.text else None)


def list_visible_requests(ctx: Context, *, is_open: bool, limit: int, offset: int = 0) -> list[LiaisonSide]:
    """List the group's open or finished requests that the caller may see."""
    return liaisons.list_requests(
        ctx.tx, ctx.group.id, limit, offset, ctx.visible_since, is_open=is_open, public=ctx.sees_only_public_content
    )


def list_responsible_people(tx: UnitOfWork, side: LiaisonSide, group_id: int) -> list[PersonId]:
    """List a group's facilitators, and its member who has claimed the request."""
    request = side.request
    claimant = (
        notifications.list_person_ids_for_participants(tx, group_id, [request.claimant_number])
        if request.assigned_group_id == group_id and request.claimant_number is not None
        else []
    )
    return [*{member.person_id for member in memberships.list_facilitators(tx, group_id)}.union(claimant)]


def find_reach_warning(ctx: Context, side: LiaisonSide) -> StatusLine | None:
    """Return a warning if nobody in the other group hears of a request. It names none of that group's members."""
    other_id = side.request.assigned_group_id
    if other_id is None or other_id == side.group_id:
        other_id = side.request.sender_group_id
    if other_id == side.group_id:
        return None
    states = reach.get_member_states(ctx.tx, other_id, ctx.now, list_responsible_people(ctx.tx, side, other_id))
    if {MemberState.DIRECT, MemberState.MENTION}.intersection(states.values()):
        return None
    text = Text("No one who handles the other group’s requests can be reached. Contact them in another way.")
    return StatusLine(None, text, Tone.WARNING)
