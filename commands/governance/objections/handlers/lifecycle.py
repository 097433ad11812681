"""Handlers that raise, support, respond to, resolve, overrule and withdraw objections."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from bot.addresses import MessageRef
from bot.blocks import Block, Button, ButtonRow, ListItem, Paragraph
from bot.errors import CommandError, invalid_argument_error, permission_denied_error, require_change
from bot.framework.buttons import make_command_menu
from bot.framework.calls import button_for, undo_buttons_for
from bot.framework.commands import Command
from bot.framework.events import MembersRemoved
from bot.framework.feature import passes_guard
from bot.framework.permissions import membership_required_error
from bot.framework.quotas import DailyQuota, get_quota_day_start, require_remaining_quota
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import LazyText, Plural, Text, verbatim_text
from bot.models.interactions import Form, Reply
from bot.models.members import GroupStatus, Role
from bot.models.polls.methods import VotingMethod
from bot.rendering import phrases
from commands.context import Context
from commands.delivery import forecast
from commands.general.members.commands import JoinGroup
from commands.governance.objections import lookup, permissions
from commands.governance.objections.commands import (
    JOIN_GROUP_TO_OBJECT_PROMPT,
    UNRESOLVED_STATUSES,
    AuthorAttributionChoice,
    EscalateCommentToObjection,
    MaintainObjection,
    ObjectionKind,
    OverruleObjection,
    RaiseObjection,
    ResolveObjection,
    RespondToObjection,
    SupportObjection,
    WithdrawObjection,
)
from commands.governance.objections.handlers import amendments, anonymous, comments, discussion, items
from commands.governance.objections.handlers.items import (
    get_poll_item_by_number_or_title,
    make_poll_item_field,
)
from commands.governance.objections.lookup import get_objected_poll_item
from commands.governance.objections.notifications import MAILING_LIST_RESPONSE_MESSAGE_KIND
from commands.governance.objections.views import cards
from commands.polls.api import voting
from commands.polls.api.results import determination
from commands.polls.api.voting import VoteChanged, guests
from storage import audit
from storage.account import change_notices, delivery_log, notifications
from storage.db import short_ids
from storage.engine import outbox
from storage.members import memberships
from storage.objections import objections
from storage.objections.objections import Objection, ObjectionRow, ObjectionStatus
from storage.polls import alternates, polls, voter_rolls
from storage.polls.polls import Poll
from storage.polls.states import PollStatus

router = CommandRouter()


OBJECTION_EDITED_AUDIT_KIND = "objection.edited"
DAILY_COMMENT_QUOTA = DailyQuota(
    member_limit=10,
    new_member_limit=3,
    facilitator_limit=50,
    format_limit_reached=lambda n: Plural(
        "You have reached the daily limit of {n} comment. Try again tomorrow.",
        "You have reached the daily limit of {n} comments. Try again tomorrow.",
        n=n,
    ),
)

# Raising


def customize_objection_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the objection form to the poll, and prefill it with the caller's earlier text.

    Raises:
        CommandError: The caller cannot object to, or comment on, this poll.
    """
    poll: Poll | None = arguments.get("poll")
    if poll is None:
        return form
    kind = _resolve_kind(poll, arguments.get("kind", ObjectionKind.OBJECTION))
    permissions.require_can_raise(ctx, poll, kind)
    # Checking now spares the caller from writing a text that would be rejected.
    if kind is ObjectionKind.COMMENT and permissions.is_discussion_member(ctx, poll):
        require_remaining_quota(ctx, discussion.DISCUSSION_QUOTA)
        return comments.make_comment_form(ctx, poll, form, None)
    earlier = _find_earlier_submission(ctx, poll, _get_author_number(ctx, poll, kind), kind)
    if kind is ObjectionKind.COMMENT:
        filled = form.with_initial_values({"text": earlier.text}) if earlier else form
        return comments.make_comment_form(ctx, poll, filled, earlier)
    title = Text("Object to an item") if poll.item_count else Text("Object to {poll}", poll=poll.short_id)
    attributions = anonymous.list_author_attribution_choices(ctx, poll) if earlier is None else ()
    is_shown = {"item": poll.item_count > 0, "attribution": bool(attributions)}
    fields = [field for field in form.fields if is_shown.get(field.name, True)]
    fields = [replace(field, choices=attributions) if field.name == "attribution" else field for field in fields]
    fields = [make_poll_item_field(ctx, poll, field) if field.name == "item" else field for field in fields]
    if poll.item_count or poll.item_number:
        label = Text("Proposed amendment")
        hint = Text("Enter the full text of the item as you would like it to read.")
        fields = [replace(field, label=label, hint=hint) if field.name == "resolve" else field for field in fields]
    form = replace(form, fields=tuple(fields))
    values = {"text": earlier.text, "resolve": earlier.remedy} if earlier else {}
    form = replace(form.with_initial_values(values), title=title)
    if voting.does_objection_replace_vote(poll):
        warning = Text("You have already voted. If you object under your name, your objection replaces your vote.")
        form = replace(form, subtitle=phrases.join_lines(form.subtitle, warning) if form.subtitle else warning)
    if ctx.group.public_from is None and not attributions:
        return form
    if ctx.group.public_from is None:
        hint = Text("Your reason will be visible immediately.")
    elif attributions:
        hint = Text("Your reason will be visible immediately, including on the group’s public web page.")
    else:
        hint = Text("Your name and reason will be visible immediately, including on the group’s public web page.")
    return form.map_fields(lambda field: replace(field, hint=hint) if field.name == "text" else field)


