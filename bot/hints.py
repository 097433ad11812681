"""What a refusal offers to go on with: what may be meant, **Edit**, or the thing itself with its buttons."""

from __future__ import annotations

from dataclasses import replace

from bot.addresses import AccountRef
from bot.blocks import Button, Buttons, Paragraph
from bot.boundary import Answer, Door, Reply
from bot.feature import Call
from bot.offers import EDIT, YES
from bot.parse import drafts
from bot.parse.argument_parser import place_words
from bot.parse.command_names import is_record
from bot.parse.spec import spec_of
from bot.parse.tokenizer import LETTERED, split_words
from bot.parse.word_kinds import bare, joined, moves, takes_people, takes_text, takes_time
from bot.ports import T
from bot.ready import PreparedCommand
from bot.refusals import NotUnderstood, Refusal, Why, WindowNeeded, use_a_button
from bot.text import Text


def can_be_edited(reply: Reply, ready: PreparedCommand[T]) -> bool:
    """Whether a person typed something that is worth keeping, or can choose what they meant."""
    is_typed = isinstance(ready.request.who, AccountRef) and ready.request.door is not Door.PRESS
    return is_typed and bool(reply.faults) and bool(ready.given or reply.faults[0].answers)


def with_edit_buttons(call: Call[T], reply: Reply, ready: PreparedCommand[T]) -> Reply:
    """Adds a button for each value that may be meant, or **Edit**. Each has a draft of what was typed."""
    fault, spec, buttons = reply.faults[0], ready.spec, []
    for label, value in fault.answers if len(reply.faults) == 1 else ():
        given = {**ready.given, fault.field: value} if fault.field else ready.given
        values = (("draft", drafts.keep(call, spec, given)), *drafts.secret_values(spec, given))
        buttons.append(Button(label, YES, values))
    if not buttons or fault.edits:
        buttons.append(Button(Text("Edit"), EDIT, (("draft", drafts.keep(call, spec, ready.given)),)))
    return replace(reply, blocks=(*reply.blocks, Buttons(tuple(buttons))))


def misread(refusal: Refusal, ready: PreparedCommand[T]) -> NotUnderstood | None:
    """`rota pause` names no rotation "pause": the words were only guessed to be a name. None: the refusal is right."""
    spec, words, line = ready.spec, ready.words, ready.request.line.lower()
    noun = spec.path.partition(" ")[0]
    is_guess = spec.is_about_thing and f"{noun} " in line and spec.path not in line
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
        each.name for each in spec.params_that(takes_people) if ready.given.get(each.name, "")[:1].islower()
    ]
    unplaced = ("", *(each.name for each in spec.positional if not takes_time(each) and not takes_text(each)))
    is_misplaced = any(
        each.field in people or (each.field in unplaced and not each.answers) for each in refusal.faults
    )
    leads_nowhere = ready.guessed and ready.missing and not (refusal.faults or refusal.buttons)
    return NotUnderstood(refusal, typed, noun) if is_misplaced or is_left_over or leads_nowhere else None


def new_instead(call: Call[T], ready: PreparedCommand[T]) -> WindowNeeded | None:
    """`meet friday 10:00, not 11:00` moves a meeting. Where there is none, the window of the command that was typed."""
    name, _, rest = ready.request.line.strip().removeprefix("/").partition(" ")
    for handler in call.registry.commands.values() if ready.spec.params_that(moves) else ():
        if handler.command.short == name.lower() and not (spec := spec_of(handler.command)).is_about_thing:
            return WindowNeeded(spec.path, place_words(spec, split_words(rest)).given)
    return None


def with_thing(unknown: NotUnderstood, shown: Answer) -> Reply | None:
    """No list of phrases has all that people say. But a thing has a button for all that can be done with it. None: it
    cannot be `shown`."""
    if not isinstance(shown, Reply) or shown.why not in (None, Why.INCOMPLETE):
        return None
    text = use_a_button(unknown.typed)
    return Reply((Paragraph(text), *shown.blocks), Why.UNKNOWN_COMMAND, reader=shown.reader)
