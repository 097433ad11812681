"""Warning whoever adds many voters that the earlier ones still decide recalls and votes on the rules."""

from collections.abc import Collection, Iterator
from typing import Final

from bot.blocks import Block, StatusLine, Tone
from bot.domain.members import OFFICE_VOTE_ELIGIBILITY_LEAD_TIME
from bot.i18n import Plural, ShortDay
from bot.ids import ParticipantNumber
from commands.common.context import Context
from storage.members import memberships
from storage.polls import office_votes

MIN_LARGE_ROSTER: Final = 3
"""The fewest new voters that cause the warning. They must also be half as many as the earlier ones."""


def render_warning(ctx: Context, added: Collection[ParticipantNumber]) -> Iterator[Block]:
    """Yield the warning if a large roster has been added to a group that had voters 14 days ago."""
    if len(added) < MIN_LARGE_ROSTER or not (roll := office_votes.find_earlier_roll(ctx.tx, ctx.group.id, ctx.now)):
        return
    voters = {member.participant_number for member in memberships.list_voters(ctx.tx, ctx.group.id)}
    newcomers = voters.intersection(added) - {voter.participant_number for voter in roll.voters}
    if len(newcomers) >= max(MIN_LARGE_ROSTER, len(roll.voters) / 2):
        text = Plural(
            "Until {day}, recalls and changes of the decision rules are decided by the {n} earlier voter. The new"
            " members vote in any election whose vote has yet to open.",
            "Until {day}, recalls and changes of the decision rules are decided by the {n} earlier voters. The new"
            " members vote in any election whose vote has yet to open.",
            n=len(roll.voters),
            day=ShortDay(ctx.now + OFFICE_VOTE_ELIGIBILITY_LEAD_TIME),
        )
        yield StatusLine(None, text, Tone.WARNING)
