"""What a line may wish for, where it has no form that we know: `remind move the printer one to thursday 3pm`.

Order and grammar do not count here. A command is likely if one of its verbs stands anywhere in the line, or a value
that it needs: a new date, a person. That is too weak to act on, so each wish is a button that says what it does.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from difflib import get_close_matches
from functools import partial
from typing import Final

from bot.blocks import Block, Button, Buttons, Paragraph, Style, button
from bot.boundary import Suggestion
from bot.commands import Person, Record
from bot.feature import Call, Handler, anything, passes
from bot.moments.checks import is_rhythm
from bot.offers import EDIT, YES
from bot.parse import drafts
from bot.parse.resolver import date_in
from bot.parse.spec import Param, Spec, spec_of
from bot.parse.synonyms import verbs_meant
from bot.parse.word_kinds import LONGEST_DATE, MARKS, is_value, moves, takes_text
from bot.ports import T
from bot.refusals import Refusal
from bot.rights import can_use
from bot.text import Text, Words
from bot.text.short import cut
from bot.text.vocabulary import spelt_out
from bot.text.writer import PlainMarkup, write

DO_YOU_MEAN: Final = Text("Nothing was changed yet. Do you mean this?")
OR_THIS: Final = Text("Or is it about this?")
QUOTED: Final = '["“«](.+?)["”»]'
_MOST_WORDS, _MOST_WISHES, _MOST_THINGS = 40, 4, 2
_LONGEST_LABEL: Final = 45
"""Characters of a thing's name on a button, which has room for 75 in Slack."""
_SIGNS: Final = f"{MARKS}.!?*#\"“”'"
_SLIP: Final = 0.8
"""How much a slip resembles a verb, from 0 to 1 (difflib)."""
_NO_VERBS: Final = frozenset(
    ("a", "to", "for", "until", "no", "ok", "take", "make", "set", "out", "back", "date")
)
"""They tell a command only right behind its noun."""
_NO_NAMES: Final = frozenset(("this", "that", "with", "from", "have", "about", "open"))
_ASKS: Final = re.compile(
    r"(?i)(?:who|whos|whose|whois|when|what|which|where|how|show|status|overview)\b"
    r"|(?:schedule|list|signatures|results?|votes)(?: for | [a-z]-?\d+$|$)"
)

_Wish = tuple[int, Words, Spec, Mapping[str, str]]
"""How likely it is, the words on its button, the command, and its values."""


def asks(typed: str) -> bool:
    """Whether it asks how things stand. To show them is the answer."""
    return _ASKS.match(typed) is not None


def quoted_in(text: str) -> str:
    """The last words in quotes, if there are any."""
    return "".join(re.findall(QUOTED, text)[-1:])


def offer(
    call: Call[T],
    label: Words,
    spec: Spec,
    given: Mapping[str, str],
    path: str = YES,
    style: Style = Style.PLAIN,
) -> Button:
    """A button that performs a command with values as people type them. With `EDIT` it opens its window."""
    return Button(label, path, (("draft", drafts.keep(call, spec, given)),), style)


def typed_words(call: Call[T]) -> list[str]:
    """The words of the line behind the name of its command."""
    return re.sub(r"^\W*(?:wg\s+)?\S+|\w+=", " ", call.request.line).split()[:_MOST_WORDS]


def named(call: Call[T], things: Sequence[Suggestion], text: str) -> list[Suggestion]:
    """Those whose id stands in a text. Else those with which it shares the most words."""
    said = spelt_out(text)
    ids = {f"{letter}-{number}" for letter, number in re.findall(r"\b([a-z])-?(\d+)\b", said)}
    if by_id := [each for each in things if each.value.casefold() in ids]:
        return by_id
    own = {*re.findall(r"\w{4,}", said)} - _NO_NAMES
    labels = (spelt_out(write(each.label, call.reader, PlainMarkup())).partition(" (")[0] for each in things)
    shared = [len(own & {*re.findall(r"\w{4,}", label)}) for label in labels]
    return [each for each, count in zip(things, shared, strict=True) if 0 < count == max(shared)]


