"""Creating a group in the browser: with a page instead of a channel, a first poll and invitations."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain, count
from typing import Any

from bot.addresses import ChannelRef
from bot.blocks import ButtonRow, Paragraph
from bot.contracts.interactions import FieldType, Form, FormField, Reply, Suggestion
from bot.domain.members import get_personal_timezone
from bot.domain.notifications import get_evening_in_a_week
from bot.errors import CommandError, FieldError, permission_denied_error
from bot.framework.buttons import make_page_link
from bot.framework.calls import Call, button_for, unparsed
from bot.i18n import Bold, StakeholderName, Text
from bot.parse import quorum
from bot.parse.member_lists import PastedMemberList, make_column_field
from commands.common.context import Context
from commands.community.groups.commands import (
    DESCRIPTION_LABEL,
    MAX_DESCRIPTION_LENGTH,
    MAX_FIRST_POLL_QUESTION_LENGTH,
    MAX_INVITEE_LIST_LENGTH,
    TIMEZONE_CITY_HINT,
    CharterPresetChoice,
    CreateGroup,
)
from commands.community.groups.domain import is_valid_page_slug, make_page_slug
from commands.community.members.commands import ImportMembers, JoinGroup
from commands.polls.commands.opening import OpenPoll
from storage.groups import groups

NO_STAKEHOLDER_GROUP = "-"
"""The choice of a founder who represents no stakeholder group."""
MAX_UNJOINED_GROUPS_PER_CREATOR = 3
"""Groups that a person can have created without anybody else having joined them."""


def is_request_from_browser(ctx: Context) -> bool:
    """Return whether the request comes from a platform on which groups have pages instead of channels."""
    return ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages


def make_context_for_new_group_page(ctx: Context, name: str) -> Context:
    """Return a context whose channel is an unused page for a group with this name.

    The caller's email address is stored if it was not yet.

    Raises:
        CommandError: The caller may not create a group.
    """
    _require_can_create(ctx)
    address = next(
        candidate
        for candidate in _generate_slugs(name)
        if groups.find_by_channel(ctx.tx, ChannelRef.for_page(candidate)) is None
    )
    # Invitations show the sender's address.
    if (
        ctx.web_links is not None
        and ctx.request.platform_info.email
        and not ctx.web_links.read_email_address(ctx.tx, ctx.account)
    ):
        ctx.web_links.save_email_address(ctx.tx, ctx.account, ctx.request.platform_info.email)
    return replace(ctx, request=replace(ctx.request, channel=ChannelRef.for_page(address)))


def _require_can_create(ctx: Context) -> None:
    if not ctx.request.platform_info.can_create_group:
        raise permission_denied_error(Text("Only members of an existing group can create a group on this server."))
    solo_count = 0 if ctx.person.id is None else groups.count_created_without_members(ctx.tx, ctx.person.id)
    if solo_count >= MAX_UNJOINED_GROUPS_PER_CREATOR:
        raise CommandError(
            Text(
                "You already have {n} groups that no one else has joined. Invite people to them before"
                " creating another.",
                n=solo_count,
            )
        )


def _generate_slugs(name: str) -> Iterator[str]:
    """Yield the URL slug derived from a name, followed by numbered variants of it."""
    slug = make_page_slug(name)[:34].strip("-") or "group"
    yield from filter(is_valid_page_slug, chain([slug], (f"{slug}-{number}" for number in count(2))))


def open_first_poll_and_invite(ctx: Context, command: CreateGroup) -> Reply | None:
    """Open the first poll and invite the people that were entered when the group was created.

    Returns:
        The reply to show, or None for a group in a chat for which neither was entered.
    """
    name = make_page_link(ctx.group.name, ctx.group.slug)
    ready = Paragraph(Text("{notice}", notice=Bold(Text("{group} has been created.", group=name))))
    reply = None
    stakeholders = groups.list_open_stakeholder_ids_and_names(ctx.tx, ctx.group.id)
    own_id = next((key for key, stakeholder in stakeholders if stakeholder == command.stakeholder), None)
    if own_id is not None:  # This comes first, so that the first poll counts the founder in that group.
        _invoke_command(ctx, "stakeholder", partial(JoinGroup, stakeholder=unparsed(str(own_id))))
    if command.ask:
        closes_at = get_evening_in_a_week(ctx.now, ctx.locale.timezone)
        reply = _invoke_command(ctx, "ask", partial(OpenPoll, question=command.ask, closes=closes_at))
    if command.people:
        reply = _invoke_command(
            ctx, "people", partial(ImportMembers, list_=command.people, columns=command.columns, send=command.send)
        )
        if not command.send:
            return reply
    if reply is None and is_request_from_browser(ctx):
        return Reply((ready,))  # The overview that follows has the checklist.
    return reply and replace(
        reply,
        blocks=(ready, *reply.blocks, *(() if command.stakeholder else _render_stakeholder_prompt(ctx))),
    )


def _render_stakeholder_prompt(ctx: Context) -> tuple[ButtonRow, ...]:
    """Offer the founder a button to choose a stakeholder group, since they do not belong to one yet."""
    if not is_request_from_browser(ctx) or not groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id):
        return ()
    return (ButtonRow((button_for(Text("Choose stakeholder group"), JoinGroup, ctx.group.id, open_form=True),)),)


def _invoke_command(ctx: Context, field: str, call: Call) -> Reply:
    """Run another command, and attach any error to `field` of the creation form."""
    try:
        return replace(ctx, can_run_in_steps=False).run_command(call)
    except CommandError as error:
        raise CommandError(error.text, error.code, (FieldError(field, error.text),)) from error


def customize_web_form(
    ctx: Context,
    arguments: Mapping[str, Any],
    form: Form,
    stakeholder_groups: Sequence[str],
) -> Form:
    """Build the browser's forms for creating a group.

    The first asks for everything except the city. The last asks for the city if needed, for the founder's choice
    among `stakeholder_groups`, and for confirmation.
    """
    _require_can_create(ctx)
    fields = {field.name: field for field in form.fields}
    raw_values = ctx.request.arguments
    city = replace(fields["zone"], required=True, hint=TIMEZONE_CITY_HINT, value=raw_values.get("zone", ""))
    if arguments.get("send"):
        submit = Text("Create and invite") if arguments.get("people") else Text("Create group")
        title = Text("Create {group}", group=arguments.get("name", ""))
        has_timezone = arguments.get("zone") or (
            not city.value and get_personal_timezone(ctx.person, ctx.request.platform_info)
        )
        missing = [] if has_timezone else [city]
        if stakeholder_groups and arguments.get("stakeholder") not in (
            *stakeholder_groups,
            NO_STAKEHOLDER_GROUP,
        ):
            choices = (
                *(Suggestion(name, Text("{name}", name=StakeholderName(name))) for name in stakeholder_groups),
                Suggestion(NO_STAKEHOLDER_GROUP, Text("No stakeholder group")),
            )
            label = Text("Which stakeholder group do you represent?")
            missing.append(FormField("stakeholder", label, FieldType.RADIO, required=True, choices=choices))
        return replace(form, title=title, subtitle=title, submit_label=submit, fields=tuple(missing))
    name = fields["name"]
    rules = replace(fields["rules"], required=True, hint=None)
    question_field = FormField(
        "ask",
        Text("First poll question"),
        hint=Text("This question is included in the invitation."),
        max_length=MAX_FIRST_POLL_QUESTION_LENGTH,
    )
    people_field = FormField(
        "people",
        Text("People to invite"),
        FieldType.LONG_TEXT,
        max_length=MAX_INVITEE_LIST_LENGTH,
        hint=Text("Enter one person per line (name, email address, stakeholder group), or paste a table."),
    )
    stakeholder_names = " | ".join(arguments.get("stakeholders", ()))
    stakeholders = (
        (FormField("stakeholders", Text("Stakeholder groups"), value=stakeholder_names),) if stakeholder_names else ()
    )
    raw_quorum = raw_values.get("quorum", "")
    invitees = PastedMemberList(arguments.get("people", ""), arguments.get("columns", ""))
    form_fields = (
        name,
        FormField(
            "about",
            DESCRIPTION_LABEL,
            hint=Text("Describe the group in one sentence for its web page."),
            max_length=MAX_DESCRIPTION_LENGTH,
        ),
        question_field,
        people_field,
        *map(make_column_field, invitees.unknown_columns),
        replace(rules, value=rules.value or CharterPresetChoice.MAJORITY.value),
        quorum.make_custom_quorum_field(raw_quorum)
        if quorum.needs_custom_quorum_field(raw_quorum)
        else quorum.make_quorum_menu_field(arguments.get("quorum")),
        *stakeholders,
        *((city,) if city.value else ()),
    )
    form = replace(form, title=Text("Create a group"), submit_label=Text("Continue"), fields=form_fields)
    form = form.map_fields(
        lambda field: replace(field, is_advanced=field.name.startswith(("quorum", "stakeholders", "zone")))
    )
    return form.with_initial_values({**raw_values, "quorum": ""})
