"""Views of a sign-on letter and its signatures."""

from __future__ import annotations

from functools import partial

from bot.blocks import Button
from bot.framework.calls import button_for
from bot.i18n import LazyText, Plural, Text
from bot.rendering.phrases import (
    with_badge,
)
from commands.polls.commands.voting import SigningCapacityChoice, SignLetter
from storage.polls.polls import Poll
from storage.polls.signatures import SignatureCounts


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


def make_sign_button(poll: Poll) -> Button:
    """Build a button that signs the letter's current text."""
    return button_for(Text("Sign"), partial(SignLetter, poll=poll, hash=poll.current_text_digest), poll.group_id)


def make_withdraw_signature_button(poll: Poll) -> Button:
    """Build a button that withdraws the caller's signature."""
    withdraw = partial(SignLetter, poll=poll, capacity=SigningCapacityChoice.WITHDRAW)
    return button_for(Text("Withdraw signature"), withdraw, poll.group_id)
