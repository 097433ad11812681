"""Refusing the settings of a poll that are valid, but would have no effect."""

from bot.domain.polls.methods import VotingMethod
from bot.domain.polls.poll_rules import PollRules, RollSize, sum_roll_sizes
from bot.domain.polls.quorums import Quorum
from bot.errors import invalid_argument_error
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.commands.opening import OpenPoll
from commands.polls.domain.counting.quorum import count_quorum
from commands.polls.domain.settings import METHODS_WITHOUT_QUORUM
from commands.polls.services.opening.method_options import require_available_voters
from commands.polls.services.opening.start import plan_opening_of_prepared
from commands.polls.services.opening.validation import PreparedPoll

_NO_QUORUM_NOTICE = Text(
    "This quorum would have no effect, because this type of poll does not pass or fail. Remove it."
)


def require_effective_settings(ctx: Context, command: OpenPoll, prepared: PreparedPoll) -> None:
    """Check that a new poll would apply each of the settings that its proposer has entered.

    Raises:
        CommandError: A setting would have no effect. The error says why.
    """
    for name in ("group_quorum", "groups", "group_threshold", "publish"):
        if getattr(command, name) and (reason := _find_reason_to_ignore(ctx, name, prepared)):
            raise invalid_argument_error(name, reason)
    if command.quorum is not None:
        plan = plan_opening_of_prepared(ctx, prepared)
        require_effective_quorum(command.quorum, plan.rules, sum_roll_sizes(plan.roll_sizes))


def _find_reason_to_ignore(ctx: Context, name: str, prepared: PreparedPoll) -> Text | None:
    poll = prepared.poll
    if name == "publish":
        text = Text("Only a secret ranked vote has anonymous ballots to publish. Remove this setting.")
        return None if poll.rules.is_secret and poll.method is VotingMethod.RANKED else text
    if poll.method in METHODS_WITHOUT_QUORUM or (name == "groups" and not poll.method.traits.is_decided_by_count):
        return _NO_QUORUM_NOTICE
    has_groups = any(size.stakeholder_name for size in prepared.roll_sizes)
    if not (has_groups or ctx.tx.list_joinable_stakeholders(poll.group_id)):
        return Text("This setting would have no effect, because your group has no stakeholder groups. Remove it.")
    return None


def require_effective_quorum(requested: Quorum, rules: PollRules, roll: RollSize) -> None:
    """Check that a requested quorum can be met, and would have an effect.

    Raises:
        CommandError: The voting method has no quorum, too few are available, or a higher one already applies.
    """
    if rules.method in METHODS_WITHOUT_QUORUM:
        raise invalid_argument_error("quorum", _NO_QUORUM_NOTICE)
    require_available_voters(requested, rules, roll)
    quorum = count_quorum(rules, roll, rules.decision_quorum)
    if requested.excludes_abstentions:
        quorum = rules.count_yes_or_no_quorum(roll)
    is_implied = any(other != requested and other.is_at_least_as_strict_as(requested) for other in rules.result_quorums)
    if is_implied or requested.count_required_votes(roll.eligible_count, roll.available_count) < quorum:
        text = Text(
            "This poll already has a quorum of {quorum}, so a lower one would have no effect. Enter a higher"
            " quorum, or leave it out.",
            quorum=quorum,
        )
        raise invalid_argument_error("quorum", text)
