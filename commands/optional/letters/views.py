"""The replies and inbox items of those who sign a letter."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Footnote, Paragraph, StatusLine, Tone
from bot.errors import CommandError, ErrorCode
from bot.framework.calls import button_for, undo_buttons_for, unparsed
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Bold, LazyText, Text, verbatim_text
from bot.rendering.phrases import join_lines
from commands.common.delivery import policies
from commands.optional.letters.commands import VerifySignature
from commands.polls.commands.viewing import ShowPoll
from commands.polls.commands.voting import SigningCapacityChoice, SignLetter
from commands.polls.views.edit_notices import LARGE_CHANGE_NOTICE
from commands.polls.views.letters import make_sign_button
from storage.polls.polls import Poll


def render_signature_verified(poll: Poll, organization: str) -> tuple[Block, ...]:
    """Render the reply to the facilitator who verified an organisation's signature."""
    text = Text(
        "You have verified the signature of {organisation}. Your name is shown next to it on the letter.",
        organisation=organization,
    )
    return Paragraph(text), ButtonRow(
        undo_buttons_for(partial(VerifySignature, poll=poll, organisation=organization), poll.group_id)
    )


def make_letter_changed_error(poll: Poll) -> CommandError:
    """Build the error for an attempt to sign an earlier text of the letter."""
    text = Text("The letter has just changed. Please read it again: {question}", question=Bold(poll.question))
    return CommandError(
        text,
        ErrorCode.CONFLICT,
        buttons=(button_for(Text("Read letter"), partial(ShowPoll, poll=poll), poll.group_id), make_sign_button(poll)),
    )


def render_letter_signed(poll: Poll, organization: str, *, is_confirmed: bool) -> tuple[Block, ...]:
    """Render the confirmation of a signature. `organization` is "" for a personal signature."""
    text = Text("You have signed on behalf of {organisation}.", organisation=Bold(organization))
    if not organization:
        text = Text("You have signed in your personal capacity.")
    withdraw_button = button_for(
        Text("Withdraw signature"),
        partial(SignLetter, poll=poll, capacity=SigningCapacityChoice.WITHDRAW),
        poll.group_id,
    )
    verification_notice = Text("The signature is shown as unverified until a facilitator verifies it.")
    unconfirmed = (StatusLine(None, verification_notice, Tone.WARNING),) if organization and not is_confirmed else ()
    return Paragraph(text), *unconfirmed, ButtonRow((withdraw_button,))


def render_signature_withdrawn(organization: str, undo: Sequence[Button]) -> tuple[Block, ...]:
    """Render the confirmation that a signature was withdrawn."""
    text = Text("Your signature has been withdrawn.")
    if organization:
        text = Text("Your signature on behalf of {organisation} has been withdrawn.", organisation=Bold(organization))
    return Paragraph(text), ButtonRow(tuple(undo))


def render_signature_replaced(organization: str, undo: Sequence[Button]) -> tuple[Block, ...]:
    """Render the notice that a new signature replaces the caller's earlier one.

    Each person signs only once. `organization` is the one they had signed for, or "".
    """
    text = Text("This replaces your earlier signature as an individual.")
    if organization:
        text = Text(
            "This replaces your earlier signature on behalf of {organisation}.",
            organisation=Bold(organization),
        )
    return StatusLine(None, text, Tone.WARNING), ButtonRow(tuple(undo))


def make_sign_again_inbox_item(
    poll: Poll, organization: str, edit_notices: Sequence[LazyText], *, signature_counts: bool
) -> InboxItem:
    """Build the inbox item that tells a signatory that the letter has changed.

    They are not listed until they sign again, unless their signature counts for the new text.
    """
    prompt = Text("Do you want to sign the revised letter? You will not be listed as a signatory until you do.")
    if signature_counts:
        prompt = Text("Your signature is still valid.")
    capacity = "organisation" if organization else "myself"
    sign = button_for(
        Text("Sign again"),
        partial(SignLetter, poll=poll, capacity=unparsed(capacity), hash=poll.current_text_digest),
        poll.group_id,
    )
    read_button = button_for(Text("Read letter"), partial(ShowPoll, poll=poll), poll.group_id)
    decline = button_for(
        Text("Do not sign"), partial(SignLetter, poll=poll, capacity=SigningCapacityChoice.WITHDRAW), poll.group_id
    )
    return InboxItem(
        verbatim_text(poll.question),
        (read_button,) if LARGE_CHANGE_NOTICE in edit_notices else (sign, read_button, decline),
        lead=Text("The sign-on letter has changed"),
        news=prompt,
        note=Footnote(join_lines(*edit_notices)) if edit_notices else None,  # No row offers to sign without it.
        open_button=read_button,
        key=f"sign {poll.key}",
        group_id=poll.group_id,
        version=make_version(poll.current_text_digest, poll.edited_at, poll.corrected_at, signature_counts),
        policy=policies.REQUEST if signature_counts else policies.URGENT_REQUEST,
        short_id=poll.short_id,
    )
