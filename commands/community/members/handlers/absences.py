"""Recording, changing and ending absences."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from itertools import islice

from bot.blocks import Block, Button, ButtonRow
from bot.contracts.interactions import Reply, RequestSource
from bot.dates.timezones import start_of_day
from bot.domain.members import GroupStatus
from bot.errors import CommandError, ErrorCode
from bot.framework.calls import button_for
from bot.framework.error_replies import no_group_error
from bot.framework.router import CommandRouter
from bot.framework.undo import UNDO_BUTTON
from bot.i18n import Text
from commands.common.context import Context
from commands.community.members import domain, selectors
from commands.community.members.commands import EndAbsence, SetAbsence
from commands.community.members.domain import TimeSpan
from commands.community.members.services import absences
from commands.community.members.views import absences as views
from storage.groups import groups
from storage.members import memberships
from storage.members.absences import list_absences

router = CommandRouter()
MAX_REPEAT_IN_OTHER_GROUP_BUTTONS = 3
"""The number of buttons that repeat a change in the caller's other groups."""


def show_absences(ctx: Context) -> Reply | None:
    """Show the caller's absences when the command has no arguments.

    Returns:
        None, so that the form opens, if there are no absences or a button was clicked.
    """
    if ctx.request.source is not RequestSource.CLICK and ctx.group_or_none is None and ctx.request.channel.is_private:
        group_contexts = groups.iter_caller_info_per_group(ctx.tx, ctx.account, ctx.person.id)
        replies = [reply for group_context in group_contexts if (reply := show_absences(ctx.for_group(group_context)))]
        blocks = dict.fromkeys(block for reply in replies for block in reply.blocks[:-1])
        private_buttons = (
            button_for(Text("End my absence"), EndAbsence),
            button_for(Text("Change"), SetAbsence),
        )
        return Reply((*blocks, ButtonRow(private_buttons))) if blocks else None
    if ctx.request.source is RequestSource.CLICK or ctx.group_or_none is None or ctx.membership_or_none is None:
        return None
    spans = list_absences(ctx.tx, ctx.membership.id, ctx.now)
    group_id = ctx.group.id
    buttons = (
        button_for(Text("End my absence"), EndAbsence, group_id),
        button_for(Text("Change"), SetAbsence, group_id),
    )
    return views.render_absences(spans, "", ctx.now, (), *buttons) if spans else None


@router.command(render_overview_without_arguments=show_absences, restores_rows=True)
def set_absence(ctx: Context, command: SetAbsence) -> Reply:
    """Add an absence, shorten one, or with `cancel` remove a time span from a member's absences.

    Outside a group it applies to all of the caller's groups. Only a coordinator can do it for somebody else.

    Raises:
        CommandError: The span has passed, is reversed or is too long, the member has too many absences or
            none to remove, or the caller may not change this member's.
    """
    if ctx.group_or_none is None:
        return _run_in_all_groups(ctx, lambda group_ctx: set_absence(group_ctx, command))
    member = selectors.get_member(ctx, command.who)
    is_own = member.id == ctx.membership.id

    span = command.since or start_of_day(ctx.now, ctx.locale.timezone), command.until
    before, after = absences.plan_absences(ctx, command, member, span)
    name = "" if is_own else member.name
    if after == before:
        return replace(views.render_absences(before, name, ctx.now, ()), error_code=ErrorCode.CONFLICT)
    consequences = absences.save_absences(ctx, member, after, span, cancel=command.cancel)
    buttons: tuple[Button, ...] = (UNDO_BUTTON,)
    if is_own:
        buttons += tuple(
            islice(_make_other_group_buttons(ctx, span, cancel=command.cancel), MAX_REPEAT_IN_OTHER_GROUP_BUTTONS)
        )
    return views.render_absences(after, name, ctx.now, consequences, *buttons)


@router.command(restores_rows=True)
def end_absence(ctx: Context, command: EndAbsence) -> Reply:
    """End the caller's current absence, or else cancel their next one.

    Outside a group it applies to all of the caller's groups.

    Raises:
        CommandError: The caller has no current or future absence.
    """
    if ctx.group_or_none is None:
        return _run_in_all_groups(ctx, lambda group_ctx: end_absence(group_ctx, command))
    spans = list_absences(ctx.tx, ctx.membership.id, ctx.now)
    if not spans:
        raise CommandError(Text("You have no current or upcoming absence."))
    since, until = spans[0]
    return set_absence(ctx, SetAbsence(since=since, until=until, cancel=True))


def _run_in_all_groups(ctx: Context, handler: Callable[[Context], Reply]) -> Reply:
    """Run a handler in each of the caller's groups and merge the replies."""
    last_error = no_group_error(ctx, "")
    blocks: dict[Block, None] = {}
    for group_context in groups.iter_caller_info_per_group(ctx.tx, ctx.account, ctx.person.id):
        try:
            # Use the same time zone in every group.
            reply = handler(replace(ctx.for_group(group_context), locale=ctx.locale))
        except CommandError as error:
            last_error = error
            continue
        blocks |= dict.fromkeys(block for block in reply.blocks if not isinstance(block, ButtonRow))
    if not blocks:
        raise last_error
    return Reply((*blocks, ButtonRow([UNDO_BUTTON])))


def _make_other_group_buttons(ctx: Context, span: TimeSpan, *, cancel: bool) -> Iterator[Button]:
    """Yield buttons that repeat a change in the caller's other groups, since an absence seldom concerns just one."""
    assert ctx.person.id is not None, "a member always has a person id"
    call = partial(SetAbsence, since=span[0], until=span[1])
    if cancel:
        call = partial(call, cancel=True)
    for group in groups.list_joined_groups(ctx.tx, ctx.person.id):
        member = memberships.find_latest_for_person(ctx.tx, group.group_id, ctx.person.id)
        before = list_absences(ctx.tx, member.id, ctx.now) if member else []
        after = (
            domain.subtract_span(before, domain.extend_to_midnight(span, ctx.locale.timezone))
            if cancel
            else domain.add_span(before, span)
        )
        is_other = group.group_id != ctx.group.id and group.group_status is not GroupStatus.CLOSED and group.is_active
        if is_other and after != before:
            yield button_for(Text("Also apply to {group}", group=group.group_name), call, group.group_id)
