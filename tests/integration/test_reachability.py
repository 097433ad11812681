"""Discord lists twelve commands. From them, and from what stands in the channel, buttons lead to all others."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

import pytest

from adapters.console.users import where
from bot.blocks import Block, Button, ButtonRow, Expandable, Select
from bot.framework.buttons import PICK, map_slash_names
from bot.framework.payloads import decode_payload
from bot.models.interactions import Reply
from tests.support import new_features
from tests.support.harness import Actor, World
from tests.support.scenarios.consensus_group import GNSO, declared

ALIKE = ("preset", "version", "before", "page")
"""Which rules, or which page: there are the same buttons on each."""
STEADY = {"privacy export", "record verify", "report show", "report balance", "group charter", "member show"}
"""They take long, and have the same buttons whatever is going on. Only the first looks ask for them."""
TYPED = {"undo", "meeting move", "meeting agenda", "poll recuse"}
"""What presses the last button that is called so, and typed forms of **Edit**, **Details** and **Declare interest**."""
INVITED = {"member invitation", "member invite", "member decline", "member same"}
LETTERS = {"account email", "letter text", "letter post", "objection confirm", "group allow"}
"""By e-mail alone, or about mailing lists."""
BETWEEN_GROUPS = {"family accept", "family extend", "family end"}
"""They need a second group: `test_requests.py` presses them."""
ELSEWHERE = {
    "group charter turnout",  # Not under published rules that have a number of their own.
    "group resend",
    "meeting keep",
    "meeting order",
    "meeting retopic",
    "meeting strike",
    "meeting untopic",
    "decision actions",  # Where a decision with open action items is superseded.
    "member restore",  # Undo of a removal does the same.
    "member unlink",
    "member admit",
    "objection hide",
    "objection list",
    "objection table",
    "objection treat",
    "place role",
    "poll confirm",
    "poll sign",
    "poll strike",
    "privacy keep",  # In the warning before somebody is erased.
    "recipient resume",  # Where a recipient is paused.
    "rota badge",
    "words confirm",  # A year after a statement of interest.
    *(f"webhook {verb}" for verb in ("test", "resend", "remove")),  # Where a server has a key.
    *INVITED,
    *BETWEEN_GROUPS,
    *LETTERS,
}
"""Offered where a platform refused a message or a role, to people with two accounts, where a crowd comes, for comments
from everybody, where a role was deleted, for a meeting with or without topics or with notes, and
by e-mail to who is invited: other stories press them."""


def pressed(blocks: Iterable[Block]) -> Iterator[Button]:
    """All that can be pressed or picked."""
    for block in blocks:
        match block:
            case ButtonRow():
                yield from (button for button in block.buttons if button.to is None)
            case Expandable():
                yield block.button
            case Select(path=path):
                for option in block.options:
                    if path == PICK:
                        named, values = decode_payload(option.value)
                        yield Button(option.label, named, tuple(values.items()))
                    else:
                        yield block.picking(option)
            case _:
                pass


def answered(world: World) -> tuple[Block, ...]:
    return world.answer.blocks if isinstance(world.answer, Reply) else ()


@dataclass(slots=True)
class Explorer:
    """Presses what only shows something."""

    world: World
    found: set[str] = field(default_factory=set)
    """The commands that were offered."""
    _read: set[tuple[str, tuple[Block, ...]]] = field(default_factory=set)
    """Each person, with a message whose buttons they have tried. A changed message counts as new."""

    async def looks(self, *actors: Actor, everywhere: bool = False, is_first: bool = False) -> None:
        """`everywhere`: also in messages that have not changed."""
        specs, stage = self.world.app.engine.specs, self.world.stage
        if everywhere:
            self._read.clear()
        for actor in actors:
            place, seen = where(actor.name, "#main"), set[tuple[str, ...]]()
            asked = [actor.request(f"/{name}") for name in map_slash_names(specs.values())]
            shown = [
                button
                for message in stage.recorder.messages.values()
                if stage.shown(message.channel) in ("#main", f"dm:{actor.name}")
                for button in self._new_buttons(actor, message.view.blocks)
            ]
            while shown or asked:
                for button in shown:
                    self.found.add(button.path)
                    values = tuple(name if name in ALIKE else value for name, value in button.values)
                    shows = (
                        button.path in specs and specs[button.path].command.read_only
                    ) or button.path == "settings"
                    if (
                        shows
                        and (is_first or button.path not in STEADY)
                        and (button.path, *values) not in seen
                    ):
                        seen.add((button.path, *values))
                        asked.append(stage.callers.presses(actor.name, button, place, None))
                answer = await self.world.sends(asked.pop()) if asked else None
                shown = self._new_buttons(actor, answer.blocks) if isinstance(answer, Reply) else []

    def _new_buttons(self, actor: Actor, blocks: tuple[Block, ...]) -> list[Button]:
        is_new = (actor.name, blocks) not in self._read
        self._read.add((actor.name, blocks))
        return list(pressed(blocks)) if is_new else []


@pytest.mark.slow
async def test_every_command_is_a_few_presses_away(world: World) -> None:
    explorer = Explorer(world)
    found = explorer.found
    await explorer.looks(world.person("ana"))
    ana, ben, cleo, dan, eve = await declared(world, GNSO, "consensus")
    await explorer.looks(ana, dan, everywhere=True, is_first=True)
    for actor, line, waits_for in (
        (dan, '/decision challenge D-1 "Money"', ana),
        (ana, '/decision answer D-1 "Enough"', dan),
        (dan, '/decision appeal D-1 "Not enough"', eve),
        (eve, "/decision sign D-1", None),
        (ben, "/decision sign D-1", cleo),
        (ana, '/member declare "I advise a bank"', None),
        (ana, '/poll open "Agree?" method:consent', ben),
        *((each, f'/object P-2 "{each.name} says no"', None) for each in (ben, eve)),
        (dan, '/object P-2 "Too early"', ana),
        (ana, '/objection answer O-2 "Not at all" stays', cleo),
        (cleo, '/object P-2 "Too early"', dan),
        (ana, '/action add "Book a room" who:@ben due:tomorrow', ben),
        (ana, '/rota create "facilitator" "every monday"', ana),
        (ben, '/remind "in 1 hour" "Tea"', ben),
        (ana, '/meet "in 4 days"', ana),  # It begins when we look.
        (ana, '/meet "in 20 days"', None),  # Then the other one has its minutes.
        (ana, '/action add "Print the plan" who:@ben due:tomorrow', None),
        (ben, "/action done A-1", None),
        (ana, '/poll open "Where?" Nairobi, Geneva', None),
        (ana, "/vote P-3 Nairobi", None),
        (ben, "/vote P-3 Geneva", None),
        (ana, '/poll open "When?" May, June', None),
        *((each, "/vote P-4 May", None) for each in (ana, ben, cleo, dan)),
        (eve, "/vote P-4 May", ana),
        (ana, "/group set joining:approved", None),
        (world.person("fay"), "/join government", ana),
        (cleo, "/away tomorrow", cleo),
        (ana, '/poll open "Oops?"', None),
        (ana, "/poll P-5 cancel", None),
        (ana, "/member add @gus government", None),
        (ana, '/member remove @gus "Somebody else"', None),
        (ana, '/call "Adopt the report" parts:"Purpose | Fees"', None),
        (ben, '/object P-6.2 "Too high" resolve:"No fees"', ana),
        (ana, '/member elect "Who helps?" facilitator until:2030-12-31 closes:"in 2 days"', None),
        (eve, '/member stand "I can"', None),
        (eve, "/member withdraw", None),
        (ana, "/member role @eve member until:tomorrow", None),
        (ana, '/words set proposal:"Who is affected?"', None),
        (ana, '/call "Names are kept for a year"', None),  # Its outcome has to be declared.
    ):
        heard = await actor.says(line)
        assert heard.ok, heard.text
        found |= {button.path for button in pressed(answered(world))}
        if waits_for is not None:
            await explorer.looks(waits_for)
    specs = world.app.engine.specs
    others = {
        path
        for path, spec in specs.items()
        if spec.command.permission.of_people and not spec.command.get_slash_name()
    }
    wanted = others - TYPED - ELSEWHERE
    for line in new_features.examples():
        heard = await ana.says(line)
        found |= {button.path for button in pressed(answered(world))}
        nouns = {path.split()[0] for path in wanted - found}
        if heard.ok and world.app.engine.parser.find_command(line).signature.path.split()[0] in nouns:
            await explorer.looks(ana, everywhere=True)
    for everywhere in (False, False, True):
        await world.passes(days=4)
        await explorer.looks(ana, ben, everywhere=everywhere)
    assert sorted(wanted - found) == [], (
        "No button leads to these. Give each a button or `Menu.MORE`. If it has a button, add a line that shows it."
    )
