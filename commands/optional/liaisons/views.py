"""Rendering of liaison requests.

Every group reads the same sentences, with its own short ids and the names that it may see.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Final

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    Footnote,
    Heading,
    ListItem,
    Paragraph,
    Quote,
    StatusLine,
    Tone,
    to_blocks,
)
from bot.framework.calls import SELECTED, button_for, page_button_for, select_for
from bot.framework.inbox import InboxItem, make_version
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, verbatim_text
from bot.rendering.phrases import ensure_full_stop, join_lines, join_sentences, with_label
from commands.common.delivery import policies
from commands.optional.liaisons import commands
from storage.optional.liaisons import LiaisonEvent, LiaisonEventKind, LiaisonSide, LiaisonStatus

_EXCERPT_LENGTH: Final = 100
"""Characters of a request's text that are shown in lists."""
MAX_REQUESTS_OR_EVENTS_IN_PREVIEW: Final = 5
"""The number of requests on the group's page, and of events in a chat reply."""
_ANONYMOUS_GROUP: Final = Text("Another group")

NOT_PUBLIC_NOTE: Final = Text(
    "This request will not appear on the recipient’s public page, because your group has none."
)


@frozen
class LiaisonEventView:
    """An event of a request, as one viewer may see it."""

    event: LiaisonEvent
    text: LazyText | None
    """The event's text, with any poll that it cites. None if there is none that this viewer may see."""


@frozen
class LiaisonRequestView:
    """A request as one viewer may see it at a given time."""

    side: LiaisonSide
    request_text: str
    group_names_by_id: Mapping[int, LazyText]
    """The names of the parties that the viewer may see, by group id."""
    events: tuple[LiaisonEventView, ...]
    now: datetime
    is_assigned_group_closed: bool
    """Whether the assigned group has been closed."""
    helper_name: str = ""
    """The member who offers help. Only their own group sees the name."""
    helper_affiliation: str = ""
    """Their organisation, which the public does not see."""

    def get_group_name(self, group_id: int | None) -> LazyText:
        """Return a party's name, or "Another group" if the viewer may not see it."""
        if group_id is None:
            return _ANONYMOUS_GROUP
        return self.group_names_by_id.get(group_id, _ANONYMOUS_GROUP)

    @property
    def excerpt(self) -> str:
        """The request's text, shortened for lists."""
        return make_excerpt(self.request_text)


def make_excerpt(text: str) -> str:
    """Shorten a request's text for a list."""
    return text if len(text) <= _EXCERPT_LENGTH else text[:_EXCERPT_LENGTH].rstrip() + "…"


def format_menu_label(side: LiaisonSide) -> LazyText:
    """Format a request's short id and shortened text for a menu."""
    return Text("{action} {text}", action=side.short_id, text=make_excerpt(side.request.text))


# Status


STATUS_LABELS: Final[Mapping[LiaisonStatus, tuple[Text, Tone]]] = {
    LiaisonStatus.OFFERED: (Text("Unclaimed", context="request"), Tone.OPEN),
    LiaisonStatus.WAITING: (Text("Pending", context="request"), Tone.OPEN),
    LiaisonStatus.IN_PROGRESS: (Text("In progress", context="request"), Tone.OPEN),
    LiaisonStatus.ANSWERED: (Text("Response sent", context="request"), Tone.OPEN),
    LiaisonStatus.DISPUTED: (Text("Response disputed", context="request"), Tone.WARNING),
    LiaisonStatus.DONE: (Text("Response accepted", context="request"), Tone.SUCCESS),
    LiaisonStatus.DECLINED: (Text("Declined", context="request"), Tone.FAILURE),
    LiaisonStatus.WITHDRAWN: (Text("Withdrawn", context="request"), Tone.NEUTRAL),
    LiaisonStatus.LAPSED: (Text("Expired unclaimed", context="request"), Tone.NEUTRAL),
}


def get_status_label(side: LiaisonSide, earlier: LiaisonStatus | None = None) -> tuple[Text, Tone]:
    """Return the label and the tone of a request's status, or of an earlier one.

    An offer of help stays available when it is requested.
    """
    request = side.request
    state = earlier or request.state
    if request.helper_number and state == LiaisonStatus.OFFERED:
        return Text("Help on offer"), Tone.OPEN
    if request.helper_number and state == LiaisonStatus.LAPSED:
        return Text("Offer expired"), Tone.NEUTRAL
    return STATUS_LABELS[state]


def _format_offer_terms(view: LiaisonRequestView) -> LazyText:
    side = view.side
    day = ShortDay(side.request.due_at)
    if view.helper_name:
        return Text("Offered by {name} until {day}.", name=view.helper_name, day=day)
    return Text(
        "Offered by a member of {group} until {day}.",
        group=view.get_group_name(side.request.sender_group_id),
        day=day,
    )


