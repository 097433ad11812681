"""Every command can be reached by buttons, starting from Discord's twelve slash commands or a channel message."""

from __future__ import annotations
from collections.abc import Iterable
from collections.abc import Iterator
from dataclasses import dataclass
from dataclasses import field
import pytest
from adapters.console.users import where
from bot.blocks import Block
from bot.blocks import Button
from bot.blocks import ButtonRow
from bot.blocks import Expandable
from bot.blocks import Select
from bot.framework.buttons import PICK
from bot.framework.buttons import map_slash_names
from bot.framework.payloads import decode_payload
from bot.models.interactions import Reply
from tests.support import new_features
from tests.support.harness import Actor
from tests.support.harness import World
from tests.support.scenarios.consensus_group import GNSO
from tests.support.scenarios.consensus_group import declared

ALIKE = ("preset", "version", "before", "page")
"""Parameters that select a preset, version or page, and do not change which buttons appear."""
STEADY = {"privacy export", "record verify", "report show", "report balance", "group charter", "member show"}
"""Slow commands whose buttons do not depend on the group's state. Only the first exploration runs them."""
TYPED = {"undo", "meeting move", "meeting agenda", "poll recuse"}
"""The typed equivalents of the buttons **Undo**, **Edit**, **Details** and **Declare interest**."""
INVITED = {"member invitation", "member invite", "member decline", "member same"}
LETTERS = {"account email", "letter text", "letter post", "objection confirm", "group allow"}
"""Commands that are offered only by email or concern mailing lists."""
BETWEEN_GROUPS = {"family accept", "family extend", "family end"}
"""Commands that need a second group. The tests of liaison requests click their buttons."""
ELSEWHERE = {
    "group charter turnout",  # Not offered under presets that define their own quorum.
    "group resend",
    "meeting keep",
    "meeting order",
    "meeting retopic",
    "meeting strike",
    "meeting untopic",
    "decision actions",  # Offered when a decision with open action items is superseded.
    "member restore",  # Undoing a removal has the same effect.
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
    "privacy keep",  # Offered in the warning before erasure.
    "recipient resume",  # Offered when a recipient is paused.
    "rota badge",
    "words confirm",  # Offered a year after a statement of interest.
    *(f"webhook {verb}" for verb in ("test", "resend", "remove")),  # These need a secret key.
    *INVITED,
    *BETWEEN_GROUPS,
    *LETTERS,
}
"""Commands whose buttons appear only in situations that other tests cover: a rejected message or role, linked
accounts, many applicants, public comments, a deleted role, certain states of a meeting, and invitations.
"""


def pressed(blocks: Iterable[Block]) -> Iterator[Button]:
    """Yield every command button in the blocks, and each menu option as an equivalent button."""
    for block in blocks:
        match block:
            case ButtonRow():
                yield from (button for button in block.buttons if button.to is None)
            case Expandable():
                yield block.button
            case Select(path=path):
                for option in block.options:
                    if path == PICK:
                        command_path, values = decode_payload(option.value)
                        yield Button(option.label, command_path, tuple(values.items()))
                    else:
                        yield block.picking(option)
            case _:
                pass


def answered(world: World) -> tuple[Block, ...]:
    """Return the blocks of the last response, or none if it was a form."""
    return world.answer.blocks if isinstance(world.answer, Reply) else ()


