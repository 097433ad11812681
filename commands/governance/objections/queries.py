"""The queries that serve objections and comments to pages and to the API."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial
from typing import Literal

from bot.blocks import Button
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.permissions import list_unavailable_actions
from bot.framework.resources import Mutation, Query, make_action
from bot.i18n import Text, verbatim_text
from bot.models.schemas import PAGE_SIZE, Action, Filters
from commands.context import Context
from commands.governance.objections import permissions, schemas
from commands.governance.objections.commands import (
    UNRESOLVED_STATUSES,
    AcceptAmendment,
    CommentOpinionChoice,
    DeleteComment,
    EditComment,
    EscalateCommentToObjection,
    HideComment,
    MaintainObjection,
    ObjectionKind,
    OverruleObjection,
    RaiseObjection,
    ReplyToComment,
    ResolveObjection,
    RespondToObjection,
    ResponseDisposition,
    ShowCommentDisposition,
    ShowObjection,
    SupportObjection,
    VoteOnAmendments,
    WithdrawObjection,
)
from commands.governance.objections.handlers import available_buttons, comment_impact
from commands.governance.objections.views import public_comments
from commands.polls.api.results import ShowPoll
from storage.members.references import StakeholderGroupIndex
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus, ObjectionSupporter
from storage.polls.annotations import get_annotations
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
_HIDDEN_FIELDS = dict.fromkeys(
    ("author_name", "organization", "opinion", "text", "remedy", "stakeholder"), ""
) | dict.fromkeys(("is_guest", "is_unconfirmed", "response_seq"), False)
"""What replaces the content of a hidden or deleted comment."""


def list_objections(ctx: Context, command: ShowPoll, filters: Filters) -> schemas.Discussion:
    """List the objections and comments on a poll and its items, with their responses."""
    tx = ctx.tx
    poll = command.poll
    groups = StakeholderGroupIndex(ctx)
    raised = [] if filters.cursor else objections.list_for_poll(tx, poll.id)
    raised.sort(key=lambda objection: (not objection.is_open, -objection.number))
    supporters = objections.list_supporters(tx, poll.id) if raised else []
    has_comments = get_annotations(tx, poll.id).has_comments
    newest = comments.list_newest(tx, poll.id, PAGE_SIZE + 1, before_number=filters.cursor) if has_comments else []
    rows = [*raised, *newest[:PAGE_SIZE]]
    has_threads = has_comments and not poll.is_open_call
    replies = comments.list_replies(tx, poll.group_id, [row.number for row in rows]) if has_threads else []
    changes = comment_impact.list_changes_since_comments(ctx, poll)
    is_member = ctx.membership_or_none is not None
    can_comment = (
        (is_member or (ctx.web_links is not None and ctx.web_links.can_send_email))
        and poll.parent_id is None
        and passes_guard(permissions.require_open_for_comments, ctx, poll)
    )
    buttons = [public_comments.make_comment_button(poll)] if can_comment else []
    if poll.voter is not None and is_member and poll.state == PollStatus.OPEN:
        label = Text("Object to an item") if poll.item_count else Text("Raise an objection")
        buttons.insert(0, button_for(label, partial(RaiseObjection, poll=poll), poll.group_id))
    form = Action(
        command=RaiseObjection.path,
        label=ctx.localize(Text("Add a comment")),
        arguments={"poll": poll.short_id, "kind": ObjectionKind.COMMENT.value},
    )
    return schemas.Discussion(
        items=[
            _convert(ctx, groups, row, supporters, available_buttons.list_objection_buttons(ctx, row), replies)
            for row in rows
        ],
        next_cursor=str(newest[PAGE_SIZE - 1].number) if len(newest) > PAGE_SIZE else None,
        hidden=_list_hidden_comments(ctx, poll.id) if has_comments else [],
        changes=None
        if changes is None
        else [
            schemas.TextChange(
                item_number=change.item_number or None,
                passages=[
                    (ctx.localize_optional(old) or "", ctx.localize_optional(new) or "") for old, new in change.passages
                ],
                comments=[
                    _convert(ctx, groups, comment, (), available_buttons.list_objection_buttons(ctx, comment))
                    for comment in change.comments
                ],
            )
            for change in changes.items
        ],
        actions=[make_action(button, ctx.localize) for button in buttons],
        form=form if can_comment and not permissions.is_discussion_member(ctx, poll) else None,
    )


def get_objection(ctx: Context, command: ShowObjection) -> schemas.Objection:
    """Get an objection or a comment, with its supporters and its response."""
    row = command.objection
    supporters = objections.list_supporters(ctx.tx, row.poll_id)
    buttons = available_buttons.list_buttons_with_edit(ctx, row)
    replies = comments.list_replies(ctx.tx, row.group_id, [row.number])
    return _convert(ctx, StakeholderGroupIndex(ctx), row, supporters, buttons, replies)


def get_disposition(ctx: Context, command: ShowCommentDisposition, filters: Filters) -> schemas.Disposition:
    """Get the disposition of comments of a public comment period."""
    tx = ctx.tx
    poll = command.poll
    groups = StakeholderGroupIndex(ctx)
    permissions.require_public_comment_poll(ctx, poll)
    rows = comments.list_ordered_by_poll_item(tx, poll.id, DISPOSITION_PAGE_SIZE + 1, after_number=filters.cursor)
    counts = comments.count_comments(tx, poll.id)
    return schemas.Disposition(
        items=[_convert(ctx, groups, row) for row in rows[:DISPOSITION_PAGE_SIZE]],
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


def _convert(
    ctx: Context,
    groups: StakeholderGroupIndex,
    row: Objection,
    supporters: Sequence[ObjectionSupporter] = (),
    buttons: Iterable[Button] = (),
    replies: Sequence[Objection] = (),
) -> schemas.Objection:
    def make_statement(name: str, text: str) -> schemas.Statement:
        return schemas.Statement(author_name=ctx.localize_optional(name), text=ctx.localize_optional(text))

    if row.is_removed:
        row = row.model_copy(update=_HIDDEN_FIELDS)
        supporters = ()
    is_comment = row.kind == ObjectionKind.COMMENT
    shows_stakeholder = not is_comment or (row.is_discussion and ctx.membership_or_none is not None)
    has_response = row.response_seq and row.state != ObjectionStatus.RESPONSE_WITHHELD
    opinion = public_comments.OPINION_LABELS[CommentOpinionChoice(row.opinion)] if row.opinion else None
    return schemas.Objection(
        id=row.short_id,
        kind="comment" if is_comment else "objection",
        state="maintained" if row.is_maintained else _STATES.get(row.state, "open"),
        is_discussion=row.is_discussion,
        parent_id=f"O-{row.parent_number}" if row.parent_number else None,
        replies=[
            _convert(ctx, groups, reply, (), available_buttons.list_objection_buttons(ctx, reply))
            for reply in replies
            if reply.parent_number == row.number
        ],
        edited_at=row.edited_at,
        poll_id=row.poll_short_id,
        question=ctx.localize(verbatim_text(row.question)),
        item_number=row.poll_item_number or None,
        author_name=ctx.localize_optional(row.author_name),
        stakeholder_group=groups.find(row.stakeholder) if shows_stakeholder and not row.is_anonymous else None,
        is_guest=row.is_guest and not row.is_anonymous,
        is_unconfirmed=row.is_unconfirmed,
        organisation=ctx.localize_optional(row.organization),
        opinion_label=ctx.localize(opinion) if opinion else None,
        raised_at=row.raised_at,
        text=ctx.localize_optional(row.text),
        remedy=ctx.localize_optional(row.remedy),
        supporter_names=[
            ctx.localize_optional(supporter.name)
            for supporter in supporters
            if supporter.objection_id == row.id and not supporter.is_withdrawn
        ],
        response=make_statement(row.responder_name, row.response) if has_response else None,
        is_response_withheld=row.state == ObjectionStatus.RESPONSE_WITHHELD,
        changes_text=row.resolution == ResponseDisposition.CHANGES if has_response else None,
        ruling=make_statement(row.ruled_by_name, row.ruling)
        if row.state in (ObjectionStatus.OVERRULED, ObjectionStatus.HIDDEN)
        else None,
        actions=_list_actions(ctx, row, buttons),
    )


def _list_actions(ctx: Context, row: Objection, buttons: Iterable[Button]) -> list[Action]:
    actions = [make_action(button, ctx.localize) for button in buttons]
    if row.kind != ObjectionKind.COMMENT and row.state in UNRESOLVED_STATUSES:
        actions += list_unavailable_actions(ctx, row, [OverruleObjection], actions)
    elif any(action.command == DeleteComment.path for action in actions):
        actions += list_unavailable_actions(ctx, row, [EditComment], actions)
    return actions


RESOURCES = (
    Query("polls/{poll}/objections", ShowPoll, list_objections, Filters),
    Query("polls/{poll}/disposition", ShowCommentDisposition, get_disposition, Filters),
    Query("objections/{objection}", ShowObjection, get_objection),
    Mutation("polls/{poll}/objections", RaiseObjection, returns="objections/{objection}"),
    Mutation("objections/{objection}/accept", AcceptAmendment, returns="objections/{objection}"),
    Mutation("objections/{objection}/escalate", EscalateCommentToObjection, returns="objections/{objection}"),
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
    Mutation("amendment-polls", VoteOnAmendments, returns="polls/{poll}"),
)
