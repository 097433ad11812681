"""The section that an election adds to the details and pages of its two polls."""

from collections.abc import Iterator, Sequence
from datetime import datetime

from bot.blocks import Button, StatusLine, Tone
from bot.framework.feature import RelatedDetails, passes_guard
from bot.framework.hooks import LastingText
from bot.framework.permissions import can_use_command
from bot.framework.signature import get_signature
from commands.common.context import Context
from commands.optional.elections import permissions, selectors, views
from commands.optional.elections.commands import OpenElection
from commands.polls.summaries.publishing import make_edit_and_cancel_buttons
from storage import publication
from storage.offices import elections
from storage.offices.elections import NOMINATION_BINDING_POLL_KIND
from storage.polls.binding_polls import get_latest_election_poll
from storage.polls.polls import Poll
from storage.session import UnitOfWork


def render_election_details(ctx: Context, poll: Poll) -> RelatedDetails:
    """Render the seats, candidates and available buttons of a poll's election.

    The public sees names and terms. Only members see the candidates' statements.
    The result is empty for a poll that belongs to no election.
    """
    if poll.purpose not in (elections.NOMINATION_BINDING_POLL_KIND, elections.ELECTION_BINDING_POLL_KIND):
        return RelatedDetails()
    tx = ctx.tx
    election = elections.get_for_poll(tx, poll)
    candidates = elections.list_candidates(tx, election.id)
    latest = get_latest_election_poll(tx, election.id)
    is_member = ctx.membership_or_none is not None
    outgoing = selectors.list_outgoing_office_holders(tx, election) if poll.ended_at is None else []
    buttons = list_election_buttons(ctx, poll, candidates, latest)
    candidate_blocks = views.render_candidates(
        candidates, with_statements=is_member, is_over=latest.ended_at is not None
    )
    blocks = [*views.render_election_summary(poll, election, outgoing), *candidate_blocks]
    if recall := selectors.find_annulling_recall(tx, election):
        blocks.insert(0, StatusLine(None, views.format_annulment(recall), Tone.WARNING))
    if nomination := selectors.find_own_open_nomination(ctx, poll):
        blocks += views.render_own_nomination(poll, *selectors.get_nominator_and_reason(tx, nomination))
    return RelatedDetails(tuple(blocks), tuple(buttons))


def list_election_buttons(
    ctx: Context, poll: Poll, candidates: Sequence[elections.Candidate], latest: Poll
) -> list[Button]:
    """List what the caller can do in a poll's election. `latest` is the election's most recent poll."""
    is_member = ctx.membership_or_none is not None
    buttons = list[Button]()
    is_nominator = is_member and not ctx.membership.is_observer
    is_open = is_nominator and passes_guard(permissions.require_nominations_open, ctx, poll)
    nominate = [views.make_nominate_button(poll)] if is_open else []
    if selectors.find_own_open_nomination(ctx, poll):
        return [views.make_accept_button(poll), views.make_decline_button(poll), *nominate]
    if is_member and passes_guard(permissions.require_can_nominate, ctx, poll):
        own_candidate = selectors.find_own_candidacy(ctx, candidates)
        buttons.append(
            views.make_stand_for_election_button(
                poll, has_stood=own_candidate is not None and own_candidate.is_standing
            )
        )
        buttons += nominate
    if is_member and passes_guard(permissions.get_candidacy_or_nomination, ctx, poll):
        buttons.append(views.make_withdraw_button(latest))
    if latest.id != poll.id:
        buttons.append(views.make_show_vote_button(latest))
    unfilled = selectors.count_unfilled_seats(elections.get_for_poll(ctx.tx, poll), candidates)
    if latest.ended_at is not None and unfilled and can_use_command(ctx, get_signature(OpenElection)):
        buttons.append(views.make_repeat_election_button(poll))
    return buttons


def list_lasting_texts(tx: UnitOfWork, group_id: int, now: datetime) -> Iterator[LastingText]:
    """Yield the open calls for nominations, whose vote begins later with the same question and office."""
    for poll in publication.list_open_polls_for(tx, group_id, NOMINATION_BINDING_POLL_KIND):
        title = elections.get_for_poll(tx, poll).office_title or ""
        yield LastingText(poll.short_id, (poll.question, title), make_edit_and_cancel_buttons(poll))
