"""Changes to an open poll: another question, or once a later close. Each has limits, and is on the record."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from fractions import Fraction
from typing import Any

from bot.blocks import ButtonRow
from bot.dates.predicates import either, is_date
from bot.dates.timezones import get_timezone
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument, require_change
from bot.framework.buttons import undo_expired_error
from bot.framework.context import CommandContext
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.i18n import Code, LazyText, RelativeTime, Text, verbatim
from bot.models import audit_chain
from bot.models.arguments import join_list
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Form, Reply
from bot.parse.urls import invalid_url_text, is_public_url
from commands.polls.commands import Amend, Extend
from commands.polls.handlers.audit_log import log_poll_event
from commands.polls.handlers.details import get_roll, get_rules
from commands.polls.handlers.opening import vote_invalidation
from commands.polls.handlers.opening.charter_limits import TIME_TO_READ, terms_of, time_to_read
from commands.polls.handlers.opening.create import add_closing_timers, cancel_closing_timers
from commands.polls.handlers.opening.recurring import still_comes
from commands.polls.handlers.opening.validation import LONGEST, share_of, stored_answers, wrong_options
from commands.polls.handlers.voting.eligibility import return_places
from commands.polls.handlers.voting.quorum import apply_quorum, asked_at, with_time
from commands.polls.models import Edit
from commands.polls.permissions import (
    may_amend,
    may_extend,
)
from commands.polls.rules.item_lists import PartText, part_from
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.poll_rules import PollRules, roll_total
from commands.polls.rules.spelling import corrected_answers, corrections
from commands.polls.rules.thresholds import Threshold
from commands.polls.rules.time_slots import is_day, moment
from commands.polls.views import confirmations
from commands.polls.views import translations as views
from commands.polls.views.decision_rule import participation
from commands.polls.views.labels import join_sentences, make_poll_button
from storage import audit
from storage.account import change_notices, notifications
from storage.db.base import short_id
from storage.objections import objections
from storage.polls import polls, text_versions
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus
from storage.polls.text_versions import Asked
from storage.session import UnitOfWork

LATE = timedelta(hours=24)
"""An objection this close to the deadline postpones it."""
TIME_TO_ANSWER = timedelta(hours=48)
"""How long a poll stays open after a late objection."""
_SPARE = timedelta(hours=1)
"""A timer may be late."""
MOST_CORRECTED = 5
"""Words in one correction. Voters are told each of them."""
NOTHING = "-"
"""Typed to take a text or a link away."""


def edit_window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in with the question as it is, and the answers that the poll brought itself."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return form
    if not poll.options or poll.is_graded:
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "options"))
    options: Iterable[str] = poll.options
    if poll.method == VotingMethod.AVAILABILITY:
        clock = get_timezone(ctx.locale.zone)
        options = (
            each if is_day(each) else f"{moment(each).astimezone(clock):%Y-%m-%d %H:%M}"
            for each in poll.options
        )
    return form.filled({"question": poll.question, "options": "\n".join(options), **Asked.of(poll)})


def amend(ctx: CommandContext[UnitOfWork], command: Amend) -> Reply:
    """Nobody is counted for a question that they did not answer. Who has voted is asked again, unless only the spelling
    changes."""
    poll = command.poll
    may_amend(ctx, poll)
    if ctx.is_typed and is_date(command.question) and not either(command.question):
        raise _is_a_date(poll, command.question)
    if command.options not in ((), poll.options) and ctx.is_typed and not command.spelling:
        text = Text("Who has voted is asked to vote again. Change the answers?")
        raise invalid_argument("options", text, (Text("Change answers"), join_list(command.options)))
    return _edit(ctx, command, {})


def reword_part(
    ctx: CommandContext[UnitOfWork], part: Poll, wording: str, reason: str, facts: Mapping[str, AuditValue]
) -> Reply:
    """An edit that another feature has allowed. The wording takes the place of the text below the heading, or of the
    whole part where it has none. `facts`: more for its entry in the record. Raises CommandError."""
    is_cut = part.question.endswith("…") and part.text.startswith(part.question[:-1])
    has_heading = bool(part.text) and not is_cut
    new = PartText(part.part, part.question, wording) if has_heading else part_from(part.part, wording)
    return _edit(ctx, Amend(poll=part, question=new.title, text=new.text or NOTHING, reason=reason), facts)


def _edit(ctx: CommandContext[UnitOfWork], command: Amend, more: Mapping[str, AuditValue]) -> Reply:
    poll, tx = command.poll, ctx.tx
    before = _texts_of(poll)
    question, is_proposal = command.question or poll.question, poll.is_graded and not poll.parts
    texts: dict[str, Any] = {
        "question": question,
        **{name: _amended(typed, before[name]) for name, typed in Asked.of(command).items()},
        # What gets the points is the proposal itself.
        "options": (question,) if is_proposal else _new_answers(ctx, poll, command.options),
    }
    if texts["link"] and not is_public_url(texts["link"]):
        raise invalid_argument("link", invalid_url_text())
    was = {name: value for name, value in before.items() if value != texts[name]}
    if not was and command.quorum is None:
        raise CommandError(Text("This changes nothing. Write the new question."))
    is_answered = vote_invalidation.is_answered(tx, poll)
    if is_answered and command.quorum is not None:
        raise invalid_argument("quorum", Text("People have voted already. The rules stay as they are."))
    rules = get_rules(poll) if command.quorum is None else _with_quorum(poll, command.quorum)
    if not was:
        require_change(get_rules(poll), rules, join_sentences(*participation(rules, get_roll(poll))))
    keeps = command.spelling and bool(was) and is_answered
    words = _corrected_words(tx, poll, texts) if keeps else ()
    if poll.state == PollStatus.OPEN:
        leave_time(tx, ctx.now, poll)
    translations = poll.translations if keeps or was.keys() <= {"link"} else ""
    edited = poll.model_copy(
        update={**texts, "translations": translations, "rules": json.dumps(rules.to_json())}
    )
    is_new_question = not keeps and poll.state == PollStatus.OPEN
    if is_new_question:  # Few votes decide only what people had time to read.
        rules = apply_quorum(tx, edited, poll.opens_at, poll.closes_at, ctx.now)
    effect = vote_invalidation.effect_of(
        ctx, edited, text_versions.EVERYBODY if was and not keeps else None, tells_all=keeps
    )
    facts: dict[str, AuditValue] = {**texts, "options": [*texts["options"]], **more}
    if rules != get_rules(poll):
        facts["rules"] = rules.to_json()
    if translations != poll.translations:
        facts["translations"] = {}
    row = polls.get_row(tx, poll.id)
    row.sqlmodel_update(texts)
    row.translations, row.rules = translations, json.dumps(rules.to_json())
    if keeps:
        row.corrected_at = ctx.now
    elif is_new_question:
        row.edited_at = ctx.now
    if keeps and poll.part_of is not None:
        polls.get_row(tx, poll.part_of).corrected_at = ctx.now
    counted = len(effect.affected) - effect.asked_again
    edit = Edit(was=was, words=words, part=poll.part, returns=counted > 0 and not keeps)
    kind = ChangeKind.CORRECTED if keeps else ChangeKind.AMENDED
    vote_invalidation.save(ctx, poll, effect, kind, edit, facts, command.reason)
    changed: LazyText = verbatim(texts["question"])
    if command.quorum is not None:
        changed = join_sentences(*participation(rules, get_roll(poll)))
    told = confirmations.after_edit(poll, effect.asked_again, counted, kept=keeps)
    removed = views.removed(poll) if translations != poll.translations else ()
    return Reply((confirmations.amended(changed), *told, *removed, *still_comes(tx, poll, was_edited=True)))


def _texts_of(poll: Poll) -> dict[str, Any]:
    return {"question": poll.question, **Asked.of(poll), "options": poll.options}


def _with_quorum(poll: Poll, quorum: Fraction | int | Threshold) -> PollRules:
    """Its rules with a quorum that is higher, or the same. Raises CommandError."""
    if poll.part_of is not None:
        whole = Code(short_id("P", poll.number))
        raise invalid_argument("quorum", Text("All parts have the same rules. Use {whole}.", whole=whole))
    faults: list[FieldError] = []
    share = share_of(quorum, roll_total(get_roll(poll)).available, faults)
    if faults:
        raise CommandError(faults[0].text, ErrorCode.MALFORMED, tuple(faults))
    old = get_rules(poll)
    return replace(old, quorum=max(share or old.quorum, old.quorum))


def _corrected_words(tx: UnitOfWork, poll: Poll, texts: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Each as it was and as it is. Raises CommandError if more changes than the spelling, also in several small steps."""
    earlier = _texts_of(poll)
    found = [_corrections(earlier, texts)]
    for change in reversed(polls.list_changes(tx, poll.id)):
        edit = Edit.from_json(change.edit)
        if edit.part == poll.part and change.kind == ChangeKind.AMENDED:
            break
        if edit.part == poll.part and change.kind == ChangeKind.CORRECTED:
            earlier |= edit.was
            found.append(_corrections(earlier, texts))
    if found[0] is None or None in found or len(found[0]) > MOST_CORRECTED:
        text = Text("This changes more than the spelling. Save it, and ask everybody again?")
        raise invalid_argument("spelling", text, (Text("Save and ask again"), "no"))
    return found[0]


