"""Handlers of the glossary commands."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any, Final

from pydantic import BaseModel

from bot.blocks import Block, Button, ButtonRow, FieldList, Footnote, Heading, Paragraph, StatusLine
from bot.contracts.interactions import Form, Reply
from bot.domain.schemas import OverviewEntry, OverviewSection
from bot.errors import CommandError, invalid_argument_error, require_change
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.hooks import Definition
from bot.framework.permissions import can_use_command
from bot.framework.quotas import DailyQuota, require_remaining_quota
from bot.framework.resources import make_action
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.framework.undo import make_undo_buttons, render_undoable_change, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Bold, Code, LazyText, Text, verbatim_text
from bot.ids import ParticipantNumber
from bot.parse.urls import is_secure_url
from bot.rendering.phrases import (
    format_name_or_placeholder,
    format_overflow_count,
    format_text_or_erased_placeholder,
    join_lines,
    with_label,
)
from commands.common.context import Context
from commands.optional.glossary.commands import (
    AddGlossaryEntry,
    EditGlossaryEntry,
    ListGlossaryEntries,
    ListResources,
    RemoveGlossaryEntry,
)
from commands.optional.glossary.permissions import require_can_edit_entry
from commands.optional.glossary.selectors import search_resources
from storage import audit
from storage.db.normalize import contains_words, normalize_name, normalize_term
from storage.groups import groups
from storage.optional import glossary
from storage.optional.audit_kinds import GlossaryAudit
from storage.optional.glossary import GlossaryEntry
from storage.session import UnitOfWork

router = CommandRouter(GlossaryEntry)


MAX_ENTRIES: Final = 500
MAX_TERM_LENGTH: Final = 60
"""The longest term, in characters, that fits the argument of `/help`."""
PAGE_SIZE = 10
DAILY_EDIT_QUOTA: Final = DailyQuota(
    member_limit=30,
    new_member_limit=5,
    facilitator_limit=200,
    format_limit_reached=lambda n: Text(
        "You have reached the daily limit of {n} glossary edits. Try again tomorrow.", n=n
    ),
    audit_kinds=(GlossaryAudit.ADDED, GlossaryAudit.CHANGED),
)


def customize_add_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Label the form for a resource."""
    if arguments.get("resource"):
        labels = {"term": Text("Title"), "meaning": Text("Description")}
        return replace(form, title=Text("Add resource")).map_fields(
            lambda field: replace(field, label=labels.get(field.name, field.label))
        )
    return form


def undo_glossary_change(ctx: Context, saved: GlossaryChange) -> Reply:
    """Restore a glossary entry to its state before it was added, edited or removed.

    Raises:
        CommandError: Somebody has changed the entry since.
    """
    current = glossary.find_by_term(ctx.tx, ctx.group.id, saved.term)
    content = (current.definition, current.link) if current else None
    if content != saved.new_content:
        raise undo_conflict_error()
    if saved.old_entry is None:
        assert current is not None, "the entry to remove must exist"
        return remove_glossary_entry(ctx, RemoveGlossaryEntry(term=current))
    old = saved.old_entry
    glossary.save_entry(
        ctx.tx, ctx.group.id, old.key, old.term, old.definition, old.link, old.author_number, old.updated_at
    )
    _log_change(ctx, GlossaryAudit.CHANGED if current else GlossaryAudit.ADDED, old.term, old.definition, old.link)
    return Reply.from_text(Text("{word}: {meaning}", word=old.term, meaning=old.definition))


