"""What should have been typed instead? This is told about words that belong to no parameter."""

from __future__ import annotations

from collections.abc import Callable, Container, Mapping, Sequence
from itertools import pairwise, takewhile
from typing import Final

from bot.commands import Choice, Line, Lines, Many, Person
from bot.frozen import frozen
from bot.moments.checks import REPEATS, is_date
from bot.parse.spec import GROUP, SURE, Param, Spec
from bot.parse.synonyms import BEGINS, ENDS, PEOPLE
from bot.parse.tokenizer import SHORT_ID, Word, join_list, quote, quoted
from bot.parse.values import BadValue
from bot.parse.word_kinds import is_mention, is_text, takes_text, with_dates_apart
from bot.refusals import Fault, Refusal
from bot.text import Code, Text, Words, listing, verbatim

_LONGEST: Final = 200
"""Characters of a line that is shown to be typed again."""
_MOST_NAMES: Final = 5
_MOST_SHOWN: Final = 9
_MOST_WORDS: Final = 12
"""Words at the end of a value that are looked at."""
_BUTTON: Final = 75
"""Characters of a label."""


def belongs_nowhere(word: Word, spec: Spec) -> Text:
    """About a word that fits no parameter, or has a name that no parameter has."""
    if not word.name:
        return Text("I do not know what “{word}” belongs to.", word=word.text)
    names = [param.name for param in spec.params if param.name not in (GROUP, SURE) and not param.kind.hidden]
    if len(names) > _MOST_SHOWN:
        return Text("There is no {name} here.", name=Code(f"{word.name}:"))
    return Text(
        "There is no {name} here. Possible: {names}.",
        name=Code(f"{word.name}:"),
        names=listing(*(Code(f"{name}:") for name in names)),
    )


def needs_a_name(rest: str, spec: Spec, given: Mapping[str, str]) -> Text:
    """About words that are left over: they may be a text that needs its name."""
    free = [] if rest.startswith("@") else _free_texts(spec, given)
    if len(free) == 1:
        return Text(
            "I do not know what “{word}” belongs to. If it is the {name}, write {line}",
            word=rest,
            name=Code(free[0].name),
            line=_corrected(spec, given, free[0], rest),
        )
    if 1 < len(free) <= _MOST_NAMES:
        return Text(
            "I do not know what “{word}” belongs to. Write before it what it is: {names}.",
            word=rest,
            names=listing(*(Code(f"{param.name}:") for param in free)),
        )
    return belongs_nowhere(Word(rest), spec)


def without_commas(param: Param, words: Sequence[str]) -> Fault:
    """About words that may be a list: `"Where?" Dakar Nairobi`."""
    items = join_list(words) if "," in "".join(words) else ", ".join(words)
    text = Text("Is this a list? Then write commas in it: {items}", items=Code(items))
    answers = ((verbatim(items), join_list(words)),) if len(items) <= _BUTTON else ()
    return Fault(param.name, text, answers, edits=True)


def name_or_value(words: Sequence[str], spec: Spec, given: Mapping[str, str]) -> Text | None:
    """About the first word of `/group set zone Nairobi`: it may be the name of a parameter, without its colon. None
    where it is no name, or where the command changes nothing."""
    name = words[0].casefold() if len(words) > 1 else ""
    if spec.command.reads or name not in spec.by_name or name in given:
        return None
    others = (place for place, word in enumerate(words) if place > 1 and word.casefold() in spec.by_name)
    starts = [0, *others, len(words)]  # `name Tea zone Paris`
    values = {words[start].casefold(): " ".join(words[start + 1 : end]) for start, end in pairwise(starts)}
    one = _corrected(spec, {**values, **given, name: ""}, spec.by_name[name], values[name])
    if not spec.positional or spec.positional[0].name in given:
        return Text("The names of values end in a colon here. Write {line}", line=one)
    return Text(
        "“{word}” may be the name of what you give, or a part of it. Write {one} or {other}",
        word=words[0],
        one=one,
        other=_corrected(spec, given, spec.positional[0], " ".join(words)),
    )


def shorter_value(
    unfit: Words,
    typed: str,
    param: Param,
    spec: Spec,
    given: Mapping[str, str],
    fits: Callable[[str], object],
) -> Words:
    """About a value that took all the remaining words, and does not fit. If its beginning `fits`, the end may be a text
    that needs its name."""
    free, words = _free_texts(spec, given), typed.split()
    if len(free) != 1:
        return unfit
    for length in range(len(words) - 1, max(0, len(words) - 1 - _MOST_WORDS), -1):
        start, rest = " ".join(words[:length]), " ".join(words[length:])
        try:
            fits(start)
        except (BadValue, Refusal):
            continue
        return Text(
            "{unfit} If “{word}” is the {name}, write {line}",
            unfit=unfit,
            word=rest,
            name=Code(free[0].name),
            line=_corrected(spec, {**given, param.name: start}, free[0], rest),
        )
    return unfit


