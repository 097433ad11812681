"""Performs the commands about objections: raise, support, answer, overrule, withdraw."""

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

# Raised


def raise_objection(ctx: CommandContext[UnitOfWork], command: Raise) -> Reply:
    """An objection is also the vote, where people can vote so. Raised again, it has another text."""
    poll, kind = command.poll, command.kind
    if poll.parts and (kind is ObjectionKind.OBJECTION or command.part):
        command = items.with_part(ctx, command)
        poll = part_named(ctx, poll, command.part)
        command = replace(command, poll=poll)
    permissions.may_raise(ctx, poll, kind)
    if kind is ObjectionKind.OBJECTION and command.shown is not Shown.NAME and poll.place is None:
        # Others would see them join, or take their place back from a substitute, in the same second.
        anonymous.must_be_possible(ctx, poll, command.shown)
    is_back = kind is ObjectionKind.OBJECTION and alternates.has_substitute(ctx.tx, poll, ctx.person.id)
    if is_back:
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
    text, cure, organisation = (
        guests.without_links(ctx, typed) for typed in (command.text, command.resolve, command.organisation)
    )
    is_vote = kind is ObjectionKind.OBJECTION and voting.can_object(poll)
    is_new = is_back or (is_vote and not voting.has_objected(poll))
    if not is_new and (kept := _repeated(ctx, earlier, text, cure, command.opinion or "", organisation)):
        return kept
    key = _store(
        ctx,
        poll,
        participant,
        kind,
        earlier,
        text,
        cure,
        opinion=command.opinion or "",
        organisation=organisation,
    )
    if is_vote:
        voting.cast_objection(ctx, poll, command.text)
    answerer = _asker(ctx, poll, participant)
    cure = command.resolve if ctx.is_typed else ""  # In a form they have just seen it in its field.
    posted = cards.posted(poll, kind, key, command.text, cure, answerer, is_no=voting.counts_as_no(poll))
    return Reply(posted, otherwise=cards.withdrawal(poll, key))


def _raise_without_name(ctx: CommandContext[UnitOfWork], command: Raise, participant: int) -> Reply:
    """It blocks like any other, and is no vote: votes have names. Raised again, it has another text."""
    poll, earlier = command.poll, anonymous.own(ctx, command.poll, participant)
    if earlier is None:
        anonymous.must_be_possible(ctx, poll, command.shown)
        anonymous.must_not_be_named(ctx, poll, participant)
    elif earlier.state == ObjectionStatus.OVERRULED:
        raise CommandError(
            Text("{name} overruled your objection.", name=phrases.name_or_erased(earlier.ruler))
        )
    if kept := _repeated(ctx, earlier, command.text, command.resolve):
        return kept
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
    """Who objects with the same words after an answer keeps their objection, and the answer stays. None for new words.
    Raises NothingChanged."""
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
    """What they have raised already. Raises CommandError where that was overruled, and after many comments."""
    own = objections.of_person(ctx.tx, poll.id, participant, kind)
    if own is not None and own.state == ObjectionStatus.OVERRULED:
        text = Text(
            "{name} overruled your objection. You can add a comment.", name=phrases.name_or_erased(own.ruler)
        )
        raise CommandError(text, buttons=(_comment(poll),))
    if kind is ObjectionKind.COMMENT:
        seat = (
            memberships.find_latest_by_number(ctx.tx, poll.group_id, participant) if own is not None else None
        )
        if seat is not None:  # Each new text stays in the record, too.
            written, *_ = ctx.tx.done(poll.group_id, seat, (REWORDED,), get_quota_start(ctx), ctx.now)
        else:
            written = objections.comments_since(ctx.tx, poll.group_id, participant, get_quota_start(ctx))
        require_quota(ctx, COMMENTS, spent=written)
        if own is None:
            comments.must_have_room(ctx, poll)
    return own


def _speaker(ctx: CommandContext[UnitOfWork], poll: Poll, kind: ObjectionKind) -> int:
    """The participant who raises it: who can vote objects, and everybody who reads the poll can comment. 0: somebody
    from outside, who has no number yet."""
    if poll.place is not None:
        return poll.place.number
    if kind is ObjectionKind.COMMENT:
        guests.must_be_welcome(ctx)
        return guests.own_number(ctx) or 0
    if ctx.membership_or_none is None:
        if (
            ctx.person.waits or ctx.group.stage is GroupStatus.FORMING
        ):  # Then they can object to this one, too.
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
    """Writes down a new one, or another text of the `earlier` one. Returns its key."""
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
    ):  # They learn nothing of our channels.
        outbox.refresh_cards(tx, "poll card", poll.key)
    else:
        outbox.post_on_cards(tx, "poll card", poll.key, ctx.now)
    if kind is ObjectionKind.OBJECTION:
        voting.put_off(ctx, poll)
    delivery_log.wake_participants(tx, poll.group_id, {poll.opener} - {participant}, ctx.now)
    return key


