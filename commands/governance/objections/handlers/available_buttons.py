"""What a reader can do with an objection or a comment now."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Button, button
from bot.framework.feature import Call, passes
from bot.i18n import Text
from bot.models.members import Role
from commands.governance.objections import permissions
from commands.governance.objections.commands import LIVE
from commands.governance.objections.handlers import amendments
from commands.governance.objections.views import cards
from storage.objections.objections import Objection, State
from storage.session import Session


def what_can_be_done(call: Call[Session], objection: Objection) -> Iterable[Button]:
    """By this reader, now."""
    if objection.state not in LIVE:
        return
    rank = call.seat_or_none.acts_as.rank if call.seat_or_none else -1
    is_done = objection.was_asked_for and objection.answer_seq != 0
    if rank >= Role.MEMBER.rank and not is_done and passes(permissions.may_answer, call, objection):
        yield cards.button(objection, Text("Answer"), "objection answer")
    if rank >= Role.FACILITATOR.rank:
        yield from amendments.buttons(call, objection)
    if objection.state == State.ANSWERED and passes(permissions.may_keep, call, objection):
        yield from cards.says(objection)
    if rank >= Role.MEMBER.rank and passes(permissions.may_support, call, objection):
        yield cards.button(objection, Text("Support"), "objection sign")
    if rank >= Role.FACILITATOR.rank and passes(permissions.may_overrule, call, objection):
        yield cards.button(objection, Text("Overrule"), "objection rule")
    if rank >= Role.FACILITATOR.rank and passes(permissions.may_treat, call, objection):
        yield cards.button(objection, Text("Treat as objection"), "objection treat")
    if rank >= Role.FACILITATOR.rank and passes(permissions.may_hide, call, objection):
        yield cards.button(objection, Text("Hide"), "objection hide")
    if objection.unconfirmed and passes(permissions.may_confirm, call, objection):
        seen = {"objection": objection.key, "seen": str(objection.text_seq)}
        yield button(Text("I wrote this"), "objection confirm", objection.group_id, **seen)
    is_party = call.seat_or_none is not None and call.seat.number in (objection.raised_by, objection.asked_by)
    if objection.kept and rank >= Role.MEMBER.rank and (is_party or rank >= Role.FACILITATOR.rank):
        yield cards.mediator(objection)
    if passes(permissions.may_withdraw, call, objection):
        yield cards.button(objection, Text("Withdraw"), "objection withdraw")
