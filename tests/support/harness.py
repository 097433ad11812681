"""The test client: actors send commands to a real engine on a real database, with a virtual clock.

Example:
    async def test_member_can_join(world: World) -> None:
        ana, ben = world.get_actors("ana", "ben")
        await ana.send('/group create "Tea"')
        result = await ben.send("/member join government")
        assert result.ok
        await world.advance(days=7)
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
"""How long to wait for something that should happen immediately. It is generous because CI machines are busy."""


class App(Protocol):
    """The parts of the application that tests use: `bot.app.bootstrap.App`, or a variant with fewer features."""

    store: Store
    engine: Engine[UnitOfWork]
    scheduler: Scheduler[UnitOfWork]
    jobs: StoredJobs

    async def start(self) -> None:
        """Start the application and resume unfinished work."""

    async def close(self) -> None:
        """Shut the application down."""


Make = Callable[[str, Mapping[str, Gateway], Clock], App]


def everything(url: str, gateways: Mapping[str, Gateway], clock: Clock) -> App:
    """Build the application with all features and no quotas, since tests compress months into a minute."""
    return with_budgets(url, gateways, clock, has_budgets=False)


def with_budgets(url: str, gateways: Mapping[str, Gateway], clock: Clock, *, has_budgets: bool = True) -> App:
    """Build the application with all features and the daily quotas that apply in production."""
    from bot.app.bootstrap import build

    return build(url, gateways, clock=clock, card_rest=timedelta(0), has_budgets=has_budgets)


@dataclass(slots=True)
class Heard:
    """The reply to one test step, and the messages that the bot posted during it."""

    step: StepResult

    @property
    def ok(self) -> bool:
        """Whether the command was accepted."""
        return self.step.ok

    @property
    def why(self) -> ErrorCode | None:
        """The error code, or None if the command was accepted."""
        return self.step.code

    @property
    def text(self) -> str:
        """The reply as plain text."""
        return self.step.text

    @property
    def posts(self) -> list[str]:
        """The text of every message that was posted or edited during the step, oldest first."""
        return [post.text for post in self.step.posts]

    def post(self, channel: str = MAIN) -> str:
        """Return the text of the step's last post in a channel. Use `dm:ana` for a direct message."""
        texts = [post.text for post in self.step.posts if post.channel == channel]
        assert texts, f"nothing was posted in {channel}; posts: {self.step.posts}"
        return texts[-1]

    def outcome(self, channel: str = MAIN) -> str:
        """Return the outcome on the last poll card that changed, such as "Passed. Yes: 2. No: 1."."""
        cards = [
            post.text for post in self.step.posts if post.channel == channel and post.text.startswith("P-")
        ]
        assert cards, f"no card changed in {channel}; posts: {self.step.posts}"
        return " ".join(cards[-1].partition("\n[1]")[0].splitlines()[1:]).lstrip("✓✗! ")

    def told(self, name: str) -> list[str]:
        """List the direct messages that the bot sent to a user during the step, excluding the reply."""
        return [post.text for post in self.step.posts if post.channel == f"dm:{name}"]


@dataclass(slots=True)
class Actor:
    """A simulated user who sends commands, clicks buttons and submits forms."""

    world: World
    name: str

    async def says(self, line: str, channel: str = MAIN) -> Heard:
        """Send a command line in a channel, and deliver the messages that it causes."""
        return Heard(await self.world.stage.says(self.name, line, channel))

    async def says_of(self, line: str, *user_groups: UserGroup) -> Heard:
        """Send a command line that mentions user groups, whose members the platform reports as given."""
        request = self.request(line)
        groups = {group.name: group for group in user_groups}
        platform_info = replace(request.known, mentions={}, user_groups=groups)
        return Heard(await self.world.stage.asks(self.name, replace(request, known=platform_info)))

    async def whispers(self, line: str) -> Heard:
        """Send a command line in a direct message to the bot."""
        return Heard(await self.world.stage.says(self.name, line, DM))

    async def presses(self, label: str, on: str = "") -> Heard:
        """Click the newest visible button with a label, optionally only in messages with the short id `on`."""
        return Heard(await self.world.stage.presses(self.name, label, on))

    async def leaves(self) -> Heard:
        """Simulate this user leaving the workspace or server."""
        return Heard(await self.world.stage.moves(self.name, f"{self.name} leaves", here=False))

    async def gets(self, role: str) -> Heard:
        """Give this user a platform role, such as "@delegates"."""
        return Heard(await self.world.stage.changes(self.name, f"{self.name} gets {role}", role, has=True))

    async def loses(self, role: str) -> Heard:
        """Remove a platform role from this user."""
        return Heard(await self.world.stage.changes(self.name, f"{self.name} loses {role}", role, has=False))

    async def returns(self) -> Heard:
        """Simulate this user returning to the workspace or server."""
        return Heard(await self.world.stage.moves(self.name, f"{self.name} returns", here=True))

    async def opens(self, line: str, channel: str = MAIN) -> Form:
        """Send a command line that must open a form, and return the form."""
        response = await self.world.sends(self.request(line, channel))
        assert isinstance(response, Form), text_of(response)
        return response

    async def fills(self, form: Form, channel: str = MAIN, /, **given: str) -> Heard:
        """Submit a form with the given field values."""
        return Heard(await self.world.stage.fills(self.name, form, given, where(self.name, channel)))

    async def wonders(
        self, path: str, param: str, typed: str = "", channel: str = MAIN, /, **given: str
    ) -> list[str]:
        """Return the values suggested for a parameter, given its partial text and the other arguments."""
        request = self.world.stage.callers.wonders(self.name, path, given, where(self.name, channel))
        choices = await suggest_values(self.world.app.engine, request, param, typed)
        return [choice.value for choice in choices.items]

    def request(self, line: str, channel: str = MAIN, *, id: str = "") -> Request:
        """Build the request for a command line without sending it, so that a test can alter or repeat it."""
        request = self.world.stage.callers.says(self.name, line, where(self.name, channel))
        return replace(request, id=id) if id else request


