"""Comments on a text about which everybody is asked: the window for them, and how they are read. There may be
thousands."""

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
from commands.governance.objections.views import public_comments as views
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
"""Comments in the details of their text, in one answer, and on a page."""
OTHERS = 25
"""Comments that one can choose for the same answer (Discord)."""

WAITING = DailyQuota(
    member=2000,
    new=500,
    facilitator=10_000,
    text=lambda n: Text("{n} comments wait for an answer here. Try again when some have one.", n=n),
)
"""On one text. So a flood from many networks cannot hold up what follows it."""


def must_have_room(ctx: CommandContext[UnitOfWork], poll: Poll, *, unconfirmed: bool = False) -> None:
    """Raises CommandError where very many comments of this kind wait already."""
    require_quota(ctx, WAITING, spent=comments.waiting(ctx.tx, poll.part_of or poll.id, unconfirmed))


def window(ctx: CommandContext[UnitOfWork], poll: Poll, form: Form, earlier: Objection | None) -> Form:
    """Only asks for the comment, and somebody from outside for whom they speak. The draft, or the page, knows the
    rest."""
    fields = {field.name: field for field in form.fields}
    hint = Text("Your name and comment are shown at once.")
    if ctx.group.public_from is not None:
        hint = Text("Your name and comment are public at once.")
    asked = [replace(fields["text"], label=Text("Your comment"), hint=hint)]
    if poll.asks_everybody:
        asked.insert(0, _opinion(earlier.opinion if earlier else ""))
    if poll.parts:
        asked.insert(0, replace(which_part(ctx, poll, fields["part"]), required=False))
    if ctx.person.id is None and ctx.tx.capabilities.get(ctx.request.channel).has_pages:
        speaks_for = earlier.organisation if earlier else ""
        asked.append(FormField("organisation", Text("Organisation"), value=speaks_for, most=ORGANISATION))
    given = ((name, fields[name].value) for name in ("poll", "kind") if name in fields)
    return replace(
        form,
        title=Text("Comment"),
        question=verbatim(poll.question),
        submit=Text("Send comment"),
        fields=tuple(asked),
        kept=(*form.kept, *given),
    )


def _opinion(value: str) -> FormField:
    choices = tuple(Suggestion(each.value, label) for each, label in views.OPINIONS.items())
    return FormField(
        "opinion", Text("What do you think of it?"), FieldType.RADIO, value=value, choices=choices
    )


def within(ctx: CommandContext[UnitOfWork], poll: Poll, *, has_form: bool) -> RelatedDetails:
    """The newest in the details of their text, with what this reader can do, and the way to all.
    `has_form`: everybody can write one on the page."""
    most = ON_PAGE if ctx.is_page else SHOWN
    newest = comments.newest(ctx.tx, poll.id, most + 1)
    title = (Heading(Text("Comments")),) if ctx.is_page and newest else ()
    more = views.more(ctx.group, poll, 2 if ctx.is_page else 1, is_page=ctx.is_page)
    blocks = (*title, *_shown(ctx, newest[:most]), *((more,) if len(newest) > most else ()))
    blocks = (*blocks, *views.how_many_hidden(comments.hidden(ctx.tx, poll.id)))
    if poll.asks_everybody and (heard := comments.heard(ctx.tx, poll.id)).comments and heard.answered:
        blocks = (views.to_responses(ctx.group, poll, is_page=ctx.is_page), *blocks)
    if has_form:
        return RelatedDetails((*views.comment_form(poll), *blocks))
    writes = passes_guard(permissions.may_comment_on, ctx, poll) and not ctx.is_public
    return RelatedDetails(blocks, (views.comment_button(poll),) if writes else ())


