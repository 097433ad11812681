"""A group's glossary of its own terms, which `/help WORD` also searches."""

from __future__ import annotations
from bot.framework import hooks
from bot.framework.feature import Feature
from bot.framework.feature import Handler
from bot.framework.feature import Lookup
from bot.i18n import Text
from commands.general.groups.glossary import commands
from commands.general.groups.glossary import handlers
from storage.session import UnitOfWork
from commands.general.groups.glossary import lookup
from commands.general.groups.glossary import permissions

_GUARDS = {"word": permissions.may_change}

feature = Feature[UnitOfWork](
    name="glossary",
    description=Text("words that the group has explained"),
    commands=(
        Handler(commands.List, handlers.list_words),
        Handler(commands.Add, handlers.add, customize_form=handlers.add_window, undo=handlers.take_back),
        Handler(
            commands.Edit, handlers.edit, _GUARDS, customize_form=handlers.window, undo=handlers.take_back
        ),
        Handler(commands.Remove, handlers.remove, _GUARDS, undo=handlers.take_back),
    ),
    entities=(
        Lookup(
            commands.WORD,
            lookup.find,
            lookup.suggest,
            lambda entry: str(entry.term),
            which=Text("Which word do you mean?"),
        ),
    ),
    hooks=(hooks.group_page(handlers.on_group_page),),
    audit={
        "glossary.added": Text("Word explained"),
        "glossary.changed": Text("Meaning of a word changed"),
        "glossary.removed": Text("Word removed from the glossary"),
    },
)
