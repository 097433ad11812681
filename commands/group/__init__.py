"""Groups: starting one, its channels and settings, its end."""

from __future__ import annotations

from bot.feature import AnonymousEntry, Call, Feature, Handler, Lookup, Message, Overview
from bot.text import Text
from commands.group import commands, founding, handlers, homes, mailing_lists, manage, settings, undelivered
from storage import outages
from storage import undelivered as given_up
from storage.session import Session


def _frees(call: Call[Session], path: str) -> bool:
    """An administrator of the server or workspace can free a channel."""
    return path == commands.Home.path and call.request.known.administrator


feature = Feature[Session](
    name="group",
    about=Text("groups: start one, its channels and settings"),
    commands=(
        Handler(commands.Manage, manage.manage),
        Handler(commands.Create, founding.create, window=founding.window),
        Handler(commands.Show, handlers.show),
        Handler(commands.List, handlers.show_list),
        Handler(commands.Set, settings.set_settings, window=settings.window),
        Handler(commands.Home, homes.home, window=homes.window),
        Handler(commands.Allow, mailing_lists.allow),
        Handler(commands.Resend, undelivered.resend),
        Handler(commands.Close, handlers.close, possible=handlers.may_close),
    ),
    records=(Lookup(commands.HOME, homes.find, homes.suggest, homes.typed_name),),
    messages=(
        Message(homes.FREED, homes.freed_post),
        Message(mailing_lists.ASKS, mailing_lists.question, on_lists=True),
        Message(settings.PUBLIC, settings.public_post),
        Message(handlers.CLOSED, handlers.closing_post),
    ),
    overview=Overview(
        waits=(undelivered.away, undelivered.needs), sought=(given_up.IN_OWN_HOMES, outages.IN_OWN_GROUPS)
    ),
    permissions=(_frees,),
    entries={
        "group.created": Text("Group started"),
        "group.set": Text("Setting changed"),
        "group.renamed": Text("Stakeholder group renamed"),
        "group.home": Text("Channels changed"),
        "group.freed": AnonymousEntry(Text("Channel freed by an administrator")),
        "group.closed": Text("Group closed"),
    },
)
