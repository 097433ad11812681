"""Views of `/inbox`: pending items, the member's groups and the shortcut buttons."""

from __future__ import annotations

from dataclasses import replace

from bot.blocks import Button
from bot.i18n import verbatim
from bot.models.members import Role
from commands.general.account.views import inbox as views
from storage.groups.activity import OwnGroup
from tests.support import expected_views
from tests.support.expected_views import as_in_book
from tests.support.harness import World
from tests.support.sample_inbox_items import ACTION, GROUP, POLL, TURN, VALUES
from tests.support.scenarios.poll_group import CIVIL, GOVERNMENT, seated

WSIS = OwnGroup(
    1,
    GROUP,
    Role.MEMBER,
    pending=False,
    gone=False,
    lost_role=False,
    polls=2,
    actions=5,
    requests=0,
    missed=0,
    facilitator="Ben",
)
START_ROW = [Button(verbatim(label), "help") for label in ("New poll", "Add action", "Remind me", "Settings")]


def test_the_inbox() -> None:
    shown = views.inbox([POLL, ACTION, TURN], 1, [WSIS], None, START_ROW)
    as_in_book("inbox", shown.blocks, **VALUES, who2="Ben")


def test_more_than_five_things_have_pages() -> None:
    first = expected_views.written(views.inbox([POLL] * 7, 1, [WSIS], None, START_ROW))
    assert first[11:13] == ["And 2 more.", "[Next]"]
    second = expected_views.written(views.inbox([POLL] * 7, 2, [WSIS], None, START_ROW))
    assert second.index("---") == 5


def test_more_than_five_groups_are_in_a_menu() -> None:
    groups = [replace(WSIS, id=number, name=f"Group {number}") for number in range(1, 8)]
    assert "[[Other groups|Group 6; Group 7]]" in expected_views.written(
        views.inbox([], 1, groups, None, START_ROW)
    )


async def test_nothing_waits_and_polls_were_missed(world: World) -> None:
    ana, _ = await seated(world, ana=GOVERNMENT, ben=CIVIL)
    await ana.says('/poll open "Send it?" closes:friday')
    await world.passes(days=4)
    await ana.says('/poll open "Meet weekly?" closes:friday')
    cleo = world.person("cleo")
    await cleo.says("/member join government")
    await cleo.says("/me")
    assert expected_views.written(world.answer)[:6] == [
        "# Nothing waits for you",
        "---",
        "**Tea**",
        "Open: 1 poll.",
        "[Polls] [Actions] [Group]",
        "1 poll opened before you joined.",
    ]


async def test_who_is_in_no_group_can_join_or_start_one(world: World) -> None:
    zoe = world.person("zoe")
    await zoe.whispers("/me")
    line = "You are in no group yet. To start one, type `/manage` in its channel."
    assert expected_views.written(world.answer)[3] == line
    await seated(world, ana=GOVERNMENT)
    await zoe.says("/me")
    assert expected_views.written(world.answer)[3:5] == ["You are in no group yet.", "[Join]"]
