"""Which meeting a line is about, and whether its wishes are better than the first answer."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches
from typing import Final

from bot.blocks import Block, Button, Buttons, Paragraph
from bot.boundary import Form, Reply
from bot.feature import Call
from bot.guesses import is_talk
from bot.moments.checks import lacks_day
from bot.moments.zones import day_in
from bot.parse.word_kinds import times_in
from bot.ready import press_button
from bot.refusals import Refusal, Why, WindowNeeded
from bot.text import Text, Words
from bot.text.vocabulary import pattern, read_also, spelt_out
from bot.wishes import FirstReading, Wish, Wishes
from commands.meeting import commands, show
from commands.meeting.wishes.before import before_start
from commands.meeting.wishes.during import while_running
from commands.meeting.wishes.sentences import Sentence, read_sentence, trimmed
from commands.meeting.wishes.talk import (
    CANCEL,
    CANNOT,
    MOVE,
    Talk,
    has_any,
    in_marks,
)
from storage import meetings
from storage.meetings import Meeting
from storage.session import Session

_MOST, _LONGEST = 3, 600
"""Wishes that are offered, and characters that are read."""
_ID: Final = r"(?i)\bM-?\d{1,9}\b:?"
_CALLED: Final = r"^(?:zakim|rrsagent|convenor|bot|{hello}|ok|okay)\b[,:]? |^#|^/meet\w* "
_QUESTION: Final = (
    r"^(?:{who}|what|when|where|which|how|at what|is|are|did|was|were|has|any\w*|do (?:we|i|you))\b|^q\?|^\w+\?$"
    r"|\b(?:show|send|see|circulate|give|get|remind) (?:me|us)\b|\blist of\b|\b(?:when|where|who)\?"
)
_HOW: Final = r"(?i)how (?:to|do|does|can|could|would|should)\b"
_HELP: Final = Button(Text("Open help"), "help", (("topic", "meeting"),))
_SAME_DAY: Final = (
    r"(?:(?:on )?the )?same day|that day|(?:right |just |straight )?(?:after|before) (?:the|our|M-\d+)"
)
_TO_READ: Final = (
    r"{minutes}|minuets|notes|{agenda}|protocol|summary|recap|details|info|link|queue|participants|attendees|status"
    r"|upcoming|meetings|\?$"
)
_SHOWN: Final = ("minutes", "agenda", "summary", "status", "queue", "attendees", "participants")
"""A line that begins with a slip of one of these is no note."""
_NO_SUCH_THING: Final = (
    (
        r"maybe|perhaps|tentative\w*|not sure|might|probably|depends",
        Text("There is no “maybe”. Choose what is likelier: you can change it until the meeting begins."),
    ),
    (
        (
            r"(?<!vice )chair\w*|facilitat\w+|host|moderat\w+|scribe|note.?taker"
            r"|tak\w+ (?:the )?(?:notes|minutes|over)|(?:will|to|can) (?:present|lead|run)"
        ),
        Text("Nobody has to be named. Every facilitator can lead a meeting, and every member can add notes."),
    ),
    (
        r"invit\w+|bring an?|guests?|add <?@\S+|remind(?! me)\w*|ping|nudge|notify",
        Text("All members are invited, and reminded before it begins. Give guests the link yourself."),
    ),
    (
        (
            r"gotta (?:go|run)|(?:have|need|got) to (?:go|run|drop)|leav(?:e|ing)|left|dropp\w+ off|brb"
            r"|step\w* (?:out|away)"
        ),
        Text("People can leave at any time. Who was there stays in the minutes."),
    ),
    (
        r"pause|break|recess",
        Text("A meeting cannot be paused. It can be made longer, and a note can tell of the break."),
    ),
)


def read(call: Call[Session], first: FirstReading) -> Wishes | None:
    """None: the first answer is as good. Raises WindowNeeded."""
    if call.seat_or_none is None or len(first.words) > _LONGEST:
        return None
    read_also(first.words)
    text = pattern(_CALLED).sub("", " ".join(re.sub(_ID, "", first.words).split()))
    sentence, is_new = read_sentence(text), first.path == commands.Plan.path or first.name == "meet"
    meeting = _meeting_meant(call, first.words)
    is_question = bool(pattern(_QUESTION).search(spelt_out(text))) and not has_any(
        "how about|what about", text
    )
    if meeting is None and re.search(_ID, first.words):
        return None
    if re.match(_HOW, text) and (meeting is None or is_new):
        return Wishes(after=_help(call), why=None)
    if meeting and is_new and has_any(_SAME_DAY, text) and lacks_day(sentence.when):
        day = day_in(meeting.starts_at, call.reader.zone)
        title = pattern(rf"\s*\b(?:{_SAME_DAY})\b.*").sub("", sentence.title)
        raise _window(replace(sentence, when=f"{day} {sentence.when}", title=title))
    if meeting is None or (is_new and not _is_about(first, text, sentence)):
        return _without_meeting(call, first, sentence, is_new=is_new, is_question=is_question)
    if meeting.about.casefold() in text.casefold():
        sentence = read_sentence(re.sub(re.escape(meeting.about), "", text, count=1, flags=re.IGNORECASE))
    talk = Talk(call, meeting, text, sentence)
    card = show.show(call, commands.Show(meeting=meeting)).blocks
    if re.match(_HOW, text) and not talk.has(f"{MOVE}|{CANCEL}|link|join|connect"):
        return Wishes(after=(*card, Buttons((_HELP,))), why=None)
    if (
        is_question
        and (not first.leads_on or is_new or (first.is_slip and " " in text and not first.path))
        and not talk.has(f"{MOVE}|add|possible|ok")
    ):
        return _answered(talk, card)
    return _offered(talk, first, card)


def _without_meeting(
    call: Call[Session], first: FirstReading, sentence: Sentence, *, is_new: bool, is_question: bool
) -> Wishes | None:
    """A question is answered by the list. A date is for a new meeting, whose window opens."""
    is_refused = isinstance(first.answer, Reply) and first.answer.why in (Why.CONFLICT, Why.NOT_ALLOWED)
    needs_one = (commands.Cancel, commands.AddTopic, commands.Edit, commands.Move)
    if is_refused and first.path in (each.path for each in needs_one):
        return Wishes(after=show.list_meetings(call, commands.List()).blocks, why=Why.CONFLICT)
    is_asked = not re.search(r"\d", sentence.when) if is_question else not sentence.when
    if is_asked and (is_question or has_any(_TO_READ, first.words)) and not (first.leads_on or is_refused):
        if has_any("{minutes}|notes", first.words):
            return Wishes(after=_latest_minutes(call), why=None)
        return Wishes(after=show.list_meetings(call, commands.List()).blocks, why=None)
    if (is_new or (sentence.when and not first.path)) and not _is_planned(first, sentence):
        raise _window(sentence)
    return None


def _window(sentence: Sentence) -> WindowNeeded:
    given = {"when": sentence.when, "about": sentence.title, "link": sentence.link, "lasts": sentence.minutes}
    return WindowNeeded(commands.Plan.path, {name: each for name, each in given.items() if each})


def _help(call: Call[Session]) -> Sequence[Block]:
    """What can be done with meetings, and a way to begin."""
    shown = press_button(call, _HELP)
    return (*shown.blocks, *show.list_meetings(call, commands.List()).blocks)


def _latest_minutes(call: Call[Session]) -> Sequence[Block]:
    try:
        return show.latest(call, commands.Latest()).blocks
    except Refusal as refusal:
        return (Paragraph(refusal.text),)


def _answered(talk: Talk, card: Sequence[Block]) -> Wishes:
    """A question. The meeting as it is shown tells nearly all."""
    is_planned = talk.meeting.state == meetings.PLANNED
    if talk.has("{minutes}") and not talk.sentence.length and (is_planned or talk.has("last|previous")):
        return Wishes(after=_latest_minutes(talk.call), why=None)
    if talk.has("meetings"):
        return Wishes(after=show.list_meetings(talk.call, commands.List()).blocks, why=None)
    told: list[Words] = []
    if talk.has("link|url|zoom|dial\\w*|connect\\w*|where") and not talk.meeting.link:
        told.append(Text("This meeting has no link and no room yet."))
    if talk.has("{minutes}") and talk.has("sent|posted|published|automatic\\w*"):
        told.append(Text("The minutes come by themselves when the meeting ends."))
    return Wishes((), [*map(Paragraph, told)], card, None)


def _offered(talk: Talk, first: FirstReading, card: tuple[Block, ...]) -> Wishes | None:
    is_planned = talk.meeting.state == meetings.PLANNED
    found = [*(before_start(talk) if is_planned else while_running(talk))]
    wishes = [each for each in found if isinstance(each, Wish)][:_MOST]
    is_open = all(each.command is commands.Come for each in wishes) and not (first.path and first.leads_on)
    told: list[Words] = [words for signs, words in _NO_SUCH_THING if is_open and talk.has(signs)]
    told += [each for each in found if not isinstance(each, Wish)]
    answer = first.answer
    before: Sequence[Block] = [Paragraph(each) for each in told[:1]]
    if isinstance(answer, Reply) and answer.why is Why.CONFLICT:
        before = answer.blocks[:1]
    if first.leads_on and not _is_misread(talk, first, wishes):
        others = [each for each in wishes if not _is_same(each, first)]
        return Wishes(others, answer.blocks) if others and isinstance(answer, Reply) else None
    if isinstance(answer, Reply) and first.path and not first.leads_on and _is_final(first, wishes):
        return None
    if wishes or told:
        return Wishes(wishes, before, card)
    is_slip = get_close_matches(talk.text.casefold().partition(" ")[0], _SHOWN, 1, 0.8)
    if is_slip or talk.has(_TO_READ) or talk.text.endswith("?"):
        return _answered(talk, card)
    if is_planned or (first.path and isinstance(answer, Reply) and answer.why is not Why.UNKNOWN_COMMAND):
        return None
    return Wishes((talk.wish(commands.Note, in_marks(talk.text), text=talk.text),), after=card)


def _is_same(wish: Wish, first: FirstReading) -> bool:
    edits = (commands.Edit.path, commands.Move.path)
    return wish.command.path == first.path or (wish.command.path in edits and first.path in edits)


def _is_final(first: FirstReading, wishes: list[Wish]) -> bool:
    """Whether the line was understood, and its refusal says why it cannot be."""
    assert isinstance(first.answer, Reply)
    fields = {each.field for each in first.answer.faults}
    if fields:
        has_other_date = any(each.given.get("when") not in (None, first.given.get("when")) for each in wishes)
        return _is_sound(first) and not has_other_date and all(_is_same(each, first) for each in wishes)
    is_refused = first.answer.why in (Why.CONFLICT, Why.NOT_ALLOWED)
    return is_refused and all(_is_same(each, first) for each in wishes)


def _is_misread(talk: Talk, first: FirstReading, wishes: list[Wish]) -> bool:
    """Whether a window or a question took words for what they are not."""
    if not wishes:
        return False
    if first.path == commands.Plan.path or "replaces" in wishes[0].given:
        return True
    if isinstance(first.answer, Reply) and any(each.field in ("who", "") for each in first.answer.faults):
        return not first.given.get("who", "a")[0].isupper()
    if first.path == commands.Cancel.path:
        return not _is_same(wishes[0], first) or talk.has(re.escape(spelt_out(talk.meeting.about or "\0")))
    if first.path == commands.Take.path:
        return wishes[0].given.get("topic") != commands.END
    if isinstance(first.answer, Form) and wishes[0].command is commands.Edit and wishes[0].says:
        return True  # The wish shows what would become of the meeting. A window has only words.
    if first.path == commands.Come.path:
        return isinstance(first.answer, Form)
    if isinstance(first.answer, Reply):  # "Which meeting do you mean?"
        if first.path == commands.AddTopic.path:
            return wishes[0].command is not commands.AddTopic or "@" in talk.text
        return first.path in (commands.Edit.path, commands.Move.path) and not first.answer.faults
    texts = "several" in wishes[0].given or wishes[0].given.get("text") != first.given.get("text")
    is_other = not _is_same(wishes[0], first) or not _is_sound(first) or texts
    return is_other and first.path != commands.Decide.path


def _is_planned(first: FirstReading, sentence: Sentence) -> bool:
    """Whether the first reading of a new meeting is as good as ours."""
    when = first.given.get("when", "")
    if first.leads_on and isinstance(first.answer, Reply) and not (sentence.title or sentence.link):
        return True  # It has a button for each time.
    is_unread = any(each.field == "when" for each in first.answer.faults)
    is_other = is_unread and not first.leads_on and sentence.when not in ("", when) and not times_in(when)[1:]
    is_word = re.search(r"\d", sentence.when) and not re.search(r"\d", when)
    return _is_sound(first) and not is_other and not is_word


def _is_sound(first: FirstReading) -> bool:
    """Whether the first reading has each value of a meeting in its place."""
    faults = {each.field for each in first.answer.faults} - {"when", "lasts", "link"}
    about, when = first.given.get("about", ""), first.given.get("when", "")
    left = read_sentence(about)
    is_title = f'"{about}"' in first.words or not (
        left.when or left.link or left.length or left.title != about or "/" in about
    )
    if first.path == commands.Plan.path:
        lasts = first.given.get("lasts", "")
        is_title = is_title and lasts.endswith(trimmed(lasts))  # `45 minutes on the rules`
        return (
            not faults and is_title and bool(times_in(when) or (re.search(r"\d", when) and " " not in when))
        )
    is_named = (
        not about
        or has_any("title|name|rename|about", first.words)
        or about in re.findall('"(.+?)"', first.words)
    )
    return bool(first.path) and not faults and is_title and is_named


def _meeting_meant(call: Call[Session], words: str) -> Meeting | None:
    if named := re.search(_ID, words):
        with suppress(Refusal):
            meeting = show.find(call, named[0].rstrip(":"), is_key=False)
            return meeting if meeting.state in (meetings.PLANNED, meetings.RUNNING) else None
        return None
    ahead = meetings.ahead(call.tx, call.group.id, show.SUGGESTED)
    return next(
        (each for each in ahead if each.about and each.about.casefold() in words.casefold()), None
    ) or next(iter(ahead), None)


def _is_about(first: FirstReading, text: str, sentence: Sentence) -> bool:
    """Whether a line that could plan a meeting is about the one that is there."""
    if sentence.when:
        is_another = has_any("(?:another|new|second|extra) (?:meeting|call|one|session)", text)
        return has_any(f"{MOVE}|{CANNOT}|{CANCEL}|be there|agenda|topic(?!:)", text) and not is_another
    is_title = first.name == "meet" and not is_talk(text) and not text[:1].islower()
    return not is_title or bool(sentence.link and not sentence.title)