@dataclass(slots=True)
class Explorer:
    """A crawler that follows the buttons of read-only commands and records every command offered."""

    world: World
    found: set[str] = field(default_factory=set)
    _read: set[tuple[str, tuple[Block, ...]]] = field(default_factory=set)
    """The (user, blocks) pairs already crawled. An edited message counts as new."""

    async def looks(self, *actors: Actor, everywhere: bool = False, is_first: bool = False) -> None:
        """Crawl from each actor's slash commands and visible messages.

        `revisit` includes messages that have not changed, and `is_first` includes the slow commands.
        """
        signatures, simulation = self.world.app.engine.specs, self.world.stage
        if everywhere:
            self._read.clear()
        for actor in actors:
            channel, seen = where(actor.name, "#main"), set[tuple[str, ...]]()
            requests = [actor.request(f"/{name}") for name in map_slash_names(signatures.values())]
            buttons = [
                button
                for message in simulation.recorder.messages.values()
                if simulation.shown(message.channel) in ("#main", f"dm:{actor.name}")
                for button in self._new_buttons(actor, message.view.blocks)
            ]
            while buttons or requests:
                for button in buttons:
                    self.found.add(button.path)
                    values = tuple(name if name in ALIKE else value for name, value in button.values)
                    is_read_only = (
                        button.path in signatures and signatures[button.path].command.read_only
                    ) or button.path == "settings"
                    if (
                        is_read_only
                        and (is_first or button.path not in STEADY)
                        and (button.path, *values) not in seen
                    ):
                        seen.add((button.path, *values))
                        requests.append(simulation.callers.presses(actor.name, button, channel, None))
                response = await self.world.sends(requests.pop()) if requests else None
                buttons = self._new_buttons(actor, response.blocks) if isinstance(response, Reply) else []

    def _new_buttons(self, actor: Actor, blocks: tuple[Block, ...]) -> list[Button]:
        is_new = (actor.name, blocks) not in self._read
        self._read.add((actor.name, blocks))
        return list(pressed(blocks)) if is_new else []


@pytest.mark.slow
async def test_every_command_is_a_few_presses_away(world: World) -> None:
    crawler = Explorer(world)
    offered = crawler.found
    await crawler.looks(world.person("ana"))
    ana, ben, cleo, dan, eve = await declared(world, GNSO, "consensus")
    await crawler.looks(ana, dan, everywhere=True, is_first=True)
    for actor, line, next_actor in (
        (dan, '/decision challenge D-1 "Money"', ana),
        (ana, '/decision answer D-1 "Enough"', dan),
        (dan, '/decision appeal D-1 "Not enough"', eve),
        (eve, "/decision sign D-1", None),
        (ben, "/decision sign D-1", cleo),
        (ana, '/member declare "I advise a bank"', None),
        (ana, '/poll open "Agree?" method:consent', ben),
        *((member, f'/object P-2 "{member.name} says no"', None) for member in (ben, eve)),
        (dan, '/object P-2 "Too early"', ana),
        (ana, '/objection answer O-2 "Not at all" stays', cleo),
        (cleo, '/object P-2 "Too early"', dan),
        (ana, '/action add "Book a room" who:@ben due:tomorrow', ben),
        (ana, '/rota create "facilitator" "every monday"', ana),
        (ben, '/remind "in 1 hour" "Tea"', ben),
        (ana, '/meet "in 4 days"', ana),  # It starts just as the crawler runs.
        (ana, '/meet "in 20 days"', None),  # By then the first meeting has minutes.
        (ana, '/action add "Print the plan" who:@ben due:tomorrow', None),
        (ben, "/action done A-1", None),
        (ana, '/poll open "Where?" Nairobi, Geneva', None),
        (ana, "/vote P-3 Nairobi", None),
        (ben, "/vote P-3 Geneva", None),
        (ana, '/poll open "When?" May, June', None),
        *((member, "/vote P-4 May", None) for member in (ana, ben, cleo, dan)),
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
        (ana, '/call "Names are kept for a year"', None),  # Its outcome must be determined.
    ):
        result = await actor.says(line)
        assert result.ok, result.text
        offered |= {button.path for button in pressed(answered(world))}
        if next_actor is not None:
            await crawler.looks(next_actor)
    signatures = world.app.engine.specs
    others = {
        path
        for path, signature in signatures.items()
        if signature.command.permission.of_people and not signature.command.get_slash_name()
    }
    wanted = others - TYPED - ELSEWHERE
    for line in new_features.examples():
        result = await ana.says(line)
        offered |= {button.path for button in pressed(answered(world))}
        nouns = {path.split()[0] for path in wanted - offered}
        if result.ok and world.app.engine.parser.find_command(line).signature.path.split()[0] in nouns:
            await crawler.looks(ana, everywhere=True)
    for revisit in (False, False, True):
        await world.passes(days=4)
        await crawler.looks(ana, ben, everywhere=revisit)
    assert sorted(wanted - offered) == [], (
        "No button leads to these. Give each a button or `Menu.MORE`. If it has a button, add a line that shows it."
    )
