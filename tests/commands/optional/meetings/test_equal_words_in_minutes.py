"""If two people write the same words, an erasure takes only its author's from approved minutes."""

import re
from functools import partial

import pytest
import sqlalchemy as sa
from sqlmodel import select

from storage.audit_tables import PersonalValue
from storage.engine.scheduled_jobs import schedule_job
from storage.optional.meetings.meetings import Meeting
from storage.optional.meetings.minutes import ApprovedMinutes, MinutesCopy
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, publish_group

WORDS = "Same words"
ITEM = f'/agenda add M-1 "{WORDS}"'
NOTE = f'/minutes add M-1 "{WORDS}"'
OBJECTION = f'/objection raise P-1 text:"{WORDS}"'
STRIKE = f'/minutes remove M-1 NUMBER "{WORDS}"'
LATER_ITEM = f'/agenda add M-2 "{WORDS}"'
POLL = f'/poll "{WORDS}" closes:"in 9 days"'
TASK = f'/action add "{WORDS}" who:@dan due:"in 3 days"'


def store_as_0_8_0_did(tx: UnitOfWork, words: str = WORDS) -> None:
    """Let every occurrence of the words refer to the last audit entry that has them."""
    values = sorted(tx.exec(select(PersonalValue).where(PersonalValue.value == words)), key=lambda value: value.seq)
    placeholders = [rf"\u0002{value.field} {value.seq}" for value in values]
    pattern = re.compile("|".join(f'"{re.escape(each)}"' for each in (words, *placeholders)))
    stored = tx.exec(select(ApprovedMinutes)).one()
    stored.text, stored.public_text = (
        pattern.sub(lambda _: f'"{placeholders[-1]}"', text) for text in (stored.text, stored.public_text)
    )
    tx.exec(sa.delete(MinutesCopy))


async def upgrade(world: World) -> None:
    def schedule(tx: UnitOfWork) -> None:
        schedule_job(tx, "minutes copy", tx.exec(select(Meeting.key).where(Meeting.number == 1)).one(), world.now)

    await world.app.store.write(schedule)
    await world.advance(minutes=1)


async def approve(world: World, bens: str, cleos: str) -> Actor:
    """Approve M-1, during which Ben and then Cleo wrote the words. Return its chair."""
    ana, ben, cleo, _ = await create_group(world)
    await ana.send('/meet "Council" "in 1 hour"')
    await ana.send('/meet "Next" "in 9 days"')
    await ana.send('/poll "Adopt?" method:consensus closes:"in 9 days"')
    await world.advance(minutes=65)
    await ben.send('/minutes add M-1 "Other words of Ben"')
    await cleo.send('/minutes add M-1 "Other words of Cleo"')
    await ben.send(bens.replace("NUMBER", "1"))
    await cleo.send(cleos.replace("NUMBER", "2"))
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    return ana


async def list_lines_with_words(reader: Actor) -> list[str]:
    return [line for line in (await reader.send("/meeting show M-1 text")).text.splitlines() if WORDS in line]


@pytest.mark.parametrize(
    ("bens", "cleos"),
    [(ITEM, NOTE), (NOTE, OBJECTION), (OBJECTION, OBJECTION), (OBJECTION, ITEM), (STRIKE, STRIKE), (ITEM, LATER_ITEM)],
)
@pytest.mark.parametrize("erased", ["ben", "cleo"])
@pytest.mark.parametrize("steps", ["erase", "age upgrade erase", "age erase upgrade"])
async def test_an_erasure_takes_only_its_authors_words(
    world: World, bens: str, cleos: str, erased: str, steps: str
) -> None:
    ana = await approve(world, bens, cleos)
    before = await list_lines_with_words(ana)
    assert len(before) == (1 if cleos == LATER_ITEM else 2)

    for step in steps.split():
        if step == "age":
            await world.app.store.write(store_as_0_8_0_did)
        elif step == "upgrade":
            await upgrade(world)
        else:
            await world.get_actor(erased).send("/privacy erase confirmed:yes")

    assert await list_lines_with_words(ana) == [line for line in before if erased not in line]


@pytest.mark.parametrize(("bens", "cleos"), [(ITEM, POLL), (NOTE, TASK)])
@pytest.mark.parametrize("is_older", [False, True])
async def test_an_erasure_leaves_the_title_of_a_poll_or_a_task(
    world: World, bens: str, cleos: str, *, is_older: bool
) -> None:
    ana = await approve(world, bens, cleos)
    before = await list_lines_with_words(ana)
    if is_older:
        await world.app.store.write(store_as_0_8_0_did)
        await upgrade(world)

    await world.get_actor("ben").send("/privacy erase confirmed:yes")

    (line,) = await list_lines_with_words(ana)
    assert line in before
    assert "ben" not in line


