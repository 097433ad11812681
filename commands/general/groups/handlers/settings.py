"""Shows and changes the settings of a group."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta
from typing import Any, Final

from bot.addresses import ChannelRef
from bot.blocks import Button, Paragraph, make_button
from bot.errors import CommandError, ErrorCode, FieldError, FormRequired, NothingChanged
from bot.framework.buttons import make_inverse_buttons
from bot.framework.context import CommandContext
from bot.framework.events import GroupZoneChanged
from bot.framework.undo import UNDO_PERIOD
from bot.i18n import Code, LazyText, ShortDay, Text, TimezoneCity, join_and, verbatim
from bot.i18n.catalog import get_native_name
from bot.i18n.input_words import keyword_set
from bot.models.audit_chain import AuditValue
from bot.models.interactions import FieldType, Form, FormField, Reply, RequestSource
from bot.models.members import Group, JoinPolicy, SpeakerOrder
from bot.parse.preferences import filled
from commands.general.groups import views
from commands.general.groups.commands import ABOUT, STAKEHOLDER, WHAT_FOR, Set
from commands.general.groups.handlers import seat_limits
from commands.general.groups.notifications import PUBLIC
from commands.general.groups.rules import Plan, address_of, is_address, plan
from storage.audit import append_entry
from storage.db.normalize import confusable_skeleton, normalize_name
from storage.digests import pinned_card
from storage.engine import outbox
from storage.groups import groups, subgroups
from storage.members import people
from storage.polls import polls
from storage.session import UnitOfWork


def refuse(faults: Sequence[FieldError]) -> None:
    """Raises CommandError with all that does not fit, if anything."""
    if faults:
        raise CommandError(faults[0].text, ErrorCode.MALFORMED, tuple(faults))


def unused_name(ctx: CommandContext[UnitOfWork], name: str, group_id: int | None = None) -> list[FieldError]:
    """What is wrong with a name. A group is named by it in private conversations, so two in one space cannot share
    one."""
    wanted, where = normalize_name(name), ctx.request.channel
    if not wanted:
        return [FieldError("name", Text("A name needs letters or numbers."))]
    if confusable_skeleton(name) == "convenor":
        return [FieldError("name", Text("People would take this group for me. Choose another name."))]
    here = groups.named_in(ctx.tx, str(ChannelRef(where.platform, where.space, "")), wanted)
    if any(each.id != group_id for each in here):
        taken = Text("There is a group called “{name}” here already. Choose another name.", name=name)
        return [FieldError("name", taken)]
    return []


# Changing them


def set_settings(ctx: CommandContext[UnitOfWork], command: Set) -> Reply:
    """The page where nothing is to change. Each setting that becomes another has its entry in the record."""
    tx, group = ctx.tx, ctx.group
    if command.reminders:  # Scripts may still type it.
        private = Text(
            "Reminders to vote are private. To remind the channel, press Remind voters in Details."
        )
        reply = set_settings(ctx, replace(command, reminders=""))
        return replace(reply, blocks=(Paragraph(private), *reply.blocks))
    if command == Set():
        return views.settings(group, seat_limits.in_words(ctx))
    if command.part_of or command.until:
        linked, others = _link(ctx, command), replace(command, part_of="", until=None)
        with suppress(NothingChanged):
            if others != Set():
                return Reply((*set_settings(ctx, others).blocks, *linked.blocks))
        return linked
    if command.address and command.public is None and group.public_from:
        command = replace(command, public=True)
    faults = unused_name(ctx, command.name, group.id) if command.name else []
    row = groups.get_row(tx, group.id)
    wanted = {
        "name": (command.name, group.name),
        "zone": (command.zone, group.zone),
        "language": (command.language, group.language),
        "joining": (command.joining or "", group.joining.value),
        "speakers": (command.speakers or "", row.speakers.value),
        "about": (command.about_, row.about),
    }
    changes = {name: (str(new), old) for name, (new, old) in wanted.items() if new not in ("", old)}
    if "language" in changes:
        faults += _cards_that_would_change(ctx, command.language)
    planned = _planned(ctx, group, command.stakeholders, faults)
    limits = _new_limits(ctx, command.places, faults)
    address = _address(ctx, command, faults)
    if command.joining is JoinPolicy.ROLES and not group.follows:
        example = Code("/member add @delegates")
        faults.append(
            FieldError("joining", Text("There are no roles yet. Add one first: {example}", example=example))
        )
    refuse(faults)
    publishes = command.public is (group.public_from is None) or address != group.address
    if not changes and planned is None and limits is None and not publishes:
        raise NothingChanged
    if (
        changes.get("joining", ("",))[0] == JoinPolicy.EVERYBODY
        and ctx.request.source is not RequestSource.PRESS
    ):
        everybody = make_button(
            Text("Let everybody join"), Set.path, group.id, joining=JoinPolicy.EVERYBODY.value
        )
        text = Text("One person can join with several addresses. Use this for advice, not for decisions.")
        raise CommandError(text, ErrorCode.INCOMPLETE, buttons=(everybody,))
    for name, (new, _) in changes.items():
        _set(ctx, name, new)
    if "zone" in changes:
        ctx.emit(GroupZoneChanged(command.zone))
    rows = [(_LABELS[name], _value(name, new)) for name, (new, _) in changes.items()]
    if planned is not None:
        names = _rearrange(ctx, planned)
        listed = Text("{names}", names=join_and(*names)) if names else Text("none", context="groups")
        rows.append((Text("Stakeholder groups"), listed))
    if limits is not None:
        seat_limits.save(ctx, limits)
        _entry(ctx, "places", seat_limits.as_typed(ctx))
        rows.append((Text("Places"), seat_limits.in_words(ctx) or Text("no limit")))
    if publishes:
        rows.append((Text("Public page"), _publish(ctx, address, public=bool(command.public))))
    pinned_card.refresh(ctx.tx, group.id)
    return views.changed(rows, _undo(group, changes) if len(rows) == len(changes) else ())


def _new_limits(
    ctx: CommandContext[UnitOfWork], typed: str, faults: list[FieldError]
) -> dict[int, str] | None:
    """None where the places stay as they are."""
    is_given = typed or ctx.request.given.get("places") == ""  # The window may have been emptied.
    if not is_given or typed == seat_limits.as_typed(ctx):
        return None
    limits = seat_limits.read(ctx, typed, faults)
    return None if limits == seat_limits.read(ctx, seat_limits.as_typed(ctx), []) else limits


def _cards_that_would_change(ctx: CommandContext[UnitOfWork], language: str) -> list[FieldError]:
    """A card shows the translation into the group's language. Another one would be an edit that no voter hears of."""
    for poll in polls.translated(ctx.tx, ctx.group.id, ctx.now - UNDO_PERIOD):
        if poll.translated.keys() & {language, ctx.group.language}:
            text = Text(
                "Voters would read another text of {poll}. Change the language when that poll is over.",
                poll=poll.short,
            )
            return [FieldError("language", text)]
    return []


