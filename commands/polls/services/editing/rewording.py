"""Editing a poll's texts, and the rules that can change before the first vote."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from fractions import Fraction
from typing import Any

from bot.blocks import Block
from bot.errors import CommandError, FieldError, invalid_argument_error, require_change, require_valid_fields
from bot.framework import hooks
from bot.i18n import Code, LazyText, Text, verbatim_text
from bot.models.arguments import join_list
from bot.models.audit_chain import AuditValue
from bot.models.interactions import Reply
from bot.models.polls.edits import PollEdit
from bot.models.polls.poll_rules import PollRules, sum_roll_sizes
from bot.models.polls.thresholds import Threshold
from bot.parse.urls import format_invalid_url, is_http_url
from commands.context import Context
from commands.polls.commands import EditPoll
from commands.polls.rules.item_lists import ItemText, make_item_text
from commands.polls.rules.quorum import count_quorum
from commands.polls.rules.spelling import find_option_corrections, find_spelling_corrections
from commands.polls.selectors.forecasts import render_edit_forecast
from commands.polls.selectors.quorum import apply_decision_quorum
from commands.polls.services import vote_invalidation
from commands.polls.services.editing.deadlines import require_time_to_read_edit
from commands.polls.services.editing.option_changes import can_keep_votes, change_options, check_options
from commands.polls.services.opening.method_options import check_choice_limit
from commands.polls.services.opening.recurring import render_next_round_notice
from commands.polls.services.opening.validation import convert_options_to_stored_form, convert_quorum_to_share
from commands.polls.views import confirmations
from commands.polls.views.decision_rule import describe_quorum
from commands.polls.views.labels import format_choice_limit, join_sentences
from storage.db.base import format_short_id
from storage.polls import poll_changes, polls
from storage.polls.polls import Poll
from storage.polls.states import PollChangeKind, PollStatus
from storage.polls.text_versions import ExtraPollTexts
from storage.session import UnitOfWork

MAX_CORRECTED_WORDS = 5
"""The limit for one spelling correction, because voters are told every word."""
CLEAR_FIELD_INPUT = "-"
"""What a user types to remove a text or a link."""


def apply_edit(ctx: Context, command: EditPoll, extra_facts: Mapping[str, AuditValue]) -> Reply:
    """Edit a poll."""
    poll = command.poll
    tx = ctx.tx
    before = _get_texts(poll)
    rules = _apply_choice_limit(tx, command)
    question = command.question or poll.question
    is_proposal = poll.is_scored and not poll.item_count
    texts: dict[str, Any] = {
        "question": question,
        **{name: _resolve_edited_text(raw, before[name]) for name, raw in ExtraPollTexts.extract(command).items()},
        # In a scored poll without items, the only option is the proposal itself.
        "options": (question,) if is_proposal else _validate_new_options(ctx, poll, rules, command.options),
    }
    if texts["link"] and not is_http_url(texts["link"]):
        raise invalid_argument_error("link", format_invalid_url())
    old_values = {name: value for name, value in before.items() if value != texts[name]}
    if not old_values and command.quorum is None and rules == poll.rules:
        raise CommandError(Text("No changes were made. Enter a new question to edit the poll."))
    has_votes = vote_invalidation.has_votes_or_signatures(tx, poll)
    if has_votes and command.quorum is not None:
        raise invalid_argument_error(
            "quorum", Text("The quorum cannot be changed because votes have already been cast.")
        )
    if command.quorum is not None:
        rules = replace(rules, quorum_share=_raise_quorum(poll, command.quorum).quorum_share)
    changes_only_options = old_values.keys() == {"options"} and rules == poll.rules
    keeps_other_votes = changes_only_options and can_keep_votes(ctx, poll, texts["options"])
    if command.options not in ((), poll.options) and ctx.is_typed_command and not command.spelling:
        text = Text("Change the options? Anyone who has already voted will be asked to vote again.")
        if keeps_other_votes:
            text = Text(
                "Change the options? Existing votes still count, unless they are for an option that you remove."
            )
        raise invalid_argument_error("options", text, (Text("Change options"), join_list(command.options)))
    if keeps_other_votes:
        return change_options(ctx, poll, texts["options"], command.reason)
    if not old_values:
        require_change(poll.rules, rules, _describe_quorum(poll, rules))
    keeps_votes = command.spelling and bool(old_values) and has_votes
    words = _list_corrected_words(tx, poll, texts) if keeps_votes else ()
    if poll.state == PollStatus.OPEN:
        require_time_to_read_edit(tx, ctx.now, poll)
    edited = poll.model_copy(update={**texts, "rules": rules})
    is_new_question = not keeps_votes and poll.state == PollStatus.OPEN
    if is_new_question:  # The reduced quorum applies only to a text that people had time to read.
        rules = apply_decision_quorum(tx, edited, poll.opens_at, poll.closes_at, ctx.now)
    effect = vote_invalidation.compute_edit_effect(ctx, edited, keeps_votes=keeps_votes or not old_values)
    facts: dict[str, AuditValue] = {**texts, "options": [*texts["options"]], **extra_facts}
    if rules != poll.rules:
        facts["rules"] = rules.to_json()
    row = polls.get_poll_row(tx, poll.id)
    row.sqlmodel_update(texts)
    row.rules = rules
    if keeps_votes:
        row.corrected_at = ctx.now
    elif is_new_question:
        row.edited_at = ctx.now
    if keeps_votes and poll.parent_id is not None:
        polls.get_poll_row(tx, poll.parent_id).corrected_at = ctx.now
    still_counted = len(effect.is_vote_counted_by_person_id) - effect.invalidated_vote_count
    edit = PollEdit(
        previous_values=old_values,
        corrected_words=tuple(words),
        item_number=poll.item_number,
        restores_earlier_text=still_counted > 0 and not keeps_votes,
    )
    kind = PollChangeKind.CORRECTED if keeps_votes else PollChangeKind.AMENDED
    vote_invalidation.record_edit(ctx, poll, effect, kind, edit, facts, command.reason)
    summary: LazyText = verbatim_text(texts["question"])
    if command.quorum is not None:
        summary = _describe_quorum(poll, rules)
    if command.max_:
        summary = join_sentences(summary, *format_choice_limit(edited))
    notices = confirmations.render_edit_effect(
        poll, effect.invalidated_vote_count, still_counted, were_kept=keeps_votes
    )
    if notices:
        notices += render_edit_forecast(ctx, poll, voids_votes=effect.invalidated_vote_count > 0)
    withdrawn: list[Block] = []
    if _find_corrections(before, texts) is None:
        for withdraw_statements in ctx.registry.get_hooks(hooks.proposal_reworded_hook):
            withdrawn += withdraw_statements(ctx, poll)
    return Reply(
        (
            confirmations.render_poll_edited(summary),
            *notices,
            *withdrawn,
            *render_next_round_notice(tx, poll, was_edited=True),
        )
    )


def reword_item(ctx: Context, item: Poll, wording: str, reason: str, facts: Mapping[str, AuditValue]) -> Reply:
    """Replace the wording of an item, as an edit that the calling feature has already authorised.

    Args:
        ctx: The editor's context.
        item: The item.
        wording: Replaces the text below the heading, or the whole item if it has no heading.
        reason: The reason for the audit log.
        facts: Additional facts for the audit entry.

    Returns:
        The confirmation for the editor.

    Raises:
        CommandError: Nothing changes, or the deadline is too close for an edit.
    """
    is_truncated = item.question.endswith("…") and item.text.startswith(item.question[:-1])
    has_heading = bool(item.text) and not is_truncated
    item_text = (
        ItemText(item.item_number, item.question, wording) if has_heading else make_item_text(item.item_number, wording)
    )
    return apply_edit(
        ctx,
        EditPoll(poll=item, question=item_text.title, text=item_text.text or CLEAR_FIELD_INPUT, reason=reason),
        facts,
    )


def _apply_choice_limit(tx: UnitOfWork, command: EditPoll) -> PollRules:
    """Return a poll's rules with the requested limit on choices, which can change only before the first vote."""
    poll = command.poll
    rules = poll.rules
    if command.max_ is None or command.max_ == rules.max_choices:
        return rules
    require_valid_fields(check_choice_limit(rules.method, command.max_, command.options or poll.options, field="max"))
    if vote_invalidation.has_votes_or_signatures(tx, poll):
        raise invalid_argument_error("max", Text("The limit cannot be changed because votes have already been cast."))
    return replace(rules, max_choices=command.max_)


