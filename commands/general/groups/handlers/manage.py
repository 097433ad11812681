"""`/manage`: everything about running a group, from one menu. Where no group meets, it starts one."""

from __future__ import annotations

from bot.blocks import Button, Heading, Paragraph, button
from bot.errors import WindowNeeded, not_allowed
from bot.framework.buttons import menu
from bot.framework.commands import Menu
from bot.framework.error_replies import no_group, role_needed
from bot.framework.feature import Call
from bot.framework.permissions import in_menu
from bot.i18n import Text, verbatim
from bot.models.interactions import Reply
from bot.models.members import Role, Stage
from commands.general.groups.commands import Create, Manage
from storage.groups import groups
from storage.groups.groups import Membership
from storage.session import Session

_FIRST = ("member list", "group charter", "rota next", "digest now")
"""What stands first in the menu; the rest comes in the order of the features."""

_MOST = 4
"""Groups to which the channel can be added with one press."""
_OF_ADMINISTRATORS = ("member list", "group home")
"""To appoint a coordinator, and to free a channel."""


def manage(call: Call[Session], command: Manage) -> Reply:
    group = call.group_or_none
    if not call.request.where.is_private and (group is None or group.stage is Stage.CLOSED):
        return _begin(call)
    if group is None:
        return _choose(call)
    if not call.coordinates and not call.request.known.administrator:
        raise not_allowed(role_needed(call, Role.COORDINATOR))
    buttons = sorted(in_menu(call, Menu.MANAGE), key=_place)
    if not call.coordinates:
        buttons = [each for each in buttons if each.path in _OF_ADMINISTRATORS]
    return Reply((Heading(Text("Manage {group}", group=group.name)), menu(Text("Choose"), buttons)))


def _begin(call: Call[Session]) -> Reply:
    """Starts a group in this channel. Somebody who coordinates a group can also add the channel to that group."""
    add = [
        button(Text("Add it to {group}", group=each.name), "group home", each.id, change="add")
        for each in _coordinated(call)
    ]
    if not add:
        raise WindowNeeded(Create.path)
    start = Button(Text("Start a group"), Create.path)
    return Reply.of(Text("No group meets in this channel."), start, *add[:_MOST])


def _choose(call: Call[Session]) -> Reply:
    """In a private message of somebody who coordinates several groups."""
    mine = [button(verbatim(each.name), Manage.path, each.id) for each in _coordinated(call)]
    if not mine:
        raise no_group(call, "")
    return Reply((Paragraph(Text("Which group do you mean?")), menu(Text("Choose"), mine)))


def _coordinated(call: Call[Session]) -> list[Membership]:
    mine = groups.groups_of(call.tx, call.person.id) if call.person.id is not None else []
    return [each for each in mine if each.coordinates]


def _place(each: Button) -> int:
    return _FIRST.index(each.path) if each.path in _FIRST else len(_FIRST)
