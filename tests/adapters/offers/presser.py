"""Presses whatever a client shows, in a state that is then rolled back, and notes what does not work."""

import re
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass, field
from datetime import timedelta
from enum import Enum, auto

from adapters.console.script import WaitLine, parse_script
from bot.contracts.form_fields import fields_to_arguments
from bot.contracts.interactions import Form, Request, RequestSource, Response
from bot.errors import ErrorCode
from tests.adapters.offers.history import BROWSERS, LOOKS, ROLES, STAGES
from tests.support.database.sqlite_pool import SqlitePool

MAX_DEPTH = 5
DRAFTS = ("yes ", "edit ", "undo ")
"""What these kinds do depends on the command that has offered them."""
SAMPLE_NAMES = ("Dan", "Zora")
"""Those who are picked in chats and in the browser, where a form asks for a person."""
EXPLANATIONS = ("This group cannot be closed yet",)
"""Refusals that are meant to be reached, because they say what has to be done first."""


class Outcome(Enum):
    DONE = auto()
    QUESTION = auto()
    """A question or a form."""
    INVALID = auto()
    """A value was not accepted."""
    REFUSED = auto()
    FAULT = auto()


_OUTCOMES = {
    None: Outcome.DONE,
    ErrorCode.INCOMPLETE: Outcome.QUESTION,
    ErrorCode.MALFORMED: Outcome.INVALID,
    ErrorCode.INTERNAL_ERROR: Outcome.FAULT,
}


@dataclass
class Control:
    """A button, a menu's option, a link, or the submission of a form."""

    label: str
    kind: str
    """What it does, without the ids of items. Each kind is pressed once by each role."""
    press: Callable[[], Awaitable[Screen]]
    is_submission: bool = False
    needs_input: bool = False
    """Whether it submits a form in which a required field was empty. What is typed there may be rejected."""


@dataclass
class Screen:
    """A message, a form or a page, as one person sees it."""

    text: str
    controls: list[Control]
    outcome: Outcome = Outcome.DONE


@dataclass
class Delivery:
    """A message that the bot has sent or edited of its own accord."""

    readers: list[str]
    show: Callable[[str], Screen]


class Client(ABC):
    """How the group's members reach an application. No request runs the scheduler, so that it can be rolled back."""

    tells_roles_apart = True
    """Whether a kind of control is pressed once by each role, and not just once."""

    def __init__(self, app) -> None:
        self.app = app
        self.outcome = Outcome.DONE
        """That of the engine's latest request."""
        self.has_field_errors = False
        handle = app.engine.handle

        async def handle_and_note(request: Request) -> Response:
            response = await handle(request)
            self.outcome = _get_outcome(request, response)
            self.has_field_errors = bool(response.field_errors)
            return response

        app.engine.handle = handle_and_note

    @abstractmethod
    async def type(self, name: str, line: str) -> Screen:
        """Send a command in the group's channel."""

    @abstractmethod
    async def deliver(self) -> Iterable[Delivery]:
        """Run what is due, and return the messages that are new or have changed."""

    async def look(self, name: str) -> Iterable[Screen]:
        """Open the lists from which a member finds everything else."""
        return [await self.type(name, line) for line in LOOKS]


def _get_outcome(request: Request, response: Response) -> Outcome:
    if response.field_errors and request.source is RequestSource.FORM:
        values = fields_to_arguments(request.arguments)
        return Outcome.INVALID if any(values.get(error.field) for error in response.field_errors) else Outcome.QUESTION
    return Outcome.QUESTION if isinstance(response, Form) else _OUTCOMES.get(response.error_code, Outcome.REFUSED)


def remove_ids(text: str) -> str:
    return re.sub(r"\d+", "N", re.sub(r"[\w.-]{20,}", "KEY", text))


def make_kind(path: str, arguments: Iterable[tuple[str, str]], label: str) -> str:
    """Describe a command's button. The label counts only where the values are in a draft."""
    values = [name if name in ("choice", "draft", "step", "hash") else f"{name}={value}" for name, value in arguments]
    is_draft = any(name in ("draft", "step") for name in values)
    return remove_ids(f"{path} {' '.join(values)} {label[:12] if is_draft else ''}")


