"""Finds objections, shows them in the details of their poll, and tells who has to answer."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import groupby, islice

from bot.blocks import Block, Heading
from bot.errors import invalid_argument, not_found
from bot.framework.context import CommandContext
from bot.framework.feature import RelatedDetails, SuggestionFilter, passes_guard
from bot.framework.inbox import InboxItem
from bot.framework.summaries import MinutesLine, StakeholderShare, SummaryContext, SummaryItem
from bot.i18n import LazyText, Text
from bot.models.interactions import Reply, Suggestion
from bot.models.members import Role
from bot.parse.tokenizer import parse_id_number, parse_item_id
from commands.governance.objections import permissions
from commands.governance.objections.commands import UNRESOLVED, ObjectionKind, Resolution, Show
from commands.governance.objections.handlers import anonymous, available_buttons, comment_impact
from commands.governance.objections.handlers import comments as comment_lists
from commands.governance.objections.views import cards, public_comments
from commands.polls.api.voting import author, guests
from storage import audit
from storage.db.normalize import filter_matches
from storage.members import memberships
from storage.objections import comments, objections
from storage.objections.objections import Objection, ObjectionStatus, Supporter
from storage.polls import polls
from storage.polls.polls import Poll
from storage.session import UnitOfWork

SUGGESTED = 25
MOST_COMMENTS = 50
"""Among the objections to a poll."""
MOST_NEEDS, MOST_PARTS = 10, 200
"""Things that wait for somebody, and objections to parts that make one of them."""


def find(ctx: CommandContext[UnitOfWork], typed: str, is_key: bool) -> Objection:
    """An objection of this group, by its own id or by that of its poll."""
    tx, group_id = ctx.tx, ctx.group.id
    if is_key:
        found = objections.by_key(tx, group_id, typed)
    elif typed.strip()[:1] in "pP":
        found = _against(ctx, typed)
    else:
        found = objections.by_number(tx, group_id, parse_id_number(typed, "o"))
    if found is None:
        raise not_found(Text("There is no such objection here."))
    return found


def _against(ctx: CommandContext[UnitOfWork], typed: str) -> Objection | None:
    """One's own against this poll, or the only one that is open: comments come after objections. Raises CommandError
    where it may be any of several."""
    number, part = parse_item_id(typed, "p")
    me, poll = guests.own_number(ctx), polls.find_by_number(ctx.tx, ctx.group.id, number, None, part)
    raised = _raised(ctx.tx, poll) if poll else []
    matches = [each for each in raised if each.state in UNRESOLVED]
    matches = [each for each in matches if each.raised_by == me] or matches
    matches = [each for each in matches if each.kind == ObjectionKind.OBJECTION] or matches
    if len(matches) > 1:
        answers = ((cards.label(each), each.short) for each in matches)
        raise invalid_argument("objection", Text("Which one do you mean?"), *answers)
    return matches[0] if matches else None


def _raised(tx: UnitOfWork, poll: Poll) -> list[Objection]:
    """All objections, and the newest comments."""
    return [*objections.list_for_poll(tx, poll.id), *comments.newest(tx, poll.id, MOST_COMMENTS)]


def suggest(ctx: CommandContext[UnitOfWork], typed: str, suits: SuggestionFilter) -> Sequence[Suggestion]:
    """Open ones first, then the newest."""
    if ctx.group_or_none is None:
        return ()
    newest = objections.newest(ctx.tx, ctx.group.id, 4 * SUGGESTED)
    newest = [each for each in newest if each.state != ObjectionStatus.HIDDEN]
    matches = filter_matches(newest, typed, suits, lambda each: f"{each.short} {each.text}")
    matches.sort(key=lambda each: each.state not in UNRESOLVED)
    return [Suggestion(each.short, cards.label(each)) for each in matches[:SUGGESTED]]


# In the details of their poll


def within(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """The newest, open ones first, each with what this reader can do. A menu opens the others."""
    if poll.asks_everybody:
        return comment_lists.within(ctx, poll, has_form=_can_write(ctx, poll))
    return _with_changes(ctx, poll) if poll.follows else _usual(ctx, poll)


def _with_changes(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    """Everybody has commented on an earlier version."""
    usual = _usual(ctx, poll)
    return replace(usual, blocks=(*comment_impact.what_changed(ctx, poll), *usual.blocks))


def _usual(ctx: CommandContext[UnitOfWork], poll: Poll) -> RelatedDetails:
    raised = _raised(ctx.tx, poll)
    if ctx.is_page:  # There each part has its own.
        raised = [each for each in raised if each.poll_id == poll.id]
    comment = public_comments.comment_form(poll) if _can_write(ctx, poll) else ()
    if not raised:
        return RelatedDetails(comment)
    supporters = objections.supporters(ctx.tx, poll.id)
    raised.sort(key=lambda each: (not each.is_open, -each.number))
    seen = raised if ctx.is_page else raised[: cards.SHOWN]  # Disagreement is never folded away for good.
    blocks = [block for each in seen for block in _shown(ctx, each, supporters, of_whole=poll.parts > 0)]
    if ctx.is_page:
        return RelatedDetails((Heading(Text("What people say")), *blocks, *comment))
    return RelatedDetails((*blocks, *((cards.menu(raised),) if len(raised) > cards.SHOWN else ())))


def _can_write(ctx: CommandContext[UnitOfWork], poll: Poll) -> bool:
    """Whether it is the page of the whole, and comments from there reach us."""
    arrives = ctx.membership_or_none is not None or (ctx.web is not None and ctx.web.mails)
    is_whole = poll.part_of is None
    return ctx.is_page and arrives and is_whole and passes_guard(permissions.may_comment_on, ctx, poll)


def show(ctx: CommandContext[UnitOfWork], command: Show) -> Reply:
    supporters = objections.supporters(ctx.tx, command.objection.poll_id)
    shown = _shown(ctx, command.objection, supporters, is_alone=True)
    if not ctx.is_page:
        return Reply(tuple(shown))
    entry = cards.entry(command.objection)
    return Reply((Heading(entry.title), *shown), entry=entry)


def _shown(
    ctx: CommandContext[UnitOfWork],
    objection: Objection,
    supporters: Sequence[Supporter],
    *,
    of_whole: bool = False,
    is_alone: bool = False,
) -> Iterable[Block]:
    if objection.state == ObjectionStatus.HIDDEN:
        return (public_comments.is_hidden(objection),)
    if objection.was_asked_for:
        return public_comments.shown(objection, available_buttons.what_can_be_done(ctx, objection))
    names = [each.name for each in supporters if each.objection_id == objection.id and not each.gone]
    buttons = list(available_buttons.what_can_be_done(ctx, objection))
    is_own = ctx.membership_or_none is not None and ctx.membership.number == objection.raised_by
    if is_alone and is_own and buttons and objection.poll_state == "open":
        buttons.append(cards.edit_own(objection))
    return cards.shown(objection, names, buttons, of_whole=of_whole)


# What waits


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """In all the person's groups: objections to answer, answers to their own, and what others did with these."""
    if ctx.person.id is None:
        return
    tx, person_id = ctx.tx, ctx.person.id
    for text in comments.to_answer(tx, person_id, MOST_NEEDS):
        yield public_comments.to_answer(text, comments.without_answer(tx, text.poll_id, 1)[0])
    by_card = groupby(
        objections.to_answer(tx, person_id, MOST_PARTS), lambda each: each.poll_key.partition(".")[0]
    )
    for key, against in islice(by_card, MOST_NEEDS):
        first, *others = against
        if others and first.poll_part:
            whole = polls.find_in_any_group(tx, key)
            assert whole is not None, "a poll is never deleted"
            yield cards.several_to_answer(whole, 1 + len(others))
            continue
        for each in (first, *others):
            yield (
                cards.from_list(each, treats=_treats(ctx, each)) if each.heard_at else cards.to_answer(each)
            )
    for each in objections.of_raiser(tx, person_id, ObjectionStatus.ANSWERED.value, MOST_NEEDS):
        yield public_comments.to_resolve(each) if each.was_asked_for else cards.to_resolve(each)
    for each in objections.without_name(tx, person_id, MOST_NEEDS):
        seat = memberships.find_latest(tx, each.group_id, person_id)
        if seat is not None and anonymous.author(ctx, each) == seat.number:
            yield cards.to_resolve(each) if each.state == ObjectionStatus.ANSWERED else cards.overruled(each)
    yield from map(
        cards.overruled, objections.of_raiser(tx, person_id, ObjectionStatus.OVERRULED.value, MOST_NEEDS)
    )
    for each in objections.settled_by(tx, person_id, Resolution.CHANGES.value, MOST_NEEDS):
        edited = audit.latest_of_kind(tx, each.group_id, each.poll, "poll.amended")
        if edited is None or edited.seq < each.answer_seq:
            yield cards.to_change(each)
    yield from map(cards.without_support, objections.lost_support_of(tx, person_id, MOST_NEEDS))


