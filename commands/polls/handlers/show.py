"""The read-only commands `/poll show` and `/poll list`, and polls on web pages."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.addresses import ChannelRef, MessageRef
from bot.blocks import Block, Button, Heading, ListItem, Paragraph, Quote, Tone
from bot.dates.timezones import get_timezone
from bot.errors import CommandError, not_found, permission_denied
from bot.framework import visibility
from bot.framework.buttons import make_next_page_button, search_page
from bot.framework.context import CommandContext
from bot.framework.payloads import KEY_MARK
from bot.framework.permissions import can_use
from bot.framework.signature import get_signature
from bot.i18n import RelativeTime, Text, verbatim
from bot.i18n.catalog import day_and_year
from bot.models.interactions import UNKNOWN_READER, Reply
from bot.models.members import GroupStatus
from commands.polls import permissions
from commands.polls.commands import List, Open, Part, Show
from commands.polls.handlers.closing import item_report
from commands.polls.handlers.closing.outcome import get_outcome, outcomes_of
from commands.polls.handlers.details import build_details, get_roll, get_rules, shows_names, voted
from commands.polls.handlers.opening.recurring import stop_button
from commands.polls.handlers.voting import item_votes, reminders, text_version
from commands.polls.lookup import list_polls_awaiting_vote
from commands.polls.models import CARD, OwnVote
from commands.polls.public_comment.handlers import show_open_call
from commands.polls.rules.ballot_export import vote_file
from commands.polls.rules.methods import OBJECT
from commands.polls.rules.poll_rules import roll_total
from commands.polls.views import conflicts, lists, minutes, page
from commands.polls.views import details as views
from commands.polls.views.card import vote_buttons
from commands.polls.views.labels import make_repeat_button
from storage.engine import outbox
from storage.groups import groups
from storage.members import interests
from storage.polls import alternates, ballots, poll_series, polls, secret_ballots, ties
from storage.polls.ballots import NamedVote
from storage.polls.polls import Poll
from storage.polls.states import OffReason, PollStatus, Visibility
from storage.session import UnitOfWork

REASONS_SHOWN = 10
"""The number of reasons in the details. The list of votes has all of them."""
PAGE = 25
MOST_IN_FILE = 100_000
LISTED = 10
ON_PAGE = 50


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    """Show a poll's details or one of its sections, or its page if the request comes from the web."""
    if command.poll.asks_everybody:
        return show_open_call(ctx, command.poll)
    if ctx.is_page:
        return page_of(ctx, command.poll)
    blocks = _PARTS[command.part](ctx, command) if command.part else _details(ctx, command.poll)
    locale = ctx.group.reader if command.part is Part.MINUTES else UNKNOWN_READER
    return Reply(blocks, reader=locale, window=verbatim(command.poll.question))


