"""Declarations of the commands that handle replies by email."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

from bot.framework.buttons import LETTER_ANSWER, LETTER_COMMENT, LETTER_EXPOSED, LETTER_TEXT
from bot.framework.commands import Command, FormSpec, Permission, Scope
from bot.framework.params import BoolParam, ChoiceParam, EntityParam, IntParam, LongTextParam, TextParam
from bot.i18n import Text
from storage.polls.polls import Poll

TEXT = 2000
"""The characters of a reply that are read, which is also the limit for an objection."""


class Way(StrEnum):
    """What the text of a reply is submitted as."""

    VOTE = "vote"
    COMMENT = "comment"
    OBJECTION = "objection"


class ShowText(Command):
    path = LETTER_TEXT
    description = Text("Show what an e-mail says of a poll")
    permission = Permission.ANYONE
    read_only = True
    example = "/letter text P-1"

    poll: Annotated[Poll, EntityParam("poll", description=Text("which poll, such as P-1"))]
    words: Annotated[
        int, IntParam(description=Text("how many words at most"), min_value=1, max_value=300, hidden=True)
    ] = 300
    read: Annotated[str, TextParam(description=Text("which text you have read"), hidden=True)] = ""


class OfLetter(Command):
    """Base class of the commands that only the email adapter can run, about an email that the bot sent."""

    permission = Permission.PLACE
    scope = Scope.NONE

    letter: Annotated[str, TextParam(description=Text("the mark of our e-mail"))]


class Answer(OfLetter):
    path = LETTER_ANSWER
    description = Text("Take an answer to an e-mail")

    message: Annotated[str, TextParam(description=Text("its Message-ID"), max_length=500)]
    text: Annotated[str, LongTextParam(description=Text("what was written"), max_length=TEXT)] = ""
    sender: Annotated[str, TextParam(description=Text("another address from which it came"))] = ""
    files: Annotated[bool, BoolParam(description=Text("whether something is attached"))] = False
    indirect: Annotated[
        bool, BoolParam(description=Text("whether it answers another e-mail in the thread"))
    ] = False


class Comment(OfLetter):
    path = LETTER_COMMENT
    description = Text("Take an answer on a mailing list as a comment")

    text: Annotated[str, LongTextParam(description=Text("what was written"), max_length=TEXT)]
    name: Annotated[str, TextParam(description=Text("from whom it claims to come"))]
    sender: Annotated[str, TextParam(description=Text("from whom it claims to come"))] = ""


class Exposed(OfLetter):
    path = LETTER_EXPOSED
    description = Text("End an e-mail that reached a mailing list")


class Post(Command):
    path = "letter post"
    description = Text("Vote or comment with what you wrote in an e-mail")
    title = Text("Is this your vote?")
    permission = Permission.ANYONE
    example = "/letter post P-1 yes"
    form = FormSpec(Text("Vote"), ("choice", "text"))

    poll: Annotated[
        Poll, EntityParam("poll", description=Text("which poll, such as P-1"), label=Text("Poll"))
    ]
    choice: Annotated[str, TextParam(description=Text("your answer"), bare=True)] = ""
    text: Annotated[str, LongTextParam(description=Text("what you wrote"), max_length=TEXT)] = ""
    way: Annotated[Way, ChoiceParam(description=Text("a vote, a comment or an objection"), choices=Way)] = (
        Way.VOTE
    )
    read: Annotated[str, TextParam(description=Text("which text you have read"), hidden=True)] = ""