def blocks(call: Call[T], noun: str, things: Sequence[Suggestion], shown: Sequence[Block]) -> list[Block]:
    """All that the line may wish for, where it is about one of these `things`. Then these, as they are `shown`."""
    found = [*wishes(call, noun)] if things else []
    if len(things) == 1:
        lookup = call.registry.records[noun]
        found += lookup.advice(call, lookup.find(call, things[0].value, False))
    if isinstance(first := next(iter(found), None), Buttons) and len(things) == 1:
        rows = (each for each in (*found[1:], *shown) if isinstance(each, Buttons))
        there = {(each.path, each.values) for row in rows for each in row.buttons}
        left = tuple(each for each in first.buttons if (each.path, each.values) not in there)
        found[:1] = [Buttons(left)] if left else []
    return [*found, *shown]


def wishes(call: Call[T], noun: str) -> list[Block]:
    """A button for each thing that the line may want to be done with a `noun` that is there, the likeliest first. And
    why not, where it has the name of a command that is not possible now."""
    words, found, why_not = typed_words(call), list[_Wish](), list[Block]()
    for path, handler in call.registry.commands.items():
        spec, command = spec_of(handler.command), handler.command
        if path.startswith(f"{noun} ") and spec.is_about_thing and not (command.reads or command.short):
            try:
                found += _wishes(call, handler, words) if can_use(call, spec) else ()
            except Refusal as refusal:
                why_not.append(Paragraph(refusal.text))
    found.sort(key=lambda wish: -wish[0])
    buttons = tuple(_button(call, *wish[1:]) for wish in found[:_MOST_WISHES])
    is_question = asks(typed := " ".join(words)) and not typed.casefold().startswith("how ")
    return [Buttons(buttons)] if buttons else [] if is_question else why_not[:1]


def _wishes(call: Call[T], handler: Handler[T], words: Sequence[str]) -> Iterator[_Wish]:
    """Raises Refusal where it is named, and not possible."""
    spec, title = spec_of(handler.command), handler.command.title or handler.command.about
    thing, verb = spec.positional[0], _verb_at(spec, words)
    new = next((each for each in spec.positional if moves(each) or each.name == "who"), None)
    values = [] if new is None else _new_date(new, words) if moves(new) else _people(call, new, words, verb)
    if verb is None and (not values or asks(words[0])):
        return
    if spec.command.ends and handler.possible:
        handler.possible(call)
    text = " ".join(words[0 if verb is None else verb + 1 :]).strip(MARKS)
    needed = {each.name: text for each in spec.positional if each.name in ("text", "reason") and text}
    is_named = verb is not None and spec.path.split()[-1] in words[verb].casefold()
    for each in _things(call, handler, thing, new, is_named=is_named):
        given, label = {thing.name: each.value}, write(each.label, call.reader, PlainMarkup())
        if new is None or not values:
            yield (
                2,
                Text("{title}: {things}", title=title, things=cut(label, _LONGEST_LABEL)),
                spec,
                given | needed,
            )
        for value in values if new else ():
            said = Text(
                "{title}: {things}",
                title=title,
                things=f"{cut(label, max(_LONGEST_LABEL - len(value), 10))} → {value}",
            )
            if new and moves(new):
                said = Text("Move {id} to {date}", id=each.value, date=value)
            elif value in label:
                continue  # They have it already.
            more = needed if "text" in needed or (new and not moves(new)) else {}
            yield 1 + 2 * (verb is not None), said, spec, given | more | ({new.name: value} if new else {})


