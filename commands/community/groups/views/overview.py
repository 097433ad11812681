"""Rendering of a new group, a group's overview, the list of groups, the Manage menu and the greeting."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial

from bot.blocks import Block, Button, ButtonRow, ButtonStyle, FieldList, Footnote, Heading, Paragraph, StatusLine, Tone
from bot.contracts.interactions import Reply
from bot.contracts.platform_info import PlatformInfo
from bot.domain.charters import Charter
from bot.domain.members import GroupProfile, GroupStatus
from bot.framework.buttons import make_command_menu, make_page_link
from bot.framework.calls import SELECTED, button_for, select_for, undo_buttons_for, unparsed
from bot.framework.undo_marks import UndoGuard
from bot.i18n import Bold, Code, LazyText, Plural, Text, TimezoneCity, join_and, verbatim_text
from bot.rendering.phrases import format_charter_title, join_lines, join_sentences
from bot.rendering.role_labels import capitalize_first, format_membership, format_stakeholder
from commands.action_items.commands import ListActionItems
from commands.community.account.commands import ShowHelp, ShowInbox
from commands.community.groups.commands import (
    ChannelChangeChoice,
    CloseGroup,
    CreateGroup,
    ListGroups,
    ManageChannels,
    ShowGroup,
    ShowManageMenu,
    StartChecklist,
)
from commands.community.groups.domain import Checklist
from commands.community.groups.views import configuration
from commands.community.members.commands import JoinGroup, ListMembers
from commands.governance.charters.commands import ShowCharter, VoteHolderChoice
from commands.governance.decisions.commands import ListDecisions
from commands.polls.commands.viewing import ListPolls
from commands.rotation.commands import ShowRotation
from storage.groups.groups import JoinedGroup

MAX_LISTED_GROUPS = 25
"""The most options that a select menu can have on Discord."""


_MENU_ORDER = ("member list", "charter show", "rotation show", "digest show")
"""The commands at the top of the menu. The others follow in the order of their features."""

_MAX_ADD_BUTTONS = 4
"""Groups that get a button for adding the current channel."""


def render_group(
    group: GroupProfile,
    description: str,
    summary_lines: Sequence[LazyText],
    overview: Sequence[Block],
    *,
    can_join: bool,
) -> Reply:
    """Render the overview of a group, for members and non-members.

    `summary_lines` say how the group decides and what is open. They are omitted for a closed group.
    `overview` is what members see in addition, and has its own buttons for the lists.
    """
    blocks: list[Block] = [Heading(verbatim_text(group.name))]
    if description:
        blocks.append(Paragraph(verbatim_text(description)))
    if group.status is GroupStatus.CLOSED:
        blocks.append(StatusLine(Text("Closed."), Text("The group’s records remain available.")))
    else:
        blocks += map(Paragraph, summary_lines)
        if can_join:
            blocks.append(ButtonRow((button_for(Text("Join"), JoinGroup, group.id),)))
    work_buttons = (
        button_for(Text("View polls"), ListPolls, group.id),
        button_for(Text("View action items"), ListActionItems, group.id),
        button_for(Text("Facilitator rotation"), ShowRotation, group.id),
    )
    other_buttons = (
        button_for(Text("Decisions"), ListDecisions, group.id),
        button_for(Text("Members"), ListMembers, group.id),
        button_for(Text("Decision rules"), ShowCharter, group.id),
        button_for(Text("All groups"), ListGroups),
    )
    return Reply((*blocks, *(overview or (ButtonRow(work_buttons),)), ButtonRow(other_buttons)))


def format_decision_method(member_count: int, charter: Charter) -> LazyText:
    """Say how many members the group has, and name its decision rules."""
    return Plural(
        "The group has {n} member and uses the “{rules}” decision rules.",
        "The group has {n} members and uses the “{rules}” decision rules.",
        n=member_count,
        rules=format_charter_title(charter),
    )


def format_closed_notice(group: GroupProfile) -> Text:
    """Return the sentence which says that a group is closed."""
    closed = Bold(Text("{group} has been closed.", group=group.name))
    return Text("{closed} Its records remain available.", closed=closed)


def render_group_created(
    group: GroupProfile,
    platform_info: PlatformInfo,
    voter_count: int | None,
    checklist: Checklist | None,
    stakeholders: Sequence[tuple[int, str]],
) -> Reply:
    """Render the reply to creating a group, with its checklist, or a choice among `stakeholders` by id and name.

    `voter_count` is the number of eligible voters if membership follows platform roles, and otherwise None.
    """
    sentences: list[LazyText] = [
        Text("{group} is ready, on {city} time.", group=Bold(group.name), city=TimezoneCity(group.timezone))
    ]
    if voter_count is not None:
        sentences.append(Plural("{n} person can vote.", "{n} people can vote.", n=voter_count))
    buttons = []
    for stakeholder_id, name in stakeholders:
        answer = partial(StartChecklist, stakeholder=unparsed(str(stakeholder_id)))
        buttons.append(button_for(format_stakeholder(capitalize_first(name)), answer, group.id))
    if stakeholders:
        sentences.append(Text("Whom do you represent?"))
        buttons.append(button_for(Text("Skip"), StartChecklist, group.id))
    buttons += undo_buttons_for(CloseGroup, group.id, UndoGuard.GROUP)
    return Reply.from_parts(
        join_sentences(*sentences),
        render_checklist(checklist, *buttons) if checklist else ButtonRow(buttons),
        *configuration.render_missing_bot_permissions(platform_info),
    )


def render_checklist(checklist: Checklist, *more_buttons: Button) -> tuple[Block, ...]:
    """Render a new group's tasks, with a button for each."""
    lines = [Text("{name} ({note})", name=Bold(Text("Get started")), note=checklist.progress_label)]
    for item in checklist.items:
        task = Text("{label}: {value}", label=Bold(item.title), value=item.description)
        lines.append(Text("✓ {task}", task=task) if item.is_done else Text("○ {task}", task=task))
    return Paragraph(join_lines(*lines)), ButtonRow((*(item.button for item in checklist.items), *more_buttons))


