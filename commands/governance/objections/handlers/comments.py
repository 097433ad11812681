"""Handlers for writing, listing, responding to and hiding public comments.

A poll may have thousands of comments.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.blocks import Block, ButtonRow, Heading, Paragraph
from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails, passes_guard
from bot.framework.quotas import DailyQuota, require_quota
from bot.framework.undo import make_undo_buttons
from bot.i18n import Text, verbatim
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply, Suggestion
from bot.rendering.phrases import name_or_erased
from commands.governance.objections import permissions
from commands.governance.objections.commands import ORGANISATION, Answer, Hide, List, ObjectionKind
from commands.governance.objections.handlers import available_buttons
from commands.governance.objections.handlers.items import which_part
from commands.governance.objections.views import public_comments
from commands.polls.api import voting
from storage import audit
from storage.account import change_notices, delivery_log, notifications
from storage.engine import outbox
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

SHOWN, LISTED, ON_PAGE = 3, 10, 50
"""Comments in a poll's details, per page in a chat, and per page on the web."""
OTHERS = 25
"""Maximum number of other comments offered for the same response, which is Discord's menu limit."""

WAITING = DailyQuota(
    member=2000,
    new=500,
    facilitator=10_000,
    text=lambda n: Text("{n} comments wait for an answer here. Try again when some have one.", n=n),
)
"""Limit per poll, so that a flood from many networks cannot hold up the steps that follow."""


def must_have_room(ctx: CommandContext[UnitOfWork], poll: Poll, *, unconfirmed: bool = False) -> None:
    """Check that a poll does not have too many unanswered comments.

    Confirmed and unconfirmed comments are counted separately.
    """
    require_quota(ctx, WAITING, spent=comments.waiting(ctx.tx, poll.part_of or poll.id, unconfirmed))


def window(ctx: CommandContext[UnitOfWork], poll: Poll, form: Form, earlier: Objection | None) -> Form:
    """Turn the objection form into a comment form, which asks visitors for their organisation too.

    The poll and the kind are carried by the draft or the page, and are not asked for.
    """
    fields = {field.name: field for field in form.fields}
    hint = Text("Your name and comment are shown at once.")
    if ctx.group.public_from is not None:
        hint = Text("Your name and comment are public at once.")
    shown_fields = [replace(fields["text"], label=Text("Your comment"), hint=hint)]
    if poll.asks_everybody:
        shown_fields.insert(0, _opinion(earlier.opinion if earlier else ""))
    if poll.parts:
        shown_fields.insert(0, replace(which_part(ctx, poll, fields["part"]), required=False))
    if ctx.person.id is None and ctx.tx.capabilities.get(ctx.request.channel).has_pages:
        organization = earlier.organisation if earlier else ""
        shown_fields.append(
            FormField("organisation", Text("Organisation"), value=organization, most=ORGANISATION)
        )
    carried = ((name, fields[name].value) for name in ("poll", "kind") if name in fields)
    return replace(
        form,
        title=Text("Comment"),
        question=verbatim(poll.question),
        submit=Text("Send comment"),
        fields=tuple(shown_fields),
        kept=(*form.kept, *carried),
    )


def _opinion(value: str) -> FormField:
    choices = tuple(Suggestion(opinion.value, label) for opinion, label in public_comments.OPINIONS.items())
    return FormField(
        "opinion", Text("What do you think of it?"), FieldType.RADIO, value=value, choices=choices
    )


def within(ctx: CommandContext[UnitOfWork], poll: Poll, *, has_form: bool) -> RelatedDetails:
    """Return the newest comments for a poll's details, with their buttons and a link to the rest.

    `has_form` adds the comment form that anyone can use on the web page.
    """
    limit = ON_PAGE if ctx.is_page else SHOWN
    newest = comments.newest(ctx.tx, poll.id, limit + 1)
    title = (Heading(Text("Comments")),) if ctx.is_page and newest else ()
    more = public_comments.more(ctx.group, poll, 2 if ctx.is_page else 1, is_page=ctx.is_page)
    blocks = (*title, *_shown(ctx, newest[:limit]), *((more,) if len(newest) > limit else ()))
    blocks = (*blocks, *public_comments.how_many_hidden(comments.hidden(ctx.tx, poll.id)))
    if poll.asks_everybody and (counts := comments.heard(ctx.tx, poll.id)).comments and counts.answered:
        blocks = (public_comments.to_responses(ctx.group, poll, is_page=ctx.is_page), *blocks)
    if has_form:
        return RelatedDetails((*public_comments.comment_form(poll), *blocks))
    can_comment = passes_guard(permissions.may_comment_on, ctx, poll) and not ctx.is_public
    return RelatedDetails(blocks, (public_comments.comment_button(poll),) if can_comment else ())


