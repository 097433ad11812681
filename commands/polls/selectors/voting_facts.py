"""What an email tells a voter about a poll's rule and privacy."""

from __future__ import annotations

from bot.blocks import FieldList
from bot.i18n import LazyText, Plural, StakeholderName, Text
from bot.rendering.phrases import join_sentences
from bot.rendering.role_labels import capitalize_first
from commands.polls.permissions import require_votable_method
from commands.polls.views.decision_rule import describe_decision_rule
from commands.polls.views.disclosure import VOTE_VISIBILITY_NOTICES, describe_public_view
from storage.members import people
from storage.polls import voter_rolls
from storage.polls.polls import Poll
from storage.polls.voters import Voter
from storage.session import UnitOfWork


def render_voting_facts(tx: UnitOfWork, poll: Poll, voter: Voter | None) -> FieldList:
    """Render how a poll is decided, the reader's stakeholder group, and who can see the votes.

    Args:
        tx: The unit of work.
        poll: The poll or item.
        voter: The caller's part in the poll, or None if they cannot vote.

    Raises:
        CommandError: The poll is a call for nominations, comments or signatures.
    """
    require_votable_method(poll)
    public_view = describe_public_view(poll, people.get_group(tx, poll.group_id))
    privacy = join_sentences(VOTE_VISIBILITY_NOTICES[poll.visibility], public_view)
    rule = join_sentences(*describe_decision_rule(poll.rules))
    rows: list[tuple[LazyText, LazyText]] = [(Text("Decision rule"), rule)]
    entry = voter_rolls.find_by_number(tx, poll.id, voter.participant_number) if voter else None
    if entry is not None and (name := entry.stakeholder):
        count = sum(size.eligible_count for size in poll.roll_sizes if size.stakeholder_name == name)
        label = StakeholderName(capitalize_first(name))
        rows.append((Text("Your group"), Plural("{name} ({n} voter)", "{name} ({n} voters)", n=count, name=label)))
    return FieldList((*rows, (Text("Privacy"), privacy)))
