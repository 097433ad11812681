"""Wishes about a meeting that has not begun: its topics, its time, and who comes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from difflib import get_close_matches
from typing import Final

from bot.likely import quoted_in
from bot.moments import Purpose
from bot.moments.lengths import span_in
from bot.parse.schedule import moment_in, with_present
from bot.parse.tokenizer import join_list
from bot.parse.values import BadValue
from bot.text import At, Text, Words, verbatim
from bot.text.phrases import labelled, lines
from bot.text.vocabulary import pattern, spelt_out
from bot.wishes import Wish
from commands.meeting import agenda, commands, views
from commands.meeting.commands import NEW_TIME, Answer
from commands.meeting.planning import NOT_YOURS, changes
from commands.meeting.running import leads
from commands.meeting.topic_lines import listed_topics
from commands.meeting.wishes.sentences import Sentence, read_sentence, trimmed
from commands.meeting.wishes.talk import (
    CAN,
    CANCEL,
    CANNOT,
    MOVE,
    REMOVE,
    Talk,
    in_marks,
    replaced,
)
from storage import meetings
from storage.topics import Topic

_RENAME: Final = (
    r"\b(?:re(?:name|title|word)|(?:change|edit|set|update)\b.*?\b(?:title|name))\b.*?\b(?:to|as)\b|\bcall it\b"
    r"|\b(?:should|must) (?:say|read|be called)\b|\b(?:title|name)(?: is| should be|:)?|\brename\b|->|→"
)
_WAYS: Final = (
    ("longer", "extend|more|extra|another|longer|add|over"),
    ("earlier", r"earl\w+|prepone|forward|up"),
    ("later", r"later?|back|push\w*|delay\w*|postpone\w*"),
    ("shorter", "shorter|by"),
)
_ENDS: Final = (
    r"\b(?:(?:finish|end|stop)\w* (?:it )?(?:at|by)|until|till) (\d\d?(?:[:.]\d\d)? ?(?:[ap]m)?)\b(?<! )"
)
_MORNING: Final = 8
"""No meeting ends before this hour, so `finish at 4` is in the afternoon."""
_ROOM: Final = r"\b(?:(?:location|venue|place|where)(?: is| to|:)?|(?=(?:conference |meeting )?room\b)) ?(.+)"
_TOPIC: Final = (
    r"^.*?\b(?:(?:talk|speak|chat) about|discuss|cover|raise|bring up|go over|(?:item|point|topic|slot"
    r"|time) (?:on|about|for)"
    r"|(?:add|put|include)(?: (?:an?|another|one more|new))?(?: agenda)?(?: (?:topic|item|point)s?(?: on"
    r"| about| for)?)?"
    r"(?: to (?:the )?agenda)?|(?:{agenda}(?: item)?|{topic}|item|theme|point)s?(?: add)?(?=[:+])"
    r"|^(?:new )?(?:topic|item)s?|(?<=min )topic|(?<=minute )topic)\b[:+]?"
)
_ON_AGENDA: Final = (
    r"\b(?:to|on|onto|in|for) (?:the |\w+['’]?s )?(?:agenda|meeting|call|list)\b|\bas an? (?:topic|item)\b"
)


def before_start(talk: Talk) -> Iterator[Wish | Words]:
    if of_topics := [*_about_topic(talk)] or [*new_topic(talk)]:
        yield from of_topics
        return
    answer = Answer.CANNOT if talk.has(CANNOT) else Answer.CAN if talk.has(CAN) else None
    changed = [*edits(talk)] if answer is None or talk.has(MOVE) or talk.sentence.link else []
    if talk.has(CANCEL) and not talk.has(r"(?:cancel|remove) (?:me|my)|i .*skip|not cancel\w*"):
        reason = talk.behind(r"\b(?:{because}(?: of)?|owing to|due to|since)\b|[,#–]| - ")
        meets = views.with_reason(views.meets(talk.meeting, talk.call.group.name), reason)
        changed.insert(
            0, talk.wish(commands.Cancel, meets, reason=reason, series="yes" * talk.has("all|series"))
        )
    yield from (
        changed
        if changes(talk.call, talk.meeting)
        else [NOT_YOURS] * bool(changed and talk.has(f"{MOVE}|{CANCEL}|rename|link"))
    )
    if talk.has("speak|floor|hand|queue"):
        yield Text("People ask to speak once the meeting has begun. Until then, you can add a topic.")
    if answer is not None and not talk.sentence.link:
        who = talk.others if not talk.has("{i}|{me}|{my}|chair") and leads(talk.call, talk.meeting) else []
        label = Text("I can come") if answer is Answer.CAN else Text("I cannot")
        if who:
            label = labelled(Text("Can come:") if answer is Answer.CAN else Text("Cannot:"), ", ".join(who))
        yield talk.wish(commands.Come, None, label, answer=answer, who=join_list(who))


def edits(talk: Talk) -> Iterator[Wish]:
    """One wish with all that the sentence would change, or one for each of several times."""
    meeting = talk.meeting
    about = replaced(talk.text, meeting.about) or trimmed(talk.behind(_RENAME))
    said = read_sentence(talk.text.replace(about, "")) if about and about in talk.text else talk.sentence
    day = pattern(r"\b(?:on |this )?(?:\w+day|tomorrow)\b").search(talk.text)
    if day and not about and talk.has("{earlier}|{later}") and _starts(talk, day[0]) is None:
        said = read_sentence(talk.text.replace(day[0], ""))  # The day only names the meeting.
    for when in said.when.split(" | "):
        yield from _edit(talk, said, about, when)


def _edit(talk: Talk, said: Sentence, about: str, when: str) -> Iterator[Wish]:
    meeting, lasts = talk.meeting, said.minutes
    if said.length and not when:
        way = next((way for way, signs in _WAYS if talk.has(signs) and not talk.has(r"to \d+.*")), "")
        when, lasts = (f"{lasts} min {way}", "") if way else ("", lasts)
    if span_in(days := re.sub(",? same time$", "", when)) and talk.has(dict(_WAYS)["earlier"]):
        when = f"{days} earlier"
    if ends := pattern(_ENDS).search(talk.text):
        when = f"until {ends[1]}{'pm' if ends[1].isdecimal() and int(ends[1]) < _MORNING else ''}"
    if not when and talk.has("(?:start|begin|open)(?: it| the \\w+)?$"):
        when = "now"
    is_runs = meeting.state == meetings.RUNNING
    if re.search("^until |(?:longer|shorter)$", when):
        starts: Words | None = verbatim(when)
    else:
        starts = _starts(talk, when) if when and not is_runs else None
    room = pattern(_ROOM).search(talk.text)
    link = said.link or (trimmed(room[1]) if room else "")
    rows = (
        (Text("When?"), starts),
        (Text("What about?"), about and in_marks(about)),
        (Text("Where:"), link and verbatim(link)),
        (Text("How long?"), lasts and verbatim(said.length)),
    )
    if changed := [labelled(label, value) for label, value in rows if value]:
        says = lines(views.in_menu(meeting), *changed)
        yield talk.wish(commands.Edit, says, when=when if starts else "", about=about, link=link, lasts=lasts)
    elif talk.has(MOVE) and not (is_runs or talk.others):
        yield talk.wish(commands.Edit, None, Text("Edit meeting"), window="yes")


def _starts(talk: Talk, when: str) -> Words | None:
    """The new time. None where it is the present one: "Thursday" only names the meeting."""
    call = talk.call
    with suppress(BadValue):
        at = moment_in(with_present(call, NEW_TIME, when, talk.meeting), call.reader, call.at, Purpose.START)
        return None if at == talk.meeting.starts_at or at < call.at else Text("{at}", at=At(at))
    return None if talk.has(CANCEL) else verbatim(when)


def new_topic(talk: Talk) -> Iterator[Wish]:
    if several := listed_topics(talk.behind(r"^(?:(?:add|set) )?(?:{topic}|{agenda}|item)s?\b(?: is| are)?")):
        says = lines(*map(in_marks, several))
        yield talk.wish(commands.AddTopic, says, text=join_list(several), several="yes")
        return
    text = talk.behind(_TOPIC) or (
        talk.text if pattern(_ON_AGENDA).search(talk.text) and talk.has("agenda") else ""
    )
    text = re.sub(r"[\[(]\D{0,20}(\d+ ?min\w*)[\])]", r"\1", pattern(_ON_AGENDA).sub("", text))
    said = read_sentence(re.sub(r"(?:\b(?:for|from|by) )?(?<!\S)<?@\S+", "", text))
    is_its_day = said.when and _starts(talk, said.when) is None
    topic = quoted_in(talk.text) or (said.rest if is_its_day or not said.when else trimmed(text))
    if text and topic and not said.link and not talk.has("add me|put me|room"):
        says = (
            lines(in_marks(topic), verbatim(length)) if (length := talk.sentence.length) else in_marks(topic)
        )
        yield talk.wish(commands.AddTopic, says, text=topic, minutes=talk.sentence.minutes)


def topics_in(talk: Talk) -> list[tuple[int, Topic]]:
    """Those that people added and that it names, with their numbers, in the order of the sentence."""
    call, plain = talk.call, spelt_out(talk.text.replace(talk.sentence.length or "\0", ""))
    points = agenda.points(call.registry, call.tx, call.group, talk.meeting, call.at)
    words, found = re.findall(r"\w+", plain), list[tuple[int, int, Topic]]()
    has_numbers = talk.has(
        r"(?:items?|topics?|points?|number|agend\w+|order|swap|rename|drop|remove|move)\W*(?:is |edit )?\d\d?"
    )
    for number, topic in ((n, each.topic) for n, each in enumerate(points, 1) if each.topic):
        own = re.findall(r"\w{4,}|\b[A-Z]{2,}\b", topic.text)
        near = [word for each in own for word in get_close_matches(spelt_out(each), words, 1, 0.85)]
        near += [str(number)] * (has_numbers and str(number) in words)
        if topic.raised_by == call.seat.number and talk.has("my (?:agenda )?(?:topic|item|point|slot)|mine"):
            near.append("my" if "my" in words else "mine")
        if near and topic.raised_by:
            found.append((min(map(words.index, near)), number, topic))
    return [(number, topic) for _, number, topic in sorted(found, key=lambda each: each[:2])]


def _about_topic(talk: Talk) -> Iterator[Wish]:
    named = topics_in(talk)
    if not named:
        return
    (number, topic), (other, _), minutes = named[0], named[-1], talk.sentence.minutes
    place = 0
    if named[1:] and talk.has("before|after|above|below|swap|switch|ahead") and not talk.has("first|last"):
        place = (
            other
            + (talk.has("after|below") and other < number)
            - (talk.has("before|above|ahead") and other > number)
        )
    elif to := re.search(r"(?i)\bto (?:position |number |slot |#)?(\d\d?)$", talk.text):
        place = int(to[1])
    elif talk.has("first|top|start|begin\\w*|order|up|then"):
        place = max(1, number - 1) if talk.has("up") and not talk.has("top|first") else 1
    elif talk.has("last|end|bottom|down"):
        place = number + 1 if talk.has("down") else agenda.MOST
    text = quoted if (quoted := quoted_in(talk.text)).casefold() not in topic.text.casefold() else ""
    if not (text or place or minutes):
        text = replaced(talk.text, topic.text) or talk.behind(
            rf"\b(?:change|edit|replace)\b.*?\b(?:to|with)\b|should be|{_RENAME}"
        )
    rows = (
        (Text("Topic"), text and in_marks(text)),
        (Text("Minutes", context="time"), minutes and verbatim(minutes)),
        (
            Text("Place on the agenda"),
            place and (Text("At the end") if place == agenda.MOST else verbatim(str(place))),
        ),
    )
    changed = [labelled(label, value) for label, value in rows if value]
    if talk.has(f"{REMOVE}|postpone|defer|next (?:meeting|time)"):
        yield talk.wish(commands.RemoveTopic, in_marks(topic.text), topic=topic.text)
    elif changed:
        says, given = lines(in_marks(topic.text), *changed), {"minutes": minutes, "place": str(place or "")}
        yield talk.wish(commands.EditTopic, says, topic=topic.text, text=text, **given)
    elif talk.has("{edit}|change|rename|replace\\w*|move|longer|more time"):
        yield talk.wish(commands.EditTopic, None, Text("Edit topic"), topic=topic.text, window="yes")
