"""Groups: starting one, its channels and settings, its end."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.context import CommandContext
from bot.framework.feature import AnonymousAuditText, Feature, Handler, Lookup, MessageType
from bot.i18n import Text
from commands.general.groups import commands
from commands.general.groups.handlers import (
    channels,
    create,
    dead_letters,
    mailing_lists,
    manage,
    settings,
    show_and_close,
)
from storage.engine import dead_letters as given_up
from storage.engine import outages
from storage.session import UnitOfWork


def _frees(ctx: CommandContext[UnitOfWork], path: str) -> bool:
    """An administrator of the server or workspace can free a channel."""
    return path == commands.Home.path and ctx.request.known.administrator


feature = Feature[UnitOfWork](
    name="group",
    description=Text("groups: start one, its channels and settings"),
    commands=(
        Handler(commands.Manage, manage.manage),
        Handler(commands.Create, create.create, customize_form=create.window),
        Handler(commands.Show, show_and_close.show),
        Handler(commands.List, show_and_close.show_list),
        Handler(commands.Set, settings.set_settings, customize_form=settings.window),
        Handler(commands.Home, channels.home, customize_form=channels.window),
        Handler(commands.Allow, mailing_lists.allow),
        Handler(commands.Resend, dead_letters.resend),
        Handler(commands.Close, show_and_close.close, possible=show_and_close.may_close),
    ),
    entities=(Lookup(commands.HOME, channels.find, channels.suggest, channels.typed_name),),
    messages=(
        MessageType(channels.FREED, channels.freed_post),
        MessageType(mailing_lists.ASKS, mailing_lists.question, on_lists=True),
        MessageType(settings.PUBLIC, settings.public_post),
        MessageType(show_and_close.CLOSED, show_and_close.closing_post),
    ),
    hooks=(
        hooks.inbox(
            dead_letters.away, dead_letters.needs, precheck=(given_up.IN_OWN_HOMES, outages.IN_OWN_GROUPS)
        ),
        hooks.permission_grant(_frees),
    ),
    audit={
        "group.created": Text("Group started"),
        "group.set": Text("Setting changed"),
        "group.renamed": Text("Stakeholder group renamed"),
        "group.home": Text("Channels changed"),
        "group.freed": AnonymousAuditText(Text("Channel freed by an administrator")),
        "group.closed": Text("Group closed"),
    },
)
