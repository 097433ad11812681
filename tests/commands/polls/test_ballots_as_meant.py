"""A ballot is saved as it was meant, or not at all."""

import re

import pytest

from bot.contracts.interactions import Form
from storage.polls import ballots
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group

MOTION = '/poll "Adopt?"'
PLACES = """/poll "Where?" options:"Lima | Accra | Buenos Aires | Plan 'B'" method:"""
SEVEN = '/poll "Which first?" options:"A1, B2, C3, D4, E5, F6, G7" method:ranked'
TIMES = '/poll "When?" method:availability options:"15 december 10:00 | 16 december 14:00"'
LONG_REASON = "It costs more than we have.\nThe figures are from before the merger."


async def list_votes(world: World) -> list[tuple[str, str]]:
    votes = await world.read_db(lambda tx: ballots.list_named_votes(tx, 1, 0, 9))
    return [(vote.choice, vote.reason) for vote in votes]


async def submit_as_shown(voter: Actor, expect="success", **changes: str):
    form = voter.world.last_response
    assert isinstance(form, Form)
    return await voter.submit_form(form, **{field.name: field.value for field in form.fields} | changes, expect=expect)


@pytest.mark.parametrize(
    ("poll", "lines"),
    [
        (
            MOTION,
            {
                '/vote P-1 no "Too costly"': ("no", "Too costly"),
                '/vote “yes” “It’s "fair"”': ("yes", 'It’s "fair"'),
                f'/vote "Adopt?" no "{LONG_REASON}"': ("no", LONG_REASON),
                '/agree P-1 "At last"': ("yes", "At last"),
                '/vote P-1 no reason:"Never"': ("no", "Never"),
            },
        ),
        (
            PLACES + "choice",
            {'/vote P-1 Buenos Aires "Cheap"': ("#3", "Cheap"), "/vote P-1 Plan 'B'": ("#4", "")},
        ),
        (
            PLACES + "ranked",
            {
                '/vote P-1 "Accra" "Lima" "Buenos Aires"': ("#2>#1>#3", ""),
                '/vote P-1 2 "Buenos Aires"': ("#2>#3", ""),
                '/vote P-1 "Buenos Aires" > "Lima" = "Accra"': ("#3>#1=#2", ""),
                '/vote P-1 Lima > "Buenos Aires"': ("#1>#3", ""),
                '/vote P-1 "Buenos Aires", "Lima"': ("#3>#1", ""),
                '/vote P-1 "Buenos Aires" > Accra': ("#3>#2", ""),
                "/vote P-1 \"Lima > Plan 'B'\"": ("#1>#4", ""),
                '/vote P-1 "Lima > Accra" reason:"Accra"': ("#1>#2", "Accra"),
                '/vote P-1 abstain "I live there"': ("abstain", "I live there"),
            },
        ),
        (PLACES + "approval", {'/vote P-1 "Buenos Aires" "Lima"': ("#1|#3", "")}),
    ],
)
async def test_typed_vote_is_saved_at_once(world: World, poll: str, lines: dict[str, tuple[str, str]]) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(poll)
    for line, vote in lines.items():
        await ben.send(line)
        assert await list_votes(world) == [vote], line


