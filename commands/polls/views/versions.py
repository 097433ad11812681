"""Differences between versions, an earlier version, and the buttons that confirm a vote."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, Heading, Quote, to_blocks
from bot.contracts.interactions import Form
from bot.framework.calls import button_for
from bot.i18n import Changed, LazyText, Quoted, Text, to_text
from bot.rendering.phrases import format_name_or_placeholder, join_lines, join_sentences
from commands.polls.commands.viewing import PollSectionChoice, ShowPoll
from commands.polls.domain.versions import Passage, TextChange, Version
from commands.polls.domain.votes import KEEP_CURRENT_VOTE_CHOICE
from commands.polls.views import labels
from storage.polls.poll_changes import PollChange
from storage.polls.polls import Poll

MAX_DIFFERENCE_LENGTH = 1200
"""The characters of a difference, with its markup, that fit into a notification on every platform."""
_MARKUP_LENGTH = 8


def fits_in_notification(passages: Sequence[Passage]) -> bool:
    """Return whether a notification can show a whole difference."""
    return sum(len(text) + _MARKUP_LENGTH for passage in passages for _, text in passage) <= MAX_DIFFERENCE_LENGTH


def format_difference(passages: Sequence[Passage]) -> LazyText | None:
    """Quote the changed lines with their deletions and insertions, or return None if there are none."""
    return to_text(Quoted(format_passages(passages))) if passages else None


def format_passages(passages: Sequence[Passage]) -> LazyText:
    """Format one or more changed lines with their deletions and insertions."""
    lines = [
        join_sentences(*(text if kind == "kept" else Changed(text, kind == "inserted") for kind, text in passage))
        for passage in passages
    ]
    return join_lines(*lines)


def format_note(change: PollChange) -> LazyText:
    """Quote the note that an editor wrote to the voters."""
    return Text("{name}: “{note}”", name=format_name_or_placeholder(change.actor_name), note=change.reason)


def make_keep_button(poll: Poll) -> Button:
    """Build the button that confirms an outdated vote, for the current text only."""
    return labels.make_vote_button(poll, Text("Keep my vote"), choice=KEEP_CURRENT_VOTE_CHOICE)


def make_confirmation_buttons(poll: Poll, text_change: TextChange | None) -> tuple[Button, ...]:
    """Build a notification's buttons for a vote that can be kept. Changes that it cannot show must be read first."""
    if text_change is None or not text_change.can_keep_vote:
        return ()
    if not fits_in_notification(text_change.passages):
        return (labels.make_read_button(poll),)
    return make_keep_button(poll), labels.make_vote_button(poll, Text("Change vote"), open_form=True)


def make_version_button(poll: Poll, number: int) -> Button:
    """Build the button that shows one version."""
    show = partial(ShowPoll, poll=poll, section=PollSectionChoice.VERSION, page=number)
    return button_for(Text("Read version {n}", n=number), show, poll.group_id)


def render_version(poll: Poll, version: Version) -> tuple[Block, ...]:
    """Render a version's texts and what it changed, with buttons for its neighbours."""
    wording = version.wording
    neighbours = [number for number in (version.number - 1, version.number + 1) if 1 <= number <= poll.version_number]
    return to_blocks(
        [
            Heading(wording.question),
            Text("Version {n} of {total}", n=version.number, total=poll.version_number),
            Quote(wording.text, is_markdown=True) if wording.text else None,
            wording.link,
            join_lines(*map(labels.format_option, wording.options)) if wording.options else None,
            Text("Changes in this version:") if version.passages else None,
            format_difference(version.passages),
            ButtonRow(make_version_button(poll, number) for number in neighbours),
        ]
    )


def add_text_digest_to_form(form: Form, poll: Poll) -> Form:
    """Attach the poll's current digest to a form, so that an edit before it is submitted is detected."""
    return replace(form, hidden_values=(*form.hidden_values, ("hash", poll.current_text_digest)))
