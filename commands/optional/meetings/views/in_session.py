"""Rendering of a meeting in progress, for participants and for the chair."""

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final

from bot import blocks
from bot.blocks import Block, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, Select, StatusLine, Tone
from bot.framework.buttons import make_command_menu
from bot.framework.calls import Call, button_for
from bot.framework.inbox import ONLY_VERSION, InboxItem
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, StakeholderName, Text, join_and, verbatim_text
from bot.rendering.phrases import format_name_or_placeholder, join_lines, join_sentences, with_badge, with_label
from bot.rendering.role_labels import capitalize_first
from commands.action_items.commands import AddActionItem, ListActionItems
from commands.common.delivery import policies
from commands.optional.meetings import commands
from commands.optional.meetings.domain.speaking_order import SpeakerPriorityReason, SpeakerQueue
from commands.optional.meetings.views import cards
from storage.optional.meetings.agenda_items import AgendaItem
from storage.optional.meetings.meetings import Meeting, RsvpResponse
from storage.optional.meetings.speakers import Speech

MAX_AGENDA_ITEMS_IN_MENU: Final = 24
"""Agenda items that the menu offers. One more option adjourns the meeting."""
MAX_WAITING_SPEAKERS_NAMED_ON_CARD: Final = 2
"""The number of later speakers who are named on the card."""
_MAX_LABEL_LENGTH: Final = 60
"""Characters of an agenda item in a menu."""


