"""TODO."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.errors import FormRequired, invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.framework.quotas import DailyQuota, get_quota_start, require_quota
from bot.framework.undo import make_undo_buttons, render_ended
from bot.i18n import Text, verbatim
from bot.models.interactions import Form, Reply
from bot.rendering.phrases import with_badge
from commands.polls.handlers.voting import text_version
from commands.polls.models import CARD
from commands.polls.open_letters.commands import ConfirmSignature, For, Sign, Strike
from commands.polls.open_letters.permissions import may_sign, may_strike
from commands.polls.open_letters.rules import own_domain
from commands.polls.public_comment import guests
from commands.polls.views import open_letter as views
from commands.polls.views.confirmations import with_question
from storage import audit
from storage.account import change_notices, notifications
from storage.db.normalize import normalize_name
from storage.engine import outbox
from storage.members import memberships
from storage.polls import polls, signatures
from storage.polls.polls import Poll
from storage.polls.signatures import SignatureRow
from storage.session import UnitOfWork

SIGNED = DailyQuota(
    member=20,
    new=10,
    facilitator=100,
    text=lambda n: Text("You signed {n} times today. You can sign more tomorrow.", n=n),
)
"""Also who changes their signature again and again: each time stays in the record."""


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    poll: Poll | None = known.get("poll")
    if poll is None:
        return form
    may_sign(ctx, poll)
    _must_be_current(ctx, poll, known.get("read", ""))
    fields = tuple(
        replace(field, required=field.name == "whom") for field in form.fields if field.name != "poll"
    )
    given = tuple((field.name, field.value) for field in form.fields if field.name == "poll")
    letter = Text("{letter}", letter=poll.question)
    return text_version.pinned(replace(form, question=letter, fields=fields, kept=(*form.kept, *given)), poll)


def _must_be_current(ctx: CommandContext[UnitOfWork], poll: Poll, digest: str) -> None:
    if not text_version.is_current(ctx, poll, digest):
        raise views.has_changed(poll)


def sign(ctx: CommandContext[UnitOfWork], command: Sign) -> Reply:
    """Everybody once. Signing again changes for whom."""
    tx, poll = ctx.tx, command.poll
    may_sign(ctx, poll)
    guests.must_be_welcome(ctx)
    number = guests.own_number(ctx)
    command = _as_meant(command)
    earlier = signatures.of_participant(tx, poll.id, number or 0)
    before = earlier.model_dump() if earlier else None  # Signing again changes the row.
    if command.whom is For.NOBODY:
        if number is None or before is None:
            return Reply.of(Text("You have not signed this letter, so you need not take it back."))
        signatures.take_back(tx, poll.id, number)
        audit.log_event(ctx, "poll.unsigned", poll, by=number)
        outbox.refresh_cards(tx, CARD, poll.key)
        return Reply(
            views.unsigned(
                before["organisation"], make_undo_buttons(ctx, Sign, poll=poll.key, signatures=[before])
            )
        )
    _must_be_current(ctx, poll, command.read)
    seat = memberships.find_latest_by_number(tx, poll.group_id, number) if number else None
    signed, *_ = (
        tx.done(poll.group_id, seat, ("poll.signed",), get_quota_start(ctx), ctx.now) if seat else (0,)
    )
    require_quota(ctx, SIGNED, spent=signed)
    organisation = guests.without_links(ctx, command.organisation)
    named = " ".join(organisation.split()) if command.whom is For.ORGANISATION else ""
    if command.whom is For.ORGANISATION and not named and earlier:  # They sign again.
        named = earlier.organisation
    if command.whom is For.ORGANISATION and not named:
        raise invalid_argument("organisation", Text("Please write the name of your organisation."))
    number = guests.take_part(ctx)
    address = ctx.request.known.mail or (ctx.web.address_of(tx, ctx.account) if ctx.web else "")
    domain = own_domain(normalize_name(named), address)
    digest = poll.digests.of_voter(text_version.languages(ctx))
    if before is not None:  # An address of the organisation may confirm it.
        was = before["organisation"], before["digest"], before["domain"]
        require_change(was, (named, digest, domain or before["domain"]))
    signatures.sign(
        tx, poll.group_id, poll.id, number, (named, normalize_name(named)), digest, ctx.now, domain
    )
    audit.log_event(ctx, "poll.signed", poll, {"digest": poll.digest}, by=number, organisation=named)
    outbox.refresh_cards(tx, CARD, poll.key)
    blocks = views.signed(
        poll, named, is_confirmed=signatures.is_confirmed(tx, poll.id, normalize_name(named))
    )
    blocks = blocks if command.read == poll.digest else with_question(poll, blocks)
    if before is None or before["folded"] == normalize_name(named):
        return Reply(blocks)
    undo = make_undo_buttons(ctx, Sign, poll=poll.key, signatures=[before])
    return Reply((*blocks, *views.replaced(before["organisation"], undo)))


def _as_meant(command: Sign) -> Sign:
    """A name alone is that of an organisation. Raises FormRequired where nothing says for whom."""
    if not command.organisation and command.whom is None:
        raise FormRequired(Sign.path)
    return replace(command, whom=command.whom or For.ORGANISATION)


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo**: the signatures are as they were, also what was confirmed. Who has left or was erased stays out."""
    tx, poll = ctx.tx, polls.find_in_any_group(ctx.tx, before["poll"])
    assert poll is not None, "a poll is never deleted"
    if "seq" in before:
        change_notices.retract_change_notice(tx, poll.group_id, before["seq"], ctx.now)
    else:
        may_sign(ctx, poll)
    for each in before["signatures"]:
        has_signed_again = "seq" in before and signatures.of_participant(tx, poll.id, each["participant"])
        if not has_signed_again and notifications.person_of(tx, poll.group_id, each["participant"]):
            tx.merge(SignatureRow.model_validate(each))
    facts = {
        "participants": [each["participant"] for each in before["signatures"]],
        "struck": before.get("seq", 0),
    }
    audit.log_event(ctx, "poll.signature-restored", poll, facts)
    outbox.refresh_cards(tx, CARD, poll.key)
    return Reply.of(Text("The signature is on the letter again."))