def _render_status_line(view: LiaisonRequestView) -> StatusLine:
    side = view.side
    request = side.request
    sender = view.get_group_name(request.sender_group_id)
    due = ShortDay(request.due_at)
    if side.last_visible_event_id:
        return StatusLine(
            Text("This request is no longer assigned to this group."),
            Text("From: {group}.", group=sender),
            Tone.NEUTRAL,
        )
    status_label, tone = get_status_label(side)
    if request.helper_number and side.is_open:
        return StatusLine(Text("{word}.", word=status_label), _format_offer_terms(view), tone)
    parts: list[LazyText] = [Text("From: {group}.", group=sender)]
    if request.assigned_group_id:
        parts.append(Text("To: {group}.", group=view.get_group_name(request.assigned_group_id)))
    if side.is_open and view.is_assigned_group_closed:
        parts.append(Text("The group has been closed."))
    elif side.is_overdue(view.now):
        parts.append(Text("Overdue since {day}.", day=due))
        tone = Tone.WARNING
    elif side.is_open and request.state != LiaisonStatus.ANSWERED:
        parts.append(Text("Response due by {day}.", day=due))
    return StatusLine(Text("{word}.", word=status_label), join_sentences(*parts), tone)


def format_status(view: LiaisonRequestView) -> LazyText:
    """Format the status, parties and due date: "Pending. From: Council. To: Drafting team. Response due…"."""
    return _render_status_line(view).full_text


def format_event(view: LiaisonRequestView, event_view: LiaisonEventView) -> LazyText:
    """Format what a group did, followed by its text."""
    event = event_view.event
    group = view.get_group_name(event.group_id)
    due = ShortDay(event.due_at)
    match event.kind:
        case LiaisonEventKind.SENT:
            action = Text(
                "{group} sent the request to {other}.",
                group=group,
                other=view.get_group_name(event.to_group_id),
            )
        case LiaisonEventKind.OFFERED:
            action = Text("{group} offered the request to all related groups.", group=group)
        case LiaisonEventKind.HELP_OFFERED:
            action = Text("A member of {group} posted the offer.", group=group)
        case LiaisonEventKind.WITHDRAWN if view.side.request.helper_number:
            action = Text("The offer was withdrawn.")
        case LiaisonEventKind.LAPSED if view.side.request.helper_number:
            action = Text("The offer has expired.")
        case LiaisonEventKind.CLAIMED:
            action = Text("{group} claimed the request.", group=group)
        case LiaisonEventKind.REFERRED:
            action = Text(
                "{group} referred the request to {other}.",
                group=group,
                other=view.get_group_name(event.to_group_id),
            )
        case LiaisonEventKind.INTERIM_RESPONSE:
            action = Text("{group} sent an interim response. The final one is due by {day}.", group=group, day=due)
        case LiaisonEventKind.RESPONDED:
            action = Text("{group} responded.", group=group)
        case LiaisonEventKind.DISPUTED:
            action = Text("{group} disputed the response.", group=group)
        case LiaisonEventKind.ACCEPTED:
            action = Text("{group} accepted the response.", group=group)
        case LiaisonEventKind.DECLINED:
            action = Text("{group} declined the request.", group=group)
        case LiaisonEventKind.WITHDRAWN:
            action = Text("{group} withdrew the request.", group=group)
        case _:
            action = Text("The request expired because no group took it on.")
    return with_label(action, event_view.text) if event_view.text else action


# Buttons


def make_details_button(side: LiaisonSide) -> Button:
    """Make the button that shows a request."""
    return button_for(Text("Details"), partial(commands.ShowLiaisonRequest, request=side), side.group_id)


def make_respond_button(side: LiaisonSide) -> Button:
    """Make the button that responds to a request."""
    return button_for(Text("Respond"), partial(commands.RespondToLiaisonRequest, request=side), side.group_id)


def make_claim_button(side: LiaisonSide) -> Button:
    """Make the button that claims an open request, or requests help that is on offer."""
    label = Text("Request this") if side.request.helper_number else Text("Claim request")
    return button_for(label, partial(commands.ClaimLiaisonRequest, request=side), side.group_id)


def make_offer_help_button(group_id: int) -> Button:
    """Make the button that opens the form for an offer of help."""
    return button_for(Text("Offer help"), commands.OfferHelp, group_id)


