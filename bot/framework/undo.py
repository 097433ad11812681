"""What ends, moves or replaces something says so in one way, and can be taken back for an hour.

A handler answers with `ended(…)`. Its **Undo** is `undo_step(…)`: what was before waits in a draft of that person,
where nobody can forge it. `take_back` checks the hour and the rights again, and gives it to `Handler.undo`. Where
people can type the opposite command, its button is the Undo (`offers.undo`). `storage.account.change_notices` tells those concerned.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Any, Final

from bot.blocks import Block, Button, ButtonRow, Paragraph, StatusLine
from bot.errors import CommandError
from bot.framework.buttons import make_inverse_buttons, undo_expired_error
from bot.framework.commands import Command
from bot.framework.context import CommandContext
from bot.framework.permissions import require_permission
from bot.framework.signature import get_signature
from bot.i18n import LazyText, Text
from bot.models.interactions import Reply
from bot.ports import Draft, T
from bot.rendering.phrases import text_or_erased

UNDO_PERIOD: Final = timedelta(hours=1)
_KEPT: Final = "before "
"""How the path of such a draft begins. No command has it, so no window opens or changes the draft."""


def render_ended(
    word: LazyText, what: LazyText, reason: str = "", buttons: Iterable[Button] = ()
) -> tuple[Block, ...]:
    """The answer: what happened, to what, why, and what can be done now."""
    why = (Paragraph(Text("Reason: {reason}", reason=text_or_erased(reason))),) if reason else ()
    offered = tuple(buttons)
    return StatusLine(word, what), *why, *((ButtonRow(offered),) if offered else ())


def make_undo_buttons(ctx: CommandContext[T], command: type[Command], **before: Any) -> tuple[Button, ...]:
    """**Undo** for this step; none if it is an Undo itself. `before` has to fit into JSON. Moments come back in ISO
    form."""
    if ctx.is_undo:
        return ()
    key, given = ctx.generate_key(), {"before": json.dumps(before, default=datetime.isoformat)}
    ctx.tx.keep_draft(key, Draft(str(ctx.account), _KEPT + command.path, given), ctx.now)
    return make_inverse_buttons("undo", *ctx.group.mark, ("step", key))


def take_back(ctx: CommandContext[T], step: str) -> Reply:
    """Performs **Undo**, once. Raises CommandError."""
    draft = ctx.tx.draft(step, str(ctx.account), ctx.now)
    if draft is None or not draft.path.startswith(_KEPT) or ctx.now - (draft.at or ctx.now) >= UNDO_PERIOD:
        raise undo_expired_error(Text("An hour has passed."))
    if not draft.given:
        raise CommandError(Text("This was done already."))
    handler = ctx.registry.commands[draft.path.removeprefix(_KEPT)]
    assert handler.undo is not None, "who offers it says how"
    require_permission(ctx, get_signature(handler.command), {})
    reply = handler.undo(ctx, json.loads(draft.given["before"]))
    ctx.tx.keep_draft(step, Draft(draft.account, draft.path, {}), ctx.now)
    return reply


def undo_conflict_error() -> CommandError:
    """Where **Undo** would take back what somebody else did afterwards."""
    return undo_expired_error(Text("It has changed since."))
