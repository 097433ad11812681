"""Adding, withdrawing, verifying, removing and restoring signatures."""

from __future__ import annotations

from dataclasses import asdict
from datetime import datetime

from bot.domain.audit_chain import AuditValue
from bot.errors import invalid_argument_error, require_change
from bot.framework.quotas import get_quota_day_start, require_remaining_quota
from bot.frozen import frozen
from bot.i18n import Text
from bot.ids import ParticipantNumber
from commands.common.context import Context
from commands.optional.letters import permissions
from commands.optional.letters.commands import RemoveSignature, VerifySignature
from commands.optional.letters.domain import match_organization_domain
from commands.polls.commands.voting import SigningCapacityChoice, SignLetter
from commands.polls.domain.outbox_kinds import POLL_CARD_KIND
from commands.polls.services import guests
from storage import audit
from storage.account import change_notices, notifications
from storage.audit_kinds import PollAudit
from storage.db.normalize import normalize_name
from storage.engine import outbox
from storage.members import memberships
from storage.polls import polls, signatures
from storage.polls.polls import Poll
from storage.polls.signatures import Signature


@frozen
class SignatureSnapshot:
    """The values of a signature that Undo restores."""

    participant_number: ParticipantNumber
    organization: str
    normalized_organization: str
    text_digest: str
    changed_seq: int | None
    signed_at: datetime
    confirmer_number: ParticipantNumber | None
    verifying_email_domain: str
    audit_salt: str

    @classmethod
    def from_signature(cls, signature: Signature) -> SignatureSnapshot:
        """Copy the current values of a signature."""
        return cls(**{name: getattr(signature, name) for name in cls.__annotations__})


@frozen
class SignatureChange:
    """The signatures that were replaced, withdrawn or removed, which Undo restores."""

    poll_key: str
    signatures: list[SignatureSnapshot]
    removal_seq: int | None = None
    """The audit entry of a facilitator's removal. None if signatories changed their own."""


def sign_letter(ctx: Context, command: SignLetter) -> tuple[str, SignatureSnapshot | None]:
    """Store the caller's signature. Return its organisation, if any, and the signature that it replaces."""
    tx = ctx.tx
    poll = command.poll
    number = guests.find_caller_participant_number(ctx)
    before = _copy_signature(ctx, poll, number)  # Signing again changes the row.
    permissions.require_current_text(poll, command.hash)
    membership = memberships.find_latest_by_number(tx, poll.group_id, number) if number else None
    signed_today, *_ = (
        tx.count_recent_audit_entries(poll.group_id, membership, (PollAudit.SIGNED,), get_quota_day_start(ctx), ctx.now)
        if membership
        else (0,)
    )
    require_remaining_quota(ctx, permissions.DAILY_SIGNATURE_QUOTA, used=signed_today)
    organization = ""
    if command.capacity in (None, SigningCapacityChoice.ORGANIZATION):
        entered_name = guests.disable_links_if_guest(ctx, command.organisation)
        # Signing again keeps the organisation.
        organization = " ".join(entered_name.split()) or (before.organization if before else "")
        if not organization:
            raise invalid_argument_error("organisation", Text("Enter the name of your organisation."))
    number = guests.get_or_create_participant_number(ctx)
    address = ctx.request.platform_info.email or (
        ctx.web_links.read_email_address(tx, ctx.account) if ctx.web_links else ""
    )
    domain = match_organization_domain(normalize_name(organization), address)
    digest = poll.text_versions.ballot_digest
    if before is not None:  # Signing again from the organisation's address may verify the signature.
        previous = before.organization, before.text_digest, before.verifying_email_domain
        require_change(previous, (organization, digest, domain or before.verifying_email_domain))
    names = organization, normalize_name(organization)
    signatures.save_signature(tx, poll.group_id, poll.id, number, names, digest, ctx.now, domain)
    facts = {"digest": poll.current_text_digest}
    audit.log_event(ctx, PollAudit.SIGNED, poll, facts, actor=number, organisation=organization)
    outbox.refresh_cards(tx, POLL_CARD_KIND, poll.key)
    return organization, before


