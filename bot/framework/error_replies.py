"""How the engine words what it cannot do: refusals, faults of ours, and rights that are missing."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from bot.blocks import Block, Button, ButtonRow, Paragraph
from bot.errors import CommandError, ErrorCode, FieldError, not_found
from bot.framework.context import CommandContext
from bot.framework.payloads import KEY_MARK
from bot.framework.signature import GROUP
from bot.i18n import Code, LazyText, Text, join_and, verbatim
from bot.models.interactions import Reply, RequestSource, UserLocale
from bot.models.members import Role
from bot.ports import UnavailableError
from bot.rendering.phrases import join_lines

_SHOWN = 60
"""Characters of what is no command."""
_LONGEST = 200
"""Characters of a line that is shown to be typed instead."""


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
    text = Text("Convenor cannot reach its database right now. Nothing was changed. Please try again soon.")
    return Reply((Paragraph(trouble.told or text),), ErrorCode.BUSY, reader=reader)


def unsure_reply(reader: UserLocale, look: Button) -> Reply:
    """`look` shows whether it was done."""
    text = Text("I cannot tell whether this was done. Please look before you try again.")
    return Reply((Paragraph(text), ButtonRow((look,))), ErrorCode.BUSY, reader=reader)


def reference_of(key: str) -> str:
    """What a person can read out to an operator, made of a random key."""
    return "".join(filter(str.isalnum, key))[:6].upper()


def fault_reply(reference: str, reader: UserLocale) -> Reply:
    """A fault of ours; the log says more under the same reference."""
    text = Text(
        "Something went wrong. Nothing was changed. Please try again. Reference: {reference}",
        reference=reference,
    )
    return Reply((Paragraph(text),), ErrorCode.FAULT, reader=reader)


def all_faults(faults: tuple[FieldError, ...]) -> LazyText:
    return faults[0].text if len(faults) == 1 else Text("{count} things do not fit.", count=len(faults))


def refusal_reply(refusal: CommandError, reader: UserLocale) -> Reply:
    """The refusal as an answer: what is wrong and what to do. Of several faults each has the name of its parameter."""
    texts: Sequence[LazyText] = [refusal.text]
    if len(refusal.faults) == 1:
        texts = [refusal.faults[0].text]
    elif refusal.faults:
        texts = [
            Text("{name} {fault}", name=Code(f"{fault.field}:"), fault=fault.text)
            if fault.field
            else fault.text
            for fault in refusal.faults
        ]
    blocks: tuple[Block, ...] = tuple(map(Paragraph, texts))
    if refusal.buttons:
        blocks += (ButtonRow(refusal.buttons),)
    return Reply(blocks, refusal.why, refusal.faults, reader)


def way_out(ctx: CommandContext[Any], label: Text, path: str, *values: tuple[str, str]) -> tuple[Button, ...]:
    """The way out of a refusal, where there is such a command."""
    return (Button(label, path, values),) if path in ctx.registry.commands else ()


def no_group_error(ctx: CommandContext[Any], named: str) -> CommandError:
    """There is no group here, or none of that name."""
    if named and ctx.request.source is not RequestSource.PRESS and not named.startswith(KEY_MARK):
        return not_found(
            Text(
                "I cannot tell which group “{typed}” is. To see yours: {list}",
                typed=named,
                list=Code("/group list"),
            )
        )
    if not ctx.request.channel.is_private:
        # Who has a group may want to add this channel to it: that is offered there, too.
        path = "manage" if ctx.tx.own_groups(ctx.account) else "group create"
        start = way_out(ctx, Text("Start a group"), path) if ctx.request.known.may_start else ()
        return not_found(Text("No group meets in this channel."), *start)
    if mine := ctx.tx.own_groups(ctx.account):
        text = Text("Which group do you mean?")
        answers = tuple((verbatim(name), name) for name in mine[:_BUTTONS])
        return CommandError(text, ErrorCode.NOT_FOUND, (FieldError(GROUP, text, answers),))
    return not_found(Text("You are in no group yet. Type this in the channel of a group."))


def role_needed(ctx: CommandContext[Any], least: Role) -> LazyText:
    """Names those who may, if they are few."""
    if least.rank < Role.FACILITATOR.rank:
        return Text("Observers can watch, but not do this. A coordinator can change your role.")
    names = ctx.tx.in_role(ctx.group.id, least)
    few = join_and(*names) if 0 < len(names) <= _FEW else None
    if least is Role.COORDINATOR:
        if few:
            return Text("Only a coordinator can do this: {names}.", names=few)
        return Text("Only a coordinator can do this.")
    if few:
        return Text("Only a facilitator or a coordinator can do this: {names}.", names=few)
    return Text("Only a facilitator or a coordinator can do this.")


_FEW = 4
"""Names in one sentence."""
_BUTTONS = 10
"""Groups among which one can choose at once."""