def can_open_ballot(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """Return whether a former member asks for the page of an open vote about an office that they can vote in."""
    if path != Show.path or not ctx.is_page or ctx.group_or_none is None or ctx.person.id is None:
        return False
    key = ctx.request.given.get("poll", "").removeprefix(KEY_MARK)
    poll = polls.find_by_key(ctx.tx, ctx.group.id, key, ctx.person.id)
    return poll is not None and bool(poll.people) and permissions.can_vote(ctx, poll)


def _details(ctx: CommandContext[UnitOfWork], poll: Poll) -> tuple[Block, ...]:
    tx = ctx.tx
    details = build_details(tx, poll, ctx.group, public=ctx.is_outside)
    is_member = ctx.membership_or_none is not None
    shows_voters = shows_names(poll) and is_member
    reasons = (
        _as_told(tx, poll, ballots.votes_with_reason(tx, poll.id, REASONS_SHOWN)) if shows_voters else []
    )
    has_interests = bool(details.declared or interests.in_general(tx, poll.group_id))
    next_poll = poll_series.next_planned(tx, poll.id)
    manage_buttons = permissions.menu_buttons(ctx, poll)
    if next_poll is not None and permissions.manages(ctx, poll):
        manage_buttons = (*manage_buttons, stop_button(next_poll.group_id, next_poll.key))
    item_blocks = item_report.listed(ctx, poll, 1) if poll.parts else ()
    voting_blocks = vote_buttons(poll) if poll.part_of is not None and permissions.can_vote(ctx, poll) else ()
    buttons = [
        *views.buttons(details, named=shows_voters, keeps_interests=has_interests, is_member=is_member)
    ]
    is_unanswered = poll.state == PollStatus.CLOSED and details.outcome and details.outcome.tone is Tone.OVER
    can_repeat = next_poll is None and not poll.purpose and can_use(ctx, get_signature(Open))
    if is_unanswered and can_repeat and not permissions.manages(ctx, poll):
        buttons.append(make_repeat_button(poll))  # Managers have this button in their menu.
    return views.shown(
        details,
        own_vote(ctx, poll),
        ctx.registry.within(ctx, "poll", poll),
        # Objections are shown separately, with their responses.
        reasons=[vote for vote in reasons if vote.choice != OBJECT],
        offered=buttons,
        manage=manage_buttons,
        card=_card(ctx, poll),
        again=next_poll,
        parts=(*item_blocks, *voting_blocks),
        reminders=reminders.render_counts(ctx, poll),
    )


def _card(ctx: CommandContext[UnitOfWork], poll: Poll) -> MessageRef | None:
    """Find the card at which an open poll is discussed: in this channel, or another on the same platform."""
    current, tx = ctx.request.channel, ctx.tx
    if not tx.capabilities.get(current).has_message_links or poll.state != PollStatus.OPEN:
        return None
    channels = [str(current.home), *groups.list_channel_addresses(tx, poll.group_id)]
    same_platform = (
        channel for channel in channels if ChannelRef.parse(channel).platform == current.platform
    )
    return next(
        (card for channel in same_platform if (card := outbox.find_posted_card(tx, CARD, poll.key, channel))),
        None,
    )


def page_of(
    ctx: CommandContext[UnitOfWork],
    poll: Poll,
    facts: Sequence[page.Row] = (),
    decided: ListItem | None = None,
) -> Reply:
    """Render the web page of a poll, or of the decision that resulted from it.

    Args:
        ctx: The viewer's context.
        poll: The poll.
        facts: Additional rows, which a decision supplies.
        decision_entry: How the decision appears in lists, or None for the poll's own page.

    Returns:
        The page, showing only what the viewer may see.
    """
    tx = ctx.tx
    details = build_details(tx, poll, ctx.group, public=ctx.is_outside)
    related = ctx.registry.within(ctx, "poll", poll)
    ended_at = decided.at if decided else poll.ended_at
    earlier = polls.by_id(tx, poll.follows) if poll.follows else None
    comment_period = None
    if earlier is not None and visibility.is_visible(ctx, "poll", earlier):
        comment_period = page.entry(earlier, get_outcome(tx, earlier, public=ctx.is_outside))
    poll_page = page.PollPage(
        details=details,
        own=own_vote(ctx, poll),
        within=related,
        is_member=ctx.membership_or_none is not None,
        mails=ctx.web is not None and ctx.web.mails,
        facts=facts,
        day=day_and_year(ended_at.astimezone(get_timezone(ctx.group.zone)), ctx.locale.language)
        if ended_at
        else "",
        parts=item_report.on_parts(ctx, details) if poll.parts else (),
        heard=comment_period,
        reminders=reminders.render_counts(ctx, poll),
        manage=(*permissions.menu_buttons(ctx, poll), *related.manage),
    )
    return Reply(poll_page.blocks(), entry=decided or page.entry(poll, details.outcome))


def own_vote(ctx: CommandContext[UnitOfWork], poll: Poll) -> OwnVote:
    """Return the caller's vote in a poll, with any recusal, alternate and edits since they voted."""
    voter, tx = poll.place, ctx.tx
    if voter is None:
        non_voter = None if ctx.person.id is None else alternates.non_voter(tx, poll.id, ctx.person.id)
        if non_voter is None:
            return OwnVote(None)
        return OwnVote(None, recused=non_voter.off == OffReason.RECUSED, instead=non_voter.alternate)
    choice = voter.choice
    if voter.voted_secretly:
        choice = secret_ballots.read_own_choice(tx, poll.id, voter.seat_id, ctx.auth)
    if choice and poll.parts:
        choice = item_votes.as_a_whole(tx, poll, voter.number, choice)
    roll_alternates = alternates.substitutes(tx, poll.id) if voter.stands_for else ()
    alternate_for = next(
        (alternate.name for alternate in roll_alternates if alternate.number == voter.number), ""
    )
    return OwnVote(choice, stands_for=alternate_for, changed=text_version.news_of_vote(ctx, poll))


# Sections


def _voters(ctx: CommandContext[UnitOfWork], command: Show) -> tuple[Block, ...]:
    """Render a page of the roll. It never shows who has voted."""
    poll, tx, is_first_page = command.poll, ctx.tx, command.page == 1
    _must_be_member(ctx)
    if poll.state == PollStatus.SCHEDULED:
        raise CommandError(
            Text("Who can vote is fixed when voting opens, {opens}.", opens=RelativeTime(poll.opens_at))
        )
    rows = ballots.roll_members(tx, poll.id, (command.page - 1) * PAGE, PAGE + 1)
    replaced_names = {alternate.number: alternate.name for alternate in alternates.substitutes(tx, poll.id)}
    interested, recused = (
        interests.declared(tx, poll.id),
        alternates.recusals(tx, poll.id) if is_first_page else [],
    )
    voters = [
        (
            member.stakeholder,
            conflicts.name_with_notes(
                member, replaced_names.get(member.number, ""), member.number in interested
            ),
        )
        for member in rows[:PAGE]
    ]
    return lists.voters(poll, voters, recused, _following(rows, command.page))


def _votes(ctx: CommandContext[UnitOfWork], command: Show) -> tuple[Block, ...]:
    poll = command.poll
    _must_be_member(ctx)
    if poll.visibility == Visibility.SECRET:
        raise permission_denied(Text("This ballot is secret: nobody in the group can see a vote."))
    if not shows_names(poll) and poll.state == PollStatus.WITHDRAWN:
        raise CommandError(Text("This poll was cancelled."))
    if not shows_names(poll):
        raise CommandError(
            Text("Names are shown after it closes, {closes}.", closes=RelativeTime(poll.closes_at))
        )
    rows = ballots.named_votes(ctx.tx, poll.id, (command.page - 1) * PAGE, PAGE + 1)
    return lists.votes(poll, _as_told(ctx.tx, poll, rows[:PAGE]), _following(rows, command.page))


def _as_told(tx: UnitOfWork, poll: Poll, votes: Sequence[NamedVote]) -> Sequence[NamedVote]:
    if not poll.parts:
        return votes
    return [vote._replace(choice=item_votes.as_a_whole(tx, poll, vote.number, vote.choice)) for vote in votes]


def _minutes(ctx: CommandContext[UnitOfWork], command: Show) -> tuple[Block, ...]:
    details = build_details(ctx.tx, command.poll, ctx.group, public=ctx.is_outside)
    if details.outcome is None:
        raise CommandError(Text("There is a text for the minutes when the poll has closed."))
    return (Quote(minutes.paragraph(details, details.outcome), copied=True),)


def _file(ctx: CommandContext[UnitOfWork], command: Show) -> tuple[Block, ...]:
    """Render the ballots of a ranked or scored poll as a file, so that any member can recount them."""
    poll, tx = command.poll, ctx.tx
    _must_be_member(ctx)
    if poll.state != PollStatus.CLOSED:
        raise CommandError(Text("The votes are shown when the poll has closed."))
    if poll.parts:
        raise CommandError(Text("There is no file of these votes."))
    if poll.visibility == Visibility.SECRET:
        result = get_outcome(tx, poll).result
        votes = [("", choice, number) for choice, number in (result.published if result else ())]
    else:
        named_votes = ballots.named_votes(tx, poll.id, 0, MOST_IN_FILE)
        votes = [(vote.name, vote.choice, 1) for vote in named_votes]
    tie = ties.of(tx, poll.id)
    sources = tie.numbers if tie is not None else ()
    voters = roll_total(get_roll(poll)).seats
    export = vote_file(poll.short, poll.question, poll.options, get_rules(poll), voters, votes, sources)
    if export is None:
        raise CommandError(Text("There is no file of these votes."))
    return lists.file(poll, export, command.page)


def _listed_parts(ctx: CommandContext[UnitOfWork], command: Show) -> tuple[Block, ...]:
    blocks = item_report.listed(ctx, command.poll, command.page)
    if not blocks:
        raise not_found(Text("There are no more parts."))
    return blocks


def _objections(ctx: CommandContext[UnitOfWork], command: Show) -> tuple[Block, ...]:
    blocks = ctx.registry.entities["objection"].within["poll"](ctx, command.poll).blocks
    return blocks or (Paragraph(Text("Nobody has objected.")),)


_PARTS = {
    Part.VOTERS: _voters,
    Part.VOTES: _votes,
    Part.MINUTES: _minutes,
    Part.OBJECTIONS: _objections,
    Part.FILE: _file,
    Part.PARTS: _listed_parts,
}


def _following(rows: Sequence[object], page: int) -> int | None:
    """Return the number of the next page, if any. Raise `CommandError` if this page does not exist."""
    if not rows and page > 1:
        raise not_found(Text("There is no page {page}.", page=page))
    return page + 1 if len(rows) > PAGE else None


def _must_be_member(ctx: CommandContext[UnitOfWork]) -> None:
    if ctx.membership_or_none is None:
        raise permission_denied(Text("Only members can see names."))


# Lists


def list_polls(ctx: CommandContext[UnitOfWork], command: List) -> Reply:
    """List a page of the group's polls, optionally filtered by status or by words of the question."""
    state = command.state.value if command.state else ""
    group, limit = ctx.group, ON_PAGE if ctx.is_page else LISTED
    offset = (command.page - 1) * limit
    matches = polls.list_polls(
        ctx.tx, group.id, command.state, ctx.person.id, limit + 1, offset, command.search, ctx.begins
    )
    next_button = make_next_page_button(
        Text("Next", context="page"), List.path, group.id, command.page, state=state, search=command.search
    )
    more_button = next_button if len(matches) > limit else None
    listed_polls = matches[:limit]
    outcomes = outcomes_of(ctx.tx, listed_polls, public=ctx.is_outside)
    if ctx.is_page:
        title = Text("Polls of {group}", group=group.name)
        entries = tuple(page.entry(poll, outcomes.get(poll.id)) for poll in listed_polls)
        return Reply(search_page(title, "poll list", command.search, entries, more_button))
    return Reply(lists.listed(listed_polls, outcomes, group, more_button))


def on_group_page(ctx: CommandContext[UnitOfWork]) -> Iterable[Block]:
    """Yield the open polls for the group's page, earliest deadline first.

    The public sees the calls that it can respond to at the top.
    """
    if ctx.group.stage is GroupStatus.CLOSED:
        return
    rows = polls.list_polls(ctx.tx, ctx.group.id, PollStatus.OPEN, ctx.person.id, ON_PAGE, since=ctx.begins)
    rows.sort(key=lambda poll: poll.closes_at)
    public_calls = [poll for poll in rows if poll.asks_everybody and not poll.purpose and ctx.is_public]
    if public_calls:
        yield Heading(Text("What do you think?"))
        yield from (page.invitation(poll) for poll in public_calls)
    if others := [poll for poll in rows if poll not in public_calls]:
        yield Heading(Text("Being decided") if ctx.is_public else Text("Also open"))
    for poll in others:
        if poll.asks_everybody:
            yield page.entry(poll)
        else:
            yield page.entry(poll, None, voted(ctx.tx, poll), roll_total(get_roll(poll)).seats)
    if ctx.is_public and not rows:
        yield Heading(Text("Being decided"))
        yield Paragraph(Text("Nothing is open now. The next poll appears here and in the feed."))


def polls_to_vote_on(ctx: CommandContext[UnitOfWork]) -> Reply:
    """List the polls that await the caller's vote, for `/vote` without arguments."""
    group = (("group", str(ctx.group.id)),) if ctx.group_or_none else ()
    return Reply(
        tuple(
            lists.to_vote_on(list_polls_awaiting_vote(ctx)[0], Button(Text("Show polls"), "poll list", group))
        )
    )
