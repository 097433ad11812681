"""What people may wish who talk to a meeting: `logo first`, `hal just joined`, `can we do friday?`.

Single words tell it, so nothing here acts. Each wish is a button with all values that the sentence has (`bot.second_reading`).
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from difflib import get_close_matches
from typing import Final

from bot.blocks import Block, Paragraph
from bot.boundary import Form, Reply
from bot.commands import Command
from bot.feature import Call
from bot.frozen import frozen
from bot.guesses import is_talk
from bot.moments import Purpose
from bot.moments.zones import day_in
from bot.parse.schedule import moment_in, with_present
from bot.parse.tokenizer import join_list
from bot.parse.values import BadValue
from bot.parse.word_kinds import times_in
from bot.refusals import Refusal, Why, WindowNeeded
from bot.text import At, Code, Text, Words, verbatim
from bot.text.phrases import labelled, lines
from bot.text.vocabulary import pattern, read_also, spelt_out
from bot.second_reading import FirstReading, Wish, Wishes
from commands.meeting import agenda, commands, show, views
from commands.meeting.commands import END, NEW_TIME, Answer
from commands.meeting.notes import to_strike
from commands.meeting.planning import NOT_YOURS, changes
from commands.meeting.running import leads
from commands.meeting.sentences import LINK, Sentence, read_sentence, trimmed
from commands.meeting.topic_lines import listed_topics
from storage import meetings
from storage.groups import seats
from storage.meetings import Meeting
from storage.session import Session
from storage.topics import Topic

_MOST, _LONGEST = 3, 600
"""Wishes that are offered, and characters that are read."""
_ID: Final = r"(?i)\bM-?\d{1,9}\b:?"
_CALLED: Final = r"(?i)^(?:zakim|rrsagent|convenor|bot|hi|hey|hello|ok|okay)\b[,:]? |^#"

# Words that tell a wish. They are sought in small letters, with "can't" spelt out.
_QUESTION: Final = (
    r"^(?:{who}|what|when|where|which|how|at what|is|are|did|was|were|has|any\w*|do (?:we|i|you))\b|^q\?|^\w+\?$"
    r"|\b(?:show|send|see|circulate|give|get|remind) (?:me|us)\b|\blist of\b"
)
_TO_READ: Final = (
    r"{minutes}|minuets|notes|{agenda}|protocol|summary|recap|details|info|link|queue|participants|attendees|status"
    r"|upcoming|meetings|\?$"
)
_CANNOT: Final = (
    r"cannot (?:\w+ )?(?:make|come|attend|join|be|do)|will not|unable|not (?:be )?(?:coming|attend\w*|joining|able|there"
    r"|available|going|make)|regrets?|apolog\w+(?! for (?:the delay|being))|absen\w+|excuse\w*|without me|miss(?:ing)?"
    r"|(?:cancel|remove|take|count) me|i am (?:out|away|off|sick|ill|travel\w+|on \w+)|my (?:attendance|rsvp)|rsvp no"
    r"|have to skip|{cannot}$"
)
_CAN: Final = (
    r"comm?(?:e|ing)|attend\w*|join\w*|assist|particip\w+|be there|see you|{present}|{here}|confirm\w*|{yes}|yep|late"
    r"|(?:me|i am) (?:in|down|up)|works for me|can make it|arrived|dial+ed in|on the (?:call|phone|line)|👍"
)
_CANCEL: Final = r"{cancel}\w*|call\w* (?:\w+ )?off|is off|scrap|not happening|no (?:meeting|call)|skip|{delete}|kill"
_MOVE: Final = (
    r"{move}d?|mv|p(?:ost|re)pone\w*|resched\w+|push\w*|shift\w*|delay\w*|bump\w*|bring|chang\w+|{edit}|instead"
    r"|{later}|{earlier}|make it|is now|now at|new time|should be|wrong"
)
_RENAME: Final = (
    r"\b(?:re(?:name|title|word)|(?:change|edit|set|update)\b.*?\b(?:title|name))\b.*?\b(?:to|as)\b|\bcall it\b"
    r"|\b(?:should|must) (?:say|read|be called)\b|\b(?:title|name)(?: is| should be|:)?|\brename\b|->|→"
)
_ROOM: Final = r"\b(?:(?:location|venue|place|where)(?: is| to|:)?|(?=(?:conference |meeting )?room\b)) ?(.+)"
_REMOVE: Final = (
    r"{remove}|{delete}|{cancel}|drop|rm|scrap|scratch|strike|withdraw\w*|retire|retract|take\b.*\b(?:off|out|back)"
    r"|off|no longer|never ?mind|nvm|forget|undo|skip|not need\w*|agenda-"
)
_TOPIC: Final = (
    r"^.*?\b(?:(?:talk|speak|chat) about|discuss|cover|raise|bring up|go over|(?:item|point|topic|slot|time) (?:on|about|for)"
    r"|(?:add|put|include)(?: (?:an?|another|one more|new))?(?: agenda)?(?: (?:topic|item|point)s?(?: on| about| for)?)?"
    r"(?: to (?:the )?agenda)?|(?:{agenda}(?: item)?|{topic}|item|theme|point)s?(?: add)?(?=[:+])|^(?:new )?(?:topic|item)s?)\b[:+]?"
)
_ON_AGENDA: Final = r"\b(?:to|on|onto|in|for) (?:the |\w+['’]?s )?(?:agenda|meeting|call|list)\b|\bas an? (?:topic|item)\b"
_END: Final = (
    r"{end}(?:ed|meeting)?|adjourn\w*|finish\w*|clos(?:e|ed|ing)|wrap\w*|stop|that is (?:it|all)|(?:are|all) done|we.re done"
    r"|is over|bye|thanks (?:all|everyone)|call it a day|conclude\w*"
)
_ONWARD: Final = r"next (?:agend\w+|topic|item|point)|mov(?:e|ing) on|turn to|go (?:on |back )?to|skip|done with|take up"
_FLOOR: Final = r"next|ack|go ahead|floor (?:to|is)|has the floor|over to|your turn|recogni[sz]\w+|give|let"
_SPEAK: Final = (
    r"spe+a?k\w*|floor|hand|say something|queue|the word|parole|palabra|question|comment|respond|reply|(?:jump|come) in"
    r"|intervene|on the list|my turn|me next|✋|🙋|q\+"
)
_DECIDED: Final = r"^.*?\b(?:agreed?|decided?|decision|resolved|resolution|consensus)\b(?: is)?(?: that| to| on)?"
_ACTION: Final = r"^(?:(?:add |new |note )?action(?: item| point)?|todo|to-do|task|ai|ap|assign)\b(?: for| on)?"
_NOTE: Final = r"^(?:(?:please|add|an?|take|make) )*(?:{note}|not|info|minute|write down|record|for the (?:record|minutes))\b(?: that)?"
_INTO_NOTES: Final = r"(?:please )?(?:put|add|write) (?:that |this |it )?(?:in|into|to) the (?:notes|minutes)|for the (?:record|minutes|notes)"
_WRONG: Final = r"correct\w*|fix|typo|wrong|not exact|should (?:say|be|read)|must say|(?:edit|change|amend)\b.*\bnote|i meant"
_SWAPS: Final = (
    r"\bs/(?P<old>[^/]+)/(?P<new>[^/]*)",
    r"\b(?P<new>[A-Z][a-z]+)\b[^A-Z]* not (?P<old>[A-Z]\w+)",
    r"(?P<new>\w+),? not (?P<old>\w+)",
)
_NO_SUCH_THING: Final = (
    (
        r"maybe|perhaps|tentative\w*|not sure|might|probably|depends",
        Text("There is no “maybe”. Choose what is likelier: you can change it until the meeting begins."),
    ),
    (
        r"(?<!vice )chair\w*|facilitat\w+|host|moderat\w+|scribe|note.?taker|tak\w+ (?:the )?(?:notes|minutes|over)",
        Text("Nobody has to be named. Every facilitator can lead a meeting, and every member can add notes."),
    ),
    (
        r"invit\w+|remind(?! me)\w*|ping|nudge|notify",
        Text("All members are invited, and reminded before it begins. Give guests the link yourself."),
    ),
    (
        r"gotta (?:go|run)|(?:have|need|got) to (?:go|run|drop)|leav(?:e|ing)|left|dropp\w+ off|brb|step\w* (?:out|away)",
        Text("People can leave at any time. Who was there stays in the minutes."),
    ),
    (r"pause|break|recess", Text("A meeting cannot be paused. It can be made longer, and a note can tell of the break.")),
)  # fmt: skip


@frozen
class Talk:
    """A line, and the meeting that it is most likely about."""

    call: Call[Session]
    meeting: Meeting
    text: str
    sentence: Sentence

    def has(self, words: str) -> bool:
        return _has(words, self.text)

    def wish(
        self, command: type[Command], says: Words | None = None, label: Words | None = None, **given: str
    ) -> Wish:
        values = {name: value for name, value in given.items() if value}
        return Wish(command, {"meeting": self.meeting.short, **values}, label, says)

    def behind(self, words: str) -> str:
        """What follows these words. Empty where they are not there."""
        found = pattern(words).search(self.text)
        return self.text[found.end() :].strip(" :,-–.\"“”") if found else ""

    @property
    def others(self) -> list[str]:
        """The members that it names."""
        members = (each for each in seats.sitting(self.call.tx, self.meeting.group_id) if each.name.strip())
        words = {*re.findall(r"\w+", self.text.casefold())}
        named = [each for each in members if each.name.split()[0].casefold() in words]
        mentions = [each for each in self.call.request.known.mentions if each in self.text]
        return mentions or [each.name for each in named if each.number != self.call.seat.number]


def _has(words: str, text: str) -> bool:
    return pattern(rf"(?<!\w)(?:{words})(?!\w)").search(spelt_out(text)) is not None


def _in_quotes(text: str) -> str:
    return "".join(re.findall('["“«](.+?)["”»]', text)[-1:])


def _quoted(text: str) -> Words:
    return Text("“{text}”", text=text)


def read(call: Call[Session], first: FirstReading) -> Wishes | None:
    """None: the first answer is as good. Raises WindowNeeded."""
    if call.seat_or_none is None or len(first.words) > _LONGEST:
        return None
    read_also(first.words)
    text = re.sub(_CALLED, "", " ".join(re.sub(_ID, "", first.words).split()))
    sentence, is_new = read_sentence(text), first.path == commands.Plan.path or first.name == "meet"
    meeting = _meeting_meant(call, first.words)
    is_question = bool(pattern(_QUESTION).search(spelt_out(text))) and not _has("how about|what about", text)
    if meeting is None and re.search(_ID, first.words):
        return None
    if meeting is None or (is_new and not _is_about(meeting, text, sentence, is_question=is_question)):
        if not sentence.when and (is_question or _has(_TO_READ, text)) and not first.leads_on:
            return Wishes(after=show.list_meetings(call, commands.List()).blocks, why=None)
        if (is_new or (sentence.when and not first.path)) and not _is_planned(first, sentence):
            values = {"when": sentence.when, "about": sentence.title, "link": sentence.link}
            values["lasts"] = sentence.minutes
            raise WindowNeeded(commands.Plan.path, {name: each for name, each in values.items() if each})
        return None
    if meeting.about.casefold() in text.casefold():
        sentence = read_sentence(re.sub(re.escape(meeting.about), "", text, count=1, flags=re.IGNORECASE))
    talk = Talk(call, meeting, text, sentence)
    card = show.show(call, commands.Show(meeting=meeting)).blocks
    if is_question and (not first.leads_on or is_new) and not talk.has(f"{_MOVE}|add|possible|ok"):
        return Wishes(after=card, why=None)
    return _offered(talk, first, card)


def _offered(talk: Talk, first: FirstReading, card: tuple[Block, ...]) -> Wishes | None:
    is_planned = talk.meeting.state == meetings.PLANNED
    found = [*(_before(talk) if is_planned else _during(talk))]
    wishes = [each for each in found if isinstance(each, Wish)][:_MOST]
    told = [each for each in found if not isinstance(each, Wish)]
    told += [] if first.leads_on and first.path != commands.Come.path else [
        words for signs, words in _NO_SUCH_THING if talk.has(signs)
    ]  # fmt: skip
    before, answer = [Paragraph(each) for each in told[:1]], first.answer
    if first.leads_on and not _is_misread(first, wishes):
        others = [each for each in wishes if not _is_same(each, first)]
        return Wishes(others, answer.blocks) if others and isinstance(answer, Reply) else None
    if isinstance(answer, Reply) and first.path and not first.leads_on and _is_final(first, wishes):
        return None
    if wishes or told:
        return Wishes(wishes, before, card)
    if talk.has(_TO_READ) or talk.text.endswith("?"):
        return Wishes(after=card, why=None)
    if is_planned or first.path:
        return None
    return Wishes((talk.wish(commands.Note, _quoted(talk.text), text=talk.text),), after=card)


def _is_same(wish: Wish, first: FirstReading) -> bool:
    edits = (commands.Edit.path, commands.Move.path)
    return wish.command.path == first.path or (wish.command.path in edits and first.path in edits)


def _is_final(first: FirstReading, wishes: list[Wish]) -> bool:
    """Whether the line was understood, and its refusal says why it cannot be."""
    assert isinstance(first.answer, Reply)
    fields = {each.field for each in first.answer.faults}
    if fields:
        has_other_date = any(each.given.get("when") not in (None, first.given.get("when")) for each in wishes)
        return _is_sound(first) and not has_other_date
    is_refused = first.answer.why in (Why.CONFLICT, Why.NOT_ALLOWED)
    return is_refused and all(_is_same(each, first) for each in wishes)


def _is_misread(first: FirstReading, wishes: list[Wish]) -> bool:
    """Whether a window or a question took words for what they are not."""
    if not wishes:
        return False
    if first.path == commands.Plan.path or "replaces" in wishes[0].given:
        return True
    if isinstance(first.answer, Reply) and any(each.field in ("who", "") for each in first.answer.faults):
        return not first.given.get("who", "a")[0].isupper()
    if first.path == commands.Cancel.path:
        return not _is_same(wishes[0], first)
    if first.path == commands.Come.path:
        return isinstance(first.answer, Form)
    if isinstance(first.answer, Reply):  # "Which meeting do you mean?"
        return first.path in (commands.Edit.path, commands.Move.path) and not first.answer.faults
    texts = "several" in wishes[0].given or wishes[0].given.get("text") != first.given.get("text")
    is_other = not _is_same(wishes[0], first) or not _is_sound(first) or texts
    return is_other and first.path != commands.Decide.path


def _is_planned(first: FirstReading, sentence: Sentence) -> bool:
    """Whether the first reading of a new meeting is as good as ours."""
    when = first.given.get("when", "")
    is_other = not first.leads_on and sentence.when not in ("", when)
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
        return not faults and is_title and bool(times_in(when) or (re.search(r"\d", when) and " " not in when))
    is_named = not about or _has("title|name|rename|about", first.words) or about in re.findall('"(.+?)"', first.words)
    return bool(first.path) and not faults and is_title and is_named


def _meeting_meant(call: Call[Session], words: str) -> Meeting | None:
    if named := re.search(_ID, words):
        with suppress(Refusal):
            meeting = show.find(call, named[0].rstrip(":"), is_key=False)
            return meeting if meeting.state in (meetings.PLANNED, meetings.RUNNING) else None
        return None
    ahead = meetings.ahead(call.tx, call.group.id, show.SUGGESTED)
    return next((each for each in ahead if each.about and each.about.casefold() in words.casefold()), None) or next(
        iter(ahead), None
    )


def _is_about(meeting: Meeting, text: str, sentence: Sentence, *, is_question: bool) -> bool:
    """Whether a line that could plan a meeting is about this one."""
    if sentence.when:
        return _has(f"{_MOVE}|{_CANNOT}|{_CANCEL}|be there|agenda", text) and not _has("another|new|second", text)
    return is_question or is_talk(text) or text[:1].islower() or bool(sentence.link and not sentence.title)


# Before it begins


def _before(talk: Talk) -> Iterator[Wish | Words]:
    about_topic = [*_about_topic(talk)]
    yield from about_topic
    new_topic = [] if about_topic else [*_new_topic(talk)]
    yield from new_topic
    if about_topic or new_topic:
        return
    answer = Answer.CANNOT if talk.has(_CANNOT) else Answer.CAN if talk.has(_CAN) else None
    edits = [*_edits(talk)] if answer is None or talk.has(_MOVE) or talk.sentence.link else []
    if talk.has(_CANCEL) and not talk.has(r"(?:cancel|remove) (?:me|my)|i .*skip"):
        reason = talk.behind(r"\b(?:{because}(?: of)?|owing to|due to|since)\b|[,#–]| - ")
        meets = views.with_reason(views.meets(talk.meeting, talk.call.group.name), reason)
        edits.append(talk.wish(commands.Cancel, meets, reason=reason, series="yes" * talk.has("all|series")))
    yield from edits if changes(talk.call, talk.meeting) else [NOT_YOURS] * bool(edits)
    if answer is not None:
        who = talk.others if not talk.has("{i}|{me}|{my}|chair") and leads(talk.call, talk.meeting) else []
        label = Text("I can come") if answer is Answer.CAN else Text("I cannot")
        if who:
            label = labelled(Text("Can come:") if answer is Answer.CAN else Text("Cannot:"), ", ".join(who))
        yield talk.wish(commands.Come, None, label, answer=answer, who=join_list(who))


def _edits(talk: Talk) -> Iterator[Wish]:
    """One wish with all that the sentence would change."""
    said, meeting = talk.sentence, talk.meeting
    when, lasts = said.when.rpartition(" | ")[2], said.minutes
    if said.length and not when:
        ways = ("longer", "extend|more|extra|another|longer|add|over"), ("earlier", "earl\\w+|prepone|forward|up")
        ways += (("later", "late|later|back|push\\w*|delay\\w*|postpone\\w*"), ("shorter", "shorter|by"))
        way = next((way for way, signs in ways if talk.has(signs) and not talk.has(r"to \d+.*")), "")
        when, lasts = (f"{lasts} min {way}", "") if way else ("", lasts)
    if not when and talk.has("(?:start|begin|open)(?: it| the \\w+)?$"):
        when = "now"
    is_runs = meeting.state == meetings.RUNNING
    starts = _starts(talk, when) if when and (not is_runs or when.endswith(("longer", "shorter"))) else None
    about = _replaced(talk.text, meeting.about) or trimmed(talk.behind(_RENAME))
    room = pattern(_ROOM).search(talk.text)
    link = said.link or (trimmed(room[1]) if room else "")
    rows = (
        (Text("When?"), starts),
        (Text("What about?"), about and _quoted(about)),
        (Text("Where:"), link and verbatim(link)),
        (Text("How long?"), lasts and verbatim(said.length)),
    )
    if changed := [labelled(label, value) for label, value in rows if value]:
        says = lines(views.in_menu(meeting), *changed)
        yield talk.wish(commands.Edit, says, when=when if starts else "", about=about, link=link, lasts=lasts)
    elif talk.has(_MOVE) and not is_runs:
        yield talk.wish(commands.Edit, None, Text("Edit meeting"), window="yes")


def _starts(talk: Talk, when: str) -> Words | None:
    """The new time. None where it is the present one: "Thursday" only names the meeting."""
    call = talk.call
    with suppress(BadValue):
        at = moment_in(with_present(call, NEW_TIME, when, talk.meeting), call.reader, call.at, Purpose.START)
        if not when.endswith(("longer", "shorter")):
            return None if at == talk.meeting.starts_at else Text("{at}", at=At(at))
    return verbatim(when)


def _replaced(text: str, old: str) -> str:
    """`old` after `s/draft/final draft/`, or after `Cleo, not Ben`. Empty where that changes nothing."""
    swap = next(filter(None, (re.search(each, text) for each in _SWAPS)), None)
    if swap is None or swap["old"].casefold() not in old.casefold() or swap["new"].casefold() in old.casefold().split():
        return ""
    return re.sub(re.escape(swap["old"]), lambda _: swap["new"], old, count=1, flags=re.IGNORECASE)


def _new_topic(talk: Talk) -> Iterator[Wish]:
    if several := listed_topics(talk.behind(r"^(?:(?:add|set) )?(?:{topic}|{agenda}|item)s?\b(?: is| are)?")):
        says = lines(*map(_quoted, several))
        yield talk.wish(commands.AddTopic, says, text=join_list(several), several="yes")
        return
    text = talk.behind(_TOPIC) or (talk.text if pattern(_ON_AGENDA).search(talk.text) and talk.has("agenda") else "")
    text = re.sub(r"[\[(]\D{0,20}(\d+ ?min\w*)[\])]", r"\1", pattern(_ON_AGENDA).sub("", text))
    said = read_sentence(re.sub(r"(?<!\S)<?@\S+", "", text))
    is_its_day = said.when and _starts(talk, said.when) is None
    topic = _in_quotes(talk.text) or ( said.rest if is_its_day or not said.when else trimmed(text))
    if topic and not said.link and not talk.has("add me|put me|room"):
        says = lines(_quoted(topic), verbatim(said.length)) if said.length else _quoted(topic)
        yield talk.wish(commands.AddTopic, says, text=topic, minutes=said.minutes)


def _topics_in(talk: Talk) -> list[tuple[int, Topic]]:
    """Those that people added and that it names, with their numbers, in the order of the sentence."""
    call, plain = talk.call, spelt_out(talk.text.replace(talk.sentence.length or "\0", ""))
    points = agenda.points(call.registry, call.tx, call.group, talk.meeting, call.at)
    words, found = re.findall(r"\w+", plain), list[tuple[int, int, Topic]]()
    has_numbers = talk.has(r"(?:item|topic|point|number|agend\w+|order|swap|rename|drop|remove|move)\W*(?:is |edit )?\d\d?")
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
    named = _topics_in(talk)
    if not named:
        return
    (number, topic), (other, _), minutes = named[0], named[-1], talk.sentence.minutes
    place = 0
    if named[1:] and talk.has("before|after|above|below|swap|switch|ahead") and not talk.has("first|last"):
        place = other + (talk.has("after|below") and other < number) - (talk.has("before|above|ahead") and other > number)
    elif talk.has("first|top|start|begin\\w*|order|up|then"):
        place = max(1, number - 1) if talk.has("up") and not talk.has("top|first") else 1
    elif talk.has("last|end|bottom|down"):
        place = number + 1 if talk.has("down") else agenda.MOST
    text = quoted if (quoted := _in_quotes(talk.text)).casefold() not in topic.text.casefold() else ""
    if not (text or place or minutes):
        text = _replaced(talk.text, topic.text) or talk.behind(rf"\b(?:change|edit|replace)\b.*?\b(?:to|with)\b|should be|{_RENAME}")
    rows = (
        (Text("Topic"), text and _quoted(text)),
        (Text("Minutes", context="time"), minutes and verbatim(minutes)),
        (Text("Place on the agenda"), place and (Text("At the end") if place == agenda.MOST else verbatim(str(place)))),
    )
    changed = [labelled(label, value) for label, value in rows if value]
    if talk.has(_REMOVE):
        yield talk.wish(commands.RemoveTopic, _quoted(topic.text), topic=topic.text)
    elif changed:
        says, given = lines(_quoted(topic.text), *changed), {"minutes": minutes, "place": str(place or "")}
        yield talk.wish(commands.EditTopic, says, topic=topic.text, text=text, **given)
    elif talk.has("{edit}|change|rename|replace\\w*|move|longer|more time"):
        yield talk.wish(commands.EditTopic, None, Text("Edit topic"), topic=topic.text, window="yes")


# While it runs


def _during(talk: Talk) -> Iterator[Wish | Words]:
    others, is_chair = talk.others, leads(talk.call, talk.meeting)
    if about_note := [*_about_note(talk)]:
        yield from about_note
        return
    if (task := talk.behind(_ACTION)) or (others and talk.has(r"\w+ (?:will|to) \w+.* by .+")):
        yield _action(talk, task or talk.text)
        return
    if note := talk.behind(_NOTE):
        note = _in_quotes(talk.text) if re.match(r'(?:-+\w+ )?["“]', talk.text.partition(" ")[2]) else note
        yield talk.wish(commands.Note, _quoted(note), text=note)
        return
    if into := pattern(_INTO_NOTES).search(talk.text):
        note = talk.text.replace(into[0], "").strip(" ,:.")
        yield talk.wish(commands.Note, _quoted(note), text=note)
        return
    if decided := talk.behind(_DECIDED):
        yield from [talk.wish(commands.Decide, _quoted(decided), text=decided)] * is_chair
        yield talk.wish(commands.Note, _quoted(talk.text), text=talk.text)
        return
    if talk.has("point of order"):
        yield talk.wish(commands.PointOfOrder, None, Text("Point of order"), text=talk.behind("point of order"))
    leading = [*_leading(talk)]
    yield from leading if is_chair else [Text("Only a facilitator or a coordinator can do this.")] * bool(leading)
    if talk.has(_SPEAK) and not (is_chair and leading):
        if talk.has(f"{_REMOVE}|down|lower|answered|pass"):
            yield talk.wish(commands.Speak, None, Text("Take me off the list"), who="cancel")
        elif others and not talk.has("{i}|{me}|{my}|respond|reply"):
            yield talk.wish(commands.Speak, None, labelled(Text("Wants to speak:"), others[0]), who=others[0])
        else:
            subject = talk.behind(r"\b(?:{about}|on(?! the list)|re)\b")
            yield talk.wish(commands.Speak, None, Text("I want to speak"), who=subject and f"about {subject}")
    elif talk.has(_CANNOT) and not talk.has("{here}|{present}|late"):
        label = labelled(Text("Excused:"), ", ".join(others)) if others else Text("I cannot")
        yield talk.wish(commands.Come, None, label, answer=Answer.CANNOT, who=join_list(others))
    elif talk.has(_CAN):
        guest = re.match(r"((?:[A-Z]\w+ )+)(?:from .+ )?(?:is|has|just|joined)\b", talk.text)
        others = others or ([guest[1].strip()] if guest else [])
        label = labelled(Text("Here:"), ", ".join(others)) if others else Text("I am here")
        yield talk.wish(commands.Come, None, label, answer=Answer.HERE, who=join_list(others))
    elif not leading:
        yield from _new_topic(talk)
        if others and talk.has("says?|said|asks?|asked|thinks?|notes?|noted|reports?"):
            yield talk.wish(commands.Note, _quoted(talk.text), text=talk.text)


def _leading(talk: Talk) -> Iterator[Wish]:
    """What only who leads it can do."""
    if (talk.sentence.link and talk.has("link|room|switch\\w*|join")) or (talk.sentence.length and talk.has("extend|more|extra|another|longer|over")):
        yield from _edits(talk)
    elif talk.has(_ONWARD):
        named = [] if talk.has("next|done with|skip|from") else _topics_in(talk)
        for number, topic in named[:1]:
            yield talk.wish(commands.Take, _quoted(topic.text), topic=str(number))
        if not named:
            yield talk.wish(commands.Take, None, Text("Next topic"))
    elif talk.has(_END) and not talk.has("{i}|{me}|{my}"):
        yield talk.wish(commands.Take, None, Text("End meeting"), topic=END)
    elif talk.has(_FLOOR) and not talk.has("{i}|{me}|{my}"):
        who = "".join(talk.others[:1])
        if who or talk.has("next"):
            label = Text("{title}: {things}", title=Text("Next speaker"), things=who) if who else Text("Next speaker")
            yield talk.wish(commands.Next, None, label, who=who)


def _action(talk: Talk, text: str) -> Wish:
    """The last one who is named before the task does it: `@ben no wait @cleo sends the draft`."""
    who = max(talk.others, key=lambda name: text.casefold().find(name.casefold()), default="")
    place = text.casefold().find(who.casefold())
    if who and len(text[:place].split()) <= len(text[place:].split()):
        text = text[place + len(who) :]
    said = read_sentence(re.sub(r"\bdue\b:?", "", text.replace(who, "")))
    task = pattern(r"^will | by$").sub("", said.rest)
    says = lines(_quoted(task), *(verbatim(each) for each in (who, said.when) if each))
    given = {"text": task, "who": who, "due": said.when}
    return talk.wish(talk.call.registry.commands["action add"].command, says, **given)


def _about_note(talk: Talk) -> Iterator[Wish]:
    """To strike or correct the note with the most of its words, else the last one."""
    notes, words = to_strike(talk.call, talk.meeting), {*re.findall(r"\w+", talk.text.casefold())}
    if not notes:
        return
    number = max(notes, key=lambda n: (str(n) in words, len(words & {*notes[n].text.casefold().split()} - {"the"}), n))
    old = notes[number].text
    new = _replaced(talk.text, old)
    if new or talk.has(_WRONG):
        new = _in_quotes(talk.text) or new or talk.behind(r"(?:should|must) (?:say|be|read)\b|.*:|\bto\b|i meant")
        if new:
            says = lines(labelled(Text("Strike note"), _quoted(old)), labelled(Text("Add note"), _quoted(new)))
            yield talk.wish(commands.Note, says, Text("Correct note"), text=new, replaces=str(number))
            return
    if talk.has(f"{_REMOVE}|{_WRONG}") and talk.has(r"{note}|that|last|minutes|undo|record"):
        yield talk.wish(commands.Strike, _quoted(old), note=str(number))
