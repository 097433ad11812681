"""The commands about a group's glossary, as people type them."""

from typing import Annotated, Final

from bot.framework.commands import (
    Command,
    EntityParam,
    IntParam,
    LongTextParam,
    Menu,
    NewMenuItem,
    Permission,
    TextParam,
)
from bot.i18n import Text
from storage.groups.glossary import Word

WORD: Final = "glossary word"
_WHICH = EntityParam(WORD, about=Text("which word"), label=Text("Word"), bare=True)
_MEANING = LongTextParam(about=Text("what it means"), label=Text("What does it mean?"), most=500)


class Add(Command):
    path = "glossary add"
    title, submit = Text("Explain a word"), Text("Save")
    about = Text("Explain a word for the group")
    form = ("word", "meaning")
    begins = (NewMenuItem(Text("Word for the glossary"), Text("Explain it for newcomers."), order=200),)
    example = Text('/glossary add PDP "Policy development process"')

    word: Annotated[
        str, TextParam(about=Text("a word, or several in quotes"), label=Text("Word"), most=560, bare=True)
    ]
    """Without quotes the meaning comes with it, and the window parts them."""
    meaning: Annotated[str, _MEANING]


class Edit(Command):
    path = "glossary edit"
    title, submit = Text("Change meaning"), Text("Save")
    about = Text("Change what a word means")
    example = Text('/glossary edit PDP "How our policies are made"')

    word: Annotated[Word, EntityParam(WORD, about=Text("which word"), label=Text("Word"), bare=True)]
    meaning: Annotated[str, _MEANING]


class Remove(Command):
    path = "glossary remove"
    title, submit = Text("Remove word"), Text("Remove word")
    about = Text("Remove a word from the glossary")
    ends = True
    example = "/glossary remove PDP"

    word: Annotated[Word, _WHICH]


class List(Command):
    path = "glossary"
    also = ("glossary list", "glossary show")
    title = Text("Glossary")
    about = Text("See the words that the group has explained")
    menu = Menu.MORE
    right = Permission.ANYONE
    reads = True
    window = True
    example = "/glossary"

    search: Annotated[str, TextParam(about=Text("only entries with these words"), most=60)] = ""
    page: Annotated[int, IntParam(about=Text("page of a long list"), least=1, most=1000)] = 1
