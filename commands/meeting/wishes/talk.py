"""A line that is said to a meeting, and words that tell a wish. They are sought in small letters, "can't" spelt out."""

from __future__ import annotations

import re
from typing import Final

from bot.commands import Command
from bot.feature import Call
from bot.frozen import frozen
from bot.text import Text, Words
from bot.text.vocabulary import pattern, spelt_out
from bot.wishes import Wish
from commands.meeting.wishes.sentences import Sentence
from storage.groups import seats
from storage.meetings import Meeting
from storage.session import Session

CANNOT: Final = (
    r"cannot (?:\w+ )?(?:make|come|attend|join|be|do)|will not|unable|not (?:be )?(?:coming|attend\w*"
    r"|joining|able|there"
    r"|available|going|make)|regrets?|apolog\w+(?! for (?:the delay|being))|absen\w+|excuse\w*|without me|miss(?:ing)?"
    r"|(?:cancel|remove|take) me|me out|i am (?:out|away|off|sick|ill|travel\w+|on \w+)|my (?:attendance|rsvp)|rsvp no"
    r"|have to skip|^come no|{cannot}$"
)
CAN: Final = (
    r"comm?(?:e|ing)|attend\w*|join\w*|assist|particip\w+|be there|see you|{present}(?! the)"
    r"|{here}|confirm\w*|{yes}|yep|late"
    r"|(?:me|i am) (?:in|down|up)|works for me|can make it|arrived|dial+ed in|on the (?:call|phone|line)|👍"
)
CANCEL: Final = (
    r"{cancel}\w*|call\w* (?:\w+ )?off|is off|scrap|not happening|no (?:meeting|call)|skip|{delete}|kill"
)
MOVE: Final = (
    r"{move}d?|mv|p(?:ost|re)pone\w*|resched\w+|push\w*|shift\w*|delay\w*|bump\w*|bring (?:it"
    r"|forward)|chang\w+|{edit}|instead"
    r"|{later}|{earlier}|(?<!not )make it|is now|now at|new time|should be|wrong"
)
REMOVE: Final = (
    r"{remove}|{delete}|{cancel}|drop|rm|scrap|scratch|strike|withdraw\w*|retire|retract|take\b.*\b(?:off|out|back)"
    r"|off|no longer|never ?mind|nvm|forget|undo|skip|not need\w*|agenda-"
)
_SWAPS: Final = (
    r"(?:change|replace) (?P<old>\w+) (?:to|with) (?P<new>\w+)(?: in .*)?$",
    r"\bs/(?P<old>[^/]+)/(?P<new>[^/]*)",
    r"\b(?P<new>[A-Z][a-z]+)\b[^A-Z]* not (?P<old>[A-Z]\w+)",
    r"(?P<new>\w+),? not (?P<old>\w+)",
)


@frozen
class Talk:
    """A line, and the meeting that it is most likely about."""

    call: Call[Session]
    meeting: Meeting
    text: str
    sentence: Sentence

    def has(self, words: str) -> bool:
        return has_any(words, self.text)

    def wish(
        self, command: type[Command], says: Words | None = None, label: Words | None = None, /, **given: str
    ) -> Wish:
        values = {name: value for name, value in given.items() if value}
        return Wish(command, {"meeting": self.meeting.short, **values}, label, says)

    def behind(self, words: str) -> str:
        """What follows these words. Empty where they are not there."""
        found = pattern(words).search(self.text)
        return self.text[found.end() :].strip(' :,-–."“”') if found else ""

    @property
    def others(self) -> list[str]:
        """The members that it names."""
        members = (each for each in seats.sitting(self.call.tx, self.meeting.group_id) if each.name.strip())
        words = {*re.findall(r"\w+", self.text.casefold())}
        named = [each for each in members if each.name.split()[0].casefold() in words]
        mentions = [each for each in self.call.request.known.mentions if each in self.text]
        return mentions or [each.name for each in named if each.number != self.call.seat.number]


def has_any(words: str, text: str) -> bool:
    return pattern(rf"(?<!\w)(?:{words})(?!\w)").search(spelt_out(text)) is not None


def in_marks(text: str) -> Words:
    return Text("“{text}”", text=text)


def replaced(text: str, old: str) -> str:
    """`old` after `s/draft/final draft/`, or after `Cleo, not Ben`. Empty where that changes nothing."""
    swap = next(filter(None, (re.search(each, text) for each in _SWAPS)), None)
    if (
        swap is None
        or swap["old"].casefold() not in old.casefold()
        or swap["new"].casefold() in old.casefold().split()
    ):
        return ""
    return re.sub(re.escape(swap["old"]), lambda _: swap["new"], old, count=1, flags=re.IGNORECASE)
