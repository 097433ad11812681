"""The commands that open an election, nominate a candidate and withdraw."""

from functools import partial

from bot.blocks import ListItem, StatusLine, Tone, to_blocks
from bot.contracts.interactions import Reply
from bot.errors import FormRequired
from bot.framework.calls import button_for
from bot.framework.feature import passes_guard
from bot.framework.params import get_edited_value
from bot.framework.router import CommandRouter
from bot.framework.undo import make_undo_buttons
from bot.i18n import ShortDateTime, Text, verbatim_text
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.common.delivery import estimates, policies
from commands.optional.elections import forms, permissions, selectors, views
from commands.optional.elections.commands import OpenElection, WithdrawCandidacy
from commands.optional.elections.forms import previews
from commands.optional.elections.services import candidacy, new_election
from commands.optional.elections.services.candidacy import Withdrawal
from commands.polls.commands.closing import CancelPoll
from commands.polls.commands.voting import NominateCandidate
from commands.polls.selectors.private_sources import find_repeated_private_id
from commands.polls.selectors.receipts import can_see_cards
from storage.members import memberships
from storage.offices import elections
from storage.offices.nominations import Nomination
from storage.polls.polls import Poll

router = CommandRouter(Poll)


@router.command(
    guards={"like": permissions.get_election},
    customize_form=forms.customize_election_form,
    find_copied_private_id=find_repeated_private_id,
)
def open_election(ctx: Context, command: OpenElection) -> Reply:
    """Call for nominations, and name those whom the call will miss. A line that is typed in a chat is previewed."""
    plan = new_election.plan_election(ctx, command)
    if ctx.is_typed_command and ctx.tx.capabilities.get(ctx.request.channel).has_previews and not command.confirmed:
        return previews.ask_before_posting(ctx, command, plan)
    poll, invited = new_election.open_election(ctx, plan)
    if len(invited) > estimates.MAX_RECIPIENTS:  # Looking for those who are not reached would hold up other commands.
        estimate = estimates.DeliveryEstimate(ctx.now, len(invited))
    else:
        estimate = estimates.estimate_delivery(ctx, invited, policies.CALL_TO_STAND, deadline=poll.closes_at)
    posted = Text("Nominations close {closes}.", closes=ShortDateTime(poll.closes_at))
    cancel = button_for(Text("Cancel poll"), partial(CancelPoll, poll=poll), poll.group_id, open_form=True)
    line, *rest = estimates.address_to_group(ctx, estimate).confirm(
        join_sentences(Text("Election opened."), None if can_see_cards(ctx) else posted), [cancel]
    )
    notes = previews.list_effects(ctx, command, plan)
    warning = StatusLine(None, join_sentences(*notes), Tone.WARNING) if notes else None
    return Reply(
        to_blocks((line, warning, rest)),
        list_item=ListItem(poll.short_id, verbatim_text(poll.question), posted, poll.opens_at),
        posted_title=verbatim_text(poll.question),
    )


def _is_nominating_other(ctx: Context, command: NominateCandidate) -> bool:
    return command.who is not None and command.who.membership_id != ctx.membership.id


@router.command(
    guards={"poll": permissions.require_can_nominate},
    is_caller_anonymous=_is_nominating_other,
    is_implied_target=partial(passes_guard, permissions.require_nominations_open),
    customize_form=forms.customize_candidacy_form,
)
def nominate_candidate(ctx: Context, command: NominateCandidate) -> Reply:
    """Nominate the person who is named. Without one, stand for election.

    Raises:
        FormRequired: The caller wants to nominate somebody else, and has not said whom.
    """
    poll = command.poll
    if command.other and command.who is None:
        raise FormRequired(NominateCandidate.path)
    if command.who is not None and _is_nominating_other(ctx, command):
        member = candidacy.nominate_member(ctx, poll, command.who, get_edited_value(command.statement, None) or "")
        confirmation = Text("{name} has been nominated, and must accept.", name=member.name)
        notified = estimates.estimate_delivery(
            ctx, [member.person_id], policies.CANDIDACY, deadline=poll.closes_at, has_sender=False
        )
        return Reply(notified.confirm(confirmation))
    candidacy.add_candidacy(ctx, poll, command.statement)
    member = memberships.get_member(ctx.tx, ctx.membership.id)
    gives_up_office = selectors.would_give_up_office(member, elections.get_for_poll(ctx.tx, poll))
    return views.render_candidacy_saved(poll, member if gives_up_office else None)


def undo_withdrawal(ctx: Context, saved: Withdrawal) -> Reply:
    """Undo the withdrawal of the caller's candidacy."""
    candidacy.undo_withdrawal(ctx, saved)
    return Reply.from_text(Text("Your candidacy has been reinstated."))


def _is_declining(ctx: Context, command: WithdrawCandidacy) -> bool:
    return isinstance(permissions.get_candidacy_or_nomination(ctx, command.poll), Nomination)


@router.command(
    guards={"poll": permissions.get_candidacy_or_nomination},
    is_caller_anonymous=_is_declining,
    undo=undo_withdrawal,
)
def withdraw_candidacy(ctx: Context, command: WithdrawCandidacy) -> Reply:
    """Withdraw from an election, even as its waiting winner, or decline a nomination."""
    poll = command.poll
    own = permissions.get_candidacy_or_nomination(ctx, poll)
    if not isinstance(own, Nomination):
        poll = candidacy.withdraw_candidate(ctx, poll, own)
        return views.render_candidacy_withdrawn(
            poll, make_undo_buttons(ctx, WithdrawCandidacy, Withdrawal(poll_key=poll.key))
        )
    person_ids = candidacy.decline_nomination(ctx, poll, own)
    return Reply.from_text(
        Text("You have declined the nomination. You can still nominate yourself until nominations close.")
    ).followed_by(*estimates.render_warnings(ctx, person_ids))
