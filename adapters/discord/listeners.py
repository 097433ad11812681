"""Answers each interaction of Discord in time, also if the database is slow."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from types import MappingProxyType
from typing import Any, Final, Generic

import aiohttp
import discord
import yarl
from discord.http import HTTPClient, Route
from discord.webhook.async_ import async_context

from adapters.discord import answers, requests
from adapters.discord.faults import form
from adapters.discord.hints import Hints
from adapters.discord.manifest import Declared
from adapters.discord.modals import modal
from adapters.discord.names import Names
from adapters.discord.place import DiscordPlace
from adapters.discord.rate_limit import Pace
from adapters.discord.rendering import EPHEMERAL
from adapters.discord.requests import Interaction, NotUnderstood
from bot.boundary import Answer, File, Form, Input, Reader, Reply, Request
from bot.engine import Engine
from bot.pages import wanted_page
from bot.ports import T
from bot.text import Text

log = logging.getLogger(__name__)

PATIENCE: Final = 1.5
"""Seconds until we ask Discord for more time. It waits 3."""

_ANSWERED: Final = 40060
"""Discord's code for an interaction that was answered before."""

_LOST: Final = Text("This was made by another version of me. Please use the command again: /inbox")
_FAULT: Final = Text("Something went wrong. Please try again.")


Perform = Callable[[Request], Awaitable[Answer]]


class Responder(Generic[T]):
    """Call `receive` with each interaction, from the connection or from HTTP."""

    def __init__(
        self,
        engine: Engine[T],
        place: DiscordPlace[T],
        declared: Declared,
        hints: Hints,
        patience: float = PATIENCE,
    ) -> None:
        self._engine = engine
        self._place = place
        self._declared = declared
        self._hints = hints
        self._patience = patience
        self._names = Names()
        self._session: aiohttp.ClientSession | None = None
        self._tasks: set[asyncio.Task[None]] = set()

    def asks(self, client: discord.Client | None) -> None:
        """With it we ask for names. None: we are not logged in."""
        self._names.client = client

    def receive(self, payload: Mapping[str, Any]) -> None:
        """Starts to answer. Returns at once and never raises."""
        task = asyncio.get_running_loop().create_task(self._receive(payload))
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def close(self) -> None:
        """Finishes what was begun."""
        if self._tasks:
            await asyncio.wait(self._tasks, timeout=10)
        if self._session is not None:
            await self._session.close()

    async def _receive(self, payload: Mapping[str, Any]) -> None:
        try:
            interaction = requests.read(payload)
        except NotUnderstood as error:
            log.warning("not understood: %s", error, extra={"action": "odd_interaction"})
            return
        self._place.sees(interaction)
        try:
            await self._answer(interaction)
        except NotUnderstood as error:
            log.warning("not ours: %s", error, extra={"action": "odd_interaction"})
            await self._say(interaction, _LOST)
        except (discord.HTTPException, aiohttp.ClientError, TimeoutError, OSError) as lost:
            if isinstance(lost, discord.HTTPException) and lost.status == 400 and lost.code != _ANSWERED:
                log.warning("answer refused: %s", lost.text, extra={"action": "answer_refused"})
                await self._say(interaction, _FAULT)
                return
            # The person sees an error of Discord's. What they asked for was done.
            log.warning("answer lost: %s", type(lost).__name__, extra={"action": "answer_lost"})
        except Exception:
            log.exception("cannot answer", extra={"action": "fault"})
            await self._say(interaction, _FAULT)

    async def _answer(self, interaction: Interaction) -> None:
        match interaction.kind:
            case requests.SUGGEST:
                await self._suggest(interaction)
            case requests.COMMAND:
                opened = requests.menu(interaction, self._declared)
                if opened is not None:
                    await self._perform(interaction, opened, self._engine.form)
                else:
                    await self._perform(
                        interaction, requests.command(interaction, self._declared), self._engine.handle
                    )
            case requests.PRESS:
                await self._perform(interaction, requests.press(interaction), self._engine.handle)
            case requests.SUBMIT:
                await self._perform(interaction, requests.submission(interaction), self._engine.handle)
            case _:
                raise NotUnderstood("an interaction of a kind that we do not know")

    async def _do(
        self, interaction: Interaction, request: Request, perform: Perform
    ) -> tuple[Answer, dict[str, Any]]:
        """The answer and its message. Long answers come page by page."""
        request = await self._names.of(request, interaction.data.get("resolved"))
        typed = await self._engine.user_groups_named(request)
        if typed or (interaction.kind == requests.SUBMIT and request.known.user_groups):
            request = await self._names.with_roles(request, typed)
            request = await self._names.called(request, typed)
        answer = await perform(request)
        if isinstance(answer, Form) and any(field.input is Input.ROLES for field in answer.fields):
            answer = await self._with_roles(answer, request.where.space)
        message, fits = answers.message(answer, self._hints)
        if not fits and isinstance(answer, Reply) and (draft := await self._engine.keep(request)):
            message = answers.one_page(answer, draft, wanted_page(request), self._hints)
        return answer, message

    async def _with_roles(self, form: Form, guild: str) -> Form:
        """Nobody is asked for roles where there are none."""
        if await self._names.has_roles(guild):
            return form
        return replace(form, fields=tuple(field for field in form.fields if field.input is not Input.ROLES))

    async def _suggest(self, interaction: Interaction) -> None:
        request, param, typed = requests.suggesting(interaction, self._declared)
        request = await self._names.of(request, interaction.data.get("resolved"))
        choices = await self._engine.suggest(request, param, typed)
        await self._call_back(interaction, answers.suggestions(choices, _reader(interaction)))

    async def _perform(self, interaction: Interaction, request: Request, perform: Perform) -> None:
        """If the answer takes long, we tell Discord first."""
        later: list[asyncio.Task[None]] = []
        loop = asyncio.get_running_loop()
        waiting = {"type": answers.LATER, "data": {"flags": EPHEMERAL}}
        late = loop.call_later(
            self._patience, lambda: later.append(loop.create_task(self._call_back(interaction, waiting)))
        )
        try:
            answer, message = await self._do(interaction, request, perform)
        finally:
            late.cancel()
        file = answers.file_of(answer)
        if later:
            await later[0]
            await self._edit(interaction, message, file)
        elif isinstance(answer, Form) and interaction.kind != requests.SUBMIT:
            await self._call_back(interaction, {"type": answers.MODAL, "data": modal(answer, self._hints)})
        else:
            # A private message is replaced by the next answer. Others stay.
            kind = (
                answers.UPDATE
                if interaction.private and interaction.kind == requests.PRESS
                else answers.MESSAGE
            )
            await self._call_back(interaction, {"type": kind, "data": message}, file)

    async def _say(self, interaction: Interaction, text: Text) -> None:
        """Tells the person something. If that fails, they see Discord's own words."""
        if interaction.kind == requests.SUGGEST:
            return
        try:
            data = answers.sentence(text, _reader(interaction), self._hints)
            try:
                await self._call_back(interaction, {"type": answers.MESSAGE, "data": data})
            except discord.HTTPException as refused:
                if refused.code != _ANSWERED:
                    raise
                await self._edit(interaction, data)
        except Exception:  # The last resort of the boundary above.
            log.warning("nothing could be said", exc_info=True, extra={"action": "answer_lost"})

    # Discord's side

    def _open(self) -> aiohttp.ClientSession:
        if self._session is None:
            self._session = aiohttp.ClientSession()
        return self._session

    async def _call_back(
        self, interaction: Interaction, answer: dict[str, Any], file: File | None = None
    ) -> None:
        # discord.py's own call also asks for the message that comes of it.
        path = "/interactions/{webhook_id}/{webhook_token}/callback"
        route = Route("POST", path, webhook_id=int(interaction.id), webhook_token=interaction.token)

        async def call() -> None:
            await async_context.get().request(route, self._open(), **_sent(answer, file))

        try:
            await call()
        except (aiohttp.ClientError, OSError):
            # Discord may have closed the connection just then.
            try:
                await call()
            except discord.HTTPException as refused:
                if refused.code != _ANSWERED:  # It had arrived.
                    raise

    async def _edit(
        self, interaction: Interaction, message: dict[str, Any], file: File | None = None
    ) -> None:
        async def edit() -> None:
            await async_context.get().edit_original_interaction_response(
                int(interaction.application),
                interaction.token,
                session=self._open(),
                **_sent(message, file),
            )

        try:
            await edit()
        except (aiohttp.ClientError, OSError):
            await edit()