def show_proposals_to_object_to(ctx: Context) -> Reply | None:
    """Reply to a bare `/object` with a menu of the caller's open polls, or None for an unknown caller."""
    if ctx.person.id is None:
        return None
    on_roll, _ = polls.list_open_for_person(ctx.tx, ctx.person.id)
    proposals = [poll for poll in on_roll if ctx.now < poll.closes_at]
    if not proposals:
        return Reply.from_text(Text("There are no open proposals to object to."))
    buttons = [
        button_for(verbatim_text(poll.question), partial(RaiseObjection, poll=poll), poll.group_id)
        for poll in proposals
    ]
    return Reply(
        (
            Paragraph(Text("Which proposal are you objecting to?")),
            make_command_menu(Text("Choose a proposal"), buttons),
        )
    )


@router.command(
    guards={"poll": permissions.require_open_or_awaiting_outcome},
    suggestion_filters={"poll": partial(passes_guard, permissions.require_open_for_objections)},
    suggest_text=items.suggest_poll_items,
    customize_form=customize_objection_form,
    render_overview_without_arguments=show_proposals_to_object_to,
    is_caller_anonymous=anonymous.is_anonymous_submission,
    join_prompt=JOIN_GROUP_TO_OBJECT_PROMPT,
)
def raise_objection(ctx: Context, command: RaiseObjection) -> Reply:
    """Raise an objection or a comment, or reword the caller's existing one. A discussion takes any number.

    An objection is also cast as the caller's vote if the poll's method has such a vote.
    An anonymous objection is never cast as a vote. Repeating an answered objection unchanged maintains it.
    The proposer is notified, and a late objection may extend the deadline.
    """
    command = replace(command, kind=_resolve_kind(command.poll, command.kind))
    poll = command.poll
    kind = command.kind
    if poll.item_count and (kind is ObjectionKind.OBJECTION or command.item):
        command = items.require_poll_item_specified(ctx, command)
        poll = get_poll_item_by_number_or_title(ctx, poll, command.item)
        command = replace(command, poll=poll)
    permissions.require_can_raise(ctx, poll, kind)
    if kind is ObjectionKind.COMMENT and permissions.is_discussion_member(ctx, poll):
        return discussion.post_comment(ctx, poll, command.text)
    if (
        kind is ObjectionKind.OBJECTION
        and command.attribution is not AuthorAttributionChoice.NAME
        and poll.voter is None
    ):
        # Joining, or reclaiming the vote from an alternate, in the same second would reveal the author.
        anonymous.require_attribution_allowed(ctx, poll, command.attribution)
    reclaims_vote = kind is ObjectionKind.OBJECTION and alternates.is_replaced_by_alternate(ctx.tx, poll, ctx.person.id)
    if reclaims_vote:
        poll = voting.reclaim_vote_from_alternate(ctx, poll)
    participant = _get_author_number(ctx, poll, kind)
    if kind is ObjectionKind.OBJECTION and poll.item_number and command.resolve:
        amendments.require_distinct_amendment_wording(ctx, poll, command.resolve, participant)
    if kind is ObjectionKind.OBJECTION and (
        command.attribution is not AuthorAttributionChoice.NAME
        or anonymous.find_anonymous_objection(ctx, poll, participant)
    ):
        return _raise_anonymously(ctx, command, participant)
    earlier = _find_earlier_submission(ctx, poll, participant, kind)
    if ctx.membership_or_none is None and kind is ObjectionKind.COMMENT:
        participant = guests.get_or_create_participant_number(ctx)
    text, remedy, organization = (
        guests.disable_links_if_guest(ctx, raw) for raw in (command.text, command.resolve, command.organisation)
    )
    is_vote = kind is ObjectionKind.OBJECTION and voting.is_objection_a_vote(poll)
    vote_notice = None if is_vote else voting.format_objector_vote(poll)
    if is_vote and voting.does_objection_replace_vote(poll):
        # The form has already said so, and objecting to an item is the usual exception to "Agree to all".
        if ctx.is_typed_command and not command.confirmed and not poll.item_number:
            raise _replace_vote_error()
        vote_notice = Text("Your objection has replaced your earlier vote.")
    is_new = reclaims_vote or (is_vote and not voting.has_caller_voted_object(poll))
    if not is_new and (reply := _maintain_if_repeated(ctx, earlier, text, remedy, command.opinion or "", organization)):
        return reply
    key = _store_objection(
        ctx,
        poll,
        participant,
        kind,
        earlier,
        text,
        remedy,
        opinion=command.opinion or "",
        organization=organization,
    )
    if is_vote:
        voting.cast_objection_vote(ctx, poll, command.text)
    request = _describe_request(ctx, poll, participant)
    # Someone who used the form has just seen the remedy there.
    remedy = command.resolve if ctx.is_typed_command else ""
    posted = cards.render_posting_confirmation(
        poll,
        kind,
        key,
        command.text,
        remedy,
        request,
        delays_outcome=not poll.is_open_call and determination.is_determined_by_person(poll),
        vote_notice=vote_notice,
    )
    return Reply(posted, undo_button=cards.make_withdraw_button(poll, key), list_item=_make_list_item(ctx, key))


