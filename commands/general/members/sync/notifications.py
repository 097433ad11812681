"""What coordinators hear of members who are gone, and facilitators of coordinators who are."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from bot.blocks import make_button
from bot.framework import buttons
from bot.framework.context import CommandContext
from bot.framework.inbox import InboxItem
from bot.i18n import Bold, LazyText, Plural, Text
from bot.rendering import phrases
from bot.rendering.phrases import list_with_overflow
from storage.groups import groups
from storage.members import role_mappings, sync_state
from storage.session import UnitOfWork

NAMED = 5
"""People whose names are told. More are counted."""


def needs(ctx: CommandContext[UnitOfWork]) -> Iterable[InboxItem]:
    """For all groups that the person coordinates, or has to coordinate now."""
    assert ctx.person.id is not None, "somebody for whom things can wait"
    led = {mine.id: mine.name for mine in groups.list_for_person(ctx.tx, ctx.person.id) if mine.coordinates}
    for group_id, name in sync_state.stands_in(ctx.tx, ctx.person.id):
        manage = make_button(Text("Manage group"), "manage", group_id)
        yield InboxItem(Text("Nobody coordinates {group} now. You can.", group=name), (manage,), page=manage)
        led[group_id] = name
    here = ctx.group_or_none
    for group_id, name in led.items():
        elsewhere = "" if here and here.id == group_id else name
        yield from _gone(ctx.tx, group_id, elsewhere)
        yield from _deleted(ctx.tx, group_id, elsewhere)


def _gone(tx: UnitOfWork, group_id: int, elsewhere: str) -> Iterator[InboxItem]:
    """One line for all who left, and one for all who lost their role."""
    everybody = sync_state.gone(tx, group_id)
    for lost_role in (False, True):
        gone = [each for each in everybody if each.lost_role is lost_role]
        if not gone:
            continue
        left = Plural("{n} member left the channel:", "{n} members left the channel:", n=len(gone))
        if lost_role:
            left = Plural("{n} member lost their role:", "{n} members lost their role:", n=len(gone))
        told = phrases.join_lines(
            Text(
                "{left} {names}.",
                left=Bold(left),
                names=list_with_overflow([each.name for each in gone], NAMED),
            ),
            Text("They cannot read or vote until they are back."),
        )
        who = "|".join(f"#{each.number}" for each in gone)
        show = make_button(Text("Show members"), "member list", group_id)
        remove = make_button(Text("Remove them"), "member remove", group_id, who=who)
        key = f"{'roleless' if lost_role else 'gone'} {group_id}"
        yield InboxItem(phrases.with_group_name(elsewhere, told), (show, remove), key=key, page=show)


def _deleted(tx: UnitOfWork, group_id: int, elsewhere: str) -> Iterator[InboxItem]:
    """Roles that somebody deleted on their platform."""
    for role in role_mappings.gone(tx, group_id):
        gone = Text("{role} is gone.", role=role.name)
        members = Plural("Its {n} member can still vote.", "Its {n} members can still vote.", n=role.members)
        told: LazyText = Text("{gone} {members}", gone=Bold(gone), members=members) if role.members else gone
        choose = make_button(Text("Choose a role"), "place role", group_id, old=role.key)
        yield InboxItem(
            phrases.with_group_name(elsewhere, told),
            (choose,),
            key=f"role {role.key}",
            page=buttons.make_members_button(group_id),
        )
