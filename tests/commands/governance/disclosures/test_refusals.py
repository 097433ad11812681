"""Who may answer a group's questions."""

from __future__ import annotations

import pytest

from tests.support.harness import World
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.refusals import assert_refused


@pytest.mark.all_modules
async def test_other_member_cannot_answer_for_the_proposer(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send('/policy set proposal:"Who is affected?"')
    await ana.send('/poll "Tea?"')
    await assert_refused(ben, '/disclose P-1 proposal "Nobody"', "Only the proposer or a facilitator")