def _corrections(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[tuple[str, str]] | None:
    question, text = (corrections(before[name], after[name]) for name in ("question", "text"))
    options = corrected_answers(before["options"], after["options"])
    if question is None or text is None or options is None or before["link"] != after["link"]:
        return None
    return [*dict.fromkeys((*question, *options, *text))]


def _new_answers(ctx: CommandContext[UnitOfWork], poll: Poll, typed: tuple[str, ...]) -> tuple[str, ...]:
    """The answers of the poll from now on. Raises CommandError."""
    if not typed:
        return poll.options
    if not poll.options:
        raise invalid_argument(
            "options",
            Text("People answer yes or no here. For other answers, cancel this poll and ask again."),
        )
    faults: list[FieldError] = []
    method = VotingMethod(poll.method)
    options = stored_answers(ctx, method, typed, ctx.now, faults)
    faults += wrong_options(method, options)
    if len(options) <= (places := get_rules(poll).places):
        faults.append(
            FieldError("options", Text("To elect {seats}, write more answers than that.", seats=places))
        )
    if faults:
        raise CommandError(faults[0].text, ErrorCode.MALFORMED, tuple(faults))
    return options


def _is_a_date(poll: Poll, typed: str) -> CommandError:
    """`edit "10 dec 9:00"`: a date is no question."""
    later = make_poll_button(poll, Text("More time"), "poll extend", until=typed, window="yes")
    edit = make_poll_button(poll, Text("Edit question"), "poll amend", question=typed, window="yes")
    text = Text("“{date}” is a date. What do you want to change?", date=typed)
    return CommandError(text, ErrorCode.INCOMPLETE, buttons=(later, edit))


def _amended(typed: str, before: str) -> str:
    return "" if typed == NOTHING else typed or before


def leave_time(tx: UnitOfWork, at: datetime, poll: Poll) -> None:
    """Raises CommandError if the poll closes too soon for a new question."""
    if poll.closes_at - at < time_to_read(tx, poll):
        whole = polls.get_parent_poll(tx, poll)
        more = () if whole.extended else (make_poll_button(whole, Text("More time"), "poll extend"),)
        raise CommandError(
            Text(
                "This poll closes {closes}. That is too soon for a new question.",
                closes=RelativeTime(poll.closes_at),
            ),
            buttons=more,
        )


def keep_open_for_edit(
    ctx: CommandContext[UnitOfWork], part: Poll, at: datetime, reason: str
) -> datetime | None:
    """Moves the close of the whole if an edit `at` that moment would come too late. Returns the new close, if any.
    Raises CommandError where the rules fix it."""
    tx, whole = ctx.tx, polls.get_parent_poll(ctx.tx, part)
    if whole.closes_at - at >= time_to_read(tx, whole):
        return None
    terms, at = terms_of(tx, whole), at + _SPARE
    until = at + (
        at - whole.opens_at if get_rules(whole).assents else max(TIME_TO_READ, terms.minimum or TIME_TO_READ)
    )
    if terms.fixed_close or until - whole.opens_at > LONGEST:
        raise CommandError(
            Text(
                "This poll closes {closes}. That is too soon for a new question.",
                closes=RelativeTime(whole.closes_at),
            )
        )
    until = until.replace(second=0, microsecond=0)
    facts = stay_open(ctx, whole, until)
    log_poll_event(
        ctx, whole, "poll.extended", ctx.membership.number, facts, reason=reason, change=ChangeKind.EXTENDED
    )
    tx.write_deferred()  # Its parts follow it.
    return until


def extend(ctx: CommandContext[UnitOfWork], command: Extend) -> Reply:
    poll, until = command.poll, command.until
    may_extend(ctx, poll)
    if until <= poll.closes_at:
        closes = RelativeTime(poll.closes_at)
        raise invalid_argument(
            "until", Text("This poll closes {closes}. Choose a later time.", closes=closes)
        )
    if until - poll.opens_at > LONGEST:
        raise invalid_argument("until", Text("A poll is open for {most} days at most.", most=LONGEST.days))
    facts = stay_open(ctx, poll, until, extended=True)
    seq = log_poll_event(
        ctx,
        poll,
        "poll.extended",
        ctx.membership.number,
        facts,
        reason=command.reason,
        change=ChangeKind.EXTENDED,
    )
    change_notices.add_change_notice(
        ctx, seq, poll.question, notifications.list_person_ids(ctx.tx, poll.group_id, [poll.opener])
    )
    undo = make_undo_buttons(
        ctx, Extend, poll=poll.key, closes=poll.closes_at, until=until, seq=seq, digest=poll.digest
    )
    return Reply((*confirmations.extended(poll, until, command.reason), ButtonRow(undo)))


def close_as_before(ctx: CommandContext[UnitOfWork], before: Mapping[str, Any]) -> Reply:
    """**Undo** of more time, while the first date has not passed. It can get more time once again.

    What only the later date allowed does not stay: fewer votes that decide, a late edit, an hour without voting.
    """
    tx, closes = ctx.tx, datetime.fromisoformat(before["closes"])
    poll = polls.find_in_any_group(tx, before["poll"])
    if (
        poll is None
        or poll.state != PollStatus.OPEN
        or poll.closes_at != datetime.fromisoformat(before["until"])
    ):
        raise undo_conflict_error()
    every = (poll, *polls.list_items(tx, poll.id))
    if poll.digest != before["digest"] or any(
        change.seq > before["seq"] for each in every for change in polls.list_changes(tx, each.id)
    ):
        raise undo_conflict_error()
    recounted = audit.latest_of_kind(tx, poll.group_id, poll.short, "poll.recounted")
    if recounted is not None and recounted.seq > before["seq"]:  # The others get time to look again.
        raise undo_conflict_error()
    if closes <= ctx.now:
        raise undo_expired_error(Text("It would be closed by now."))
    if any(each.raised_at > closes - LATE for each in objections.list_for_poll(tx, poll.id)):
        raise undo_expired_error(Text("An objection needs time for its answer."))
    facts = stay_open(ctx, poll.model_copy(update={"extended": False}), closes)
    for each in every:
        if each.ended_at is None and (each is poll or each.edited_at is not None):
            needed = apply_quorum(tx, each, each.opens_at, closes, asked_at(each))
            if needed.turnout > get_rules(each).turnout:
                polls.get_row(tx, each.id).rules = json.dumps(needed.to_json())
                facts = {**facts, "rules": needed.to_json()} if each is poll else facts
    polls.forget_change(tx, poll.id, before["seq"])
    log_poll_event(ctx, poll, "poll.as-before", ctx.membership.number, facts)
    change_notices.retract_change_notice(tx, poll.group_id, before["seq"], ctx.now)
    return Reply.of(Text("This poll closes {closes}.", closes=RelativeTime(closes)))


def put_off(ctx: CommandContext[UnitOfWork], poll: Poll) -> None:
    """A late objection moves the close, once, unless published rules forbid that or the vote is about an office."""
    if poll.part_of is not None:
        poll = polls.get_parent_poll(ctx.tx, poll)
    if poll.people or poll.closes_at - ctx.now >= LATE or terms_of(ctx.tx, poll).fixed_close:
        return
    if any(change.kind == ChangeKind.PUT_OFF for change in polls.list_changes(ctx.tx, poll.id)):
        return
    until = ctx.now.replace(second=0, microsecond=0) + TIME_TO_ANSWER
    facts = stay_open(ctx, poll, until)
    log_poll_event(ctx, poll, "poll.put-off", None, facts, change=ChangeKind.PUT_OFF)


def stay_open(
    ctx: CommandContext[UnitOfWork], poll: Poll, until: datetime, *, extended: bool = False
) -> Mapping[str, AuditValue]:
    """Until a later close. `extended`: somebody asked for it, which is possible once. Returns what the record says."""
    before = get_rules(poll)
    rules = with_time(ctx.tx, poll, before, asked_at(poll), until)
    written = json.dumps(rules.to_json())
    row = polls.get_row(ctx.tx, poll.id)
    row.closes_at, row.extended, row.rules = until, extended or poll.extended, written
    cancel_closing_timers(ctx.tx, poll)
    add_closing_timers(ctx, poll, until)
    return_places(ctx, poll.group_id)  # Somebody who was away may be here before the new close.
    facts: dict[str, AuditValue] = {
        "from": audit_chain.format_timestamp(poll.closes_at),
        "closes": audit_chain.format_timestamp(until),
    }
    return facts if rules == before else {**facts, "rules": rules.to_json()}
