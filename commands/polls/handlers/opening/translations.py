"""`/poll translate`: one question in several languages. The first text counts. People translate, and no machine: a
wrong word in a question is a wrong vote."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.blocks import Block
from bot.errors import CommandError, ErrorCode, FieldError, invalid_argument, require_change
from bot.framework.context import CommandContext
from bot.i18n import Text, verbatim
from bot.i18n.catalog import get_native_name
from bot.models.interactions import Form, Reply
from commands.polls.commands import Translate
from commands.polls.handlers.details import get_rules
from commands.polls.handlers.opening import vote_invalidation
from commands.polls.handlers.opening.editing import NOTHING, leave_time
from commands.polls.handlers.opening.validation import wrong_options
from commands.polls.handlers.voting.quorum import apply_quorum
from commands.polls.models import Edit
from commands.polls.permissions import may_amend, require_can_edit
from commands.polls.rules.methods import VotingMethod
from commands.polls.rules.options import fold
from commands.polls.views import confirmations
from commands.polls.views import translations as views
from commands.polls.views.labels import make_poll_button
from storage.polls import polls, text_versions
from storage.polls import translations as stored
from storage.polls.polls import Poll
from storage.polls.states import ChangeKind, PollStatus, Visibility
from storage.session import UnitOfWork

MOST = 12
"""Languages besides the first."""


def window(ctx: CommandContext[UnitOfWork], known: Mapping[str, Any], form: Form) -> Form:
    """Shows the first text beside what is asked, and has only what the poll has."""
    poll: Poll | None = known.get("poll")
    if poll is None:
        return form
    has = {"options": bool(_answers(poll)), "text": bool(poll.text)}
    question = verbatim(str(poll.question))
    fields = tuple(
        replace(field, hint=question) if field.name == "question" else field
        for field in form.fields
        if has.get(field.name, True)
    )
    first = {"options": "\n".join(_answers(poll)), "text": str(poll.text)}
    return replace(form, fields=fields).filled(first)


def translate(ctx: CommandContext[UnitOfWork], command: Translate) -> Reply:
    poll, language = command.poll, command.language
    require_can_edit(ctx, poll)
    if language == ctx.group.language:  # It takes the place of the question on the card.
        may_amend(ctx, poll)
    # Names or wordings could change places, and names would stay in the record.
    if poll.people or (poll.purpose and poll.options):
        may_amend(ctx, poll)
    before = poll.translated
    others = {code: each for code, each in before.items() if code != language}
    if command.question == NOTHING:
        if language not in before:
            raise CommandError(
                Text("There is no translation into this language: {name}.", name=get_native_name(language))
            )
        told = _save(ctx, poll, language, others, {})
        return Reply((*views.taken_away(before[language], language), *told))
    if len(others) >= MOST:
        raise CommandError(Text("A question can have {most} translations at most.", most=MOST))
    text = command.text if command.text != poll.text else ""  # The window shows the first one to translate.
    said = stored.Said(question=command.question, options=_options(poll, others, command), text=text)
    require_change(before.get(language), {**said, "options": [*said["options"]]})
    facts = {name: value for name, value in said.items() if value}
    told = _save(ctx, poll, language, {**others, language: said}, facts)
    return Reply((*views.saved(poll, said, language, is_new=language not in before), *told))


def _save(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    language: str,
    translations: stored.Translations,
    facts: Mapping[str, Any],
) -> tuple[Block, ...]:
    """Who has read the translation that this replaces is asked again. Returns what the translator is told of that.
    Raises CommandError."""
    edited = poll.model_copy(update={"translations": stored.write(translations)})
    before, changed = poll.translated.get(language), None
    if before != edited.translated.get(language):
        if language == ctx.group.language:  # It stands on the card.
            changed = text_versions.EVERYBODY
        elif before is not None:
            changed = language
    effect = vote_invalidation.effect_of(ctx, edited, changed)
    if effect.asked_again:
        # A new translation takes nobody's vote. Of secret votes nobody knows the language.
        if before is None or poll.visibility == Visibility.SECRET:
            edit = make_poll_button(poll, Text("Edit question"), "poll amend")
            text = Text("People have answered what they read. To change it, edit the question.")
            raise CommandError(text, buttons=(edit,))
        leave_time(ctx.tx, ctx.now, poll)
    if changed == text_versions.EVERYBODY and poll.state == PollStatus.OPEN:
        # The question has changed for every voter.
        leave_time(ctx.tx, ctx.now, poll)
        rules = apply_quorum(ctx.tx, poll, poll.opens_at, poll.closes_at, ctx.now)
        row = polls.get_row(ctx.tx, poll.id)
        row.rules, row.edited_at = json.dumps(rules.to_json()), ctx.now
        if rules != get_rules(poll):
            facts = {**facts, "rules": rules.to_json()}
    polls.get_row(ctx.tx, poll.id).translations = edited.translations
    kind, translated = ChangeKind.TRANSLATED, Edit(language=language, part=poll.part)
    vote_invalidation.save(ctx, poll, effect, kind, translated, {"language": language, **facts})
    return confirmations.after_edit(poll, effect.asked_again, len(effect.affected) - effect.asked_again)


def _answers(poll: Poll) -> tuple[str, ...]:
    """Those that can be translated: dates follow the reader anyway, and a part has its title."""
    return () if poll.method == VotingMethod.AVAILABILITY or poll.part_of is not None else poll.options


def _options(poll: Poll, others: stored.Translations, command: Translate) -> tuple[str, ...]:
    """The answers in the order of the first ones. What somebody types in any language has to mean one of them only.
    Raises CommandError."""
    first, typed = _answers(poll), command.options
    if poll.part_of is not None:
        return (command.question,) * len(poll.options)
    if len(typed) != len(first):
        text = Text("Leave the answers out. Everybody has them in their own language.")
        if first:
            names = views.listed(first)
            text = Text("Translate all answers, in the same order: {answers}.", answers=names)
        raise invalid_argument("options", text)
    faults = [*wrong_options(VotingMethod(poll.method), typed)] if first else []
    known = [
        {*map(fold, (str(answer), *(each["options"][at] for each in others.values())))}
        for at, answer in enumerate(first)
    ]
    for place, answer in enumerate(typed):
        if fold(answer) in set[str]().union(*known[:place], *known[place + 1 :]):
            text = Text("“{answer}” is the name of another answer, too. Keep their order.", answer=answer)
            faults.append(FieldError("options", text))
    if faults:
        raise CommandError(faults[0].text, ErrorCode.MALFORMED, tuple(faults))
    return typed
