"""The announcement of a newly adopted charter."""

from bot.contracts.interactions import MessageContent
from bot.domain.members import GroupProfile
from bot.framework.context import MessageContext
from commands.governance.charters.views import overview
from storage.charters import charters
from storage.members import people
from storage.session import UnitOfWork

CHARTER_ADOPTED_MESSAGE_KIND = "charter adopted"
"""The message kind of the announcement. Its subject is the charter's key."""


def render_adoption_message(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """Render the announcement of a charter that a coordinator chose while the group was forming.

    Returns:
        None if the charter does not exist or was not adopted.
    """
    stored = charters.find_by_key(context.tx, context.subject)
    if stored is None or stored.version is None:
        return None
    group: GroupProfile = people.get_group(context.tx, stored.group_id)
    return MessageContent(
        overview.render_charter_announcement(group, stored.rules),
        group.locale,
        is_silent=True,
    )
