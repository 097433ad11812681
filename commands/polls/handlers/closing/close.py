"""How a poll ends: it closes in time, or early when all have voted."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from bot.errors import CommandError
from bot.framework.context import CommandContext
from bot.framework.events import PollEnded, PollEnding
from bot.i18n import Plural, RelativeTime, ShortDateTime, Text
from bot.models import audit_chain
from bot.models.audit_chain import AuditValue
from bot.models.charters import load_charter
from bot.models.interactions import Reply
from bot.models.members import GroupStatus
from commands.polls.commands import CLOSE_JOB, Close
from commands.polls.handlers.closing import binding_polls, result_json
from commands.polls.handlers.closing.announcing import announce_result
from commands.polls.handlers.closing.ties import keep_tie
from commands.polls.handlers.details import build_details, count, get_rules, is_settled, voted
from commands.polls.handlers.opening import multipart
from commands.polls.handlers.opening.charter_limits import source
from commands.polls.handlers.opening.create import cancel_closing_timers
from commands.polls.handlers.opening.editing import time_to_read
from commands.polls.handlers.opening.scheduled import round_closed
from commands.polls.handlers.voting import pending_voters
from commands.polls.models import TIME_AFTER_RECOUNT
from commands.polls.permissions import log_poll_event, must_be_whole, not_open, require_can_manage
from commands.polls.rules.methods import OBJECT
from commands.polls.views import confirmations
from commands.polls.views.labels import make_poll_button
from storage import audit
from storage.charters import charters
from storage.engine import outbox
from storage.groups import groups
from storage.members import people
from storage.objections import objections
from storage.objections.objections import PollObjections
from storage.polls import parts, polls, secret_ballots
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.session import UnitOfWork

FULL_DAY = timedelta(days=1)
"""For so long everybody can vote at least, also when the result is certain."""


def close(ctx: CommandContext[UnitOfWork], command: Close) -> Reply:
    poll, tx = command.poll, ctx.tx
    may_close(ctx, poll)
    if multipart.is_large(poll):
        return _stop(ctx, poll)
    close_poll(ctx, poll, ctx.membership.number)
    now = polls.find_by_key(tx, poll.group_id, poll.key)
    assert now is not None, "a poll that was just there"
    return Reply(confirmations.ended(build_details(tx, now, ctx.group)))


def _stop(ctx: CommandContext[UnitOfWork], whole: Poll) -> Reply:
    """Voting ends now, and timers count the parts."""
    if ctx.now < whole.closes_at:
        polls.get_row(ctx.tx, whole.id).closes_at = ctx.now
        multipart.follow(ctx.tx, whole.id)
        facts = {
            "from": audit_chain.format_timestamp(whole.closes_at),
            "closes": audit_chain.format_timestamp(ctx.now),
        }
        log_poll_event(ctx, whole, "poll.stopped", ctx.membership.number, facts)
        outbox.schedule_job(ctx.tx, CLOSE_JOB, whole.key, ctx.now)
    return Reply.of(Text("Voting has ended. The result comes in a moment."))


def may_close(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError for others, and while the poll has to stay open."""
    if poll.state != PollStatus.OPEN:
        raise not_open(poll)
    must_be_whole(poll)
    require_can_manage(ctx, poll)
    if ctx.now < poll.closes_at:
        must_be_complete(ctx, poll)


def why_not_now(ctx: CommandContext[UnitOfWork]) -> None:
    """`/poll close` alone. Raises CommandError where only one poll is open, and has to stay open."""
    if ctx.group_or_none is None or ctx.membership_or_none is None:
        return
    running = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, ctx.person.id, 2)
    if len(running) == 1:
        may_close(ctx, running[0])