def render_first_steps(group: GroupProfile, outcome: Reply | None, *, offers_stakeholder_group: bool) -> Reply:
    """Say that a group was created, followed by the reply to its first poll or invitations, if there is one."""
    name = make_page_link(group.name, group.slug)
    ready = Paragraph(Text("{notice}", notice=Bold(Text("{group} has been created.", group=name))))
    if outcome is None:
        return Reply((ready,))  # The overview that follows has the checklist.
    blocks = [ready, *outcome.blocks]
    if offers_stakeholder_group:
        blocks.append(Paragraph(Text("Whom do you represent?")))
        blocks.append(ButtonRow((button_for(Text("Choose stakeholder group"), JoinGroup, group.id, open_form=True),)))
    return replace(outcome, blocks=tuple(blocks))


def render_group_list(own_groups: Sequence[JoinedGroup], public_groups: Sequence[GroupProfile]) -> tuple[Block, ...]:
    """Render the caller's groups and one page of public groups, with a menu to open them."""
    blocks: list[Block] = []
    if own_groups:
        rows = tuple(
            (verbatim_text(group.group_name), _format_own_status(group)) for group in own_groups[:MAX_LISTED_GROUPS]
        )
        blocks += [Heading(Text("Your groups")), FieldList(rows)]
    else:
        blocks.append(Paragraph(Text("You are not a member of any group yet.")))
    if public_groups:
        label = Bold(Text("Public groups:"))
        names = join_and(*(group.name for group in public_groups))
        blocks.append(Paragraph(Text("{label} {groups}", label=label, groups=names)))
    options = [
        *((verbatim_text(group.group_name), str(group.group_id)) for group in own_groups),
        *((verbatim_text(group.name), str(group.id)) for group in public_groups),
    ]
    if options:
        blocks.append(select_for(Text("Choose a group"), ShowGroup, SELECTED, options[:MAX_LISTED_GROUPS]))
    return tuple(blocks)


def _format_own_status(group: JoinedGroup) -> LazyText:
    if group.group_status is GroupStatus.CLOSED:
        return Text("closed", context="group")
    return format_membership(group.stakeholder, group.role, pending=group.is_pending_approval)