@dataclass
class Presser:
    client: Client
    pool: SqlitePool
    findings: list[str] = field(default_factory=list)
    pressed: set[tuple[str, str]] = field(default_factory=set)
    """The role and the kind of each control that has been tried."""

    async def play_history(self) -> None:
        """Play the history. After each step, try the reply and every message that it has caused."""
        for stage in STAGES:
            for entry in map(str.strip, stage.strip().splitlines()):
                if entry.startswith("+"):
                    (wait,), _ = parse_script(entry)
                    assert isinstance(wait, WaitLine)
                    await self._wait(wait.duration)
                    continue
                name, _, line = entry.partition(": ")
                reply = await self.client.type(name, line)
                if reply.outcome is not Outcome.DONE:
                    self.findings.append(f"The history is out of date: {entry}: {summarize(reply, 300)}")
                await self._try_deliveries()
                await self.try_screen(name, reply, f"/{line}")
            for name in BROWSERS:
                for screen in await self.client.look(name):
                    await self.try_screen(name, screen, summarize(screen))

    async def _wait(self, duration: timedelta) -> None:
        """Stop whenever a job is due, because a private message is true only when it is sent."""
        clock, scheduler = self.client.app.clock, self.client.app.scheduler
        end = clock.now() + duration
        while clock.now() < end:
            clock.advance_to(max(clock.now(), min(await scheduler.find_next_due_time() or end, end)))
            await self._try_deliveries()

    async def _try_deliveries(self) -> None:
        for delivery in await self.client.deliver():
            first, *others = delivery.readers
            screen = delivery.show(first)
            if not others:
                await self.try_screen(first, screen, summarize(screen))
                continue
            # Everybody sees the same card, so some of its buttons are for others.
            for index, control in self._claim("channel", screen):
                refusals = []
                for name in delivery.readers:
                    own = delivery.show(name)
                    if not (refusal := await self._try(name, own, own.controls[index], summarize(own), MAX_DEPTH)):
                        break
                    refusals.append(refusal)
                else:
                    self.findings.append(f"Nobody can press {control.label}: {refusals[0]}")

    def _claim(self, role: str, screen: Screen, origin: str = "") -> list[tuple[int, Control]]:
        claimed = []
        for index, control in enumerate(screen.controls):
            if (
                key := (role, f"{origin if control.kind.startswith(DRAFTS) else ''} {control.kind}")
            ) not in self.pressed:
                self.pressed.add(key)
                claimed.append((index, control))
        return claimed

    async def try_screen(self, name: str, screen: Screen, trail: str, depth: int = MAX_DEPTH, origin: str = "") -> None:
        """Try each control of a kind that is new to this person's role."""
        origin = origin or remove_ids(trail[:12])
        role = ROLES[name] if self.client.tells_roles_apart else ""
        for _, control in self._claim(role, screen, origin) if depth else ():
            if refusal := await self._try(name, screen, control, trail, depth):
                self.findings.append(refusal)

    async def _try(self, name: str, screen: Screen, control: Control, trail: str, depth: int) -> str:
        """Press a control and then those of its answer. Return what was wrong with the press itself, or ""."""
        rows = self.pool.read_rows()
        trail = f"{trail} > {control.label}"
        try:
            answer = await control.press()
        except Exception as error:  # noqa: BLE001 - the other findings are wanted too
            answer = Screen(repr(error), [], Outcome.FAULT)
        problem = ""
        if answer.outcome is Outcome.FAULT:
            self.findings.append(f"{name}: {trail}: {summarize(answer, 300)}")
        elif answer.outcome is Outcome.REFUSED and _is_explained(control, answer):
            pass
        elif answer.outcome is Outcome.REFUSED or (answer.outcome is Outcome.INVALID and not control.needs_input):
            problem = f"{name}: {trail}: {summarize(answer, 300)}"
        elif answer.outcome is Outcome.QUESTION and answer.text == screen.text:
            problem = f"{name}: {trail}: the same question again: {summarize(answer, 400)}"
        elif answer.outcome is not Outcome.INVALID and not (control.is_submission and self.client.has_field_errors):
            for following in answer.controls:  # A preview submits what was typed into its form.
                following.needs_input |= control.needs_input and control.is_submission
            await self.try_screen(name, answer, trail, depth - 1, control.kind.partition("=")[0][:30])
        self.pool.replace_rows(rows)
        return problem


def _is_explained(control: Control, refusal: Screen) -> bool:
    """Return whether a refusal is the button's purpose, or concerns the person whom the test has picked."""
    picked = SAMPLE_NAMES if control.needs_input else ()
    return any(words in refusal.text for words in (*EXPLANATIONS, *picked))


def summarize(screen: Screen, length: int = 50) -> str:
    return " ".join(screen.text.split())[:length]
