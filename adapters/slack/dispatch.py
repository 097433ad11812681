"""Translating Slack interactions into engine requests, and delivering the responses."""

from __future__ import annotations
import asyncio
import re
from collections.abc import Coroutine
from collections.abc import Mapping
from collections.abc import Sequence
from dataclasses import replace
from typing import Any
from adapters.slack.directory import Directory
from adapters.slack.interaction import Interaction
from adapters.slack.interaction import Payload
from adapters.slack.interaction import get_section
from adapters.slack.interaction import normalize_text
from adapters.slack.markup import PLATFORM
from adapters.slack.markup import unescaped
from adapters.slack.markup import unformatted
from adapters.slack.markup import unlinked
from adapters.slack.member_sync import PRIVATE_CHANNELS
from adapters.slack.modals import Origin
from adapters.slack.modals import answer_view
from adapters.slack.modals import asks_more
from adapters.slack.modals import errors
from adapters.slack.modals import form_view
from adapters.slack.modals import missing
from adapters.slack.modals import values_of
from adapters.slack.modals import working_view
from adapters.slack.pagination import one_page
from adapters.slack.rendering import LEADS
from adapters.slack.rendering import PICK
from adapters.slack.rendering import Json
from adapters.slack.rendering import Rendered
from adapters.slack.rendering import render
from adapters.slack.responses import Responder
from adapters.slack.responses import origin_of
from adapters.slack.user_groups import UserGroups
from adapters.slack.user_groups import marked
from bot.blocks import Paragraph
from bot.engine.adapter_support import list_user_groups
from bot.engine.adapter_support import save_paged_request
from bot.engine.dispatcher import Engine
from bot.errors import ErrorCode
from bot.errors import FieldError
from bot.framework.pagination import wanted_page
from bot.framework.payloads import decode_payload
from bot.framework.payloads import decode_selection
from bot.frozen import frozen
from bot.i18n import Code
from bot.i18n import Text
from bot.i18n import verbatim
from bot.i18n.catalog import negotiate_language
from bot.models.interactions import Form
from bot.models.interactions import PlatformInfo
from bot.models.interactions import Reply
from bot.models.interactions import Request
from bot.models.interactions import RequestSource
from bot.models.interactions import Response
from bot.models.interactions import UserLocale
from bot.rendering.plain_text import render_plain_text

_OLD = Text("This button is too old. To see what waits for you: {me}", me=Code("/wg"))
_UNPICKED = Text("Nothing is picked now, and nothing was changed.")


@frozen
class Submitted:
    """The response to a view submission. The modal closes unless there is a new view or an error."""

    view: Json | None = None
    """The view that replaces the modal's content."""
    after: Coroutine[Any, Any, None] | None = None
    """Work to run in the background, without delaying the acknowledgement."""
    wrong: Mapping[str, str] | None = None
    """Error messages to show below the inputs, by block id."""


