"""The wording of the engine's errors: refused commands, missing permissions, outages and bugs."""

from __future__ import annotations
from collections.abc import Sequence
from typing import Any
from bot.blocks import Block
from bot.blocks import Button
from bot.blocks import ButtonRow
from bot.blocks import Paragraph
from bot.errors import CommandError
from bot.errors import ErrorCode
from bot.errors import FieldError
from bot.errors import not_found
from bot.framework.context import CommandContext
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import GROUP
from bot.i18n import Code
from bot.i18n import LazyText
from bot.i18n import Text
from bot.i18n import join_and
from bot.i18n import verbatim
from bot.models.interactions import Reply
from bot.models.interactions import RequestSource
from bot.models.interactions import UserLocale
from bot.models.members import Role
from bot.ports import UnavailableError
from bot.rendering.phrases import join_lines

_SHOWN = 60
"""The characters of an unknown command that are quoted."""
_LONGEST = 200
"""The length of the longest line that is suggested instead."""
_FEW = 4
"""The number of names that one sentence may list."""
_BUTTONS = 10
"""The number of groups that are offered as buttons."""


def unknown_command_error(
    name: str, suggestion: str | None = None, options: LazyText | None = None, help_topic: str | None = None
) -> CommandError:
    """Make the error for an unknown command.

    Args:
        name: What was typed, without the slash.
        suggestion: The line that may be meant. It gets no button, because the closest to `unsign` is `sign`.
        options: A sentence that lists what can be typed instead.
        help_topic: The topic of an **Open help** button, "" for the main page, or None for no button.
    """
    shown = Code(f"/{name if len(name) <= _SHOWN else name[: _SHOWN - 1] + '…'}")
    text: LazyText = Text("I do not know {typed}.", typed=shown)
    if suggestion and len(suggestion) <= _LONGEST:
        line = Code(f"/{suggestion.rstrip(' ?')}")
        text = Text("I do not know {typed}. Do you mean {line}?", typed=shown, line=line)
    payload = (("topic", help_topic),) if help_topic else ()
    buttons = () if help_topic is None else (Button(Text("Open help"), "help", payload),)
    return CommandError(
        join_lines(text, options) if options else text, ErrorCode.UNKNOWN_COMMAND, buttons=buttons
    )


def busy_reply(reader: UserLocale, trouble: UnavailableError) -> Reply:
    """Render the reply for a database that is unavailable."""
    text = Text("Convenor cannot reach its database right now. Nothing was changed. Please try again soon.")
    return Reply((Paragraph(trouble.told or text),), ErrorCode.BUSY, reader=reader)


def unsure_reply(reader: UserLocale, look: Button) -> Reply:
    """Render the reply for a commit whose outcome is unknown. `details_button` shows the current state."""
    text = Text("I cannot tell whether this was done. Please look before you try again.")
    return Reply((Paragraph(text), ButtonRow((look,))), ErrorCode.BUSY, reader=reader)


def reference_of(key: str) -> str:
    """Derive a six-character reference from a random key, for a user to quote to the operator."""
    return "".join(filter(str.isalnum, key))[:6].upper()


def fault_reply(reference: str, reader: UserLocale) -> Reply:
    """Render the reply for a bug. The log has the details under the same reference."""
    text = Text(
        "Something went wrong. Nothing was changed. Please try again. Reference: {reference}",
        reference=reference,
    )
    return Reply((Paragraph(text),), ErrorCode.FAULT, reader=reader)


def all_faults(faults: tuple[FieldError, ...]) -> LazyText:
    """Return the text of a single field error, or else a sentence that counts them."""
    return faults[0].text if len(faults) == 1 else Text("{count} things do not fit.", count=len(faults))


def refusal_reply(refusal: CommandError, reader: UserLocale) -> Reply:
    """Render a `CommandError` with its buttons. Several field errors are each prefixed with their parameter."""
    texts: Sequence[LazyText] = [refusal.text]
    if len(refusal.faults) == 1:
        texts = [refusal.faults[0].text]
    elif refusal.faults:
        texts = [
            Text("{name} {fault}", name=Code(f"{field_error.field}:"), fault=field_error.text)
            if field_error.field
            else field_error.text
            for field_error in refusal.faults
        ]
    blocks: tuple[Block, ...] = tuple(map(Paragraph, texts))
    if refusal.buttons:
        blocks += (ButtonRow(refusal.buttons),)
    return Reply(blocks, refusal.why, refusal.faults, reader)


def way_out(ctx: CommandContext[Any], label: Text, path: str, *values: tuple[str, str]) -> tuple[Button, ...]:
    """Make a button to offer with an error.

    Returns:
        The button, or an empty tuple if no installed feature has a command with this path.
    """
    return (Button(label, path, values),) if path in ctx.registry.commands else ()


def no_group_error(ctx: CommandContext[Any], named: str) -> CommandError:
    """Make the error for a command that needs a group when none could be determined.

    Args:
        ctx: The caller's context.
        group_name: The `group` argument, or "" if there was none.
    """
    if named and ctx.request.source is not RequestSource.PRESS and not named.startswith(KEY_MARK):
        return not_found(
            Text(
                "I cannot tell which group “{typed}” is. To see yours: {list}",
                typed=named,
                list=Code("/group list"),
            )
        )
    if not ctx.request.channel.is_private:
        # Anyone who has a group may want to add this channel to it, which `manage` also offers.
        path = "manage" if ctx.tx.list_own_group_names(ctx.account) else "group create"
        buttons = way_out(ctx, Text("Start a group"), path) if ctx.request.known.may_start else ()
        return not_found(Text("No group meets in this channel."), *buttons)
    if own_groups := ctx.tx.list_own_group_names(ctx.account):
        text = Text("Which group do you mean?")
        suggestions = tuple((verbatim(name), name) for name in own_groups[:_BUTTONS])
        return CommandError(text, ErrorCode.NOT_FOUND, (FieldError(GROUP, text, suggestions),))
    return not_found(Text("You are in no group yet. Type this in the channel of a group."))


def role_needed(ctx: CommandContext[Any], least: Role) -> LazyText:
    """Explain that a command needs at least `min_role`, and name those who have it if they are few."""
    if least.rank < Role.FACILITATOR.rank:
        return Text("Observers can watch, but not do this. A coordinator can change your role.")
    names = ctx.tx.list_officer_names(ctx.group.id, least)
    listed = join_and(*names) if 0 < len(names) <= _FEW else None
    if least is Role.COORDINATOR:
        if listed:
            return Text("Only a coordinator can do this: {names}.", names=listed)
        return Text("Only a coordinator can do this.")
    if listed:
        return Text("Only a facilitator or a coordinator can do this: {names}.", names=listed)
    return Text("Only a facilitator or a coordinator can do this.")
