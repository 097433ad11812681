"""What a reader can do with an objection or a comment now."""

from __future__ import annotations

from collections.abc import Iterable

from bot.blocks import Button, button
from bot.feature import Call, passes
from bot.people import Role
from bot.text import Text
from commands.objection import guards, views, wordings
from commands.objection.commands import LIVE
from storage.polls.objections import Objection, State
from storage.session import Session


def what_can_be_done(call: Call[Session], objection: Objection) -> Iterable[Button]:
    """By this reader, now."""
    if objection.state not in LIVE:
        return
    rank = call.seat_or_none.acts_as.rank if call.seat_or_none else -1
    is_done = objection.was_asked_for and objection.answer_seq != 0
    if rank >= Role.MEMBER.rank and not is_done and passes(guards.may_answer, call, objection):
        yield views.button(objection, Text("Answer"), "objection answer")
    if rank >= Role.FACILITATOR.rank:
        yield from wordings.buttons(call, objection)
    if objection.state == State.ANSWERED and passes(guards.may_keep, call, objection):
        yield from views.says(objection)
    if rank >= Role.MEMBER.rank and passes(guards.may_support, call, objection):
        yield views.button(objection, Text("Support"), "objection sign")
    if rank >= Role.FACILITATOR.rank and passes(guards.may_overrule, call, objection):
        yield views.button(objection, Text("Overrule"), "objection rule")
    if rank >= Role.FACILITATOR.rank and passes(guards.may_treat, call, objection):
        yield views.button(objection, Text("Treat as objection"), "objection treat")
    if rank >= Role.FACILITATOR.rank and passes(guards.may_hide, call, objection):
        yield views.button(objection, Text("Hide"), "objection hide")
    if objection.unconfirmed and passes(guards.may_confirm, call, objection):
        seen = {"objection": objection.key, "seen": str(objection.text_seq)}
        yield button(Text("I wrote this"), "objection confirm", objection.group_id, **seen)
    is_party = call.seat_or_none is not None and call.seat.number in (objection.raised_by, objection.asked_by)
    if objection.kept and rank >= Role.MEMBER.rank and (is_party or rank >= Role.FACILITATOR.rank):
        yield views.mediator(objection)
    if passes(guards.may_withdraw, call, objection):
        yield views.button(objection, Text("Withdraw"), "objection withdraw")
