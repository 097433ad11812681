"""Views of conflicts of interest: recusals, statements of interest and alternates."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.blocks import Block, FieldList, Paragraph
from bot.i18n import LazyText, Plural, Text, join_and, verbatim_text
from bot.rendering.phrases import format_name_or_placeholder, join_sentences
from commands.polls.domain.details import CallerVote, PollDetails
from storage.polls.alternates import Recusal
from storage.polls.ballots import NamedVote, RollMember
from storage.polls.states import ExclusionReason

# Poll details


def format_recusal_or_alternate_status(caller_vote: CallerVote) -> LazyText | None:
    """Describe the caller's recusal, alternate or role as an alternate. Return None if there is none."""
    if caller_vote.is_recused and caller_vote.alternate_name:
        return Text(
            "You have recused yourself. Your alternate, {name}, will vote instead.",
            name=caller_vote.alternate_name,
        )
    if caller_vote.is_recused:
        return Text("You have recused yourself from this poll.")
    if caller_vote.alternate_name:
        return Text(
            "You are marked as away, so your alternate, {name}, can vote for you. You can still vote yourself.",
            name=caller_vote.alternate_name,
        )
    return (
        Text("You are voting as the alternate for {name}.", name=caller_vote.represented_member_name)
        if caller_vote.represented_member_name
        else None
    )


def render_recusal_and_interest_summary(details: PollDetails) -> Iterable[Block]:
    """Render a public paragraph on recusals, departures and declared interests."""
    sentences: list[LazyText] = []
    if n := details.recusal_count:
        sentences.append(Plural("{n} member has recused themselves.", "{n} members have recused themselves.", n=n))
    if n := details.departed_voter_count:
        sentences.append(Plural("{n} member left during the vote.", "{n} members left during the vote.", n=n))
    if n := details.declared_interest_count:
        sentences.append(Plural("{n} person declared an interest.", "{n} people declared an interest.", n=n))
    if sentences:
        yield Paragraph(join_sentences(*sentences))


# Voter roll


def format_voter_name(voter: RollMember, alternate_for: str, *, has_interest: bool) -> LazyText:
    """Format a name on the voter roll, with notes such as "away" or "declared an interest".

    `alternate_for` is the name of the member for whom they vote, or "".
    """
    notes: list[LazyText] = []
    if voter.exclusion == ExclusionReason.RECUSED:
        notes.append(Text("recused"))
    elif voter.exclusion in (ExclusionReason.LEFT_UNCOUNTED, ExclusionReason.LEFT_STILL_COUNTED):
        notes.append(Text("left the channel"))
    elif not voter.is_available:
        notes.append(Text("away"))
    if alternate_for:
        notes.append(Text("alternate for {name}", name=alternate_for))
    if has_interest:
        notes.append(Text("declared an interest"))
    name = verbatim_text(voter.name)
    return Text("{name} ({notes})", name=name, notes=join_and(*notes)) if notes else name


def format_voter_with_proxy(vote: NamedVote) -> LazyText:
    """Format whose vote this is, adding who cast it by proxy."""
    if not vote.proxy_number:
        return verbatim_text(vote.name)
    return Text("{name}, by proxy {proxy}", name=vote.name, proxy=format_name_or_placeholder(vote.proxy_name))


def render_recusals(recusal_list: Sequence[Recusal]) -> Iterable[Block]:
    """Render the name and reason of each member who has recused themselves."""
    if recusal_list:
        yield Paragraph(Text("Recusals and reasons:"))
        yield FieldList((recusal.name, recusal.reason or "–") for recusal in recusal_list)
