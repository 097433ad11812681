"""Handlers that raise, support, respond to, resolve, overrule and withdraw objections."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.addresses import MessageRef
from bot.blocks import Button, ButtonRow, Paragraph, make_button
from bot.errors import CommandError, permission_denied, require_change
from bot.framework.buttons import make_command_menu, make_inverse_buttons
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.events import MembersRemoved
from bot.framework.permissions import membership_required_error
from bot.framework.quotas import DailyQuota, get_quota_start, require_quota
from bot.framework.undo import make_undo_buttons, render_ended, undo_conflict_error
from bot.i18n import LazyText, Plural, Text, verbatim
from bot.models.interactions import Form, Reply
from bot.models.members import GroupStatus, Role
from bot.rendering import phrases
from commands.governance.objections import lookup, permissions
from commands.governance.objections.commands import (
    UNRESOLVED,
    Accept,
    Answer,
    Keep,
    ObjectionKind,
    Raise,
    Rule,
    Shown,
    Sign,
    Treat,
    Withdraw,
)
from commands.governance.objections.handlers import amendments, anonymous, comments, items
from commands.governance.objections.handlers.items import part_named, which_part
from commands.governance.objections.notifications import ON_LIST
from commands.governance.objections.views import cards
from commands.polls.api import voting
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
from storage.session import UnitOfWork

REWORDED = "objection.reworded"
COMMENTS = DailyQuota(
    member=10,
    new=3,
    facilitator=50,
    text=lambda n: Plural(
        "You posted {n} comment today. You can post more tomorrow.",
        "You posted {n} comments today. You can post more tomorrow.",
        n=n,
    ),
)

# Raising


def raise_objection(ctx: CommandContext[UnitOfWork], command: Raise) -> Reply:
    """Raise an objection or a comment, or reword the caller's existing one.

    An objection is also cast as the caller's vote if the poll's method has such a vote.
    """
    poll, kind = command.poll, command.kind
    if poll.parts and (kind is ObjectionKind.OBJECTION or command.part):
        command = items.with_part(ctx, command)
        poll = part_named(ctx, poll, command.part)
        command = replace(command, poll=poll)
    permissions.may_raise(ctx, poll, kind)
    if kind is ObjectionKind.OBJECTION and command.shown is not Shown.NAME and poll.place is None:
        # Joining, or reclaiming the vote from an alternate, in the same second would reveal the author.
        anonymous.must_be_possible(ctx, poll, command.shown)
    reclaims_vote = kind is ObjectionKind.OBJECTION and alternates.has_substitute(ctx.tx, poll, ctx.person.id)
    if reclaims_vote:
        poll = voting.return_own_place(ctx, poll)
    participant = _speaker(ctx, poll, kind)
    if kind is ObjectionKind.OBJECTION and poll.part and command.resolve:
        amendments.must_be_new(ctx, poll, command.resolve, participant)
    if kind is ObjectionKind.OBJECTION and (
        command.shown is not Shown.NAME or anonymous.own(ctx, poll, participant)
    ):
        return _raise_without_name(ctx, command, participant)
    earlier = _earlier(ctx, poll, participant, kind)
    if ctx.membership_or_none is None and kind is ObjectionKind.COMMENT:
        participant = guests.take_part(ctx)
    text, remedy, organization = (
        guests.without_links(ctx, raw) for raw in (command.text, command.resolve, command.organisation)
    )
    is_vote = kind is ObjectionKind.OBJECTION and voting.can_object(poll)
    is_new = reclaims_vote or (is_vote and not voting.has_objected(poll))
    if not is_new and (reply := _repeated(ctx, earlier, text, remedy, command.opinion or "", organization)):
        return reply
    key = _store(
        ctx,
        poll,
        participant,
        kind,
        earlier,
        text,
        remedy,
        opinion=command.opinion or "",
        organisation=organization,
    )
    if is_vote:
        voting.cast_objection(ctx, poll, command.text)
    responder = _asker(ctx, poll, participant)
    # Someone who used the form has just seen the remedy there.
    remedy = command.resolve if ctx.is_typed else ""
    posted = cards.posted(poll, kind, key, command.text, remedy, responder, is_no=voting.counts_as_no(poll))
    return Reply(posted, otherwise=cards.withdrawal(poll, key))


def _raise_without_name(ctx: CommandContext[UnitOfWork], command: Raise, participant: int) -> Reply:
    """Raise or reword an anonymous objection. It blocks, but is not a vote, because votes carry names."""
    poll, earlier = command.poll, anonymous.own(ctx, command.poll, participant)
    if earlier is None:
        anonymous.must_be_possible(ctx, poll, command.shown)
        anonymous.must_not_be_named(ctx, poll, participant)
    elif earlier.state == ObjectionStatus.OVERRULED:
        raise CommandError(
            Text("{name} overruled your objection.", name=phrases.name_or_erased(earlier.ruler))
        )
    if reply := _repeated(ctx, earlier, command.text, command.resolve):
        return reply
    number = earlier.raised_by if earlier else anonymous.add(ctx, poll, command.shown)
    key = _store(
        ctx, poll, number, ObjectionKind.OBJECTION, earlier, command.text, command.resolve, has_name=False
    )
    if earlier is None:
        anonymous.keep_author(ctx, key, participant)
    return Reply(cards.posted_without_name(poll, key, command.text))


def _repeated(
    ctx: CommandContext[UnitOfWork],
    own: Objection | None,
    text: str,
    resolve: str,
    opinion: str = "",
    organisation: str = "",
) -> Reply | None:
    """Maintain an answered objection that is raised again unchanged, so that its response is kept.

    Returns:
        The reply to maintaining it, or None if the content is new.

    Raises:
        CommandError: The content is unchanged and there is nothing to maintain.
    """
    if own is None or own.state not in UNRESOLVED:
        return None
    old, new = (own.text, own.resolve, own.opinion, own.organisation), (text, resolve, opinion, organisation)
    if old == new and own.state == ObjectionStatus.ANSWERED and own.kind == ObjectionKind.OBJECTION:
        return keep(ctx, Keep(objection=own))
    require_change(old, new)
    return None


def _earlier(
    ctx: CommandContext[UnitOfWork], poll: Poll, participant: int, kind: ObjectionKind
) -> Objection | None:
    """Return the participant's existing objection or comment on a poll, or None.

    Raises:
        CommandError: Their objection was overruled, or a comment quota is exhausted.
    """
    earlier = objections.of_person(ctx.tx, poll.id, participant, kind)
    if earlier is not None and earlier.state == ObjectionStatus.OVERRULED:
        text = Text(
            "{name} overruled your objection. You can add a comment.",
            name=phrases.name_or_erased(earlier.ruler),
        )
        raise CommandError(text, buttons=(_comment(poll),))
    if kind is ObjectionKind.COMMENT:
        membership = (
            memberships.find_latest_by_number(ctx.tx, poll.group_id, participant)
            if earlier is not None
            else None
        )
        # Rewording counts towards the quota, because every version stays in the audit log.
        if membership is not None:
            written, *_ = ctx.tx.done(poll.group_id, membership, (REWORDED,), get_quota_start(ctx), ctx.now)
        else:
            written = objections.comments_since(ctx.tx, poll.group_id, participant, get_quota_start(ctx))
        require_quota(ctx, COMMENTS, spent=written)
        if earlier is None:
            comments.must_have_room(ctx, poll)
    return earlier


def _speaker(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ObjectionKind) -> int:
    """Return the participant number to raise it under, or 0 for a visitor who has none yet.

    Raises:
        CommandError: The caller is not eligible. Voters can object, and any reader can comment.
    """
    if poll.place is not None:
        return poll.place.number
    if kind is ObjectionKind.COMMENT:
        guests.must_be_welcome(ctx)
        return guests.own_number(ctx) or 0
    if ctx.membership_or_none is None:
        if (
            ctx.person.waits or ctx.group.stage is GroupStatus.FORMING
        ):  # Once admitted, they will be able to object to this poll too.
            raise membership_required_error(ctx, Raise)
        join = make_button(Text("Join"), "member join", poll.group_id)
        raise permission_denied(Text("Only members can object. You can add a comment."), _comment(poll), join)
    if not alternates.has_substitute(ctx.tx, poll, ctx.person.id):
        raise permission_denied(
            Text("You cannot vote on this poll, but you can add a comment."), _comment(poll)
        )
    return ctx.membership.number


def _comment(poll: Poll) -> Button:
    return voting.poll_button(
        poll, Text("Add a comment"), "objection raise", kind=ObjectionKind.COMMENT.value
    )


def _store(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    participant: int,
    kind: ObjectionKind,
    earlier: Objection | None,
    text: str,
    resolve: str,
    *,
    has_name: bool = True,
    opinion: str = "",
    organisation: str = "",
) -> str:
    """Store a new objection or comment, or a new text for `earlier`, and return its key."""
    tx, key = ctx.tx, earlier.key if earlier else ctx.generate_key()
    number = earlier.number if earlier else short_ids.next_number(tx, poll.group_id, "objection")
    seq = audit.log_event(
        ctx,
        REWORDED if earlier else "objection.raised",
        audit.NewEntity(poll.group_id, f"O-{number}"),
        {"poll": poll.short, "kind": kind.value},
        by=participant,
        text=text,
        resolve=resolve,
        organisation=organisation,
    )
    if earlier is not None:
        objections.reword(tx, earlier.id, seq, opinion)
    else:
        row = ObjectionRow(
            key=key,
            group_id=poll.group_id,
            poll_id=poll.id,
            number=number,
            kind=kind,
            raised_by=participant,
            raised_at=ctx.now,
            text_seq=seq,
            stakeholder=_stakeholder(ctx, poll) if has_name else "",
            nameless=not has_name,
            opinion=opinion,
            was_asked_for=poll.method == polls.COMMENTS,
        )
        tx.add(row)
    if (
        ctx.membership_or_none is None and not ctx.tx.capabilities.get(ctx.account).has_channels
    ):  # A visitor must learn nothing about the group's channels.
        outbox.refresh_cards(tx, "poll card", poll.key)
    else:
        outbox.post_on_cards(tx, "poll card", poll.key, ctx.now)
    if kind is ObjectionKind.OBJECTION:
        voting.put_off(ctx, poll)
    delivery_log.wake_participants(tx, poll.group_id, {poll.opener} - {participant}, ctx.now)
    return key


def _stakeholder(ctx: CommandContext[UnitOfWork], poll: Poll) -> str:
    """Return the stakeholder group that the caller represents in a poll, or ""."""
    if poll.place is not None:
        return voter_rolls.stakeholder_of(ctx.tx, poll.id, poll.place.seat_id)
    return ctx.membership_or_none.stakeholder if ctx.membership_or_none else ""


def _asker(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> str:
    """Return the proposer's name, or "" if the proposer has left or is the objector."""
    proposer = memberships.find_by_number(ctx.tx, poll.group_id, poll.opener)
    return proposer.name if proposer is not None and proposer.number != participant else ""