def list_comments(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """List a page of a poll's comments, newest first.

    In a chat, an ordinary poll that has objections shows those instead.
    """
    if not (ctx.is_page or command.poll.asks_everybody) and objections.list_for_poll(ctx.tx, command.poll.id):
        return ctx.invoke_button(
            voting.poll_button(command.poll, Text("Details"), "poll show", part="objections")
        )
    poll, limit = command.poll, ON_PAGE if ctx.is_page else LISTED
    page_comments = comments.newest(ctx.tx, poll.id, limit + 1, (command.page - 1) * limit)
    blocks: list[Block] = [
        Heading(Text("Comments on {poll}", poll=poll.short)),
        *_shown(ctx, page_comments[:limit]),
    ]
    if not page_comments:
        blocks.append(Paragraph(Text("Nobody has commented.")))
    if len(page_comments) > limit:
        blocks.append(public_comments.more(ctx.group, poll, command.page + 1, is_page=ctx.is_page))
    return Reply(tuple(blocks), window=verbatim(poll.question))


# Responding and hiding


def answer_window(ctx: CommandContext[UnitOfWork], comment: Objection, form: Form) -> Form:
    """Adapt the response form to quote a comment and offer others that the same response may suit."""
    parent = polls.find_by_number(ctx.tx, comment.group_id, comment.poll_number, None)
    unanswered = comments.without_answer(ctx.tx, parent.id if parent else comment.poll_id, OTHERS + 1)
    others = [other for other in unanswered if other.id != comment.id and other.text != comment.text][:OTHERS]
    choices = tuple(Suggestion(other.short, public_comments.in_menu(other)) for other in others)

    def adapt_field(field: FormField) -> FormField:
        if field.name == "resolution":
            return replace(field, label=Text("What happens to the text?"))
        return replace(field, input=FieldType.SEVERAL, choices=choices) if field.name == "others" else field

    fields = (adapt_field(field) for field in form.fields if field.name != "others" or choices)
    return replace(
        form, title=Text("Answer comments"), question=public_comments.voiced(comment), fields=tuple(fields)
    )


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """Record one response for the chosen comments and for all comments with identical text.

    If the poll publishes its responses together, they are withheld until every comment has one.
    """
    tx, first, responder = ctx.tx, command.objection, ctx.membership.number
    poll = polls.find_by_number(tx, first.group_id, first.poll_number, None)
    assert poll is not None, "a poll is never deleted"
    others = tuple(comment for comment in command.others if comment.id != first.id)
    for comment in others:
        if comment.poll_number != first.poll_number or comment.kind != ObjectionKind.COMMENT:
            raise invalid_argument("others", Text("{id} is no comment on this text.", id=comment.short))
        permissions.require_can_respond(ctx, comment)
    facts: dict[str, AuditValue] = {"resolution": command.resolution.value}
    if others:
        facts["others"] = [comment.short for comment in others]
    seq = audit.log_event(ctx, "objection.answered", first, facts, answer=command.text)
    status = ObjectionStatus.HELD if poll.together else ObjectionStatus.ANSWERED
    answered = sum(
        comments.answer(
            tx, comment.poll_id, comment.id, comment.text, status, command.resolution, responder, seq
        )
        for comment in (first, *others)
    )
    unanswered = comments.without_answer(tx, poll.id, 1)
    recipients = () if poll.together else comments.authors(tx, poll.id, seq)
    if poll.together and not comments.waiting(tx, poll.id):
        recipients = comments.held_back_from(tx, poll.id)
        comments.release(tx, poll.id)
    delivery_log.wake_all(tx, (comment for comment in recipients if comment != ctx.person.id), ctx.now)
    outbox.refresh_cards(tx, "poll card", poll.key)
    remaining = comments.heard(tx, poll.id).waiting
    return Reply(
        public_comments.answered(
            poll, command.text, answered, remaining, unanswered[0] if unanswered else None
        )
    )


def hide(ctx: CommandContext[UnitOfWork], command: Hide) -> Reply:
    """Hide an abusive comment and all identical ones. Their number and the reason remain public."""
    tx, comment = ctx.tx, command.objection
    permissions.require_can_hide(ctx, comment)
    seq = audit.log_event(ctx, "objection.hidden", comment, ruling=command.text)
    statuses = comments.states_of_alike(tx, comment.poll_id, comment.id, comment.text)
    count = comments.hide(tx, comment.poll_id, comment.id, comment.text, ctx.membership.number, seq)
    outbox.refresh_cards(tx, "poll card", comment.poll_key.partition(".")[0])
    change_notices.add_change_notice(
        ctx, seq, comment.question, notifications.list_person_ids(tx, comment.group_id, [comment.raised_by])
    )
    undo = make_undo_buttons(ctx, Hide, comment=comment.key, seq=seq, states=statuses)
    byline = Paragraph(Text("{id} by {name}", id=comment.short, name=name_or_erased(comment.name)))
    return Reply((Paragraph(public_comments.hidden(count, command.text)), byline, ButtonRow(undo)))


def show_again(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Restore all comments that were hidden together."""
    tx, comment = ctx.tx, objections.by_key(ctx.tx, ctx.group.id, before["comment"])
    assert comment is not None, "a comment is never deleted"
    for objection_id, status in before["states"]:
        objections.restore(tx, objection_id, ObjectionStatus(status))
    audit.log_event(ctx, "objection.restored", comment)
    outbox.refresh_cards(tx, "poll card", comment.poll_key.partition(".")[0])
    change_notices.retract_change_notice(tx, comment.group_id, before["seq"], ctx.now)
    return Reply.of(Text("Everybody can read it again."))


def _shown(ctx: CommandContext[UnitOfWork], found: Sequence[Objection]) -> Iterable[Block]:
    return (
        block
        for comment in found
        for block in public_comments.shown(comment, available_buttons.what_can_be_done(ctx, comment))
    )
