"""The queries that serve objections and comments to pages and to the API."""

from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Literal

from bot.blocks import Button
from bot.domain.polls.methods import VotingMethod
from bot.domain.schemas import PAGE_SIZE, Action, Filters
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.permissions import list_unavailable_actions
from bot.framework.resources import Mutation, Query, make_action
from bot.i18n import Text, verbatim_text
from commands.common.context import Context
from commands.governance.objections import permissions, schemas
from commands.governance.objections.commands import (
    DeleteComment,
    EditComment,
    HideComment,
    MaintainObjection,
    ObjectionKindChoice,
    OverruleObjection,
    RaiseObjection,
    ReplyToComment,
    ResolveObjection,
    RespondToObjection,
    ShowCommentDisposition,
    ShowObjection,
    SupportObjection,
    WithdrawObjection,
)
from commands.governance.objections.selectors import available_buttons
from commands.governance.objections.views import history, public_comments
from commands.polls.commands.viewing import ShowPoll
from commands.polls.domain.details import is_quick_poll
from commands.polls.permissions.kept_votes import sees_only_ballot
from commands.polls.selectors.own_vote import find_own_voter
from commands.polls.selectors.public_wording import redact_for_caller
from commands.polls.selectors.read_models import convert_passages, make_vote
from commands.polls.selectors.timeline import PollEvent, TimelineEntry, list_timeline
from commands.polls.selectors.versions import find_list_change_since_last_word, list_changes_since_objection
from storage.groups.tables import Participant
from storage.members.references import StakeholderGroupIndex
from storage.objections import comments, objections
from storage.objections.history import History, ObjectionEvent, get_histories
from storage.objections.objections import (
    UNRESOLVED_STATUSES,
    Objection,
    ObjectionStatus,
    ObjectionSupporter,
    ResponseDisposition,
)
from storage.polls.annotations import get_annotations
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

DISPOSITION_PAGE_SIZE = 200
_STATES: dict[ObjectionStatus, Literal["answered", "resolved", "overruled", "withdrawn", "hidden", "posted"]] = {
    ObjectionStatus.POSTED: "posted",
    ObjectionStatus.HIDDEN: "hidden",
    ObjectionStatus.ANSWERED: "answered",
    ObjectionStatus.RESOLVED: "resolved",
    ObjectionStatus.OVERRULED: "overruled",
    ObjectionStatus.WITHDRAWN: "withdrawn",
}
_REMOVED_CONTENT: Mapping[str, object] = {
    "author_name": None,
    "stakeholder_group": None,
    "is_guest": False,
    "organisation": None,
    "opinion_label": None,
    "text": None,
    "remedy": None,
    "supporter_names": [],
    "earlier_supporter_names": [],
    "response": None,
    "changes_text": None,
}
"""What replaces the content of a hidden or deleted comment."""


def list_objections(ctx: Context, command: ShowPoll, filters: Filters) -> schemas.Discussion:
    """List the objections and comments on a poll, with their responses."""
    tx = ctx.tx
    poll = command.poll
    groups = StakeholderGroupIndex(ctx)
    if sees_only_ballot(ctx, poll):
        return _list_own_objection(ctx, groups, poll)
    raised = [] if filters.cursor else objections.list_for_poll(tx, poll.id)
    raised.sort(key=lambda objection: (not objection.is_open, -objection.number))
    supporters = objections.list_supporters(tx, poll.id) if raised else []
    newest: list[Objection] = []
    replies: list[Objection] = []
    hidden: list[schemas.HiddenComments] = []
    if get_annotations(tx, poll.id).has_comments:
        newest = comments.list_newest(tx, poll.id, PAGE_SIZE + 1, before_number=filters.cursor)
        hidden = _list_hidden_comments(ctx, poll.id)
        if not poll.is_open_call:
            replies = comments.list_replies(tx, raised + newest[:PAGE_SIZE])

    buttons = []
    form = None
    is_time_poll = poll.method is VotingMethod.AVAILABILITY
    takes_objections = poll.state == PollStatus.OPEN and not (is_quick_poll(poll) or is_time_poll)
    if takes_objections and find_own_voter(ctx, poll) is not None:
        buttons.append(button_for(Text("Raise an objection"), partial(RaiseObjection, poll=poll), poll.group_id))
    if _can_comment_on_page(ctx, poll):
        buttons.append(public_comments.make_comment_button(poll))
        if poll.is_open_call:
            arguments = {"poll": poll.short_id, "kind": ObjectionKindChoice.COMMENT.value}
            form = Action(command=RaiseObjection.path, label=ctx.localize(Text("Add a comment")), arguments=arguments)

    if filters.cursor:
        timeline = [TimelineEntry(row.raised_at, row) for row in reversed(newest[:PAGE_SIZE])]
    else:
        timeline = list_timeline(ctx, poll, raised + newest[:PAGE_SIZE], PAGE_SIZE)
    listed = raised + newest[:PAGE_SIZE]
    histories = get_histories(tx, listed, public=ctx.is_outsider)
    return schemas.Discussion(
        timeline=[_convert_timeline_entry(ctx, groups, poll, entry) for entry in timeline],
        items=[
            _make_read_model(
                ctx,
                groups,
                row,
                histories[row.id],
                supporters,
                available_buttons.list_objection_buttons(ctx, row),
                replies,
            )
            for row in listed
        ],
        next_cursor=str(newest[PAGE_SIZE - 1].number) if len(newest) > PAGE_SIZE else None,
        hidden=hidden,
        actions=[make_action(button, ctx.localize) for button in buttons],
        form=form,
    )


