"""How a group starts on the web: with a page in place of a channel, a first question, and people."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import chain, count
from typing import Any

from bot.addresses import ChannelRef
from bot.blocks import Button, ButtonRow, ButtonStyle, Paragraph, make_button
from bot.dates.timezones import get_timezone
from bot.errors import CommandError, FieldError, permission_denied
from bot.framework.buttons import page_link
from bot.framework.context import CommandContext
from bot.i18n import Bold, Text
from bot.models.interactions import FieldType, Form, FormField, Reply
from bot.models.members import own_zone
from bot.models.notifications import in_a_week
from bot.parse import quorum
from commands.general.groups.commands import ABOUT, CITY_HINT, PASTED, QUESTION, WHAT_FOR, Create, Rules
from commands.general.groups.rules import address_of, is_address
from storage.groups import groups
from storage.session import UnitOfWork

ALONE = 3
"""Groups of one person that nobody else has joined yet."""


def is_on_web(ctx: CommandContext[UnitOfWork]) -> bool:
    return ctx.tx.capabilities.get(ctx.request.channel).has_pages


def at_its_page(ctx: CommandContext[UnitOfWork], name: str) -> CommandContext[UnitOfWork]:
    """The same, asked on the page that the group will have. Raises CommandError for who may not start one."""
    _may_start(ctx)
    address = next(
        each for each in _addresses(name) if groups.find_by_channel(ctx.tx, str(_page(each))) is None
    )
    # Invitations say who sends them.
    if ctx.web is not None and ctx.request.known.mail and not ctx.web.address_of(ctx.tx, ctx.account):
        ctx.web.keep(ctx.tx, ctx.account, ctx.request.known.mail)
    return replace(ctx, request=replace(ctx.request, channel=_page(address)))


def _may_start(ctx: CommandContext[UnitOfWork]) -> None:
    if not ctx.request.known.may_start:
        raise permission_denied(Text("Groups here are started by people who belong to one."))
    alone = 0 if ctx.person.id is None else groups.started_alone(ctx.tx, ctx.person.id)
    if alone >= ALONE:
        raise CommandError(
            Text("Nobody has joined {n} of your groups yet. Invite people there first.", n=alone)
        )


def _page(address: str) -> ChannelRef:
    return ChannelRef.for_page(address)


def _addresses(name: str) -> Iterator[str]:
    """What the name suggests, then the same with a number."""
    wanted = address_of(name)[:34].strip("-") or "group"
    yield from filter(is_address, chain([wanted], (f"{wanted}-{number}" for number in count(2))))


def first_steps(ctx: CommandContext[UnitOfWork], command: Create) -> Reply | None:
    """Asks the first question and invites people, as somebody would do it next."""
    name, mark = page_link(ctx.group.name, ctx.group.address), ctx.group.mark
    ready = Paragraph(Text("{ready}", ready=Bold(Text("{group} is ready.", group=name))))
    done = None
    if command.ask:
        closes = in_a_week(ctx.now, ctx.locale.zone).astimezone(get_timezone(ctx.locale.zone))
        done = _does(ctx, "ask", "poll open", question=command.ask, closes=f"{closes:%Y-%m-%d %H:%M}")
    if command.people:
        send = {"send": "yes"} if command.send else {}
        done = _does(ctx, "people", "member import", list=command.people, **send)
        if not command.send:
            return done
    if done is None and is_on_web(ctx):
        ask = Button(Text("Ask a first question"), "poll open", mark, ButtonStyle.PRIMARY)
        return Reply.of(ready.text, ask, Button(Text("Invite people"), "member import", mark))
    return done and replace(done, blocks=(ready, *done.blocks, *_choice(ctx)))


def _choice(ctx: CommandContext[UnitOfWork]) -> tuple[ButtonRow, ...]:
    """Who starts a group speaks for nobody yet, and may want to."""
    if not is_on_web(ctx) or not groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        return ()
    return (
        ButtonRow(
            (make_button(Text("Choose my stakeholder group"), "member join", ctx.group.id, window="yes"),)
        ),
    )


def _does(ctx: CommandContext[UnitOfWork], field: str, path: str, **values: str) -> Reply:
    """Presses a button. What is wrong is told at the field from which it came."""
    try:
        return ctx.invoke_button(
            Button(Text("Next", context="page"), path, (*ctx.group.mark, *values.items()))
        )
    except CommandError as refusal:
        raise CommandError(refusal.text, refusal.why, (FieldError(field, refusal.text),)) from refusal


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """The first form has all but the city. The last step asks for that, and whether to begin."""
    _may_start(ctx)
    fields, given = {field.name: field for field in form.fields}, ctx.request.given
    city = replace(fields["zone"], required=True, hint=CITY_HINT, value=given.get("zone", ""))
    if known.get("send"):
        submit = Text("Start and invite") if known.get("people") else Text("Start group")
        title = Text("Start {group}", group=known.get("name", ""))
        has_zone = known.get("zone") or (not city.value and own_zone(ctx.person, ctx.request.known))
        return replace(form, title=title, question=title, submit=submit, fields=() if has_zone else (city,))
    name, rules = fields["name"], replace(fields["rules"], required=True, hint=None)
    ask = FormField("ask", Text("First question"), hint=Text("It stands in the invitation."), most=QUESTION)
    people = FormField(
        "people",
        Text("Who else?"),
        FieldType.LONG,
        most=PASTED,
        hint=Text("One per line: name, e-mail address, stakeholder group. Or paste a table."),
    )
    named = " | ".join(known.get("stakeholders", ()))
    stakeholders = (FormField("stakeholders", Text("Stakeholder groups"), value=named),) if named else ()
    typed = given.get("turnout", "")
    asked = (
        name,
        FormField(
            "about", WHAT_FOR, hint=Text("One sentence. It stands on the page of the group."), most=ABOUT
        ),
        ask,
        people,
        replace(rules, value=rules.value or Rules.MAJORITY.value),
        quorum.number_field(typed) if quorum.asks_for_number(typed) else quorum.menu(known.get("turnout")),
        *stakeholders,
        *((city,) if city.value else ()),
    )
    form = replace(form, title=Text("Start a group"), submit=Text("Continue"), fields=asked)
    return form.filled({**given, "turnout": ""})
