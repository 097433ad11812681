"""Mentioning the voting roles on a poll's card, which facilitators may do once a day."""

from __future__ import annotations

from bot.addresses import ChannelRef
from bot.errors import CommandError, invalid_argument_error
from bot.i18n import Text
from bot.models.interactions import Form
from bot.models.notifications import DAY
from commands.context import Context
from storage.members import role_mappings
from storage.polls import polls
from storage.polls.polls import PollBase
from storage.session import UnitOfWork

MENTION_PARAM_NAME = "mention"


def require_can_mention_voting_roles(ctx: Context) -> None:
    """Check that the caller is a facilitator, the group has voting roles, and none was mentioned for a day."""
    if not ctx.membership.can_facilitate:
        raise invalid_argument_error(MENTION_PARAM_NAME, Text("Only facilitators can mention all eligible voters."))
    if not role_mappings.list_voting_role_names(ctx.tx, ctx.group.id):
        raise invalid_argument_error(
            MENTION_PARAM_NAME,
            Text(
                "Convenor cannot @mention all eligible voters, because this group has no Slack or Discord"
                " role with voting rights."
            ),
        )
    if polls.find_role_mentioning_poll_id(ctx.tx, ctx.group.id, ctx.now - DAY) is not None:
        raise invalid_argument_error(
            MENTION_PARAM_NAME,
            Text("You can mention all eligible voters only once a day. Post the poll without the mention."),
        )


def hide_mention_checkbox_if_unusable(ctx: Context, form: Form) -> Form:
    """Remove the mention checkbox from a form if mentioning is not allowed or would notify nobody."""
    try:
        require_can_mention_voting_roles(ctx)
        if ctx.request.platform_info.can_notify_roles:
            return form
    except CommandError:
        pass
    return form.remove_fields(MENTION_PARAM_NAME)


def list_mentioned_role_ids(tx: UnitOfWork, poll: PollBase, address: str) -> tuple[str, ...]:
    """List the platform roles that a poll's card mentions in a channel."""
    if not poll.mentions_roles:
        return ()
    channel = ChannelRef.parse(address)
    workspace = role_mappings.get_workspace_address(channel)
    return tuple(
        mapping.platform_role_id
        for mapping in role_mappings.list_for_group(tx, poll.group_id)
        if mapping.gives_vote and mapping.workspace == workspace
    )
