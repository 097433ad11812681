"""Changes to an open poll: another question, or once a later close. Each has limits, and is on the record."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from fractions import Fraction
from typing import Any

from bot.blocks import Buttons
from bot.dates.predicates import either, is_date
from bot.dates.timezones import rules_of as rules_of_zone
from bot.errors import Fault, Refusal, Why, malformed, must_differ
from bot.framework.buttons import too_late
from bot.framework.feature import Call
from bot.framework.undo import UNDO_FOR, changed_since, undo_step
from bot.i18n import Code, Text, When, Words, verbatim
from bot.models import audit_chain
from bot.models.audit_chain import Canonical
from bot.models.interactions import Form, Reply
from bot.parse.tokenizer import join_list
from bot.parse.urls import bad_link, is_link
from commands.polls.commands import Amend, Extend
from commands.polls.handlers.details import roll_of, rules_of
from commands.polls.handlers.opening import vote_invalidation
from commands.polls.handlers.opening.charter_limits import terms_of
from commands.polls.handlers.opening.create import add_closing_timers, cancel_closing_timers
from commands.polls.handlers.opening.recurring import still_comes
from commands.polls.handlers.opening.validation import LONGEST, share_of, stored_answers, wrong_options
from commands.polls.handlers.voting.eligibility import return_places
from commands.polls.handlers.voting.quorum import asked_at, with_time, with_turnout
from commands.polls.models import Edit
from commands.polls.permissions import (
    add_entry,
    may_change,
    must_be_open,
    must_be_whole,
    must_manage,
    require_not_about_office,
)
from commands.polls.rules.item_lists import PartText, part_from
from commands.polls.rules.methods import Method
from commands.polls.rules.poll_rules import Rules, roll_total
from commands.polls.rules.spelling import corrected_answers, corrections
from commands.polls.rules.thresholds import Threshold
from commands.polls.rules.time_slots import is_day, moment
from commands.polls.views import confirmations
from commands.polls.views import translations as views
from commands.polls.views.decision_rule import participation
from commands.polls.views.labels import button, sentences
from storage import audit
from storage.account import change_notices, notifications
from storage.db.base import short_id
from storage.objections import objections
from storage.polls import polls, text_versions
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, State
from storage.polls.text_versions import Asked
from storage.session import Session

LATE, TIME_TO_ANSWER = timedelta(hours=24), timedelta(hours=48)
"""An objection in the last `LATE` before the close moves the close to `TIME_TO_ANSWER` after the objection."""
TIME_TO_READ = timedelta(hours=24)
"""Before a new question closes, at least. The charter may ask for more. It is never more than half of the poll's
time."""
_SPARE = timedelta(hours=1)
"""A timer may be late."""
MOST_CORRECTED = 5
"""Words in one correction. Voters are told each of them."""
NOTHING = "-"
"""Typed to take a text or a link away."""


def edit_window(call: Call[Session], known: Mapping[str, Any], form: Form) -> Form:
    """Filled in with the question as it is, and the answers that the poll brought itself."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return form
    if not poll.options or poll.is_graded:
        form = replace(form, fields=tuple(field for field in form.fields if field.name != "options"))
    options: Iterable[str] = poll.options
    if poll.method == Method.AVAILABILITY:
        clock = rules_of_zone(call.reader.zone)
        options = (
            each if is_day(each) else f"{moment(each).astimezone(clock):%Y-%m-%d %H:%M}"
            for each in poll.options
        )
    return form.filled({"question": poll.question, "options": "\n".join(options), **Asked.of(poll)})


