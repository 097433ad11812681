"""Members discuss a poll in comments with one level of replies, which need no response."""

import pytest

from bot.errors import ErrorCode
from bot.ids import PersonId
from commands.governance.objections.services.discussion import MAX_REPLIES
from storage.services.personal_data import export_personal_data
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import IETF
from tests.support.scenarios.groups import CIVIL, GOVERNMENT, PRIVATE, TECHNICAL, create_group
from tests.support.scenarios.new_groups import activate_group
from tests.support.snapshot import cached_setup


@cached_setup
async def start_discussion(world: World) -> list[Actor]:
    """Open Ana's last call P-1, with Ben's comment O-1 and Cleo's reply O-2."""
    ana, ben, cleo, dan = await create_group(
        world, members={"ana": TECHNICAL, "ben": GOVERNMENT, "cleo": PRIVATE, "dan": CIVIL}
    )
    await ana.send(f"/charter propose {IETF}")
    await activate_group(world)
    await ana.send('/poll "Publish the draft?" kind:last-call closes:"in 14 days"')
    await ben.send('/comment P-1 "Who pays?"')
    await cleo.send('/comment reply O-1 "The fund does."')
    return [ana, ben, cleo, dan]


@pytest.mark.postgres
async def test_comments_add_up_and_replies_stay_on_one_level(world: World) -> None:
    _, ben, cleo, dan = await start_discussion(world)
    await ben.send('/comment P-1 "And when?"')
    await ben.send('/comment reply O-2 "Thank you."')
    listed = (await dan.send("/comments P-1")).text
    assert "ben commented: Who pays?" in listed
    assert "ben commented: And when?" in listed
    assert (await dan.click("View 2 replies")).text.splitlines()[::2] == [
        "ben commented: Who pays?",
        "cleo replied: The fund does.",
        "ben replied: Thank you.",
    ]
    assert "Thank you." in (await cleo.send_dm("/inbox")).text


async def test_proposer_and_authors_of_the_thread_are_notified_until_they_reply(world: World) -> None:
    ana, ben, cleo, dan = await start_discussion(world)
    notice = "cleo replied: The fund does."
    assert [notice in (await reader.send_dm("/inbox")).text for reader in (ana, ben, cleo, dan)] == [
        True,
        True,
        False,
        False,
    ]
    await ana.send('/comment reply O-1 "It does."')
    assert "New comment" not in (await ana.send_dm("/inbox")).text


async def test_discussion_does_not_hold_up_the_outcome_and_ends_with_it(world: World) -> None:
    ana, ben, *_ = await start_discussion(world)
    await ana.send('/objection respond O-1 "Noted." unchanged', expect="refusal")
    await world.advance(days=14)
    await ana.send('/outcome P-1 "rough consensus" "Nobody objects."')
    await ben.send('/comment reply O-2 "Late"', expect="refusal")
    await ben.send('/comment edit O-1 "I told you so"', expect="refusal")
    await ben.send("/comment delete O-1")


async def test_only_the_author_edits_and_deletes(world: World) -> None:
    ana, ben, *_ = await start_discussion(world)
    for line in ('/comment edit O-1 "Who cares?"', "/comment delete O-1"):
        assert (await ana.send(line, expect="refusal")).error_code is ErrorCode.NOT_ALLOWED
    await ben.send('/comment edit O-1 "Who pays for it?"')
    assert "[1] Reply  [2] Edit  [3] Delete" in (await ben.send("/objection show O-1")).text
    await ben.click("Delete")
    await ben.click("Undo")
    assert "Who pays for it? (edited)" in (await ana.send("/comments P-1")).text


@pytest.mark.parametrize(
    ("name", "line", "placeholder"),
    [
        ("ben", "/comment delete O-1", "This comment has been deleted."),
        ("ana", '/comment hide O-1 "Rude"', "Hidden by ana: Rude"),
    ],
)
async def test_removed_comment_is_shown_nowhere_but_keeps_its_replies(
    world: World, name: str, line: str, placeholder: str
) -> None:
    ana, ben, *_ = await start_discussion(world)
    await world.get_actor(name).send(line)
    for view in ("/inbox", "/poll show P-1", "/objection show O-1", "/comments P-1"):
        assert "Who pays?" not in (await ana.send(view)).text
    assert (await ana.click("View 1 reply")).text.startswith(f"{placeholder}\ncleo replied: The fund does.")
    await ben.send('/comment edit O-1 "Back again"', expect="refusal")


async def test_undo_does_not_restore_a_comment_that_was_hidden_since(world: World) -> None:
    ana, ben, *_ = await start_discussion(world)
    await ben.send("/comment delete O-1")
    await ana.send('/comment hide O-1 "Rude"')
    await ben.click("Undo", expect="refusal")


async def test_thread_has_a_limit(world: World) -> None:
    ana, *_ = await start_discussion(world)
    for number in range(MAX_REPLIES - 1):
        await ana.send(f'/comment reply O-1 "Point {number}"')
    assert "Add a new comment instead." in (await ana.send('/comment reply O-1 "More"', expect="refusal")).text


async def test_export_and_erasure_cover_every_version_of_a_comment(world: World) -> None:
    ana, ben, *_ = await start_discussion(world)
    await ben.send('/comment edit O-1 "Who funds it?"')
    exported = await world.read_db(lambda tx: str([row.values_json for row in export_personal_data(tx, PersonId(2))]))
    assert ["Who pays?" in exported, "Who funds it?" in exported, "The fund does." in exported] == [True, True, False]
    await ben.send_dm("/privacy erase confirmed:yes")
    for view in ("/inbox", "/objection show O-1"):
        shown = (await ana.send(view)).text
        assert "participant 2 commented: (text erased)" in shown
        assert "The fund does." in shown
