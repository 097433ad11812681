"""The field for those present, in the forms of records and of meetings."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from typing import Final

from bot.contracts.arguments import join_list
from bot.contracts.form_fields import FieldType, FormField, Suggestion
from bot.contracts.interactions import Form
from bot.framework.form_limits import MAX_CHECKBOXES, MAX_MENU_OPTIONS, MAX_OPTION_VALUE_LENGTH
from bot.framework.signature import SHOWN_ARGUMENT
from bot.i18n import LazyText, StakeholderName, Text, to_text, verbatim_text
from bot.i18n.input_words import compile_localized_pattern
from bot.ids import ParticipantNumber
from bot.parse.matchers import NAME_SEPARATOR_PATTERN
from bot.parse.member_names import list_named_people
from bot.parse.name_lists import NameList, is_full_name, quote_guest, read_name_list, unquote
from bot.parse.values import ArgumentConversionError
from bot.rendering.phrases import join_sentences, join_with_overflow_count
from bot.rendering.truncation import truncate_text
from commands.common.context import Context
from commands.polls.selectors.shown_ticks import ShownTicks, find_ticks
from storage.members import memberships
from storage.members.memberships import Member

GUESTS_FIELD: Final = "others"
_MAX_SHOWN_LIST_LENGTH: Final = 1500
"""What any chat shows in full."""
_MAX_OFFERED_NAMES: Final = 60
_NAMES_HINT: Final = Text("Enter names, or “all”.")


def fill_attendees(
    ctx: Context,
    form: Form,
    name: str,
    attendees: Collection[ParticipantNumber],
    absentees: Collection[ParticipantNumber],
    *,
    source: str = "",
) -> Form:
    """Fill in the field `name` with the `attendees`, unless it was entered, and note which ticks are shown.

    A doubtful list stands above the boxes, and ticks nobody. "All" ticks the voters who are not among the `absentees`.
    `source` is as in `ShownTicks`.
    """
    field = form.find_field(name)
    if field is None:
        return form
    try:
        typed = read_name_list(ctx, field.value)
        guests = read_name_list(ctx, form.get_value(GUESTS_FIELD), lists_guests=True)
    except ArgumentConversionError:  # The field shows that error.
        return form
    has_guests = form.find_field(GUESTS_FIELD) is not None
    members = [
        member
        for member in memberships.list_current(ctx.tx, ctx.group.id)
        if member.is_active or (has_guests and member.participant_number in attendees)
    ]
    boxes = _Boxes(ctx, members, set(attendees), set(absentees))
    earlier = find_ticks(ctx)
    ticks = ShownTicks(frozenset(attendees), source)
    if typed.is_doubtful or guests.is_doubtful or (typed.unknown and not has_guests) or boxes.doubts_all(typed, guests):
        form = boxes.ask(form, name, typed, guests)
        ticks = replace(earlier if earlier and typed.entries and not typed.unknown else ticks, is_required=True)
    elif earlier and (field.value or earlier.is_required):
        form = boxes.fill(form, name, typed, is_required=earlier.is_required)
        ticks = earlier
    elif field.value or guests.entries:
        form = boxes.fill(form, name, typed)
        ticks = ticks if has_guests else ShownTicks(frozenset())
    else:
        form, says_all = boxes.prefill(form, name)
        ticks = replace(ticks, says_all=says_all)
    if ctx.registry.commands[form.path].command.form.is_edit:
        return form  # The engine notes what such a form shows.
    return replace(form, hidden_values=(*form.hidden_values, (SHOWN_ARGUMENT, ticks.format_argument())))


class _Boxes:
    """The members who can be ticked."""

    def __init__(
        self,
        ctx: Context,
        members: Sequence[Member],
        attendees: set[ParticipantNumber],
        absentees: set[ParticipantNumber],
    ) -> None:
        self.ctx = ctx
        self.members = members
        self.present = [member for member in members if member.participant_number in attendees]
        self.absentees = absentees
        self.is_page = ctx.tx.capabilities.get(ctx.request.channel).renders_web_pages
        self.needs_text = not self.is_page and len(members) > MAX_MENU_OPTIONS

    def doubts_all(self, *lists: NameList) -> bool:
        """Return whether a list says "all", although a voter may have been absent and is not named too."""
        ids = frozenset().union(*(names.membership_ids for names in lists))
        unnamed = (member for member in self.members if member.is_voter and member.id not in ids)
        return any(names.says_all for names in lists) and any(map(self._is_absent, unnamed))

    def _is_absent(self, member: Member) -> bool:
        return member.participant_number in self.absentees

    def _has_own_name(self, member: Member) -> bool:
        """Return whether a member's name means nobody else. A namesake's usually does, as it ends with a number."""
        return not member.namesake_number or len(list_named_people(self.ctx, member.name)) == 1

    def _format_name(self, member: Member) -> str:
        """Return a member's entry in a text: their name, in quotation marks if a list would split it."""
        if self._has_own_name(member) and len(member.name) <= MAX_OPTION_VALUE_LENGTH:
            if not compile_localized_pattern(NAME_SEPARATOR_PATTERN).search(member.name):
                return member.name
            if set(member.name).isdisjoint("|“”"):
                return f"“{member.name}”"
        return format_member(member)

    def _join_names(self, members: Iterable[Member]) -> LazyText:
        return to_text(join_with_overflow_count(sorted(map(self._format_name, members)), _MAX_OFFERED_NAMES))

    def _list_named(self, names: NameList) -> list[Member]:
        return [
            member
            for member in self.members
            if member.id in names.membership_ids or (names.says_all and member.is_voter and not self._is_absent(member))
        ]

    def prefill(self, form: Form, name: str) -> tuple[Form, bool]:
        """Show those who are listed, and return whether that says "all". A chat has text, for members without one."""
        if self.is_page:
            return form.map_fields(lambda f: self._tick(f, self.members, self.present) if f.name == name else f), False
        if not self.present:
            return self._leave_empty(form, name), False
        voters = [member for member in self.members if member.is_voter]
        present_ids = {member.id for member in self.present}
        says_all = all(voter.id in present_ids and not self._is_absent(voter) for voter in voters)
        named = (self._format_name(member) for member in self.present if not (says_all and member.is_voter))
        return _show_as_text(form, name, [*["all"] * says_all, *named], _NAMES_HINT), says_all

    def _leave_empty(self, form: Form, name: str) -> Form:
        """Offer a chat's own picker, unless it could not hold everybody."""
        if not self.needs_text:
            return form.update_field(name, field_type=FieldType.PEOPLE)
        hint = Text("Enter names, or “all”. For “all except Ben”, you get a list to check.")
        return form.update_field(name, field_type=FieldType.LONG_TEXT, hint=hint)

    def fill(self, form: Form, name: str, typed: NameList, *, is_required: bool = False) -> Form:
        """Show a clear list that was entered."""
        if is_required:
            form = form.require_fields(name)
        if not self.is_page:
            form = form.update_field(name, field_type=FieldType.TEXT, hint=_NAMES_HINT)
            if not typed.entries:
                return self._leave_empty(form, name)
            # Boxes and drafts have numbers for the names that a list would misread.
            names = {format_member(member): self._format_name(member) for member in self.members}
            names |= {member.name: self._format_name(member) for member in self.members if self._has_own_name(member)}
            entries = [names.get(entry, entry) for entry in typed.entries]
            is_short = entries == typed.entries and len(entries) <= MAX_CHECKBOXES
            return form if is_short else _show_as_text(form, name, entries, _NAMES_HINT)
        if typed.unknown:
            return form  # They are guests, who have no boxes.
        named = self._list_named(typed)
        return form.map_fields(lambda field: self._tick(field, self.members, named) if field.name == name else field)

    def ask(self, form: Form, name: str, typed: NameList, guests: NameList) -> Form:
        """Show what was typed above boxes. Only a clear list ticks them, or else the list that is stored."""
        clear = [names for names in (typed, guests) if not names.is_doubtful]
        stored = self.present if typed.unknown or not (typed.entries or guests.says_all) else ()
        ticked = {member.id: member for member in (*stored, *(each for n in clear for each in self._list_named(n)))}
        if typed.unknown or guests.unknown:
            text = "\n".join(filter(None, map(form.get_value, (name, GUESTS_FIELD))))
            form = replace(form, typed_text=truncate_text(text, _MAX_SHOWN_LIST_LENGTH))
        if self.needs_text:
            return self._ask_in_text(form, name, typed, guests, [*ticked.values()])

        def convert(field: FormField) -> FormField:
            if field.name == name:
                error = field.error or (None if self.is_page else Text("Choose at least one member."))
                return replace(self._tick(field, self.members, ticked.values()), required=True, error=error)
            return self._offer_guests(field, typed, guests) if field.name == GUESTS_FIELD else field

        return form.map_fields(convert)

    def _ask_in_text(self, form: Form, name: str, typed: NameList, guests: NameList, ticked: Sequence[Member]) -> Form:
        """Offer every voter as text, because no menu has room for them.

        "All" is spelled out, but without anybody whom a remark mentions. Any other doubtful list stays as it is.
        """
        voters = [member for member in self.members if member.is_voter]
        if typed.is_doubtful and typed.mentions_all:
            # In "all except Ben, Cleo", Cleo is an entry of her own.
            ticked = [
                member
                for member in self.members
                if (member in ticked or (member.is_voter and not self._is_absent(member)))
                and not (member.id in typed.membership_ids or member.name in typed.mentioned_names)
            ]
        elif typed.is_doubtful or guests.is_doubtful:
            hint = Text("Enter only members’ names, separated by commas.")
            form = replace(form, typed_text="").update_field(name, field_type=FieldType.LONG_TEXT, hint=hint)
            return _add_note(form, Text("Voters: {names}.", names=self._join_names(voters)))
        hint = Text("Delete anybody who does not belong here, and add anybody who is missing.")
        form = _show_as_text(form, name, [*map(self._format_name, ticked)], hint).require_fields(name)
        if not guests.is_doubtful:
            form = form.update_field(GUESTS_FIELD, value=join_list(guests.unknown))
        left_out = [member for member in voters if member not in ticked]
        return (
            _add_note(form, Text("Not in the list: {names}.", names=self._join_names(left_out))) if left_out else form
        )

    def _tick(self, field: FormField, offered: Iterable[Member], ticked: Iterable[Member]) -> FormField:
        choices = [
            Suggestion(
                format_member(member),
                verbatim_text(member.name),
                self._describe(member),
                is_excused=self._is_absent(member),
            )
            for member in sorted(
                offered, key=lambda member: (not member.stakeholder_id, member.stakeholder, member.name)
            )
        ]
        return replace(self._make_boxes(field, choices, map(format_member, ticked)), has_everybody_box=self.is_page)

    def _describe(self, member: Member) -> LazyText | None:
        group = to_text(StakeholderName(member.stakeholder)) if member.stakeholder else None
        return Text("Away, or sent apologies") if self._is_absent(member) else group

    def _offer_guests(self, field: FormField, typed: NameList, guests: NameList) -> FormField:
        """Offer each unknown entry as a guest. Those of a doubtful list are not ticked."""
        values = {unquote(entry): quote_guest(unquote(entry)) for entry in (*guests.unknown, *typed.unknown)}
        choices = [
            Suggestion(value, verbatim_text(entry))
            for entry, value in values.items()
            if len(value) <= MAX_OPTION_VALUE_LENGTH and not is_full_name(self.ctx, entry)
        ][: None if self.is_page else MAX_MENU_OPTIONS]
        if not choices:
            return replace(field, value="")
        offered = {choice.value for choice in choices}
        known = (
            values[unquote(entry)] for names in (guests, typed) if not names.is_doubtful for entry in names.unknown
        )
        # In a chat, a field without an error may be left out, or keep what was typed.
        error = field.error or (None if self.is_page else Text("Choose any that are guests."))
        return replace(self._make_boxes(field, choices, filter(offered.__contains__, known)), error=error)

    def _make_boxes(self, field: FormField, choices: Sequence[Suggestion], values: Iterable[str]) -> FormField:
        kind = FieldType.CHECKBOXES if self.is_page or len(choices) <= MAX_CHECKBOXES else FieldType.MULTI_SELECT
        return replace(field, field_type=kind, choices=tuple(choices), value=join_list(values), hint=None)


def _show_as_text(form: Form, name: str, entries: Sequence[str], hint: LazyText) -> Form:
    """Fill in a list as text. A long one has a line for each name, which is easy to delete."""
    if len(entries) > MAX_CHECKBOXES:
        return form.update_field(name, field_type=FieldType.LONG_TEXT, value="\n".join(entries), hint=hint)
    return form.update_field(name, field_type=FieldType.TEXT, value=join_list(entries), hint=hint)


def _add_note(form: Form, note: LazyText) -> Form:
    return replace(form, note=join_sentences(note, form.note), is_note_required=True)


def format_member(member: Member) -> str:
    """Return a member's name, or their number if a list of names would misread it, or a menu has no room for it."""
    is_unclear = member.namesake_number or compile_localized_pattern(NAME_SEPARATOR_PATTERN).search(member.name)
    return f"#{member.participant_number}" if is_unclear or len(member.name) > MAX_OPTION_VALUE_LENGTH else member.name
