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

from bot.blocks import Block, Button, Buttons, Paragraph, State
from bot.errors import Refusal
from bot.framework.buttons import too_late, undo
from bot.framework.commands import Command
from bot.framework.feature import Call
from bot.framework.permissions import check_rights
from bot.framework.signature import spec_of
from bot.i18n import Text, Words
from bot.models.interactions import Reply
from bot.ports import Draft, T
from bot.rendering.phrases import said

UNDO_FOR: Final = timedelta(hours=1)
_KEPT: Final = "before "
"""How the path of such a draft begins. No command has it, so no window opens or changes the draft."""


def ended(word: Words, what: Words, reason: str = "", buttons: Iterable[Button] = ()) -> tuple[Block, ...]:
    """The answer: what happened, to what, why, and what can be done now."""
    why = (Paragraph(Text("Reason: {reason}", reason=said(reason))),) if reason else ()
    offered = tuple(buttons)
    return State(word, what), *why, *((Buttons(offered),) if offered else ())


def undo_step(call: Call[T], command: type[Command], **before: Any) -> tuple[Button, ...]:
    """**Undo** for this step; none if it is an Undo itself. `before` has to fit into JSON. Moments come back in ISO
    form."""
    if call.is_undo:
        return ()
    key, given = call.key(), {"before": json.dumps(before, default=datetime.isoformat)}
    call.tx.keep_draft(key, Draft(str(call.account), _KEPT + command.path, given), call.at)
    return undo("undo", *call.group.mark, ("step", key))


def take_back(call: Call[T], step: str) -> Reply:
    """Performs **Undo**, once. Raises Refusal."""
    draft = call.tx.draft(step, str(call.account), call.at)
    if draft is None or not draft.path.startswith(_KEPT) or call.at - (draft.at or call.at) >= UNDO_FOR:
        raise too_late(Text("An hour has passed."))
    if not draft.given:
        raise Refusal(Text("This was done already."))
    handler = call.registry.commands[draft.path.removeprefix(_KEPT)]
    assert handler.undo is not None, "who offers it says how"
    check_rights(call, spec_of(handler.command), {})
    reply = handler.undo(call, json.loads(draft.given["before"]))
    call.tx.keep_draft(step, Draft(draft.account, draft.path, {}), call.at)
    return reply


def changed_since() -> Refusal:
    """Where **Undo** would take back what somebody else did afterwards."""
    return too_late(Text("It has changed since."))
