"""Charter changes in digests, and the group's own words that publishing carries over."""

from collections.abc import Iterable, Iterator
from datetime import datetime

from bot.domain.charters import RESERVED_POLL_KINDS
from bot.framework.calls import button_for
from bot.framework.hooks import LastingText
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Text
from bot.rendering.phrases import format_charter_title
from commands.governance.charters.commands import ShowCharter
from storage.charters import charters
from storage.polls import binding_polls, polls
from storage.session import UnitOfWork


def list_charter_change_digest_lines(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """Yield a digest line for each charter adopted since the period began, except the group's first."""
    for stored in charters.list_adopted(context.tx, context.group.id):
        if stored.version != 1 and stored.adopted_at is not None and stored.adopted_at > context.since:
            text = Text(
                "New decision rules: {charter}, version {version}.",
                charter=format_charter_title(stored.rules),
                version=stored.version or 0,
            )
            yield SummaryItem(stored.adopted_at, text)


def list_lasting_texts(tx: UnitOfWork, group_id: int, now: datetime) -> Iterator[LastingText]:
    """Yield the names of the group's own kinds of decision, because visitors see the rules in force.

    That includes the kinds which an open vote may yet put into force.
    """
    votes = binding_polls.list_open_by_binding_kind(tx, group_id, polls.CHARTER_BINDING_POLL_KIND)
    lasting = (charters.get_current(tx, group_id), *(charters.get_proposed(tx, vote) for vote in votes))
    kinds = {override.kind for stored in lasting for override in stored.overrides if override.kind}
    if names := sorted(kinds.difference(RESERVED_POLL_KINDS)):
        label = Text("Decision rules")
        yield LastingText("", tuple(names), (button_for(label, ShowCharter, group_id),), label=label)