def _link(ctx: CommandContext[UnitOfWork], command: Set) -> Reply:
    """To a larger group. The feature `family` does it."""
    group, link = ctx.group, subgroups.upward(ctx.tx, ctx.group.id)
    leaves = normalize_name(command.part_of) in _NONE
    if link is None and (leaves or not command.part_of):
        example = Code(Text('/group set part_of:Council until:"30 june"'))
        raise CommandError(
            Text("This group is not part of another one. To change that: {example}", example=example)
        )
    if link is not None and leaves:
        return ctx.invoke_button(make_button(Text("End link"), "family end", group.id, other=link.key))
    given = {"larger": command.part_of or people.get_group(ctx.tx, link.larger_id if link else 0).key}
    if command.until is not None:
        given["until"] = f"{command.until:%Y-%m-%dT%H:%M}Z"
    try:
        return ctx.invoke_button(make_button(Text("Send request"), "family join", group.id, **given))
    except CommandError as refusal:  # Its faults name parameters of that command.
        raise CommandError(refusal.text, refusal.why, buttons=refusal.buttons) from refusal


_NONE: Final = keyword_set("none, nobody, no, nothing, -")
_LABELS: Final = {
    "name": Text("Name"),
    "zone": Text("Time zone"),
    "language": Text("Language"),
    "joining": Text("Joining"),
    "speakers": Text("Speakers in meetings"),
    "about": Text("About"),
}