@frozen(kw_only=True)
class RunningMeetingView:
    """The current state of a meeting in progress."""

    meeting: Meeting
    group_name: str
    agenda_items: Sequence[AgendaItem]
    current_item: AgendaItem
    present_count: int
    speaker_queue: SpeakerQueue

    def _render_heading(self) -> Heading:
        return Heading(
            Text(
                "{n}. {topic}",
                n=self._get_item_number(self.current_item),
                topic=cards.format_item_title(self.current_item),
            )
        )

    def _get_item_number(self, item: AgendaItem) -> int:
        return self.agenda_items.index(item) + 1

    def _render_footnote(self) -> Footnote:
        text = Text(
            "Agenda item {number} of {total}.",
            number=self._get_item_number(self.current_item),
            total=len(self.agenda_items),
        )
        if self.present_count:
            attendance = Plural("{n} person present.", "{n} people present.", n=self.present_count)
            text = Text("{topic} {attendance}", topic=text, attendance=attendance)
        return Footnote(text, self.meeting.short_id)

    # For all participants

    def render_card(self) -> tuple[Block, ...]:
        """Render the channel card. It is headed by the meeting, since an item alone would look like a poll."""
        heading = Heading(cards.format_meeting_title(self.meeting, self.group_name))
        status = StatusLine(Text("Current item:"), self._render_heading().text, Tone.OPEN)
        buttons = ButtonRow((*self._make_participant_buttons(), cards.make_details_button(self.meeting)))
        return (
            heading,
            status,
            *self._render_speakers(),
            *cards.render_meeting_link(self.meeting),
            buttons,
            self._render_footnote(),
        )

    def render_details(self, *, is_member: bool) -> tuple[Block, ...]:
        """Render the current item and speakers, with the link and buttons for members or the agenda for others."""
        if not is_member:
            agenda = cards.render_numbered_items(
                [*map(cards.format_agenda_item, self.agenda_items)], len(self.agenda_items)
            )
            return self._render_heading(), *self._render_speakers(), *agenda
        buttons = ButtonRow(self.list_member_buttons())
        return (
            self._render_heading(),
            *self._render_speakers(),
            *self._render_link(),
            buttons,
            self._render_footnote(),
        )

    def list_member_buttons(self) -> tuple[blocks.Button, ...]:
        """List the buttons that every member has."""
        return (
            *self._make_participant_buttons(),
            button_for(
                Text("Point of order"), partial(commands.RaisePointOfOrder, meeting=self.meeting), self.meeting.group_id
            ),
            button_for(Text("Add note"), partial(commands.AddMinuteNote, meeting=self.meeting), self.meeting.group_id),
            *self._make_action_item_buttons(),
            cards.make_add_item_button(self.meeting),
        )

    def _render_speakers(self) -> tuple[Block, ...]:
        current = self.speaker_queue.current_speech
        waiting = [*map(_format_speaker, self.speaker_queue.waiting_speeches)]
        if current is not None:
            lead = Text("{name} has the floor.", name=_format_speaker(current))
        elif waiting:
            lead = Text("{name} is next.", name=waiting.pop(0))
        else:
            return ()
        if not waiting:
            return (Paragraph(Text("{now}", now=Bold(lead))),)
        others = len(waiting) - MAX_WAITING_SPEAKERS_NAMED_ON_CARD
        more = [Plural("{n} more", "{n} more", n=others)] if others > 0 else []
        return (
            Paragraph(
                Text(
                    "{now} In the queue: {names}.",
                    now=Bold(lead),
                    names=join_and(*waiting[:MAX_WAITING_SPEAKERS_NAMED_ON_CARD], *more),
                )
            ),
        )

    def _make_participant_buttons(self) -> tuple[blocks.Button, ...]:
        speak = button_for(
            Text("Join speaker queue"), partial(commands.RequestToSpeak, meeting=self.meeting), self.meeting.group_id
        )
        return speak, cards.make_rsvp_button(self.meeting, Text("Mark me present"), RsvpResponse.PRESENT)

    def _render_link(self) -> tuple[Block, ...]:
        link = self.meeting.link
        return (Paragraph(with_label(Text("Location:"), link)),) if link else ()

    def _make_action_item_buttons(self) -> Iterator[blocks.Button]:
        if self.current_item.is_about_tasks:  # Its title does not name them.
            yield button_for(Text("View action items"), ListActionItems, self.meeting.group_id)
        yield button_for(
            Text("Add action item"), partial(AddActionItem, meeting=self.meeting.key), self.meeting.group_id
        )

    # For the chair

    def render_chair_controls(self, *, has_buttons: bool) -> tuple[Block, ...]:
        """Render the current item and the speakers, and optionally the chair's buttons."""
        status = self._render_heading(), Paragraph(join_lines(*self.format_queue()))
        if not has_buttons:
            return status
        can_put_off = any(item.author_number and not item.put_off_at for item in self.agenda_items)
        put_off = cards.make_put_off_button(self.meeting) if can_put_off else None
        return (*status, ButtonRow((*self.list_chair_buttons(), put_off)), self._make_item_menu(), *self._render_link())

    def list_chair_buttons(self) -> tuple[blocks.Button, ...]:
        """List the chair's buttons, except those that take up an item or adjourn."""
        return (
            self._make_next_speaker_button(),  # Shown even if the queue is empty, since a message is not updated.
            button_for(
                Text("Record decision"),
                partial(commands.RecordMeetingDecision, meeting=self.meeting),
                self.meeting.group_id,
            ),
            *self._make_action_item_buttons(),
            button_for(Text("Add note"), partial(commands.AddMinuteNote, meeting=self.meeting), self.meeting.group_id),
        )

    def _make_next_speaker_button(self) -> blocks.Button:
        return button_for(
            Text("Next speaker"),
            partial(commands.GiveFloor, meeting=self.meeting, after=self.speaker_queue.speech_count),
            self.meeting.group_id,
            style=ButtonStyle.PRIMARY,
        )

    def render_speakers_still_waiting_warning(self, target: str | None) -> tuple[Block, ...]:
        """Render the confirmation before a non-empty speaker queue is cleared.

        `target` is the number of the chosen agenda item, or the keyword that adjourns.
        """
        names = join_and(
            *(format_name_or_placeholder(speech.speaker.name) for speech in self.speaker_queue.waiting_speeches)
        )
        text = Plural(
            "{names} is still in the speaker queue. Close this agenda item?",
            "{names} are still in the speaker queue. Close this agenda item?",
            n=len(self.speaker_queue.waiting_speeches),
            names=names,
        )
        label = Text("Adjourn meeting") if target is None else Text("Next agenda item")
        return Paragraph(text), ButtonRow(
            (self._make_next_speaker_button(), self.make_take_up_button(label, target, skip_queue=True))
        )

    def format_queue(self) -> Iterator[LazyText]:
        """Yield lines for the chair that say who has the floor, who is next, and why."""
        queue = self.speaker_queue
        if queue.current_speech is not None:
            yield Text("{name} has the floor.", name=_format_speaker(queue.current_speech))
        if not queue.waiting_speeches:
            yield Text("{notice}", notice=Bold(Text("The speaker queue is empty.")))
            return
        first = queue.waiting_speeches[0]
        named = Bold(Text("{name} is next.", name=_format_speaker(first)))
        if queue.priority_reason is None:
            yield Text("{next}", next=named)
        else:
            yield Text("{next} {reason}", next=named, reason=_format_priority_reason(first, queue.priority_reason))
        if first.subject:
            yield Text("Subject: {text}", text=first.subject)

    def _make_item_menu(self) -> Select:
        """Make the menu of remaining items and adjournment. Each takes one click, on a page too."""
        remaining = [item for item in self.agenda_items if item.is_pending][:MAX_AGENDA_ITEMS_IN_MENU]
        options = [
            self.make_take_up_button(
                Text(
                    "{n}. {topic}",
                    n=self._get_item_number(item),
                    topic=_truncate_label(cards.format_item_title(item), item.text),
                ),
                str(self._get_item_number(item)),
            )
            for item in remaining
        ]
        return make_command_menu(
            Text("Next agenda item"), (*options, self.make_take_up_button(Text("Adjourn meeting"), None))
        )

    def make_take_up_button(self, label: LazyText, target: str | None, *, skip_queue: bool = False) -> blocks.Button:
        """Make the button that takes up the item with the number `target`, or adjourns if that is None."""
        after = self.current_item.position
        call: Call
        if target is None:
            call = partial(commands.AdjournMeeting, meeting=self.meeting, after=after)
        else:
            call = partial(commands.TakeUpAgendaItem, meeting=self.meeting, item=target, after=after)
        if skip_queue:  # The default is left out, because an option of a menu has no room for it.
            call = partial(call, skip_queue=True)
        return button_for(label, call, self.meeting.group_id)