def _verb_at(spec: Spec, words: Sequence[str]) -> int | None:
    """The place of the first word that may mean this command, also with an ending or a slip."""
    noun, command = spec.path.partition(" ")[0], spec.command
    own = [path.split()[-1] for path in (spec.path, *command.also)]
    phrases = [each for each in f"{command.said}, {command.cues}".split(", ") if each]
    plain = [spelt_out(word.strip(_SIGNS)) for word in words]
    for place, word in enumerate(plain):
        stems = {word, word.removesuffix("s"), re.sub("(?<=e)d$", "", word), re.sub("(?:ed|ing)$", "", word)}
        is_verb = word not in _NO_VERBS and (
            get_close_matches(word, [each for each in own if each[0] == word[:1]], 1, _SLIP)
            or any(verbs_meant(noun, stem, (spec.path,)) for stem in stems)
        )
        rest = f"{' '.join(plain[place:])} "
        if is_verb or any(rest.startswith(f"{each} ") for each in phrases if each not in _NO_VERBS):
            return place
    return None


def _new_date(param: Param, words: Sequence[str]) -> list[str]:
    """The longest phrase that is one. Of two, the later: `from friday to monday`."""
    for length in range(min(len(words), LONGEST_DATE), 0, -1):
        for start in range(len(words) - length, -1, -1):
            phrase = re.sub(r"(?<=\d);(?=\d)", ":", " ".join(words[start : start + length]).strip(_SIGNS))
            if not (phrase.isdecimal() or phrase.endswith(" one") or is_rhythm(phrase)) and is_value(
                param, phrase
            ):
                return [re.sub(r"^(?:to|until|till) ", "", phrase)]
    return []


def _people(call: Call[T], param: Param, words: Sequence[str], verb: int | None) -> list[str]:
    """The other members whom the line names, also without an @. A verb alone may be for nobody."""
    if not isinstance(param.kind, Person) or not param.required:
        return []
    names = dict.fromkeys(re.findall(r"<@[^\s>]+>|@?[^\W\d]{3,}", " ".join(words)))
    found = list[str]()
    for name in names:
        rows = call.tx.find_named(call.group.id, name, call.request.known.mentions.get(name), member=True)
        if len(rows) == 1 and rows[0].seat_id and rows[0].person_id != call.person.id:
            found.append(rows[0].name)
    return found[-_MOST_THINGS:] + ["nobody"] * (param.kind.nobody and verb is not None and not found[1:])


def _things(
    call: Call[T], handler: Handler[T], param: Param, new: Param | None, *, is_named: bool
) -> Sequence[Suggestion]:
    """Those that the line names, by words or by their day. Else the first that the command can be used on. Raises
    Refusal where it `is_named`, and there is none."""
    assert isinstance(param.kind, Record)
    lookup, guard = call.registry.records[param.kind.kind], handler.guards.get(param.name)
    text, has_date = " ".join(typed_words(call)), new is not None and moves(new)

    def is_possible(thing: object) -> bool:
        return guard is None or passes(guard, call, thing)

    day = "" if has_date else date_in(call, text)[0]
    things = (day and lookup.suggest(call, day, is_possible)) or named(
        call, lookup.suggest(call, "", is_possible), text
    )
    things = things or lookup.suggest(call, "", partial(handler.takes, call, param.name))
    for first in lookup.suggest(call, "", anything)[:1] if is_named and guard and not things else ():
        handler.guards[param.name](call, lookup.find(call, first.value, False))
    return things[: 1 if new and not has_date else _MOST_THINGS]


def _button(call: Call[T], label: Words, spec: Spec, given: Mapping[str, str]) -> Button:
    """Without other values it is the button of the thing itself, which asks before what cannot be undone. A text is
    only guessed, so its window opens."""
    thing = spec.positional[0]
    assert isinstance(thing.kind, Record)
    if len(given) == 1:
        key = call.registry.records[thing.kind.kind].find(call, given[thing.name], False).key
        return button(label, spec.path, call.group.id, **{thing.name: key})
    has_text = any(each.name in given for each in spec.params_that(takes_text))
    return offer(call, label, spec, given, EDIT if has_text else YES)
