"""The commands behind an answer by e-mail."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

from bot.framework.buttons import LETTER_ANSWER, LETTER_COMMENT, LETTER_EXPOSED, LETTER_TEXT
from bot.framework.commands import (
    BoolParam,
    ChoiceParam,
    Command,
    EntityParam,
    IntParam,
    LongTextParam,
    Permission,
    Scope,
    TextParam,
)
from bot.i18n import Text
from storage.polls.polls import Poll

TEXT = 2000
"""Characters that are read; an objection has as many."""


class Way(StrEnum):
    """As what a text is posted."""

    VOTE = "vote"
    COMMENT = "comment"
    OBJECTION = "objection"


class ShowText(Command):
    path = LETTER_TEXT
    about = Text("Show what an e-mail says of a poll")
    right = Permission.ANYONE
    reads = True
    example = "/letter text P-1"

    poll: Annotated[Poll, EntityParam("poll", about=Text("which poll, such as P-1"))]
    words: Annotated[int, IntParam(about=Text("how many words at most"), least=1, most=300, hidden=True)] = (
        300
    )
    read: Annotated[str, TextParam(about=Text("which text you have read"), hidden=True)] = ""


class OfLetter(Command):
    """Only the mailbox can tell of an e-mail."""

    right = Permission.PLACE
    scope = Scope.NONE

    letter: Annotated[str, TextParam(about=Text("the mark of our e-mail"))]


class Answer(OfLetter):
    path = LETTER_ANSWER
    about = Text("Take an answer to an e-mail")

    message: Annotated[str, TextParam(about=Text("its Message-ID"), most=500)]
    text: Annotated[str, LongTextParam(about=Text("what was written"), most=TEXT)] = ""
    sender: Annotated[str, TextParam(about=Text("another address from which it came"))] = ""
    files: Annotated[bool, BoolParam(about=Text("whether something is attached"))] = False
    indirect: Annotated[bool, BoolParam(about=Text("whether it answers another e-mail in the thread"))] = (
        False
    )


class Comment(OfLetter):
    path = LETTER_COMMENT
    about = Text("Take an answer on a mailing list as a comment")

    text: Annotated[str, LongTextParam(about=Text("what was written"), most=TEXT)]
    name: Annotated[str, TextParam(about=Text("from whom it claims to come"))]
    sender: Annotated[str, TextParam(about=Text("from whom it claims to come"))] = ""


class Exposed(OfLetter):
    path = LETTER_EXPOSED
    about = Text("End an e-mail that reached a mailing list")


class Post(Command):
    path = "letter post"
    about = Text("Vote or comment with what you wrote in an e-mail")
    title, submit = Text("Is this your vote?"), Text("Vote")
    right = Permission.ANYONE
    form = ("choice", "text")
    example = "/letter post P-1 yes"

    poll: Annotated[Poll, EntityParam("poll", about=Text("which poll, such as P-1"), label=Text("Poll"))]
    choice: Annotated[str, TextParam(about=Text("your answer"), bare=True)] = ""
    text: Annotated[str, LongTextParam(about=Text("what you wrote"), most=TEXT)] = ""
    way: Annotated[Way, ChoiceParam(about=Text("a vote, a comment or an objection"), of=Way)] = Way.VOTE
    read: Annotated[str, TextParam(about=Text("which text you have read"), hidden=True)] = ""