_JOINING: Final = {
    JoinPolicy.OPEN: Text("everybody in the channel can join"),
    JoinPolicy.APPROVED: Text("a coordinator lets people in"),
    JoinPolicy.EVERYBODY: Text("everybody can join, also on the web"),
    JoinPolicy.ROLES: Text("only who has one of the roles"),
}


_SPEAKING: Final = {
    SpeakerOrder.FAIR: Text("fair order"),
    SpeakerOrder.ASKED: Text("order of asking"),
}


def _value(name: str, value: str) -> LazyText:
    match name:
        case "zone":
            return Text("{city}", city=TimezoneCity(value))
        case "language":
            return verbatim(get_native_name(value))
        case "joining":
            return _JOINING[JoinPolicy(value)]
        case "speakers":
            return _SPEAKING[SpeakerOrder(value)]
        case _:
            return verbatim(value)


def _set(ctx: CommandContext[UnitOfWork], name: str, value: str) -> None:
    row = groups.get_row(ctx.tx, ctx.group.id)
    match name:
        case "name":
            groups.rename(ctx.tx, row.id, value)
        case "zone":
            row.zone = value
        case "language":
            row.language = value
        case "joining":
            row.joining = JoinPolicy(value)
        case "speakers":
            row.speakers = SpeakerOrder(value)
        case "about":
            row.about = value
        case "address":
            row.address = value
        case _:
            raise ValueError(f"unknown setting: {name}")
    _entry(ctx, name, value)


def _entry(ctx: CommandContext[UnitOfWork], setting: str, value: AuditValue) -> None:
    facts = {"setting": setting, "value": value}
    append_entry(ctx.tx, ctx.group.id, "group.set", ctx.now, by=ctx.membership.number, facts=facts)


def _undo(group: Group, changes: Mapping[str, tuple[str, str]]) -> tuple[Button, ...]:
    """What was can be had back with one press, unless it was empty or is too long for a button."""
    if not changes or any(old == "" for _, old in changes.values()):
        return ()
    back = tuple((name, old) for name, (_, old) in changes.items())
    return make_inverse_buttons(Set.path, *group.mark, *back)


def _planned(
    ctx: CommandContext[UnitOfWork], group: Group, wanted: Sequence[str], faults: list[FieldError]
) -> Plan | None:
    """None where the list stays as it is."""
    standing = groups.list_stakeholders(ctx.tx, group.id)
    is_emptied = ctx.request.given.get("stakeholders") == ""  # in the window
    if (not wanted and not is_emptied) or list(wanted) == [each.name for each in standing if not each.closed]:
        return None
    planned = plan(standing, wanted, normalize_name, STAKEHOLDER)
    faults += [FieldError("stakeholders", words) for words in planned.faults]
    return planned


def _rearrange(ctx: CommandContext[UnitOfWork], planned: Plan) -> list[str]:
    """Returns the names of the stakeholder groups."""
    tx, group = ctx.tx, ctx.group
    for each in planned.dropped:
        groups.change_stakeholder(tx, each.id, each.name, len(planned.placed), closed=True)
    for place, wanted in enumerate(planned.placed):
        if wanted.old is None:
            groups.add_stakeholder(tx, group.id, wanted.name, place)
        else:
            groups.change_stakeholder(tx, wanted.old.id, wanted.name, place, closed=False)
        if wanted.old is not None and wanted.old.name != wanted.name:
            facts = {"from": wanted.old.name, "to": wanted.name}
            append_entry(tx, group.id, "group.renamed", ctx.now, by=ctx.membership.number, facts=facts)
    names = [each.name for each in planned.placed]
    _entry(ctx, "stakeholders", [*names])
    return names


