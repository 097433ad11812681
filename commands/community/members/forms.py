"""Form customisers for joining, adding, importing and removing members, and for editing them."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, time
from typing import Any

from bot.contracts.form_fields import FormField, Suggestion
from bot.contracts.interactions import Form
from bot.contracts.platform_info import PlatformUserGroup
from bot.dates.timezones import local_to_utc
from bot.errors import permission_denied_error
from bot.framework.params import PersonRef
from bot.i18n import Text, verbatim_text
from bot.parse.member_lists import PastedMemberList
from bot.parse.values import is_clearing
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.common.delivery import invitees
from commands.community.members import permissions, selectors
from commands.community.members.commands import ORGANIZATION_PARAM, STAKEHOLDER_ENTITY, EditMember
from commands.community.members.views.editing import NAME_COMES_FROM_CHAT, format_owns_name
from commands.polls.views.kept_votes import format_ask_again_hint, format_kept_votes
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member
from storage.polls import kept_votes


def customize_join_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Adapt the form for a newcomer, or for a member without a chat account, who can also edit their name."""
    if ctx.group_or_none is None:
        return form
    if ctx.membership_or_none is not None:
        return _make_profile_form(ctx, form) if ctx.account.is_email_account else form
    fields = tuple(replace(field, required=True) if field.choices else field for field in form.fields)
    question = Text("Join {group}", group=ctx.group.name)
    return replace(form, subtitle=question, submit_label=Text("Join"), fields=fields)


def _make_profile_form(ctx: Context, form: Form) -> Form:
    """Make the form in which a member without a chat account edits what others see of them."""
    member = memberships.find_by_number(ctx.tx, ctx.group.id, ctx.membership.participant_number)
    assert member is not None, "they are a member"
    stakeholder_fields = tuple(replace(field, value=field.value or member.stakeholder) for field in form.fields)
    name = FormField("name", Text("Your name"), required=True, value=member.name, max_length=80)
    affiliation = FormField("affiliation", Text("Organisation"), value=member.affiliation, max_length=100)
    details = (affiliation,) if ctx.is_coordinator or not permissions.has_seats(ctx) else ()
    return replace(form, title=Text("Your profile"), subtitle=None, fields=(name, *stakeholder_fields, *details))


def customize_add_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Remove the stakeholder group field from the form if the group has no stakeholder groups."""
    if groups.list_open_stakeholder_groups(ctx.tx, ctx.group.id):
        return form
    return replace(form, fields=tuple(field for field in form.fields if field.name != STAKEHOLDER_ENTITY))


def customize_import_form(ctx: Context, values: Mapping[str, Any], form: Form) -> Form:
    """Add a menu for each column of a table."""
    pasted = PastedMemberList(values.get("list_", ""), values.get("earlier_columns", ""), values.get("columns", ""))
    return pasted.add_questions(_adapt_to_email_delivery(ctx, form))


def _adapt_to_email_delivery(ctx: Context, form: Form) -> Form:
    """Warn in the form, before anything is typed, if invitation links would not work.

    In a chat, people can still be added by mention. Elsewhere the command is refused.
    """
    if invitees.is_limited_to_invitations(ctx, ctx.group.id):
        form = form.remove_fields("note")
    if ctx.web_links is None or ctx.web_links.unreachable_reason is None:
        return form
    if not ctx.tx.capabilities.get(ctx.account).has_mentions:
        permissions.require_email_delivery(ctx)
    hint = Text("Add people with @mentions. To enable email invitations, contact the server administrator.")
    return form.map_fields(lambda field: replace(field, hint=hint) if field.name == "list" else field)


def customize_role_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the member's current role, title, right to vote and term."""
    person = known.get("who")
    if person is None or isinstance(person, PlatformUserGroup):
        return form
    return _prefill_office(ctx, known, form, selectors.get_member(ctx, person))


