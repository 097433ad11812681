"""Shows the rules of a group, and others that it could use."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import timedelta

from bot.blocks import make_button
from bot.errors import invalid_argument, not_found
from bot.framework.context import CommandContext, MessageContext
from bot.framework.feature import RelatedDetails, SuggestionFilter
from bot.framework.summaries import SummaryContext, SummaryItem
from bot.i18n import Code, LazyText, Text, join_and
from bot.i18n.input_words import matches_text
from bot.models.charter_values import QuorumRule
from bot.models.charters import Charter, load_charter
from bot.models.interactions import MessageContent, Reply, Suggestion
from bot.models.members import Group, GroupStatus, Role
from bot.rendering.phrases import rules_name
from commands.governance.charters.commands import Current
from commands.governance.charters.lookup import near_names, presets
from commands.governance.charters.views import overview
from commands.polls.api.opening import group_rules
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.members import people
from storage.polls.polls import Poll
from storage.session import UnitOfWork

ADOPTED = "charter adopted"
"""The message that tells everybody; its subject is the charter's key."""
PURPOSE = "charter"
"""What a poll about a charter is for."""
_OPENING = ("poll open", "call", "meeting open")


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


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Charter:
    """A charter by its name, or by how only one begins: `ietf`."""
    wanted = typed.strip().casefold().replace(" ", "-").replace("_", "-")
    titled = (each for each in presets().values() if matches_text(typed, each.title))
    if found := presets().get(wanted) or next(titled, None):
        return found
    near = [presets()[name] for name in near_names(wanted)]
    begun = [each for each in near if each.preset.startswith(wanted)]
    if len(begun) == 1:
        return begun[0]
    if near:
        names = join_and(*map(rules_name, near))
        text = Text("I know no rules “{typed}”. Do you mean {near}?", typed=typed, near=names)
        if len(near) > 1:
            text = Text("This could mean {candidates}. Which one?", candidates=names)
        raise invalid_argument("preset", text, *((rules_name(each), each.preset) for each in near))
    names = join_and(*map(Code, presets()))
    raise not_found(Text("I know no rules “{typed}”. There are {names}.", typed=typed, names=names))


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    wanted = typed.strip().casefold()
    return [
        Suggestion(name, rules_name(each))
        for name, each in presets().items()
        if (wanted in name or wanted in each.title.casefold()) and suits(each)
    ]


def announced(context: MessageContext[UnitOfWork]) -> MessageContent | None:
    """To everybody: a coordinator chose another charter, before the first poll closed."""
    stored = charters.by_key(context.tx, context.subject)
    if stored is None or stored.version is None:
        return None
    group: Group = people.get_group(context.tx, stored.group_id)
    return MessageContent(overview.announced(group, load_charter(stored.rules)), group.reader, is_silent=True)


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """In the details of a poll about other rules: a button that shows these rules."""
    stored = charters.by_key(ctx.tx, poll.subject) if poll.purpose == PURPOSE else None
    if stored is None:
        return RelatedDetails()
    read = make_button(Text("Read these rules"), Current.path, ctx.group.id, preset=stored.preset, all="yes")
    return RelatedDetails(buttons=(read,))


def decided(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    for stored in charters.history(context.tx, context.group.id):
        if stored.version != 1 and stored.adopted_at is not None and stored.adopted_at > context.since:
            text = Text(
                "New rules: {charter}, version {version}.",
                charter=rules_name(load_charter(stored.rules)),
                version=stored.version or 0,
            )
            yield SummaryItem(stored.adopted_at, text)


def lets_members_ask(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """Whether the charter in force lets members open polls."""
    seat = ctx.membership_or_none
    if path not in _OPENING or seat is None or seat.acts_as.rank < Role.MEMBER.rank:
        return False
    return load_charter(charters.get_current(ctx.tx, ctx.group.id).rules).terms.openers == Role.MEMBER.value
