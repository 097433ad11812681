"""Views of recusals, and of other notes on the voter roll."""

from collections.abc import Iterable, Sequence

from bot.blocks import Block, FieldList, Paragraph
from bot.i18n import LazyText, Plural, Text, verbatim_text
from bot.rendering.phrases import join_sentences
from commands.polls.domain.details import CallerVote, PollDetails
from storage.polls.ballots import RollMember
from storage.polls.exclusions import Recusal
from storage.polls.states import ExclusionReason

# Poll details


def format_recusal_status(caller_vote: CallerVote) -> LazyText | None:
    """Say that the caller has recused themselves, if they have."""
    return Text("You have recused yourself from this poll.") if caller_vote.is_recused else None


def render_recusal_summary(details: PollDetails) -> Iterable[Block]:
    """Render a public paragraph on recusals and departures."""
    sentences: list[LazyText] = []
    if n := details.recusal_count:
        sentences.append(Plural("{n} member has recused themselves.", "{n} members have recused themselves.", n=n))
    if n := details.departed_voter_count:
        sentences.append(Plural("{n} member left during the vote.", "{n} members left during the vote.", n=n))
    if sentences:
        yield Paragraph(join_sentences(*sentences))


# Voter roll


def format_voter_name(voter: RollMember) -> LazyText:
    """Format a name on the voter roll, with a note such as "away" or "recused"."""
    name = verbatim_text(voter.name)
    if voter.exclusion == ExclusionReason.RECUSED:
        note = Text("recused")
    elif voter.exclusion in (ExclusionReason.LEFT_UNCOUNTED, ExclusionReason.LEFT_STILL_COUNTED):
        note = Text("left the channel")
    elif not voter.is_available:
        note = Text("away")
    else:
        return name
    return Text("{name} ({notes})", name=name, notes=note)


def render_recusals(recusal_list: Sequence[Recusal]) -> Iterable[Block]:
    """Render the name and reason of each member who has recused themselves."""
    if recusal_list:
        yield Paragraph(Text("Recusals and reasons:"))
        yield FieldList((recusal.name, recusal.reason or "–") for recusal in recusal_list)