class InteractionDispatcher:
    """The handler that runs each Slack interaction as an engine request and shows the response."""

    def __init__(
        self, engine: Engine[Any], names: Directory, answers: Responder, user_groups: UserGroups
    ) -> None:
        self._engine = engine
        self._user_groups = user_groups
        self._names = names
        self._answers = answers

    # Slash commands and mentions

    async def command(self, interaction: Interaction, body: Payload) -> None:
        """Run a slash command, such as `/wg poll open …`, and show the response."""
        text = normalize_text(body.get("text"))
        await self._line(interaction, f"{body.get('command')} {text}", RequestSource.SLASH)

    async def mention(self, interaction: Interaction, body: Payload, bot: str) -> None:
        """Run the command in a message that mentions the app, such as `@convenor help`.

        Unlike slash commands, mentions also work in threads.
        """
        text = unformatted(normalize_text(get_section(body, "event").get("text")))
        line = re.sub(rf"<@{re.escape(bot)}(\|[^<>]*)?>", "", text, count=1)
        await self._line(interaction, line.strip() or "/wg", RequestSource.LINE)

    async def _line(self, interaction: Interaction, raw: str, door: RequestSource) -> None:
        groups = marked(await self._user_groups.with_names(interaction.team, interaction.workspace, raw))
        resolved = await self._names.read(interaction.team, unlinked(groups.text), groups.ids)
        line = unescaped(resolved.text).strip()
        info = resolved.add_to(await self._known(interaction))
        request = self._request(interaction, door, line=line, platform_info=info)
        await self._do(interaction, await self._with_user_groups(interaction, request, groups.ids))

    # Block actions, shortcuts and the Home tab

    async def press(self, interaction: Interaction, action: Payload) -> None:
        """Run the command behind a clicked button or a selected menu option. Link buttons are ignored."""
        if str(action.get("action_id") or "").startswith(LEADS):
            return
        info = await self._known(interaction)
        if action.get("type") != "button" and action.get("selected_option") is None:
            # Selecting the current option again clears the selection.
            await self._answers.tell(interaction, (Paragraph(_UNPICKED),), _reader(info))
            return
        try:
            path, arguments = _pressed(action)
        except ValueError:
            await self._answers.tell(interaction, (Paragraph(_OLD),), _reader(info))
            return
        await self._do(
            interaction,
            self._request(interaction, RequestSource.PRESS, path=path, arguments=arguments, platform_info=info),
        )
        if interaction.home:
            await self.home(interaction)

    async def shortcut(self, interaction: Interaction, path: str, param: str, text: str) -> None:
        """Open the form of the command at `path`.

        For a message shortcut, the message's `text` is filled into the parameter `param`.
        """
        info = await self._known(interaction)
        arguments: dict[str, str] = {}
        if param:
            labeled = await self._user_groups.with_names(
                interaction.team, interaction.workspace, normalize_text(text)
            )
            groups = marked(labeled)
            resolved = await self._names.read(interaction.team, unlinked(groups.text))
            arguments = {param: unescaped(resolved.text).strip()}
            permalink = await self._answers.permalink(interaction)
            info = replace(resolved.add_to(info), permalink=permalink)
        response = await self._engine.form(
            self._request(interaction, RequestSource.SHORTCUT, path=path, arguments=arguments, platform_info=info)
        )
        await self._show(interaction, response)

    async def home(self, interaction: Interaction) -> None:
        """Publish the user's inbox on their Home tab."""
        info = await self._known(interaction)
        request = self._request(
            replace(interaction, channel="", home=True), RequestSource.PRESS, path="me", platform_info=info
        )
        _, rendered = await self._handled(replace(request, id=f"{request.id} home"))
        if rendered is not None:
            await self._answers.home(interaction, rendered)

    # View submissions

    async def submission(
        self, interaction: Interaction, origin: Origin, state: Mapping[str, Any]
    ) -> Submitted:
        """Run the command of a submitted modal, and return how Slack should update the modal.

        If the engine is too slow for Slack's deadline, the result is a progress view, and its follow-up
        shows the response later.
        """
        arguments = values_of(state)
        task = asyncio.create_task(self._send_in(interaction, origin, arguments))
        done, _ = await asyncio.wait({task}, timeout=self._answers.patience)
        if not done:
            view = working_view(self.reader(interaction), replace(origin, draft=""))
            return Submitted(view, self._later(interaction, task))
        response = task.result()
        names = list(arguments)
        match response:
            case Reply() if response.accepted or response.why is ErrorCode.INCOMPLETE:
                if interaction.home:  # The Home tab has no channel, so the modal shows the reply.
                    return Submitted(self._view(interaction, response), self.home(interaction))
                # The modal closes, and the reply goes to the channel where it was opened.
                return Submitted(after=self._show(replace(interaction, view="", trigger=""), response))
            case Reply():
                if names and not asks_more(response.faults, names):
                    return Submitted(wrong=errors(_faults(response), names, response.reader))
            case Form():
                field_errors = missing(response, arguments)
                if field_errors and {error.field for error in field_errors} <= set(names):
                    return Submitted(wrong=errors(field_errors, names, response.reader))
        return Submitted(self._view(interaction, response))

    async def _send_in(self, interaction: Interaction, origin: Origin, given: Mapping[str, str]) -> Response:
        texts = marked("\0".join(given.values()))
        resolved = await self._names.read(interaction.team, unlinked(texts.text), texts.ids)
        values = resolved.text.split("\0")
        # A mismatch means that the input contains NUL, which the engine rejects.
        if len(values) == len(given):
            given = dict(zip(given, values, strict=True))
        info = resolved.add_to(await self._known(interaction))
        request = self._request(interaction, RequestSource.FORM, path=origin.path, arguments=given, platform_info=info)
        request = await self._with_user_groups(interaction, request, texts.ids)
        response, _ = await self._handled(replace(request, draft=origin.draft))
        return response

    async def _later(self, interaction: Interaction, work: asyncio.Task[Response]) -> None:
        """Replace the progress view by the response, or send a message if the modal has been closed."""
        response = await work
        if not await self._answers.update(interaction, self._view(interaction, response)):
            await self._show(replace(interaction, view="", trigger=""), response)

    def _view(self, interaction: Interaction, answer: Response) -> Json:
        if isinstance(answer, Form):
            return form_view(answer, origin_of(interaction, answer))
        return answer_view(answer.blocks, answer.reader, origin_of(interaction), answer.window)

    # Shared steps

    async def _do(self, interaction: Interaction, request: Request) -> None:
        response, rendered = await self._handled(request)
        interaction.stored.set()
        await self._show(interaction, response, rendered)

    async def _handled(self, request: Request) -> tuple[Response, Rendered | None]:
        """Execute a request, and return the response with its rendered message (None for a form).

        A reply that is too long for one message is reduced to the requested page.
        """
        response = await self._engine.handle(request)
        if isinstance(response, Form):
            return response, None
        rendered = render(response.blocks, response.reader)
        if rendered.whole or not (draft := await save_paged_request(self._engine, request)):
            return response, rendered
        page = one_page(response.blocks, response.reader, draft, wanted_page(request))
        return replace(response, blocks=page), render(page, response.reader)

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
        """Return the user's locale from the profile cache, without calling Slack or the engine."""
        return _reader(PlatformInfo(locale=self._names.at_hand(interaction.team, interaction.user).locale))

    async def take_in(self, workspace: str, organisation: str) -> None:
        """Move a workspace's stored data to the organisation that installed the app, keeping its groups."""
        await self._engine.store.write(
            lambda tx: tx.migrate_workspace(PLATFORM, workspace, organisation), long=True
        )

    async def _with_user_groups(
        self, interaction: Interaction, request: Request, ids: Mapping[str, str]
    ) -> Request:
        """Add the members of user groups to the request, if its command accepts any.

        `ids` maps the handles of the mentioned user groups to their ids.
        """
        names = await list_user_groups(self._engine, request)
        if not names:
            return request
        return await self._user_groups.read(request, names, ids, interaction.workspace)

    async def _known(self, interaction: Interaction) -> PlatformInfo:
        profile = await self._names.of(interaction.team, interaction.user)
        # Only public channels have a name.
        can_see_members = (
            interaction.channel_name or await self._names.may(interaction.team, PRIVATE_CHANNELS) is not False
        )
        return replace(
            profile.facts(),
            name=profile.name or interaction.name,
            administrator=profile.administrator,
            channel=interaction.channel_name,
            needs_to_see="" if can_see_members else PRIVATE_CHANNELS,
            may_pin=await self._names.may(interaction.team, "pins:write") is not False,
            picks_from=interaction.team,
            picks_roles=True,
        )

    def _request(
        self,
        interaction: Interaction,
        door: RequestSource,
        *,
        known: PlatformInfo,
        line: str = "",
        path: str = "",
        given: Mapping[str, str] | None = None,
    ) -> Request:
        return Request(
            id=interaction.id,
            actor=interaction.account,
            channel=interaction.where,
            source=door,
            card=interaction.card,
            line=line,
            path=path,
            given=given or {},
            known=known,
        )


def _pressed(action: Payload) -> tuple[str, dict[str, str]]:
    """Return the command path and arguments of a block action.

    Raises:
        ValueError: The action does not carry a valid Convenor payload.
    """
    if action.get("type") == "button":
        return decode_payload(str(action.get("value") or ""))
    prefix, _, rest = str(action.get("action_id") or "").partition(":")
    selected = get_section(action, "selected_option").get("value")
    if prefix != PICK or not isinstance(selected, str):
        raise ValueError("not a Convenor select menu")
    return decode_selection(rest.partition(":")[2], normalize_text(selected))


def _reader(known: PlatformInfo) -> UserLocale:
    """Return the locale for replies that are sent without the engine."""
    return UserLocale(negotiate_language(known.locale) if known.locale else "en")


def _faults(reply: Reply) -> Sequence[FieldError]:
    if reply.faults:
        return reply.faults
    text = render_plain_text(reply.blocks, reply.reader, buttons=False)
    return (FieldError("", verbatim(text)),)
