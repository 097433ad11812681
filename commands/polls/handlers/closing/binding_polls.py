"""Polls with a consequence: new rules, an election. It comes at the close, and never fails in silence."""

from __future__ import annotations

import json
from dataclasses import replace

from bot.blocks import ButtonRow, Paragraph
from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import PollEnding
from bot.models.interactions import Reply
from bot.rendering.reply_json import serialize_reply
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing import result_json
from commands.polls.models import ConsequenceDue
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.options import get_option_number
from commands.polls.rules.poll_rules import load_rules
from storage import elections
from storage.account import delivery_log, notifications
from storage.members import memberships, people
from storage.polls import consequences, polls
from storage.polls.polls import Poll, PollBase
from storage.polls.states import PollStatus
from storage.session import UnitOfWork


def without_withdrawn(ctx: CommandContext[UnitOfWork], poll: Poll) -> Poll:
    """Before an election is counted: who has withdrawn or left is taken out of all rankings. If that is everybody, the
    count elects nobody anyway."""
    out = [
        each.option
        for each in elections.list_candidates_for_poll(ctx.tx, poll)
        if each.option and not each.stands
    ]
    if not 0 < len(out) < len(poll.options):
        return poll
    rules = replace(load_rules(poll.rules), withdrawn=" ".join(map(str, sorted(out)))).to_json()
    polls.get_row(ctx.tx, poll.id).rules = json.dumps(rules)
    log_poll_event(ctx, poll, "poll.narrowed", None, {"rules": rules})
    return poll.model_copy(update={"rules": json.dumps(rules)})


def carry_out(ctx: CommandContext[UnitOfWork], poll_key: str, ending: PollEnding) -> None:
    """For a poll that has just ended. A tie waits for its draw."""
    tx, poll = ctx.tx, polls.find_in_any_group(ctx.tx, poll_key)
    assert poll is not None, "a poll is never deleted"
    if consequences.waits_for_draw(tx, poll):
        for seat in memberships.list_facilitators(tx, poll.group_id):
            delivery_log.wake(tx, seat.person_id, ctx.now)
        return
    asker = memberships.find_latest_by_number(tx, poll.group_id, poll.opener)
    there = replace(ctx, group_or_none=people.get_group(tx, poll.group_id), membership_or_none=asker)
    try:
        there.emit(_make_event(poll, ending))
    except CommandError as refusal:
        failure = serialize_reply(Reply((Paragraph(refusal.text), ButtonRow(refusal.buttons))))
        row = polls.get_row(tx, poll.id)
        row.failure, row.failed_at = failure, ctx.now
        log_poll_event(there, poll, "poll.not-done", None)
        for person_id in list_failure_recipients(tx, poll):
            delivery_log.wake(tx, person_id, ctx.now, urgent=True)


def _make_event(poll: Poll, ending: PollEnding) -> ConsequenceDue:
    if poll.state != PollStatus.CLOSED or not poll.result:
        return ConsequenceDue(poll, ending)
    result = result_json.load_result(poll.result)
    verdict = result.verdict
    event = ConsequenceDue(poll, ending, is_quorate=not (verdict.no_result or result.too_few_decide))
    if ending is not PollEnding.PASSED or not poll.options:
        return event
    behind: list[tuple[int, ...]] = []
    for pick, _ in verdict.answers[verdict.winners :] if result.method is VotingMethod.RANKED else ():
        behind.append((*(behind.pop() if pick in verdict.equal else ()), get_option_number(pick) - 1))
    return replace(
        event,
        winners=tuple(get_option_number(pick) - 1 for pick, _ in verdict.answers[: verdict.winners]),
        passed_over=tuple(get_option_number(pick) - 1 for pick in verdict.passed_over),
        behind=tuple(behind),
    )


def list_failure_recipients(tx: UnitOfWork, poll: PollBase) -> list[int]:
    """The person who asked. If they have left, the coordinators."""
    asker = notifications.list_person_ids(tx, poll.group_id, [poll.opener])
    return asker or [
        seat.person_id for seat in memberships.list_facilitators(tx, poll.group_id) if seat.coordinates
    ]
