"""Handlers that show and set the participation policy."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.blocks import Block, ButtonRow, FieldList, Heading, Paragraph
from bot.contracts.arguments import join_list, split_list
from bot.contracts.interactions import FieldType, Form, Reply, RequestSource, Suggestion
from bot.domain.disclosures import DisclosureQuestion
from bot.errors import FormRequired, require_change
from bot.framework.calls import button_for
from bot.framework.router import CommandRouter
from bot.framework.signature import get_signature
from bot.framework.undo import make_undo_buttons, undo_conflict_error
from bot.frozen import frozen
from bot.i18n import Bold, Text, join_and, verbatim_text
from commands.common.context import Context
from commands.optional.policies.commands import (
    CLEAR_KEYWORDS,
    NAMED_QUESTION_LABELS,
    SetParticipationPolicy,
    ShowParticipationPolicy,
)
from storage import audit, disclosures
from storage.account import delivery_log
from storage.audit_kinds import PolicyAudit
from storage.charters import policies
from storage.charters.policies import ParticipationPolicy
from storage.digests import pinned_card
from storage.groups import groups
from storage.optional.meetings import meetings

router = CommandRouter()


_PARAMETERS: Final = SetParticipationPolicy.form.fields
"""The command's parameter names, in the order of the policy's fields."""
_MAX_MEETINGS_REFRESHED: Final = 20
"""Number of upcoming meetings whose cards are updated with new terms."""


@router.command()
def show_participation_policy(ctx: Context, command: ShowParticipationPolicy) -> Reply:
    """Show the group's terms and standing questions."""
    policy = policies.get_policy(ctx.tx, ctx.group.id)
    edit = (ButtonRow((button_for(Text("Edit"), SetParticipationPolicy, ctx.group.id),)),) if ctx.is_coordinator else ()
    return Reply((Heading(Text("Participation policy")), _render_policy(policy), *edit))


def _render_policy(policy: ParticipationPolicy) -> Block:
    params = (get_signature(SetParticipationPolicy).params_by_name[name].type for name in _PARAMETERS)
    named = [NAMED_QUESTION_LABELS[question] for question in policy.named_questions]
    values = (
        *(text and verbatim_text(text) for text in policy[:-1]),
        Text("{names}", names=join_and(*named)) if named else None,
    )
    rows = tuple(
        (param.label or param.description, value) for param, value in zip(params, values, strict=True) if value
    )
    return (
        FieldList(rows)
        if rows
        else Paragraph(Text("This group has not set a participation policy or any standard questions."))
    )


def _format_arguments(policy: ParticipationPolicy) -> dict[str, str]:
    """Return the arguments of the command that would set a policy."""
    return dict(zip(_PARAMETERS, (*policy[:-1], join_list(policy.named_questions)), strict=True))


def customize_policy_form(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """Prefill the form with the current policy, and offer the named questions as checkboxes."""
    choices = tuple(Suggestion(question.value, label) for question, label in NAMED_QUESTION_LABELS.items())
    form = form.with_initial_values(_format_arguments(policies.get_policy(ctx.tx, ctx.group.id)))
    return form.map_fields(
        lambda field: (
            replace(
                field,
                field_type=FieldType.CHECKBOXES,
                choices=choices,
                hint=None,
                value=arguments.get("ask", field.value),
            )
            if field.name == "ask"
            else field
        )
    )


@frozen
class PolicyChange:
    """The policy before and after a change, for Undo."""

    before: ParticipationPolicy
    after: ParticipationPolicy


def undo_set_policy(ctx: Context, saved: PolicyChange) -> Reply:
    """Restore the previous policy, unless it has been changed again since."""
    current = policies.get_policy(ctx.tx, ctx.group.id)
    if current != saved.after:
        raise undo_conflict_error()
    return _save_policy(ctx, current, saved.before)


@router.command(customize_form=customize_policy_form, undo=undo_set_policy)
def set_participation_policy(ctx: Context, command: SetParticipationPolicy) -> Reply:
    """Set, keep or remove the terms and each standing question, and offer to undo the change.

    New terms refresh the pinned card and the cards of upcoming meetings. A new question for members asks
    all of them for a statement of interest.

    Raises:
        FormRequired: No text was given.
    """
    before = policies.get_policy(ctx.tx, ctx.group.id)
    emptied = ctx.request.arguments.keys() & _PARAMETERS if ctx.request.source is RequestSource.FORM else set()
    if command == SetParticipationPolicy() and not emptied:
        raise FormRequired(SetParticipationPolicy.path)

    def resolve_text(name: str, old: str) -> str:
        raw: str = getattr(command, name)
        return "" if raw in CLEAR_KEYWORDS or (not raw and name in emptied) else raw or old

    terms, proposal_question, member_question, ask = map(resolve_text, _PARAMETERS, _format_arguments(before).values())
    named_questions = tuple(map(DisclosureQuestion, split_list(ask)))
    policy = ParticipationPolicy(terms, proposal_question, member_question, named_questions)
    require_change(before, policy)
    reply = _save_policy(ctx, before, policy)
    return Reply(
        (
            *reply.blocks,
            ButtonRow(make_undo_buttons(ctx, SetParticipationPolicy, PolicyChange(before=before, after=policy))),
        )
    )


def _save_policy(ctx: Context, before: ParticipationPolicy, policy: ParticipationPolicy) -> Reply:
    tx = ctx.tx
    group = ctx.group
    row = groups.get_group_row(tx, group.id)
    row.terms, row.proposal_question, row.member_question, row.named_questions = policy
    old = _format_arguments(before)
    changed = {name: new for name, new in _format_arguments(policy).items() if new != old[name]}
    audit.append_entry(
        tx, group.id, PolicyAudit.CHANGED, ctx.now, actor=ctx.membership.participant_number, facts=changed
    )
    if "terms" in changed:
        pinned_card.refresh_pinned_card(tx, group.id)
        for meeting in meetings.list_upcoming(tx, group.id, _MAX_MEETINGS_REFRESHED):
            meetings.refresh_card(tx, meeting)
    _ask_members(ctx, before, policy)
    return Reply((Paragraph(Text("{saved}", saved=Bold(Text("Saved:")))), _render_policy(policy)))


def _ask_members(ctx: Context, before: ParticipationPolicy, policy: ParticipationPolicy) -> None:
    """Put the questions that are new to the inbox of every member."""
    added = {question for question in DisclosureQuestion if policy.asks(question) and not before.asks(question)}
    if policy.member_question not in ("", before.member_question):
        added.add(DisclosureQuestion.INTEREST)
    if added.isdisjoint((DisclosureQuestion.INTEREST, DisclosureQuestion.CAPACITY)):
        return
    person_ids = policies.list_member_person_ids(ctx.tx, ctx.group.id)
    if DisclosureQuestion.INTEREST in added:
        disclosures.request_statements_from_all_members(ctx.tx, ctx.group.id, ctx.now)
    delivery_log.schedule_bulk_notification_planning(ctx.tx, person_ids, ctx.now)


def find_module_obligation(ctx: Context) -> Text | None:
    """Say that the policy has questions, if it has. Only `policy set` can remove them."""
    policy = policies.get_policy(ctx.tx, ctx.group.id)
    if any(map(policy.asks, DisclosureQuestion)):
        return Text("The participation policy has questions, which must be removed first.")
    return None
