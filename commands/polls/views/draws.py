"""Views of ties and of the verifiable draws (RFC 3797) that break them."""

from __future__ import annotations

from functools import partial

from bot.blocks import Block, FieldList, Paragraph, StatusLine
from bot.framework.calls import button_for
from bot.framework.inbox import InboxItem, make_version
from bot.i18n import Code, LazyText, Text, join_and, to_text
from commands.common.delivery import policies
from commands.polls.commands.managing import BreakTie
from commands.polls.domain.details import PollDetails
from commands.polls.views import labels
from commands.polls.views.requests import make_poll_item
from storage.polls.ties import PollTie


def make_tie_inbox_item(tie: PollTie) -> InboxItem:
    """Build the inbox item that asks for a draw's sources of randomness, or for their values."""
    label = Text("Enter numbers") if tie.draw_sources else Text("Break tie")
    return make_poll_item(
        tie.poll,
        Text("Enter the published random numbers") if tie.draw_sources else Text("Break the tie"),
        button_for(label, partial(BreakTie, poll=tie.poll), tie.group_id),
        news=Text("This poll ended in a tie."),
        key=tie.poll.key,
        version=make_version("tie", bool(tie.draw_sources)),
        policy=policies.PUBLIC_REQUEST,
    )


def render_tie_details(details: PollDetails) -> tuple[Block, ...]:
    """Render the next step of an announced draw, or everything that is needed to repeat its draw."""
    tie = details.tie
    if tie is None:
        return ()
    if tie.drawn_order:
        return (FieldList(_list_draw_fields(details, tie)), Paragraph(_format_repeat_instructions(tie)))
    if tie.draw_sources:
        return (FieldList(_list_announcement_fields(details, tie)), Paragraph(_NEXT_STEP_NOTICE))
    return ()  # The outcome says who can break the tie.


_NEXT_STEP_NOTICE = Text(
    "Once these sources publish their random numbers, a facilitator will enter them. Anyone can then"
    " verify the draw using the RFC 3797 method."
)


def render_draw_announcement(details: PollDetails) -> tuple[Block, ...]:
    """Render the announcement of a coming draw, for the channel and for the person who announced it."""
    tie = details.tie
    assert tie is not None, "the poll has a tie"
    status_line = StatusLine(Text("A random draw will break the tie:"), details.poll.question)
    return status_line, FieldList(_list_announcement_fields(details, tie)), Paragraph(_NEXT_STEP_NOTICE)


def format_draw_for_minutes(details: PollDetails) -> LazyText | None:
    """Describe a completed draw for the minutes. The result is None if there was none."""
    tie = details.tie
    if tie is None or not tie.drawn_order:
        return None
    return Text(
        "The tie was broken by a random draw (RFC 3797) based on {sources}, with the numbers"
        " {values}. The order drawn was {order}.",
        sources=join_and(*tie.draw_sources),
        values=join_and(*(Code(value) for value in tie.draw_values)),
        order=join_and(*(labels.format_choice(details.poll.options, choice) for choice in tie.drawn_order)),
    )


def _list_announcement_fields(details: PollDetails, tie: PollTie) -> tuple[tuple[LazyText, LazyText], ...]:
    numbered = (
        Text("{n} {name}", n=number, name=labels.format_choice(details.poll.options, choice))
        for number, choice in enumerate(tie.tied_options, 1)
    )
    rows: list[tuple[LazyText, LazyText]] = [
        (Text("Options"), to_text(join_and(*numbered))),
        (Text("Sources of random numbers"), to_text(join_and(*tie.draw_sources))),
    ]
    if tie.previous_draw_sources:
        rows.append(
            (
                Text("Previous sources of random numbers"),
                to_text(join_and(*tie.previous_draw_sources)),
            )
        )
    return tuple(rows)


def _list_draw_fields(details: PollDetails, tie: PollTie) -> tuple[tuple[LazyText, LazyText], ...]:
    drawn = join_and(*(labels.format_choice(details.poll.options, choice) for choice in tie.drawn_order))
    return (
        (Text("Order of the draw"), to_text(drawn)),
        *_list_announcement_fields(details, tie),
        (Text("Published numbers"), to_text(join_and(*tie.draw_values))),
    )


def format_verify_command(tie: PollTie) -> Text:
    """Format the command line that repeats a draw."""
    flags = " ".join(f'--source "{value}"' for value in tie.draw_values)
    return Text("convenor draw --pool FILE {numbers} --pick {n}", numbers=flags, n=len(tie.tied_options))


def _format_repeat_instructions(tie: PollTie) -> LazyText:
    return Text(
        "Among tied options, the one drawn first wins. To verify the draw, list the options in a file,"
        " one per line, and run: {command}",
        command=Code(format_verify_command(tie)),
    )
