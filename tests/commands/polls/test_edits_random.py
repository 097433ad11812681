"""Edits, corrections, translations, cancellations and votes in any order, against a model that remembers what each
voter had before their eyes."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from random import Random  # noqa: TID251 - the same orders in each run

import pytest

from bot.models.interactions import Reply, RequestSource
from storage.polls import ballots, polls
from storage.session import UnitOfWork
from tests.support.harness import Actor, World
from tests.support.scenarios.poll_group import four

HEADING, PARTS = "P-1", ("P-1.1", "P-1.2", "P-1.3")
MEANINGS = ("Keep the data secret", "Publish the data")
FRENCH = ("Garder", "Publier", "-")
Texts = dict[tuple[str, str], str]
"""By poll and language; the first text has none."""


def meaning(text: str) -> str:
    return text.replace("teh", "the")


@dataclass
class Vote:
    choice: str
    read: Texts
    is_undisturbed: bool
    """It was given on the newest texts, and since then only spelling was corrected or translations added."""


@dataclass
class Model:
    texts: Texts = field(default_factory=dict)
    cancelled: set[str] = field(default_factory=set)
    votes: dict[tuple[str, str], Vote] = field(default_factory=dict)
    """By voter and part."""

    def before(self, voter: str, part: str, texts: Texts | None = None) -> Texts:
        """What they read to vote on a part. Ben reads French."""
        return {
            (poll, language): text
            for (poll, language), text in (texts or self.texts).items()
            if poll in (HEADING, part) and (not language or voter == "ben")
        }

    def change(self, poll: str, language: str, text: str, *, is_spelling: bool = False) -> None:
        was = self.texts.pop((poll, language), None)
        if text != "-":
            self.texts[poll, language] = text
        if is_spelling or was in (None, text):
            return
        if not language:
            self.texts.pop((poll, "fr"), None)
        for (voter, part), vote in self.votes.items():
            if poll in (HEADING, part) and (not language or voter == "ben"):
                vote.is_undisturbed = False

    def may_count(self, vote: Vote) -> bool:
        """All that they read still stands."""
        return all(meaning(self.texts.get(which, "")) == meaning(text) for which, text in vote.read.items())

    def must_count(self, voter: str, part: str, vote: Vote) -> bool:
        return vote.is_undisturbed or vote.read == self.before(voter, part)


@dataclass
class Button:
    """**Yes to all**, as it was shown once."""

    values: dict[str, str]
    texts: Texts
    parts: set[str]


@pytest.mark.parametrize("seed", range(3))
async def test_a_vote_counts_for_what_was_read_and_for_nothing_else(world: World, seed: int) -> None:
    chance, people = Random(seed), await four(world)
    ana, ben, cleo, _ = people
    world.stage.looks = False
    await ben.says("/settings français")
    assert (await ana.says(f'/poll "{MEANINGS[0]}" parts:"{"|".join([MEANINGS[0]] * 3)}"')).ok
    model = Model({(poll, ""): MEANINGS[0] for poll in (HEADING, *PARTS)})
    buttons: list[Button] = []
    for _ in range(70):
        buttons.append(await shown(world, model))
        poll, voter = chance.choice((HEADING, *PARTS)), chance.choice((ben, ben, cleo))
        is_open = model.cancelled.isdisjoint((HEADING, poll))
        match chance.choice(("vote", "vote", "press", "edit", "correct", "translate", "translate", "cancel")):
            case "vote":
                choice, parts = chance.choice(("yes", "no")), {poll} if poll in PARTS else {*PARTS}
                line = f"/vote {poll} {choice}"
                if poll == HEADING:
                    parts -= model.cancelled
                    line += " " + ", ".join(part[-1] for part in sorted(parts))
                assert (await voter.says(line)).ok == is_open
                for part in parts if is_open else ():
                    model.votes[voter.name, part] = Vote(choice, model.before(voter.name, part), True)
            case "press":
                await press(world, model, voter, chance.choice(buttons[-4:]))
            case "edit":
                text = chance.choice(MEANINGS)
                if (await ana.says(f'/poll {poll} edit "{text}"')).ok:
                    model.change(poll, "", text)
            case "correct":
                text = chance.choice(MEANINGS).replace("the", chance.choice(("the", "teh")))
                is_spelling = text != model.texts[poll, ""] and meaning(text) == meaning(
                    model.texts[poll, ""]
                )
                if not any(poll in (HEADING, part) for _, part in model.votes):
                    continue  # Without votes it is an edit like any other.
                heard = await ana.says(f'/poll {poll} edit "{text}" spelling:yes')
                assert heard.ok == (is_open and is_spelling)
                if is_open and is_spelling:
                    model.change(poll, "", text, is_spelling=True)
            case "translate":
                text = chance.choice(FRENCH)
                if (await ana.says(f'/poll {poll} translate french question:"{text}"')).ok:
                    model.change(poll, "fr", text)
            case _:
                poll = HEADING if HEADING in model.cancelled else poll
                if (await ana.says(f"/poll {poll} {'reopen' if poll in model.cancelled else 'cancel'}")).ok:
                    model.cancelled ^= {poll}
        await compare(world, model)
    assert "fit together" in (await ana.says("/record verify")).text


async def shown(world: World, model: Model) -> Button:
    whole = await world.reads(lambda tx: polls.find_by_number(tx, 1, 1, None))
    assert whole is not None
    values = {"group": "1", "poll": whole.key, "choice": "yes", "read": whole.digest}
    return Button(values, dict(model.texts), {*PARTS} - model.cancelled)


async def press(world: World, model: Model, voter: Actor, button: Button) -> None:
    """It votes only on parts that it showed, and is for the texts of that time."""
    await voter.says("/vote P-1 -")
    if HEADING not in model.cancelled:
        model.votes = {(name, part): vote for (name, part), vote in model.votes.items() if name != voter.name}
    request = replace(
        voter.request("/vote"), source=RequestSource.PRESS, line="", path="poll vote", given=button.values
    )
    answer = await world.sends(request)
    assert isinstance(answer, Reply)
    if button == await shown(world, model):
        assert answer.accepted == (HEADING not in model.cancelled)
    for part in {*PARTS} - model.cancelled if answer.accepted else ():
        assert part in button.parts
        assert model.may_count(Vote("yes", model.before(voter.name, part, button.texts), False))
        model.votes[voter.name, part] = Vote("yes", model.before(voter.name, part), True)


async def compare(world: World, model: Model) -> None:
    def look(tx: UnitOfWork) -> tuple[dict[tuple[str, str], str], set[str]]:
        parts = polls.list_items(tx, 1)
        counted = {
            (vote.name, part.short): vote.choice
            for part in parts
            for vote in ballots.named_votes(tx, part.id, 0, 9)
        }
        return counted, {part.short for part in parts if part.state == "withdrawn"}

    counted, cancelled = await world.reads(look)
    assert cancelled == ({*PARTS} if HEADING in model.cancelled else model.cancelled)
    assert counted.keys() <= model.votes.keys()
    for (voter, part), vote in model.votes.items():
        if (voter, part) in counted:
            assert (model.may_count(vote), counted[voter, part]) == (True, vote.choice), (voter, part)
        else:
            assert not model.must_count(voter, part, vote), (voter, part)