def _replace_vote_error() -> CommandError:
    text = Text("You have already voted. In this poll, objecting replaces your vote. Do you want to object instead?")
    return invalid_argument_error("confirmed", text, (Text("Object instead"), "yes"))


def _raise_anonymously(ctx: Context, command: RaiseObjection, participant: int) -> Reply:
    """Raise or reword an anonymous objection. It blocks, but is not a vote, because votes carry names."""
    poll = command.poll
    earlier = anonymous.find_anonymous_objection(ctx, command.poll, participant)
    if earlier is None:
        anonymous.require_attribution_allowed(ctx, poll, command.attribution)
        anonymous.require_no_named_objection(ctx, poll, participant)
    elif earlier.state == ObjectionStatus.OVERRULED:
        raise CommandError(
            Text(
                "{name} has overruled your objection.",
                name=phrases.format_name_or_placeholder(earlier.ruled_by_name),
            )
        )
    if reply := _maintain_if_repeated(ctx, earlier, command.text, command.resolve):
        return reply
    number = (
        earlier.author_number if earlier else anonymous.add_pseudonymous_participant(ctx, poll, command.attribution)
    )
    key = _store_objection(
        ctx, poll, number, ObjectionKind.OBJECTION, earlier, command.text, command.resolve, has_name=False
    )
    if earlier is None:
        anonymous.store_anonymous_author_in_vault(ctx, key, participant)
    return Reply(
        cards.render_anonymous_posting_confirmation(poll, key, command.text),
        list_item=_make_list_item(ctx, key),
    ).followed_by(anonymous.render_private_message_offer(ctx))


def _make_list_item(ctx: Context, key: str) -> ListItem:
    objection = objections.find_by_key(ctx.tx, ctx.group.id, key)
    assert objection is not None, "it has just been stored"
    return cards.make_objection_list_item(objection)


def _maintain_if_repeated(
    ctx: Context,
    earlier: Objection | None,
    text: str,
    remedy: str,
    opinion: str = "",
    organization: str = "",
) -> Reply | None:
    """Maintain an answered objection that is raised again unchanged, so that its response is kept.

    Returns:
        The reply to maintaining it, or None if the content is new.

    Raises:
        CommandError: The content is unchanged and there is nothing to maintain.
    """
    if earlier is None or earlier.state not in UNRESOLVED_STATUSES:
        return None
    old = (earlier.text, earlier.remedy, earlier.opinion, earlier.organization)
    new = (text, remedy, opinion, organization)
    if old == new and earlier.state == ObjectionStatus.ANSWERED and earlier.kind == ObjectionKind.OBJECTION:
        return maintain_objection(ctx, MaintainObjection(objection=earlier))
    require_change(old, new)
    return None