def strike(ctx: CommandContext[UnitOfWork], command: Strike) -> Reply:
    """A facilitator removes spam. The record keeps whose it was, and why."""
    tx, poll = ctx.tx, command.poll
    may_strike(ctx, poll)
    signed = signatures.signed_as(tx, poll.id, normalize_name(" ".join(command.name.split())))
    if not signed:
        raise invalid_argument("name", Text("“{name}” has not signed this letter.", name=command.name))
    before = [tx.get_one(SignatureRow, (poll.id, number)).model_dump() for number in signed]
    for number in signed:
        signatures.take_back(tx, poll.id, number)
    seq = audit.log_event(ctx, "poll.struck", poll, {"participants": [*signed]}, reason=command.reason)
    outbox.refresh_cards(tx, CARD, poll.key)
    change_notices.add_change_notice(
        ctx, seq, poll.question, notifications.list_person_ids(tx, poll.group_id, signed)
    )
    undo = make_undo_buttons(ctx, Strike, poll=poll.key, seq=seq, signatures=before)
    return Reply(render_ended(Text("Signature removed:"), verbatim(command.name), command.reason, undo))


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmSignature) -> Reply:
    """A facilitator knows that the organisation does sign, and says so with their name."""
    tx, poll, name = ctx.tx, command.poll, command.organisation
    may_strike(ctx, poll)
    signed = signatures.list_for_organisation(tx, poll.id, normalize_name(name))
    if not signed:
        raise invalid_argument("organisation", Text("“{name}” has not signed this letter.", name=name))
    require_change({bool(each.confirmed_by) for each in signed}, {not ctx.is_undo})
    for each in signed:
        each.confirmed_by = 0 if ctx.is_undo else ctx.membership.number
    audit.log_event(ctx, "poll.unconfirmed" if ctx.is_undo else "poll.confirmed", poll, organisation=name)
    outbox.refresh_cards(tx, CARD, poll.key)
    return (
        Reply.of(with_badge(name, Text("not confirmed")))
        if ctx.is_undo
        else Reply(views.confirmed(poll, name))
    )
