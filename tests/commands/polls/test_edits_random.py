"""Random edits, translations, cancellations and votes, checked against a model of what each voter read."""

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
"""Texts by poll and language. The original text has an empty language."""


def meaning(text: str) -> str:
    return text.replace("teh", "the")


@dataclass
class Vote:
    """A vote, and the texts that the voter had read."""

    choice: str
    read: Texts
    is_undisturbed: bool
    """Whether it was cast on the latest texts, with only spelling fixes or new translations since."""


@dataclass
class Model:
    """The expected state of the poll."""

    texts: Texts = field(default_factory=dict)
    cancelled: set[str] = field(default_factory=set)
    votes: dict[tuple[str, str], Vote] = field(default_factory=dict)
    """Votes by voter and item."""

    def before(self, voter: str, part: str, texts: Texts | None = None) -> Texts:
        """Return the texts that a voter reads to vote on an item. Ben reads French."""
        return {
            (poll, language): text
            for (poll, language), text in (texts or self.texts).items()
            if poll in (HEADING, part) and (not language or voter == "ben")
        }

    def change(self, poll: str, language: str, text: str, *, is_spelling: bool = False) -> None:
        previous = self.texts.pop((poll, language), None)
        if text != "-":
            self.texts[poll, language] = text
        if is_spelling or previous in (None, text):
            return
        if not language:
            self.texts.pop((poll, "fr"), None)
        for (voter, item), vote in self.votes.items():
            if poll in (HEADING, item) and (not language or voter == "ben"):
                vote.is_undisturbed = False

    def may_count(self, vote: Vote) -> bool:
        """Return whether everything that the voter read still has the same meaning."""
        return all(meaning(self.texts.get(key, "")) == meaning(text) for key, text in vote.read.items())

    def must_count(self, voter: str, part: str, vote: Vote) -> bool:
        return vote.is_undisturbed or vote.read == self.before(voter, part)


@dataclass
class Button:
    """A **Yes to all** button, as it was shown at one time."""

    values: dict[str, str]
    texts: Texts
    parts: set[str]


@pytest.mark.parametrize("seed", range(3))
async def test_a_vote_counts_for_what_was_read_and_for_nothing_else(world: World, seed: int) -> None:
    rng, people = Random(seed), await four(world)
    ana, ben, cleo, _ = people
    world.stage.looks = False
    await ben.says("/settings français")
    assert (await ana.says(f'/poll "{MEANINGS[0]}" parts:"{"|".join([MEANINGS[0]] * 3)}"')).ok
    model = Model({(poll, ""): MEANINGS[0] for poll in (HEADING, *PARTS)})
    buttons: list[Button] = []
    for _ in range(70):
        buttons.append(await shown(world, model))
        poll, voter = rng.choice((HEADING, *PARTS)), rng.choice((ben, ben, cleo))
        is_open = model.cancelled.isdisjoint((HEADING, poll))
        match rng.choice(("vote", "vote", "press", "edit", "correct", "translate", "translate", "cancel")):
            case "vote":
                choice, items = rng.choice(("yes", "no")), {poll} if poll in PARTS else {*PARTS}
                line = f"/vote {poll} {choice}"
                if poll == HEADING:
                    items -= model.cancelled
                    line += " " + ", ".join(item[-1] for item in sorted(items))
                assert (await voter.says(line)).ok == is_open
                for item in items if is_open else ():
                    model.votes[voter.name, item] = Vote(choice, model.before(voter.name, item), True)
            case "press":
                await press(world, model, voter, rng.choice(buttons[-4:]))
            case "edit":
                text = rng.choice(MEANINGS)
                if (await ana.says(f'/poll {poll} edit "{text}"')).ok:
                    model.change(poll, "", text)
            case "correct":
                text = rng.choice(MEANINGS).replace("the", rng.choice(("the", "teh")))
                is_spelling = text != model.texts[poll, ""] and meaning(text) == meaning(
                    model.texts[poll, ""]
                )
                if not any(poll in (HEADING, item) for _, item in model.votes):
                    continue  # Without votes, a correction is an ordinary edit.
                response = await ana.says(f'/poll {poll} edit "{text}" spelling:yes')
                assert response.ok == (is_open and is_spelling)
                if is_open and is_spelling:
                    model.change(poll, "", text, is_spelling=True)
            case "translate":
                text = rng.choice(FRENCH)
                if (await ana.says(f'/poll {poll} translate french question:"{text}"')).ok:
                    model.change(poll, "fr", text)
            case _:
                poll = HEADING if HEADING in model.cancelled else poll
                if (await ana.says(f"/poll {poll} {'reopen' if poll in model.cancelled else 'cancel'}")).ok:
                    model.cancelled ^= {poll}
        await compare(world, model)
    assert "fit together" in (await ana.says("/record verify")).text


async def shown(world: World, model: Model) -> Button:
    poll = await world.reads(lambda tx: polls.find_by_number(tx, 1, 1, None))
    assert poll is not None
    values = {"group": "1", "poll": poll.key, "choice": "yes", "read": poll.digest}
    return Button(values, dict(model.texts), {*PARTS} - model.cancelled)


async def press(world: World, model: Model, voter: Actor, button: Button) -> None:
    """Click a button, which may vote only on the items and texts that it showed."""
    await voter.says("/vote P-1 -")
    if HEADING not in model.cancelled:
        model.votes = {(name, item): vote for (name, item), vote in model.votes.items() if name != voter.name}
    request = replace(
        voter.request("/vote"), source=RequestSource.PRESS, line="", path="poll vote", given=button.values
    )
    response = await world.sends(request)
    assert isinstance(response, Reply)
    if button == await shown(world, model):
        assert response.accepted == (HEADING not in model.cancelled)
    for item in {*PARTS} - model.cancelled if response.accepted else ():
        assert item in button.parts
        assert model.may_count(Vote("yes", model.before(voter.name, item, button.texts), False))
        model.votes[voter.name, item] = Vote("yes", model.before(voter.name, item), True)


async def compare(world: World, model: Model) -> None:
    def query(tx: UnitOfWork) -> tuple[dict[tuple[str, str], str], set[str]]:
        items = polls.list_items(tx, 1)
        counted = {
            (vote.name, item.short): vote.choice
            for item in items
            for vote in ballots.named_votes(tx, item.id, 0, 9)
        }
        return counted, {item.short for item in items if item.state == "withdrawn"}

    counted, canceled = await world.reads(query)
    assert canceled == ({*PARTS} if HEADING in model.cancelled else model.cancelled)
    assert counted.keys() <= model.votes.keys()
    for (voter, item), vote in model.votes.items():
        if (voter, item) in counted:
            assert (model.may_count(vote), counted[voter, item]) == (True, vote.choice), (voter, item)
        else:
            assert not model.must_count(voter, item, vote), (voter, item)