def _list_own_objection(ctx: Context, groups: StakeholderGroupIndex, poll: Poll) -> schemas.Discussion:
    """List what a removed voter sees of a private discussion: their own objection, or the way to raise one."""
    own = [row for row in objections.list_for_poll(ctx.tx, poll.id) if permissions.is_author(ctx, row)]
    button = button_for(Text("Raise an objection"), partial(RaiseObjection, poll=poll), poll.group_id)
    return schemas.Discussion(
        timeline=[_convert_timeline_entry(ctx, groups, poll, TimelineEntry(row.raised_at, row)) for row in own],
        items=[
            _make_read_model(ctx, groups, row, (), (), available_buttons.list_objection_buttons(ctx, row))
            for row in own
        ],
        next_cursor=None,
        hidden=[],
        actions=[make_action(button, ctx.localize)] if poll.state == PollStatus.OPEN and not own else [],
        form=None,
    )


def _convert_timeline_entry(
    ctx: Context, groups: StakeholderGroupIndex, poll: Poll, entry: TimelineEntry
) -> schemas.TimelineEntry:
    make_entry = partial(schemas.TimelineEntry, occurred_at=entry.occurred_at)
    match entry.content:
        case Objection() as row:
            return make_entry(id=row.short_id, kind="comment" if row.is_comment else "objection")
        case PollEvent() as event:
            return make_entry(
                id=event.anchor, kind="event", version_number=event.version_number, text=ctx.localize(event.text)
            )
        case vote:
            return make_entry(
                id=f"reason-{vote.participant_number}", kind="reason", vote=make_vote(ctx, groups, poll, vote)
            )


def _can_comment_on_page(ctx: Context, poll: Poll) -> bool:
    """Return whether a poll's page takes the caller's comment. A visitor has to confirm theirs by email."""
    takes_visitors = poll.is_open_call and ctx.web_links is not None and ctx.web_links.can_send_email
    can_comment = ctx.membership_or_none is not None or takes_visitors
    return can_comment and passes_guard(permissions.require_open_for_comments, ctx, poll)


def get_objection(ctx: Context, command: ShowObjection) -> schemas.Objection:
    """Get an objection or a comment, with its supporters and its history."""
    row = command.objection
    supporters = objections.list_supporters(ctx.tx, row.poll_id)
    buttons = available_buttons.list_buttons_with_edit(ctx, row)
    replies = comments.list_replies(ctx.tx, [row])
    events = get_histories(ctx.tx, [row], public=ctx.is_outsider)[row.id]
    return _make_read_model(ctx, StakeholderGroupIndex(ctx), row, events, supporters, buttons, replies)


def get_disposition(ctx: Context, command: ShowCommentDisposition, filters: Filters) -> schemas.Disposition:
    """Get the disposition of comments of a public comment period."""
    tx = ctx.tx
    poll = command.poll
    groups = StakeholderGroupIndex(ctx)
    permissions.require_public_comment_poll(ctx, poll)
    rows = comments.list_oldest(tx, poll.id, DISPOSITION_PAGE_SIZE + 1, after_number=filters.cursor)
    counts = comments.count_comments(tx, poll.id)
    histories = get_histories(tx, rows, public=ctx.is_outsider)
    return schemas.Disposition(
        items=[_make_read_model(ctx, groups, row, histories[row.id]) for row in rows[:DISPOSITION_PAGE_SIZE]],
        next_cursor=str(rows[DISPOSITION_PAGE_SIZE - 1].number) if rows[DISPOSITION_PAGE_SIZE:] else None,
        hidden=_list_hidden_comments(ctx, poll.id),
        total=counts.comment_count,
        answered=counts.answered_count,
        accepted=comments.count_accepted(tx, poll.id),
    )


def _list_hidden_comments(ctx: Context, poll_id: int) -> list[schemas.HiddenComments]:
    return [
        schemas.HiddenComments(
            count=batch.comment_count,
            author_name=ctx.localize_optional(batch.hidden_by_name),
            text=ctx.localize_optional(batch.reason),
        )
        for batch in comments.list_hiding_rulings(ctx.tx, poll_id)
    ]


