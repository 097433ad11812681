"""The command declaration for disclosures."""

from typing import Annotated, Final

from bot.domain.disclosures import DisclosureQuestion
from bot.framework.commands import Command, FormSpec, Permission
from bot.framework.params import BoolParam, ChoiceParam, EntityParam, LongTextParam, TextParam, ValueSyntax
from bot.i18n import Text
from bot.rendering.disclosure_labels import QUESTION_LABELS
from commands.governance.disclosures.domain import ANSWER_CHOICES, MAX_JURISDICTION_LENGTH, MAX_NOTE_LENGTH
from storage.polls.polls import Poll

POLL_OR_DECISION_KIND: Final = "poll or decision"
"""The entity type of a poll that may also be named by the id of its decision."""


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
        TextParam(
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
            hint=Text("A recusal cannot be undone."),
            checkbox_label=Text("I recuse myself from this poll"),
            is_keyword_only=True,
        ),
    ] = None