def withdraw_signature(ctx: Context, poll: Poll) -> SignatureSnapshot | None:
    """Delete and return the caller's signature, or return None if they have not signed."""
    before = _copy_signature(ctx, poll, guests.find_caller_participant_number(ctx))
    if before is not None:
        signatures.delete_signature(ctx.tx, poll.id, before.participant_number)
        audit.log_event(ctx, PollAudit.SIGNATURE_WITHDRAWN, poll, actor=before.participant_number)
        outbox.refresh_cards(ctx.tx, POLL_CARD_KIND, poll.key)
    return before


def verify_signature(ctx: Context, command: VerifySignature) -> None:
    """Record that the caller, a facilitator, vouches for an organisation's signature, or undo that."""
    tx = ctx.tx
    poll = command.poll
    name = command.organisation
    matches = signatures.list_for_organization(tx, poll.id, normalize_name(name))
    if not matches:
        raise invalid_argument_error("organisation", Text("“{name}” has not signed this letter.", name=name))
    require_change({bool(signature.confirmer_number) for signature in matches}, {not ctx.is_undo})
    for signature in matches:
        signature.confirmer_number = None if ctx.is_undo else ctx.membership.participant_number
    kind = PollAudit.SIGNATURE_UNVERIFIED if ctx.is_undo else PollAudit.SIGNATURE_VERIFIED
    audit.log_event(ctx, kind, poll, organisation=name)
    outbox.refresh_cards(tx, POLL_CARD_KIND, poll.key)


def remove_signature(ctx: Context, command: RemoveSignature) -> SignatureChange:
    """Remove all signatures under a name, such as spam, log the reason, and notify the signatories."""
    tx = ctx.tx
    poll = command.poll
    signers = signatures.list_signers_by_name(tx, poll.id, normalize_name(" ".join(command.name.split())))
    if not signers:
        raise invalid_argument_error("name", Text("“{name}” has not signed this letter.", name=command.name))
    before = [SignatureSnapshot.from_signature(tx.get_one(Signature, (poll.id, number))) for number in signers]
    for number in signers:
        signatures.delete_signature(tx, poll.id, number)
    seq = audit.log_event(ctx, PollAudit.SIGNATURE_REMOVED, poll, {"participants": [*signers]}, reason=command.reason)
    outbox.refresh_cards(tx, POLL_CARD_KIND, poll.key)
    change_notices.add_change_notice(
        ctx, seq, poll.question, notifications.list_person_ids_for_participants(tx, poll.group_id, signers)
    )
    return SignatureChange(poll_key=poll.key, removal_seq=seq, signatures=before)


def restore_signatures(ctx: Context, saved: SignatureChange) -> None:
    """Undo a change to signatures, restoring their verification too.

    Signatures of people who have since left or been erased are not restored. Undoing a removal never
    replaces a newer signature.
    """
    tx = ctx.tx
    poll = polls.get_by_key(tx, saved.poll_key)
    if saved.removal_seq is not None:
        change_notices.retract_change_notice(tx, poll.group_id, saved.removal_seq, ctx.now)
    else:
        permissions.require_can_sign(ctx, poll)
    for signature in saved.signatures:
        has_signed_again = saved.removal_seq is not None and signatures.find_signature(
            tx, poll.id, signature.participant_number
        )
        if not has_signed_again and notifications.find_participant_person_id(
            tx, poll.group_id, signature.participant_number
        ):
            tx.merge(Signature(poll_id=poll.id, group_id=poll.group_id, **asdict(signature)))
    facts: dict[str, AuditValue] = {
        "participants": [signature.participant_number for signature in saved.signatures],
        "struck": saved.removal_seq or 0,
    }
    audit.log_event(ctx, PollAudit.SIGNATURE_RESTORED, poll, facts)
    outbox.refresh_cards(tx, POLL_CARD_KIND, poll.key)


def _copy_signature(ctx: Context, poll: Poll, number: ParticipantNumber | None) -> SignatureSnapshot | None:
    signature = signatures.find_signature(ctx.tx, poll.id, number) if number else None
    return SignatureSnapshot.from_signature(signature) if signature else None
