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
_WHICH = EntityParam(WORD, description=Text("which word"), label=Text("Word"), bare=True)
_MEANING = LongTextParam(description=Text("what it means"), label=Text("What does it mean?"), max_length=500)


class Add(Command):
    path = "glossary add"
    title, submit = Text("Explain a word"), Text("Save")
    description = Text("Explain a word for the group")
    form = ("word", "meaning")
    begins = (NewMenuItem(Text("Word for the glossary"), Text("Explain it for newcomers."), order=200),)
    example = Text('/glossary add PDP "Policy development process"')

    word: Annotated[
        str,
        TextParam(
            description=Text("a word, or several in quotes"), label=Text("Word"), max_length=560, bare=True
        ),
    ]
    """Without quotes the meaning comes with it, and the window parts them."""
    meaning: Annotated[str, _MEANING]


class Edit(Command):
    path = "glossary edit"
    title, submit = Text("Change meaning"), Text("Save")
    description = Text("Change what a word means")
    example = Text('/glossary edit PDP "How our policies are made"')

    word: Annotated[Word, EntityParam(WORD, description=Text("which word"), label=Text("Word"), bare=True)]
    meaning: Annotated[str, _MEANING]


class Remove(Command):
    path = "glossary remove"
    title, submit = Text("Remove word"), Text("Remove word")
    description = Text("Remove a word from the glossary")
    ends = True
    example = "/glossary remove PDP"

    word: Annotated[Word, _WHICH]


class List(Command):
    path = "glossary"
    aliases = ("glossary list", "glossary show")
    title = Text("Glossary")
    description = Text("See the words that the group has explained")
    menu = Menu.MORE
    permission = Permission.ANYONE
    read_only = True
    window = True
    example = "/glossary"

    search: Annotated[str, TextParam(description=Text("only entries with these words"), max_length=60)] = ""
    page: Annotated[int, IntParam(description=Text("page of a long list"), min_value=1, max_value=1000)] = 1
