"""What happens when the vote on a charter ends."""

from bot.framework.events import PollEndReason
from commands.common.context import Context
from commands.governance.charters import services
from commands.polls.domain.events import BindingPollEnded
from storage import audit
from storage.audit_kinds import CharterAudit
from storage.charters import charters
from storage.polls import polls


def adopt_charter_if_poll_passed(ctx: Context, event: BindingPollEnded) -> None:
    """Adopt the proposed charter if its poll passed, and otherwise log the rejection. Other polls are ignored."""
    poll = event.poll
    if poll.purpose != polls.CHARTER_BINDING_POLL_KIND:
        return
    stored = charters.get_proposed(ctx.tx, poll)
    if event.end_reason is PollEndReason.PASSED:
        services.adopt_after_vote(ctx, stored, poll)
    else:
        facts = {"poll": poll.short_id, "preset": stored.rules.preset, "cause": event.end_reason.value}
        audit.append_entry(
            ctx.tx, ctx.group.id, CharterAudit.REJECTED, ctx.now, actor=None, subject=poll.short_id, facts=facts
        )
