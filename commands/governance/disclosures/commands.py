"""The declaration of `/disclose`, and the button with which any feature offers it."""

from functools import partial
from typing import Annotated, Final

from bot.blocks import Button
from bot.domain.disclosures import DisclosureQuestion
from bot.framework.calls import button_for, unparsed
from bot.framework.commands import Command, FormSpec, Permission
from bot.framework.params import BoolParam, ChoiceParam, EntityParam, LongTextParam, TextParam, ValueSyntax
from bot.i18n import Text
from bot.rendering.disclosure_labels import QUESTION_LABELS
from commands.governance.disclosures.domain import ANSWER_CHOICES, MAX_JURISDICTION_LENGTH, MAX_NOTE_LENGTH
from storage.polls.polls import Poll

POLL_OR_DECISION_KIND: Final = "poll or decision"
"""The entity type of a poll that may also be named by the id of its decision."""

_BUTTON_LABELS: Final = {
    DisclosureQuestion.IMPACT: Text("State who is affected"),
    DisclosureQuestion.AI: Text("State use of AI"),
    DisclosureQuestion.JURISDICTION: Text("Add jurisdiction"),
    DisclosureQuestion.INTEREST: Text("Declare interest"),
    DisclosureQuestion.CAPACITY: Text("State capacity"),
    DisclosureQuestion.CONTACT: Text("Record contact"),
    DisclosureQuestion.PROPOSAL: Text("Respond"),
}


class Disclose(Command):
    path = "disclose"
    title = Text("Disclosure")
    description = Text("Declare an interest, or answer another question that the group asks")
    permission = Permission.OBSERVER
    allows_api_tokens = True
    example = Text('/disclose interest "I advise two providers."')
    form = FormSpec(Text("Save"), ("poll", "note", "recuse"))

    question: Annotated[
        DisclosureQuestion,
        ChoiceParam(
            description=Text("the question that you are answering"),
            label=Text("Question"),
            choices=DisclosureQuestion,
            labels=tuple(QUESTION_LABELS.items()),
            aliases=((DisclosureQuestion.INTEREST, "member"),),
        ),
    ]
    answer: Annotated[
        str,
        LongTextParam(
            description=Text("your answer"),
            label=Text("Your answer"),
            max_length=2000,
            keywords=ANSWER_CHOICES,
        ),
    ]
    poll: Annotated[
        Poll | None,
        EntityParam(
            POLL_OR_DECISION_KIND,
            description=Text("the poll or decision concerned; leave blank for a general answer"),
            label=Text("Poll"),
            syntax=ValueSyntax.NAME,
        ),
    ] = None
    note: Annotated[
        str,
        LongTextParam(
            description=Text("a note on the use of AI or on a jurisdiction"),
            label=Text("Note"),
            max_length=MAX_NOTE_LENGTH,
        ),
    ] = ""
    jurisdiction: Annotated[
        str,
        TextParam(
            description=Text("the jurisdiction, such as a country"),
            label=QUESTION_LABELS[DisclosureQuestion.JURISDICTION],
            max_length=MAX_JURISDICTION_LENGTH,
            is_keyword_only=True,
        ),
    ] = ""
    recuse: Annotated[
        bool | None,
        BoolParam(
            description=Text("whether to recuse yourself from this poll"),
            label=Text("Your vote"),
            hint=Text("A recusal is final if the poll is scored."),
            checkbox_label=Text("I recuse myself from this poll"),
            is_keyword_only=True,
        ),
    ] = None


def make_disclose_button(question: DisclosureQuestion, group_id: int, poll_key: str = "") -> Button:
    """Make the button that opens the form of a question, in general or for one poll."""
    call = partial(Disclose, poll=unparsed(poll_key or None), question=question)
    return button_for(_BUTTON_LABELS[question], call, group_id)
