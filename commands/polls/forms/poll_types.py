"""The types of poll that menus and forms offer, and what each means under a group's rules."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from bot.blocks import ButtonRow
from bot.contracts.interactions import FieldType, FormField, Reply, Suggestion
from bot.domain.charters import DEFAULT_CITATION_PREFIX
from bot.domain.polls.methods import VotingMethod
from bot.framework import new_menu
from bot.framework.commands import NewMenuItem
from bot.framework.permissions import list_allowed_create_menu_items, require_permission
from bot.framework.signature import get_signature
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.opening import (
    BALLOT_PARAM,
    CONSENSUS_MENU_ITEM,
    DECIDE_MENU_SECTION,
    POLL_TYPES,
    VOTE_MENU_ITEM,
    OpenPoll,
)
from commands.polls.domain.consensus import CONSENSUS_METHODS, needs_responses
from commands.polls.permissions.proposing import can_propose
from commands.polls.selectors.charter_limits import CharterLimits, get_charter_limits
from commands.polls.services.opening.create import get_consensus_rules

METHOD_LABELS: Final = {
    VotingMethod.VOTE: Text("Yes or no"),
    VotingMethod.CHOICE: Text("Single choice"),
    VotingMethod.CONSENT: Text("Consent"),
    VotingMethod.RANKED: Text("Ranked choice"),
    VotingMethod.AVAILABILITY: Text("Find a time"),
    VotingMethod.ANSWERS: Text("Written answers"),
    VotingMethod.APPROVAL: Text("Multiple choice"),
    VotingMethod.SCORE: Text("Scores"),
    VotingMethod.DOTS: Text("Dot voting"),
    VotingMethod.LAZY_CONSENSUS: Text("Lazy consensus"),
    VotingMethod.CONSENSUS_CALL: Text("Call for consensus"),
    VotingMethod.ROUGH_CONSENSUS: Text("Rough consensus"),
    VotingMethod.HOUSES: Text("Vote by houses"),
}
"""The most common first."""


def _get_vote_method(limits: CharterLimits) -> VotingMethod:
    """Return the method of the type "Vote": yes or no, unless the rules count votes only in another way."""
    methods = (
        VotingMethod.VOTE,
        VotingMethod.HOUSES,
        VotingMethod.RANKED,
    )
    return next(filter(limits.find_rules, methods), VotingMethod.VOTE)


def get_usual_type(ctx: Context, limits: CharterLimits) -> VotingMethod:
    """Return the type that an empty form selects."""
    if not can_propose(ctx):
        return VotingMethod.CHOICE
    usual = limits.find_default_method(()) or _get_vote_method(limits)
    return VotingMethod.CONSENSUS if usual in CONSENSUS_METHODS else usual


def format_non_binding_hint(limits: CharterLimits, method: VotingMethod) -> Text | None:
    """Say that the rules let no poll by this method lead to a decision, or return None if they do."""
    rules = limits.find_rules(method)
    can_decide = rules is not None and (limits.policy.is_binding or not rules.can_be_informal)
    return None if can_decide or method is VotingMethod.ANSWERS else Text("Non-binding under your rules.")


def customize_menu_item(ctx: Context, item: NewMenuItem) -> NewMenuItem | None:
    """Describe a way of deciding as it works under the group's rules. All but "Vote" follow those for consensus.

    Return None for a proposal that the caller may not post.
    """
    if item.section is not DECIDE_MENU_SECTION:
        return item
    if item in POLL_TYPES.values() and not can_propose(ctx):
        return None
    limits = get_charter_limits(ctx.tx, ctx.group.id, "", [])
    consensus = get_consensus_rules(ctx)
    method = _get_vote_method(limits) if item is VOTE_MENU_ITEM else consensus.method
    if item is VOTE_MENU_ITEM and method is not VotingMethod.VOTE:
        item = replace(item, description=METHOD_LABELS[method], values=(("method", method.value),))
    elif item is CONSENSUS_MENU_ITEM and (
        consensus.is_determined_by_facilitator or method is VotingMethod.ROUGH_CONSENSUS
    ):
        item = replace(item, description=Text("A facilitator will determine the outcome."))
    elif item is CONSENSUS_MENU_ITEM and needs_responses(consensus, limits.policy):
        item = replace(item, description=Text("Needs support, and no objection."))
    return replace(item, description=format_non_binding_hint(limits, method) or item.description)


def ask_for_type(ctx: Context) -> Reply | None:
    """Offer a button for each type where an open form cannot adapt to it. Elsewhere the result is None."""
    if not ctx.tx.capabilities.get(ctx.request.channel).has_fixed_forms or ctx.group_or_none is None:
        return None
    require_permission(ctx, get_signature(OpenPoll), {})
    entries = [(path, item) for path, item in list_allowed_create_menu_items(ctx) if item.section]
    return Reply.from_parts(new_menu.format_sections(entries), ButtonRow(new_menu.make_buttons(ctx.group, entries)))


def list_type_choices(
    ctx: Context, limits: CharterLimits, selected: VotingMethod, *, is_governed: bool
) -> tuple[Suggestion, ...]:
    """List the types, and then any other method that is selected or that published rules name.

    `is_governed` says whether the charter governs the poll as it has been entered.
    """
    methods = {
        VotingMethod.VOTE: _get_vote_method(limits),
        VotingMethod.CONSENSUS: get_consensus_rules(ctx, limits.poll_kind).method,
    }
    labels = {methods.get(poll_type, poll_type): item.title for poll_type, item in POLL_TYPES.items()}
    if selected is VotingMethod.CHOICE and is_governed:
        labels[selected] = Text("Vote on options")
    is_default = limits.charter.get_setting_citation("methods", limits.poll_kind).startswith(DEFAULT_CITATION_PREFIX)
    named = () if is_default else limits.supported_methods
    labels |= {method: METHOD_LABELS[method] for method in (*named, selected) if method not in labels}
    return tuple(Suggestion(method, label) for method, label in labels.items())


def make_ballot_field(limits: CharterLimits, selected: VotingMethod) -> FormField:
    """Make a quick poll's field "People choose", without a method that the rules reserve for decisions."""
    choices = tuple(
        Suggestion(ballot, label)
        for ballot, label in BALLOT_PARAM.labels
        if ballot == selected or not (rules := limits.find_rules(VotingMethod(ballot))) or rules.can_be_informal
    )
    return FormField(
        "ballot", BALLOT_PARAM.description, FieldType.SELECT, choices=choices, value=selected, required=True, section=1
    )