def _format_speaker(speech: Speech) -> LazyText:
    name = (
        with_badge(format_name_or_placeholder(speech.speaker.name), Text("guest"))
        if speech.speaker.is_guest
        else format_name_or_placeholder(speech.speaker.name)
    )
    return with_badge(name, Text("point of order")) if speech.is_point_of_order else name


def _truncate_label(name: LazyText, text: str) -> LazyText:
    return verbatim_text(f"{text[:_MAX_LABEL_LENGTH].rstrip()}…") if len(text) > _MAX_LABEL_LENGTH else name


def _format_priority_reason(first: Speech, reason: SpeakerPriorityReason) -> LazyText:
    """Format why a speaker is next, for the chair to read aloud after their name."""
    group = first.speaker.stakeholder_name
    match reason:
        case SpeakerPriorityReason.POINT_OF_ORDER:
            return Text("Points of order take priority.")
        case SpeakerPriorityReason.ASKED_FIRST:
            return Text("This speaker was the first to ask for the floor.")
        case SpeakerPriorityReason.NOT_YET_HEARD:
            return Text("Those who joined the queue earlier have already spoken.")
        case SpeakerPriorityReason.GROUP_NOT_YET_HEARD if group:
            return Text(
                "The {group} stakeholder group has not spoken yet.",
                group=StakeholderName(capitalize_first(group)),
            )
        case SpeakerPriorityReason.GROUP_HEARD_LESS if group:
            return Text(
                "The {group} stakeholder group has spoken less often than others.",
                group=StakeholderName(capitalize_first(group)),
            )
        case SpeakerPriorityReason.ALREADY_ANNOUNCED:
            return Text("This person has already been announced as the next speaker.")
        case _:
            return Text("Participants who belong to no stakeholder group have spoken less often than others.")


# Confirmations


def format_queue_joined(speech: Speech, name: str, *, is_next: bool, is_public: bool, was_queued: bool) -> LazyText:
    """Confirm a request to speak. `name` is empty for the caller's own."""
    status = Text("You are in the speaker queue.")
    if name:
        status = Text("{name} is in the speaker queue.", name=format_name_or_placeholder(name))
    elif speech.is_point_of_order:
        status = Text("Your point of order takes priority over other speakers.")
    elif is_next:
        status = Text("You are next to speak.")
    elif was_queued:
        status = Text("You keep your position in the queue.")
    notice = Text("Anyone who asks to speak is named in the minutes.")
    if is_public:
        notice = Text("Anyone who asks to speak is named in the minutes, which are public.")
    return join_sentences(status, notice)


def render_queue_left(name: str) -> tuple[Block, ...]:
    """Render the confirmation that someone has left the speaker queue. `name` is empty for the caller."""
    if name:
        return (Paragraph(Text("{name} is no longer in the speaker queue.", name=format_name_or_placeholder(name))),)
    return (Paragraph(Text("You have left the speaker queue.")),)


def render_chair_inbox_item(meeting: Meeting) -> InboxItem:
    """Render the inbox item that tells the caller that they chair a meeting in progress."""
    return InboxItem(
        verbatim_text(meeting.title) if meeting.title else Text("Meeting"),
        (button_for(Text("Go to meeting"), partial(commands.ShowMeeting, meeting=meeting), meeting.group_id),),
        key=f"{meeting.key} chair",
        group_id=meeting.group_id,
        version=ONLY_VERSION,
        due_at=meeting.ends_at,
        expires_at=meeting.ends_at,
        policy=policies.INBOX_ONLY,
        short_id=meeting.short_id,
        lead=Text("In progress", context="meeting"),
        news=Text("You are chairing it."),
    )
