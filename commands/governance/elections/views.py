"""Rendering of elections and terms of office."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from bot.blocks import Block, Button, ButtonRow, ListItem, Paragraph, StatusLine, make_button
from bot.framework.buttons import make_inverse_buttons
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Plural, RelativeTime, ShortDateTime, Text, TextArg, join_and, verbatim
from bot.models.interactions import Reply
from bot.models.members import Role
from bot.rendering.phrases import (
    end_sentence,
    join_commas,
    join_lines,
    list_with_overflow,
    name_or_erased,
    text_or_erased,
    with_group_name,
)
from bot.rendering.role_labels import format_role, in_a_row, term_day, with_term
from storage.elections import Candidate, CandidateStatus, Election
from storage.members.memberships import Member
from storage.members.terms_of_office import Office
from storage.polls.polls import PollBase

NAMED = 20
"""Names that are listed in one sentence. Any others are only counted."""
_AGAIN = Text("Ask again")
NOMINATE = Text("Nominate somebody")


def _button(poll: PollBase, label: LazyText, path: str, **values: str) -> Button:
    return make_button(label, path, poll.group_id, poll=poll.key, **values)


def details_button(poll: PollBase) -> Button:
    """Make the button that shows a poll's details."""
    return _button(poll, Text("Details"), "poll show")


def vote_button(poll: PollBase) -> Button:
    """Make the button that leads from the call for nominations to the vote."""
    return _button(poll, Text("Show the vote"), "poll show")


def again_button(poll: PollBase, label: LazyText = _AGAIN) -> Button:
    """Make the button that repeats a failed election."""
    return _button(poll, label, "election again")


def stand_button(poll: PollBase, *, has_stood: bool = False) -> Button:
    """Make the button that opens the form for standing, or for editing one's statement."""
    return _button(
        poll, Text("Edit statement") if has_stood else Text("Stand"), "election stand", window="yes"
    )


def nominate_button(poll: PollBase) -> Button:
    """Make the button that nominates another member."""
    return _button(poll, NOMINATE, "election nominate")


def decline_button(poll: PollBase) -> Button:
    """Make the button that declines a nomination or a vacant seat."""
    return _button(poll, Text("Decline"), "election withdraw")


def make_answer_buttons(poll: PollBase) -> tuple[Button, ...]:
    """Return the buttons that answer a nomination or the offer of a vacant seat."""
    return _button(poll, Text("Accept"), "election stand"), decline_button(poll)


def withdraw_button(poll: PollBase) -> Button:
    """Make the button that withdraws the caller's candidacy."""
    return _button(poll, Text("Stand no longer"), "election withdraw")


def elect_button(group_id: int) -> Button:
    """Make the button that opens a new election."""
    return make_button(Text("New election"), "election open", group_id)


def names(holders: Sequence[Member]) -> LazyText:
    """Format members' names as a sentence, abbreviating a long list."""
    return Text("{answers}.", answers=list_with_overflow([member.name for member in holders], NAMED))


def place(election: Election) -> LazyText:
    """Format the role that an election awards, with the end of its term."""
    return with_term(format_role(election.gives), election.until)


def holder(seat: Member) -> LazyText:
    """Format a member's name, adding the end of the term for a coordinator who has one."""
    if seat.term_until is None or seat.role is not Role.COORDINATOR:
        return name_or_erased(seat.name)
    return Text("{name}, until {day}", name=seat.name, day=term_day(seat.term_until))


