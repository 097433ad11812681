"""Sending private replies: as ephemeral messages, in modals, on the Home tab or as direct messages.

If one method fails, the next one is tried.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Sequence
from typing import Any

from slack_sdk.errors import SlackClientError
from slack_sdk.web.async_client import AsyncWebClient
from slack_sdk.webhook import WebhookResponse

from adapters.common.errors import log_error, render_error_notice
from adapters.slack.errors import API_ERRORS, CAUSED_BY_PEOPLE, TOO_LATE, get_error_code, retry_after
from adapters.slack.interaction import Interaction
from adapters.slack.modals import Origin, answer_view, form_view
from adapters.slack.rendering import Json, Rendered, render
from adapters.slack.workspaces import NotInstalledError, Workspaces
from bot.blocks import Block, Button, ButtonRow, Paragraph
from bot.framework.buttons import EDIT
from bot.framework.error_replies import fault_reply
from bot.frozen import frozen
from bot.i18n import LazyText, Text, verbatim
from bot.models.interactions import Form, UserLocale
from bot.ports import UnavailableError

log = logging.getLogger(__name__)

PATIENCE = 2.0
"""How long an acknowledgement waits for the engine. Slack's own deadline is three seconds."""
_TRIES = 4
_LONGEST = 60.0
"""The longest rate limit that a reply waits for."""
HOME_BLOCKS = 100
NOT_HERE = "Convenor is not installed in your workspace, so it can do nothing for you here."
"""The reply to a user in a shared channel whose own workspace has not installed the app."""
_IN_CHANNEL = Text("The table is in the channel. Only you see it.")
_IN_MESSAGES = Text("The table is in your messages from Convenor.")


class _Refused(SlackClientError):
    """The rejection of a message that was sent to a response URL."""

    def __init__(self, response: WebhookResponse) -> None:
        super().__init__(str(response.status_code))
        self.response = response


@frozen
class _Failure:
    """A failed attempt to send a reply.

    `code` is Slack's error code. `reference` identifies the log entry, and is empty for expected errors.
    """

    code: str
    reference: str = ""