def make_all_request_buttons(side: LiaisonSide) -> tuple[Button, ...]:
    """Make a button for each action on a request, commonest first. The guards decide which are shown."""
    return (
        make_claim_button(side),
        button_for(Text("Accept response"), partial(commands.AcceptResponse, request=side), side.group_id),
        button_for(Text("Dispute response"), partial(commands.DisputeResponse, request=side), side.group_id),
        make_respond_button(side),
        button_for(Text("Decline request"), partial(commands.DeclineLiaisonRequest, request=side), side.group_id),
        button_for(Text("Refer request"), partial(commands.ReferLiaisonRequest, request=side), side.group_id),
        button_for(Text("Withdraw"), partial(commands.WithdrawLiaisonRequest, request=side), side.group_id),
    )


# Single requests


def render_request(view: LiaisonRequestView, buttons: Sequence[Button]) -> tuple[Block, ...]:
    """Render a request with its status and its latest events."""
    events = view.events[-MAX_REQUESTS_OR_EVENTS_IN_PREVIEW:]
    timezone = view.side.request.sender.timezone
    history = (
        Text("{day}: {text}", day=ShortDay(event.event.created_at, timezone), text=format_event(view, event))
        for event in events
    )
    return to_blocks(
        [
            Heading(verbatim_text(view.request_text)),
            _render_status_line(view),
            *map(Paragraph, history),
            ButtonRow(buttons),
        ]
    )


def render_list_item(view: LiaisonRequestView) -> ListItem:
    """Render a request as an item of a list."""
    side = view.side
    return ListItem(
        side.short_id,
        verbatim_text(ensure_full_stop(view.excerpt)),
        format_status(view),
        side.received_at,
    )


def format_request_text(view: LiaisonRequestView) -> LazyText:
    """Format the sender's name and the full text of the request or offer."""
    if view.side.request.helper_number:
        name = view.helper_affiliation or view.helper_name or view.get_group_name(view.side.request.sender_group_id)
        return with_label(Text("{name} offers:", name=name), view.request_text)
    return with_label(
        Text("Liaison request from {group}:", group=view.get_group_name(view.side.request.sender_group_id)),
        view.request_text,
    )


def _make_item(view: LiaisonRequestView) -> InboxItem:
    """Build an item whose news is the latest event."""
    side = view.side
    last = view.events[-1]
    return InboxItem(
        verbatim_text(view.excerpt),
        (make_details_button(side),),
        news=format_event(view, LiaisonEventView(last.event, None)),
        note=Quote(last.text) if last.text else None,
        open_button=make_details_button(side),
        short_id=side.short_id,
        key=f"{side.key} {side.group_id}",  # The same person may facilitate in two of the request's groups.
        group_id=side.group_id,
        version=make_version(last.event.id),
        # Strangers must not get their words into the channel.
        policy=policies.REQUEST if side.is_unsolicited else policies.PUBLIC_REQUEST,
    )


def make_request_item(view: LiaisonRequestView, buttons: tuple[Button, ...]) -> InboxItem:
    """Build the item for a request or an offer that is open. What the reader's own group does is no news."""
    side = view.side
    request = side.request
    event_ids = [entry.event.id for entry in view.events if entry.event.group_id != side.group_id]
    item = replace(
        _make_item(view),
        buttons=buttons,
        lead=Text("Respond by {closes}", closes=ShortDay(request.due_at)),
        detail=() if view.excerpt == view.request_text else (Quote(view.request_text),),
        row_button=replace(make_details_button(side), label=Text("Read and respond")) if buttons[1:] else None,
        version=make_version(request.due_at, side.is_overdue(view.now), *event_ids),
    )
    if request.helper_number:
        return replace(item, lead=Text("Help on offer"), news=_format_offer_terms(view), note=None)
    origin = Text("Liaison request from {group}.", group=view.get_group_name(request.sender_group_id))
    last = view.events[-1].event
    if last.id in event_ids and last.kind != LiaisonEventKind.SENT:
        return replace(item, news=join_sentences(origin, item.news))
    return replace(item, news=origin, note=None)


def make_review_item(view: LiaisonRequestView, buttons: tuple[Button, ...]) -> InboxItem:
    """Build the item that asks the sender to accept or dispute a response."""
    return replace(_make_item(view), buttons=buttons, lead=Text("Review the response"), key=view.side.key)


def make_event_item(view: LiaisonRequestView) -> InboxItem:
    """Build the notice of what another group has done with a solicited request."""
    return replace(_make_item(view), lead=get_status_label(view.side)[0], policy=policies.PUBLIC_NOTICE)


