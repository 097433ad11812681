"""Views of a sign-on letter and its signatures."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial

from bot.blocks import Block, Button, Heading, Paragraph
from bot.framework.calls import button_for
from bot.i18n import Bold, LazyText, Plural, Text
from bot.rendering.phrases import (
    format_name_or_placeholder,
    format_overflow_count,
    format_text_or_erased_placeholder,
    join_lines,
    with_badge,
)
from commands.polls.commands import SigningCapacityChoice, SignLetter
from storage.polls.polls import Poll
from storage.polls.signatures import Signatory, SignatureCounts, SignatureRemoval, SigningOrganization


def format_signature_count(counts: SignatureCounts) -> LazyText:
    """Format the number of organisations and people who have signed."""
    organizations: LazyText = Plural("{n} organisation", "{n} organisations", n=counts.organization_count)
    if unconfirmed := counts.organization_count - counts.verified_organization_count:
        organizations = with_badge(organizations, Plural("{n} unverified", "{n} unverified", n=unconfirmed))
    people = Plural("{n} person", "{n} people", n=counts.individual_count)
    if counts.organization_count and counts.individual_count:
        return Text("Signed by {organisations} and {people}.", organisations=organizations, people=people)
    if counts.organization_count or counts.individual_count:
        return Text("Signed by {name}.", name=organizations if counts.organization_count else people)
    return Text("No one has signed yet.")


def render_signatory_list(
    organizations: Sequence[SigningOrganization], people: Sequence[Signatory], omitted_count: int
) -> Iterable[Block]:
    """Render the signatories, followed by the number of those who are not listed.

    Organisations, members and guests are listed separately, because a person can choose any name.
    """
    if organizations or people:
        yield Heading(Text("Signatories"))
    for label, names in (
        (Text("Organisations:"), [*map(_format_organization, organizations)]),
        (
            Text("Members:"),
            [format_name_or_placeholder(person.name) for person in people if not person.is_guest],
        ),
        (
            Text("Guests:"),
            [
                with_badge(format_name_or_placeholder(person.name), Text("guest"))
                for person in people
                if person.is_guest
            ],
        ),
    ):
        if names:
            yield Paragraph(join_lines(Text("{label}", label=Bold(label)), *names))
    if omitted_count:
        yield Paragraph(format_overflow_count(omitted_count))


def _format_organization(signatory: SigningOrganization) -> LazyText:
    if signatory.confirmer_number:
        return with_badge(
            signatory.name,
            Text("verified by {name}", name=format_name_or_placeholder(signatory.confirmer_name)),
        )
    if signatory.verifying_email_domain:
        # Anyone can buy a plausible domain, so readers are shown which one it is.
        return with_badge(
            signatory.name,
            Text("verified by an email address at {domain}", domain=signatory.verifying_email_domain),
        )
    return with_badge(signatory.name, Text("unverified"))


def render_signature_removals(removals: Iterable[SignatureRemoval]) -> Iterable[Block]:
    """Render who removed each signature, and why."""
    for removal in removals:
        text = Text(
            "{name} removed a signature: {reason}",
            name=format_name_or_placeholder(removal.remover_name),
            reason=format_text_or_erased_placeholder(removal.reason),
        )
        yield Paragraph(text)


def make_sign_button(poll: Poll) -> Button:
    """Build a button that signs the letter's current text."""
    return button_for(Text("Sign"), partial(SignLetter, poll=poll, hash=poll.current_text_digest), poll.group_id)


def make_withdraw_signature_button(poll: Poll) -> Button:
    """Build a button that withdraws the caller's signature."""
    withdraw = partial(SignLetter, poll=poll, capacity=SigningCapacityChoice.WITHDRAW)
    return button_for(Text("Withdraw signature"), withdraw, poll.group_id)