def _find_earlier_submission(ctx: Context, poll: Poll, participant: int, kind: ObjectionKind) -> Objection | None:
    """Return the participant's existing objection or comment on a poll, or None.

    Raises:
        CommandError: Their objection was overruled, or a comment quota is exhausted.
    """
    earlier = objections.find_by_author(ctx.tx, poll.id, participant, kind)
    if earlier is not None and earlier.state == ObjectionStatus.OVERRULED:
        text = Text(
            "{name} has overruled your objection. You can still add a comment.",
            name=phrases.format_name_or_placeholder(earlier.ruled_by_name),
        )
        raise CommandError(text, buttons=(_make_comment_button(poll),))
    if kind is ObjectionKind.COMMENT:
        membership = (
            memberships.find_latest_by_number(ctx.tx, poll.group_id, participant) if earlier is not None else None
        )
        # Rewording counts towards the quota, because every version stays in the audit log.
        if membership is not None:
            written, *_ = ctx.tx.count_recent_audit_entries(
                poll.group_id, membership, (OBJECTION_EDITED_AUDIT_KIND,), get_quota_day_start(ctx), ctx.now
            )
        else:
            written = objections.count_comments_since(ctx.tx, poll.group_id, participant, get_quota_day_start(ctx))
        require_remaining_quota(ctx, DAILY_COMMENT_QUOTA, used=written)
        if earlier is None:
            comments.require_below_unanswered_comment_limit(ctx, poll)
    return earlier


def _resolve_kind(poll: Poll, requested: ObjectionKind) -> ObjectionKind:
    """Return the kind of submission. A call to the public has no vote to object in, so it takes only comments."""
    return ObjectionKind.COMMENT if poll.is_open_call else requested


def _get_author_number(ctx: Context, poll: Poll, kind: ObjectionKind) -> int:
    """Return the participant number to raise it under, or 0 for a visitor who has none yet.

    Raises:
        CommandError: The caller is not eligible. Voters can object, and any reader can comment.
    """
    if poll.voter is not None:
        return poll.voter.participant_number
    if kind is ObjectionKind.COMMENT:
        guests.require_caller_not_removed(ctx)
        return guests.find_caller_participant_number(ctx) or 0
    if ctx.membership_or_none is None:
        if ctx.person.is_awaiting_approval or ctx.group.status is GroupStatus.FORMING:
            # Once admitted, they will be able to object to this poll too.
            raise membership_required_error(ctx, RaiseObjection)
        join = button_for(Text("Join"), JoinGroup, poll.group_id)
        raise permission_denied_error(
            Text("Only members can object, but you can add a comment."), _make_comment_button(poll), join
        )
    if not alternates.is_replaced_by_alternate(ctx.tx, poll, ctx.person.id):
        raise permission_denied_error(
            Text("You are not eligible to vote in this poll, but you can add a comment."),
            _make_comment_button(poll),
        )
    return ctx.membership.participant_number


def _make_comment_button(poll: Poll) -> Button:
    return button_for(
        Text("Add a comment"), partial(RaiseObjection, poll=poll, kind=ObjectionKind.COMMENT), poll.group_id
    )


def _store_objection(
    ctx: Context,
    poll: Poll,
    participant: int,
    kind: ObjectionKind,
    earlier: Objection | None,
    text: str,
    remedy: str,
    *,
    has_name: bool = True,
    opinion: str = "",
    organization: str = "",
) -> str:
    """Store and log a new objection or comment, or a new text for `earlier`, and return its key.

    The poll's card is updated and its proposer is notified. A late objection may extend the deadline.
    """
    tx = ctx.tx
    key = earlier.key if earlier else ctx.generate_key()
    number = earlier.number if earlier else short_ids.allocate_number(tx, poll.group_id, "objection")
    seq = audit.log_event(
        ctx,
        OBJECTION_EDITED_AUDIT_KIND if earlier else "objection.raised",
        audit.AuditSubject(poll.group_id, f"O-{number}"),
        {"poll": poll.short_id, "kind": kind.value},
        actor=participant,
        text=text,
        resolve=remedy,
        organisation=organization,
    )
    if earlier is not None:
        objections.reopen_with_text(tx, earlier.id, seq, opinion)
    else:
        row = ObjectionRow(
            key=key,
            group_id=poll.group_id,
            poll_id=poll.id,
            number=number,
            kind=kind,
            author_number=participant,
            raised_at=ctx.now,
            text_seq=seq,
            stakeholder=_get_stakeholder(ctx, poll) if has_name else "",
            is_anonymous=not has_name,
            opinion=opinion,
            is_public_comment=poll.method == VotingMethod.COMMENTS,
        )
        tx.add(row)
    if ctx.membership_or_none is None and not tx.capabilities.get(ctx.account).has_channels:
        # A visitor must learn nothing about the group's channels.
        outbox.refresh_cards(tx, "poll card", poll.key)
    else:
        outbox.enqueue_card_edits(tx, "poll card", poll.key, ctx.now)
    if kind is ObjectionKind.OBJECTION:
        voting.postpone_deadline_for_objection(ctx, poll)
    delivery_log.schedule_participant_notification_planning(
        tx, poll.group_id, _list_responder_numbers(ctx, poll, participant), ctx.now
    )
    return key


