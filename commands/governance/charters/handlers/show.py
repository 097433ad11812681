"""Handlers that show a group's charter and the available presets."""

from __future__ import annotations

from datetime import timedelta

from bot.blocks import make_button
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails
from bot.i18n import LazyText, Text
from bot.models.charter_values import QuorumRule
from bot.models.charters import Charter, load_charter
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from bot.rendering.phrases import rules_name
from commands.governance.charters.commands import Current
from commands.governance.charters.lookup import presets
from commands.governance.charters.views import overview
from commands.polls.api.opening import group_rules
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.polls.polls import Poll
from storage.session import UnitOfWork

PURPOSE = "charter"
"""The `purpose` of a poll that decides on a charter."""


def current(ctx: CommandContext[UnitOfWork], command: Current) -> Reply:
    """Show the charter in force, an earlier version of it, or a preset."""
    stored = charters.get_current(ctx.tx, ctx.group.id)
    if command.preset is not None:
        return _other(ctx, command, stored)
    selected = stored
    if command.version:
        versions = {adopted.version: adopted for adopted in charters.history(ctx.tx, ctx.group.id)}
        if command.version not in versions:
            raise not_found(Text("There is no version {version}.", version=command.version))
        selected = versions[command.version]
    charter = load_charter(selected.rules)
    assert selected.version is not None
    assert selected.adopted_at is not None
    if not command.all_ and selected.id == stored.id:
        is_forming = ctx.group.stage is GroupStatus.FORMING
        other_preset = next(name for name in presets() if name != charter.preset)
        return overview.rules(
            ctx.group,
            charter,
            how_many_vote(ctx, charter),
            selected.version,
            selected.adopted_at,
            other_preset,
            forming=is_forming,
            coordinates=ctx.is_coordinator,
        )
    history = [
        (adopted.version, rules_name(load_charter(adopted.rules)), adopted.adopted_at)
        for adopted in charters.history(ctx.tx, ctx.group.id)
        if adopted.version is not None and adopted.adopted_at is not None
    ]
    return overview.version(
        ctx.group, charter, selected.version, selected.adopted_at, selected.overrides, history
    )


def needed_now(ctx: CommandContext[UnitOfWork], turnout: QuorumRule, method: str) -> group_rules.Needed:
    """Return how many members would have to vote in a one-week poll that opens now."""
    return group_rules.needed_in(ctx.tx, ctx.group.id, turnout, method, ctx.now, ctx.now + timedelta(days=7))


def how_many_vote(ctx: CommandContext[UnitOfWork], charter: Charter) -> LazyText | None:
    """Describe a charter's quorum for the group's current size, or return None if it has no such rule."""
    policy = charter.terms
    if policy.turnout is None:
        return None
    method = policy.methods[0]
    return group_rules.turnout_words(policy.turnout, method, needed_now(ctx, policy.turnout, method))


def _other(ctx: CommandContext[UnitOfWork], command: Current, stored: StoredCharter) -> Reply:
    assert command.preset is not None
    return overview.preset(
        ctx.group,
        command.preset,
        list(presets().values()),
        load_charter(stored.rules),
        coordinates=ctx.is_coordinator and ctx.group.stage is not GroupStatus.CLOSED,
        whole=command.all_,
    )


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Return a button that shows the proposed preset, for the details of a poll on a charter."""
    stored = charters.by_key(ctx.tx, poll.subject) if poll.purpose == PURPOSE else None
    if stored is None:
        return RelatedDetails()
    read = make_button(Text("Read these rules"), Current.path, ctx.group.id, preset=stored.preset, all="yes")
    return RelatedDetails(buttons=(read,))
