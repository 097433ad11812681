"""The button with which any feature asks for a disclosure."""

from functools import partial
from typing import Final

from bot.blocks import Button
from bot.domain.disclosures import DisclosureQuestion
from bot.framework.calls import button_for, unparsed
from bot.i18n import Text
from commands.governance.disclosures.commands import Disclose

_BUTTON_LABELS: Final = {
    DisclosureQuestion.IMPACT: Text("State who is affected"),
    DisclosureQuestion.AI: Text("State use of AI"),
    DisclosureQuestion.JURISDICTION: Text("Add jurisdiction"),
    DisclosureQuestion.INTEREST: Text("Declare interest"),
    DisclosureQuestion.CAPACITY: Text("State capacity"),
    DisclosureQuestion.CONTACT: Text("Record contact"),
    DisclosureQuestion.PROPOSAL: Text("Respond"),
}


def make_disclose_button(question: DisclosureQuestion, group_id: int, poll_key: str = "") -> Button:
    """Make the button that opens the form of a question, in general or for one poll."""
    call = partial(Disclose, poll=unparsed(poll_key or None), question=question)
    return button_for(_BUTTON_LABELS[question], call, group_id)
