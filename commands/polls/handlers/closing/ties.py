"""Breaking a tie by a draw that anyone can verify (RFC 3797). The sources are announced before the draw."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import timedelta
from typing import Any

from bot.errors import invalid_argument
from bot.framework.context import CommandContext
from bot.framework.events import PollEnded, PollEnding
from bot.i18n import Text, join_and
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Form, Reply
from bot.models.random_draw import draw_order, key_of
from bot.parse.draw_sources import announcing, are_numbers, read_sources
from commands.polls.commands import Draw
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.closing import binding_polls, result_json
from commands.polls.handlers.details import ballots_of, build_details, get_rules
from commands.polls.models import BREAK_TIE_JOB, DRAW
from commands.polls.permissions import open_tie
from commands.polls.rules.draws import after_draw, to_draw
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.results import PollResult
from commands.polls.rules.totals import rankings
from commands.polls.views import confirmations, draws
from storage.engine import outbox
from storage.groups import groups
from storage.polls import personnel, polls, ties
from storage.polls.polls import Poll
from storage.polls.ties import PollTie
from storage.session import UnitOfWork

TIEBREAK_PERIOD = timedelta(days=14)
"""How long facilitators have to break the tie of an election. After that, the bot draws."""
AUTOMATIC_DRAW = Text("a random number from Convenor")


def keep_tie(tx: UnitOfWork, poll: Poll, result: PollResult) -> None:
    """Store what a draw needs if a poll has just ended in a tie. An election also gets a deadline for the draw."""
    rules = get_rules(poll)
    pool = to_draw(rules, poll.options, result)
    if pool:
        is_ranked = rules.method is VotingMethod.RANKED
        ties.keep(tx, poll, pool, rankings(rules, ballots_of(tx, poll, rules)) if is_ranked else ())
        if poll.people:
            outbox.schedule_job(tx, BREAK_TIE_JOB, poll.key, poll.closes_at + TIEBREAK_PERIOD)


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Make the form ask for the sources' numbers once the sources have been announced."""
    poll: Poll | None = known.get("poll")
    tie = ties.of(ctx.tx, poll.id) if poll is not None else None
    if tie is None or not tie.sources:
        return form
    hint = Text("{sources}", sources=join_and(*tie.sources))
    return form.map_fields(lambda field: replace(field, label=Text("Their numbers"), hint=hint))


def draw(ctx: CommandContext[UnitOfWork], command: Draw) -> Reply:
    """Announce the sources of a draw or, if the caller gives their numbers, break the tie."""
    poll = command.poll
    tie, sources = open_tie(ctx, poll), read_sources(command.sources)
    if not sources:
        example = Text("EuroMillions of friday")
        raise invalid_argument(
            "sources", Text("Name at least one source, such as {example}.", example=example)
        )
    if are_numbers(sources, tie.sources, announcing(f"/poll {poll.short} draw")):
        break_tie(ctx, poll, tie, sources, ctx.membership.number)
        decided_poll = polls.find_by_key(ctx.tx, poll.group_id, poll.key)
        assert decided_poll is not None, "a poll is never deleted"
        return Reply(confirmations.ended(build_details(ctx.tx, decided_poll, ctx.group)))
    return _announce(ctx, poll, tie, sources)


def post_draw_card(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Queue the message about a poll's draw for every channel of its group."""
    for channel in groups.list_channel_addresses(ctx.tx, poll.group_id):
        outbox.enqueue_card(ctx.tx, DRAW, poll.key, channel, ctx.now)


def _announce(ctx: CommandContext[UnitOfWork], poll: Poll, tie: PollTie, sources: tuple[str, ...]) -> Reply:
    """Record and post the sources of a draw.

    Earlier sources are named too, so that nobody can quietly wait for numbers that suit them.
    """
    tx = ctx.tx
    previous = tuple(dict.fromkeys((*tie.sources, *tie.before)))
    facts: dict[str, AuditValue] = {"pool": _labels(poll, tie), "sources": list(sources)}
    if previous:
        facts["instead_of"] = list(previous)
    log_poll_event(ctx, poll, "poll.draw_announced", ctx.membership.number, facts)
    outbox.refresh_cards(tx, DRAW, poll.key)
    if not tie.sources:
        post_draw_card(ctx, poll)
    tie.sources, tie.before = sources, previous
    return Reply(draws.draw_announced(build_details(tx, poll, ctx.group)))


def break_tie(
    ctx: CommandContext[UnitOfWork], poll: Poll, tie: PollTie, numbers: tuple[str, ...], by: int | None
) -> None:
    """Draw from the given numbers, complete and announce the result, and carry it out if it has a purpose.

    `actor` is None for an automatic draw.
    """
    tx, picks = ctx.tx, draw_order(numbers, len(tie.pool))
    drawn_order = tuple(tie.pool[pick - 1] for pick in picks)
    result = after_draw(
        get_rules(poll), poll.options, result_json.load_result(poll.result), tie.ballots, drawn_order
    )
    facts: dict[str, AuditValue] = {
        "pool": _labels(poll, tie),
        "values": list(numbers),
        "key": key_of(numbers),
        "picks": list(picks),
        "result": result_json.to_audit_facts(result),
    }
    log_poll_event(ctx, poll, "poll.drawn", by, facts)
    tie.numbers, tie.taken = numbers, drawn_order
    tie.counted = "[]"  # The rankings of a secret poll must not outlive the count.
    polls.get_row(tx, poll.id).result = result_json.dump_result(result)
    outbox.refresh_cards(tx, DRAW, poll.key)
    ending = PollEnding.PASSED if result.passed else PollEnding.FAILED
    if result.passed:
        ctx.emit(PollEnded(key=poll.key, short=poll.short, group_id=poll.group_id, ending=ending))
    if poll.purpose:
        binding_polls.carry_out(ctx, poll.key, ending)


def _labels(poll: Poll, tie: PollTie) -> list[AuditValue]:
    return [personnel.recorded_options(poll)[int(pick[1:]) - 1] for pick in tie.pool]