def _prefill_office(ctx: Context, known: Mapping[str, Any], form: Form, member: Member) -> Form:
    if member.term_ends_at and not form.get_value("until"):
        day = member.term_ends_at.date()
        noon = local_to_utc(datetime.combine(day, time(12)), ctx.locale.timezone)
        form = form.update_field("until", value=str(day), initial_datetime=noon)
    has_vote = known.get("vote", not member.is_staff)
    form = form.with_initial_values(
        {"role": member.shown_role.value, "office": member.office_title or "", "+vote": "vote" if has_vote else ""}
    )
    subtitle = Text("{label}: {title}", label=member.name, title=form.title)
    return form if form.is_full else replace(form, subtitle=subtitle)  # A page's header names the member.


def customize_edit_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with a member's details, and leave out those that the caller cannot change."""
    person = known.get("who")
    if person is None:
        return form.remove_fields(*EditMember.form.fields, *EditMember.form.more)
    member = selectors.get_member(ctx, person)
    form = _prefill_profile(ctx, _prefill_office(ctx, known, form, member), member).require_fields("role")
    if (menu := form.find_field("stakeholder")) and any(each.value == member.stakeholder for each in menu.choices):
        form = form.with_initial_values({"stakeholder": member.stakeholder}).require_fields("stakeholder")
    if not permissions.can_have_stakeholder(ctx.tx, member):
        form = form.remove_fields("stakeholder")
    if member.is_pending_approval:  # These are settled with the request to join.
        form = form.remove_fields("stakeholder", "role", "office", "until", "vote")
    if member.person_id == ctx.person.id:
        if not permissions.can_rename_self(ctx):
            form = replace(form.remove_fields("name"), note=NAME_COMES_FROM_CHAT)
    elif not permissions.can_be_renamed(ctx.tx, member):
        form = replace(form.remove_fields("name"), note=format_owns_name(member))
    return form


def customize_own_profile_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the caller's name and organisation, and say who changes those that they cannot.

    Raises:
        CommandError: They can change neither.
    """
    form = _prefill_profile(ctx, form, selectors.get_member(ctx, None))
    notes = {
        "name": None if permissions.can_rename_self(ctx) else NAME_COMES_FROM_CHAT,
        "affiliation": permissions.explain_fixed_organization(ctx),
    }
    if not (fixed := [name for name, note in notes.items() if note]):
        return form
    note = join_sentences(*notes.values())
    if len(fixed) == len(notes):
        raise permission_denied_error(note)
    return replace(form.remove_fields(*fixed), note=note)


def _prefill_profile(ctx: Context, form: Form, member: Member) -> Form:
    """Fill in a member's name, organisation and region. A page suggests the group's organisations."""
    # A stored "None" would come back as a request to remove the value.
    affiliation = "" if is_clearing(member.affiliation, ORGANIZATION_PARAM) else member.affiliation
    form = form.with_initial_values({"name": member.name, "affiliation": affiliation, "region": member.region})
    if permissions.has_seats(ctx):
        hint = Text("Members of one organisation share its vote. Polls that are open keep their seats.")
        form = form.update_field("affiliation", hint=hint)
    if form.is_full:
        names = sorted({other.affiliation for other in memberships.list_current(ctx.tx, ctx.group.id)} - {""})
        form = form.update_field("affiliation", choices=tuple(Suggestion(name, verbatim_text(name)) for name in names))
    return form.require_fields("name")


def customize_removal_form(ctx: Context, known: Mapping[str, Any], form: Form) -> Form:
    """Name the member and the votes that they keep, and require a reason."""
    form = form.map_fields(lambda field: replace(field, required=field.required or field.name == "reason"))
    person = known.get("who")
    if not isinstance(person, PersonRef):
        return form
    member = selectors.get_member(ctx, person)
    polls = kept_votes.list_open_polls(ctx.tx, ctx.group.id, [member.participant_number])
    note = join_sentences(format_kept_votes(polls), format_ask_again_hint(polls)) if polls else form.note
    form = form if form.is_full else form.fix_field("who")  # The title and the note are about this member.
    return replace(form, title=Text("Remove {name}", name=member.name), note=note)
