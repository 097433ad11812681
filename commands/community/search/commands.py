"""The declaration of the search command."""

from typing import Annotated

from bot.framework.commands import Command, FormSpec, Menu, MenuItem, Page, Permission
from bot.framework.params import PickerOption, TextParam
from bot.i18n import Text


class Search(Command):
    path = "search"
    aliases = ("find",)
    title = Text("Search")
    description = Text("Search polls, decisions, action items and their discussions")
    permission = Permission.ANYONE
    read_only = True
    long_running = True
    example = "/search community networks"
    form = FormSpec(Text("Search"), ("text",))
    entry_points = (MenuItem(Menu.MORE), Page("search"))

    text: Annotated[
        str, TextParam(description=Text("the words to search for"), max_length=200), PickerOption(is_required=True)
    ] = ""