def about(election: Election, going: Sequence[Member]) -> Paragraph:
    """Render the number of seats, the outgoing holders and the affiliation limit."""
    texts: list[LazyText] = [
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
    return Paragraph(join_lines(*texts))


def posted(poll: PollBase, election: Election, going: Sequence[Member]) -> Reply:
    """Render the confirmation that nominations have opened, with an Undo button."""
    deadline = Text(
        "People can stand until {closes}. Then members vote.", closes=ShortDateTime(poll.closes_at)
    )
    undo_buttons = make_inverse_buttons("poll withdraw", ("group", str(poll.group_id)), ("poll", poll.key))
    summary = Paragraph(join_lines(about(election, going).text, deadline))
    return Reply((StatusLine(Text("Posted:"), verbatim(poll.question)), summary, ButtonRow(undo_buttons)))


def question(standing: Sequence[str], election: Election) -> LazyText:
    """Format the yes/no question of an election with a single candidate."""
    return Text(
        "Do you elect {names} as {role} until {day}?",
        names=join_and(*standing),
        role=format_role(election.gives),
        day=term_day(election.until),
    )


def candidates(everybody: Sequence[Candidate], *, with_statements: bool, is_over: bool) -> Iterator[Block]:
    """Render a paragraph for each candidate, in the order of the result once there is one."""
    listed = (candidate for candidate in everybody if candidate.option or (candidate.stands and not is_over))
    for candidate in sorted(listed, key=lambda candidate: (not candidate.rank, candidate.rank)):
        notes: list[TextArg] = [candidate.organisation] if candidate.organisation else []
        if candidate.term > 1:
            notes.append(in_a_row(candidate.term))
        if candidate.stage == CandidateStatus.WITHDREW or not (candidate.role or candidate.rank):
            notes.append(Text("no longer standing"))
        if candidate.stage == CandidateStatus.FOLLOWED:
            notes.append(Text("followed later"))
        name = Bold(name_or_erased(candidate.name))
        title = (
            Text("{name}: {term}.", name=name, term=join_commas(notes)) if notes else Text("{who}", who=name)
        )
        yield Paragraph(
            join_lines(title, text_or_erased(candidate.statement))
            if candidate.statement and with_statements
            else title
        )


def stands(poll: PollBase, statement: str) -> Reply:
    """Render the confirmation that the caller is a candidate."""
    buttons = ButtonRow((stand_button(poll, has_stood=True), withdraw_button(poll)))
    quoted = (Paragraph(text_or_erased(statement)),) if statement else ()
    return Reply((StatusLine(Text("You stand:"), verbatim(poll.question)), *quoted, buttons))


def withdrew(poll: PollBase, back: Sequence[Button]) -> Reply:
    """Render the confirmation that the caller has withdrawn."""
    return Reply((StatusLine(Text("You stand no longer:"), verbatim(poll.question)), ButtonRow(tuple(back))))


def can_stand(poll: PollBase, elsewhere: str) -> InboxItem:
    """Render the inbox item that invites a member to stand for election."""
    closes = RelativeTime(poll.closes_at)
    text = Text("{question} Stand by {closes}.", question=Bold(end_sentence(poll.question)), closes=closes)
    deadline = with_group_name(elsewhere, Text("Stand by {closes}.", closes=ShortDateTime(poll.closes_at)))
    list_item = ListItem(
        poll.short, verbatim(poll.question), deadline, poll.closes_at, buttons=(stand_button(poll),)
    )
    buttons = stand_button(poll), details_button(poll)
    return InboxItem(
        with_group_name(elsewhere, text),
        buttons,
        due=poll.closes_at,
        at_once=False,
        has_card=True,
        page=list_item,
    )


def render_nomination(poll: PollBase, nominator: str, reason: str, elsewhere: str) -> InboxItem:
    """Render the inbox item that asks a nominee to accept."""
    text: LazyText = Text(
        "{name} has nominated you: {question} Answer by {closes}.",
        name=name_or_erased(nominator),
        question=Bold(end_sentence(poll.question)),
        closes=RelativeTime(poll.closes_at),
    )
    return InboxItem(
        with_group_name(elsewhere, join_lines(text, text_or_erased(reason)) if reason else text),
        make_answer_buttons(poll),
        due=poll.closes_at,
        has_reminder=True,
        key=f"{poll.key} nomination",
        page=poll.short,
    )


def render_vacancy(
    poll: PollBase, leaver: Candidate, successor: Candidate, tied: Sequence[str], elsewhere: str
) -> InboxItem:
    """Render the inbox item that informs coordinators of a vacancy. `tied` names others of the successor's rank."""
    text: LazyText = Text(
        "{who} has vacated a seat. It has been offered to {name}, who was next in the vote.",
        who=name_or_erased(leaver.name),
        name=Bold(successor.name),
    )
    if tied:
        tie = Text(
            "{name} was tied with {names}, and stood first.", name=successor.name, names=join_and(*tied)
        )
        text = join_lines(text, tie)
    key = f"{poll.key} {successor.participant}"
    return InboxItem(with_group_name(elsewhere, text), (details_button(poll),), key=key, page=poll.short)


def render_offer(poll: PollBase, election: Election, deadline: datetime, elsewhere: str) -> InboxItem:
    """Render the inbox item that offers a vacant seat."""
    text = Text(
        "A seat is vacant, and you were next in the vote: {place}. Answer by {deadline}.",
        place=Bold(place(election)),
        deadline=RelativeTime(deadline),
    )
    return InboxItem(
        with_group_name(elsewhere, text),
        make_answer_buttons(poll),
        due=deadline,
        has_reminder=True,
        names=True,
        key=f"{poll.key} offer",
        page=poll.short,
    )


def stay(coordinators: Sequence[str]) -> LazyText:
    """Format the notice that coordinators remain in office until members have voted."""
    return Text("Coordinators stay until members have voted: {names}.", names=join_and(*coordinators))


def released(going: Sequence[Member], staying: Sequence[str], group_id: int, back: Sequence[Button]) -> Reply:
    """Render the new roles of those whose terms were ended, and the coordinators who remain."""
    texts: list[LazyText] = []
    for role, label in (
        (Role.MEMBER, Text("Members from now on:")),
        (Role.OBSERVER, Text("Observers from now on:")),
    ):
        if affected := [member for member in going if Office.after_term(member).role is role]:
            texts.append(Text("{label} {names}", label=Bold(label), names=names(affected)))
    if staying:
        return Reply.of(join_lines(*texts, stay(staying)), *back, elect_button(group_id))
    return Reply.of(join_lines(*texts), *back)
