"""The commands that change agenda items."""

from dataclasses import replace

from bot.blocks import ButtonRow, Footnote
from bot.contracts.interactions import Reply
from bot.framework.router import CommandRouter
from bot.framework.series import Occurrence, Reach
from bot.framework.undo import UNDO_BUTTON, render_undoable_change
from bot.i18n import Bold, LazyText, Plural, ShortDay, Text, verbatim_text
from commands.common.context import Context
from commands.optional.meetings import commands, forms, permissions
from commands.optional.meetings.domain.series_dates import LaterDate
from commands.optional.meetings.handlers.later_dates import plan_later_date
from commands.optional.meetings.selectors import agenda_lists, in_session
from commands.optional.meetings.selectors.agenda import find_private_standing_id
from commands.optional.meetings.services import agenda
from commands.optional.meetings.views import cards
from commands.optional.meetings.views.agenda import format_put_off
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting

router = CommandRouter(Meeting)


@router.command(
    guards={"meeting": permissions.require_minutes_editable},
    is_implied_target=permissions.is_in_session_or_only_upcoming,
    customize_form=forms.customize_new_item_form,
    restores_rows=True,
)
def add_agenda_items(ctx: Context, command: commands.AddAgendaItem) -> Reply:
    """Add items to the agenda. Undo is not offered during the meeting, when people rely on their numbers."""
    meeting = command.meeting
    titles = agenda.add_agenda_items(ctx, command)
    title = Bold(cards.format_meeting_title(meeting, ctx.group.name))
    count = len(titles)
    text: LazyText = Plural("{n} item added to {title}.", "{n} items added to {title}.", n=count, title=title)
    if command.standing:
        text = Plural(
            "{n} standing item is now on every agenda of {title}.",
            "{n} standing items are now on every agenda of {title}.",
            n=count,
            title=title,
        )
    elif count == 1:
        day = ShortDay(meeting.starts_at)
        text = Text("1 item added to {title} on {day}: {topic}", title=title, day=day, topic=titles[0])
    return Reply.from_text(
        text,
        *(() if permissions.is_in_session(ctx, meeting) else [UNDO_BUTTON]),
        replace(cards.make_details_button(meeting), label=Text("View agenda")),
    )


@router.command(
    guards={"meeting": permissions.require_agenda_editable},
    is_implied_target=permissions.is_in_session,
    customize_form=forms.customize_agenda_item_form,
    find_copied_private_id=find_private_standing_id,
    restores_rows=True,
)
def edit_agenda_item(ctx: Context, command: commands.EditAgendaItem) -> Reply:
    """Change the text, duration or position of an agenda item, or whether it is standing."""
    item = agenda.edit_agenda_item(ctx, command)
    buttons = ButtonRow((UNDO_BUTTON, cards.make_details_button(command.meeting)))
    return Reply.from_parts(Text("Agenda item updated."), _state_reach(item), buttons)


@router.command(
    guards={"meeting": permissions.require_minutes_editable},
    is_implied_target=permissions.is_in_session_or_only_upcoming,
    customize_form=forms.customize_put_off_form,
    restores_rows=True,
)
def put_off_agenda_item(ctx: Context, command: commands.PutOffAgendaItem) -> Reply:
    """Put an item off to the next call, or to a later date, which is planned for it."""
    meeting = command.meeting
    item = agenda.get_changeable_item(ctx, meeting, command.item)
    target = None
    if not item.is_standing and (command.date or not meeting.began_at):
        call = agenda_lists.get_later_call(ctx, meeting, command.date)
        target = plan_later_date(ctx, call) if isinstance(call, LaterDate) else call
    agenda.put_off_item(ctx, meeting, item, target)
    target = target or agenda_lists.find_taker_of_text(ctx.tx, item)
    is_chairing = permissions.is_in_session(ctx, meeting) and permissions.can_chair_meeting(ctx, meeting)
    return Reply.from_parts(
        format_put_off(item, target, ctx.group.name),
        ButtonRow((UNDO_BUTTON, cards.make_details_button(meeting))),
        in_session.render_chair_controls(ctx, meeting) if is_chairing else None,
    )


@router.command(
    guards={"meeting": permissions.require_agenda_editable},
    restores_rows=True,
    customize_form=forms.customize_agenda_item_form,
    is_implied_target=permissions.is_in_session,
)
def remove_agenda_item(ctx: Context, command: commands.RemoveAgendaItem) -> Reply:
    """Remove an item from the agenda, and offer Undo."""
    item = agenda.remove_agenda_item(ctx, command)
    *lines, buttons = render_undoable_change(
        Text("Removed from the agenda:"), verbatim_text(item.text), buttons=[UNDO_BUTTON]
    )
    return Reply.from_parts(lines, _state_reach(item), buttons)


def _state_reach(item: AgendaItem) -> Footnote | None:
    """Say that a change to a standing item is to all later agendas."""
    return Footnote(Occurrence().state_reach(Reach.ALL_LATER)) if item.meeting_id is None and item.template else None
