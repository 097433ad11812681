"""A world to tell stories in: people talk to a real engine on a real database, on a virtual clock.

async def test_a_poll_closes_itself(world: World) -> None:
    ana, ben = world.people("ana", "ben")
    await ana.says('/group create "Tea"')
    heard = await ben.says("/member join government")
    assert heard.ok
    await world.passes(days=7)
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from typing import Protocol, TypeVar

from adapters.console.gateway import Message
from adapters.console.simulation import DM, MAIN, Simulation, StepResult, where
from bot.engine.adapter_support import suggest_values
from bot.engine.dispatcher import Engine
from bot.errors import ErrorCode
from bot.framework.signature import CommandSignature
from bot.jobs.scheduler import Scheduler
from bot.models.interactions import Form, MessageContent, Reply, Request, Response, UserGroup
from bot.ports import Clock, Gateway
from bot.rendering.plain_text import plain_form, render_plain_reply
from bot.system import VirtualClock
from storage.db.store import Store
from storage.engine.job_queue import StoredJobs
from storage.session import UnitOfWork
from tests.support.platform_limits import check_blocks, check_form

R = TypeVar("R")
START = datetime(2026, 12, 1, 9, 0, tzinfo=UTC)
PATIENCE = 60.0
"""Seconds that a test waits at most for what comes at once: machines that test are busy."""


class App(Protocol):
    """A bot as stories need it: `bot.app.bootstrap.App`, or one with fewer features."""

    store: Store
    engine: Engine[UnitOfWork]
    scheduler: Scheduler[UnitOfWork]
    jobs: StoredJobs

    async def start(self) -> None: ...

    async def close(self) -> None: ...


Make = Callable[[str, Mapping[str, Gateway], Clock], App]


def everything(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """The bot with all its features. Stories are short: their people do in a minute what others do in months."""
    return with_budgets(url, gateways, clock, has_budgets=False)


def with_budgets(url: str, gateways: Mapping[str, Gateway], clock: Clock, *, has_budgets: bool = True) -> App:
    """The same as it runs for people, who can do each thing so often a day."""
    from bot.app.bootstrap import build

    return build(url, gateways, clock=clock, card_rest=timedelta(0), has_budgets=has_budgets)


@dataclass(slots=True)
class Heard:
    """What came of one step."""

    step: StepResult

    @property
    def ok(self) -> bool:
        return self.step.ok

    @property
    def why(self) -> ErrorCode | None:
        return self.step.code

    @property
    def text(self) -> str:
        return self.step.text

    @property
    def posts(self) -> list[str]:
        """All that the bot posted or edited during the step, newest last."""
        return [post.text for post in self.step.posts]

    def post(self, channel: str = MAIN) -> str:
        """The newest text that appeared in the channel during the step (`dm:ana` for a private one)."""
        texts = [post.text for post in self.step.posts if post.channel == channel]
        assert texts, f"nothing was said in {channel}; posts: {self.step.posts}"
        return texts[-1]

    def outcome(self, channel: str = MAIN) -> str:
        """What the card of the poll that ended during the step says of it: "Passed. Yes: 2. No: 1."."""
        cards = [
            post.text for post in self.step.posts if post.channel == channel and post.text.startswith("P-")
        ]
        assert cards, f"no card changed in {channel}; posts: {self.step.posts}"
        return " ".join(cards[-1].partition("\n[1]")[0].splitlines()[1:]).lstrip("✓✗! ")

    def told(self, name: str) -> list[str]:
        """What the bot told somebody privately, unasked, during the step."""
        return [post.text for post in self.step.posts if post.channel == f"dm:{name}"]


@dataclass(slots=True)
class Actor:
    world: World
    name: str

    async def says(self, line: str, channel: str = MAIN) -> Heard:
        return Heard(await self.world.stage.says(self.name, line, channel))

    async def says_of(self, line: str, *user_groups: UserGroup) -> Heard:
        """Says something that names user groups, with the platform telling who is in them."""
        request = self.request(line)
        groups = {each.name: each for each in user_groups}
        known = replace(request.known, mentions={}, user_groups=groups)
        return Heard(await self.world.stage.asks(self.name, replace(request, known=known)))

    async def whispers(self, line: str) -> Heard:
        """In a private conversation with the bot."""
        return Heard(await self.world.stage.says(self.name, line, DM))

    async def presses(self, label: str, on: str = "") -> Heard:
        return Heard(await self.world.stage.presses(self.name, label, on))

    async def leaves(self) -> Heard:
        """The channel, the server or the workspace: whatever the platform has."""
        return Heard(await self.world.stage.moves(self.name, f"{self.name} leaves", here=False))

    async def gets(self, role: str) -> Heard:
        return Heard(await self.world.stage.changes(self.name, f"{self.name} gets {role}", role, has=True))

    async def loses(self, role: str) -> Heard:
        return Heard(await self.world.stage.changes(self.name, f"{self.name} loses {role}", role, has=False))

    async def returns(self) -> Heard:
        return Heard(await self.world.stage.moves(self.name, f"{self.name} returns", here=True))

    async def opens(self, line: str, channel: str = MAIN) -> Form:
        """Says something that a form is the answer to."""
        answer = await self.world.sends(self.request(line, channel))
        assert isinstance(answer, Form), text_of(answer)
        return answer

    async def fills(self, form: Form, channel: str = MAIN, /, **given: str) -> Heard:
        """Sends a form back."""
        return Heard(await self.world.stage.fills(self.name, form, given, where(self.name, channel)))

    async def wonders(
        self, path: str, param: str, typed: str = "", channel: str = MAIN, /, **given: str
    ) -> list[str]:
        """What is suggested for a parameter, given what was typed of it and of others."""
        request = self.world.stage.callers.wonders(self.name, path, given, where(self.name, channel))
        choices = await suggest_values(self.world.app.engine, request, param, typed)
        return [choice.value for choice in choices.items]

    def request(self, line: str, channel: str = MAIN, *, id: str = "") -> Request:
        """What saying something sends, to be sent as it is, or twice, or changed."""
        request = self.world.stage.callers.says(self.name, line, where(self.name, channel))
        return replace(request, id=id) if id else request


@dataclass(slots=True)
class Strict(Simulation):
    """A stage on which everything that is shown has to fit every platform (tests/support/platform_limits.py): each
    message as it was posted and after each edit, and each answer. Without `looks` nothing of it is looked at."""

    specs: Callable[[], Mapping[str, CommandSignature]] = field(kw_only=True)
    looks: bool = field(kw_only=True)
    answer: Response | None = None
    """What the last step was answered with."""
    _changed: list[Message] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.recorder.on_change = self._changed.append

    async def asks(self, name: str, request: Request) -> StepResult:
        return await self._does(name, request.line, request)

    def _step(self, by: str | None, line: str, answer: Response | None) -> StepResult:
        self.answer = answer
        if self.looks:
            self._look(answer)
        self._changed.clear()
        return Simulation._step(self, by, line, answer)

    def _look(self, answer: Response | None) -> None:
        specs = self.specs()
        for message in self._changed:
            check_blocks(message.view.blocks, message.view.reader, specs)
        if isinstance(answer, Form):
            check_form(answer, specs)
        elif answer is not None:
            check_blocks(answer.blocks, answer.reader, specs)


@dataclass(slots=True)
class World:
    url: str
    make: Make = everything
    stage: Strict = field(init=False)
    apps: list[App] = field(default_factory=list)

    def __post_init__(self) -> None:
        # On each database a story says the same, so one of them is enough for what platforms can show.
        looks = self.url.startswith("sqlite")
        self.stage = Strict(
            self._build, VirtualClock(START), specs=lambda: self.app.engine.specs, looks=looks
        )

    def _build(self, gateways: Mapping[str, Gateway], clock: Clock) -> App:
        app = self.make(self.url, gateways, clock)
        self.apps.append(app)
        return app

    @property
    def app(self) -> App:
        """The bot as it runs now."""
        return self.apps[-1]

    @property
    def now(self) -> datetime:
        return self.stage.clock.now()

    @property
    def answer(self) -> Response:
        """What the last person who did something was answered with: an answer or a window."""
        assert self.stage.answer is not None
        return self.stage.answer

    def card(self, text: str, channel: str = MAIN) -> MessageContent:
        """The newest message in the channel that has this text in it, as it stands now."""
        shown = [
            message
            for message in self.stage.recorder.messages.values()
            if self.stage.shown(message.channel) == channel and text in message.text
        ]
        assert shown, f"nothing in {channel} says {text!r}"
        return max(shown, key=lambda message: message.order).view

    def people(self, *names: str) -> list[Actor]:
        return [Actor(self, name) for name in names]

    def person(self, name: str) -> Actor:
        return Actor(self, name)

    async def sends(self, request: Request) -> Response:
        """Straight to the engine, without a stage: nothing that it leads to is delivered."""
        return await self.app.engine.handle(request)

    async def reads(self, look: Callable[[UnitOfWork], R]) -> R:
        """Looks into the database."""
        return await self.app.store.read(look)

    async def passes(self, **by: float) -> Heard:
        """Time passes: `await world.passes(days=2, hours=3)`."""
        return Heard(await self.stage.passes(timedelta(**by)))

    async def passes_until(self, moment: datetime) -> Heard:
        return Heard(await self.stage.passes(moment - self.now))

    async def restarts(self) -> Heard:
        return Heard(await self.stage.restarts())


def text_of(answer: Response) -> str:
    """An answer in plain text."""
    match answer:
        case Reply():
            return render_plain_reply(answer, answer.reader)
        case Form():
            return plain_form(answer, answer.reader)
