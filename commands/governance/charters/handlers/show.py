"""Shows the rules of a group, and others that it could use."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import timedelta

from bot.blocks import button
from bot.errors import malformed, not_found
from bot.framework.feature import Call, MessageContext, RelatedDetails, Suits
from bot.framework.summaries import Item, ReportContext
from bot.i18n import Code, Text, Words, listing
from bot.i18n.input_words import means
from bot.models.charter_values import Turnout
from bot.models.charters import Charter, read_charter
from bot.models.interactions import Reply, Suggestion, View
from bot.models.members import Group, Role, Stage
from bot.rendering.phrases import rules_name
from commands.governance.charters.commands import Current
from commands.governance.charters.lookup import near_names, presets
from commands.governance.charters.views import overview
from commands.polls.api.opening import group_rules
from storage.charters import charters
from storage.charters.charters import StoredCharter
from storage.members import people
from storage.polls.polls import Poll
from storage.session import Session

ADOPTED = "charter adopted"
"""The message that tells everybody; its subject is the charter's key."""
PURPOSE = "charter"
"""What a poll about a charter is for."""
_OPENING = ("poll open", "call", "meeting open")


def current(call: Call[Session], command: Current) -> Reply:
    """The rules in force, an earlier version of them, or others that the group could use."""
    stored = charters.in_force(call.tx, call.group.id)
    if command.preset is not None:
        return _other(call, command, stored)
    wanted = stored
    if command.version:
        versions = {each.version: each for each in charters.history(call.tx, call.group.id)}
        if command.version not in versions:
            raise not_found(Text("There is no version {version}.", version=command.version))
        wanted = versions[command.version]
    charter = read_charter(wanted.rules)
    assert wanted.version is not None
    assert wanted.adopted_at is not None
    if not command.all_ and wanted.id == stored.id:
        forming = call.group.stage is Stage.FORMING
        other = next(name for name in presets() if name != charter.preset)
        return overview.rules(
            call.group, charter, how_many_vote(call, charter), wanted.version, wanted.adopted_at, other,
            forming=forming, coordinates=call.coordinates,
        )  # fmt: skip
    versions_kept = [
        (each.version, rules_name(read_charter(each.rules)), each.adopted_at)
        for each in charters.history(call.tx, call.group.id)
        if each.version is not None and each.adopted_at is not None
    ]
    return overview.version(
        call.group, charter, wanted.version, wanted.adopted_at, wanted.overrides, versions_kept
    )


def needed_now(call: Call[Session], turnout: Turnout, method: str) -> group_rules.Needed:
    """How many would have to vote in a poll that opens now, and takes a week."""
    return group_rules.needed_in(
        call.tx, call.group.id, turnout, method, call.at, call.at + timedelta(days=7)
    )


def how_many_vote(call: Call[Session], charter: Charter) -> Words | None:
    """Under these rules, in this group. None where the rules have no such number."""
    terms = charter.terms
    if terms.turnout is None:
        return None
    method = terms.methods[0]
    return group_rules.turnout_words(terms.turnout, method, needed_now(call, terms.turnout, method))


def _other(call: Call[Session], command: Current, stored: StoredCharter) -> Reply:
    assert command.preset is not None
    return overview.preset(
        call.group,
        command.preset,
        list(presets().values()),
        read_charter(stored.rules),
        coordinates=call.coordinates and call.group.stage is not Stage.CLOSED,
        whole=command.all_,
    )


def find(call: Call[Session], typed: str, is_key: bool) -> Charter:
    """A charter by its name, or by how only one begins: `ietf`."""
    wanted = typed.strip().casefold().replace(" ", "-").replace("_", "-")
    titled = (each for each in presets().values() if means(typed, each.title))
    if found := presets().get(wanted) or next(titled, None):
        return found
    near = [presets()[name] for name in near_names(wanted)]
    begun = [each for each in near if each.preset.startswith(wanted)]
    if len(begun) == 1:
        return begun[0]
    if near:
        names = listing(*map(rules_name, near))
        text = Text("I know no rules “{typed}”. Do you mean {near}?", typed=typed, near=names)
        if len(near) > 1:
            text = Text("This could mean {candidates}. Which one?", candidates=names)
        raise malformed("preset", text, *((rules_name(each), each.preset) for each in near))
    names = listing(*map(Code, presets()))
    raise not_found(Text("I know no rules “{typed}”. There are {names}.", typed=typed, names=names))


def suggest(call: Call[Session], typed: str, suits: Suits) -> Sequence[Suggestion]:
    wanted = typed.strip().casefold()
    return [
        Suggestion(name, rules_name(each))
        for name, each in presets().items()
        if (wanted in name or wanted in each.title.casefold()) and suits(each)
    ]


def announced(context: MessageContext[Session]) -> View | None:
    """To everybody: a coordinator chose another charter, before the first poll closed."""
    stored = charters.by_key(context.tx, context.subject)
    if stored is None or stored.version is None:
        return None
    group: Group = people.group_of(context.tx, stored.group_id)
    return View(overview.announced(group, read_charter(stored.rules)), group.reader, is_silent=True)


def within(call: Call[Session], poll: Poll) -> RelatedDetails:
    """In the details of a poll about other rules: a button that shows these rules."""
    stored = charters.by_key(call.tx, poll.subject) if poll.purpose == PURPOSE else None
    if stored is None:
        return RelatedDetails()
    read = button(Text("Read these rules"), Current.path, call.group.id, preset=stored.preset, all="yes")
    return RelatedDetails(buttons=(read,))


def decided(context: ReportContext[Session]) -> Iterable[Item]:
    for stored in charters.history(context.tx, context.group.id):
        if stored.version != 1 and stored.adopted_at is not None and stored.adopted_at > context.since:
            text = Text(
                "New rules: {charter}, version {version}.",
                charter=rules_name(read_charter(stored.rules)),
                version=stored.version or 0,
            )
            yield Item(stored.adopted_at, text)


def lets_members_ask(call: Call[Session], path: str) -> bool:
    """Whether the charter in force lets members open polls."""
    seat = call.seat_or_none
    if path not in _OPENING or seat is None or seat.acts_as.rank < Role.MEMBER.rank:
        return False
    return read_charter(charters.in_force(call.tx, call.group.id).rules).terms.openers == Role.MEMBER.value
