"""Handlers for writing, listing, responding to and hiding public comments.

A poll may have thousands of comments.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, ButtonRow, Heading, Paragraph
from bot.errors import invalid_argument_error
from bot.framework.feature import RelatedDetails, passes_guard
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.frozen import frozen
from bot.i18n import Text, verbatim_text
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply, Suggestion
from bot.rendering.phrases import format_name_or_placeholder
from commands import moderation
from commands.context import Context
from commands.governance.objections import permissions
from commands.governance.objections.commands import (
    MAX_ORGANIZATION_LENGTH,
    HideComment,
    ListComments,
    ObjectionKind,
    RespondToObjection,
)
from commands.governance.objections.handlers import available_buttons
from commands.governance.objections.handlers.items import make_poll_item_field
from commands.governance.objections.views import discussion, public_comments
from commands.polls.commands import PollSectionChoice, ShowPoll
from storage import audit
from storage.account import delivery_log
from storage.engine import outbox
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls import polls
from storage.polls.polls import Poll

router = CommandRouter()


MAX_COMMENTS_IN_DETAILS = 3
COMMENTS_PER_MESSAGE = 10
MAX_COMMENTS_IN_BULK_RESPONSE_MENU = 25
"""Maximum number of other comments offered for the same response, which is Discord's menu limit."""

UNANSWERED_COMMENT_QUOTA = DailyQuota(
    member_limit=2000,
    new_member_limit=500,
    facilitator_limit=10_000,
    format_limit_reached=lambda n: Text(
        "This poll cannot accept more comments for now, because {n} are still awaiting a response. Please"
        " try again later.",
        n=n,
    ),
)
"""Limit per poll, so that a flood from many networks cannot hold up the steps that follow."""


def require_below_unanswered_comment_limit(ctx: Context, poll: Poll, *, unconfirmed: bool = False) -> None:
    """Check that a poll does not have too many unanswered comments.

    Confirmed and unconfirmed comments are counted separately.
    `unconfirmed` selects the count of unconfirmed comments, which come from mailing lists.
    """
    require_remaining_quota(
        ctx,
        UNANSWERED_COMMENT_QUOTA,
        used=comments.count_unanswered(ctx.tx, poll.parent_id or poll.id, unconfirmed=unconfirmed),
    )


def make_comment_form(ctx: Context, poll: Poll, form: Form, earlier: Objection | None) -> Form:
    """Turn the objection form into a comment form, which asks visitors for their organisation too.

    The poll and the kind are carried by the draft or the page, and are not asked for.
    """
    fields = {field.name: field for field in form.fields}
    hint = Text("Your name and comment will be visible immediately.")
    if ctx.group.public_from is not None:
        hint = Text("Your name and comment will be made public immediately.")
    shown_fields = [replace(fields["text"], label=Text("Your comment"), hint=hint)]
    if poll.is_open_call:
        shown_fields.insert(0, _make_opinion_field(earlier.opinion if earlier else ""))
    if poll.item_count:
        shown_fields.insert(0, replace(make_poll_item_field(ctx, poll, fields["item"]), required=False))
    if ctx.person.id is None and ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages:
        organization = earlier.organization if earlier else ""
        shown_fields.append(
            FormField("organisation", Text("Organisation"), value=organization, max_length=MAX_ORGANIZATION_LENGTH)
        )
    carried = ((name, fields[name].value) for name in ("poll", "kind") if name in fields)
    return replace(
        form,
        title=Text("Comment"),
        subtitle=verbatim_text(poll.question),
        submit_label=Text("Submit comment"),
        fields=tuple(shown_fields),
        draft_values=(*form.draft_values, *carried),
    )


def _make_opinion_field(value: str) -> FormField:
    choices = tuple(Suggestion(opinion.value, label) for opinion, label in public_comments.OPINION_LABELS.items())
    return FormField(
        "opinion",
        Text("What is your overall view of the text?"),
        FieldType.RADIO,
        value=value,
        choices=choices,
    )