def one_by_one(spec: Spec, given: Mapping[str, str]) -> Fault | None:
    """About several people where one is asked for: `@ben, @cem`. That explains all other faults. None for anything
    else."""
    for_one = (each for each in spec.params if isinstance(each.kind, Person) and not each.kind.several)
    param = next((each for each in for_one if "," in given.get(each.name, "")), None)
    people = [each.strip() for each in given[param.name].split(",")] if param else []
    if param is None or not all(each.startswith(("@", "<@")) for each in people if each):
        return None
    rest = {
        name: " ".join(word for word in value.split() if not word.startswith(("@", "<@")))
        for name, value in given.items()
        if name != param.name
    }
    line = Code(as_line(spec, {**rest, param.name: people[0]}))
    text = Text(
        "These are several people. Write {line} for the first and the same for each of the others.", line=line
    )
    return Fault(param.name, text)


def as_line(spec: Spec, given: Mapping[str, str]) -> str:
    """The line that gives exactly these values: without names as long as possible, then with names."""
    first = list(takewhile(lambda param: given.get(param.name), spec.positional))
    placed = (_value(param, given[param.name]) for param in first)
    named = [
        f"{param.name}:{quote(given[param.name])}"
        for param in spec.params
        if param not in first and given.get(param.name)
    ]
    return " ".join([f"/{spec.path}", *placed, *named])


def _value(param: Param, value: str) -> str:
    """In quotes where it needs them, or where a text could be a person or a date."""
    is_text = isinstance(param.kind, Line | Lines)
    is_parted = len(with_dates_apart([Word(value)])) > 1
    return quoted(value) if is_parted or (is_text and (value[:1] == "@" or is_date(value))) else quote(value)


def _free_texts(spec: Spec, given: Mapping[str, str]) -> list[Param]:
    """The optional parameters that take any words and were not given."""
    return [
        param
        for param in spec.params
        if not param.required
        and param not in spec.positional
        and param.name != GROUP
        and not param.kind.hidden
        and isinstance(param.kind, Line | Lines | Many)
        and not given.get(param.name)
    ]


def _corrected(spec: Spec, given: Mapping[str, str], param: Param, rest: str) -> Code:
    whole = f"{as_line(spec, given)} {param.name}:{quoted(rest)}"
    return Code(whole if len(whole) <= _LONGEST and whole.isprintable() else f'{param.name}:"…"')


# Names that do not exist

_NEAR: Final = 0.8
"""How alike two names must be for one to be a slip of the other. `test:` is no slip of `text:`."""
_SHORTEST: Final = 4
"""Letters of a name that may be a slip: shorter ones are words of some language (`wo: Raum 4`, `du: 3 mai`)."""
_OF_TIME: Final = frozenset((*BEGINS, *ENDS, "every"))


@frozen
class MisnamedLine:
    """A line with names that no parameter has."""

    words: tuple[Word, ...]
    """The line as it may have been meant, with the right names."""
    faults: tuple[Fault, ...]
    """What is told about each name, if the line cannot be meant so."""
    whole: bool
    """Whether nothing that was typed is missing in `words`."""
    in_text: bool
    """Whether one of the names may be a word of a text after all."""


def misnamed(spec: Spec, words: Sequence[Word]) -> MisnamedLine | None:
    """None where each name belongs to a parameter, or is a word of a text."""
    given = {word.name for word in words if word.name in spec.by_name}
    if all(not word.name or word.name in given for word in words):
        return None
    kept: list[Word] = []
    faults: list[Fault] = []
    added: dict[str, str] = {}
    whole, in_text = True, False
    texts = {param.name for param in spec.positional if takes_text(param)}
    is_quoted = any(map(is_text, words))
    for place, word in enumerate(words):
        names = _likeliest(spec, _parameters_meant(spec, words, place), given)
        if is_quoted:  # The text is there already.
            names = tuple(name for name in names if name not in texts)
        if not names:
            kept.append(word)
            continue
        is_apart = is_quoted or texts <= given or is_date(word.value) or _stands_apart(spec, words, place)
        in_text = in_text or not is_apart
        near = listing(*(Code(f"{name}:") for name in names))
        faults.append(
            Fault(word.name, Text("There is nothing of this name here. Did you mean {near}?", near=near))
        )
        name = names[0] if len(names) == 1 else ""
        if name and name not in given:
            kept.append(word._replace(name=name))
            given.add(name)
        elif name in _OF_TIME and word.value and name not in added:
            added[name] = word.value
        else:
            whole = False
    if not faults:
        return None
    return MisnamedLine(tuple(_with_hour(word, added) for word in kept), tuple(faults), whole, in_text)


