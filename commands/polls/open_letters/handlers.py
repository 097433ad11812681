"""Signing open letters, and verifying and removing signatures. After an edit, signatories are asked again."""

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
"""Changing a signature counts too, because every change stays in the audit log."""


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Build the form for signing, after checking that the letter is open and the caller saw its current text."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return form
    may_sign(ctx, poll)
    _must_be_current(ctx, poll, known.get("read", ""))
    fields = tuple(
        replace(field, required=field.name == "whom") for field in form.fields if field.name != "poll"
    )
    poll_argument = tuple((field.name, field.value) for field in form.fields if field.name == "poll")
    letter = Text("{letter}", letter=poll.question)
    return text_version.pinned(
        replace(form, question=letter, fields=fields, kept=(*form.kept, *poll_argument)), poll
    )


def _must_be_current(ctx: CommandContext[UnitOfWork], poll: Poll, digest: str) -> None:
    if not text_version.is_current(ctx, poll, digest):
        raise views.has_changed(poll)


def sign(ctx: CommandContext[UnitOfWork], command: Sign) -> Reply:
    """Add, change or withdraw the caller's signature. Each person has at most one."""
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
                before["organization"], make_undo_buttons(ctx, Sign, poll=poll.key, signatures=[before])
            )
        )
    _must_be_current(ctx, poll, command.read)
    membership = memberships.find_latest_by_number(tx, poll.group_id, number) if number else None
    signed_today, *_ = (
        tx.done(poll.group_id, membership, ("poll.signed",), get_quota_start(ctx), ctx.now)
        if membership
        else (0,)
    )
    require_quota(ctx, SIGNED, spent=signed_today)
    entered_name = guests.without_links(ctx, command.organisation)
    organization = " ".join(entered_name.split()) if command.whom is For.ORGANISATION else ""
    if command.whom is For.ORGANISATION and not organization and earlier:
        # Signing again keeps the organisation.
        organization = earlier.organisation
    if command.whom is For.ORGANISATION and not organization:
        raise invalid_argument("organisation", Text("Please write the name of your organisation."))
    number = guests.take_part(ctx)
    address = ctx.request.known.mail or (ctx.web.address_of(tx, ctx.account) if ctx.web else "")
    domain = own_domain(normalize_name(organization), address)
    digest = poll.digests.of_voter(text_version.languages(ctx))
    if before is not None:  # Signing again from the organisation's address may verify the signature.
        previous = before["organization"], before["digest"], before["domain"]
        require_change(previous, (organization, digest, domain or before["domain"]))
    signatures.sign(
        tx,
        poll.group_id,
        poll.id,
        number,
        (organization, normalize_name(organization)),
        digest,
        ctx.now,
        domain,
    )
    audit.log_event(ctx, "poll.signed", poll, {"digest": poll.digest}, by=number, organisation=organization)
    outbox.refresh_cards(tx, CARD, poll.key)
    blocks = views.signed(
        poll, organization, is_confirmed=signatures.is_confirmed(tx, poll.id, normalize_name(organization))
    )
    blocks = blocks if command.read == poll.digest else with_question(poll, blocks)
    if before is None or before["normalized_organization"] == normalize_name(organization):
        return Reply(blocks)
    undo = make_undo_buttons(ctx, Sign, poll=poll.key, signatures=[before])
    return Reply((*blocks, *views.replaced(before["organization"], undo)))


def _as_meant(command: Sign) -> Sign:
    """Treat a name without a capacity as an organisation. Raise `FormRequired` if neither was given."""
    if not command.organisation and command.whom is None:
        raise FormRequired(Sign.path)
    return replace(command, whom=command.whom or For.ORGANISATION)


def restore(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """Undo a change to signatures, restoring their verification too.

    Signatures of people who have since left or been erased are not restored.
    """
    tx, poll = ctx.tx, polls.find_in_any_group(ctx.tx, before["poll"])
    assert poll is not None, "a poll is never deleted"
    if "seq" in before:
        change_notices.retract_change_notice(tx, poll.group_id, before["seq"], ctx.now)
    else:
        may_sign(ctx, poll)
    for signature in before["signatures"]:
        has_signed_again = "seq" in before and signatures.of_participant(
            tx, poll.id, signature["participant"]
        )
        if not has_signed_again and notifications.person_of(tx, poll.group_id, signature["participant"]):
            tx.merge(SignatureRow.model_validate(signature))
    facts = {
        "participants": [signature["participant"] for signature in before["signatures"]],
        "struck": before.get("seq", 0),
    }
    audit.log_event(ctx, "poll.signature-restored", poll, facts)
    outbox.refresh_cards(tx, CARD, poll.key)
    return Reply.of(Text("The signature is on the letter again."))


def strike(ctx: CommandContext[UnitOfWork], command: Strike) -> Reply:
    """Remove the signatures under a name, such as spam. The audit log keeps whose they were and why."""
    tx, poll = ctx.tx, command.poll
    may_strike(ctx, poll)
    signers = signatures.signed_as(tx, poll.id, normalize_name(" ".join(command.name.split())))
    if not signers:
        raise invalid_argument("name", Text("“{name}” has not signed this letter.", name=command.name))
    before = [tx.get_one(SignatureRow, (poll.id, number)).model_dump() for number in signers]
    for number in signers:
        signatures.take_back(tx, poll.id, number)
    seq = audit.log_event(ctx, "poll.struck", poll, {"participants": [*signers]}, reason=command.reason)
    outbox.refresh_cards(tx, CARD, poll.key)
    change_notices.add_change_notice(
        ctx, seq, poll.question, notifications.list_person_ids(tx, poll.group_id, signers)
    )
    undo = make_undo_buttons(ctx, Strike, poll=poll.key, seq=seq, signatures=before)
    return Reply(render_ended(Text("Signature removed:"), verbatim(command.name), command.reason, undo))


def confirm(ctx: CommandContext[UnitOfWork], command: ConfirmSignature) -> Reply:
    """Record that the caller, a facilitator, vouches for an organisation's signature, or undo that."""
    tx, poll, name = ctx.tx, command.poll, command.organisation
    may_strike(ctx, poll)
    matches = signatures.list_for_organisation(tx, poll.id, normalize_name(name))
    if not matches:
        raise invalid_argument("organisation", Text("“{name}” has not signed this letter.", name=name))
    require_change({bool(signature.confirmed_by) for signature in matches}, {not ctx.is_undo})
    for signature in matches:
        signature.confirmed_by = 0 if ctx.is_undo else ctx.membership.number
    audit.log_event(ctx, "poll.unconfirmed" if ctx.is_undo else "poll.confirmed", poll, organisation=name)
    outbox.refresh_cards(tx, CARD, poll.key)
    return (
        Reply.of(with_badge(name, Text("not confirmed")))
        if ctx.is_undo
        else Reply(views.confirmed(poll, name))
    )