def render_comments_for_poll_details(ctx: Context, poll: Poll) -> RelatedDetails:
    """Return the newest comments for a poll's details, with their buttons and a link to the rest.

    The counts of hidden comments are included and, once a public comment has a response, a link to the
    disposition of comments.
    """
    newest = comments.list_newest(ctx.tx, poll.id, MAX_COMMENTS_IN_DETAILS + 1)
    blocks = [*_render_comments(ctx, newest[:MAX_COMMENTS_IN_DETAILS])]
    if len(newest) > MAX_COMMENTS_IN_DETAILS:
        blocks.append(public_comments.render_more_comments_button(poll, 1))
    blocks += public_comments.render_hidden_comment_counts(comments.list_hiding_rulings(ctx.tx, poll.id))
    if poll.is_open_call and comments.count_comments(ctx.tx, poll.id).answered_count:
        blocks.insert(0, public_comments.render_disposition_button(poll))
    can_comment = passes_guard(permissions.require_open_for_comments, ctx, poll) and not ctx.is_public_visitor
    return RelatedDetails(tuple(blocks), (public_comments.make_comment_button(poll),) if can_comment else ())


@router.command()
def show_comment_list(ctx: Context, command: ListComments) -> Reply:
    """Show a page of a poll's comments, newest first.

    An ordinary poll that has only objections shows those instead.
    """
    poll = command.poll
    limit = COMMENTS_PER_MESSAGE
    page_comments = comments.list_newest(ctx.tx, poll.id, limit + 1, (command.page - 1) * limit)
    if not page_comments and objections.list_for_poll(ctx.tx, poll.id):
        return ctx.run_command(partial(ShowPoll, poll=poll, section=PollSectionChoice.OBJECTIONS))
    blocks: list[Block] = [
        Heading(Text("Comments on {poll}", poll=poll.short_id)),
        *_render_comments(ctx, page_comments[:limit]),
    ]
    if not page_comments:
        blocks.append(Paragraph(Text("No comments have been received.")))
    if len(page_comments) > limit:
        blocks.append(public_comments.render_more_comments_button(poll, command.page + 1))
    return Reply(tuple(blocks), modal_title=verbatim_text(poll.question))


# Responding and hiding


def make_bulk_response_form(ctx: Context, comment: Objection, form: Form) -> Form:
    """Adapt the response form to quote a comment and offer others that the same response may suit."""
    parent = polls.find_by_number(ctx.tx, comment.group_id, comment.poll_number, None)
    unanswered = comments.list_unanswered(
        ctx.tx, parent.id if parent else comment.poll_id, MAX_COMMENTS_IN_BULK_RESPONSE_MENU + 1
    )
    others = [other for other in unanswered if other.id != comment.id and other.text != comment.text][
        :MAX_COMMENTS_IN_BULK_RESPONSE_MENU
    ]
    choices = tuple(Suggestion(other.short_id, public_comments.format_comment_label(other)) for other in others)

    def adapt_field(field: FormField) -> FormField:
        if field.name == "resolution":
            return replace(field, label=Text("Effect on the text"))
        return replace(field, field_type=FieldType.MULTI_SELECT, choices=choices) if field.name == "others" else field

    fields = (adapt_field(field) for field in form.fields if field.name != "others" or choices)
    return replace(
        form,
        title=Text("Respond to comments"),
        subtitle=public_comments.format_comment(comment),
        fields=tuple(fields),
    )