@pytest.mark.parametrize("method", ["ranked", "approval"])
async def test_mistyped_choice_never_becomes_a_reason(world: World, method: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(PLACES + method)
    for words in ('Lima "Acra"', '"Lima" "Buenos Aries"', "Lima Acra"):
        await ben.send(f"/vote P-1 {words}", expect="prompt")
        form = world.last_response
        assert form.fields[0].error
        assert form.find_field("reason") is None
        assert await list_votes(world) == []
    await submit_as_shown(ben)
    assert await list_votes(world) == [("#1", "")]


@pytest.mark.parametrize(
    ("poll", "words", "choice"),
    [
        (PLACES + "ranked", '"Accra > Lima"', "#2>#1"),
        (PLACES + "approval", "1, 2", "#1|#2"),
        (PLACES + "score", '"Lima=5, Accra=2"', "#1=5|#2=2"),
        (SEVEN, "7 6 5 4 3 2 1", "#7>#6>#5>#4>#3>#2>#1"),
        (TIMES, "2", "#2=yes"),
        (TIMES, '"16 december"', "#2=yes"),
    ],
)
async def test_reason_after_several_choices_is_reviewed(world: World, poll: str, words: str, choice: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(poll)
    await ben.send(f'/vote P-1 {words} "Easier for most"', expect="refusal")
    assert await list_votes(world) == []
    await ben.click("Confirm")
    assert await list_votes(world) == [(choice, "Easier for most")]


async def test_long_reason_survives_the_questions_for_group_and_poll(world: World) -> None:
    ana, ben, *_ = await create_group(world, name="First")
    await ana.send(MOTION)
    await ana.send('/poll "Publish?"')
    await ben.send(f'/vote no "{LONG_REASON}"', expect="refusal")
    await ben.click("P-1 Adopt? (open, you have not responded)")
    assert await list_votes(world) == [("no", LONG_REASON)]
    await ben.send('/group create "Other"', channel="other")
    await ben.send(MOTION, channel="other")
    await ben.send_dm('/vote P-1 yes reason:"On reflection"', expect="refusal")
    await ben.click("First")
    assert await list_votes(world) == [("yes", "On reflection")]


@pytest.mark.parametrize("ranking", ["#7>#6>#5>#4>#3>#2>#1", "#2=#3>#1", "#1>#2>#3>#4>#5=#6>#7"])
async def test_ranking_that_is_submitted_unchanged_stays(world: World, ranking: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(SEVEN)
    await ben.send(f'/vote P-1 "{ranking}" reason:Cost')
    await ben.click("Change", expect="prompt")
    await submit_as_shown(ben)
    assert await list_votes(world) == [(ranking, "Cost")]


async def test_longest_ranking_can_be_changed_at_its_top_or_shortened(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    keys = [f"#{number}" for number in range(1, 26)]
    await ana.send(f'/poll "Which?" options:"{", ".join(f"Topic {key[1:]}x" for key in keys)}" method:ranked')
    await ben.send(f"/vote P-1 {'>'.join(keys)}")
    await ben.click("Change", expect="prompt")
    await submit_as_shown(ben, **{"choice 1": "#2", "choice 2": "#1"})
    assert await list_votes(world) == [(">".join(["#2", "#1", *keys[2:]]), "")]
    await ben.click("Change", expect="prompt")
    await submit_as_shown(ben, **{"choice 5": "#9"})
    assert await list_votes(world) == [("#2>#1>#3>#4>#9", "")]


async def test_further_ranks_keep_the_reason_and_never_move_up(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(SEVEN)
    await ben.send("/vote P-1 1 2 3 4 5 reason:Cost")
    await ben.click("Rank more options", expect="prompt")
    await submit_as_shown(ben, expect="prompt", **{"choice 6": "#7", "choice 7": "#7"})
    await submit_as_shown(ben, **{"choice 7": "#6"})
    assert await list_votes(world) == [("#1>#2>#3>#4>#5>#7>#6", "Cost")]
    await ben.send("/vote P-1 none")
    assert (await ben.open_form("/vote P-1 position:6")).fields[0].name == "choice 1"


@pytest.mark.parametrize("votes", ["open", "secret"])
async def test_option_that_is_ranked_twice_is_asked_about(world: World, votes: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f"{PLACES}ranked votes:{votes}")
    await ben.send("/vote P-1 Lima, Accra, Lima", expect="prompt")
    await submit_as_shown(ben, expect="prompt")
    form = world.last_response
    assert [field.value for field in form.fields] == ["#1", "#2", "#1", ""]
    assert form.fields[0].error
    assert not await world.read_db(lambda tx: ballots.has_ballots(tx, 1))
    assert "1. Lima 2. Accra 3. Buenos Aires" in (await submit_as_shown(ben, **{"choice 3": "#3"})).text


async def test_only_emptying_a_reason_removes_it(world: World) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(MOTION)
    await ben.send('/vote P-1 no "Too costly"')
    await ben.click("No", on="P-1")
    await ben.send("/vote P-1", expect="prompt")
    await submit_as_shown(ben)
    assert await list_votes(world) == [("no", "Too costly")]
    await ben.send("/vote P-1", expect="prompt")
    assert "removed" in (await submit_as_shown(ben, reason="")).text
    assert await list_votes(world) == [("no", "")]


@pytest.mark.parametrize(
    "words", ['"Oslo" "Lima"', 'P-9 "Oslo" "Lima"', 'no reason:"Lima is far"', f'no "Lima. {LONG_REASON}"']
)
async def test_no_draft_holds_the_words_of_a_vote_whose_poll_is_unclear(world: World, words: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f"{MOTION} votes:secret")
    await ana.send('/poll "Where?" Lima, Oslo, Accra votes:secret method:ranked')
    await ben.send(f"/vote {words}", expect="refusal")
    key = re.search(r"'draft', '([\w-]+)'", repr(world.last_response))[1]
    draft = await world.read_db(lambda tx: tx.find_draft(key, ben.make_request("/vote").actor, world.now))
    assert "Lima" not in repr(dict(draft.arguments))


@pytest.mark.parametrize("signs", ["=" * 24, ">" + "=" * 22 + ">", ">" * 10 + "=" * 14])
async def test_long_tie_that_is_submitted_unchanged_stays(world: World, signs: str) -> None:
    ana, ben, *_ = await create_group(world)
    await ana.send(f'/poll "Which?" options:"{", ".join(f"Topic {n}x" for n in range(1, 26))}" method:ranked')
    await ben.send("/vote P-1 #1" + "".join(f"{sign}#{n}" for n, sign in enumerate(signs, 2)))
    before = await list_votes(world)
    await ben.click("Change", expect="prompt")
    assert all(len(choice.value) <= 75 for field in world.last_response.fields for choice in field.choices)
    await submit_as_shown(ben)
    assert await list_votes(world) == before


@pytest.mark.parametrize(
    ("poll", "words", "vote"),
    [
        (PLACES + "ranked", '"Accra" "Lima"', ("#2>#1", "")),
        (MOTION, f'no "{LONG_REASON}"', ("no", LONG_REASON)),
    ],
)
async def test_vote_without_a_poll_survives_the_question_for_its_group(
    world: World, poll: str, words: str, vote: tuple[str, str]
) -> None:
    ana, ben, *_ = await create_group(world, name="First")
    await ana.send(poll)
    await ben.send('/group create "Other"', channel="other")
    await ben.send_dm(f"/vote {words}", expect="refusal")
    await ben.click("First")
    assert await list_votes(world) == [vote]
