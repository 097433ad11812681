"""What a refusal offers to go on with: what may be meant, **Edit**, or the thing itself with its buttons."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Final

from bot import likely
from bot.addresses import AccountRef
from bot.blocks import Block, Button, Buttons, Paragraph
from bot.boundary import Answer, Door, Reply, Request
from bot.commands import Wording
from bot.feature import Call
from bot.guesses import next_things, with_buttons
from bot.offers import EDIT, YES
from bot.parse import drafts
from bot.parse.argument_parser import place_words
from bot.parse.command_finder import FoundCommand
from bot.parse.command_names import is_record
from bot.parse.spec import Spec, spec_of
from bot.parse.tokenizer import LETTERED, split_words
from bot.parse.word_kinds import bare, joined, looks_like_name, moves, takes_people, takes_text, takes_time
from bot.ports import T
from bot.ready import PreparedCommand
from bot.refusals import NearlyKnown, NotUnderstood, Refusal, Why, WindowNeeded, use_a_button
from bot.text import Text

_LINE: Final = "typed line"
"""In a draft. No parameter has this name."""
_FEW: Final = 2
"""Words that are no sentence yet."""


def lines_meant(
    refusal: Refusal, request: Request, find: Callable[[str], FoundCommand]
) -> Mapping[str, Spec]:
    """The lines of "Do you mean …?" that can wait in a draft. A vote cannot: it may be secret."""
    found: dict[str, Spec] = {}
    for line in refusal.lines if isinstance(refusal, NearlyKnown) else ():
        with suppress(Refusal):
            spec = find(line).spec
            if isinstance(request.who, AccountRef) and not drafts.secrets_of(spec):
                found[line] = spec
    return found


def with_lines(call: Call[T], reply: Reply, lines: Mapping[str, Spec]) -> Reply:
    """Adds a button for each line. To press it is to type it, with all questions that this would bring."""
    meant = (
        likely.offer(call, spec.command.title or spec.command.about, spec, {_LINE: line})
        for line, spec in lines.items()
    )
    return replace(reply, blocks=(reply.blocks[0], Buttons(tuple(meant)), *reply.blocks[1:]))


def as_line(request: Request) -> Request:
    """The request of such a button as a typed one. Others stay as they are."""
    line = request.given.get(_LINE)
    return replace(request, door=Door.LINE, line=line, path="", given={}, draft="") if line else request


def can_lead_on(reply: Reply, ready: PreparedCommand[T]) -> bool:
    """Whether a person typed something that is worth keeping, or may have meant something else."""
    is_typed = isinstance(ready.request.who, AccountRef) and ready.request.door is not Door.PRESS
    if reply.faults:
        return is_typed and bool(ready.given or reply.faults[0].answers)
    return is_typed and bool(ready.loose_texts)  # `poll take us off the letter`, of somebody who may not ask.


def with_ways_on(call: Call[T], reply: Reply, ready: PreparedCommand[T]) -> Reply:
    """Adds a button for each value that may be meant, or **Edit**. Each has a draft of what was typed."""
    spec, buttons = ready.spec, []
    for fault in reply.faults[:1]:
        for label, value in fault.answers if len(reply.faults) == 1 else ():
            given = {**ready.given, fault.field: value} if fault.field else ready.given
            values = (("draft", drafts.keep(call, spec, given)), *drafts.secret_values(spec, given))
            buttons.append(Button(label, YES, values))
        if not buttons or fault.edits:
            buttons.append(likely.offer(call, Text("Edit"), spec, ready.given, EDIT))
    reply = with_typed(call, reply, ready.given["text"]) if ready.given.get("text") else reply
    own = (Buttons(tuple(buttons)),) if buttons else ()
    there = _what_is_there(call, reply, ready)
    if there and any(_was_guessed(ready, each.field) for each in reply.faults):
        typed = " ".join(likely.typed_words(call))
        said = () if likely.asks(typed) else (Paragraph(use_a_button(typed)),)
        return replace(reply, blocks=(*said, *there[1:]), faults=())
    return replace(reply, blocks=(*reply.blocks, *own, *there))


def _was_guessed(ready: PreparedCommand[T], field: str) -> bool:
    """Whether a word was only guessed to name the thing, or people to be a list. Then its fault may be untrue."""
    spec, typed = ready.spec, ready.given.get(field, "")
    is_clear = any(word.quoted or word.name or LETTERED.fullmatch(word.text) for word in ready.words)
    if is_clear or not spec.is_about_thing:
        return False
    return typed.isalpha() if field == spec.positional[0].name else field == "who" and ", " in typed


def _what_is_there(call: Call[T], reply: Reply, ready: PreparedCommand[T]) -> Sequence[Block]:
    """Where words fit nothing and we have no idea, the thing that they may be about: `rota show the list`."""
    spec, words = ready.spec, ready.words
    kind = spec.command.makes or spec.path.partition(" ")[0]
    name = ready.request.line.lstrip("/ ").lower().partition(" ")[0]
    is_begun = (
        spec.command.makes
        or kind == name
        or any(
            each.command.short == name and each.command.makes == kind
            for each in call.registry.commands.values()
        )
    )
    if not (is_begun and words and kind in call.registry.records and call.seat_or_none):
        return ()
    if spec.command.makes and any(word.quoted and not word.name for word in words):
        return ()
    has_answers = [bool(each.answers) for each in reply.faults] == [True]
    if has_answers or any(each.edits and isinstance(reply.blocks[-1], Buttons) for each in reply.faults):
        return ()
    if not reply.faults and isinstance(reply.blocks[-1], Buttons):
        return ()
    unfit = "".join(ready.given.get(each.field, "") for each in reply.faults)
    things = next_things(call, kind)
    things = [each for each in things if each.value in ready.given.values()] or things
    return (
        () if re.search(r"\d", unfit) and not likely.wishes(call, kind) else with_buttons(call, kind, things)
    )


def misread(refusal: Refusal, ready: PreparedCommand[T]) -> NotUnderstood | None:
    """`rota pause` names no rotation "pause": the words were only guessed to be a name. None: the refusal is right."""
    spec, words, line, given = ready.spec, ready.words, ready.request.line.lower(), ready.given.get
    noun = spec.path.partition(" ")[0]
    is_loose = (
        (ready.is_loose or ready.guessed) and refusal.why is Why.NOT_ALLOWED and not refusal.buttons
    )  # `cancel me`
    is_guess = spec.is_about_thing and f"{noun} " in line and (spec.path not in line or is_loose)
    has_id = bool(words) and LETTERED.fullmatch(words[0].text) is not None
    talk = words[has_id:]
    if not is_guess or not talk or bare(talk, mentions=False) != talk:
        return None
    typed = ready.request.line[line.index(noun) + len(noun) :].strip()
    is_left_over = any(not each.field and each.edits for each in refusal.faults)
    if has_id:
        is_own = is_record(spec.positional[0], noun) and is_left_over
        return NotUnderstood(refusal, joined(talk), noun, words[0].text) if is_own else None
    people = [
        each.name for each in spec.params_that(takes_people) if not looks_like_name(given(each.name, "A"))
    ]
    unplaced = ("", *(each.name for each in spec.positional if not takes_time(each) and not takes_text(each)))
    is_misplaced = any(
        each.field in people or (each.field in unplaced and not each.answers) for each in refusal.faults
    )
    leads_nowhere = ready.guessed and (ready.missing or refusal.why is Why.NOT_FOUND)
    leads_nowhere = leads_nowhere and not (refusal.faults or refusal.buttons)
    return (
        NotUnderstood(refusal, typed, noun)
        if is_misplaced or is_left_over or leads_nowhere or is_loose
        else None
    )


def new_instead(call: Call[T], ready: PreparedCommand[T]) -> WindowNeeded | None:
    """A line seems to be about a thing, and there is none. Then its words may be for a new one, whose window opens:
    `meet friday 10:00, not 11:00`, `objection answer times are not defined`, `poll Sign language? Yes, No`."""
    name, _, rest = ready.request.line.strip().removeprefix("/").partition(" ")
    is_sentence = len(ready.words) > _FEW and bare(ready.words) == ready.words
    for spec in (spec_of(each.command) for each in call.registry.commands.values() if each.command.short):
        is_new = ready.spec.params_that(moves) or (is_sentence and rest[:1].isupper() and "?" in rest)
        if is_new and spec.command.short == name.lower() and not spec.is_about_thing:
            return WindowNeeded(spec.path, place_words(spec, split_words(rest)).given)
        is_other = spec is not ready.spec and spec.path.startswith(f"{name.lower()} ")
        if is_sentence and is_other and any(each.name == "text" for each in spec.positional[1:]):
            return WindowNeeded(spec.path, {"text": rest})
    return None


def as_new(opens: WindowNeeded, ready: PreparedCommand[T], spec: Spec) -> FoundCommand | None:
    """`poll close the letter` may be a new poll, whose window `opens`. It is asked about like other such lines."""
    name, _, rest = ready.request.line.strip().removeprefix("/").partition(" ")
    is_proposal = spec.positional and spec.positional[0].kind.wording is Wording.PROPOSAL
    is_new = is_proposal and spec.command.short == name.lower() and not ready.spec.command.makes
    return FoundCommand(spec, split_words(rest), unsure=True) if is_new and "?" not in rest else None


def with_typed(call: Call[T], reply: Reply, typed: str) -> Reply:
    """Each button that asks for a text opens its window with what was `typed`: **Add note**, **Answer**."""

    def filled(button: Button) -> Button:
        handler, given = call.registry.commands.get(button.path), dict(button.values)
        spec = spec_of(handler.command) if handler else None
        name = (
            next((each.name for each in spec.positional if each.name in ("text", "role")), "") if spec else ""
        )
        if spec is None or not name or name in given or (name == "role" and not spec.command.makes):
            return button
        pressed = replace(call, request=replace(call.request, door=Door.PRESS, draft=""))
        draft = drafts.keep(pressed, spec, {**given, name: typed})
        return replace(button, path=EDIT, values=(("draft", draft),))

    blocks = (
        replace(each, buttons=tuple(map(filled, each.buttons))) if isinstance(each, Buttons) else each
        for each in reply.blocks
    )
    return replace(reply, blocks=tuple(blocks))


def with_thing(unknown: NotUnderstood, shown: Answer) -> Reply | None:
    """No list of phrases has all that people say. But a thing has a button for all that can be done with it. None: it
    cannot be `shown`."""
    if not isinstance(shown, Reply) or shown.why not in (None, Why.INCOMPLETE):
        return None
    text, why = use_a_button(unknown.typed), Why.UNKNOWN_COMMAND
    if unknown.why is Why.NOT_ALLOWED:
        text, why = Text("{why}", why=unknown.text), unknown.why
    return Reply((Paragraph(text), *shown.blocks), why, reader=shown.reader)


def with_wishes(call: Call[T], reply: Reply, unknown: NotUnderstood) -> Reply:
    """Between the first sentence and the thing, what the line may wish for."""
    said, *thing = with_typed(call, reply, unknown.typed).blocks
    is_there = unknown.noun in call.registry.records and call.seat_or_none
    things = next_things(call, unknown.noun) if is_there else ()
    blocks = [
        each for each in likely.blocks(call, unknown.noun, things, thing) if each != Paragraph(unknown.text)
    ]
    return replace(reply, blocks=(*blocks,) if likely.asks(unknown.typed) else (said, *blocks))
