"""The commands behind an answer by e-mail."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

from bot.framework.buttons import LETTER_ANSWER, LETTER_COMMENT, LETTER_EXPOSED, LETTER_TEXT
from bot.framework.commands import Choice, Command, Flag, Line, Lines, Record, Right, Scope, Whole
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
    right = Right.ANYONE
    reads = True
    example = "/letter text P-1"

    poll: Annotated[Poll, Record("poll", about=Text("which poll, such as P-1"))]
    words: Annotated[int, Whole(about=Text("how many words at most"), least=1, most=300, hidden=True)] = 300
    read: Annotated[str, Line(about=Text("which text you have read"), hidden=True)] = ""


class OfLetter(Command):
    """Only the mailbox can tell of an e-mail."""

    right = Right.PLACE
    scope = Scope.NONE

    letter: Annotated[str, Line(about=Text("the mark of our e-mail"))]


class Answer(OfLetter):
    path = LETTER_ANSWER
    about = Text("Take an answer to an e-mail")

    message: Annotated[str, Line(about=Text("its Message-ID"), most=500)]
    text: Annotated[str, Lines(about=Text("what was written"), most=TEXT)] = ""
    sender: Annotated[str, Line(about=Text("another address from which it came"))] = ""
    files: Annotated[bool, Flag(about=Text("whether something is attached"))] = False
    indirect: Annotated[bool, Flag(about=Text("whether it answers another e-mail in the thread"))] = False


class Comment(OfLetter):
    path = LETTER_COMMENT
    about = Text("Take an answer on a mailing list as a comment")

    text: Annotated[str, Lines(about=Text("what was written"), most=TEXT)]
    name: Annotated[str, Line(about=Text("from whom it claims to come"))]
    sender: Annotated[str, Line(about=Text("from whom it claims to come"))] = ""


class Exposed(OfLetter):
    path = LETTER_EXPOSED
    about = Text("End an e-mail that reached a mailing list")


class Post(Command):
    path = "letter post"
    about = Text("Vote or comment with what you wrote in an e-mail")
    title, submit = Text("Is this your vote?"), Text("Vote")
    right = Right.ANYONE
    form = ("choice", "text")
    example = "/letter post P-1 yes"

    poll: Annotated[Poll, Record("poll", about=Text("which poll, such as P-1"), label=Text("Poll"))]
    choice: Annotated[str, Line(about=Text("your answer"), bare=True)] = ""
    text: Annotated[str, Lines(about=Text("what you wrote"), most=TEXT)] = ""
    way: Annotated[Way, Choice(about=Text("a vote, a comment or an objection"), of=Way)] = Way.VOTE
    read: Annotated[str, Line(about=Text("which text you have read"), hidden=True)] = ""