def _get_stakeholder(ctx: Context, poll: Poll) -> str:
    """Return the stakeholder group that the caller represents in a poll, or ""."""
    if poll.voter is not None:
        return voter_rolls.get_stakeholder(ctx.tx, poll.id, poll.voter.membership_id)
    return ctx.membership_or_none.stakeholder if ctx.membership_or_none else ""


def _list_responder_numbers(ctx: Context, poll: Poll, author: int) -> set[int]:
    """List who should respond to an objection: the proposer, or else the other facilitators."""
    if _get_responder_name(ctx, poll, author):
        return {poll.proposer_number}
    return {member.participant_number for member in memberships.list_facilitators(ctx.tx, poll.group_id)} - {author}


def _describe_request(ctx: Context, poll: Poll, author: int) -> LazyText:
    """Say who is asked to respond to an objection. A member also learns when they will hear of it."""
    request = cards.format_response_request(_get_responder_name(ctx, poll, author))
    if ctx.membership_or_none is None or poll.is_open_call:
        return request
    planned = forecast.make_participant_forecast(
        ctx, _list_responder_numbers(ctx, poll, author), deadline=poll.closes_at
    )
    return phrases.join_lines(request, *planned.format_lines())


def _render_author_forecast(ctx: Context, objection: Objection) -> tuple[Block, ...]:
    """Say when an objector hears of an answer. For an anonymous one, the time could tell who they are."""
    if objection.is_anonymous or objection.mailing_list_post:
        return ()
    return forecast.make_participant_forecast(ctx, [objection.author_number], deadline=objection.closes_at).render()


def _get_responder_name(ctx: Context, poll: Poll, participant: int) -> str:
    """Return the proposer's name, or "" if the proposer has left or is the objector."""
    proposer = memberships.find_by_number(ctx.tx, poll.group_id, poll.proposer_number)
    return proposer.name if proposer is not None and proposer.participant_number != participant else ""


