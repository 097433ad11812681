"""Superseding a decision by a later one."""

from dataclasses import replace

from bot.errors import invalid_argument_error
from bot.i18n import Text
from commands.common.context import Context
from commands.polls.domain.records import is_vote
from commands.polls.selectors.outcome import get_outcome
from commands.polls.services.closing.announcing import announce_changed_outcome
from storage import audit
from storage.audit_kinds import DecisionAudit
from storage.decisions import decisions
from storage.decisions.decisions import Decision, DecisionStatus
from storage.engine import outbox
from storage.polls.polls import POLL_CARD_KIND, Poll


def supersede_by_vote(ctx: Context, poll: Poll, later_poll: Poll) -> None:
    """Supersede a poll's decision, if it is in force, by that of a later vote. The log names nobody as the actor."""
    decision, later = (decisions.find_for_poll(ctx.tx, each.id) for each in (poll, later_poll))
    if decision and decision.is_in_force and later:
        mark_superseded(replace(ctx, membership_or_none=None), decision, later)


def mark_superseded(ctx: Context, decision: Decision, later: Decision) -> None:
    """Mark a decision as superseded by a later, adopted decision, and announce that.

    Raises:
        CommandError: `later` is not later, was not adopted, or would replace a vote without being one.
    """
    if later.number <= decision.number:
        raise invalid_argument_error("by", Text("A decision can only be superseded by a later one."))
    if not get_outcome(ctx.tx, later.poll).is_adopted:
        raise invalid_argument_error(
            "by",
            Text(
                "{decision} was not adopted, so it cannot supersede another decision.",
                decision=later.short_id,
            ),
        )
    if is_vote(decision.poll) and not is_vote(later.poll):
        text = Text(
            "{decision} was decided by vote, so only another vote can supersede it.", decision=decision.short_id
        )
        raise invalid_argument_error("by", text)
    seq = audit.log_event(ctx, DecisionAudit.SUPERSEDED, decision, {"by": later.short_id})
    decision.mark_changed(seq, ctx.now)
    decision.state = DecisionStatus.SUPERSEDED
    decision.replaced_by_id = later.id
    announce_changed_outcome(ctx, decision.poll)
    outbox.refresh_cards(ctx.tx, POLL_CARD_KIND, decision.poll.key)
