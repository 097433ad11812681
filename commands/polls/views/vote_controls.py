"""The text, buttons and menus with which people vote, on a card, in an inbox or in a reply."""

import re
from collections.abc import Sequence
from functools import partial

from bot.blocks import (
    Block,
    Button,
    ButtonRow,
    Quote,
    Select,
    to_blocks,
)
from bot.domain.polls.choices import list_option_keys
from bot.domain.polls.methods import ABSTAIN, OBJECT, VotingMethod
from bot.framework.calls import SELECTED, button_for, select_for, unparsed
from bot.i18n import LazyText, Text
from bot.i18n.input_words import matches_any_translation
from bot.rendering.truncation import truncate_text
from commands.governance.objections.commands import RaiseObjection
from commands.polls.commands.editing import AddPollOption
from commands.polls.commands.voting import CastVote
from commands.polls.domain.ballots import list_choices
from commands.polls.views import labels
from storage.polls.polls import Poll

MAX_INLINE_TEXT_LENGTH = 600
"""The most characters of a text that a card or a notification shows."""
MAX_OPTION_BUTTONS = 4
"""The most options that get a button each. More are shown in a select menu."""
MAX_BUTTON_LABEL_LENGTH = 20
"""The longest option, in characters, that is shown on a button."""
BALLOT_FORM_PROMPTS = {
    VotingMethod.APPROVAL: (Text("You can choose more than one option."), Text("Choose options")),
    VotingMethod.RANKED: (Text("Rank the options in order of preference."), Text("Rank options")),
    VotingMethod.SCORE: (Text("Score each option from 0 to 5."), Text("Enter scores")),
    VotingMethod.AVAILABILITY: (Text("Choose all the times when you are available."), Text("Choose times")),
}
"""For each method that needs a ballot form, the instruction and the label of the button that opens it."""
_DETAILS_LABEL = Text("Details")
_ADD_OPTION_LABEL = Text("Add option")


def is_shown_in_full(poll: Poll) -> bool:
    """Return whether a card or a notification has room for all that is voted on, and so may have vote buttons."""
    return len(poll.text) <= MAX_INLINE_TEXT_LENGTH


def render_text(poll: Poll, *, is_full: bool = False) -> tuple[Block, ...]:
    """Quote a poll's text and its link. Unless `is_full`, a long text is cut to its first paragraph."""
    text = poll.text
    if len(text) > MAX_INLINE_TEXT_LENGTH and not is_full:
        body = re.sub(r"(?m)^#+ .*", "", text).strip()  # A heading alone would say nothing.
        text = truncate_text(body.partition("\n\n")[0], MAX_INLINE_TEXT_LENGTH)
    return to_blocks([Quote(text, is_markdown=True) if text else None, Quote(poll.link) if poll.link else None])


def render_inline_controls(poll: Poll) -> ButtonRow | Select:
    """Render what follows `render_text`: the vote controls, or **Read and vote** if there is more to read."""
    return render_vote_controls(poll) if is_shown_in_full(poll) else ButtonRow([labels.make_read_button(poll)])


def render_vote_controls(poll: Poll) -> ButtonRow | Select:
    """Render a button for each choice, a select menu, or the buttons that open a ballot form."""
    if poll.collects_answers:
        return ButtonRow(labels.make_response_buttons(poll))
    choices = list_choices(poll.rules, poll.options)
    if poll.method.has_custom_options and not _offers_abstention(poll):
        choices = list_option_keys(poll.options)
    if poll.method in BALLOT_FORM_PROMPTS:
        abstain = _make_choice_button(poll, ABSTAIN) if ABSTAIN in choices else None
        return ButtonRow([labels.make_vote_button(poll, get_ballot_form_title(poll)), abstain])
    if poll.method.has_custom_options:
        if not can_use_buttons(poll):
            return _make_choice_select(poll, Text("Choose one option"), choices)
    elif len(choices) > MAX_OPTION_BUTTONS:
        return _make_choice_select(poll, Text("Choose your position"), choices)
    return ButtonRow(_make_choice_button(poll, choice) for choice in choices)


def _offers_abstention(poll: Poll) -> bool:
    """Return whether a poll with its own options shows **Abstain**, which would mean nothing in a plain quick poll."""
    rules = poll.rules
    return poll.is_proposal or bool(rules.threshold or rules.stakeholder_threshold) or rules.has_any_quorum


def make_object_button(poll: Poll) -> Button:
    """Return the button that opens the form for an objection."""
    return button_for(Text("Object"), partial(RaiseObjection, poll=unparsed(poll.key)), poll.group_id)


def _make_choice_button(poll: Poll, choice: str) -> Button:
    if choice == OBJECT:
        return make_object_button(poll)
    return labels.make_vote_button(poll, labels.format_button_label(poll.options, choice), choice=choice)


def _make_choice_select(poll: Poll, label: LazyText, choices: Sequence[str]) -> Select:
    options = ((labels.format_button_label(poll.options, choice), choice) for choice in choices)
    return select_for(
        label,
        partial(CastVote, poll=unparsed(poll.key), hash=poll.current_text_digest, choice=SELECTED),
        poll.group_id,
        options,
    )


def can_use_buttons(poll: Poll) -> bool:
    """Return whether the options are few and short, and none is labelled like another button of the card."""
    limit = MAX_OPTION_BUTTONS - poll.rules.voters_add_options
    return len(poll.options) <= limit and not any(
        len(label) > MAX_BUTTON_LABEL_LENGTH
        or matches_any_translation(label, _DETAILS_LABEL.source)
        or matches_any_translation(label, _ADD_OPTION_LABEL.source)
        for label in poll.options
    )


def get_ballot_form_title(poll: Poll) -> LazyText:
    """Return the title of a poll's ballot form, which also labels the button that opens it."""
    if poll.rules.budget:
        return Text("Place dots")
    return BALLOT_FORM_PROMPTS[poll.method][1] if poll.method in BALLOT_FORM_PROMPTS else Text("Vote")


def make_add_option_button(poll: Poll) -> Button | None:
    """Build the button with which voters add an option, if the proposer allows it."""
    if not poll.rules.voters_add_options:
        return None
    return button_for(_ADD_OPTION_LABEL, partial(AddPollOption, poll=poll), poll.group_id)