@dataclass(slots=True)
class Strict(Simulation):
    """A simulation that checks every post, edit and reply against the limits in `platform_limits`."""

    specs: Callable[[], Mapping[str, CommandSignature]] = field(kw_only=True)
    looks: bool = field(kw_only=True)
    """Whether the platform limits are checked."""
    answer: Response | None = None
    """The response to the most recent step."""
    _changed: list[Message] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.recorder.on_change = self._changed.append

    async def asks(self, name: str, request: Request) -> StepResult:
        """Run a prepared request as one step, and deliver the messages that it causes."""
        return await self._does(name, request.line, request)

    def _step(self, by: str | None, line: str, answer: Response | None) -> StepResult:
        self.answer = answer
        if self.looks:
            self._look(answer)
        self._changed.clear()
        return Simulation._step(self, by, line, answer)

    def _look(self, answer: Response | None) -> None:
        signatures = self.specs()
        for message in self._changed:
            check_blocks(message.view.blocks, message.view.reader, signatures)
        if isinstance(answer, Form):
            check_form(answer, signatures)
        elif answer is not None:
            check_blocks(answer.blocks, answer.reader, signatures)


@dataclass(slots=True)
class World:
    """The environment of one test: the application, its database, a virtual clock and a simulated chat."""

    url: str
    make: Make = everything
    stage: Strict = field(init=False)
    apps: list[App] = field(default_factory=list)

    def __post_init__(self) -> None:
        # Output does not depend on the database, so platform limits are checked on SQLite only.
        checks_limits = self.url.startswith("sqlite")
        self.stage = Strict(
            self._build, VirtualClock(START), specs=lambda: self.app.engine.specs, looks=checks_limits
        )

    def _build(self, gateways: Mapping[str, Gateway], clock: Clock) -> App:
        app = self.make(self.url, gateways, clock)
        self.apps.append(app)
        return app

    @property
    def app(self) -> App:
        """The running application. A restart replaces it."""
        return self.apps[-1]

    @property
    def now(self) -> datetime:
        """The current time on the virtual clock."""
        return self.stage.clock.now()

    @property
    def answer(self) -> Response:
        """The reply or form that the most recent step produced."""
        assert self.stage.answer is not None
        return self.stage.answer

    def card(self, text: str, channel: str = MAIN) -> MessageContent:
        """Return the current content of the newest message in a channel that contains a text."""
        matches = [
            message
            for message in self.stage.recorder.messages.values()
            if self.stage.shown(message.channel) == channel and text in message.text
        ]
        assert matches, f"nothing in {channel} contains {text!r}"
        return max(matches, key=lambda message: message.order).view

    def people(self, *names: str) -> list[Actor]:
        """Return an actor for each name."""
        return [Actor(self, name) for name in names]

    def person(self, name: str) -> Actor:
        """Return the actor with a name. No account or membership is created."""
        return Actor(self, name)

    async def sends(self, request: Request) -> Response:
        """Pass a request directly to the engine, without delivering the messages that it queues."""
        return await self.app.engine.handle(request)

    async def reads(self, look: Callable[[UnitOfWork], R]) -> R:
        """Run a function in a read-only transaction and return its result."""
        return await self.app.store.read(look)

    async def passes(self, **by: float) -> Heard:
        """Advance the clock and run the jobs that become due, as in `advance(days=2, hours=3)`."""
        return Heard(await self.stage.passes(timedelta(**by)))

    async def passes_until(self, moment: datetime) -> Heard:
        """Advance the clock to a given time and run the jobs that become due."""
        return Heard(await self.stage.passes(moment - self.now))

    async def restarts(self) -> Heard:
        """Stop the application and start it again on the same database."""
        return Heard(await self.stage.restarts())


def text_of(answer: Response) -> str:
    """Format a reply or a form as plain text."""
    match answer:
        case Reply():
            return render_plain_reply(answer, answer.reader)
        case Form():
            return plain_form(answer, answer.reader)