def _treats(ctx: CommandContext[UnitOfWork], comment: Objection) -> bool:
    """Whether the person can treat it as an objection, in its group."""
    inside = ctx.within(ctx.tx.context(ctx.account, ctx.request.channel, comment.group_id))
    seat = inside.membership_or_none
    return (
        seat is not None
        and seat.acts_as.rank >= Role.FACILITATOR.rank
        and passes_guard(permissions.require_can_convert, inside, comment)
    )


def coming(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """To coordinators: one line for each poll whose objections nobody has answered."""
    if not context.coordinates:
        return
    unanswered = objections.unanswered(context.tx, context.group.id)
    for _, against in groupby(unanswered, key=lambda each: each.poll_id):
        first, *others = against
        names = [author(each) for each in (first, *others)]
        yield SummaryItem(first.closes_at, cards.unanswered(first.question, names), urgent=True)


def topics(context: SummaryContext[UnitOfWork]) -> Iterable[SummaryItem]:
    """For a meeting: the proposals whose objections nobody has answered. A check-in is none."""
    unanswered = (
        each for each in objections.unanswered(context.tx, context.group.id) if not each.is_check_in
    )
    for _, against in groupby(unanswered, key=lambda each: each.poll_id):
        first, *others = against
        text = cards.how_many_wait(1 + len(others))
        card = ("poll card", first.poll_key)
        yield SummaryItem(first.closes_at, text, title=first.question, card=card, about=first.poll)
    for each in comments.of_group(context.tx, context.group.id):
        text, card = public_comments.how_many_wait(each.waiting), ("poll card", each.poll_key)
        yield SummaryItem(each.closes_at, text, title=each.question, card=card, about=f"P-{each.number}")


def in_minutes(
    say: Callable[[Objection], LazyText],
) -> Callable[[UnitOfWork, int, str, str], MinutesLine | None]:
    """Tells the minutes of a meeting of an objection, below the topic that has its poll."""

    def tell(tx: UnitOfWork, group_id: int, short: str, name: str) -> MinutesLine | None:
        objection = objections.by_number(tx, group_id, parse_id_number(short, "o"))
        return (
            MinutesLine(say(objection), objection.poll) if objection and not objection.is_check_in else None
        )

    return tell


def shares(context: SummaryContext[UnitOfWork]) -> Iterable[StakeholderShare]:
    """Who objected or commented."""
    yield StakeholderShare(
        Text("Commented"), dict(objections.counts(context.tx, context.group.id, context.since, context.until))
    )
