"""What people see of elections and terms."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from bot.blocks import Block, Button, Buttons, Entry, Paragraph, State, button
from bot.boundary import Reply
from bot.commands import Need
from bot.offers import undo
from bot.people import Role
from bot.text import Arg, At, Bold, Plural, Text, When, Words, listing, verbatim
from bot.text.phrases import first_few, lines, of_group, said, sentence, who, with_commas
from bot.text.seat_words import in_a_row, role_words, term_day, with_term
from storage.groups.seats import MemberSeat
from storage.groups.terms import Position
from storage.polls.elections import Candidate, Election, Stage
from storage.polls.polls import PollBase

NAMED = 20
"""Names in one sentence. Others are counted."""
_AGAIN = Text("Ask again")


def _button(poll: PollBase, label: Words, path: str, **values: str) -> Button:
    return button(label, path, poll.group_id, poll=poll.key, **values)


def details_button(poll: PollBase) -> Button:
    return _button(poll, Text("Details"), "poll show")


def vote_button(poll: PollBase) -> Button:
    return _button(poll, Text("Show the vote"), "poll show")


def again_button(poll: PollBase, label: Words = _AGAIN) -> Button:
    return _button(poll, label, "election again")


def stand_button(poll: PollBase, *, has_stood: bool = False) -> Button:
    return _button(
        poll, Text("Edit statement") if has_stood else Text("Stand"), "election stand", window="yes"
    )


def withdraw_button(poll: PollBase) -> Button:
    return _button(poll, Text("Stand no longer"), "election withdraw")


def elect_button(group_id: int) -> Button:
    return button(Text("New election"), "election open", group_id)


def names(holders: Sequence[MemberSeat]) -> Words:
    return Text("{answers}.", answers=first_few([seat.name for seat in holders], NAMED))


def place(election: Election) -> Words:
    return with_term(role_words(election.gives), election.until)


def holder(seat: MemberSeat) -> Words:
    if seat.term_until is None or seat.role is not Role.COORDINATOR:
        return who(seat.name)
    return Text("{name}, until {day}", name=seat.name, day=term_day(seat.term_until))


# The election


def about(election: Election, going: Sequence[MemberSeat]) -> Paragraph:
    """`going`: whose places it is about."""
    texts: list[Words] = [
        Plural("{n} place: {place}.", "{n} places: {place}.", n=election.places, place=place(election))
    ]
    if going:
        texts.append(Text("These terms end with the result: {names}", names=names(going)))
    if election.per_organisation:
        texts.append(
            Plural(
                "One organisation has {n} place at most.",
                "One organisation has {n} places at most.",
                n=election.per_organisation,
            )
        )
    return Paragraph(lines(*texts))


def posted(poll: PollBase, election: Election, going: Sequence[MemberSeat]) -> Reply:
    until = Text("People can stand until {closes}. Then members vote.", closes=At(poll.closes_at))
    back = undo("poll withdraw", ("group", str(poll.group_id)), ("poll", poll.key))
    summary = Paragraph(lines(about(election, going).text, until))
    return Reply((State(Text("Posted:"), verbatim(poll.question)), summary, Buttons(back)))


def question(standing: Sequence[str], election: Election) -> Words:
    """Where there is a place for everybody."""
    return Text(
        "Do you elect {names} as {role} until {day}?",
        names=listing(*standing),
        role=role_words(election.gives),
        day=term_day(election.until),
    )


def candidates(everybody: Sequence[Candidate], *, with_statements: bool, is_over: bool) -> Iterator[Block]:
    """After the vote, in the order of its result."""
    listed = (each for each in everybody if each.option or (each.stands and not is_over))
    for each in sorted(listed, key=lambda each: (not each.rank, each.rank)):
        notes: list[Arg] = [each.organisation] if each.organisation else []
        if each.term > 1:
            notes.append(in_a_row(each.term))
        if each.stage == Stage.WITHDREW or not (each.role or each.rank):
            notes.append(Text("no longer standing"))
        if each.stage == Stage.FOLLOWED:
            notes.append(Text("followed later"))
        name = Bold(who(each.name))
        title = (
            Text("{name}: {term}.", name=name, term=with_commas(notes)) if notes else Text("{who}", who=name)
        )
        yield Paragraph(lines(title, said(each.statement)) if each.statement and with_statements else title)


def stands(poll: PollBase, statement: str) -> Reply:
    buttons = Buttons((stand_button(poll, has_stood=True), withdraw_button(poll)))
    return Reply((State(Text("You stand:"), verbatim(poll.question)), Paragraph(said(statement)), buttons))


def withdrew(poll: PollBase, back: Sequence[Button]) -> Reply:
    return Reply((State(Text("You stand no longer:"), verbatim(poll.question)), Buttons(tuple(back))))


def can_stand(poll: PollBase, elsewhere: str) -> Need:
    closes = When(poll.closes_at)
    text = Text("{question} Stand by {closes}.", question=Bold(sentence(poll.question)), closes=closes)
    until = of_group(elsewhere, Text("Stand by {closes}.", closes=At(poll.closes_at)))
    listed = Entry(poll.short, verbatim(poll.question), until, poll.closes_at, buttons=(stand_button(poll),))
    buttons = stand_button(poll), details_button(poll)
    return Need(
        of_group(elsewhere, text), buttons, due=poll.closes_at, at_once=False, has_card=True, page=listed
    )


# Later


def next_in_vote(
    poll: PollBase, leaver: Candidate, follower: Candidate, equals: Sequence[str], elsewhere: str
) -> Need:
    """`equals`: the names of all who are next, with the follower."""
    text = Text(
        "{who} left a place early. Next in the vote was {name}.",
        who=who(leaver.name),
        name=Bold(follower.name),
    )
    if len(equals) > 1:
        text = Text(
            "{who} left a place early. Next in the vote, and equal: {names}. {name} stood first.",
            who=who(leaver.name),
            names=listing(*equals),
            name=Bold(follower.name),
        )
    buttons = (
        _button(poll, Text("Ask {name}", name=follower.name), "election follow", step="ask"),
        _button(poll, Text("Leave it free"), "election follow", step="free"),
    )
    return Need(of_group(elsewhere, text), buttons, key=f"{poll.key} {follower.participant}", page=poll.short)


def asked_to_follow(poll: PollBase, election: Election, elsewhere: str) -> Need:
    text = Text("A place is free, and you were next in the vote: {place}.", place=Bold(place(election)))
    buttons = (
        _button(poll, Text("Accept"), "election follow", step="accept"),
        _button(poll, Text("Decline"), "election follow", step="decline"),
    )
    return Need(of_group(elsewhere, text), buttons, names=True, key=f"{poll.key} follow", page=poll.short)


def stay(coordinators: Sequence[str]) -> Words:
    return Text("Coordinators stay until members have voted: {names}.", names=listing(*coordinators))


def released(
    going: Sequence[MemberSeat], staying: Sequence[str], group_id: int, back: Sequence[Button]
) -> Reply:
    texts: list[Words] = []
    for role, label in (
        (Role.MEMBER, Text("Members from now on:")),
        (Role.OBSERVER, Text("Observers from now on:")),
    ):
        if some := [seat for seat in going if Position.after_term(seat).role is role]:
            texts.append(Text("{label} {names}", label=Bold(label), names=names(some)))
    if staying:
        return Reply.of(lines(*texts, stay(staying)), *back, elect_button(group_id))
    return Reply.of(lines(*texts), *back)
