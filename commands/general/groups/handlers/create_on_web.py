"""Creating a group in the browser: with a page instead of a channel, a first poll and invitations."""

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
"""Groups that a person can have created without anybody else having joined them."""


def is_on_web(ctx: CommandContext[UnitOfWork]) -> bool:
    """Return whether the request comes from a platform on which groups have pages instead of channels."""
    return ctx.tx.capabilities.get(ctx.request.channel).has_pages


def at_its_page(ctx: CommandContext[UnitOfWork], name: str) -> CommandContext[UnitOfWork]:
    """Return a context whose channel is an unused page for a group with this name.

    The caller's email address is stored if it was not yet.

    Raises:
        CommandError: The caller may not create a group.
    """
    _may_start(ctx)
    address = next(
        candidate
        for candidate in _addresses(name)
        if groups.find_by_channel(ctx.tx, str(_page(candidate))) is None
    )
    # Invitations show the sender's address.
    if ctx.web is not None and ctx.request.known.mail and not ctx.web.address_of(ctx.tx, ctx.account):
        ctx.web.keep(ctx.tx, ctx.account, ctx.request.known.mail)
    return replace(ctx, request=replace(ctx.request, channel=_page(address)))


def _may_start(ctx: CommandContext[UnitOfWork]) -> None:
    if not ctx.request.known.may_start:
        raise permission_denied(Text("Groups here are started by people who belong to one."))
    solo_count = 0 if ctx.person.id is None else groups.started_alone(ctx.tx, ctx.person.id)
    if solo_count >= ALONE:
        raise CommandError(
            Text("Nobody has joined {n} of your groups yet. Invite people there first.", n=solo_count)
        )


def _page(address: str) -> ChannelRef:
    return ChannelRef.for_page(address)


def _addresses(name: str) -> Iterator[str]:
    """Yield the page address derived from a name, followed by numbered variants of it."""
    slug = address_of(name)[:34].strip("-") or "group"
    yield from filter(is_address, chain([slug], (f"{slug}-{number}" for number in count(2))))


def first_steps(ctx: CommandContext[UnitOfWork], command: Create) -> Reply | None:
    """Open the first poll and invite the people that were entered when the group was created.

    Returns:
        The reply to show, or None for a group in a chat for which neither was entered.
    """
    name, group_payload = page_link(ctx.group.name, ctx.group.address), ctx.group.mark
    ready = Paragraph(Text("{ready}", ready=Bold(Text("{group} is ready.", group=name))))
    reply = None
    if command.ask:
        closes_at = in_a_week(ctx.now, ctx.locale.zone).astimezone(get_timezone(ctx.locale.zone))
        reply = _does(ctx, "ask", "poll open", question=command.ask, closes=f"{closes_at:%Y-%m-%d %H:%M}")
    if command.people:
        send = {"send": "yes"} if command.send else {}
        reply = _does(ctx, "people", "member import", list=command.people, **send)
        if not command.send:
            return reply
    if reply is None and is_on_web(ctx):
        ask_button = Button(Text("Ask a first question"), "poll open", group_payload, ButtonStyle.PRIMARY)
        return Reply.of(ready.text, ask_button, Button(Text("Invite people"), "member import", group_payload))
    return reply and replace(reply, blocks=(ready, *reply.blocks, *_choice(ctx)))


def _choice(ctx: CommandContext[UnitOfWork]) -> tuple[ButtonRow, ...]:
    """Offer the founder a button to choose a stakeholder group, since they do not belong to one yet."""
    if not is_on_web(ctx) or not groups.list_open_stakeholders(ctx.tx, ctx.group.id):
        return ()
    return (
        ButtonRow(
            (make_button(Text("Choose my stakeholder group"), "member join", ctx.group.id, window="yes"),)
        ),
    )


def _does(ctx: CommandContext[UnitOfWork], field: str, path: str, **values: str) -> Reply:
    """Run another command as a button click, and attach any error to `field` of the creation form."""
    try:
        return ctx.invoke_button(
            Button(Text("Next", context="page"), path, (*ctx.group.mark, *values.items()))
        )
    except CommandError as error:
        raise CommandError(error.text, error.why, (FieldError(field, error.text),)) from error


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Build the browser's forms for creating a group.

    The first asks for everything except the city. The last asks for the city if needed, and for confirmation.
    """
    _may_start(ctx)
    fields, raw_values = {field.name: field for field in form.fields}, ctx.request.given
    city = replace(fields["zone"], required=True, hint=CITY_HINT, value=raw_values.get("zone", ""))
    if known.get("send"):
        submit = Text("Start and invite") if known.get("people") else Text("Start group")
        title = Text("Start {group}", group=known.get("name", ""))
        has_timezone = known.get("zone") or (not city.value and own_zone(ctx.person, ctx.request.known))
        return replace(
            form, title=title, question=title, submit=submit, fields=() if has_timezone else (city,)
        )
    name, rules = fields["name"], replace(fields["rules"], required=True, hint=None)
    question_field = FormField(
        "ask", Text("First question"), hint=Text("It stands in the invitation."), most=QUESTION
    )
    people_field = FormField(
        "people",
        Text("Who else?"),
        FieldType.LONG,
        most=PASTED,
        hint=Text("One per line: name, e-mail address, stakeholder group. Or paste a table."),
    )
    stakeholder_names = " | ".join(known.get("stakeholders", ()))
    stakeholders = (
        (FormField("stakeholders", Text("Stakeholder groups"), value=stakeholder_names),)
        if stakeholder_names
        else ()
    )
    raw_quorum = raw_values.get("turnout", "")
    form_fields = (
        name,
        FormField(
            "about", WHAT_FOR, hint=Text("One sentence. It stands on the page of the group."), most=ABOUT
        ),
        question_field,
        people_field,
        replace(rules, value=rules.value or Rules.MAJORITY.value),
        quorum.number_field(raw_quorum)
        if quorum.asks_for_number(raw_quorum)
        else quorum.menu(known.get("turnout")),
        *stakeholders,
        *((city,) if city.value else ()),
    )
    form = replace(form, title=Text("Start a group"), submit=Text("Continue"), fields=form_fields)
    return form.filled({**raw_values, "turnout": ""})
