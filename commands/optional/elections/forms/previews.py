"""What an election would do. The preview only reads, through the same plan that opens the election."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from bot.blocks import ButtonRow, ButtonStyle, Footnote, Heading
from bot.contracts.form_previews import FormPreview, NoticeKind, PlannedNotice, format_notice_time
from bot.contracts.interactions import Reply
from bot.domain.charters import ELECTION_POLL_KIND
from bot.domain.members import Role
from bot.domain.polls.poll_rules import TallyMethod
from bot.errors import CommandError, ErrorCode
from bot.framework import drafts
from bot.framework.buttons import make_cancel_button, make_continue_button, make_edit_draft_button
from bot.framework.payloads import ENTITY_KEY_PREFIX
from bot.framework.signature import GROUP_PARAM, get_signature
from bot.i18n import LazyText, Plural, ShortDateTime, Text, verbatim_text
from bot.rendering.phrases import join_sentences
from bot.rendering.role_labels import format_role
from commands.common.context import Context
from commands.optional.elections import selectors, views
from commands.optional.elections.commands import OpenElection
from commands.optional.elections.services import new_election
from commands.optional.elections.services.new_election import ElectionPlan
from commands.polls.forms.previews import make_preview_details
from commands.polls.selectors.quorum import compute_office_vote_roll_sizes
from commands.polls.views.elections import format_office_to_fill
from commands.polls.views.public_calls import render_consultation_card
from storage.charters import charters
from storage.groups import groups
from storage.members.references import StakeholderGroupIndex
from storage.polls import office_votes


def list_effects(ctx: Context, command: OpenElection, plan: ElectionPlan) -> list[LazyText]:
    """Say whom an election replaces, who stays in the same office, and whether a later start was dropped."""
    election = plan.election
    staying = selectors.list_staying_holders(ctx, election, plan.outgoing)
    format_staying = views.format_staying_coordinators if election.role is Role.COORDINATOR else views.format_staying
    others = [
        each for each in selectors.list_title_holders(ctx, election.office_title) if each.role is not election.role
    ]
    return [
        *([views.format_ending_terms(plan.outgoing)] if plan.outgoing else []),
        *([format_staying(staying)] if staying else []),
        *([views.format_holders_with_other_role(others)] if others else []),
        *([views.NO_LATER_START] if isinstance(command.starts, datetime) and election.starts_at is None else []),
    ]


def make_election_preview(ctx: Context, command: OpenElection, *, has_term: bool) -> FormPreview:
    """Return the card that a call for nominations would post, its effects, today's voters and its timetable.

    Unless `has_term`, the command's end of the term is only a stand-in, and is not shown.
    """
    try:
        plan = new_election.plan_election(ctx, command)
    except CommandError as error:
        return FormPreview(problem=error.text)
    return _preview_plan(ctx, command, plan, has_term=has_term)


def ask_before_posting(ctx: Context, command: OpenElection, plan: ElectionPlan) -> Reply:
    """Show what a typed election would do, with the buttons that post or edit it. Its line waits in a draft."""
    preview = _preview_plan(ctx, command, plan, has_term=True)
    call = plan.call.poll
    arguments = {**ctx.raw_arguments, GROUP_PARAM: f"{ENTITY_KEY_PREFIX}{ctx.group.id}"}
    key = drafts.save_draft(ctx, get_signature(OpenElection), arguments)
    post = make_continue_button(Text("Call for nominations"), key, style=ButtonStyle.PRIMARY)
    reply = Reply.from_parts(
        Heading(verbatim_text(call.question)),
        join_sentences(
            Text("Nominations close {closes}.", closes=ShortDateTime(call.closes_at)),
            format_office_to_fill(call, plan.election),
        ),
        join_sentences(preview.warning, preview.summary),
        Footnote(Text("This is a preview. Nothing has been posted yet.")),
        ButtonRow((post, make_edit_draft_button(Text("Edit"), key), make_cancel_button(Text("Cancel")))),
    )
    return Reply(reply.blocks, ErrorCode.INCOMPLETE)


def _preview_plan(ctx: Context, command: OpenElection, plan: ElectionPlan, *, has_term: bool) -> FormPreview:
    election = plan.election
    rules = charters.get_current(ctx.tx, ctx.group.id).rules
    policy = rules.get_policy(rules.get_kind_or_default(ELECTION_POLL_KIND))
    roll = office_votes.make_election_roll(ctx.tx, ctx.group.id, ctx.now, ctx.now)
    sizes = compute_office_vote_roll_sizes(ctx.tx, ctx.group.id, roll, policy.affiliation_cap or 0)
    vote_count = sum(size.eligible_count for size in sizes)
    favors_majority = election.seat_count > 1 and policy.tally_method != TallyMethod.SCOTTISH_STV
    effects = list_effects(ctx, command, plan)
    warning = join_sentences(*effects) if effects else None
    stakeholders = StakeholderGroupIndex(ctx)
    details = replace(make_preview_details(ctx, plan.call), election=election if has_term else None)
    return FormPreview(
        card=render_consultation_card(details, ""),
        rule=warning,
        warning=warning,
        summary=join_sentences(
            Text("Whoever is elected gets the role of {role}.", role=format_role(election.role)),
            None if plan.outgoing else Text("Nobody’s term ends with this election."),
            Plural("{n} member can vote today.", "{n} members can vote today.", n=len(roll.voters)),
            Plural("Together they have {n} vote.", "Together they have {n} votes.", n=vote_count)
            if vote_count != len(roll.voters)
            else None,
            Text("A majority of the voters can fill every place.") if favors_majority else None,
            Text("Voting closes {closes}.", closes=ShortDateTime(plan.result_at)),
        ),
        voter_counts=tuple(
            (stakeholders.find(size.stakeholder_name), size.eligible_count) for size in sizes if size.eligible_count
        ),
        notices=tuple(_list_notices(ctx, plan)),
    )


def _list_notices(ctx: Context, plan: ElectionPlan) -> Iterator[PlannedNotice]:
    first_kind = NoticeKind.CHAT if groups.has_chat_channel(ctx.tx, ctx.group.id) else NoticeKind.EMAIL
    steps = (
        (first_kind, ctx.now, Text("Members are invited to stand for election")),
        (NoticeKind.EMAIL, plan.election.get_vote_start(plan.call.poll.closes_at), Text("Members are asked to vote")),
        (NoticeKind.RESULT, plan.result_at, Text("The poll closes, and the result is announced")),
    )
    return (PlannedNotice(kind, format_notice_time(when, ctx.now), text) for kind, when, text in steps)
