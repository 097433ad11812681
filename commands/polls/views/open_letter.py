"""Views of a sign-on letter and its signatures."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.blocks import Block, Button, ButtonRow, Heading, Paragraph
from bot.errors import CommandError, ErrorCode
from bot.framework.buttons import make_inverse_buttons
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Plural, Text
from bot.rendering.phrases import and_more, join_lines, name_or_erased, text_or_erased, with_badge
from commands.polls.views import labels
from commands.polls.views.labels import make_poll_button
from storage.polls.polls import Poll
from storage.polls.signatures import Organisation, Removal, Signatory, Signed


def how_many(signed: Signed) -> LazyText:
    """Format the number of organisations and people who have signed."""
    organizations: LazyText = Plural("{n} organisation", "{n} organisations", n=signed.organisations)
    if unconfirmed := signed.organisations - signed.confirmed:
        organizations = with_badge(
            organizations, Plural("{n} not confirmed", "{n} not confirmed", n=unconfirmed)
        )
    people = Plural("{n} person", "{n} people", n=signed.people)
    if signed.organisations and signed.people:
        return Text("Signed: {organisations}, {people}.", organisations=organizations, people=people)
    if signed.organisations or signed.people:
        return Text("Signed: {who}.", who=organizations if signed.organisations else people)
    return Text("Nobody has signed yet.")


def listed(organisations: Sequence[Organisation], people: Sequence[Signatory], more: int) -> Iterable[Block]:
    """Render the signatories, followed by the number of those who are not listed.

    Organisations, members and guests are listed separately, because a person can choose any name.
    """
    if organisations or people:
        yield Heading(Text("Signed by"))
    for label, names in (
        (Text("Organisations:"), [*map(_organisation, organisations)]),
        (Text("Members:"), [name_or_erased(person.name) for person in people if not person.is_guest]),
        (
            Text("Guests:"),
            [with_badge(name_or_erased(person.name), Text("guest")) for person in people if person.is_guest],
        ),
    ):
        if names:
            yield Paragraph(join_lines(Text("{label}", label=Bold(label)), *names))
    if more:
        yield Paragraph(and_more(more))


def _organisation(signed: Organisation) -> LazyText:
    if signed.confirmed_by:
        return with_badge(signed.name, Text("confirmed by {name}", name=name_or_erased(signed.confirmer)))
    if signed.domain:  # Anyone can buy a plausible domain, so readers are shown which one it is.
        return with_badge(signed.name, Text("confirmed by an address at {domain}", domain=signed.domain))
    return with_badge(signed.name, Text("not confirmed"))


def confirmed(poll: Poll, organisation: str) -> tuple[Block, ...]:
    """Render the reply to the facilitator who verified an organisation's signature."""
    confirm_button = make_poll_button(poll, Text(""), "poll confirm", organisation=organisation)
    text = Text("Confirmed: {organisation}. The letter shows your name beside it.", organisation=organisation)
    return Paragraph(text), ButtonRow(make_inverse_buttons(confirm_button.path, *confirm_button.values))


def removed(removals: Iterable[Removal]) -> Iterable[Block]:
    """Render who removed each signature, and why."""
    for removal in removals:
        text = Text(
            "{name} removed a signature: {why}",
            name=name_or_erased(removal.name),
            why=text_or_erased(removal.why),
        )
        yield Paragraph(text)


def sign_button(poll: Poll) -> Button:
    """Build a button that signs the letter's current text."""
    return make_poll_button(poll, Text("Sign"), "poll sign", read=poll.digest)


def has_changed(poll: Poll) -> CommandError:
    """Build the error for an attempt to sign an earlier text of the letter."""
    text = Text("The letter has just changed. Please read it again: {question}", question=Bold(poll.question))
    return CommandError(
        text,
        ErrorCode.CONFLICT,
        buttons=(make_poll_button(poll, Text("Read letter"), "poll show"), sign_button(poll)),
    )


def take_back(poll: Poll, *, has_signed: bool) -> tuple[Button, ...]:
    """Return a button that withdraws the caller's signature, or nothing if they have not signed."""
    return (make_poll_button(poll, Text("Take back"), "poll sign", whom="nobody"),) if has_signed else ()


def signed(poll: Poll, organisation: str, *, is_confirmed: bool) -> tuple[Block, ...]:
    """Render the confirmation of a signature. `organization` is "" for a personal signature."""
    text = Text("You signed for {organisation}.", organisation=Bold(organisation))
    if not organisation:
        text = Text("You signed, with your own name.")
    edit_notice = Text("If the letter changes, we ask you again by e-mail or here.")
    withdraw_button = make_poll_button(poll, Text("Take back"), "poll sign", whom="nobody")
    verification_notice = Text(
        "It is shown as not confirmed. A facilitator confirms it, or an e-mail address of the organisation."
    )
    unconfirmed = (Paragraph(verification_notice),) if organisation and not is_confirmed else ()
    return Paragraph(labels.join_sentences(text, edit_notice)), *unconfirmed, ButtonRow((withdraw_button,))


def unsigned(organisation: str, undo: Sequence[Button]) -> tuple[Block, ...]:
    """Render the confirmation that a signature was withdrawn."""
    text = Text("You no longer sign this letter.")
    if organisation:
        text = Text("You no longer sign this letter for {organisation}.", organisation=Bold(organisation))
    return Paragraph(text), ButtonRow(tuple(undo))


def replaced(organisation: str, undo: Sequence[Button]) -> tuple[Block, ...]:
    """Render the notice that a new signature replaces the caller's earlier one.

    Each person signs only once. `organization` is the one they had signed for, or "".
    """
    text = Text("This replaces your signature with your own name.")
    if organisation:
        text = Text("This replaces your signature for {organisation}.", organisation=Bold(organisation))
    return Paragraph(text), ButtonRow(tuple(undo))


def to_sign_again(poll: Poll, organisation: str, changed: Sequence[LazyText], *, counts: bool) -> InboxItem:
    """Build the inbox item that tells a signatory that the letter has changed.

    They are not listed until they sign again, unless their signature counts for the new text.
    """
    text = Text("{word} {question}", word=Bold(Text("The letter changed:")), question=poll.question)
    prompt = Text("Do you still sign it? Until then you are not listed.")
    if counts:
        prompt = Text("Your signature counts.")
    capacity = "organisation" if organisation else "myself"
    sign = make_poll_button(poll, Text("Sign again"), "poll sign", whom=capacity, read=poll.digest)
    read_button = make_poll_button(poll, Text("Read letter"), "poll show")
    decline = make_poll_button(poll, Text("Do not sign"), "poll sign", whom="nobody")
    return InboxItem(
        join_lines(text, *changed, prompt),
        (sign, read_button, decline),
        names=not counts,
        key=f"sign {poll.key}",
        page=poll.short,
    )