def render_manage_menu(group: GroupProfile, buttons: Iterable[Button]) -> Reply:
    """Render the menu from which coordinators and facilitators run a group."""
    menu = make_command_menu(Text("Choose"), sorted(buttons, key=_get_menu_position))
    return Reply((Heading(Text("Manage {group}", group=group.name)), menu))


def _get_menu_position(button: Button) -> int:
    return _MENU_ORDER.index(button.path) if button.path in _MENU_ORDER else len(_MENU_ORDER)


def make_linking_buttons(coordinated: Sequence[JoinedGroup]) -> tuple[Button, ...]:
    """Make the buttons that create a group in a channel, or add the channel to one of the coordinator's groups."""
    add = partial(ManageChannels, change=ChannelChangeChoice.ADD)
    buttons = [button_for(Text("Add to {group}", group=group.group_name), add, group.group_id) for group in coordinated]
    return button_for(Text("Create a group"), CreateGroup), *buttons[:_MAX_ADD_BUTTONS]


def render_managed_groups(managed: Sequence[GroupProfile]) -> Reply:
    """Ask which of the caller's groups they want to manage."""
    buttons = [button_for(verbatim_text(group.name), ShowManageMenu, group.id) for group in managed]
    return Reply((Paragraph(Text("Which group do you mean?")), make_command_menu(Text("Choose"), buttons)))


def render_greeting(group: GroupProfile | None, *, is_private: bool) -> Reply:
    """Introduce the bot, with the first step that suits the channel."""
    button = button_for(Text("My inbox"), ShowInbox)
    hint = Text("You can mention Convenor with any command, as in {example}.", example=Code("@Convenor help"))
    next_step = None
    if is_private:
        hint = Text("You can type any command here, such as {example}.", example=Code("help"))
    elif group is None:
        next_step = Text("To begin, create a group in the channel where its members talk.")
        button = button_for(Text("Create a group"), CreateGroup, style=ButtonStyle.PRIMARY)
    return Reply.from_parts(
        Text("Hello! Convenor runs polls, rotations, action items, reminders and digests for working groups."),
        next_step,
        ButtonRow((button, button_for(Text("Help"), ShowHelp))),
        Footnote(hint),
    )


def mark_new_stakeholders(preview: Reply, names: Sequence[str]) -> Reply:
    """Say below the heading of a list's preview which stakeholder groups it would create."""
    if not names:
        return preview
    warning = Plural(
        "This list creates a new stakeholder group: {names}.",
        "This list creates new stakeholder groups: {names}.",
        n=len(names),
        names=join_and(*map(Bold, names)),
    )
    heading, *others = preview.blocks
    return replace(preview, blocks=(heading, StatusLine(None, warning, Tone.WARNING), *others))


def suggest_seats(preview: Reply, colleagues_notice: LazyText | None) -> Reply:
    """Offer one vote for each organisation in a list's preview, if it has colleagues."""
    if colleagues_notice is None:
        return preview
    choose = partial(CreateGroup, votes=VoteHolderChoice.ORGANISATION)
    offer = Paragraph(colleagues_notice), ButtonRow([button_for(Text("Give each organisation one vote"), choose)])
    return replace(preview, blocks=(*preview.blocks, *offer))


def mark_empty_stakeholders(preview: Reply, represented: Sequence[str], empty: Sequence[str]) -> Reply:
    """Say below the heading of a list's preview which stakeholder groups would stay empty, and offer to remove them."""
    if not empty:
        return preview
    notice = Plural(
        "This stakeholder group would stay empty: {names}.",
        "These stakeholder groups would stay empty: {names}.",
        n=len(empty),
        names=join_and(*(Bold(capitalize_first(name)) for name in empty)),
    )
    remove = button_for(Text("Remove empty groups"), partial(CreateGroup, stakeholders=tuple(represented)))
    heading, *others = preview.blocks
    return replace(preview, blocks=(heading, StatusLine(None, notice, Tone.WARNING), *others, ButtonRow([remove])))