class Responder:
    """The sender of replies and modals that only the requesting user sees."""

    def __init__(self, workspaces: Workspaces, patience: float = PATIENCE) -> None:
        self.patience = patience
        self._workspaces = workspaces
        self._expected: dict[str, asyncio.Future[Rendered | None]] = {}

    async def in_time(self, interaction: Interaction) -> Rendered | None:
        """Wait for the reply to a slash command, so that it can be sent with the acknowledgement.

        Return None if the reply is not ready in time or opens a modal.
        """
        loop = asyncio.get_running_loop()
        future: asyncio.Future[Rendered | None] = loop.create_future()
        self._expected[interaction.id] = future
        timer = loop.call_later(self.patience, self.release, interaction.id, future)
        try:
            return await future
        finally:
            timer.cancel()
            self.release(interaction.id, future)

    def release(self, id: str, expected: asyncio.Future[Rendered | None] | None = None) -> None:
        """Let a pending acknowledgement proceed without a reply.

        If `future` is given, only that waiter is released, because a redelivery of the same request has its own.
        """
        current = self._expected.get(id)
        if expected is None or current is expected:
            expected = self._expected.pop(id, None)
        if expected is not None and not expected.done():
            expected.set_result(None)

    async def tell(
        self,
        interaction: Interaction,
        blocks: Sequence[Block],
        reader: UserLocale,
        rendered: Rendered | None = None,
        window: LazyText | None = None,
    ) -> None:
        """Show a reply that only the user can see.

        Args:
            interaction: The interaction to reply to.
            blocks: The content of the reply.
            locale: The user's locale.
            rendered: The message for `blocks`, if it has already been rendered.
            modal_title: If given, the reply opens in a modal with this title. A reply with a table is
                always sent as a message, because modals cannot show tables.
        """
        rendered = rendered or render(blocks, reader)
        if rendered.has_table:
            window = None
            blocks = (Paragraph(_IN_MESSAGES if interaction.where.is_private else _IN_CHANNEL),)
        future = self._expected.pop(interaction.id, None)
        if future is not None and not future.done():
            future.set_result(None if window else rendered)
            if not window:
                return
        client = await self._client(interaction)
        if client is None:
            return
        if interaction.view or (interaction.trigger and (window or interaction.home)):
            view = answer_view(blocks, reader, origin_of(interaction), window)
            if not await _call(**_showing(client, interaction), view=view) and not rendered.has_table:
                return
        failure = await self._send(client, interaction, rendered)
        # Slack may have rejected only this content, so try a short error notice.
        if failure and failure.reference:
            failure = await self._send(
                client, interaction, render((render_error_notice(failure.reference),), reader)
            )
        if failure:
            log.error("an answer could not be delivered", extra={"action": "answer_undelivered"})

    async def _send(
        self, client: AsyncWebClient, interaction: Interaction, rendered: Rendered
    ) -> _Failure | None:
        """Send a message by response URL, as an ephemeral message or as a direct message, whichever works first."""
        message: dict[str, Any] = {"text": rendered.text, "blocks": rendered.blocks}
        if interaction.response_url:
            options = {"response_type": "ephemeral", "replace_original": interaction.private}
            if not await _call(self._post, url=interaction.response_url, **options, **message):
                return None
        if not interaction.where.is_private:
            thread = {"thread_ts": interaction.thread} if interaction.thread else {}
            recipient = {"channel": interaction.channel, "user": interaction.user}
            if not await _call(client.chat_postEphemeral, **recipient, **thread, **message):
                return None
        return await _call(client.chat_postMessage, channel=interaction.user, **message)

    async def ask(self, interaction: Interaction, form: Form) -> None:
        """Open a form in a modal. If that fails or is not possible, send a button that opens it."""
        self.release(interaction.id)
        client = await self._client(interaction)
        if client is None:
            return
        modal_call = _showing(client, interaction)
        failure: _Failure | None = _Failure("")  # A mention has no trigger id, so it cannot open a modal.
        if interaction.view or interaction.trigger:
            origin = origin_of(interaction, form)
            error = await _attempt(**modal_call, view=form_view(form, origin))
            if error and any(field.accounts for field in form.fields):
                # Slack rejects some users as the initial value of a select, so fall back to text inputs.
                error = await _attempt(**modal_call, view=form_view(form, origin, plainly=True))
            failure = _logged(modal_call["call"].__name__, error) if error else None
        if failure is None:
            return
        explanation: Sequence[Block] = (Paragraph(form.question or form.title),)
        label = Text("Open again")
        if failure.code in TOO_LATE:
            explanation = (Paragraph(Text("That took too long.")),)
        elif failure.reference:
            explanation = fault_reply(failure.reference, form.reader).blocks
        else:
            label = Text("Open the form")
        button = Button(label, EDIT, (("draft", form.draft),))
        await self.tell(interaction, (*explanation, ButtonRow((button,))), form.reader)

    async def refuse(self, response_url: str) -> None:
        """Tell a user that the app is not installed in their workspace."""
        await self.respond(response_url, render((Paragraph(verbatim(NOT_HERE)),), UserLocale()))

    async def respond(self, response_url: str, rendered: Rendered) -> None:
        """Send an ephemeral message to a response URL, which needs no token. An empty URL is ignored."""
        if response_url:
            options = {"response_type": "ephemeral", "replace_original": False}
            await _call(self._post, url=response_url, **options, text=rendered.text, blocks=rendered.blocks)

    async def update(self, interaction: Interaction, view: Json) -> bool:
        """Replace the view of the interaction's open modal, and return whether that succeeded."""
        client = await self._client(interaction)
        return client is not None and not await _call(
            client.views_update, view_id=interaction.view, view=view
        )

    async def home(self, interaction: Interaction, rendered: Rendered) -> None:
        """Publish a message's blocks on the user's Home tab."""
        client = await self._client(interaction)
        if client is not None:
            view = {"type": "home", "blocks": rendered.blocks[:HOME_BLOCKS]}
            await _call(client.views_publish, user_id=interaction.user, view=view)

    async def permalink(self, interaction: Interaction) -> str:
        """Return the permalink of the interaction's message, or "" if Slack does not provide it."""
        client = await self._client(interaction)
        if client is None:
            return ""
        try:
            link = await client.chat_getPermalink(channel=interaction.channel, message_ts=interaction.message)
        except API_ERRORS:
            return ""
        return str(link.get("permalink") or "")

    async def _client(self, interaction: Interaction) -> AsyncWebClient | None:
        try:
            return await self._workspaces.client(interaction.team, retry=True)
        except NotInstalledError:
            log.warning("no longer installed", extra={"action": "not_installed"})
        except UnavailableError as error:
            log.warning("no token can be looked up: %s", error, extra={"action": "store_unavailable"})
        return None

    async def _post(self, url: str, **message: Any) -> None:
        """Post to a response URL, which works in any channel. Raise `_ResponseUrlError` on rejection."""
        async with self._workspaces.session.post(url, json=message) as response:
            # Slack can also reject a message with status 200: {"ok": false, "error": "…"}.
            body = await response.text()
            if response.status != 200 or '"ok":false' in body.replace(" ", ""):
                rejection = WebhookResponse(
                    url=url, status_code=response.status, body=body, headers=dict(response.headers)
                )
                raise _Refused(rejection)


def _showing(client: AsyncWebClient, interaction: Interaction) -> dict[str, Any]:
    """Return the API method and arguments that update the open modal, or else open a new one."""
    if interaction.view:
        return {"call": client.views_update, "view_id": interaction.view}
    return {"call": client.views_open, "trigger_id": interaction.trigger}


async def _call(call: Any, **given: Any) -> _Failure | None:
    """Call a Slack method, and log and return the failure. Return None on success."""
    error = await _attempt(call, **given)
    return _logged(call.__name__, error) if error else None


async def _attempt(call: Any, **given: Any) -> Exception | None:
    """Call a Slack method, retrying after rate limits. Return the final exception, or None on success."""
    for attempts_left in reversed(range(_TRIES)):
        try:
            await call(**given)
            break
        except API_ERRORS as error:
            delay = retry_after(error)
            if not attempts_left or delay is None or delay > _LONGEST or "trigger_id" in given:
                return error
        await asyncio.sleep(delay)
    return None


def _logged(method: str, fault: Exception) -> _Failure:
    """Log an expected failure at INFO level, and any other as an error with a reference."""
    if isinstance(fault, _Refused):  # A response URL gives no reliable error code. The next method will.
        log.info("Slack refuses a response URL: %s", fault, extra={"action": "slack_refused"})
        return _Failure("")
    code = get_error_code(fault)
    message = f"Slack refuses {method}: {code or type(fault).__name__}"
    if code in CAUSED_BY_PEOPLE:
        log.info("%s", message, extra={"action": "slack_refused"})
        return _Failure(code)
    return _Failure(code, log_error(log, message, "slack_refused"))


def origin_of(interaction: Interaction, form: Form | None = None) -> Origin:
    """Build the origin for a modal that is opened from an interaction, with the form's draft if any."""
    return Origin(
        str(interaction.where),
        interaction.response_url,
        home=interaction.home,
        name=interaction.channel_name,
        draft=form.draft if form else "",
        path=form.path if form else "",
    )