def _stands_apart(spec: Spec, words: Sequence[Word], place: int) -> bool:
    """Whether a word is no part of a text without quotes, to judge by the word before it."""
    if words[place].quoted or not place:
        return True
    before = words[place - 1]
    return (
        before.name in spec.by_name
        or is_mention(before)
        or before.text[-1:] in ".!?"
        or SHORT_ID.fullmatch(before.text) is not None
    )


def _likeliest(spec: Spec, names: Sequence[str], given: Container[str]) -> tuple[str, ...]:
    """Of several moments the one that is given already: the word may be its hour. Else the one that is required."""
    if len(names) < 2:
        return tuple(names)
    there = [name for name in names if name in given and name in _OF_TIME]
    needed = [name for name in names if spec.by_name[name].required]
    return tuple(there or needed or names)


def _parameters_meant(spec: Spec, words: Sequence[Word], place: int) -> tuple[str, ...]:
    """The parameters that may be meant by a word with a colon. Empty where it is a word of a text."""
    word = words[place]
    if not word.name or word.name in spec.by_name:
        return ()
    near = spec.nearest(word.name, _NEAR) if len(word.name) >= _SHORTEST else ""
    has_text = any(map(takes_text, spec.positional))
    apart = not has_text or bool(word.value) or word.text.startswith("--") or _beside_quotes(words, place)
    if near:
        return (near,) if apart or not _is_prose(spec, words, place, near) else ()
    value = word.value or next((after.text for after in words[place + 1 : place + 2]), "")  # `to: @ben`
    same = tuple(_synonyms(spec, word._replace(value=value), words[:place]))
    if not apart:  # `text: Clean it when: friday`
        # After a text in quotes no word with a colon is one of its own.
        has_blanks = any(
            not each.name if each.quoted else each.name in spec.by_name and not each.value for each in words
        )
        same = tuple(name for name in same if has_blanks and not takes_text(spec.by_name[name]))
    return same or (_choices_meant(spec, word) if _beside_quotes(words, place) else ())


def _choices_meant(spec: Spec, word: Word) -> tuple[str, ...]:
    """The one choice that has this value: `says:accommodated`."""
    names = [
        param.name
        for param in spec.params
        if isinstance(param.kind, Choice) and param.kind.meant(word.value) is not None
    ]
    return tuple(names) if len(names) == 1 else ()


def _is_prose(spec: Spec, words: Sequence[Word], place: int, near: str) -> bool:
    """Whether a word with a blank after its colon is plain language. "Dues: collect them" is a heading,
    although there is a `due:`."""
    word = words[place]
    heading = word.text[:1].isupper() or all(each.name in spec.by_name for each in words[:place])
    return heading or word.name == f"{near}s"


def _beside_quotes(words: Sequence[Word], place: int) -> bool:
    """Whether a value in quotes ends before the word, or begins behind it: then it is no part of a text."""
    return any(0 <= each < len(words) and words[each].quoted for each in (place - 1, place + 1))


def _synonyms(spec: Spec, word: Word, before: Sequence[Word]) -> list[str]:
    """The parameters for which people use this name. `to:` can be for a person or a moment. But a mention is no moment,
    and what follows `from:` is no person."""
    if word.name in REPEATS:
        return []  # `every:monday`, where nothing repeats
    names = spec.also_called(word.name)
    if is_date(word.value):
        names = tuple(name for name in names if name not in PEOPLE) or spec.also_called("due")  # `for:friday`
    if word.value.startswith(("@", "<@")):
        return [name for name in names if name in PEOPLE]
    if not any(name in PEOPLE for name in names):
        return [*names]
    begun = any(each.name in ("from", *BEGINS) for each in before)
    return [name for name in names if not (begun and name in PEOPLE)]


def _with_hour(word: Word, added: Mapping[str, str]) -> Word:
    """`when:friday` with the hour that stood under another name."""
    if word.name not in added:
        return word
    return word._replace(value=f"{word.value} {added[word.name]}".strip(), quoted=True)
