"""Views of `/inbox`: pending items, the member's groups and the shortcut buttons."""

from dataclasses import replace

from syrupy.assertion import SnapshotAssertion

from bot.blocks import Button, Quote
from bot.domain.members import Role
from bot.framework.inbox import merge_by_topic
from bot.i18n import verbatim_text
from commands.community.account.views import inbox as views
from storage.services.activity import GroupActivity
from tests.support.chat.notation import format_view, render_notation
from tests.support.harness import START, World
from tests.support.samples.sample_inbox_items import ACTION, GROUP, POLL, TURN
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.new_groups import activate_group

WSIS = GroupActivity(
    1,
    GROUP,
    Role.MEMBER,
    is_pending_approval=False,
    is_deactivated=False,
    has_lost_platform_role=False,
    open_poll_count=2,
    open_action_item_count=5,
    missed_poll_count=0,
    facilitator_name="Ben",
)
SHORTCUT_BUTTONS = [
    Button(verbatim_text(label), "help") for label in ("New poll", "Add action item", "Remind me", "Settings")
]


def test_inbox_matches_approved_view(snapshot: SnapshotAssertion) -> None:
    shown = views.render_inbox([POLL, ACTION, TURN], 1, [WSIS], None, SHORTCUT_BUTTONS, START)
    assert format_view(shown.blocks) == snapshot


def test_more_than_five_items_are_paginated() -> None:
    polls = [replace(POLL, short_id=f"P-{number}") for number in range(1, 8)]
    first = render_notation(views.render_inbox(polls, 1, [WSIS], None, SHORTCUT_BUTTONS, START))
    assert first[16:18] == ["And 2 more.", "[Next]"]
    second = render_notation(views.render_inbox(polls, 2, [WSIS], None, SHORTCUT_BUTTONS, START))
    assert second.index("---") == 7


def test_items_about_one_proposal_are_one_row_of_bounded_length() -> None:
    items = [replace(POLL, poll_short_id="P-1", note=Quote(f"Objection {number}")) for number in range(7)]
    text = format_view(views.render_home(merge_by_topic(items), [WSIS], {}, None, SHORTCUT_BUTTONS, START))
    assert "1 thing needs you" in text
    assert text.count("Objection") == 5
    assert "And 2 more." in text


def test_more_than_five_groups_move_to_a_menu() -> None:
    groups = [replace(WSIS, group_id=number, group_name=f"Group {number}") for number in range(1, 8)]
    assert "[[Other groups|Group 6; Group 7]]" in render_notation(
        views.render_inbox([], 1, groups, None, SHORTCUT_BUTTONS, START)
    )


async def test_empty_inbox_counts_polls_opened_before_joining(world: World) -> None:
    ana, _ = await create_group(world, members={"ana": GOVERNMENT, "ben": CIVIL})
    await ana.send('/poll open "Send it?" closes:friday')
    await world.advance(days=4)
    await activate_group(world)
    await ana.send('/poll open "Meet weekly?" closes:friday')
    cleo = world.get_actor("cleo")
    await cleo.send("/member join government")
    await cleo.send("/inbox")
    assert render_notation(world.last_response)[:6] == [
        "# Nothing needs you",
        "---",
        "**Tea**",
        "The group has 1 poll open.",
        "[Polls] [Action items] [View group]",
        "1 poll was opened before you joined.",
    ]


async def test_user_without_a_group_is_offered_to_join_or_create_one(world: World) -> None:
    zoe = world.get_actor("zoe")
    await zoe.send_dm("/inbox")
    line = "You are not a member of any group yet. To create one, enter `/manage` in the channel you want to use."
    assert render_notation(world.last_response)[3] == line
    await create_group(world, members={"ana": GOVERNMENT})
    await zoe.send("/inbox")
    assert render_notation(world.last_response)[3:5] == [
        "You are not a member of any group yet.",
        "[Join]",
    ]