def _stakeholder(ctx: CommandContext[UnitOfWork], poll: Poll) -> str:
    """For which stakeholder group the caller speaks."""
    if poll.place is not None:
        return voter_rolls.stakeholder_of(ctx.tx, poll.id, poll.place.seat_id)
    return ctx.membership_or_none.stakeholder if ctx.membership_or_none else ""


def _asker(ctx: CommandContext[UnitOfWork], poll: Poll, participant: int) -> str:
    """The name of the person who asked the question, if that person can answer."""
    asker = memberships.find_by_number(ctx.tx, poll.group_id, poll.opener)
    return asker.name if asker is not None and asker.number != participant else ""


def vote_changed(ctx: CommandContext[UnitOfWork], event: VoteChanged) -> LazyText | None:
    """A vote that objects has its objection, and another vote withdraws it. Returns what the voter is told."""
    poll, participant, now = event.poll, event.participant, event.now
    own = objections.of_person(ctx.tx, poll.id, participant, ObjectionKind.OBJECTION)
    if now is None:
        if event.was is None or own is None or own.state not in UNRESOLVED:
            return None
        _settle(ctx, own, "objection.withdrawn", ObjectionStatus.WITHDRAWN)
        return Text("Your objection is withdrawn.")
    anonymous.must_not_double(ctx, poll, participant)
    if own is not None and own.state == ObjectionStatus.OVERRULED:
        return Text(
            "{name} overruled your objection, so it does not block.", name=phrases.name_or_erased(own.ruler)
        )
    if own is not None and own.state in UNRESOLVED and own.text == now:
        return None
    _store(ctx, poll, participant, ObjectionKind.OBJECTION, own, now, own.resolve if own else "")
    return cards.is_posted(now, _asker(ctx, poll, participant))


# What is done with one


def _tell(ctx: CommandContext[UnitOfWork], objection: Objection, participant: int, by: int) -> None:
    """The participant has news, unless it is their own doing."""
    delivery_log.wake_participants(ctx.tx, objection.group_id, {participant} - {by}, ctx.now)


def sign(ctx: CommandContext[UnitOfWork], command: Sign) -> Reply:
    objection = command.objection
    permissions.require_can_support(ctx, objection)
    audit.log_event(ctx, "objection.signed", objection)
    objections.support(ctx.tx, objection.id, ctx.membership.number)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    return Reply.of(Text("You support this objection."))


def answer(ctx: CommandContext[UnitOfWork], command: Answer) -> Reply:
    objection, by, resolution = command.objection, ctx.membership.number, command.resolution
    permissions.require_can_respond(ctx, objection)
    if objection.state != ObjectionStatus.OPEN and not command.others:
        require_change((objection.answer, objection.resolution), (command.text, resolution))
    if objection.was_asked_for:
        return comments.answer(ctx, command)
    facts = {"resolution": resolution.value}
    seq = audit.log_event(ctx, "objection.answered", objection, facts, answer=command.text)
    objections.answer(ctx.tx, objection.id, resolution, by, seq)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    if objection.heard_at:
        there = str(MessageRef.parse(objection.heard_at).channel)
        outbox.enqueue_message(ctx.tx, ON_LIST, f"{objection.group_id}/{objection.key}", there, ctx.now)
    _tell(ctx, objection, lookup.resolve_author(ctx, objection), by)
    return Reply(cards.answered(objection, resolution, command.text))


def accept(ctx: CommandContext[UnitOfWork], command: Accept) -> Reply:
    objection = command.objection
    permissions.may_resolve(ctx, objection)
    _settle(ctx, objection, "objection.accepted", ObjectionStatus.RESOLVED)
    _tell(ctx, objection, objection.answered_by, objection.raised_by)
    return Reply(cards.resolved(objection, (*_votes_again(ctx, objection), *_undo(ctx, Accept, objection))))


def _votes_again(ctx: CommandContext[UnitOfWork], objection: Objection) -> tuple[Button, ...]:
    """How the caller can vote now. A comment leaves their vote as it is."""
    return voting.stop_objecting(ctx, objection.poll_key) if objection.kind == ObjectionKind.OBJECTION else ()


def keep(ctx: CommandContext[UnitOfWork], command: Keep) -> Reply:
    """The answer did not resolve it, so it waits for another one."""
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
    objection, by = command.objection, ctx.membership.number
    permissions.require_can_overrule(ctx, objection)
    seq = audit.log_event(ctx, "objection.ruled", objection, ruling=command.text)
    objections.overrule(ctx.tx, objection.id, by, seq)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    _tell(ctx, objection, lookup.resolve_author(ctx, objection), by)
    told = Text("Overruled. {name} is told, with your reason.", name=phrases.name_or_erased(objection.name))
    back = _undo(ctx, Rule, objection)
    return Reply(
        (
            Paragraph(told),
            *render_ended(Text("Objection:"), phrases.text_or_erased(objection.text), command.text, back),
        )
    )