def _sent(body: dict[str, Any], file: File | None) -> dict[str, Any]:
    """What discord.py is given: the body alone, or a form with the file."""
    return {"multipart": form(body, {file.name: file.text.encode()})} if file else {"payload": body}


def _reader(interaction: Interaction) -> Reader:
    return Reader(interaction.known.locale.partition("-")[0] or "en")


Receive = Callable[[Mapping[str, Any]], None]


def _redirect(http: HTTPClient, gateway: yarl.URL) -> None:
    """Discord says where to connect. We use this address in place of it."""
    connect = http.ws_connect

    async def there(url: str, **more: Any) -> Any:
        return await connect(str(gateway.update_query(yarl.URL(url).query)), **more)

    http.ws_connect = there  # type: ignore[method-assign]


_NOTHING: Final[Mapping[str, Receive]] = MappingProxyType({})


def _unfailing(event: str, parse: Receive) -> Receive:
    def read(data: Mapping[str, Any]) -> None:
        try:
            parse(data)
        except Exception:
            log.exception("cannot read %s", event, extra={"action": "odd_event"})

    return read


# We need no voice. Without this, the log complains at each start.
discord.VoiceClient.warn_nacl = discord.VoiceClient.warn_dave = False


class Client(discord.Client):
    """Hears only of servers that we are in, keeps nothing in memory, and pings nobody."""

    def __init__(
        self, receive: Receive, gateway: str | None = None, place: Mapping[str, Receive] = _NOTHING
    ) -> None:
        """`gateway`: connect there, and not where Discord says. `place`: who hears what else happens, by event."""
        pace = Pace()
        super().__init__(
            intents=discord.Intents(guilds=True),
            allowed_mentions=discord.AllowedMentions.none(),
            chunk_guilds_at_startup=False,
            max_messages=None,
            member_cache_flags=discord.MemberCacheFlags.none(),
            guild_ready_timeout=0.2,
            http_trace=pace.trace,
        )
        # We read interactions ourselves, and of the rest only what keeps the connection. discord.py's parsers
        # raise for what they do not know, which would end it.
        parsers = self._connection.parsers
        read = {event: _unfailing(event, parsers[event]) for event in ("READY", "RESUMED")}
        parsers.clear()
        parsers.update({**read, **place, "INTERACTION_CREATE": receive})
        pace.governs(self.http)
        if gateway is not None:
            _redirect(self.http, yarl.URL(gateway))