def _require_time_after_recount(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Stop a coordinator from reading a secret vote in the result by taking out the others and closing at once."""
    recount = audit.latest_of_kind(ctx.tx, poll.group_id, poll.short, "poll.recounted")
    if recount is not None and ctx.now < (until := recount.at + TIME_AFTER_RECOUNT):
        text = Text(
            "Voters were removed from this secret poll. The others can reconsider until {until}, so it stays open.",
            until=ShortDateTime(until),
        )
        raise CommandError(text)


def must_be_complete(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """Raises CommandError unless an open poll can close early: everybody has voted or the missing votes change nothing, no
    objection waits for an answer, and it was open for as long as the rules ask."""
    tx, raised = ctx.tx, objections.summarize_objections(ctx.tx, poll.id)
    if poll.purpose:
        text = Text(
            "This poll changes something, so it stays open. It closes {closes}.",
            closes=RelativeTime(poll.closes_at),
        )
        raise CommandError(text)
    if poll.asks_everybody:
        text = Text(
            "It stays open for everybody until {closes}. Before that, it can only be cancelled.",
            closes=ShortDateTime(poll.closes_at),
        )
        raise CommandError(
            text, buttons=(make_poll_button(poll, Text("Cancel poll"), "poll withdraw", window="yes"),)
        )
    missing = pending_voters.count(tx, poll, ctx.now)
    is_early = ctx.now - poll.opens_at < FULL_DAY
    if missing and (is_early or raised.standing or multipart.is_large(poll) or not is_settled(tx, poll)):
        raise CommandError(
            Plural(
                "{n} person has not voted yet. This poll closes {closes}.",
                "{n} people have not voted yet. This poll closes {closes}.",
                n=missing,
                closes=RelativeTime(poll.closes_at),
            )
        )
    if raised.unanswered or (raised.standing and OBJECT in get_rules(poll).method.traits.stops):
        text = Text("An objection is open. This poll closes {closes}.", closes=RelativeTime(poll.closes_at))
        raise CommandError(text, buttons=(make_poll_button(poll, Text("Details"), "poll show"),))
    if poll.corrected_at is not None and ctx.now < (until := poll.corrected_at + time_to_read(tx, poll)):
        text = Text(
            "The spelling was corrected. Voters can check it until {until}.", until=ShortDateTime(until)
        )
        raise CommandError(text)
    if poll.visibility == Visibility.SECRET:
        _require_time_after_recount(ctx, poll)
    if poll.parts and get_rules(poll).assents:
        _must_have_seen_parts(ctx, poll)
    poll_charter = charters.of_poll(tx, poll.id)
    charter = load_charter(poll_charter.rules)
    minimum = charter.of(poll_charter.kind).minimum if poll_charter.applies else None
    if minimum and ctx.now - poll.opens_at < minimum:
        earliest, why = ShortDateTime(poll.opens_at + minimum), source(charter, "minimum", poll_charter.kind)
        text = Text(
            "The rules keep this poll open until {earliest} ({source}).", earliest=earliest, source=why
        )
        raise CommandError(text)


def _must_have_seen_parts(ctx: CommandContext[UnitOfWork], whole: Poll) -> None:
    """Who answered other parts agrees to the rest by silence. Raises CommandError while they may not have seen one of these:
    it was edited, or has come back."""
    tx, length = ctx.tx, time_to_read(ctx.tx, whole)
    for part in polls.list_items(tx, whole.id):
        back = (each.at for each in polls.list_changes(tx, part.id) if each.kind == ChangeKind.REOPENED)
        since = max(filter(None, (part.edited_at, *back)), default=None)
        if part.ended_at or since is None or ctx.now >= since + length:
            continue
        if multipart.is_large(whole) or voted(tx, part) < voted(tx, whole):
            until = ShortDateTime(min(since + length, whole.closes_at))
            text = Text(
                "Part {part} changed. Voters can check it until {until}.", part=part.part, until=until
            )
            raise CommandError(text)


def close_poll(ctx: CommandContext[UnitOfWork], poll: Poll, by: int | None) -> None:
    """Counts, and writes down what came out. `by` is None when time closes it."""
    if poll.asks_everybody:
        log_poll_event(ctx, poll, "poll.closed", by)
        if poll.purpose:  # A vote follows, in which newcomers are no founders.
            _end_forming(ctx.tx, poll)
        end(ctx, poll, PollStatus.CLOSED, "", PollEnding.HEARD)
        return
    tx, raised = ctx.tx, objections.summarize_objections(ctx.tx, poll.id)
    if poll.parts and not multipart.is_large(poll):
        count_next_items(tx, poll)
    poll = binding_polls.without_withdrawn(ctx, poll)
    result = result_json.load_result(poll.result) if poll.result else count(tx, poll, raised)
    if any(change.kind == ChangeKind.RENEWED for change in polls.list_changes(tx, poll.id)):
        result = replace(result, renewed=True)
    facts: dict[str, AuditValue] = {"outcome": result_json.outcome(result)}
    if raised.standing or raised.settled:
        facts["objections"] = {"standing": list(raised.standing), "settled": list(raised.settled)}
    members: dict[str, AuditValue] = {"result": result_json.to_audit_facts(result)}
    if poll.parts:
        members["parts"] = [
            {"part": part, **result_json.to_audit_facts(result_json.load_result(stored))}
            for part, stored in parts.results(tx, poll.id)
        ]
    log_poll_event(ctx, poll, "poll.closed", by, facts, members=members)
    _end_forming(tx, poll)
    if poll.is_check_in:
        round_closed(ctx, poll, result)
    else:
        keep_tie(tx, poll, result)
        announce_result(tx, poll, ctx.now)
    ending = PollEnding.PASSED if result.passed else PollEnding.FAILED
    end(ctx, poll, PollStatus.CLOSED, result_json.dump_result(result), ending)


def _end_forming(tx: UnitOfWork, poll: Poll) -> None:
    if people.get_group(tx, poll.group_id).stage is GroupStatus.FORMING:
        groups.get_row(tx, poll.group_id).stage = GroupStatus.ACTIVE


def count_next_items(tx: UnitOfWork, whole: Poll) -> bool:
    """Counts the next ones, each by itself. They stay open until the whole closes. False: none was left."""
    tx.write_deferred()  # Parts follow their whole at the end of a transaction, and this one may have changed it.
    left = parts.uncounted(tx, whole.id, multipart.parts_at_once(whole))
    raised = objections.summarize_objections(tx, whole.id) if left else PollObjections()
    for part in left:
        part.result = result_json.dump_result(count(tx, part, raised.of(part.id)))
    return bool(left)


def count_whole_poll(tx: UnitOfWork, whole: Poll) -> bool:
    """The last step before a large one closes. False: it is counted already."""
    if not whole.result:
        polls.get_row(tx, whole.id).result = result_json.dump_result(
            count(tx, whole, objections.summarize_objections(tx, whole.id))
        )
    return not whole.result


def end(
    ctx: CommandContext[UnitOfWork], poll: Poll, state: PollStatus, result: str, ending: PollEnding
) -> None:
    """Whatever the end: timers are cancelled, and other features told. Secrets are destroyed, of a cancelled poll a
    little later (`cancelling`)."""
    tx = ctx.tx
    row = polls.get_row(tx, poll.id)
    row.state, row.ended_at, row.result = state, ctx.now, result
    if poll.parts:
        parts.end(tx, poll.id, state, ctx.now)
    if poll.visibility == Visibility.SECRET and state is not PollStatus.WITHDRAWN:
        secret_ballots.destroy(tx, poll.id)
    cancel_closing_timers(tx, poll)
    ctx.emit(PollEnded(key=poll.key, short=poll.short, group_id=poll.group_id, ending=ending))
    if poll.purpose:
        binding_polls.carry_out(ctx, poll.key, ending)