def treat(ctx: CommandContext[UnitOfWork], command: Treat) -> Reply:
    """A comment of somebody who cannot vote blocks from now on, as an objection of theirs."""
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
    """One's own, or one's support."""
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
    back = make_inverse_buttons(Sign.path, *cards.button(objection, Text("Undo"), Sign.path).values)
    return Reply(
        render_ended(
            Text("You no longer support this objection."),
            phrases.text_or_erased(objection.text),
            buttons=back,
        )
    )


def _undo(
    ctx: CommandContext[UnitOfWork], command: type[Command], objection: Objection
) -> tuple[Button, ...]:
    if objection.nameless and command is not Rule:
        return ()  # What is kept for it would tell whose it is. They can object again.
    return make_undo_buttons(
        ctx,
        command,
        objection=objection.key,
        state=objection.state,
        by_author=command is not Rule,
        poll_state=objection.poll_state,
    )


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: the objection stands as before, and is its author's vote again. Late, it moves the close."""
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
        permissions.may_object(ctx, poll)  # The close has counted without it.
    permissions.must_be_live(ctx, objection.model_copy(update={"state": ObjectionStatus(before["state"])}))
    if before["by_author"] and is_objection and poll.state == "open":
        if alternates.has_substitute(tx, poll, ctx.person.id):
            poll = voting.return_own_place(ctx, poll)
        anonymous.must_not_double(ctx, poll, _speaker(ctx, poll, ObjectionKind.OBJECTION))
        if voting.can_object(poll):
            voting.cast_objection(ctx, poll, objection.text)
    if not before["by_author"] and voting.can_object(poll):
        place = polls.find_voter(tx, poll.id, objection.raised_by)
        if place is not None and place.choice not in (None, "", "object"):
            raise undo_conflict_error()  # Its author has given it up.
    by = objection.raised_by if before["by_author"] else ctx.membership.number
    seq = audit.log_event(ctx, "objection.restored", objection, by=by)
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
    """What people objected or supported who never belonged here does not count."""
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
    """The person who raised it does not object any more, or somebody else ended it. Its supporters are told: they may
    want to object now."""
    audit.log_event(ctx, entry, objection, by=by or objection.raised_by)
    objections.move(ctx.tx, objection.id, state)
    outbox.refresh_cards(ctx.tx, "poll card", objection.poll_key)
    # Their vote may be missing again.
    delivery_log.wake_participants(ctx.tx, objection.group_id, [objection.raised_by], ctx.now)
    for each in objections.supporters(ctx.tx, objection.poll_id):
        if each.objection_id == objection.id and not each.gone:
            _tell(ctx, objection, each.participant, objection.raised_by)


# Windows, and the command typed alone


def objection_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    """Names the poll, and is filled in with what this person has raised. Raises CommandError."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return window
    kind = known.get("kind", ObjectionKind.OBJECTION)
    permissions.may_raise(ctx, poll, kind)
    earlier = _earlier(ctx, poll, _speaker(ctx, poll, kind), kind)  # They are refused before they write.
    if kind is ObjectionKind.COMMENT:
        filled = window.filled({"text": earlier.text}) if earlier else window
        return comments.window(ctx, poll, filled, earlier)
    title = Text("Object to one part") if poll.parts else Text("Object to {poll}", poll=poll.short)
    ways = anonymous.ways(ctx, poll) if earlier is None else ()
    asked = {"part": poll.parts > 0, "shown": bool(ways)}
    fields = [field for field in window.fields if asked.get(field.name, True)]
    fields = [replace(field, choices=ways) if field.name == "shown" else field for field in fields]
    fields = [which_part(ctx, poll, field) if field.name == "part" else field for field in fields]
    if poll.parts or poll.part:
        label, hint = Text("What should it say?"), Text("The whole new text of the part.")
        fields = [
            replace(field, label=label, hint=hint) if field.name == "resolve" else field for field in fields
        ]
    window = replace(window, fields=tuple(fields))
    values = {"text": earlier.text, "resolve": earlier.resolve} if earlier else {}
    window = replace(window.filled(values), title=title)
    if ctx.group.public_from is None and not ways:
        return window
    if ctx.group.public_from is None:
        hint = Text("Your reason is shown at once.")
    elif ways:
        hint = Text("Your reason is shown at once, also on the web.")
    else:
        hint = Text("Your name and reason are shown at once, also on the web.")
    return window.map_fields(lambda field: replace(field, hint=hint) if field.name == "text" else field)


def answer_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], window: Form) -> Form:
    objection: Objection | None = known.get("objection")
    if objection is not None and objection.was_asked_for:
        return comments.answer_window(ctx, objection, window)
    window = replace(window, fields=tuple(field for field in window.fields if field.name != "others"))
    if objection is None:
        return window
    return replace(window, title=Text("Answer {name}", name=phrases.name_or_erased(objection.name)))


def open_proposals(ctx: CommandContext[UnitOfWork]) -> Reply | None:
    """`/object` shows a menu of open proposals."""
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
