"""Turns what people do in Slack into requests for the engine, and brings the answers back."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Coroutine, Mapping, Sequence
from dataclasses import replace
from typing import Any

from adapters.slack.directory import Directory
from adapters.slack.interaction import Interaction, Payload, get_section, normalize_text
from adapters.slack.markup import PLATFORM, unescaped, unformatted, unlinked
from adapters.slack.member_sync import PRIVATE_CHANNELS
from adapters.slack.modals import (
    Origin,
    answer_view,
    asks_more,
    errors,
    form_view,
    missing,
    values_of,
    working_view,
)
from adapters.slack.pagination import one_page
from adapters.slack.rendering import LEADS, PICK, Json, Rendered, render
from adapters.slack.responses import Responder, origin_of
from adapters.slack.user_groups import UserGroups, marked
from bot.blocks import Paragraph
from bot.engine.adapter_support import list_user_groups, save_paged_request
from bot.engine.dispatcher import Engine
from bot.errors import ErrorCode, FieldError
from bot.framework.pagination import wanted_page
from bot.framework.payloads import decode_payload, decode_selection
from bot.frozen import frozen
from bot.i18n import Code, Text, verbatim
from bot.i18n.catalog import negotiate_language
from bot.models.interactions import Form, PlatformInfo, Reply, Request, RequestSource, Response, UserLocale
from bot.rendering.plain_text import render_plain_text

_OLD = Text("This button is too old. To see what waits for you: {me}", me=Code("/wg"))
_UNPICKED = Text("Nothing is picked now, and nothing was changed.")


@frozen
class Submitted:
    """What happens to a modal that was sent: a new `view`, texts under its fields (`wrong`), or it closes.
    `after` is done afterwards."""

    view: Json | None = None
    after: Coroutine[Any, Any, None] | None = None
    wrong: Mapping[str, str] | None = None


class InteractionDispatcher:
    def __init__(
        self, engine: Engine[Any], names: Directory, answers: Responder, user_groups: UserGroups
    ) -> None:
        self._engine = engine
        self._user_groups = user_groups
        self._names = names
        self._answers = answers

    # By words

    async def command(self, interaction: Interaction, body: Payload) -> None:
        """`/wg poll open …`."""
        text = normalize_text(body.get("text"))
        await self._line(interaction, f"{body.get('command')} {text}", RequestSource.SLASH)

    async def mention(self, interaction: Interaction, body: Payload, bot: str) -> None:
        """`@convenor help`, which works in threads, too."""
        text = unformatted(normalize_text(get_section(body, "event").get("text")))
        line = re.sub(rf"<@{re.escape(bot)}(\|[^<>]*)?>", "", text, count=1)
        await self._line(interaction, line.strip() or "/wg", RequestSource.LINE)

    async def _line(self, interaction: Interaction, raw: str, door: RequestSource) -> None:
        groups = marked(await self._user_groups.with_names(interaction.team, interaction.workspace, raw))
        typed = await self._names.read(interaction.team, unlinked(groups.text), groups.ids)
        line = unescaped(typed.text).strip()
        known = typed.add_to(await self._known(interaction))
        request = self._request(interaction, door, line=line, known=known)
        await self._do(interaction, await self._with_user_groups(interaction, request, groups.ids))

    # By hand

    async def press(self, interaction: Interaction, action: Payload) -> None:
        """A button, or a pick from a menu."""
        if str(action.get("action_id") or "").startswith(LEADS):
            return
        known = await self._known(interaction)
        if action.get("type") != "button" and action.get("selected_option") is None:
            # Somebody picked the same again, which takes the pick back.
            await self._answers.tell(interaction, (Paragraph(_UNPICKED),), _reader(known))
            return
        try:
            path, given = _pressed(action)
        except ValueError:
            await self._answers.tell(interaction, (Paragraph(_OLD),), _reader(known))
            return
        await self._do(
            interaction, self._request(interaction, RequestSource.PRESS, path=path, given=given, known=known)
        )
        if interaction.home:
            await self.home(interaction)

    async def shortcut(self, interaction: Interaction, path: str, param: str, text: str) -> None:
        """Opens a form. If the shortcut was used on a message, its text is filled in."""
        known = await self._known(interaction)
        given: dict[str, str] = {}
        if param:
            groups = marked(
                await self._user_groups.with_names(
                    interaction.team, interaction.workspace, normalize_text(text)
                )
            )
            typed = await self._names.read(interaction.team, unlinked(groups.text))
            given = {param: unescaped(typed.text).strip()}
            permalink = await self._answers.permalink(interaction)
            known = replace(typed.add_to(known), permalink=permalink)
        answer = await self._engine.form(
            self._request(interaction, RequestSource.SHORTCUT, path=path, given=given, known=known)
        )
        await self._show(interaction, answer)

    async def home(self, interaction: Interaction) -> None:
        """The bot's own page. It shows the person's inbox."""
        known = await self._known(interaction)
        request = self._request(
            replace(interaction, channel="", home=True), RequestSource.PRESS, path="me", known=known
        )
        _, rendered = await self._handled(replace(request, id=f"{request.id} home"))
        if rendered is not None:
            await self._answers.home(interaction, rendered)

    # By form

    async def submission(
        self, interaction: Interaction, origin: Origin, state: Mapping[str, Any]
    ) -> Submitted:
        """A modal that was sent. Answers in time for Slack, also if the database is slow."""
        given = values_of(state)
        work = asyncio.create_task(self._send_in(interaction, origin, given))
        done, _ = await asyncio.wait({work}, timeout=self._answers.patience)
        if not done:
            view = working_view(self.reader(interaction), replace(origin, draft=""))
            return Submitted(view, self._later(interaction, work))
        answer = work.result()
        names = list(given)
        match answer:
            case Reply() if answer.accepted or answer.why is ErrorCode.INCOMPLETE:
                if interaction.home:  # Nothing can be said beside the bot's own page: the window says it.
                    return Submitted(self._view(interaction, answer), self.home(interaction))
                # The modal closes, and the answer goes to the channel where it was opened.
                return Submitted(None, self._show(replace(interaction, view="", trigger=""), answer))
            case Reply():
                if names and not asks_more(answer.faults, names):
                    return Submitted(None, None, errors(_faults(answer), names, answer.reader))
            case Form():
                faults = missing(answer, given)
                if faults and {fault.field for fault in faults} <= set(names):
                    return Submitted(None, None, errors(faults, names, answer.reader))
        return Submitted(self._view(interaction, answer))

    async def _send_in(self, interaction: Interaction, origin: Origin, given: Mapping[str, str]) -> Response:
        texts = marked("\0".join(given.values()))
        typed = await self._names.read(interaction.team, unlinked(texts.text), texts.ids)
        values = typed.text.split("\0")
        if len(values) == len(given):  # Else somebody typed that sign, which is refused.
            given = dict(zip(given, values, strict=True))
        known = typed.add_to(await self._known(interaction))
        request = self._request(interaction, RequestSource.FORM, path=origin.path, given=given, known=known)
        request = await self._with_user_groups(interaction, request, texts.ids)
        answer, _ = await self._handled(replace(request, draft=origin.draft))
        return answer

    async def _later(self, interaction: Interaction, work: asyncio.Task[Response]) -> None:
        """Brings the answer to a modal that shows "Working on it"."""
        answer = await work
        if not await self._answers.update(interaction, self._view(interaction, answer)):
            await self._show(replace(interaction, view="", trigger=""), answer)

    def _view(self, interaction: Interaction, answer: Response) -> Json:
        if isinstance(answer, Form):
            return form_view(answer, origin_of(interaction, answer))
        return answer_view(answer.blocks, answer.reader, origin_of(interaction), answer.window)

    # What they share

    async def _do(self, interaction: Interaction, request: Request) -> None:
        answer, rendered = await self._handled(request)
        interaction.stored.set()
        await self._show(interaction, answer, rendered)

    async def _handled(self, request: Request) -> tuple[Response, Rendered | None]:
        """The answer, and the message for it. Long answers come page by page."""
        answer = await self._engine.handle(request)
        if isinstance(answer, Form):
            return answer, None
        rendered = render(answer.blocks, answer.reader)
        if rendered.whole or not (draft := await save_paged_request(self._engine, request)):
            return answer, rendered
        page = one_page(answer.blocks, answer.reader, draft, wanted_page(request))
        return replace(answer, blocks=page), render(page, answer.reader)

    async def _show(
        self, interaction: Interaction, answer: Response, rendered: Rendered | None = None
    ) -> None:
        match answer:
            case Reply():
                await self._answers.tell(interaction, answer.blocks, answer.reader, rendered, answer.window)
            case Form():
                form = await self._user_groups.offered(interaction.team, interaction.workspace, answer)
                await self._answers.ask(interaction, form)

    def reader(self, interaction: Interaction) -> UserLocale:
        """How somebody reads, as far as we know without asking Slack or the engine."""
        return _reader(PlatformInfo(locale=self._names.at_hand(interaction.team, interaction.user).locale))

    async def take_in(self, workspace: str, organisation: str) -> None:
        """A workspace belongs to an organisation that installed us. Its groups stay."""
        await self._engine.store.write(lambda tx: tx.take_in(PLATFORM, workspace, organisation), long=True)

    async def _with_user_groups(
        self, interaction: Interaction, request: Request, ids: Mapping[str, str]
    ) -> Request:
        """Adds the members of user groups, if the command takes some. `ids`: of those that were mentioned."""
        typed = await list_user_groups(self._engine, request)
        return await self._user_groups.read(request, typed, ids, interaction.workspace) if typed else request

    async def _known(self, interaction: Interaction) -> PlatformInfo:
        profile = await self._names.of(interaction.team, interaction.user)
        # Only public channels have a name.
        sees_members = (
            interaction.channel_name or await self._names.may(interaction.team, PRIVATE_CHANNELS) is not False
        )
        return profile.facts(
            name=profile.name or interaction.name,
            administrator=profile.administrator,
            channel=interaction.channel_name,
            needs_to_see="" if sees_members else PRIVATE_CHANNELS,
            may_pin=await self._names.may(interaction.team, "pins:write") is not False,
            picks_from=interaction.team,
            picks_roles=True,
        )

    def _request(self, interaction: Interaction, door: RequestSource, **more: Any) -> Request:
        return Request(
            id=interaction.id,
            actor=interaction.account,
            channel=interaction.where,
            source=door,
            card=interaction.card,
            **more,
        )


def _pressed(action: Payload) -> tuple[str, dict[str, str]]:
    """The command and its values. Raises ValueError if it is not ours."""
    if action.get("type") == "button":
        return decode_payload(str(action.get("value") or ""))
    mark, _, rest = str(action.get("action_id") or "").partition(":")
    picked = get_section(action, "selected_option").get("value")
    if mark != PICK or not isinstance(picked, str):
        raise ValueError("not a select of ours")
    return decode_selection(rest.partition(":")[2], normalize_text(picked))


def _reader(known: PlatformInfo) -> UserLocale:
    """Used until the engine says who reads."""
    return UserLocale(negotiate_language(known.locale) if known.locale else "en")


def _faults(reply: Reply) -> Sequence[FieldError]:
    if reply.faults:
        return reply.faults
    words = render_plain_text(reply.blocks, reply.reader, buttons=False)
    return (FieldError("", verbatim(words)),)
