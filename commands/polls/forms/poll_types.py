"""The types of poll that menus and forms offer, and what each means under a group's rules."""

from dataclasses import replace
from typing import Final

from bot.blocks import ButtonRow
from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Reply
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
    MethodChoice,
    MethodShorthand,
    OpenPoll,
    QuickBallot,
)
from commands.polls.domain.consensus import CONSENSUS_METHODS, needs_responses
from commands.polls.permissions.proposing import can_propose
from commands.polls.selectors.charter_limits import CharterLimits, get_charter_limits
from commands.polls.services.opening.create import get_consensus_rules

METHOD_LABELS: Final[dict[MethodChoice, Text]] = {
    VotingMethod.VOTE: Text("Yes or no"),
    VotingMethod.CHOICE: Text("Single choice"),
    VotingMethod.CONSENT: Text("Consent"),
    VotingMethod.RANKED: Text("Ranked choice"),
    VotingMethod.AVAILABILITY: Text("Find a time"),
    VotingMethod.ANSWERS: Text("Written answers"),
    VotingMethod.APPROVAL: Text("Multiple choice"),
    VotingMethod.SCORE: Text("Scores"),
    MethodShorthand.DOTS: Text("Dot voting"),
    VotingMethod.CONSENSUS_CALL: Text("Call for consensus"),
    VotingMethod.ROUGH_CONSENSUS: Text("Rough consensus"),
}
"""The most common first."""


def get_usual_type(ctx: Context, limits: CharterLimits) -> MethodChoice:
    """Return the type that an empty form selects."""
    if not can_propose(ctx):
        return VotingMethod.CHOICE
    usual = limits.find_default_method(()) or next(iter(limits.supported_methods), VotingMethod.VOTE)
    return MethodShorthand.CONSENSUS if usual in CONSENSUS_METHODS else usual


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
    method = VotingMethod.VOTE if item is VOTE_MENU_ITEM else consensus.method
    if item is CONSENSUS_MENU_ITEM and (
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
    ctx: Context, limits: CharterLimits, selected: MethodChoice, *, is_governed: bool
) -> tuple[Suggestion, ...]:
    """List the types, and then any other method that is selected or that published rules name.

    `is_governed` says whether the charter governs the poll as it has been entered.
    """
    consensus = get_consensus_rules(ctx, limits.poll_kind).method
    labels = {
        consensus if item is CONSENSUS_MENU_ITEM else poll_type: item.title for poll_type, item in POLL_TYPES.items()
    }
    if selected is VotingMethod.CHOICE and is_governed:
        labels[selected] = Text("Vote on options")
    is_default = limits.charter.get_setting_citation("methods", limits.poll_kind).startswith(DEFAULT_CITATION_PREFIX)
    named = () if is_default else limits.supported_methods
    labels |= {method: METHOD_LABELS[method] for method in (*named, selected) if method not in labels}
    return tuple(Suggestion(method, label) for method, label in labels.items())


def make_ballot_field(limits: CharterLimits, selected: MethodChoice) -> FormField:
    """Make a quick poll's field "People choose", without a method that the rules reserve for decisions."""
    choices = []
    for ballot, label in BALLOT_PARAM.labels:
        rules = limits.find_rules(VotingMethod.SCORE if ballot is QuickBallot.DOTS else VotingMethod(ballot))
        if ballot == selected or rules is None or rules.can_be_informal:
            choices.append(Suggestion(ballot, label))
    return FormField(
        "ballot",
        BALLOT_PARAM.description,
        FieldType.SELECT,
        choices=tuple(choices),
        value=selected,
        required=True,
        section=1,
    )
