"""Shows the rules of a group, and others that it could use."""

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
"""What a poll about a charter is for."""


def current(ctx: CommandContext[UnitOfWork], command: Current) -> Reply:
    """The rules in force, an earlier version of them, or others that the group could use."""
    stored = charters.get_current(ctx.tx, ctx.group.id)
    if command.preset is not None:
        return _other(ctx, command, stored)
    wanted = stored
    if command.version:
        versions = {each.version: each for each in charters.history(ctx.tx, ctx.group.id)}
        if command.version not in versions:
            raise not_found(Text("There is no version {version}.", version=command.version))
        wanted = versions[command.version]
    charter = load_charter(wanted.rules)
    assert wanted.version is not None
    assert wanted.adopted_at is not None
    if not command.all_ and wanted.id == stored.id:
        forming = ctx.group.stage is GroupStatus.FORMING
        other = next(name for name in presets() if name != charter.preset)
        return overview.rules(
            ctx.group,
            charter,
            how_many_vote(ctx, charter),
            wanted.version,
            wanted.adopted_at,
            other,
            forming=forming,
            coordinates=ctx.is_coordinator,
        )
    versions_kept = [
        (each.version, rules_name(load_charter(each.rules)), each.adopted_at)
        for each in charters.history(ctx.tx, ctx.group.id)
        if each.version is not None and each.adopted_at is not None
    ]
    return overview.version(
        ctx.group, charter, wanted.version, wanted.adopted_at, wanted.overrides, versions_kept
    )


def needed_now(ctx: CommandContext[UnitOfWork], turnout: QuorumRule, method: str) -> group_rules.Needed:
    """How many would have to vote in a poll that opens now, and takes a week."""
    return group_rules.needed_in(ctx.tx, ctx.group.id, turnout, method, ctx.now, ctx.now + timedelta(days=7))


def how_many_vote(ctx: CommandContext[UnitOfWork], charter: Charter) -> LazyText | None:
    """Under these rules, in this group. None where the rules have no such number."""
    terms = charter.terms
    if terms.turnout is None:
        return None
    method = terms.methods[0]
    return group_rules.turnout_words(terms.turnout, method, needed_now(ctx, terms.turnout, method))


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
    """In the details of a poll about other rules: a button that shows these rules."""
    stored = charters.by_key(ctx.tx, poll.subject) if poll.purpose == PURPOSE else None
    if stored is None:
        return RelatedDetails()
    read = make_button(Text("Read these rules"), Current.path, ctx.group.id, preset=stored.preset, all="yes")
    return RelatedDetails(buttons=(read,))
