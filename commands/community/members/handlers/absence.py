"""Recording, changing and ending absences."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import partial
from itertools import islice

from bot.blocks import Block, Button, ButtonRow
from bot.contracts.interactions import Reply, RequestSource
from bot.dates.timezones import start_of_day
from bot.domain.members import GroupStatus
from bot.errors import CommandError, ErrorCode, invalid_argument_error, permission_denied_error
from bot.framework.calls import button_for, by_number, undo_buttons_for
from bot.framework.error_replies import no_group_error
from bot.framework.events import MembersChanged
from bot.framework.router import CommandRouter
from bot.framework.signature import GROUP_PARAM, UNDO_FLAG
from bot.i18n import ShortDay, Text
from commands.common.context import Context
from commands.common.offices import office_guards
from commands.community.members.commands import EndAbsence, SetAbsence
from commands.community.members.domain import TimeSpan, add_span, extend_to_midnight, subtract_span
from commands.community.members.handlers.changes import log_member_event
from commands.community.members.selectors import get_member
from commands.community.members.views import members as views
from storage.audit_kinds import MemberAudit
from storage.groups import groups
from storage.members import memberships
from storage.members.memberships import Member

router = CommandRouter()


MAX_ABSENCE_DURATION = timedelta(days=366)
MAX_ABSENCES = 20
"""The number of current and future absences that one member can have."""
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
    spans = memberships.list_absences(ctx.tx, ctx.membership.id, ctx.now)
    group_id = ctx.group.id
    buttons = (
        button_for(Text("End my absence"), EndAbsence, group_id),
        button_for(Text("Change"), SetAbsence, group_id),
    )
    return views.render_absences(spans, "", ctx.now, (), *buttons) if spans else None


@router.command(render_overview_without_arguments=show_absences)
def set_absence(ctx: Context, command: SetAbsence) -> Reply:
    """Add an absence, shorten one, or with `cancel` remove a time span from a member's absences.

    Outside a group it applies to all of the caller's groups. Only a coordinator can do it for somebody else.

    Raises:
        CommandError: The span has passed, is reversed or is too long, the member has too many absences or
            none to remove, or the caller may not change this member's.
    """
    if ctx.group_or_none is None:
        return _run_in_all_groups(ctx, lambda group_ctx: set_absence(group_ctx, command))
    member = get_member(ctx, command.who)
    is_own = member.id == ctx.membership.id
    if not is_own and not ctx.is_coordinator:
        raise permission_denied_error(Text("Only a coordinator can record an absence for someone else."))
    # Ending an absence voids the alternate's secret vote, and starting one stops reminders.
    if not is_own:
        office_guards.require_not_in_office_vote(ctx, member)
        office_guards.require_not_party(ctx, member)
        office_guards.require_not_restaffing(ctx, member)
    timezone = ctx.locale.timezone
    since = command.since or start_of_day(ctx.now, timezone)
    span = since, command.until
    if span[1] <= ctx.now:
        raise invalid_argument_error(
            "until", Text("{until} is in the past. Choose a later date.", until=ShortDay(span[1]))
        )
    if span[1] <= span[0]:
        raise invalid_argument_error(
            "until",
            Text(
                "The end date ({until}) is before the start date ({since}).",
                until=ShortDay(span[1]),
                since=ShortDay(span[0]),
            ),
        )
    if span[1] - span[0] > MAX_ABSENCE_DURATION:
        raise invalid_argument_error(
            "until",
            Text(
                "An absence cannot be longer than a year. If you will be away for longer, become an observer instead."
            ),
        )
    before = memberships.list_absences(ctx.tx, member.id, ctx.now)
    after = _apply_change(before, command, span, ctx.now, timezone)
    if after == before:
        if command.cancel:
            raise CommandError(Text("No absence is recorded for those dates."))
        return replace(
            views.render_absences(before, "" if is_own else member.name, ctx.now, ()),
            error_code=ErrorCode.CONFLICT,
        )
    if len(after) > MAX_ABSENCES:
        raise CommandError(Text("A member can have at most {maximum} absences recorded.", maximum=MAX_ABSENCES))
    memberships.set_absences(ctx.tx, member.id, ctx.now, after)
    personal = {"since": span[0].isoformat(), "until": span[1].isoformat()}
    log_member_event(
        ctx,
        MemberAudit.ABSENCE_CHANGED,
        member.participant_number,
        {"state": "here" if command.cancel else "away"},
        personal,
    )
    consequences = ctx.emit_event(MembersChanged((member.participant_number,)))
    name = "" if is_own else member.name
    buttons = _make_undo_buttons(ctx, member, before, after, is_own=is_own)
    if is_own:
        buttons += tuple(
            islice(_make_other_group_buttons(ctx, span, cancel=command.cancel), MAX_REPEAT_IN_OTHER_GROUP_BUTTONS)
        )
    return views.render_absences(after, name, ctx.now, consequences, *buttons)


@router.command()
def end_absence(ctx: Context, command: EndAbsence) -> Reply:
    """End the caller's current absence, or else cancel their next one.

    Outside a group it applies to all of the caller's groups.

    Raises:
        CommandError: The caller has no current or future absence.
    """
    if ctx.group_or_none is None:
        return _run_in_all_groups(ctx, lambda group_ctx: end_absence(group_ctx, command))
    spans = memberships.list_absences(ctx.tx, ctx.membership.id, ctx.now)
    if not spans:
        raise CommandError(Text("You have no current or upcoming absence."))
    since, until = spans[0]
    return set_absence(ctx, SetAbsence(since=since, until=until, cancel=True))


def _run_in_all_groups(ctx: Context, handler: Callable[[Context], Reply]) -> Reply:
    """Run a handler in each of the caller's groups and merge the replies.

    Undo is offered if the same button reverses the change in all of them.
    """
    last_error = no_group_error(ctx, "")
    blocks: dict[Block, None] = {}
    undo_buttons: set[Button | None] = set()
    for group_context in groups.iter_caller_info_per_group(ctx.tx, ctx.account, ctx.person.id):
        try:
            # Use the same time zone in every group.
            reply = handler(replace(ctx.for_group(group_context), locale=ctx.locale))
        except CommandError as error:
            last_error = error
            continue
        blocks |= dict.fromkeys(block for block in reply.blocks if not isinstance(block, ButtonRow))
        undo_buttons.add(_find_groupless_undo(reply.blocks))
    if not blocks:
        raise last_error
    undo = undo_buttons.pop() if len(undo_buttons) == 1 else None
    return Reply((*blocks, ButtonRow((undo,))) if undo else tuple(blocks))


def _find_groupless_undo(blocks: Sequence[Block]) -> Button | None:
    """Return the Undo button among the blocks, without its group parameter."""
    buttons = (button for block in blocks if isinstance(block, ButtonRow) for button in block.buttons)
    undo = next((candidate for candidate in buttons if (UNDO_FLAG, "yes") in candidate.values), None)
    return undo and replace(undo, values=tuple(value for value in undo.values if value[0] != GROUP_PARAM))


def _apply_change(
    before: list[TimeSpan], command: SetAbsence, span: TimeSpan, now: datetime, timezone: str
) -> list[TimeSpan]:
    """Return the absences after the command. An end date within a current or future absence shortens that absence."""
    if command.cancel:
        return subtract_span(before, extend_to_midnight(span, timezone))
    since, until = span
    longer = next((absence for absence in before if absence[0] <= until < absence[1]), None)
    if longer is not None and (command.since is None or max(since, now) == max(longer[0], now)):
        return subtract_span(before, (until, longer[1]))
    return add_span(before, span)


def _make_other_group_buttons(ctx: Context, span: TimeSpan, *, cancel: bool) -> Iterator[Button]:
    """Yield buttons that repeat a change in the caller's other groups, since an absence seldom concerns just one."""
    assert ctx.person.id is not None, "a member always has a person id"
    call = partial(SetAbsence, since=span[0], until=span[1])
    if cancel:
        call = partial(call, cancel=True)
    for group in groups.list_joined_groups(ctx.tx, ctx.person.id):
        member = memberships.find_latest_for_person(ctx.tx, group.group_id, ctx.person.id)
        before = memberships.list_absences(ctx.tx, member.id, ctx.now) if member else []
        after = (
            subtract_span(before, extend_to_midnight(span, ctx.locale.timezone)) if cancel else add_span(before, span)
        )
        is_other = group.group_id != ctx.group.id and group.group_status is not GroupStatus.CLOSED and group.is_active
        if is_other and after != before:
            yield button_for(Text("Also apply to {group}", group=group.group_name), call, group.group_id)


def _make_undo_buttons(
    ctx: Context,
    member: Member,
    before: list[TimeSpan],
    after: list[TimeSpan],
    *,
    is_own: bool,
) -> tuple[Button, ...]:
    """Return the button that reverses the change, or nothing if more than one span was added or removed."""
    added = _subtract_all(after, before)
    removed = _subtract_all(before, after)
    if len(added) + len(removed) != 1:
        return ()
    since, until = (*added, *removed)[0]
    who = None if is_own else by_number(member.participant_number)
    call = partial(SetAbsence, who=who, since=since, until=until)
    return undo_buttons_for(partial(call, cancel=True) if added else call, ctx.group.id)


def _subtract_all(spans: list[TimeSpan], others: list[TimeSpan]) -> list[TimeSpan]:
    for other in others:
        spans = subtract_span(spans, other)
    return spans
