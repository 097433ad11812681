"""What delegates are told about their organisation's ballot. No text gives a colleague's choice."""

from collections.abc import Sequence
from typing import Final

from bot.domain.polls.delegations import Delegate, Delegation
from bot.domain.polls.poll_rules import PollRules
from bot.i18n import LazyText, Plural, Text, join_and
from bot.rendering.phrases import join_sentences, join_with_overflow_count
from commands.polls.domain.votes import Replacement, SharedSeat
from storage.polls.polls import Poll

_MAX_NAMES: Final = 5


def choose_by_unit(rules: PollRules, *, people: LazyText, organizations: LazyText, votes: LazyText) -> LazyText:
    """Return the sentence that names what a poll counts. Seats are "votes" unless each is a different organisation."""
    if not rules.counts_seats:
        return people
    return organizations if rules.counts_organizations else votes


def format_seat_count(rules: PollRules, n: int) -> LazyText:
    """Format a number of seats for the subject of a sentence, as "2 organisations" or "2 seats"."""
    if rules.counts_organizations:
        return Plural("{n} organisation", "{n} organisations", n=n)
    return Plural("{n} seat", "{n} seats", n=n)


def format_unreached_seats(rules: PollRules, n: int) -> LazyText:
    """Say how many seats have no delegate who was reached."""
    return Plural("{seats} was not reached.", "{seats} were not reached.", n=n, seats=format_seat_count(rules, n))


def format_replacement_question(
    replacement: Replacement, *, is_entered: bool = False, must_stay: bool = True
) -> LazyText:
    """Ask a delegate whether to replace a colleague's vote. With `must_stay`, hers could not be withdrawn."""
    organization = replacement.organization
    return join_sentences(
        Text(
            "{name} has already voted for {organisation}.", name=join_and(*replacement.names), organisation=organization
        )
        if replacement.names
        else Text("A colleague has already voted for {organisation}.", organisation=organization),
        Text("If you replace that vote, you can change yours later, but you cannot withdraw it.")
        if must_stay and not is_entered
        else None,
        Text("Do you want to replace it with this one?") if is_entered else Text("Do you want to replace that vote?"),
    )


def format_seat_held(organization: str | None) -> LazyText | None:
    """Say on a receipt for whom a vote was cast, unless the voter has no organisation."""
    return Text("It counts for {organisation}.", organisation=organization) if organization else None


def format_replaced_votes(poll: Poll, seat: SharedSeat | None) -> LazyText | None:
    """Tell a voter whose ballots their vote has replaced, if any."""
    if seat is None or not seat.replaced_names:
        return None
    if poll.rules.is_secret:
        return Text("This replaces a colleague’s vote.")
    return Text("This replaces {name}’s vote.", name=join_and(*seat.replaced_names))


def format_replacement_notice(organization: str, name: str | None) -> LazyText:
    """Tell a delegate that their ballot is gone. `name` is None in a secret ballot, or if no colleague holds one."""
    if name is None:
        return Text("A colleague has replaced your vote for {organisation}.", organisation=organization)
    return Text("{name} has replaced your vote for {organisation}.", name=name, organisation=organization)


def format_colleagues_vote(organization: str, names: Sequence[str]) -> LazyText:
    """Warn a delegate that colleagues have cast all of their organisation's votes."""
    return Plural(
        "{names} has voted for {organisation}. Your vote would replace theirs.",
        "{names} have voted for {organisation}. Your vote would replace the oldest.",
        n=len(names),
        names=join_and(*names),
        organisation=organization,
    )


def format_why_out(delegation: Delegation, own: Delegate) -> LazyText:
    """Say why a latecomer or a former delegate cannot vote."""
    present = delegation.list_present()
    if own in present:
        return Text(
            "{organisation} has already voted. A delegate who came after the poll opened cannot change its vote.",
            organisation=own.organization,
        )
    if not present:
        return Text(
            "You no longer represent {organisation}, so you cannot cast its vote in this poll.",
            organisation=own.organization,
        )
    return Text(
        "You no longer represent {organisation}, so its other delegates cast its vote in this poll.",
        organisation=own.organization,
    )


def format_own_seats(names: Sequence[str]) -> LazyText | None:
    """Tell a proposer who votes without an organisation, in case it was only forgotten."""
    if not names:
        return None
    return Plural(
        "{names} has no organisation, and so has a vote of their own.",
        "{names} have no organisation, and so each has a vote of their own.",
        n=len(names),
        names=join_with_overflow_count([*names], _MAX_NAMES),
    )


def format_presence(seats: int, total: int, people: int, *, are_organizations: bool, is_partial: bool) -> LazyText:
    """Say how many seats a meeting's attendees held. With `is_partial`, others may have been present too."""
    total = max(seats, total)
    count = Plural("{n} person", "{n} people", n=people)
    if is_partial and seats < total:
        return (
            Text("At least {n} of {total} organisations were present ({people}).", n=seats, total=total, people=count)
            if are_organizations
            else Text("At least {n} of {total} votes were represented ({people}).", n=seats, total=total, people=count)
        )
    return (
        Plural(
            "{seats} of {n} organisation was present ({people}).",
            "{seats} of {n} organisations were present ({people}).",
            n=total,
            seats=seats,
            people=count,
        )
        if are_organizations
        else Plural(
            "{seats} of {n} vote was represented ({people}).",
            "{seats} of {n} votes were represented ({people}).",
            n=total,
            seats=seats,
            people=count,
        )
    )


def format_renamed_seat_advice(poll: Poll, renamed: Delegate) -> Text:
    """Say how a new delegate can reach a seat whose delegates have changed their organisation."""
    return Text(
        "{id} has no seat for {organisation}, because it uses the names from when it opened. If {organisation} is the"
        " new name of {earlier}, a coordinator can give the new delegate that seat by changing their organisation to"
        " {earlier}, and then back.",
        id=poll.short_id,
        organisation=renamed.current_organization,
        earlier=renamed.organization,
    )
