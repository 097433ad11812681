"""The only words for where a record stands. No view calls a record agreed or disputed by itself."""

from typing import Final

from bot.blocks import Tone
from bot.dates.series import format_day
from bot.frozen import frozen
from bot.i18n import LazyText, ShortDateTime, Text
from bot.rendering.phrases import format_participant, join_sentences
from commands.polls.domain.details import RecordStanding, RecordState, is_in_last_call, is_informal
from commands.polls.views.consensus import CHAIR_DETERMINES, format_need
from storage.polls.polls import Poll

DISPUTED: Final = Text("Disputed")
_BADGES: Final = {
    RecordState.AGREED: (Text("Agreed, not yet final"), Tone.OPEN),
    RecordState.DISPUTED: (DISPUTED, Tone.FAILURE),
    RecordState.SHORT_OF_QUORUM: (Text("Needs agreement"), Tone.WARNING),
    RecordState.LAST_CALL: (Text("Last call"), Tone.WARNING),
    RecordState.ENDED: (Text("Closed"), Tone.NEUTRAL),
}


@frozen(kw_only=True)
class StandingWords:
    """A record's standing in the lengths that views need. Once it has ended, they show its outcome instead."""

    badge: LazyText
    tone: Tone
    statement: LazyText
    """The day and the recorder, without a full stop. It begins with "Agreed" only if nothing is in the way."""
    condition: LazyText | None
    """What keeps it from simply becoming a decision at its deadline."""
    prospect: LazyText | None
    """Its deadline, with the hour, and any `condition`. None once it has ended."""

    @property
    def text(self) -> LazyText:
        """The whole standing, in sentences."""
        return join_sentences(Text("{text}.", text=self.statement), self.prospect)


def describe_standing(standing: RecordStanding) -> StandingWords:
    """Put a record's standing into words."""
    poll = standing.poll
    badge, tone = _BADGES[standing.state]
    statement = format_statement(poll)
    if standing.state is not RecordState.AGREED:
        day = format_day(poll.get_agreement().agreed_on)
        statement = Text("Recorded by {name} as agreed on {day}", name=format_participant(poll.proposer), day=day)
    if standing.state is RecordState.ENDED:
        return StandingWords(badge=badge, tone=tone, statement=statement, condition=None, prospect=None)
    condition = _format_condition(standing)
    prospect = _format_prospect(standing, condition)
    return StandingWords(badge=badge, tone=tone, statement=statement, condition=condition, prospect=prospect)


def format_statement(poll: Poll) -> LazyText:
    """Say when a record that stands was agreed and according to whom, without a full stop."""
    day = format_day(poll.get_agreement().agreed_on)
    return Text("Agreed on {day}, as recorded by {name}", day=day, name=format_participant(poll.proposer))


def _format_condition(standing: RecordStanding) -> LazyText | None:
    poll, projection = standing.poll, standing.projection
    if standing.state is RecordState.DISPUTED:
        return Text("A dispute is open.")
    if is_informal(poll):
        return Text("It is non-binding under your decision rules.")
    if projection is None:  # What exactly it lacks could show the public who cannot be reached.
        return Text("Needs more members to agree.") if standing.state is RecordState.SHORT_OF_QUORUM else None
    determination = CHAIR_DETERMINES if projection.needs_determination else None
    last_call = Text("Groups with nobody listed get three more working days.") if projection.expects_last_call else None
    return format_need(poll, projection) or determination or last_call


def _format_prospect(standing: RecordStanding, condition: LazyText | None) -> LazyText:
    closes = ShortDateTime(standing.poll.closes_at)
    if standing.state is RecordState.DISPUTED:
        deadline = Text("It cannot become final unless every dispute is resolved by {closes}.", closes=closes)
        return join_sentences(condition, deadline)
    if is_in_last_call(standing.poll):
        return join_sentences(Text("Last call until {closes}.", closes=closes), condition)
    if condition:
        return join_sentences(Text("Open until {closes}.", closes=closes), condition)
    if standing.projection is None:
        return Text("Members can dispute it until {closes}.", closes=closes)
    return Text("{text}.", text=Text("Final on {day} unless disputed", day=closes))
