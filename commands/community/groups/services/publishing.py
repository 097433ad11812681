"""The review of the texts that were written in private, and that publishing a group carries over."""

import textwrap
from collections.abc import Iterator, Sequence
from dataclasses import fields, replace
from functools import partial
from typing import Final

from bot.blocks import Block, ButtonRow, ButtonStyle, Part, Quote, to_blocks
from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form, Reply, RequestSource
from bot.errors import ErrorCode, FieldError, FormRequired
from bot.framework import hooks
from bot.framework.buttons import make_continue_button
from bot.framework.calls import button_for, format_arguments
from bot.framework.drafts import SOURCE_FIELD, save_draft
from bot.framework.hooks import LastingText
from bot.framework.inbox import ONLY_VERSION, InboxItem, make_version
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.permissions import iter_own_group_contexts
from bot.framework.signature import GROUP_PARAM, get_signature
from bot.i18n import Bold, Text, verbatim_text
from bot.rendering.phrases import join_lines
from commands.common.audit_log import log_group_event
from commands.common.context import Context
from commands.common.delivery import policies
from commands.community.groups.commands import DESCRIPTION_LABEL, UpdateGroupSettings
from storage import audit_queries
from storage.audit_kinds import GroupAudit
from storage.groups import groups

_AGREE_LABEL: Final = Text("Publish these too")
_NOT_YET_SEEN: Final = "?"
"""A value of `reviewed` that matches no list, and so asks for it."""
_MAX_PAGE_LENGTH: Final = 3200
"""With its introduction, a page fits into Discord's 4,000 characters."""
_MAX_TEXTS_PER_PAGE: Final = 8


def list_carried_texts(ctx: Context) -> list[LastingText]:
    """List what publishing carries over. For a group that is public already, list what it has carried over."""
    group = ctx.group
    found = [
        lasting
        for list_texts in ctx.registry.get_hooks(hooks.lasting_texts_hook)
        for lasting in list_texts(ctx.tx, group.id, ctx.now)
    ]
    if group.public_from is not None:
        private = audit_queries.get_private_short_ids(ctx.tx, group.id, group.public_from)
        return [lasting for lasting in found if (lasting.first_short_id or lasting.short_id) in private]
    if description := groups.get_group_row(ctx.tx, group.id).description:
        edit = button_for(Text("Edit"), UpdateGroupSettings, group.id, open_form=True)
        found.append(LastingText("", (description,), (edit,), label=DESCRIPTION_LABEL))
    return found


def _compute_digest(carried: Sequence[LastingText]) -> str:
    """Hash the texts alone, so that a series may pass to its next date while the list is being read."""
    return make_version(*sorted("\n".join(lasting.texts) for lasting in carried))


def review_publication(ctx: Context, command: UpdateGroupSettings) -> Reply | None:
    """Answer a request to publish with the texts that it carries over, until the caller has agreed to exactly these.

    Returns:
        None if the settings can be saved.

    Raises:
        FormRequired: The texts are to be shown in the browser's form, or a chat's form must first ask for the address.
    """
    row = groups.get_group_row(ctx.tx, ctx.group.id)
    is_public = row.public_from is not None
    if not command.public or (is_public and not (command.reviewed and row.has_unreviewed_texts)):
        return None
    carried = list_carried_texts(ctx)
    if carried and command.reviewed != _compute_digest(carried):
        return _ask_for_agreement(ctx, command, carried)
    row.has_unreviewed_texts = False
    if carried:
        short_ids = [lasting.short_id or "about" for lasting in carried]
        log_group_event(ctx, GroupAudit.SETTING_CHANGED, {"setting": "published texts", "value": [*short_ids]})
    return Reply.from_text(Text("These texts stay public.")) if is_public else None