def _make_read_model(
    ctx: Context,
    groups: StakeholderGroupIndex,
    row: Objection,
    events: History,
    supporters: Sequence[ObjectionSupporter] = (),
    buttons: Sequence[Button] = (),
    replies: Sequence[Objection] = (),
) -> schemas.Objection:
    def make_statement(author: Participant | None, text: str) -> schemas.Statement | None:
        if author is None:
            return None
        return schemas.Statement(author_name=ctx.localize_optional(author.name), text=ctx.localize_optional(text))

    earlier_numbers = {number for event in events for number in event.earlier_supporter_numbers}
    shows_stakeholder = not row.is_comment or (row.is_discussion and ctx.membership_or_none is not None)
    converted = schemas.Objection(
        id=row.short_id,
        kind="comment" if row.is_comment else "objection",
        state="maintained" if row.is_maintained else _STATES.get(row.state, "open"),
        is_discussion=row.is_discussion,
        parent_id=row.parent.short_id if row.parent else None,
        replies=[
            _make_read_model(ctx, groups, reply, (), (), available_buttons.list_objection_buttons(ctx, reply))
            for reply in replies
            if reply.parent_id == row.id
        ],
        edited_at=row.edited_at,
        poll_id=row.poll.short_id,
        question=ctx.localize(verbatim_text(redact_for_caller(ctx, row.poll).question)),
        author_name=ctx.localize_optional(row.author.name),
        stakeholder_group=groups.find(row.stakeholder) if shows_stakeholder else None,
        is_guest=row.is_guest,
        organisation=ctx.localize_optional(row.organization),
        opinion_label=ctx.localize(public_comments.OPINION_LABELS[row.opinion]) if row.opinion else None,
        raised_at=row.raised_at,
        text=ctx.localize_optional(row.text),
        remedy=ctx.localize_optional(row.remedy),
        wording=row.text_seq,
        supporter_names=[
            ctx.localize_optional(supporter.participant.name)
            for supporter in supporters
            if supporter.objection_id == row.id
        ],
        earlier_supporter_names=[
            ctx.localize_optional(supporter.participant.name)
            for supporter in supporters
            if supporter.objection_id == row.id and supporter.participant_number in earlier_numbers
        ],
        response=make_statement(row.responder, row.response) if row.response_seq else None,
        changes_text=row.resolution == ResponseDisposition.CHANGES if row.response_seq else None,
        ruling=make_statement(row.ruled_by, row.ruling)
        if row.state in (ObjectionStatus.OVERRULED, ObjectionStatus.HIDDEN)
        else None,
        history=[_convert_event(ctx, row, event) for event in events],
        review=_find_review(ctx, row) if buttons else None,
        actions=_list_actions(ctx, row, buttons),
    )
    return converted.model_copy(update=_REMOVED_CONTENT) if row.is_removed else converted


def _convert_event(ctx: Context, row: Objection, event: ObjectionEvent) -> schemas.ObjectionEvent:
    return schemas.ObjectionEvent(
        kind=event.kind,
        occurred_at=event.occurred_at,
        author_name=ctx.localize_optional(event.actor_name),
        label=ctx.localize(history.format_event_label(row, event)),
        text=ctx.localize_optional(event.text),
        remedy=ctx.localize_optional(event.remedy),
        changes_text=event.resolution is ResponseDisposition.CHANGES if event.resolution else None,
        supporter_names=[*map(ctx.localize_optional, event.supporter_names)],
    )


def _find_review(ctx: Context, row: Objection) -> schemas.ObjectorReview | None:
    if row.is_comment or not permissions.is_author(ctx, row):
        return None
    changes = list_changes_since_objection(ctx.tx, row)
    is_shorter = find_list_change_since_last_word(ctx.tx, row) is not None
    if not (changes or is_shorter or row.state == ObjectionStatus.ANSWERED):
        return None
    answers = [make_action(button, ctx.localize) for button in available_buttons.list_objector_answers(ctx, row)]
    return schemas.ObjectorReview(changes=convert_passages(ctx, changes), has_lost_attendee=is_shorter, answers=answers)


def _list_actions(ctx: Context, row: Objection, buttons: Iterable[Button]) -> list[Action]:
    actions = [make_action(button, ctx.localize) for button in buttons]
    if not (row.is_comment or row.poll.rules.has_fallback_vote) and row.state in UNRESOLVED_STATUSES:
        actions += list_unavailable_actions(ctx, row, [OverruleObjection], actions)
    elif any(action.command == DeleteComment.path for action in actions):
        actions += list_unavailable_actions(ctx, row, [EditComment], actions)
    return actions


RESOURCES = (
    Query("polls/{poll}/objections", ShowPoll, list_objections, Filters),
    Query("polls/{poll}/disposition", ShowCommentDisposition, get_disposition, Filters),
    Query("objections/{objection}", ShowObjection, get_objection),
    Mutation("polls/{poll}/objections", RaiseObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/hide", HideComment, returns="objections/{objection}"),
    Mutation("objections/{objection}/maintain", MaintainObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/overrule", OverruleObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/resolve", ResolveObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/respond", RespondToObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/support", SupportObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/withdraw", WithdrawObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/reply", ReplyToComment, returns="objections/{objection}"),
    Mutation("objections/{objection}/edit", EditComment, returns="objections/{objection}"),
    Mutation("objections/{objection}/delete", DeleteComment, returns="objections/{objection}"),
)
