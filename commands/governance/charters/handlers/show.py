"""Handlers that show a group's charter and the available presets."""

from __future__ import annotations

from datetime import timedelta
from functools import partial

from bot.contracts.interactions import Reply
from bot.domain.charters import Charter
from bot.domain.members import GroupStatus
from bot.errors import not_found_error
from bot.framework.calls import button_for, unparsed
from bot.framework.feature import RelatedDetails
from bot.framework.permissions import can_use_command
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.i18n import LazyText, Text
from bot.rendering.phrases import format_charter_title
from commands.common.context import Context
from commands.governance.charters.commands import ProposeCharter, ShowCharter
from commands.governance.charters.domain import format_overrides
from commands.governance.charters.selectors import load_presets
from commands.governance.charters.views import overview
from commands.polls.selectors import group_rules
from commands.polls.selectors.charter_limits import get_binding_poll_duration
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.polls import polls
from storage.polls.polls import Poll

router = CommandRouter()


CHARTER_CHANGE_POLL_KIND = "charter"
"""The poll kind used for charter changes, if the charter in force defines it."""


@router.command()
def show_charter(ctx: Context, command: ShowCharter) -> Reply:
    """Show the charter in force, an earlier version of it, or a preset."""
    stored = charters.get_current(ctx.tx, ctx.group.id)
    if command.preset is not None:
        return _show_preset(ctx, command, stored)
    selected = stored
    if command.version:
        versions = {adopted.version: adopted for adopted in charters.list_adopted(ctx.tx, ctx.group.id)}
        if command.version not in versions:
            raise not_found_error(Text("Version {version} of the charter was not found.", version=command.version))
        selected = versions[command.version]
    charter = selected.rules
    assert selected.version is not None
    assert selected.adopted_at is not None
    if not command.all_ and selected.id == stored.id:
        is_forming = ctx.group.status is GroupStatus.FORMING
        other_preset = next(name for name in load_presets() if name != charter.preset)
        return overview.render_charter_summary(
            ctx.group,
            charter,
            describe_quorum(ctx, charter),
            selected.version,
            selected.adopted_at,
            other_preset,
            is_forming=is_forming,
            is_coordinator=ctx.is_coordinator,
        )
    history = [
        (adopted.version, format_charter_title(adopted.rules), adopted.adopted_at)
        for adopted in charters.list_adopted(ctx.tx, ctx.group.id)
        if adopted.version is not None and adopted.adopted_at is not None
    ]
    return overview.render_charter_version(
        ctx.group,
        charter,
        describe_quorum(ctx, charter),
        selected.version,
        selected.adopted_at,
        format_overrides(selected.overrides),
        history,
    )


def describe_quorum(ctx: Context, charter: Charter) -> LazyText:
    """Describe the quorum that an ordinary poll would have under a charter, in the group as it is now."""
    return group_rules.describe_group_quorum(ctx.tx, ctx.group.id, charter.default_poll_policy, ctx.now)


def get_charter_poll_kind(charter: Charter) -> str:
    """Return the kind of poll in which a charter is changed, which is "" unless it defines one for that."""
    return CHARTER_CHANGE_POLL_KIND if CHARTER_CHANGE_POLL_KIND in charter.policies_by_poll_kind else ""


def get_charter_poll_duration(charter: Charter) -> timedelta:
    """Return how long members have to vote on a change to a charter."""
    return get_binding_poll_duration(charter.get_policy(get_charter_poll_kind(charter)))


def _show_preset(ctx: Context, command: ShowCharter, stored: StoredCharter) -> Reply:
    assert command.preset is not None
    return overview.render_preset(
        ctx.group,
        command.preset,
        describe_quorum(ctx, command.preset),
        list(load_presets().values()),
        stored.rules,
        can_propose=can_use_command(ctx, get_signature(ProposeCharter)),
        in_full=command.all_,
    )


def get_charter_poll_details(ctx: Context, poll: Poll) -> RelatedDetails:
    """Return a button that shows the proposed preset, for the details of a poll on a charter."""
    stored = charters.get_proposed(ctx.tx, poll) if poll.purpose == polls.CHARTER_BINDING_POLL_KIND else None
    if stored is None:
        return RelatedDetails()
    read = button_for(
        Text("View these rules"), partial(ShowCharter, preset=unparsed(stored.rules.preset), all_=True), ctx.group.id
    )
    return RelatedDetails(buttons=(read,))