def respond_to_comments(ctx: Context, command: RespondToObjection) -> Reply:
    """Record one response for the chosen comments and for all comments with identical text.

    If the poll publishes its responses together, they are withheld until every comment has one.
    """
    tx = ctx.tx
    first = command.objection
    responder = ctx.membership.participant_number
    poll = polls.find_by_number(tx, first.group_id, first.poll_number, None)
    assert poll is not None, "a poll is never deleted"
    others = tuple(comment for comment in command.others if comment.id != first.id)
    for comment in others:
        if comment.poll_number != first.poll_number or comment.kind != ObjectionKind.COMMENT:
            raise invalid_argument_error("others", Text("{id} is not a comment on this text.", id=comment.short_id))
        permissions.require_can_respond(ctx, comment)
    facts: dict[str, AuditValue] = {"resolution": command.resolution.value}
    if others:
        facts["others"] = [comment.short_id for comment in others]
    seq = audit.log_event(ctx, "objection.responded", first, facts, answer=command.text)
    status = ObjectionStatus.RESPONSE_WITHHELD if poll.publishes_responses_together else ObjectionStatus.ANSWERED
    answered = sum(
        comments.respond_to_identical_comments(
            tx, comment.poll_id, comment.id, comment.text, status, command.resolution, responder, seq
        )
        for comment in (first, *others)
    )
    unanswered = comments.list_unanswered(tx, poll.id, 1)
    recipients = () if poll.publishes_responses_together else comments.list_answered_author_ids(tx, poll.id, seq)
    if poll.publishes_responses_together and not comments.count_unanswered(tx, poll.id):
        recipients = comments.list_author_ids_with_withheld_response(tx, poll.id)
        comments.publish_withheld_responses(tx, poll.id)
    delivery_log.schedule_bulk_notification_planning(
        tx, (comment for comment in recipients if comment != ctx.person.id), ctx.now
    )
    outbox.refresh_cards(tx, "poll card", poll.key)
    remaining = comments.count_comments(tx, poll.id).unanswered_count
    return Reply(
        public_comments.render_response_sent(
            poll, command.text, answered, remaining, unanswered[0] if unanswered else None
        )
    )


@frozen
class HiddenComments:
    """The comments that were hidden together, which Undo restores."""

    comment_key: str
    seq: int
    old_statuses: list[tuple[int, ObjectionStatus]]
    """The id and former status of each."""


def undo_hide_comment(ctx: Context, saved: HiddenComments) -> Reply:
    """Restore all comments that were hidden together."""
    tx = ctx.tx
    comment = objections.find_by_key(tx, ctx.group.id, saved.comment_key)
    assert comment is not None, "a comment is never deleted"
    for objection_id, status in saved.old_statuses:
        objections.restore_status(tx, objection_id, status)
    moderation.record_unhiding(
        ctx, "objection.restored", comment, author_number=comment.author_number, hiding_seq=saved.seq
    )
    outbox.refresh_cards(tx, "poll card", comment.poll_key.partition(".")[0])
    return Reply.from_text(Text("The comment is visible again."))


@router.command(guards={"objection": permissions.require_can_hide}, undo=undo_hide_comment)
def hide_comment(ctx: Context, command: HideComment) -> Reply:
    """Hide an abusive comment and all identical ones. Their number and the reason remain public."""
    tx = ctx.tx
    comment = command.objection
    seq = moderation.record_hiding(
        ctx,
        "objection.hidden",
        comment,
        author_number=comment.author_number,
        title=comment.question,
        reason=command.text,
    )
    statuses = comments.list_identical_comment_statuses(tx, comment.poll_id, comment.id, comment.text)
    count = comments.hide_identical_comments(
        tx, comment.poll_id, comment.id, comment.text, ctx.membership.participant_number, seq
    )
    outbox.refresh_cards(tx, "poll card", comment.poll_key.partition(".")[0])
    undo = make_undo_buttons(ctx, HideComment, HiddenComments(comment_key=comment.key, seq=seq, old_statuses=statuses))
    byline = Paragraph(
        Text("{id} by {name}", id=comment.short_id, name=format_name_or_placeholder(comment.author_name))
    )
    return Reply(
        (
            Paragraph(public_comments.format_comments_hidden_confirmation(count, command.text)),
            byline,
            ButtonRow(undo),
        )
    )


def _render_comments(ctx: Context, page_comments: Sequence[Objection]) -> Iterable[Block]:
    numbers = [comment.number for comment in page_comments if comment.is_discussion]
    replies = comments.list_replies(ctx.tx, ctx.group.id, numbers) if numbers else []
    for comment in page_comments:
        buttons = available_buttons.list_objection_buttons(ctx, comment)
        if comment.is_discussion:
            yield from discussion.render_comment(comment, (*discussion.list_thread_buttons(comment, replies), *buttons))
        else:
            yield from public_comments.render_comment(comment, buttons)