def _describe_quorum(poll: Poll, rules: PollRules) -> LazyText:
    roll = poll.roll_sizes
    quorum = count_quorum(rules, sum_roll_sizes(roll), rules.decision_quorum)
    return join_sentences(*describe_quorum(rules, roll, quorum, {}))


def _get_texts(poll: Poll) -> dict[str, Any]:
    return {"question": poll.question, **ExtraPollTexts.extract(poll), "options": poll.options}


def _raise_quorum(poll: Poll, quorum: Fraction | int | Threshold) -> PollRules:
    """Return a poll's rules with the given quorum, unless the current one is higher."""
    if poll.parent_id is not None:
        parent_code = Code(format_short_id("P", poll.number))
        raise invalid_argument_error(
            "quorum",
            Text(
                "The quorum is the same for all items in a poll. Edit the whole poll, {poll}, instead.",
                poll=parent_code,
            ),
        )
    errors: list[FieldError] = []
    share = convert_quorum_to_share(quorum, sum_roll_sizes(poll.roll_sizes).available_count, errors)
    require_valid_fields(errors)
    old = poll.rules
    return replace(old, quorum_share=max(share or old.quorum_share, old.quorum_share))


def _list_corrected_words(tx: UnitOfWork, poll: Poll, texts: Mapping[str, Any]) -> list[tuple[str, str]]:
    """List the old and new form of each corrected word.

    Raises:
        CommandError: More than the spelling changes, in this edit or together with earlier corrections.
    """
    earlier = _get_texts(poll)
    corrections_by_version = [_find_corrections(earlier, texts)]
    for change in reversed(poll_changes.list_changes(tx, poll.id)):
        edit = change.edit
        if edit is None:
            continue
        if edit.item_number == poll.item_number and change.kind == PollChangeKind.AMENDED:
            break
        if edit.item_number == poll.item_number and change.kind == PollChangeKind.CORRECTED:
            earlier |= edit.previous_values
            corrections_by_version.append(_find_corrections(earlier, texts))
    if (
        corrections_by_version[0] is None
        or None in corrections_by_version
        or len(corrections_by_version[0]) > MAX_CORRECTED_WORDS
    ):
        text = Text("This is more than a spelling correction. Save the change and ask everyone to vote again?")
        raise invalid_argument_error("spelling", text, (Text("Save and restart vote"), "no"))
    return corrections_by_version[0]


def _find_corrections(before: Mapping[str, Any], after: Mapping[str, Any]) -> list[tuple[str, str]] | None:
    question, text = (find_spelling_corrections(before[name], after[name]) for name in ("question", "text"))
    options = find_option_corrections(before["options"], after["options"])
    if question is None or text is None or options is None or before["link"] != after["link"]:
        return None
    return [*dict.fromkeys((*question, *options, *text))]


def _validate_new_options(ctx: Context, poll: Poll, rules: PollRules, requested: tuple[str, ...]) -> tuple[str, ...]:
    """Return the options that the poll has after the edit, or raise `CommandError` if they are invalid."""
    if not requested:
        return poll.options
    if not poll.options:
        raise invalid_argument_error(
            "options",
            Text("This poll has fixed options. To use different ones, cancel it and create a new poll."),
        )
    errors: list[FieldError] = []
    method = poll.method
    options = convert_options_to_stored_form(ctx, method, requested, ctx.now, errors)
    errors += check_options(rules, options, field="options")
    require_valid_fields(errors)
    return options


def _resolve_edited_text(raw: str, before: str) -> str:
    return "" if raw == CLEAR_FIELD_INPUT else raw or before