def may_amend(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, and where the words are not theirs to change: they name its
    consequence, or minutes say that a meeting agreed on them."""
    may_change(call, poll)
    if poll.purpose:
        raise Refusal(
            Text("The question says what will be done. To change it, cancel this poll and ask again.")
        )
    if poll.agreed_in and call.at - poll.opens_at >= UNDO_FOR:
        raise Refusal(
            Text("A meeting agreed on these words. To change them, cancel this poll and ask again.")
        )


def amend(call: Call[Session], command: Amend) -> Reply:
    """Nobody is counted for a question that they did not answer. Who has voted is asked again, unless only the spelling
    changes."""
    poll = command.poll
    may_amend(call, poll)
    if call.is_typed and is_date(command.question) and not either(command.question):
        raise _is_a_date(poll, command.question)
    if command.options not in ((), poll.options) and call.is_typed and not command.spelling:
        text = Text("Who has voted is asked to vote again. Change the answers?")
        raise malformed("options", text, (Text("Change answers"), join_list(command.options)))
    return _edit(call, command, {})


def reword_part(
    call: Call[Session], part: Poll, wording: str, reason: str, facts: Mapping[str, Canonical]
) -> Reply:
    """An edit that another feature has allowed. The wording takes the place of the text below the heading, or of the
    whole part where it has none. `facts`: more for its entry in the record. Raises Refusal."""
    is_cut = part.question.endswith("…") and part.text.startswith(part.question[:-1])
    has_heading = bool(part.text) and not is_cut
    new = PartText(part.part, part.question, wording) if has_heading else part_from(part.part, wording)
    return _edit(call, Amend(poll=part, question=new.title, text=new.text or NOTHING, reason=reason), facts)


def _edit(call: Call[Session], command: Amend, more: Mapping[str, Canonical]) -> Reply:
    poll, tx = command.poll, call.tx
    before = _texts_of(poll)
    question, is_proposal = command.question or poll.question, poll.is_graded and not poll.parts
    texts: dict[str, Any] = {
        "question": question,
        **{name: _amended(typed, before[name]) for name, typed in Asked.of(command).items()},
        # What gets the points is the proposal itself.
        "options": (question,) if is_proposal else _new_answers(call, poll, command.options),
    }
    if texts["link"] and not is_link(texts["link"]):
        raise malformed("link", bad_link())
    was = {name: value for name, value in before.items() if value != texts[name]}
    if not was and command.quorum is None:
        raise Refusal(Text("This changes nothing. Write the new question."))
    is_answered = vote_invalidation.is_answered(tx, poll)
    if is_answered and command.quorum is not None:
        raise malformed("quorum", Text("People have voted already. The rules stay as they are."))
    rules = rules_of(poll) if command.quorum is None else _with_quorum(poll, command.quorum)
    if not was:
        must_differ(rules_of(poll), rules, sentences(*participation(rules, roll_of(poll))))
    keeps = command.spelling and bool(was) and is_answered
    words = _corrected_words(tx, poll, texts) if keeps else ()
    if poll.state == State.OPEN:
        leave_time(tx, call.at, poll)
    translations = poll.translations if keeps or was.keys() <= {"link"} else ""
    edited = poll.model_copy(
        update={**texts, "translations": translations, "rules": json.dumps(rules.to_json())}
    )
    is_new_question = not keeps and poll.state == State.OPEN
    if is_new_question:  # Few votes decide only what people had time to read.
        rules = with_turnout(tx, edited, poll.opens_at, poll.closes_at, call.at)
    effect = vote_invalidation.effect_of(
        call, edited, text_versions.EVERYBODY if was and not keeps else None, tells_all=keeps
    )
    facts: dict[str, Canonical] = {**texts, "options": [*texts["options"]], **more}
    if rules != rules_of(poll):
        facts["rules"] = rules.to_json()
    if translations != poll.translations:
        facts["translations"] = {}
    row = polls.get_row(tx, poll.id)
    row.sqlmodel_update(texts)
    row.translations, row.rules = translations, json.dumps(rules.to_json())
    if keeps:
        row.corrected_at = call.at
    elif is_new_question:
        row.edited_at = call.at
    if keeps and poll.part_of is not None:
        polls.get_row(tx, poll.part_of).corrected_at = call.at
    counted = len(effect.affected) - effect.asked_again
    edit = Edit(was=was, words=words, part=poll.part, returns=counted > 0 and not keeps)
    kind = ChangeKind.CORRECTED if keeps else ChangeKind.AMENDED
    vote_invalidation.save(call, poll, effect, kind, edit, facts, command.reason)
    changed: Words = verbatim(texts["question"])
    if command.quorum is not None:
        changed = sentences(*participation(rules, roll_of(poll)))
    told = confirmations.after_edit(poll, effect.asked_again, counted, kept=keeps)
    removed = views.removed(poll) if translations != poll.translations else ()
    return Reply((confirmations.amended(changed), *told, *removed, *still_comes(tx, poll, was_edited=True)))


def _texts_of(poll: Poll) -> dict[str, Any]:
    return {"question": poll.question, **Asked.of(poll), "options": poll.options}


def _with_quorum(poll: Poll, quorum: Fraction | int | Threshold) -> Rules:
    """Its rules with a quorum that is higher, or the same. Raises Refusal."""
    if poll.part_of is not None:
        whole = Code(short_id("P", poll.number))
        raise malformed("quorum", Text("All parts have the same rules. Use {whole}.", whole=whole))
    faults: list[Fault] = []
    share = share_of(quorum, roll_total(roll_of(poll)).available, faults)
    if faults:
        raise Refusal(faults[0].text, Why.MALFORMED, tuple(faults))
    old = rules_of(poll)
    return replace(old, quorum=max(share or old.quorum, old.quorum))


def _corrected_words(tx: Session, poll: Poll, texts: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Each as it was and as it is. Raises Refusal if more changes than the spelling, also in several small steps."""
    earlier = _texts_of(poll)
    found = [_corrections(earlier, texts)]
    for change in reversed(polls.changes(tx, poll.id)):
        edit = Edit.from_json(change.edit)
        if edit.part == poll.part and change.kind == ChangeKind.AMENDED:
            break
        if edit.part == poll.part and change.kind == ChangeKind.CORRECTED:
            earlier |= edit.was
            found.append(_corrections(earlier, texts))
    if found[0] is None or None in found or len(found[0]) > MOST_CORRECTED:
        text = Text("This changes more than the spelling. Save it, and ask everybody again?")
        raise malformed("spelling", text, (Text("Save and ask again"), "no"))
    return found[0]


def _corrections(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[tuple[str, str]] | None:
    question, text = (corrections(before[name], after[name]) for name in ("question", "text"))
    options = corrected_answers(before["options"], after["options"])
    if question is None or text is None or options is None or before["link"] != after["link"]:
        return None
    return [*dict.fromkeys((*question, *options, *text))]


def _new_answers(call: Call[Session], poll: Poll, typed: tuple[str, ...]) -> tuple[str, ...]:
    """The answers of the poll from now on. Raises Refusal."""
    if not typed:
        return poll.options
    if not poll.options:
        raise malformed(
            "options",
            Text("People answer yes or no here. For other answers, cancel this poll and ask again."),
        )
    faults: list[Fault] = []
    method = Method(poll.method)
    options = stored_answers(call, method, typed, call.at, faults)
    faults += wrong_options(method, options)
    if len(options) <= (places := rules_of(poll).places):
        faults.append(Fault("options", Text("To elect {seats}, write more answers than that.", seats=places)))
    if faults:
        raise Refusal(faults[0].text, Why.MALFORMED, tuple(faults))
    return options


def _is_a_date(poll: Poll, typed: str) -> Refusal:
    """`edit "10 dec 9:00"`: a date is no question."""
    later = button(poll, Text("More time"), "poll extend", until=typed, window="yes")
    edit = button(poll, Text("Edit question"), "poll amend", question=typed, window="yes")
    text = Text("“{date}” is a date. What do you want to change?", date=typed)
    return Refusal(text, Why.INCOMPLETE, buttons=(later, edit))


def _amended(typed: str, before: str) -> str:
    return "" if typed == NOTHING else typed or before


def time_to_read(tx: Session, poll: Poll) -> timedelta:
    """How long it stays open after an edit, at least. Where silence counts as agreement, half of the poll's time:
    nobody agrees by not having looked again."""
    lasting = poll.closes_at - poll.opens_at
    minimum = terms_of(tx, poll).minimum or timedelta()
    return lasting / 2 if rules_of(poll).assents else min(max(TIME_TO_READ, minimum), lasting / 2)


def leave_time(tx: Session, at: datetime, poll: Poll) -> None:
    """Raises Refusal if the poll closes too soon for a new question."""
    if poll.closes_at - at < time_to_read(tx, poll):
        whole = polls.whole_of(tx, poll)
        more = () if whole.extended else (button(whole, Text("More time"), "poll extend"),)
        raise Refusal(
            Text(
                "This poll closes {closes}. That is too soon for a new question.", closes=When(poll.closes_at)
            ),
            buttons=more,
        )


def keep_open_for_edit(call: Call[Session], part: Poll, at: datetime, reason: str) -> datetime | None:
    """Moves the close of the whole if an edit `at` that moment would come too late. Returns the new close, if any.
    Raises Refusal where the rules fix it."""
    tx, whole = call.tx, polls.whole_of(call.tx, part)
    if whole.closes_at - at >= time_to_read(tx, whole):
        return None
    terms, at = terms_of(tx, whole), at + _SPARE
    until = at + (
        at - whole.opens_at if rules_of(whole).assents else max(TIME_TO_READ, terms.minimum or TIME_TO_READ)
    )
    if terms.fixed_close or until - whole.opens_at > LONGEST:
        raise Refusal(
            Text(
                "This poll closes {closes}. That is too soon for a new question.",
                closes=When(whole.closes_at),
            )
        )
    until = until.replace(second=0, microsecond=0)
    facts = stay_open(call, whole, until)
    add_entry(
        call, whole, "poll.extended", call.seat.number, facts, reason=reason, change=ChangeKind.EXTENDED
    )
    tx.write_deferred()  # Its parts follow it.
    return until


def may_extend(call: Call[Session], poll: Poll) -> None:
    """Raises Refusal for others, and where it got more time already."""
    must_be_open(poll, call.at)
    must_be_whole(poll)
    must_manage(call, poll)
    require_not_about_office(poll)
    if poll.extended:
        raise Refusal(Text("This poll got more time already. That is possible once."))


def extend(call: Call[Session], command: Extend) -> Reply:
    poll, until = command.poll, command.until
    may_extend(call, poll)
    if until <= poll.closes_at:
        closes = When(poll.closes_at)
        raise malformed("until", Text("This poll closes {closes}. Choose a later time.", closes=closes))
    if until - poll.opens_at > LONGEST:
        raise malformed("until", Text("A poll is open for {most} days at most.", most=LONGEST.days))
    facts = stay_open(call, poll, until, extended=True)
    seq = add_entry(
        call,
        poll,
        "poll.extended",
        call.seat.number,
        facts,
        reason=command.reason,
        change=ChangeKind.EXTENDED,
    )
    change_notices.tell(
        call, seq, poll.question, notifications.persons_of(call.tx, poll.group_id, [poll.opener])
    )
    undo = undo_step(
        call, Extend, poll=poll.key, closes=poll.closes_at, until=until, seq=seq, digest=poll.digest
    )
    return Reply((*confirmations.extended(poll, until, command.reason), Buttons(undo)))


def close_as_before(call: Call[Session], before: Mapping[str, Any]) -> Reply:
    """**Undo** of more time, while the first date has not passed. It can get more time once again.

    What only the later date allowed does not stay: fewer votes that decide, a late edit, an hour without voting.
    """
    tx, closes = call.tx, datetime.fromisoformat(before["closes"])
    poll = polls.find_anywhere(tx, before["poll"])
    if poll is None or poll.state != State.OPEN or poll.closes_at != datetime.fromisoformat(before["until"]):
        raise changed_since()
    every = (poll, *polls.parts(tx, poll.id))
    if poll.digest != before["digest"] or any(
        change.seq > before["seq"] for each in every for change in polls.changes(tx, each.id)
    ):
        raise changed_since()
    recounted = audit.latest_of_kind(tx, poll.group_id, poll.short, "poll.recounted")
    if recounted is not None and recounted.seq > before["seq"]:  # The others get time to look again.
        raise changed_since()
    if closes <= call.at:
        raise too_late(Text("It would be closed by now."))
    if any(each.raised_at > closes - LATE for each in objections.of_poll(tx, poll.id)):
        raise too_late(Text("An objection needs time for its answer."))
    facts = stay_open(call, poll.model_copy(update={"extended": False}), closes)
    for each in every:
        if each.ended_at is None and (each is poll or each.edited_at is not None):
            needed = with_turnout(tx, each, each.opens_at, closes, asked_at(each))
            if needed.turnout > rules_of(each).turnout:
                polls.get_row(tx, each.id).rules = json.dumps(needed.to_json())
                facts = {**facts, "rules": needed.to_json()} if each is poll else facts
    polls.forget_change(tx, poll.id, before["seq"])
    add_entry(call, poll, "poll.as-before", call.seat.number, facts)
    change_notices.take_back(tx, poll.group_id, before["seq"], call.at)
    return Reply.of(Text("This poll closes {closes}.", closes=When(closes)))


def put_off(call: Call[Session], poll: Poll) -> None:
    """A late objection moves the close, once, unless published rules forbid that or the vote is about an office."""
    if poll.part_of is not None:
        poll = polls.whole_of(call.tx, poll)
    if poll.people or poll.closes_at - call.at >= LATE or terms_of(call.tx, poll).fixed_close:
        return
    if any(change.kind == ChangeKind.PUT_OFF for change in polls.changes(call.tx, poll.id)):
        return
    until = call.at.replace(second=0, microsecond=0) + TIME_TO_ANSWER
    facts = stay_open(call, poll, until)
    add_entry(call, poll, "poll.put-off", None, facts, change=ChangeKind.PUT_OFF)


def stay_open(
    call: Call[Session], poll: Poll, until: datetime, *, extended: bool = False
) -> Mapping[str, Canonical]:
    """Until a later close. `extended`: somebody asked for it, which is possible once. Returns what the record says."""
    before = rules_of(poll)
    rules = with_time(call.tx, poll, before, asked_at(poll), until)
    written = json.dumps(rules.to_json())
    row = polls.get_row(call.tx, poll.id)
    row.closes_at, row.extended, row.rules = until, extended or poll.extended, written
    cancel_closing_timers(call.tx, poll)
    add_closing_timers(call, poll, until)
    return_places(call, poll.group_id)  # Somebody who was away may be here before the new close.
    facts: dict[str, Canonical] = {
        "from": audit_chain.stamp(poll.closes_at),
        "closes": audit_chain.stamp(until),
    }
    return facts if rules == before else {**facts, "rules": rules.to_json()}