@router.command(customize_form=customize_add_form, undo=undo_glossary_change)
def add_glossary_entry(ctx: Context, command: AddGlossaryEntry) -> Reply:
    """Add a term and its meaning to the group's glossary.

    Raises:
        CommandError: The term is invalid or already defined, the glossary is full, or the caller's daily
            quota is used up.
    """
    word = command.term.rstrip(":= ")
    if not any(map(str.isalnum, word)):
        raise invalid_argument_error("term", Text("The name must contain letters or numbers."))
    if len(word) > MAX_TERM_LENGTH:
        raise invalid_argument_error(
            "term",
            Text(
                "Your text has {length} characters, but the limit is {maximum}.",
                length=len(word),
                maximum=MAX_TERM_LENGTH,
            ),
        )
    if existing := glossary.find_by_term(ctx.tx, ctx.group.id, word):
        text = Text("“{word}” is already in the glossary: {meaning}", word=existing.term, meaning=existing.definition)
        raise CommandError(text, buttons=make_entry_buttons(ctx, existing)[:1])
    if glossary.count_entries(ctx.tx, ctx.group.id) >= MAX_ENTRIES:
        raise CommandError(
            Text(
                "The glossary has reached its limit of {n} terms. Remove a term before adding another.",
                n=MAX_ENTRIES,
            )
        )
    return _save_entry(ctx, AddGlossaryEntry, ctx.generate_key(), word, command.meaning, command.link, None)


def customize_edit_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current meaning of the term."""
    entry: GlossaryEntry | None = arguments.get("term")
    return (
        replace(
            form.with_initial_values({"meaning": entry.definition, "link": entry.link}),
            subtitle=verbatim_text(entry.term),
        )
        if entry
        else form
    )


@router.command(guards={"term": require_can_edit_entry}, customize_form=customize_edit_form, undo=undo_glossary_change)
def edit_glossary_entry(ctx: Context, command: EditGlossaryEntry) -> Reply:
    """Change the meaning or the link of a glossary term."""
    link = "" if ctx.request.arguments.get("link") == "" else command.link or command.term.link
    require_change((command.term.definition, command.term.link), (command.meaning, link))
    before = EntrySnapshot.model_validate(command.term)
    return _save_entry(ctx, EditGlossaryEntry, before.key, before.term, command.meaning, link, before)


class EntrySnapshot(BaseModel, frozen=True, from_attributes=True):
    """A copy of an entry's values."""

    key: str
    term: str
    definition: str
    link: str
    author_number: ParticipantNumber
    updated_at: datetime


@frozen
class GlossaryChange:
    """What Undo needs to reverse a change to an entry."""

    term: str
    old_entry: EntrySnapshot | None
    """None if the entry was added."""
    new_content: tuple[str, str] | None
    """The definition and the link, or None if the entry was removed."""


def _save_entry(
    ctx: Context,
    command: type[AddGlossaryEntry | EditGlossaryEntry],
    key: str,
    word: str,
    meaning: str,
    link: str,
    before: EntrySnapshot | None,
) -> Reply:
    if link and not is_secure_url(link):
        raise invalid_argument_error(
            "link",
            Text(
                "The link must start with {secure} and contain no spaces or user name.",
                secure=Code("https://"),
            ),
        )
    require_remaining_quota(ctx, DAILY_EDIT_QUOTA)
    # A different link is a different resource, which the original contributor has not shared.
    author = before.author_number if before and link and link == before.link else ctx.membership.participant_number
    glossary.save_entry(ctx.tx, ctx.group.id, key, word, meaning, link, author, ctx.now)
    _log_change(ctx, GlossaryAudit.CHANGED if before else GlossaryAudit.ADDED, word, meaning, link)
    saved = StatusLine(Text("Saved:"), Text("{word}: {meaning}", word=word, meaning=meaning))
    hint = Paragraph(Text("Anyone can look up this term in the glossary or with {help}.", help=Code(f"/help {word}")))
    if not ctx.tx.capabilities.get(ctx.account).has_commands:
        hint = Paragraph(Text("Anyone can look up this term in the glossary."))
    if link:
        hint = Paragraph(Text("Members can find this resource in the library: {link}", link=link))
    undo_buttons = make_undo_buttons(ctx, command, GlossaryChange(word, before, (meaning, link)))
    return Reply((saved, hint, ButtonRow(undo_buttons)))


