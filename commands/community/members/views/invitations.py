"""Rendering of invitations: the import preview, claims of an invitation, and the banner on the linked page."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import partial

from bot.blocks import Block, ButtonRow, ButtonStyle, Footnote, Heading, Paragraph, Quote, Table
from bot.contracts.interactions import Reply
from bot.domain.members import GroupProfile, Role
from bot.framework.buttons import (
    make_cancel_button,
    make_continue_button,
    make_edit_draft_button,
)
from bot.framework.calls import button_for, format_arguments
from bot.frozen import frozen
from bot.i18n import Bold, LazyText, Plural, StakeholderName, Text, TextArg, verbatim_text
from bot.ids import ParticipantNumber
from bot.parse.member_lists import MAX_UNUSED_COLUMNS_LISTED, ListedPerson
from bot.ports.store import MAX_INVITATIONS_PER_DAY
from bot.rendering.phrases import join_commas, join_lines, join_with_overflow_count
from bot.rendering.role_labels import capitalize_first, format_role, format_stakeholder, format_term_end
from commands.community.members.commands import (
    AcceptInvitation,
    ClaimInvitation,
    DeclineInvitation,
    ImportMembers,
    JoinGroup,
)
from commands.community.members.models import PlannedMembership
from commands.community.members.views.members import format_names
from storage.members.memberships import Member

MAX_CHAT_PREVIEW_ROWS = 3
MAX_COLUMN_HEADING_LENGTH = 40
MAX_LISTED_ERRORS = 5
"""The number of invalid lines that are described. Any others are counted."""
_WEB_ADDRESS = re.compile(r"://|\bwww\.|\w\w\.[^\W\d_]{2}")


def contains_web_address(name: str) -> bool:
    """Return whether a name contains text that email clients would turn into a link."""
    return _WEB_ADDRESS.search(name) is not None


@frozen
class ImportPreviewRow:
    """A person in the import preview. The address is empty if they are not invited by email."""

    name: str
    email_address: str
    planned_membership: PlannedMembership


# For the coordinator


@frozen
class IgnoredTableContent:
    """What a pasted table contains besides the people who are imported."""

    unused_columns: tuple[str, ...]
    """The headings of ignored columns."""
    excluded_people: tuple[ListedPerson, ...]


def render_import_preview(
    group: GroupProfile,
    invited: Sequence[ImportPreviewRow],
    changed: Sequence[ImportPreviewRow],
    unchanged: Sequence[str],
    errors: Sequence[LazyText],
    draft: str,
    table: IgnoredTableContent | None,
    *,
    note: str | None,
    as_table: bool,
    is_forming: bool,
) -> Reply:
    """Render what an import would do, with buttons to confirm or edit it.

    Args:
        group: The group to import into.
        invited: The people who would be added or invited.
        changed: The existing members who would be updated, with their new details.
        unchanged: The names of members who stay as they are.
        errors: A message for each invalid line.
        draft: The key of the saved command.
        table: What was ignored, if the list was a table.
        note: The personal line for the invitations.
        as_table: Whether to show every row in a table, for which only a web page has room.
        is_forming: Whether the group is still being set up.
    """
    title = Plural("Invite {n} person to {group}?", "Invite {n} people to {group}?", n=len(invited), group=group.name)
    has_addresses = any(row.email_address for row in invited)
    blocks: list[Block] = [Heading(title if has_addresses else Text("Save this list?"))]
    error_lines = [*errors[:MAX_LISTED_ERRORS]]
    if more := len(errors) - len(error_lines):
        error_lines.append(Plural("{n} more line is invalid.", "{n} more lines are invalid.", n=more))
    if errors:
        error_lines.append(Text("People on invalid lines will not be added."))
    if as_table:  # Errors come first.
        blocks += [*map(Paragraph, error_lines), *((_render_table(invited),) if invited else ())]
    elif invited or error_lines:
        blocks.append(Paragraph(join_lines(*_group_by_stakeholder(invited), *error_lines)))
    if table and invited and not as_table:
        blocks += (
            Paragraph(Text("Preview of the first rows:")),
            _render_table(invited[:MAX_CHAT_PREVIEW_ROWS]),
        )
    notes = list(_describe_table(table)) if table else []
    if notes:
        blocks.append(Paragraph(join_lines(*notes)))
    if changed:
        names = format_names([_describe_row(row) for row in changed])
        blocks.append(Paragraph(Text("{label} {names}", label=Bold(Text("Members to be updated:")), names=names)))
    if unchanged:
        blocks.append(Paragraph(Text("{label} {names}", label=Text("Already members:"), names=format_names(unchanged))))
    if note and has_addresses:
        blocks.append(Quote(verbatim_text(note), Text("Personal note")))
    send = make_continue_button(
        Text("Send invitations") if has_addresses else Text("Save"),
        draft,
        format_arguments(partial(ImportMembers, send=True)),
        style=ButtonStyle.PRIMARY,
    )
    blocks.append(ButtonRow((send, make_edit_draft_button(Text("Edit list"), draft))))
    voting_note = (
        Text("The people you invite will be able to vote in the first poll immediately.")
        if is_forming
        else Text("The people you invite will be able to vote in polls opened from now on.")
    )
    return Reply((*blocks, Footnote(voting_note)) if invited else tuple(blocks))


def _describe_table(table: IgnoredTableContent) -> Iterator[LazyText]:
    if table.unused_columns:
        headings = [heading[:MAX_COLUMN_HEADING_LENGTH] for heading in table.unused_columns]
        yield Text(
            "Columns ignored: {columns}",
            columns=join_with_overflow_count(headings, MAX_UNUSED_COLUMNS_LISTED),
        )
    if table.excluded_people:
        people = [
            Text("{name} ({note})", name=person.name, note=person.exclusion_reason) for person in table.excluded_people
        ]
        yield Text("Skipped: {names}", names=format_names(people))


def _group_by_stakeholder(invited: Sequence[ImportPreviewRow]) -> list[LazyText]:
    names_by_label: dict[LazyText, list[LazyText]] = {}
    for row in invited:
        stakeholder = row.planned_membership.stakeholder
        label = format_stakeholder(capitalize_first(stakeholder.name)) if stakeholder else Text("No stakeholder group")
        names_by_label.setdefault(label, []).append(_describe_row(row))
    return [
        Text("{label} {names}", label=Bold(Text("{label}:", label=label)), names=format_names(names))
        for label, names in names_by_label.items()
    ]


def _describe_row(row: ImportPreviewRow) -> LazyText:
    """Describe a person in the preview, with any role other than member in bold."""
    planned = row.planned_membership
    notes = list[TextArg]()
    if planned.role is not Role.MEMBER:
        notes.append(Bold(format_role(planned.role)))
    notes += filter(None, (planned.affiliation, planned.region))
    if planned.term_ends_at is not None:
        notes.append(Text("until {day}", day=format_term_end(planned.term_ends_at)))
    if not notes:
        return verbatim_text(row.name)
    return Text("{name} ({note})", name=row.name, note=join_commas(notes))


def _render_table(invited: Sequence[ImportPreviewRow]) -> Table:
    """Render the preview as a table. Optional columns appear only if some row has a value."""
    plans = [row.planned_membership for row in invited]
    columns: dict[LazyText, list[LazyText]] = {
        Text("Name"): [verbatim_text(row.name) for row in invited],
        Text("Email address"): [verbatim_text(row.email_address) for row in invited],
        Text("Stakeholder group"): [
            format_stakeholder(planned.stakeholder.name if planned.stakeholder else "") for planned in plans
        ],
    }
    if any(planned.role is not Role.MEMBER for planned in plans):
        columns[Text("Role")] = [
            format_role(planned.role)
            if planned.role is Role.MEMBER
            else Text("{role}", role=Bold(format_role(planned.role)))
            for planned in plans
        ]
    if any(planned.affiliation for planned in plans):
        columns[Text("Organisation")] = [verbatim_text(planned.affiliation) for planned in plans]
    if any(planned.region for planned in plans):
        columns[Text("Region")] = [verbatim_text(planned.region) for planned in plans]
    if any(planned.term_ends_at for planned in plans):
        columns[Text("End of term")] = [
            Text("{day}", day=format_term_end(planned.term_ends_at) if planned.term_ends_at else "")
            for planned in plans
        ]
    return Table(tuple(columns), tuple(zip(*columns.values(), strict=True)), stacks_on_narrow_screens=True)


def render_invitations_sent(
    invited: Sequence[str],
    added: Sequence[str],
    unchanged: Sequence[str],
    unsent_count: int,
    acceptances_needed: int,
    *,
    is_quota_spent: bool,
) -> Reply:
    """Render who was invited, added or already a member, and when the unsent invitations will follow.

    They follow once `acceptances_needed` people have accepted, or later if the server's daily quota is spent.
    """
    texts = [Text("{label} {names}", label=Bold(Text("Invited:")), names=format_names(invited))]
    if added:
        texts.append(Text("{added} {names}", added=Bold(Text("Added:")), names=format_names(added)))
    if unchanged:
        texts.append(Text("{label} {names}", label=Text("Already members:"), names=format_names(unchanged)))
    paragraphs: list[Block] = [*map(Paragraph, texts)]
    if unsent_count:
        later = Plural(
            "Invitations are sent in stages. {n} more will be sent automatically once {minimum} people have"
            " accepted theirs.",
            "Invitations are sent in stages. {n} more will be sent automatically once {minimum} people have"
            " accepted theirs.",
            minimum=acceptances_needed,
            n=unsent_count,
        )
        if is_quota_spent:
            later = Plural(
                "This server has reached its daily invitation limit. {n} invitation will be sent automatically later.",
                "This server has reached its daily invitation limit. {n} invitations will be sent automatically later.",
                n=unsent_count,
            )
        paragraphs.append(Paragraph(later))
        if is_quota_spent:
            limit = Text("On this server, each person can invite up to {n} people a day.", n=MAX_INVITATIONS_PER_DAY)
            paragraphs.append(Paragraph(limit))
    return Reply(tuple(paragraphs))


# For the invited person


def render_same_person_prompt(group: GroupProfile, name: str) -> tuple[Block, ...]:
    """Render the question whether a person who just joined in a chat is the one who was invited by email."""
    question = Text(
        "{name} Is that you?",
        name=Bold(Text("A person named {name} has already been invited by email.", name=name)),
    )
    yes = button_for(Text("Yes, link accounts"), ClaimInvitation, group.id)
    return Paragraph(question), ButtonRow((yes, make_cancel_button(Text("No"))))


def render_invitation_claim_prompt(
    group: GroupProfile, name: str, platform: str, participant: ParticipantNumber
) -> tuple[Block, ...]:
    """Render the email body that asks the invited person to confirm that a chat account is theirs."""
    title = Text("Are you {name} on {platform}?", name=name, platform=platform)
    explanation = Text(
        "Someone called {name} has joined {group} from a chat account and claims to be the person invited"
        " at this email address.",
        name=name,
        group=group.name,
    )
    yes = button_for(
        Text("Yes, that is me"), partial(ClaimInvitation, participant=participant), group.id, style=ButtonStyle.PRIMARY
    )
    return (
        Heading(title),
        Paragraph(explanation),
        Paragraph(Text("If this was not you, please ignore this email.")),
        ButtonRow((yes,)),
    )


def render_invitation_banner(group: GroupProfile, member: Member, inviter_name: str) -> tuple[Block, ...]:
    """Render who invited a member and as whom, with buttons to accept, to correct that or to decline."""
    identity: LazyText = Text("You are listed as {name}.", name=Bold(member.name))
    if member.stakeholder:
        identity = Text(
            "You are listed as {name}. Your stakeholder group is {stakeholder}.",
            name=Bold(member.name),
            stakeholder=StakeholderName(member.stakeholder),
        )
    invitation = Text("{name} has invited you to join {group}.", name=inviter_name, group=group.name)
    accept = button_for(Text("Accept invitation"), AcceptInvitation, group.id, style=ButtonStyle.PRIMARY)
    correct_button = button_for(Text("Correct my details"), JoinGroup, group.id, open_form=True)
    decline = button_for(Text("Decline invitation"), DeclineInvitation, group.id)
    return Paragraph(Text("{invitation} {name}", invitation=invitation, name=identity)), ButtonRow(
        (accept, correct_button, decline)
    )