def sync_objection_with_vote(ctx: Context, event: VoteChanged) -> LazyText | None:
    """Raise, reword or withdraw a voter's objection to match their changed vote.

    Returns:
        A notice for the voter, or None if there is nothing to tell them.
    """
    poll = event.poll
    participant = event.participant_number
    reason = event.new_objection_reason
    objection = objections.find_by_author(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if reason is None:
        if event.old_objection_reason is None or objection is None or objection.state not in UNRESOLVED_STATUSES:
            return None
        _settle_objection(ctx, objection, "objection.withdrawn", ObjectionStatus.WITHDRAWN)
        return Text("Your objection has been withdrawn.")
    anonymous.require_no_anonymous_objection(ctx, poll, participant)
    if objection is not None and objection.state == ObjectionStatus.OVERRULED:
        return Text(
            "{name} has overruled your objection, so it does not block the proposal.",
            name=phrases.format_name_or_placeholder(objection.ruled_by_name),
        )
    if objection is not None and objection.state in UNRESOLVED_STATUSES and objection.text == reason:
        return None
    _store_objection(
        ctx,
        poll,
        participant,
        ObjectionKind.OBJECTION,
        objection,
        reason,
        objection.remedy if objection else "",
    )
    return cards.format_posting_confirmation(reason, _describe_request(ctx, poll, participant))


# Acting on an objection


def _notify(ctx: Context, objection: Objection, participant: int, actor: int) -> None:
    """Notify a participant, unless they are the actor."""
    delivery_log.schedule_participant_notification_planning(
        ctx.tx, objection.group_id, {participant} - {actor}, ctx.now
    )


@router.command(guards={"objection": permissions.require_can_support})
def support_objection(ctx: Context, command: SupportObjection) -> Reply:
    """Add the caller as a supporter of someone else's objection. Ask first if that replaces their vote."""
    objection = command.objection
    is_objection = objection.kind == ObjectionKind.OBJECTION
    poll = get_objected_poll_item(ctx, objection)
    if is_objection and ctx.now < poll.closes_at and voting.does_objection_replace_vote(poll):
        if not command.confirmed:
            raise _replace_vote_error()
        voting.remove_caller_vote(ctx, poll)
        poll = get_objected_poll_item(ctx, objection)
    audit.log_event(ctx, "objection.supported", objection)
    objections.set_support(ctx.tx, objection.id, ctx.membership.participant_number)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    notice = voting.format_objector_vote(poll) if is_objection else None
    return Reply.from_parts(Text("Your support for this objection has been recorded."), notice)


def customize_response_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Adapt the response form to an objection. Only public comments can be answered in bulk."""
    objection: Objection | None = arguments.get("objection")
    if objection is not None and objection.is_public_comment:
        return comments.make_bulk_response_form(ctx, objection, form)
    form = replace(form, fields=tuple(field for field in form.fields if field.name != "others"))
    if objection is None:
        return form
    return replace(
        form, title=Text("Respond to {name}", name=phrases.format_name_or_placeholder(objection.author_name))
    )


@router.command(
    guards={"objection": permissions.require_can_respond},
    suggestion_filters={"others": permissions.can_respond_in_bulk},
    customize_form=customize_response_form,
)
def respond_to_objection(ctx: Context, command: RespondToObjection) -> Reply:
    """Record a response to an objection or comment, and notify its author.

    The response to a comment from a mailing list is also sent to that list.
    """
    objection = command.objection
    actor = ctx.membership.participant_number
    resolution = command.resolution
    if objection.state != ObjectionStatus.OPEN and not command.others:
        require_change((objection.response, objection.resolution), (command.text, resolution))
    if objection.is_public_comment:
        return comments.respond_to_comments(ctx, command)
    facts = {"resolution": resolution.value}
    seq = audit.log_event(ctx, "objection.responded", objection, facts, answer=command.text)
    objections.record_response(ctx.tx, objection.id, resolution, actor, seq)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    if objection.mailing_list_post:
        list_address = MessageRef.parse(objection.mailing_list_post).channel
        outbox.enqueue_message(
            ctx.tx,
            MAILING_LIST_RESPONSE_MESSAGE_KIND,
            f"{objection.group_id}/{objection.key}",
            list_address,
            ctx.now,
        )
    _notify(ctx, objection, lookup.find_author_participant_number(ctx, objection), actor)
    return Reply(
        (*cards.render_response_sent(objection, resolution, command.text), *_render_author_forecast(ctx, objection))
    )


def undo_objection_settlement(ctx: Context, saved: Settlement) -> Reply:
    """Undo the resolution, withdrawal or overruling of an objection.

    If its author restores it, it becomes their vote again. Restoring it shortly before the poll closes
    extends the deadline.
    """
    tx = ctx.tx
    objection = objections.find_by_key(tx, ctx.group.id, saved.objection_key)
    ended_as = (
        (ObjectionStatus.RESOLVED, ObjectionStatus.WITHDRAWN) if saved.is_by_author else (ObjectionStatus.OVERRULED,)
    )
    if objection is None or objection.state not in ended_as:
        raise undo_conflict_error()
    poll = get_objected_poll_item(ctx, objection)
    is_objection = objection.kind == ObjectionKind.OBJECTION
    if is_objection and saved.was_poll_open:
        # A poll that has closed since was counted without the objection.
        permissions.require_open_for_objections(ctx, poll)
    permissions.require_unresolved(ctx, objection.model_copy(update={"state": saved.old_state}))
    if saved.is_by_author and is_objection and poll.state == PollStatus.OPEN:
        if alternates.is_replaced_by_alternate(tx, poll, ctx.person.id):
            poll = voting.reclaim_vote_from_alternate(ctx, poll)
        anonymous.require_no_anonymous_objection(ctx, poll, _get_author_number(ctx, poll, ObjectionKind.OBJECTION))
        if voting.is_objection_a_vote(poll):
            voting.cast_objection_vote(ctx, poll, objection.text)
    if not saved.is_by_author and voting.is_objection_a_vote(poll):
        voter = polls.find_voter(tx, poll.id, objection.author_number)
        if voter is not None and voter.choice not in (None, "", "object"):
            raise undo_conflict_error()  # The author has since cast a different vote.
    actor = objection.author_number if saved.is_by_author else ctx.membership.participant_number
    facts = {} if saved.is_by_author else audit.make_affected_facts(ctx, [objection.author_number])
    seq = audit.log_event(ctx, "objection.restored", objection, facts, actor=actor)
    objections.restore_status(tx, objection.id, saved.old_state)
    if is_objection and poll.state == PollStatus.OPEN:
        voting.postpone_deadline_for_objection(ctx, poll)
    outbox.refresh_cards(tx, "poll card", objection.poll_key)
    if not saved.is_by_author and not objection.is_anonymous:
        change_notices.add_change_notice(
            ctx,
            seq,
            objection.text,
            notifications.list_person_ids_for_participants(tx, objection.group_id, [objection.author_number]),
        )
    text = phrases.format_text_or_erased_placeholder(objection.text)
    if is_objection:
        return Reply.from_text(Text("The objection has been reinstated: {text}", text=text))
    return Reply.from_text(Text("The comment has been reinstated: {text}", text=text))


@router.command(
    guards={"objection": permissions.require_can_resolve},
    undo=undo_objection_settlement,
    is_caller_anonymous=anonymous.is_callers_anonymous_objection,
)
def resolve_objection(ctx: Context, command: ResolveObjection) -> Reply:
    """Mark the caller's objection as resolved, withdraw their objecting vote, and invite them to vote again."""
    objection = command.objection
    _settle_objection(ctx, objection, "objection.resolved", ObjectionStatus.RESOLVED)
    _notify(ctx, objection, objection.responder_number, objection.author_number)
    return Reply(
        cards.render_resolution_confirmation(
            objection,
            (
                *_release_objection_vote(ctx, objection),
                *_make_restore_buttons(ctx, ResolveObjection, objection),
            ),
        )
    )


def _release_objection_vote(ctx: Context, objection: Objection) -> tuple[Button, ...]:
    """Withdraw the caller's objecting vote and return vote buttons. A comment leaves the vote unchanged."""
    return voting.withdraw_objection_vote(ctx, objection.poll_key) if objection.kind == ObjectionKind.OBJECTION else ()


@router.command(
    guards={"objection": permissions.require_can_maintain}, is_caller_anonymous=anonymous.is_callers_anonymous_objection
)
def maintain_objection(ctx: Context, command: MaintainObjection) -> Reply:
    """Reopen the caller's objection after a response, so that it needs another response."""
    objection = command.objection
    audit.log_event(ctx, "objection.maintained", objection, actor=objection.author_number)
    objections.set_status(ctx.tx, objection.id, ObjectionStatus.OPEN)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    _notify(ctx, objection, objection.proposer_number, objection.author_number)
    stays = Paragraph(Text("You have confirmed that you still object, so your objection remains open."))
    is_named_member = (
        not objection.is_anonymous and ctx.membership_or_none is not None and ctx.membership.role is not Role.OBSERVER
    )
    return Reply((stays, ButtonRow((cards.make_mediator_button(objection),))) if is_named_member else (stays,))


@router.command(guards={"objection": permissions.require_can_overrule}, undo=undo_objection_settlement)
def overrule_objection(ctx: Context, command: OverruleObjection) -> Reply:
    """Overrule an objection as a neutral facilitator, and notify its author of the reason."""
    objection = command.objection
    actor = ctx.membership.participant_number
    seq = audit.log_event(ctx, "objection.overruled", objection, ruling=command.text)
    objections.overrule_objection(ctx.tx, objection.id, actor, seq)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    _notify(ctx, objection, lookup.find_author_participant_number(ctx, objection), actor)
    confirmation = Text(
        "The objection has been overruled. {name} can read your ruling and reasons.",
        name=phrases.format_name_or_placeholder(objection.author_name),
    )
    undo = _make_restore_buttons(ctx, OverruleObjection, objection)
    return Reply(
        (
            Paragraph(confirmation),
            *_render_author_forecast(ctx, objection),
            *render_undoable_change(
                Text("Objection:"),
                phrases.format_text_or_erased_placeholder(objection.text),
                command.text,
                undo,
            ),
        )
    )


@router.command(guards={"objection": permissions.require_can_escalate_comment})
def escalate_comment_to_objection(ctx: Context, command: EscalateCommentToObjection) -> Reply:
    """Turn a non-voter's comment into a blocking objection in their name.

    Its author is notified, and the deadline of an open poll may be extended.
    """
    objection = command.objection
    audit.log_event(ctx, "objection.escalated", objection)
    objections.convert_comment_to_objection(ctx.tx, objection.id)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    poll = polls.find_in_any_group(ctx.tx, objection.poll_key)
    if poll is not None and poll.state == PollStatus.OPEN:
        voting.postpone_deadline_for_objection(ctx, poll)
    _notify(ctx, objection, objection.author_number, ctx.membership.participant_number)
    return Reply.from_text(
        Text(
            "The comment from {name} will now be treated as an objection.",
            name=phrases.format_name_or_placeholder(objection.author_name),
        )
    )


@router.command(
    guards={"objection": permissions.require_can_withdraw},
    undo=undo_objection_settlement,
    is_caller_anonymous=anonymous.is_callers_anonymous_objection,
)
def withdraw_objection(ctx: Context, command: WithdrawObjection) -> Reply:
    """Withdraw the caller's own objection and its objecting vote, or their support for someone else's."""
    objection = command.objection
    participant = guests.find_caller_participant_number(ctx)
    if permissions.is_author(ctx, objection):
        _settle_objection(ctx, objection, "objection.withdrawn", ObjectionStatus.WITHDRAWN)
        return Reply(
            cards.render_withdrawal_confirmation(
                objection,
                (
                    *_release_objection_vote(ctx, objection),
                    *_make_restore_buttons(ctx, WithdrawObjection, objection),
                ),
            )
        )
    assert participant is not None, "a supporter has a participant number"
    audit.log_event(ctx, "objection.support_withdrawn", objection, actor=participant)
    objections.set_support(ctx.tx, objection.id, participant, is_withdrawn=True)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    undo = undo_buttons_for(partial(SupportObjection, objection=objection), objection.group_id)
    return Reply(
        render_undoable_change(
            Text("You have withdrawn your support for this objection."),
            phrases.format_text_or_erased_placeholder(objection.text),
            buttons=undo,
        )
    )


@frozen
class Settlement:
    """What Undo needs to reinstate an objection that was resolved, withdrawn or overruled."""

    objection_key: str
    old_state: ObjectionStatus
    is_by_author: bool
    was_poll_open: bool


def _make_restore_buttons(ctx: Context, command: type[Command], objection: Objection) -> tuple[Button, ...]:
    if objection.is_anonymous and command is not OverruleObjection:
        return ()  # The stored undo data would reveal the author, who can object again instead.
    return make_undo_buttons(
        ctx,
        command,
        Settlement(
            objection_key=objection.key,
            old_state=objection.state,
            is_by_author=command is not OverruleObjection,
            was_poll_open=objection.poll_state == PollStatus.OPEN,
        ),
    )


def void_ineligible_members_objections(ctx: Context, event: MembersRemoved) -> None:
    """Withdraw the objections and support of removed members who were never entitled to join."""
    if not event.were_never_eligible:
        return
    for participant in event.participant_numbers:
        for objection in objections.list_unresolved_for_participant(ctx.tx, ctx.group.id, participant):
            if objection.author_number == participant:
                _settle_objection(
                    ctx,
                    objection,
                    "objection.voided",
                    ObjectionStatus.WITHDRAWN,
                    actor=ctx.membership.participant_number,
                )
            else:
                objections.set_support(ctx.tx, objection.id, participant, is_withdrawn=True)
                outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)


def _settle_objection(
    ctx: Context,
    objection: Objection,
    audit_kind: str,
    status: ObjectionStatus,
    *,
    actor: int = 0,
) -> None:
    """End an objection and notify its supporters, who may now want to raise their own."""
    audit.log_event(ctx, audit_kind, objection, actor=actor or objection.author_number)
    objections.set_status(ctx.tx, objection.id, status)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    # The author may need to be reminded to vote again.
    delivery_log.schedule_participant_notification_planning(
        ctx.tx, objection.group_id, [objection.author_number], ctx.now
    )
    for supporter in objections.list_supporters(ctx.tx, objection.poll_id):
        if supporter.objection_id == objection.id and not supporter.is_withdrawn:
            _notify(ctx, objection, supporter.participant_number, objection.author_number)


# Forms, and the bare command