def _ask_for_agreement(ctx: Context, command: UpdateGroupSettings, carried: Sequence[LastingText]) -> Reply:
    digest = _compute_digest(carried)
    seen_digest, _, seen_pages = command.reviewed.partition(" ")
    has_changed = seen_digest not in ("", _NOT_YET_SEEN, digest)
    warning = Text("These texts have changed. Read them again before you publish them.") if has_changed else None
    needs_address = ctx.request.source is RequestSource.CLICK and not command.reviewed
    if ctx.group.public_from is None and (needs_address or _is_in_browser(ctx)):
        errors = (FieldError("reviewed", warning),) if warning else ()
        raise FormRequired(UpdateGroupSettings.path, ctx.request.arguments, errors)
    pages = _paginate(carried) if ctx.tx.capabilities.get(ctx.request.channel).has_short_replies else [carried]
    index = int(seen_pages) if not has_changed and seen_pages in map(str, range(len(pages))) else 0
    is_last = index >= len(pages) - 1
    # The draft keeps the other settings of the same line, and their own need for confirmation.
    agreed = replace(command, reviewed=digest if is_last else f"{digest} {index + 1}")
    given = {field.name: value for field in fields(agreed) if (value := getattr(agreed, field.name)) != field.default}
    origin = {GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}", SOURCE_FIELD: ctx.request.source.value}
    arguments = dict(format_arguments(partial(UpdateGroupSettings, **given)))
    fresh = replace(ctx, request=replace(ctx.request, draft_key=""))  # A second press must not skip a page.
    key = save_draft(fresh, get_signature(UpdateGroupSettings), arguments, origin.items())
    button = make_continue_button(_AGREE_LABEL if is_last else Text("Next page"), key, style=ButtonStyle.PRIMARY)
    blocks = to_blocks([warning, _render_texts(ctx, pages[index]), ButtonRow([button])])
    return Reply(blocks, error_code=None if ctx.group.public_from else ErrorCode.INCOMPLETE)


def _paginate(carried: Sequence[LastingText]) -> Sequence[Sequence[LastingText]]:
    """Divide the texts into replies that no chat cuts short, because nobody may agree to what they were not shown."""
    pages: list[list[LastingText]] = [[]]
    length = 0
    for lasting in carried:
        whole = "\n".join(filter(None, lasting.texts))
        for piece in textwrap.wrap(whole, _MAX_PAGE_LENGTH // 2, replace_whitespace=False, expand_tabs=False):
            # A chat escapes punctuation, and marks each line of a quote.
            added = len(piece) + sum(not (each.isalnum() or each == " ") for each in piece) + piece.count("\n")
            if pages[-1] and (length + added > _MAX_PAGE_LENGTH or len(pages[-1]) == _MAX_TEXTS_PER_PAGE):
                pages.append([])
                length = 0
            pages[-1].append(lasting._replace(texts=(piece,)))
            length += added
    return pages


def _is_in_browser(ctx: Context) -> bool:
    return ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages


def add_review_to_form(ctx: Context, form: Form) -> Form:
    """Add the texts and a required checkbox to a page's form. A chat's form has no room, so they follow it."""
    carried = list_carried_texts(ctx) if ctx.group.public_from is None and _is_in_browser(ctx) else []
    if not carried:
        return form
    checkbox = FormField(
        "reviewed",
        Text("Texts written in private"),
        FieldType.CHECKBOXES,
        required=True,
        choices=(Suggestion(_compute_digest(carried), _AGREE_LABEL),),
        error=next((error.text for error in form.field_errors if error.field == "reviewed"), None),
    )
    return replace(form, introduction=_render_texts(ctx, carried), fields=(checkbox, *form.fields))


def _render_texts(ctx: Context, carried: Sequence[LastingText]) -> tuple[Block, ...]:
    parts: list[Part] = [
        Text(
            "These texts were written in private. If the group is published, anyone will be able to read them."
            " First edit or cancel any that must stay private."
        )
        if ctx.group.public_from is None
        else Text(
            "These texts were written in private, but anyone can read them whenever they repeat or open."
            " Edit or cancel any that should not be public."
        )
    ]
    for lasting in carried:
        texts = join_lines(*(verbatim_text(text) for text in lasting.texts if text))
        parts += [Bold(lasting.label or lasting.short_id), Quote(texts), ButtonRow(lasting.buttons)]
    return to_blocks(parts)


def list_review_inbox_items(ctx: Context) -> Iterator[InboxItem]:
    """Yield an inbox item for each of a coordinator's groups that was published without a review."""
    for each in iter_own_group_contexts(ctx):
        group = each.group
        # OLDER DATA: This inbox item goes with `Group.has_unreviewed_texts`.
        is_unreviewed = group.public_from and groups.get_group_row(ctx.tx, group.id).has_unreviewed_texts
        if each.is_coordinator and is_unreviewed and list_carried_texts(each):
            review = partial(UpdateGroupSettings, public=True, reviewed=_NOT_YET_SEEN)
            yield InboxItem(
                Text("Some texts that were written in private are public"),
                (button_for(Text("Review texts"), review, group.id),),
                news=Text("Polls, action items, meetings or rotations from before the group became public continue."),
                key=f"unreviewed texts {group.id}",
                group_id=group.id,
                version=ONLY_VERSION,
                policy=policies.REQUEST,
            )
