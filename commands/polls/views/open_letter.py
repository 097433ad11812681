"""What a letter looks like that everybody can sign."""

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
    """ "41 organisations and 12 people signed."."""
    organisations: LazyText = Plural("{n} organisation", "{n} organisations", n=signed.organisations)
    if left := signed.organisations - signed.confirmed:
        organisations = with_badge(organisations, Plural("{n} not confirmed", "{n} not confirmed", n=left))
    people = Plural("{n} person", "{n} people", n=signed.people)
    if signed.organisations and signed.people:
        return Text("Signed: {organisations}, {people}.", organisations=organisations, people=people)
    if signed.organisations or signed.people:
        return Text("Signed: {who}.", who=organisations if signed.organisations else people)
    return Text("Nobody has signed yet.")


def listed(organisations: Sequence[Organisation], people: Sequence[Signatory], more: int) -> Iterable[Block]:
    """`more` signed who are not among these. Each kind has its own list: a person can take any name."""
    if organisations or people:
        yield Heading(Text("Signed by"))
    for label, names in (
        (Text("Organisations:"), [*map(_organisation, organisations)]),
        (Text("Members:"), [name_or_erased(each.name) for each in people if not each.is_guest]),
        (
            Text("Guests:"),
            [with_badge(name_or_erased(each.name), Text("guest")) for each in people if each.is_guest],
        ),
    ):
        if names:
            yield Paragraph(join_lines(Text("{label}", label=Bold(label)), *names))
    if more:
        yield Paragraph(and_more(more))


def _organisation(signed: Organisation) -> LazyText:
    if signed.confirmed_by:
        return with_badge(signed.name, Text("confirmed by {name}", name=name_or_erased(signed.confirmer)))
    if signed.domain:  # Anybody can buy a domain that looks right. So readers see which one it is.
        return with_badge(signed.name, Text("confirmed by an address at {domain}", domain=signed.domain))
    return with_badge(signed.name, Text("not confirmed"))


def confirmed(poll: Poll, organisation: str) -> tuple[Block, ...]:
    """To the facilitator who says so."""
    back = make_poll_button(poll, Text(""), "poll confirm", organisation=organisation)
    text = Text("Confirmed: {organisation}. The letter shows your name beside it.", organisation=organisation)
    return Paragraph(text), ButtonRow(make_inverse_buttons(back.path, *back.values))


def removed(removals: Iterable[Removal]) -> Iterable[Block]:
    """What was spam, and who says so."""
    for each in removals:
        text = Text(
            "{name} removed a signature: {why}", name=name_or_erased(each.name), why=text_or_erased(each.why)
        )
        yield Paragraph(text)


def sign_button(poll: Poll) -> Button:
    return make_poll_button(poll, Text("Sign"), "poll sign", read=poll.digest)


def has_changed(poll: Poll) -> CommandError:
    """To somebody who would sign an earlier text."""
    text = Text("The letter has just changed. Please read it again: {question}", question=Bold(poll.question))
    return CommandError(
        text,
        ErrorCode.CONFLICT,
        buttons=(make_poll_button(poll, Text("Read letter"), "poll show"), sign_button(poll)),
    )


def take_back(poll: Poll, *, has_signed: bool) -> tuple[Button, ...]:
    return (make_poll_button(poll, Text("Take back"), "poll sign", whom="nobody"),) if has_signed else ()


def signed(poll: Poll, organisation: str, *, is_confirmed: bool) -> tuple[Block, ...]:
    """To the person who did it."""
    text = Text("You signed for {organisation}.", organisation=Bold(organisation))
    if not organisation:
        text = Text("You signed, with your own name.")
    again = Text("If the letter changes, we ask you again by e-mail or here.")
    back = make_poll_button(poll, Text("Take back"), "poll sign", whom="nobody")
    how = Text(
        "It is shown as not confirmed. A facilitator confirms it, or an e-mail address of the organisation."
    )
    unconfirmed = (Paragraph(how),) if organisation and not is_confirmed else ()
    return Paragraph(labels.join_sentences(text, again)), *unconfirmed, ButtonRow((back,))


def unsigned(organisation: str, undo: Sequence[Button]) -> tuple[Block, ...]:
    text = Text("You no longer sign this letter.")
    if organisation:
        text = Text("You no longer sign this letter for {organisation}.", organisation=Bold(organisation))
    return Paragraph(text), ButtonRow(tuple(undo))


def replaced(organisation: str, undo: Sequence[Button]) -> tuple[Block, ...]:
    """Everybody signs once. `organisation`: for whom they had signed."""
    text = Text("This replaces your signature with your own name.")
    if organisation:
        text = Text("This replaces your signature for {organisation}.", organisation=Bold(organisation))
    return Paragraph(text), ButtonRow(tuple(undo))


def to_sign_again(poll: Poll, organisation: str, changed: Sequence[LazyText], *, counts: bool) -> InboxItem:
    """Who does not answer is no longer listed, unless their signature `counts` for the new text."""
    text = Text("{word} {question}", word=Bold(Text("The letter changed:")), question=poll.question)
    ask = Text("Do you still sign it? Until then you are not listed.")
    if counts:
        ask = Text("Your signature counts.")
    whom = "organisation" if organisation else "myself"
    yes = make_poll_button(poll, Text("Sign again"), "poll sign", whom=whom, read=poll.digest)
    read = make_poll_button(poll, Text("Read letter"), "poll show")
    no = make_poll_button(poll, Text("Do not sign"), "poll sign", whom="nobody")
    return InboxItem(
        join_lines(text, *changed, ask),
        (yes, read, no),
        names=not counts,
        key=f"sign {poll.key}",
        page=poll.short,
    )