def make_overdue_item(view: LiaisonRequestView) -> InboxItem:
    """Build the item that tells the sender that the response is overdue."""
    request = view.side.request
    return replace(
        _make_item(view),
        lead=Text("Response due by {day}", day=ShortDay(request.due_at)),
        news=Text("{group} has not sent its final response.", group=view.get_group_name(request.assigned_group_id)),
        note=Footnote(Text("The group has been closed.")) if view.is_assigned_group_closed else None,
        version=make_version("overdue", request.state, request.due_at),
        due_at=request.due_at,
    )


def format_event_notice(view: LiaisonRequestView, event_view: LiaisonEventView) -> LazyText:
    """Format a notification of an event, below an excerpt of the request."""
    return join_lines(Text("{text}", text=Bold(view.excerpt)), format_event(view, event_view))


def format_pinned_card_line(view: LiaisonRequestView) -> LazyText:
    """Format a request for the pinned card, whose heading tells whether it is overdue."""
    side = view.side
    request = side.request
    text = ensure_full_stop(view.excerpt)
    due = ShortDay(request.due_at)
    if request.assigned_group_id == side.group_id:
        return Text(
            "{text} Requested by {group}, due {due}",
            text=text,
            group=view.get_group_name(request.sender_group_id),
            due=due,
        )
    assignee = view.get_group_name(request.assigned_group_id) if request.assigned_group_id else Text("Unclaimed")
    return Text("{text} {group}, due {due}", text=text, group=assignee, due=due)


def render_offer_card(view: LiaisonRequestView) -> tuple[Block, ...]:
    """Render an offer with its claim button, or with the event that closed it."""
    side = view.side
    request = side.request
    if request.state == LiaisonStatus.OFFERED and not side.last_visible_event_id:
        due = Text("Response due by {day}.", day=ShortDay(request.due_at))
        return (
            Paragraph(format_request_text(view)),
            ButtonRow((make_claim_button(side),)),
            Footnote(_format_offer_terms(view) if request.helper_number else due, side.short_id),
        )
    closing_kinds = (LiaisonEventKind.CLAIMED, LiaisonEventKind.WITHDRAWN, LiaisonEventKind.LAPSED)
    last = next((event for event in reversed(view.events) if event.event.kind in closing_kinds), view.events[-1])
    return Paragraph(format_request_text(view)), Footnote(
        format_event(view, LiaisonEventView(last.event, None)), side.short_id
    )


# Lists


def format_totals(open_rows: Sequence[LiaisonSide], now: datetime) -> LazyText:
    """Format the totals by status: "38 open requests. Pending: 7. In progress: 31."."""
    requests = [side for side in open_rows if not side.request.helper_number]
    counts = Counter(side.request.state for side in requests)
    totals = [(Text("Overdue", context="request"), sum(side.is_overdue(now) for side in requests))]
    totals += [(word, counts[stage]) for stage, (word, _) in STATUS_LABELS.items()]
    totals.append((Text("Offers of help"), len(open_rows) - len(requests)))
    text: LazyText = Text("{text}", text=Bold(Plural("{n} open request.", "{n} open requests.", n=len(requests))))
    for word, number in totals:
        text = Text("{text} {stage}: {count}.", text=text, stage=word, count=number) if number else text
    return text


def render_request_list(
    request_views: Sequence[LiaisonRequestView],
    open_requests: Sequence[LiaisonSide],
    now: datetime,
    buttons: Sequence[Button],
    *,
    closed: bool,
) -> Iterable[Block]:
    """Render one page of requests. The totals cover `open_requests`, which includes other pages."""
    yield Heading(Text("View closed requests") if closed else Text("Liaison requests"))
    if not request_views:
        yield Paragraph(
            Text("No matching liaison requests were found.")
            if closed or open_requests
            else Text("There are no open liaison requests.")
        )
    elif not closed:
        yield Paragraph(format_totals(open_requests, now))
    yield from map(render_list_item, request_views)
    if request_views:
        options = ((format_menu_label(view.side), view.side.key) for view in request_views)
        yield select_for(
            Text("Choose a request"),
            partial(commands.ShowLiaisonRequest, request=SELECTED),
            request_views[0].side.group_id,
            options,
        )
    yield ButtonRow(tuple(buttons))


def make_list_navigation_buttons(
    command: commands.ListLiaisonRequests, group_id: int, *, has_more: bool
) -> Iterator[Button]:
    """Yield the buttons that lead to the next page, and switch between open and closed requests."""
    if has_more:
        next_page = partial(commands.ListLiaisonRequests, closed=command.closed, page=command.page + 1)
        yield page_button_for(Text("Next", context="page"), next_page, group_id)
    if command.closed:
        yield button_for(Text("View open requests"), commands.ListLiaisonRequests, group_id)
    else:
        yield button_for(Text("View closed requests"), partial(commands.ListLiaisonRequests, closed=True), group_id)