def list_comments(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    if not (ctx.is_page or command.poll.asks_everybody) and objections.list_for_poll(ctx.tx, command.poll.id):
        return ctx.invoke_button(
            voting.poll_button(command.poll, Text("Details"), "poll show", part="objections")
        )
    poll, most = command.poll, ON_PAGE if ctx.is_page else LISTED
    found = comments.newest(ctx.tx, poll.id, most + 1, (command.page - 1) * most)
    blocks: list[Block] = [Heading(Text("Comments on {poll}", poll=poll.short)), *_shown(ctx, found[:most])]
    if not found:
        blocks.append(Paragraph(Text("Nobody has commented.")))
    if len(found) > most:
        blocks.append(views.more(ctx.group, poll, command.page + 1, is_page=ctx.is_page))
    return Reply(tuple(blocks), window=verbatim(poll.question))


# Answered


def answer_window(ctx: CommandContext[UnitOfWork], comment: Objection, form: Form) -> Form:
    """Shows the comment, and others that the same answer may fit."""
    whole = polls.find_by_number(ctx.tx, comment.group_id, comment.poll_number, None)
    waiting = comments.without_answer(ctx.tx, whole.id if whole else comment.poll_id, OTHERS + 1)
    others = [each for each in waiting if each.id != comment.id and each.text != comment.text][:OTHERS]
    choices = tuple(Suggestion(each.short, views.in_menu(each)) for each in others)

    def fitted(field: FormField) -> FormField:
        if field.name == "resolution":
            return replace(field, label=Text("What happens to the text?"))
        return replace(field, input=FieldType.SEVERAL, choices=choices) if field.name == "others" else field

    fields = (fitted(field) for field in form.fields if field.name != "others" or choices)
    return replace(form, title=Text("Answer comments"), question=views.voiced(comment), fields=tuple(fields))


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """One answer for several, and for all that say the same word for word."""
    tx, first, by = ctx.tx, command.objection, ctx.membership.number
    poll = polls.find_by_number(tx, first.group_id, first.poll_number, None)
    assert poll is not None, "a poll is never deleted"
    others = tuple(each for each in command.others if each.id != first.id)
    for each in others:
        if each.poll_number != first.poll_number or each.kind != ObjectionKind.COMMENT:
            raise invalid_argument("others", Text("{id} is no comment on this text.", id=each.short))
        permissions.require_can_respond(ctx, each)
    facts: dict[str, AuditValue] = {"resolution": command.resolution.value}
    if others:
        facts["others"] = [each.short for each in others]
    seq = audit.log_event(ctx, "objection.answered", first, facts, answer=command.text)
    state = ObjectionStatus.HELD if poll.together else ObjectionStatus.ANSWERED
    answered = sum(
        comments.answer(tx, each.poll_id, each.id, each.text, state, command.resolution, by, seq)
        for each in (first, *others)
    )
    waiting = comments.without_answer(tx, poll.id, 1)
    readers = () if poll.together else comments.authors(tx, poll.id, seq)
    if poll.together and not comments.waiting(tx, poll.id):
        readers = comments.held_back_from(tx, poll.id)
        comments.release(tx, poll.id)
    delivery_log.wake_all(tx, (each for each in readers if each != ctx.person.id), ctx.now)
    outbox.refresh_cards(tx, "poll card", poll.key)
    left = comments.heard(tx, poll.id).waiting
    return Reply(views.answered(poll, command.text, answered, left, waiting[0] if waiting else None))


def hide(ctx: CommandContext[UnitOfWork], command: Hide) -> Reply:
    """Abuse: also all that say the same. How many are hidden, and why, stays public."""
    tx, comment = ctx.tx, command.objection
    permissions.require_can_hide(ctx, comment)
    seq = audit.log_event(ctx, "objection.hidden", comment, ruling=command.text)
    states = comments.states_of_alike(tx, comment.poll_id, comment.id, comment.text)
    number = comments.hide(tx, comment.poll_id, comment.id, comment.text, ctx.membership.number, seq)
    outbox.refresh_cards(tx, "poll card", comment.poll_key.partition(".")[0])
    change_notices.add_change_notice(
        ctx, seq, comment.question, notifications.list_person_ids(tx, comment.group_id, [comment.raised_by])
    )
    undo = make_undo_buttons(ctx, Hide, comment=comment.key, seq=seq, states=states)
    whose = Paragraph(Text("{id} by {name}", id=comment.short, name=name_or_erased(comment.name)))
    return Reply((Paragraph(views.hidden(number, command.text)), whose, ButtonRow(undo)))


def show_again(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: all that were hidden at once."""
    tx, comment = ctx.tx, objections.by_key(ctx.tx, ctx.group.id, before["comment"])
    assert comment is not None, "a comment is never deleted"
    for objection_id, state in before["states"]:
        objections.restore(tx, objection_id, ObjectionStatus(state))
    audit.log_event(ctx, "objection.restored", comment)
    outbox.refresh_cards(tx, "poll card", comment.poll_key.partition(".")[0])
    change_notices.retract_change_notice(tx, comment.group_id, before["seq"], ctx.now)
    return Reply.of(Text("Everybody can read it again."))


def _shown(ctx: CommandContext[UnitOfWork], found: Sequence[Objection]) -> Iterable[Block]:
    return (
        block for each in found for block in views.shown(each, available_buttons.what_can_be_done(ctx, each))
    )