def vote_changed(ctx: CommandContext[UnitOfWork], event: VoteChanged) -> LazyText | None:
    """Raise, reword or withdraw a voter's objection to match their changed vote.

    Returns:
        A notice for the voter, or None if there is nothing to tell them.
    """
    poll, participant, reason = event.poll, event.participant, event.now
    objection = objections.of_person(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if reason is None:
        if event.was is None or objection is None or objection.state not in UNRESOLVED:
            return None
        _settle(ctx, objection, "objection.withdrawn", ObjectionStatus.WITHDRAWN)
        return Text("Your objection is withdrawn.")
    anonymous.must_not_double(ctx, poll, participant)
    if objection is not None and objection.state == ObjectionStatus.OVERRULED:
        return Text(
            "{name} overruled your objection, so it does not block.",
            name=phrases.name_or_erased(objection.ruler),
        )
    if objection is not None and objection.state in UNRESOLVED and objection.text == reason:
        return None
    _store(
        ctx,
        poll,
        participant,
        ObjectionKind.OBJECTION,
        objection,
        reason,
        objection.resolve if objection else "",
    )
    return cards.is_posted(reason, _asker(ctx, poll, participant))


# Acting on an objection


def _tell(ctx: CommandContext[UnitOfWork], objection: Objection, participant: int, by: int) -> None:
    """Notify a participant, unless they are the actor."""
    delivery_log.wake_participants(ctx.tx, objection.group_id, {participant} - {by}, ctx.now)


def sign(ctx: CommandContext[UnitOfWork], command: Sign) -> Reply:
    """Add the caller as a supporter of someone else's objection."""
    objection = command.objection
    permissions.require_can_support(ctx, objection)
    audit.log_event(ctx, "objection.signed", objection)
    objections.support(ctx.tx, objection.id, ctx.membership.number)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    return Reply.of(Text("You support this objection."))


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    """Record a response to an objection or comment, and notify its author.

    The response to a comment from a mailing list is also sent to that list.
    """
    objection, actor, resolution = command.objection, ctx.membership.number, command.resolution
    permissions.require_can_respond(ctx, objection)
    if objection.state != ObjectionStatus.OPEN and not command.others:
        require_change((objection.answer, objection.resolution), (command.text, resolution))
    if objection.was_asked_for:
        return comments.answer(ctx, command)
    facts = {"resolution": resolution.value}
    seq = audit.log_event(ctx, "objection.answered", objection, facts, answer=command.text)
    objections.answer(ctx.tx, objection.id, resolution, actor, seq)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    if objection.heard_at:
        list_address = str(MessageRef.parse(objection.heard_at).channel)
        outbox.enqueue_message(
            ctx.tx, ON_LIST, f"{objection.group_id}/{objection.key}", list_address, ctx.now
        )
    _tell(ctx, objection, lookup.resolve_author(ctx, objection), actor)
    return Reply(cards.answered(objection, resolution, command.text))


def accept(ctx: CommandContext[UnitOfWork], command: Accept) -> Reply:
    """Mark the caller's objection as resolved, and invite them to vote again."""
    objection = command.objection
    permissions.may_resolve(ctx, objection)
    _settle(ctx, objection, "objection.accepted", ObjectionStatus.RESOLVED)
    _tell(ctx, objection, objection.answered_by, objection.raised_by)
    return Reply(cards.resolved(objection, (*_votes_again(ctx, objection), *_undo(ctx, Accept, objection))))


def _votes_again(ctx: CommandContext[UnitOfWork], objection: Objection) -> tuple[Button, ...]:
    """Withdraw the caller's objecting vote and return vote buttons. A comment leaves the vote unchanged."""
    return voting.stop_objecting(ctx, objection.poll_key) if objection.kind == ObjectionKind.OBJECTION else ()


def keep(ctx: CommandContext[UnitOfWork], command: Keep) -> Reply:
    """Reopen the caller's objection after a response, so that it needs another response."""
    objection = command.objection
    permissions.require_can_maintain(ctx, objection)
    audit.log_event(ctx, "objection.kept", objection, by=objection.raised_by)
    objections.move(ctx.tx, objection.id, ObjectionStatus.OPEN)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    _tell(ctx, objection, objection.asked_by, objection.raised_by)
    stays = Paragraph(Text("Your objection stays open."))
    is_named_member = (
        not objection.nameless
        and ctx.membership_or_none is not None
        and ctx.membership.role is not Role.OBSERVER
    )
    return Reply((stays, ButtonRow((cards.mediator(objection),))) if is_named_member else (stays,))


def rule(ctx: CommandContext[UnitOfWork], command: Rule) -> Reply:
    """Overrule an objection as a neutral facilitator, and notify its author of the reason."""
    objection, actor = command.objection, ctx.membership.number
    permissions.require_can_overrule(ctx, objection)
    seq = audit.log_event(ctx, "objection.ruled", objection, ruling=command.text)
    objections.overrule(ctx.tx, objection.id, actor, seq)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    _tell(ctx, objection, lookup.resolve_author(ctx, objection), actor)
    confirmation = Text(
        "Overruled. {name} is told, with your reason.", name=phrases.name_or_erased(objection.name)
    )
    undo = _undo(ctx, Rule, objection)
    return Reply(
        (
            Paragraph(confirmation),
            *render_ended(Text("Objection:"), phrases.text_or_erased(objection.text), command.text, undo),
        )
    )


def treat(ctx: CommandContext[UnitOfWork], command: Treat) -> Reply:
    """Turn a non-voter's comment into a blocking objection in their name."""
    objection = command.objection
    permissions.require_can_convert(ctx, objection)
    audit.log_event(ctx, "objection.treated", objection)
    objections.treat_as_objection(ctx.tx, objection.id)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    poll = polls.find_in_any_group(ctx.tx, objection.poll_key)
    if poll is not None and poll.state == "open":
        voting.put_off(ctx, poll)
    _tell(ctx, objection, objection.raised_by, ctx.membership.number)
    return Reply.of(Text("This is an objection of {name} now.", name=phrases.name_or_erased(objection.name)))


def withdraw(ctx: CommandContext[UnitOfWork], command: Withdraw) -> Reply:
    """Withdraw the caller's own objection, or their support for someone else's."""
    objection, participant = command.objection, guests.own_number(ctx)
    permissions.require_can_withdraw(ctx, objection)
    if permissions.is_own(ctx, objection):
        _settle(ctx, objection, "objection.withdrawn", ObjectionStatus.WITHDRAWN)
        return Reply(
            cards.withdrawn(objection, (*_votes_again(ctx, objection), *_undo(ctx, Withdraw, objection)))
        )
    assert participant is not None, "who supports it has a number"
    audit.log_event(ctx, "objection.unsigned", objection, by=participant)
    objections.support(ctx.tx, objection.id, participant, gone=True)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    undo = make_inverse_buttons(Sign.path, *cards.button(objection, Text("Undo"), Sign.path).values)
    return Reply(
        render_ended(
            Text("You no longer support this objection."),
            phrases.text_or_erased(objection.text),
            buttons=undo,
        )
    )


def _undo(
    ctx: CommandContext[UnitOfWork], command: type[Command], objection: Objection
) -> tuple[Button, ...]:
    if objection.nameless and command is not Rule:
        return ()  # The stored undo data would reveal the author, who can object again instead.
    return make_undo_buttons(
        ctx,
        command,
        objection=objection.key,
        state=objection.state,
        by_author=command is not Rule,
        poll_state=objection.poll_state,
    )


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Undo the resolution, withdrawal or overruling of an objection.

    If its author restores it, it becomes their vote again. Restoring it shortly before the poll closes
    extends the deadline.
    """
    tx, objection = ctx.tx, objections.by_key(ctx.tx, ctx.group.id, before["objection"])
    ended_as = (
        (ObjectionStatus.RESOLVED, ObjectionStatus.WITHDRAWN)
        if before["by_author"]
        else (ObjectionStatus.OVERRULED,)
    )
    if objection is None or objection.state not in ended_as:
        raise undo_conflict_error()
    poll = polls.find_in_any_group(tx, objection.poll_key, ctx.person.id)
    assert poll is not None, "a poll is never deleted"
    is_objection = objection.kind == ObjectionKind.OBJECTION
    if is_objection and before["poll_state"] == "open":
        permissions.may_object(ctx, poll)  # A poll that has closed since was counted without the objection.
    permissions.must_be_live(ctx, objection.model_copy(update={"state": ObjectionStatus(before["state"])}))
    if before["by_author"] and is_objection and poll.state == "open":
        if alternates.has_substitute(tx, poll, ctx.person.id):
            poll = voting.return_own_place(ctx, poll)
        anonymous.must_not_double(ctx, poll, _speaker(ctx, poll, ObjectionKind.OBJECTION))
        if voting.can_object(poll):
            voting.cast_objection(ctx, poll, objection.text)
    if not before["by_author"] and voting.can_object(poll):
        voter = polls.find_voter(tx, poll.id, objection.raised_by)
        if voter is not None and voter.choice not in (None, "", "object"):
            raise undo_conflict_error()  # The author has since cast a different vote.
    actor = objection.raised_by if before["by_author"] else ctx.membership.number
    seq = audit.log_event(ctx, "objection.restored", objection, by=actor)
    objections.restore(tx, objection.id, ObjectionStatus(before["state"]))
    if is_objection and poll.state == "open":
        voting.put_off(ctx, poll)
    outbox.refresh_cards(tx, "poll card", objection.poll_key)
    if not before["by_author"] and not objection.nameless:
        change_notices.add_change_notice(
            ctx,
            seq,
            objection.text,
            notifications.list_person_ids(tx, objection.group_id, [objection.raised_by]),
        )
    return Reply.of(Text("It stands again: {text}", text=phrases.text_or_erased(objection.text)))


def members_removed(ctx: CommandContext[UnitOfWork], event: MembersRemoved) -> None:
    """Withdraw the objections and support of removed members who were never entitled to join."""
    for participant in event.participants if event.never else ():
        for objection in objections.live_with(ctx.tx, ctx.group.id, participant):
            if objection.raised_by == participant:
                _settle(
                    ctx, objection, "objection.voided", ObjectionStatus.WITHDRAWN, by=ctx.membership.number
                )
            else:
                objections.support(ctx.tx, objection.id, participant, gone=True)
                outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)


def _settle(
    ctx: CommandContext[UnitOfWork], objection: Objection, entry: str, state: ObjectionStatus, *, by: int = 0
) -> None:
    """End an objection and notify its supporters, who may now want to raise their own."""
    audit.log_event(ctx, entry, objection, by=by or objection.raised_by)
    objections.move(ctx.tx, objection.id, state)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    # The author may need to be reminded to vote again.
    delivery_log.wake_participants(ctx.tx, objection.group_id, [objection.raised_by], ctx.now)
    for supporter in objections.supporters(ctx.tx, objection.poll_id):
        if supporter.objection_id == objection.id and not supporter.gone:
            _tell(ctx, objection, supporter.participant, objection.raised_by)


# Forms, and the bare command


def objection_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Adapt the objection form to the poll, and prefill it with the caller's earlier text.

    Raises:
        CommandError: The caller cannot object to, or comment on, this poll.
    """
    poll: Poll | None = known.get("poll")
    if poll is None:
        return window
    kind = known.get("kind", ObjectionKind.OBJECTION)
    permissions.may_raise(ctx, poll, kind)
    # Checking now spares the caller from writing a text that would be rejected.
    earlier = _earlier(ctx, poll, _speaker(ctx, poll, kind), kind)
    if kind is ObjectionKind.COMMENT:
        filled = window.filled({"text": earlier.text}) if earlier else window
        return comments.window(ctx, poll, filled, earlier)
    title = Text("Object to one part") if poll.parts else Text("Object to {poll}", poll=poll.short)
    attributions = anonymous.ways(ctx, poll) if earlier is None else ()
    is_shown = {"part": poll.parts > 0, "shown": bool(attributions)}
    fields = [field for field in window.fields if is_shown.get(field.name, True)]
    fields = [replace(field, choices=attributions) if field.name == "shown" else field for field in fields]
    fields = [which_part(ctx, poll, field) if field.name == "part" else field for field in fields]
    if poll.parts or poll.part:
        label, hint = Text("What should it say?"), Text("The whole new text of the part.")
        fields = [
            replace(field, label=label, hint=hint) if field.name == "resolve" else field for field in fields
        ]
    window = replace(window, fields=tuple(fields))
    values = {"text": earlier.text, "resolve": earlier.resolve} if earlier else {}
    window = replace(window.filled(values), title=title)
    if ctx.group.public_from is None and not attributions:
        return window
    if ctx.group.public_from is None:
        hint = Text("Your reason is shown at once.")
    elif attributions:
        hint = Text("Your reason is shown at once, also on the web.")
    else:
        hint = Text("Your name and reason are shown at once, also on the web.")
    return window.map_fields(lambda field: replace(field, hint=hint) if field.name == "text" else field)


def answer_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Adapt the response form to an objection. Only public comments can be answered in bulk."""
    objection: Objection | None = known.get("objection")
    if objection is not None and objection.was_asked_for:
        return comments.answer_window(ctx, objection, window)
    window = replace(window, fields=tuple(field for field in window.fields if field.name != "others"))
    if objection is None:
        return window
    return replace(window, title=Text("Answer {name}", name=phrases.name_or_erased(objection.name)))


def open_proposals(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """Reply to a bare `/object` with a menu of the caller's open polls, or None for an unknown caller."""
    if ctx.person.id is None:
        return None
    on_roll, _ = polls.open_for(ctx.tx, ctx.person.id)
    proposals = [poll for poll in on_roll if ctx.now < poll.closes_at]
    if not proposals:
        return Reply.of(Text("No proposal is open."))
    buttons = [voting.poll_button(poll, verbatim(poll.question), "objection raise") for poll in proposals]
    return Reply(
        (Paragraph(Text("What do you object to?")), make_command_menu(Text("Choose a proposal"), buttons))
    )