async def test_an_erasure_leaves_the_title_of_older_minutes(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/meet "{WORDS}" "in 1 hour"')
    await world.advance(minutes=65)
    await ben.send(NOTE)
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    title, _ = await list_lines_with_words(ana)
    await world.app.store.write(store_as_0_8_0_did)
    await upgrade(world)

    await ben.send("/privacy erase confirmed:yes")

    assert await list_lines_with_words(ana) == [title]


async def respond(ana: Actor, objector: str, poll: str, number: int, words: str) -> None:
    await ana.world.get_actor(objector).send(f'/objection raise {poll} text:"Worry {number}"')
    await ana.send(f'/objection respond O-{number} "{words}" resolution:unchanged')


async def approve_then_erase_cleo_and_upgrade(ana: Actor, *shared: str) -> None:
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    for words in shared:
        await ana.world.app.store.write(partial(store_as_0_8_0_did, words=words))
    await ana.world.get_actor("cleo").send("/privacy erase confirmed:yes")
    await upgrade(ana.world)


async def list_responses(reader: Actor) -> list[str]:
    return re.findall("responded to an objection: (.*)", (await reader.send("/meeting show M-1")).text)


async def test_upgrade_puts_no_private_response_into_the_public_minutes(world: World) -> None:
    ana, _, cleo, _ = await create_group(world)
    await ana.send('/poll "Private?" method:consensus closes:"in 9 days"')
    await publish_group(ana)
    await ana.send('/poll "Public?" method:consensus closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    await respond(ana, "ben", "P-1", 1, "The donor has left")
    await respond(ana, "dan", "P-2", 2, WORDS)
    await cleo.send(NOTE)

    await approve_then_erase_cleo_and_upgrade(ana, WORDS)

    assert await list_responses(ana) == ["The donor has left", WORDS]
    assert await list_responses(world.get_actor("zora")) == [WORDS]


@pytest.mark.parametrize(
    ("noted_by", "expected"),
    [("dan", ["Noted", WORDS, WORDS]), ("cleo", ["(text erased)"] * 3)],  # Of two lost texts, either may be a line's.
)
async def test_upgrade_gives_no_line_the_words_of_another(world: World, noted_by: str, expected: list[str]) -> None:
    ana, _, cleo, _ = await create_group(world)
    await ana.send('/poll "Adopt?" method:consensus closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    for number, (objector, words) in enumerate((("ben", "Noted"), ("cleo", WORDS), ("dan", WORDS)), 1):
        await respond(ana, objector, "P-1", number, words)
    await world.get_actor(noted_by).send('/minutes add M-1 "Noted"')
    await cleo.send(NOTE)

    await approve_then_erase_cleo_and_upgrade(ana, "Noted", WORDS)

    assert await list_responses(ana) == expected


async def test_upgrade_gives_no_words_to_a_response_that_the_draft_no_longer_has(world: World) -> None:
    ana, _, cleo, _ = await create_group(world)
    await publish_group(ana)
    await ana.send('/call "The report" asks:comments closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    for number, (author, words) in enumerate((("zora", "Noted"), ("dan", WORDS)), 1):
        await respond(ana, author, "P-1", number, words)
        await cleo.send(f'/minutes add M-1 "{words}"')
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    for words in ("Noted", WORDS):
        await world.app.store.write(partial(store_as_0_8_0_did, words=words))
    await cleo.send("/privacy erase confirmed:yes")
    await ana.send('/comment hide O-1 "Spam" confirmed:yes')

    await upgrade(world)

    assert len(await list_lines_with_words(ana)) <= 1  # Only the response to Dan had the words.


@pytest.mark.parametrize("later", ['ana: /comment hide O-1 "Spam" confirmed:yes', 'ben: /object P-2 "Other words"'])
@pytest.mark.parametrize("is_erased_first", [False, True])
async def test_an_erasure_takes_an_older_line_that_the_draft_no_longer_has(
    world: World, later: str, *, is_erased_first: bool
) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await publish_group(ana)
    await ana.send('/call "The report" asks:comments closes:"in 9 days"')
    await ana.send('/poll "Adopt?" method:consensus closes:"in 9 days"')
    await ana.send('/meet "Council" "in 1 hour"')
    await world.advance(minutes=65)
    zora = world.get_actor("zora")
    await zora.send(OBJECTION)
    await ben.send(f'/object P-2 "{WORDS}"')
    await cleo.send(NOTE)
    await ana.send("/meeting adjourn")
    await ana.send("/minutes approve M-1 confirmed:yes")
    await world.app.store.write(store_as_0_8_0_did)
    name, line = later.split(": ")
    await world.get_actor(name).send(line)
    if not is_erased_first:
        await upgrade(world)

    for author in (zora, ben):
        await author.send("/privacy erase confirmed:yes")
    if is_erased_first:
        await upgrade(world)

    for reader in (ana, world.get_actor("visitor")):
        assert await list_lines_with_words(reader) == [f"Note 1 by cleo: {WORDS}"]


@pytest.mark.parametrize("cleos", ['/minutes add M-1 "More words"', NOTE])
async def test_upgrade_leaves_the_words_of_a_line_that_names_an_erased_namesake(world: World, cleos: str) -> None:
    ana = await approve(world, OBJECTION, cleos)

    def name_dan_for_ben(tx: UnitOfWork) -> None:
        """Namesakes share the placeholder of one of them."""
        store_as_0_8_0_did(tx)
        stored = tx.exec(select(ApprovedMinutes)).one()
        stored.text = stored.text.replace(r'\u0002participant 2"', r'\u0002participant 4"')

    await world.app.store.write(name_dan_for_ben)
    await world.get_actor("dan").send("/privacy erase confirmed:yes")

    await upgrade(world)

    assert f"participant 4 objected: {WORDS}" in await list_lines_with_words(ana)
