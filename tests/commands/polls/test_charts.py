"""The rule and the chart on a poll's card."""

import pytest

from adapters.slack.pagination import render_post_pages
from adapters.slack.rendering import get_block_text
from bot.blocks import Chart
from tests.support.chat.notation import render_notation
from tests.support.harness import World
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, create_group
from tests.support.scenarios.twelve_members import click_vote_buttons

SYMBOLS = "●○▰▱"


async def hold_poll(world: World, settings: str, votes: str) -> None:
    """Open P-1 among four members, who vote in order."""
    actors = await create_group(world)
    await actors[0].send(f'/poll "Adopt?" {settings}')
    for actor, choice in zip(actors, votes.split(), strict=False):
        await actor.send(f"/vote P-1 {choice}")


def read_card(world: World) -> list[str]:
    """Return the lines of P-1 below its question."""
    return render_notation(world.get_message("P-1"))[1:]


@pytest.mark.parametrize(
    ("settings", "rule"),
    [
        ("threshold:2/3", "Passes with two thirds, if at least 2 members vote."),
        (
            "threshold:'2/3 of roll'",
            "Required to pass: 2/3 of eligible voters. Abstaining or not voting counts as a vote against.",
        ),
        (
            "threshold:2/3 group_threshold:1/2",
            (
                "Passes with two thirds, if at least 2 members vote."
                " It also needs a majority in each stakeholder group that votes."
            ),
        ),
    ],
)
async def test_card_and_confirmation_state_the_rule(world: World, settings: str, rule: str) -> None:
    await hold_poll(world, settings, "")
    assert read_card(world)[1:3] == [rule, "[Yes] [No] [Abstain] [Details]"]


async def test_bars_keep_the_ballots_order_until_there_is_a_winner(world: World) -> None:
    await hold_poll(world, "Geneva, Nairobi, Quito binding:no votes:live", "2 2 1 abstain")
    assert read_card(world)[:-1] == [
        "▰▰▰▱▱▱▱▱▱▱ Geneva: 1",
        "▰▰▰▰▰▰▰▱▱▱ **Nairobi: 2**",
        "▱▱▱▱▱▱▱▱▱▱ Quito: 0",
        "[Geneva] [Nairobi] [Quito] [Details]",
    ]
    await world.get_actor("ana").send("/poll close P-1")
    first, *_, footer = read_card(world)
    assert first == "▰▰▰▰▰▰▰▱▱▱ **Nairobi: 2**"
    assert footer == "-# Abstained: 1. Non-binding. P-1"


async def test_unanimous_result_has_no_chart(world: World) -> None:
    await hold_poll(world, "", "yes yes yes abstain")
    await world.advance(days=7)
    assert read_card(world)[:-1] == ["✓ **Passed.** Yes: 3. No: 0. Abstained: 1.", "[Details]"]


async def test_withheld_result_has_no_chart_and_no_numbers(world: World) -> None:
    actors = await create_group(world, members={f"m{number}": (GOVERNMENT, CIVIL)[number % 2] for number in range(10)})
    await actors[0].send('/poll "Adopt?" votes:secret group_threshold:1/2')
    await click_vote_buttons(actors, "No", *["Yes"] * 9)
    assert "✓ Adopt?\nPassed. Vote totals are withheld to keep the ballot secret." in "".join(
        (await world.advance(days=7)).channel_posts
    )
    assert read_card(world)[:-1] == ["✓ **Passed.** Vote totals are withheld to keep the ballot secret.", "[Details]"]


@pytest.mark.parametrize("settings", ["", "group_threshold:1/2"])
async def test_removing_the_symbols_loses_no_number(world: World, settings: str) -> None:
    await hold_poll(world, settings, "yes yes yes no")
    open_card = world.get_message("P-1")
    await world.advance(days=7)
    for card in (open_card, world.get_message("P-1")):
        (page,) = render_post_pages(card, 1)
        (chart,) = (block for block in card.blocks if isinstance(block, Chart))
        drawn = [line for block in page.blocks for line in get_block_text(block).splitlines() if line[0] in SYMBOLS]
        assert set(SYMBOLS).isdisjoint(page.fallback_text)
        for row, line in zip(chart.rows, drawn, strict=True):
            words = line.lstrip(SYMBOLS + " ").replace("*", "")
            assert words in page.fallback_text, "screen readers read only this text"
            assert (f": {row.part} of {row.whole}" if chart.is_head_count else f": {row.part}") in words


async def test_further_stakeholder_groups_are_added_up_unless_they_missed_the_threshold(world: World) -> None:
    regions = {f"m{number}": f"region{number}" for number in range(1, 10)}
    *supporters, opponent = await create_group(world, members=regions, stakeholders=" | ".join(regions.values()))
    await supporters[0].send('/poll "Adopt?" group_threshold:1/2')
    for supporter in supporters:
        await supporter.send("/vote P-1 yes")
    assert read_card(world)[-3:-1] == ["● Region6: 1 of 1", "●●○ 3 other stakeholder groups: 2 of 3"]
    await opponent.send("/vote P-1 no")
    await world.advance(days=7)
    assert read_card(world)[-4:-2] == ["○ **Region9: 0 of 1** ✗", "●●● 3 other stakeholder groups: 3 of 3"]
