"""Wishes in a meeting that runs: notes, actions, the floor, and what comes next."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from bot.blocks import Buttons
from bot.boundary import Reply
from bot.feature import Call
from bot.likely import offer, quoted_in
from bot.offers import EDIT
from bot.parse.spec import spec_of
from bot.parse.tokenizer import join_list
from bot.text import Text, Words, verbatim
from bot.text.phrases import labelled, lines
from bot.text.vocabulary import pattern
from bot.wishes import Wish
from commands.meeting import commands
from commands.meeting.commands import END, Answer
from commands.meeting.notes import note as take_note
from commands.meeting.notes import to_strike
from commands.meeting.running import leads
from commands.meeting.wishes.before import edits, new_topic, topics_in
from commands.meeting.wishes.sentences import read_sentence
from commands.meeting.wishes.talk import (
    CAN,
    CANNOT,
    REMOVE,
    Talk,
    in_marks,
    replaced,
)
from storage.session import Session

_END: Final = (
    r"^cancel$|{end}(?:ed|meeting)?|adjourn\w*|finish\w*|clos(?:e|ed|ing)|wrap\w*|stop|that is (?:it|all)|(?:are"
    r"|all) done|we.re done"
    r"|is over|bye|{thanks} (?:all|everyone)|call it a day|conclude\w*"
)
_ONWARD: Final = (
    r"(?:end|close|finish\w*) (?:this |the )?(?:topic|item)|next (?:agend\w+"
    r"|topic|item|point)|mov(?:e|ing) on|turn to|go (?:on |back )?to|skip|done with|take up"
)
_FLOOR: Final = r"next|ack|go ahead|floor (?:to|is)|has the floor|over to|your turn|recogni[sz]\w+|give|let"
_SPEAK: Final = (
    r"spe+a?k\w*|floor|hand|say something|queue|the word|parole|palabra|question|comment|respond|reply|(?:jump|come) in"
    r"|intervene|on the list|my turn|me next|✋|🙋|q\+"
)
_SPEAKS_ONESELF: Final = (
    r"{i}|{me}|{my}|respond|reply|after|^spe+a?k(?! \S+ (?:has|wants|would|raised|asks|too|next)\b)"
)
_THANKED: Final = r"\b{thanks},? (\S+)"
_MOST_WORDS: Final = 20
"""Of a note that is searched for a date. That takes time, and others wait."""
_DECIDED: Final = (
    r"^.*?\b(?:agreed?|decided?|decision|resolved|resolution|consensus)\b(?: is)?(?: that| to| on)?"
)
_ACTION: Final = (
    r"^(?:(?:add |new |note )?action(?: item| point)?|todo|to-do|task|ai|ap|assign)\b(?: for| on)?"
)
_NOTE: Final = (
    r"^(?:(?:{please}|add|an?|take|make) )*(?:{note}|not|info|minute|write down|record|for the (?:record"
    r"|minutes))\b(?: that)?"
)
_INTO_NOTES: Final = (
    r"^.*\b(?:(?:write|note|jot|take) (?:\w+ )?down|note|minute|record) that\b(?= \w)|"
    r"(?:{please} )?(?:put|add|write) (?:that |this |it )?(?:in|into|to) the (?:notes|minutes)"
    r"|for the (?:record|minutes|notes)|note (?:that|this|it)(?: down)?$|^(?:minutes|notes):? add"
    r"|(?:{please} )?let the record \w+ that"
)
_EDITS: Final = r"^{note} (?:edit|amend|fix|correct)\b(?: \d+\b)?"
_WRONG: Final = (
    r"correct\w*|fix|typo|wrong|not exact|should (?:say|be|read)|must say|(?:edit|change|amend)\b.*\bnote"
    rf"|i meant|{_EDITS}"
)


def while_running(talk: Talk) -> Iterator[Wish | Words]:
    others, is_chair = talk.others, leads(talk.call, talk.meeting)
    if about_note := [*_about_note(talk)]:
        yield from about_note
        return
    if task := _task(talk):
        yield _action(talk, task)
        return
    if note := talk.behind(_NOTE):
        note = quoted_in(talk.text) if re.match(r'(?:-+\w+ )?["“]', talk.text.partition(" ")[2]) else note
        yield talk.wish(commands.Note, in_marks(note), text=note)
        return
    if into := pattern(_INTO_NOTES).search(talk.text):
        note = talk.text.replace(into[0], "").strip(" ,:.")
        yield talk.wish(commands.Note, in_marks(note), text=note)
        return
    if decided := talk.behind(_DECIDED):
        yield from [talk.wish(commands.Decide, in_marks(decided), text=decided)] * is_chair
        yield talk.wish(commands.Note, in_marks(talk.text), text=talk.text)
        return
    if talk.has("point of order"):
        yield talk.wish(
            commands.PointOfOrder, None, Text("Point of order"), text=talk.behind("point of order")
        )
    leading = [*_leading(talk)]
    yield from (
        leading if is_chair else [Text("Only a facilitator or a coordinator can do this.")] * bool(leading)
    )
    if talk.has(_SPEAK) and not (is_chair and leading):
        if talk.has(f"{REMOVE}|down|lower|answered|pass|done"):
            yield talk.wish(commands.Speak, None, Text("Take me off the list"), who="cancel")
        elif others and not talk.has(_SPEAKS_ONESELF):
            yield talk.wish(commands.Speak, None, labelled(Text("Wants to speak:"), others[0]), who=others[0])
        else:
            subject = talk.behind(r"\b(?:{about}|on(?! the list)|re)\b")
            yield talk.wish(commands.Speak, None, Text("I want to speak"), who=subject and f"about {subject}")
    elif talk.has(CANNOT) and not talk.has("{here}|{present}|late"):
        label = labelled(Text("Excused:"), ", ".join(others)) if others else Text("I cannot")
        yield talk.wish(commands.Come, None, label, answer=Answer.CANNOT, who=join_list(others))
    elif talk.has(CAN):
        guest = re.match(r"((?:[A-Z]\w+ )+)(?:from .+ )?(?:is|has|just|joined)\b", talk.text)
        others = others or ([guest[1].strip()] if guest else [])
        label = labelled(Text("Here:"), ", ".join(others)) if others else Text("I am here")
        yield talk.wish(commands.Come, None, label, answer=Answer.HERE, who=join_list(others))
    elif not leading:
        yield from new_topic(talk)
        if others and talk.has("says?|said|asks?|asked|thinks?|notes?|noted|reports?"):
            yield talk.wish(commands.Note, in_marks(talk.text), text=talk.text)


def _leading(talk: Talk) -> Iterator[Wish]:
    """What only who leads it can do."""
    if (
        talk.has(r"(?:until|till) \d\S*")
        or (talk.sentence.link and talk.has("link|room|switch\\w*|join"))
        or (talk.sentence.length and talk.has("extend|more|extra|another|longer|over"))
    ):
        yield from edits(talk)
    elif talk.has(_ONWARD):
        named = [] if talk.has("next|done with|skip(?! to)|from|end|close|finish\\w*") else topics_in(talk)
        for number, topic in named[:1]:
            yield talk.wish(commands.Take, in_marks(topic.text), topic=str(number))
        if not named:
            yield talk.wish(commands.Take, None, Text("Next topic"))
    elif talk.has(_END) and not talk.has("{i}|{me}|{my}"):
        yield talk.wish(commands.Take, None, Text("End meeting"), topic=END)
    elif talk.has(_FLOOR) and not talk.has("{i}|{me}|{my}"):
        thanked = " ".join(found[0] for found in pattern(_THANKED).finditer(talk.text)).casefold()
        who = next((each for each in talk.others if each.split()[0].casefold() not in thanked), "")
        if who or talk.has("next"):
            label = Text("{name} is next.", name=who) if who else Text("Next speaker")
            yield talk.wish(commands.Next, None, label, who=who)


def note_or_action(call: Call[Session], command: commands.Note) -> Reply:
    """Takes the note. If it is plainly a task, a button opens the window of that action."""
    reply, talk = take_note(call, command), Talk(call, command.meeting, command.text, read_sentence(""))
    if call.request.draft or len(command.text.split()) > _MOST_WORDS or not (task := _task(talk)):
        return reply
    wish = _action(talk, task)
    make = offer(call, Text("Make action"), spec_of(wish.command), wish.given, EDIT)
    said, undo, *rest = reply.blocks
    return replace(reply, blocks=(said, undo, Buttons((make,)), *rest))


def _task(talk: Talk) -> str:
    """Empty where it gives nobody anything to do."""
    return talk.behind(_ACTION) or (
        talk.text if talk.has(r"\w+ (?:will|to) \w+.* by .+") and talk.others else ""
    )


def _action(talk: Talk, text: str) -> Wish:
    """The last one who is named before the task does it: `@ben no wait @cleo sends the draft`."""
    who = max(talk.others, key=lambda name: text.casefold().find(name.casefold()), default="")
    place = text.casefold().find(who.casefold())
    if who and len(text[:place].split()) <= len(text[place:].split()):
        text = text[place + len(who) :]
    said = read_sentence(re.sub(r"\bdue\b:?", "", text.replace(who, "")))
    task = pattern(r"^will | by$").sub("", said.rest)
    says = lines(in_marks(task), *(verbatim(each) for each in (who, said.when) if each))
    given = {"text": task, "who": who, "due": said.when.replace(" | ", " or ")}
    return talk.wish(talk.call.registry.commands["action add"].command, says, **given)


def _about_note(talk: Talk) -> Iterator[Wish]:
    """To strike or correct the note with the most of its words, else the last one."""
    notes, words = to_strike(talk.call, talk.meeting), {*re.findall(r"\w+", talk.text.casefold())}
    if not notes:
        return
    number = max(
        notes, key=lambda n: (str(n) in words, len(words & {*notes[n].text.casefold().split()} - {"the"}), n)
    )
    old = notes[number].text
    new = replaced(talk.text, old)
    if new or talk.has(_WRONG):
        new = (
            quoted_in(talk.text)
            or new
            or talk.behind(
                r"(?:should|must) (?:say|be|read)\b|.*:|\bnote \d+\b(?! should| must)(?: to\b)?|\bto\b|i meant"
            )
            or talk.behind(_EDITS)
        )
        if new:
            says = lines(
                labelled(Text("Strike note"), in_marks(old)), labelled(Text("Add note"), in_marks(new))
            )
            yield talk.wish(commands.Note, says, Text("Correct note"), text=new, replaces=str(number))
            return
    if talk.has(f"{REMOVE}|{_WRONG}") and talk.has(r"{note}|that|last|minutes|undo|record"):
        yield talk.wish(commands.Strike, in_marks(old), note=str(number))
