"""Views of polls that are open to the public: comment periods, sign-on letters and nominations."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from bot.blocks import (
    Block,
    Breakdown,
    Button,
    ButtonRow,
    FieldList,
    Footnote,
    Heading,
    Paragraph,
    Quote,
    StatusLine,
    Tone,
)
from bot.framework.buttons import form, make_command_menu, make_inverse_buttons
from bot.framework.feature import RelatedDetails
from bot.i18n import Bold, LazyText, Plural, RelativeTime, ShortDateTime, Text, verbatim
from bot.models.members import Group
from bot.rendering.phrases import end_sentence, join_lines, name_or_erased
from commands.polls.models import PollDetails
from commands.polls.rules.methods import VotingMethod
from commands.polls.views import elections, labels, open_letter
from commands.polls.views.details import labelled
from commands.polls.views.labels import make_poll_button
from commands.polls.views.translations import in_each_language
from storage.objections.comments import Heard
from storage.polls.polls import Poll
from storage.polls.states import PollStatus


def card(details: PollDetails, page: str) -> tuple[Block, ...]:
    """Render the card of a public consultation. `page_url` is its web page, or "" if it has none."""
    poll, comment_counts = details.poll, details.heard
    read_buttons = (
        (make_poll_button(poll, Text("Read comments"), "objection list"),)
        if comment_counts and comment_counts.comments
        else ()
    )
    buttons = ButtonRow(
        (*_ways_to_answer(poll), *read_buttons, make_poll_button(poll, Text("Details"), "poll show"))
    )
    heading = Heading(verbatim(poll.question))
    footer_sentences = (
        *((Text("On the web: {page}.", page=page),) if page else ()),
        labels.asked_by(details.opener),
    )
    if poll.state != PollStatus.OPEN:
        return (
            heading,
            *_standing(details),
            buttons,
            Footnote(labels.join_sentences(*footer_sentences), poll.short),
        )
    footer = Footnote(labels.join_sentences(_until(details), *footer_sentences), poll.short, Tone.OPEN)
    return heading, Paragraph(_invites(details)), buttons, footer


def notification(poll: Poll) -> LazyText:
    """Format the push notification that invites comments, signatures or nominations."""
    if poll.method == VotingMethod.NAMES:
        return elections.notification(poll)
    question, closes = end_sentence(poll.question), RelativeTime(poll.closes_at)
    if _is_letter(poll):
        return Text("{question} Sign by {closes}.", question=question, closes=closes)
    return Text("{question} Comment by {closes}.", question=question, closes=closes)


def _is_letter(poll: Poll) -> bool:
    return poll.method == VotingMethod.SIGNATURES


def _ways_to_answer(poll: Poll) -> tuple[Button, ...]:
    if poll.state != PollStatus.OPEN:
        return ()
    if poll.method == VotingMethod.NAMES:
        return (elections.stand_button(poll),)
    if _is_letter(poll):
        return (open_letter.sign_button(poll),)
    return (make_poll_button(poll, Text("Comment"), "objection raise", kind="comment"),)


def _standing(details: PollDetails) -> Iterable[Block]:
    """Render the outcome, the opening time, or the deadline with the responses so far."""
    poll = details.poll
    if details.outcome is not None:
        yield details.outcome.line
    elif poll.state == PollStatus.SCHEDULED:
        yield StatusLine(None, _planned(poll), Tone.OPEN)
    else:
        yield StatusLine(None, join_lines(_invites(details), _until(details)), Tone.OPEN)


def _invites(details: PollDetails) -> LazyText:
    poll = details.poll
    if poll.method == VotingMethod.NAMES:
        return elections.who_stands(details.candidates)
    invitation = Text("Everybody can sign.") if _is_letter(poll) else Text("Everybody can comment.")
    return Text("{everybody} You need not join.", everybody=Bold(invitation))


def _until(details: PollDetails) -> LazyText:
    return labels.join_sentences(
        Text("Closes {closes}.", closes=RelativeTime(details.poll.closes_at)), *_counted(details)
    )


def _planned(poll: Poll) -> LazyText:
    if _is_letter(poll):
        return Text("Everybody can sign from {opens}.", opens=ShortDateTime(poll.opens_at))
    return Text("Everybody can comment from {opens}.", opens=ShortDateTime(poll.opens_at))


def _counted(details: PollDetails) -> tuple[LazyText, ...]:
    comment_counts = details.heard
    if details.poll.method == VotingMethod.NAMES:
        return (elections.THEN,)
    if details.signed is not None:
        return (open_letter.how_many(details.signed),)
    if comment_counts is None or not comment_counts.comments:
        return ()
    return (
        Plural(
            "{n} comment, {answered} answered.",
            "{n} comments, {answered} answered.",
            n=comment_counts.comments,
            answered=comment_counts.answered,
        ),
    )


def shown(
    details: PollDetails,
    parts: Iterable[Poll],
    signatories: Iterable[Block],
    within: RelatedDetails,
    manage: Sequence[Button],
    group: Group | None = None,
) -> tuple[Block, ...]:
    """Render the details of a public consultation.

    Args:
        details: The poll and its current state.
        items: Its items, if it is a multipart poll.
        signatories: The rendered signatories of a sign-on letter.
        related: The comments, and anything else that other features add.
        manage_buttons: The commands that the viewer may use as a manager.
        group: The group, when rendering a web page. Each item then links to a comment form.
    """
    poll = details.poll
    blocks: list[Block] = [Heading(verbatim(poll.question)), *_standing(details)]
    if details.outcome and details.outcome.why:
        blocks.append(details.outcome.why)
    closed_rows = (
        ((Text("Closed"), Text("{at}", at=ShortDateTime(poll.closes_at))),) if details.is_over else ()
    )
    blocks.append(
        FieldList(((Text("Asked by"), name_or_erased(details.opener)), *closed_rows, *labelled(poll)))
    )
    if poll.text:
        blocks.append(Quote(verbatim(poll.text)))
    if poll.translations:
        blocks.append(in_each_language(poll, whole=group is not None))
    blocks += (_part(item, group) for item in parts)
    blocks += _opinions(details.heard) if details.heard else signatories
    blocks += within.blocks
    if within.buttons:
        blocks.append(ButtonRow(within.buttons))
    if manage:
        blocks.append(make_command_menu(Text("Manage this call"), manage))
    return tuple(blocks)


def _part(part: Poll, group: Group | None) -> Paragraph:
    title = Bold(Text("{number} {title}", number=part.part, title=part.question))
    texts: list[LazyText] = [verbatim(part.text)] if part.text else []
    if group is not None:
        arguments = {"poll": part.short.partition(".")[0], "part": part.part, "kind": "comment"}
        comment = form(Text("Comment"), group.address, "objection raise", **arguments)
        texts.append(Text("{comment}", comment=comment))
    return Paragraph(join_lines(Text("{title}", title=title), *texts))


def _opinions(heard: Heard) -> Iterable[Block]:
    """Render how many comments take each position, with a note that comments are not votes."""
    if not heard.good + heard.changes + heard.not_good:
        return
    rows = (
        (Text("Good as it is"), heard.good),
        (Text("Good with changes"), heard.changes),
        (Text("Not good"), heard.not_good),
    )
    yield Breakdown((Text("comments"),), tuple((label, (number,)) for label, number in rows))
    yield Paragraph(Text("Comments are not votes."))


def posted(poll: Poll) -> tuple[Block, ...]:
    """Render the confirmation for the member who opened a public consultation."""
    until: LazyText = Text("Everybody can comment until {closes}.", closes=ShortDateTime(poll.closes_at))
    if poll.state == PollStatus.SCHEDULED:
        until = _planned(poll)
    elif _is_letter(poll):
        until = Text("Everybody can sign until {closes}.", closes=ShortDateTime(poll.closes_at))
    undo = make_inverse_buttons("poll withdraw", ("group", str(poll.group_id)), ("poll", poll.key))
    buttons = (*undo, make_poll_button(poll, Text("Edit"), "poll amend", window="yes"))
    return StatusLine(Text("Posted:"), verbatim(poll.question)), Paragraph(until), ButtonRow(buttons)