@router.command(guards={"term": require_can_edit_entry}, undo=undo_glossary_change)
def remove_glossary_entry(ctx: Context, command: RemoveGlossaryEntry) -> Reply:
    """Remove a term from the glossary, and offer to undo it."""
    entry = EntrySnapshot.model_validate(command.term)
    ctx.tx.delete(command.term)
    _log_change(ctx, GlossaryAudit.REMOVED, entry.term, "", "")
    undo_buttons = make_undo_buttons(ctx, RemoveGlossaryEntry, GlossaryChange(entry.term, entry, new_content=None))
    return Reply(render_undoable_change(Text("Removed:"), verbatim_text(entry.term), buttons=undo_buttons))


def _log_change(ctx: Context, kind: GlossaryAudit, word: str, meaning: str, link: str) -> None:
    audit.log_event(ctx, kind, audit.AuditSubject(ctx.group.id, ""), {"word": word}, text=meaning, link=link)


@router.command()
def show_glossary(ctx: Context, command: ListGlossaryEntries) -> Reply:
    """List or search the glossary. An exact match is shown alone, with buttons to edit or remove it."""
    entries = glossary.list_entries(ctx.tx, ctx.group.id, ctx.visible_since)
    group = ctx.group
    exact = [entry for entry in entries if entry.normalized_term == normalize_term(command.search)]
    matches = exact or [
        entry for entry in entries if contains_words(f"{entry.term} {entry.definition}", normalize_name(command.search))
    ]
    shown = matches[(command.page - 1) * PAGE_SIZE :][:PAGE_SIZE]
    rest = matches[command.page * PAGE_SIZE :]
    listing: Block = FieldList(
        tuple((verbatim_text(entry.term), verbatim_text(entry.definition_with_link)) for entry in shown)
    )
    if not shown:
        listing = Paragraph(
            Text("That term was not found in the glossary.") if entries else Text("The glossary has no entries yet.")
        )
    buttons = [*make_entry_buttons(ctx, exact[0])] if exact else []
    if can_use_command(ctx, get_signature(AddGlossaryEntry)):
        buttons.append(button_for(Text("Add glossary term"), AddGlossaryEntry, group.id))
    if not exact and any(passes_guard(require_can_edit_entry, ctx, entry) for entry in shown):
        buttons += (button_for(action.title, action, group.id) for action in (EditGlossaryEntry, RemoveGlossaryEntry))
    if not exact and _can_open_library(ctx):
        buttons.append(button_for(Text("Library"), ListResources, group.id))
    blocks: list[Block] = [Heading(Text("Glossary")), listing]
    if rest and command.search:  # The search text does not fit into the payload of a "Next" button.
        blocks.append(Paragraph(format_overflow_count(len(rest))))
    elif rest:
        buttons.append(
            button_for(Text("Next", context="page"), partial(ListGlossaryEntries, page=command.page + 1), group.id)
        )
    return Reply.from_parts(*blocks, ButtonRow(buttons))


def make_entry_buttons(ctx: Context, entry: GlossaryEntry) -> tuple[Button, ...]:
    """Make the buttons that edit and remove an entry, if the caller may use them."""
    if not passes_guard(require_can_edit_entry, ctx, entry):
        return ()
    edit_label = Text("Edit") if entry.link else EditGlossaryEntry.title
    remove_label = Text("Remove") if entry.link else RemoveGlossaryEntry.title
    return (
        button_for(edit_label, partial(EditGlossaryEntry, term=entry), entry.group_id),
        button_for(remove_label, partial(RemoveGlossaryEntry, term=entry), entry.group_id),
    )


def _can_open_library(ctx: Context) -> bool:
    return (
        can_use_command(ctx, get_signature(ListResources))
        and glossary.get_contents(ctx.tx, ctx.group.id, ctx.visible_since).has_resources
    )