# The public page


NOTICE = timedelta(hours=48)
"""Between the decision that a group becomes public and the first thing that is."""


def _address(ctx: CommandContext[UnitOfWork], command: Set, faults: list[FieldError]) -> str:
    """The one that is given, or else the one that it has. Raises FormRequired where a press has to ask for it."""
    group = ctx.group
    if not command.public:
        return group.address
    if ctx.request.source is RequestSource.PRESS:
        raise FormRequired(Set.path, ctx.request.given)
    wanted = (command.address or group.address or address_of(group.name)).casefold()
    taken = groups.find_by_channel(ctx.tx, _page(wanted))
    fits = is_address(wanted) and (taken is None or taken.id == group.id)
    if not fits and not command.address:
        return f"group-{group.id}"  # Nobody chose one.
    if not is_address(wanted):
        faults.append(FieldError("address", Text("Use 2 to 40 letters, numbers and hyphens.")))
    elif not fits:
        faults.append(FieldError("address", Text("Another group has this address. Choose another one.")))
    return wanted


def _page(address: str) -> str:
    """The channel of a group on the web. It keeps each that it ever had: old addresses lead to the new one, and nobody
    else gets them."""
    return str(ChannelRef.for_page(address))


def _publish(ctx: CommandContext[UnitOfWork], address: str, *, public: bool) -> LazyText:
    """All channels are told, and there is time to say no."""
    tx, group, since = ctx.tx, ctx.group, ctx.group.public_from
    if public is (since is None):
        since = ctx.now + NOTICE if public else None
        _entry(ctx, "public", "yes" if public else "no")
        groups.get_row(tx, group.id).public_from = since
        groups.update_listing(tx, group.id)
        for home in groups.list_channel_addresses(tx, group.id):
            outbox.enqueue_message(tx, PUBLIC, group.key, home, ctx.now)
    if since is None:
        return Text("none", context="public page")
    if address != group.address:
        _set(ctx, "address", address)
        groups.add_channel(tx, group.id, _page(address), ctx.now)
    return Text("{address}, from {day}", address=address, day=ShortDay(since))


# The windows


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled with what is. To make the group public is a window of its own."""
    group = ctx.group
    if known.get("public") is False and group.public_from is not None:
        asks = Text("Remove the public page? What others have cited stays hidden, even if you publish again.")
        remove = make_button(Text("Remove public page"), Set.path, group.id, public="no")
        raise CommandError(asks, ErrorCode.INCOMPLETE, buttons=(remove,))
    if known.get("public"):
        value = ctx.request.given.get("address") or group.address or address_of(group.name)
        return replace(
            form,
            title=Text("Public page"),
            submit=Text("Make it public"),
            fields=(FormField("address", Text("Address"), required=True, value=value),),
            question=views.format_public_notice(ctx.now + NOTICE),
        )
    stakeholders = "\n".join(each.name for each in groups.list_open_stakeholders(ctx.tx, group.id))
    now = {"name": group.name, "stakeholders": stakeholders, "places": seat_limits.as_typed(ctx)}
    fields = (
        replace(each, value=each.value or now[each.name], required=each.name == "name")
        if each.name in now
        else filled(each, group.language, group.zone)
        for each in form.fields
        if stakeholders or each.name != "places"
    )
    form = replace(form, title=Text("Settings of the group"), fields=tuple(fields))
    if not ctx.tx.capabilities.get(ctx.request.channel).has_pages:  # A window in a chat has no room for it.
        return form
    about = FormField(
        "about", WHAT_FOR, FieldType.LONG, value=groups.get_row(ctx.tx, group.id).about, most=ABOUT
    )
    asked = {each.name: each for each in form.fields}
    first = [asked.pop(name) for name in ("name",) if name in asked]
    return replace(form, fields=(*first, asked.pop("about", about), *asked.values()))
