"""Groups: creation, settings, channels and closing. Subfeatures: `subgroups` and `glossary`."""

from __future__ import annotations

from bot.framework import hooks
from bot.framework.feature import AnonymousAuditText, Feature, Handler, Lookup, MessageType
from bot.i18n import Text
from commands.general.groups import commands, lookup, notifications, permissions
from commands.general.groups.handlers import (
    channels,
    create,
    mailing_lists,
    manage,
    settings,
    show_and_close,
)
from storage.engine import dead_letters, outages
from storage.session import UnitOfWork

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
        Handler(commands.Resend, channels.resend),
        Handler(commands.Close, show_and_close.close, possible=permissions.may_close),
    ),
    entities=(Lookup(commands.HOME, lookup.find, lookup.suggest, lookup.typed_name),),
    messages=(
        MessageType(notifications.FREED, notifications.freed_post),
        MessageType(notifications.ASKS, notifications.question, on_lists=True),
        MessageType(notifications.PUBLIC, notifications.public_post),
        MessageType(notifications.CLOSED, notifications.closing_post),
    ),
    hooks=(
        hooks.inbox(
            notifications.away,
            notifications.needs,
            precheck=(dead_letters.IN_OWN_HOMES, outages.IN_OWN_GROUPS),
        ),
        hooks.permission_grant(permissions.can_free_channel),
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