@router.command()
def show_library(ctx: Context, command: ListResources) -> Reply:
    """List or search the resources of the group, its parent and its subgroups."""
    group_id = ctx.group.id
    matches = search_resources(ctx, command.search)
    shown = matches[(command.page - 1) * PAGE_SIZE :][:PAGE_SIZE]
    rest = matches[command.page * PAGE_SIZE :]
    blocks: list[Block] = [Heading(Text("Library"))]
    for resource in shown:
        title = Text("{title}", title=Bold(resource.term))
        text = verbatim_text(resource.definition_with_link)
        blocks.append(Paragraph(join_lines(title, text, format_contributor(resource, group_id))))
    if not shown:
        empty = Text("The library has no resources yet. To share one, add a glossary entry with a link.")
        blocks.append(Paragraph(Text("No matching resources were found.") if command.search else empty))
    buttons = [make_add_resource_button(group_id)] if can_use_command(ctx, get_signature(AddGlossaryEntry)) else []
    if rest and command.search:  # The search text does not fit into the payload of a "Next" button.
        blocks.append(Paragraph(format_overflow_count(len(rest))))
    elif rest:
        buttons.append(
            button_for(Text("Next", context="page"), partial(ListResources, page=command.page + 1), group_id)
        )
    return Reply.from_parts(*blocks, ButtonRow(buttons))


def format_contributor(resource: GlossaryEntry, group_id: int) -> LazyText:
    """Format who shared a resource, for readers in a group. Members of other groups are not named."""
    is_own = resource.group_id == group_id
    name = format_name_or_placeholder(resource.author.name) if is_own else resource.group.name
    if resource.author_affiliation:
        return Text("Shared by {organisation} ({name})", organisation=resource.author_affiliation, name=name)
    return Text("Shared by {name}", name=name)


def make_add_resource_button(group_id: int) -> Button:
    """Make the button that opens the form for a new resource."""
    return button_for(Text("Add resource"), partial(AddGlossaryEntry, resource=True), group_id)


def list_overview_sections(ctx: Context) -> Iterable[OverviewSection]:
    """Yield links to the glossary and the library for a member, unless they are empty."""
    if ctx.membership_or_none is None or not glossary.get_contents(ctx.tx, ctx.group.id, ctx.visible_since).has_entries:
        return
    library = OverviewEntry(text=ctx.localize(Text("Library")), page="library")
    yield OverviewSection(
        title=ctx.localize(Text("Read first")),
        entries=[library] if _can_open_library(ctx) else [],
        is_fact=True,
        actions=[make_action(button_for(Text("Glossary"), ListGlossaryEntries, ctx.group.id), ctx.localize)],
    )


def list_welcome_buttons(tx: UnitOfWork, group_id: int) -> list[Button]:
    """Offer the library to a new member, unless it is empty."""
    if not glossary.get_contents(tx, group_id).has_resources:
        return []
    return [button_for(Text("Read first"), ListResources, group_id)]


def list_definitions(ctx: Context) -> Iterable[Definition]:
    """Yield the definitions in the group's glossary or, outside a group, in those of all the caller's groups."""
    group_names: dict[int, str] = {}
    if ctx.group_or_none is not None:
        if can_use_command(ctx, get_signature(ListGlossaryEntries)):
            group_names = {ctx.group.id: ctx.group.name}
    elif ctx.person.id is not None:
        joined = groups.list_joined_groups(ctx.tx, ctx.person.id)
        group_names = {group.group_id: group.group_name for group in joined if group.is_active}
    for group_id, group_name in group_names.items():
        label = Text("In {group}:", group=group_name)
        for entry in glossary.list_entries(ctx.tx, group_id, ctx.visible_since):
            text = with_label(label, format_text_or_erased_placeholder(entry.definition_with_link))
            author = Text("Definition added by {name}.", name=format_name_or_placeholder(entry.author.name))
            yield Definition(entry.term, (Paragraph(text), Footnote(author)))
