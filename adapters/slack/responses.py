"""Answers to one person: beside what they pressed, in a modal, on the bot's page, or privately.

If one way fails, we try the next.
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
"""Seconds that an acknowledgement waits for the engine. Slack gives up after three."""
_TRIES = 4
_LONGEST = 60.0
"""Seconds that an answer waits for a rate limit."""
HOME_BLOCKS = 100
NOT_HERE = "Convenor is not installed in your workspace, so it can do nothing for you here."
"""Two workspaces can share a channel. This is for people from the one that has not installed us."""
_IN_CHANNEL = Text("The table is in the channel. Only you see it.")
_IN_MESSAGES = Text("The table is in your messages from Convenor.")


class _Refused(SlackClientError):
    """A response URL did not take it."""

    def __init__(self, response: WebhookResponse) -> None:
        super().__init__(str(response.status_code))
        self.response = response


@frozen
class _Failure:
    """Slack did not take an answer. `code` is Slack's. `reference` stands in the log; it is empty if people
    caused it."""

    code: str
    reference: str = ""


class Responder:
    def __init__(self, workspaces: Workspaces, patience: float = PATIENCE) -> None:
        self.patience = patience
        self._workspaces = workspaces
        self._expected: dict[str, asyncio.Future[Rendered | None]] = {}

    async def in_time(self, interaction: Interaction) -> Rendered | None:
        """The answer to a command, to be sent with the acknowledgement. None if it takes long, or opens a
        window."""
        loop = asyncio.get_running_loop()
        expected: asyncio.Future[Rendered | None] = loop.create_future()
        self._expected[interaction.id] = expected
        late = loop.call_later(self.patience, self.release, interaction.id, expected)
        try:
            return await expected
        finally:
            late.cancel()
            self.release(interaction.id, expected)

    def release(self, id: str, expected: asyncio.Future[Rendered | None] | None = None) -> None:
        """Stops waiting for the answer. Slack may have sent the same request again: that one waits for
        itself."""
        waits = self._expected.get(id)
        if expected is None or waits is expected:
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
        """Shows something that nobody else sees. `rendered`: the message, if it was made already. `window`:
        the title, if it should open in a window. Windows take no tables, so an answer with one is a message."""
        rendered = rendered or render(blocks, reader)
        if rendered.has_table:
            window = None
            blocks = (Paragraph(_IN_MESSAGES if interaction.where.is_private else _IN_CHANNEL),)
        expected = self._expected.pop(interaction.id, None)
        if expected is not None and not expected.done():
            expected.set_result(None if window else rendered)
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
        if failure and failure.reference:  # Perhaps it is only this answer that Slack refuses.
            failure = await self._send(
                client, interaction, render((render_error_notice(failure.reference),), reader)
            )
        if failure:
            log.error("an answer could not be delivered", extra={"action": "answer_undelivered"})

    async def _send(
        self, client: AsyncWebClient, interaction: Interaction, rendered: Rendered
    ) -> _Failure | None:
        """Sends a message that only this person sees, in the first way that Slack accepts."""
        message: dict[str, Any] = {"text": rendered.text, "blocks": rendered.blocks}
        if interaction.response_url:
            how = {"response_type": "ephemeral", "replace_original": interaction.private}
            if not await _call(self._post, url=interaction.response_url, **how, **message):
                return None
        if not interaction.where.is_private:
            thread = {"thread_ts": interaction.thread} if interaction.thread else {}
            place = {"channel": interaction.channel, "user": interaction.user}
            if not await _call(client.chat_postEphemeral, **place, **thread, **message):
                return None
        return await _call(client.chat_postMessage, channel=interaction.user, **message)

    async def ask(self, interaction: Interaction, form: Form) -> None:
        """Opens a form. If that is too late or not possible, we send a button that opens it."""
        self.release(interaction.id)
        client = await self._client(interaction)
        if client is None:
            return
        showing = _showing(client, interaction)
        failure: _Failure | None = _Failure("")  # A mention cannot open a window.
        if interaction.view or interaction.trigger:
            origin = origin_of(interaction, form)
            fault = await _attempt(**showing, view=form_view(form, origin))
            if fault and any(field.accounts for field in form.fields):
                # Slack refuses some people in a menu of people. Then they are typed.
                fault = await _attempt(**showing, view=form_view(form, origin, plainly=True))
            failure = _logged(showing["call"].__name__, fault) if fault else None
        if failure is None:
            return
        why: Sequence[Block] = (Paragraph(form.question or form.title),)
        again = Text("Open again")
        if failure.code in TOO_LATE:
            why = (Paragraph(Text("That took too long.")),)
        elif failure.reference:
            why = fault_reply(failure.reference, form.reader).blocks
        else:
            again = Text("Open the form")
        button = Button(again, EDIT, (("draft", form.draft),))
        await self.tell(interaction, (*why, ButtonRow((button,))), form.reader)

    async def refuse(self, response_url: str) -> None:
        """Tells somebody that we are not installed where they are."""
        await self.respond(response_url, render((Paragraph(verbatim(NOT_HERE)),), UserLocale()))

    async def respond(self, response_url: str, rendered: Rendered) -> None:
        """Answers without a token. Without an address nobody asked."""
        if response_url:
            how = {"response_type": "ephemeral", "replace_original": False}
            await _call(self._post, url=response_url, **how, text=rendered.text, blocks=rendered.blocks)

    async def update(self, interaction: Interaction, view: Json) -> bool:
        """Replaces what an open modal shows."""
        client = await self._client(interaction)
        return client is not None and not await _call(
            client.views_update, view_id=interaction.view, view=view
        )

    async def home(self, interaction: Interaction, rendered: Rendered) -> None:
        """Shows it on the bot's own page, to this person only."""
        client = await self._client(interaction)
        if client is not None:
            view = {"type": "home", "blocks": rendered.blocks[:HOME_BLOCKS]}
            await _call(client.views_publish, user_id=interaction.user, view=view)

    async def permalink(self, interaction: Interaction) -> str:
        """The link to a message. Empty if Slack does not tell."""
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
        except UnavailableError as trouble:
            log.warning("no token can be looked up: %s", trouble, extra={"action": "store_unavailable"})
        return None

    async def _post(self, url: str, **message: Any) -> None:
        """Uses the response URL of a request, which works in every channel. Raises _Refused."""
        async with self._workspaces.session.post(url, json=message) as response:
            # Slack can refuse it with status 200, too: {"ok": false, "error": "…"}.
            body = await response.text()
            if response.status != 200 or '"ok":false' in body.replace(" ", ""):
                refused = WebhookResponse(
                    url=url, status_code=response.status, body=body, headers=dict(response.headers)
                )
                raise _Refused(refused)


def _showing(client: AsyncWebClient, interaction: Interaction) -> dict[str, Any]:
    """The call that shows a window, with its arguments: in place of the open one, or as a new one."""
    if interaction.view:
        return {"call": client.views_update, "view_id": interaction.view}
    return {"call": client.views_open, "trigger_id": interaction.trigger}


async def _call(call: Any, **given: Any) -> _Failure | None:
    """Calls Slack, and logs a refusal. None: it worked."""
    fault = await _attempt(call, **given)
    return _logged(call.__name__, fault) if fault else None


async def _attempt(call: Any, **given: Any) -> Exception | None:
    """Calls Slack, and waits for rate limits. Returns why it failed."""
    for left in reversed(range(_TRIES)):
        try:
            await call(**given)
            break
        except API_ERRORS as fault:
            wait = retry_after(fault)
            if not left or wait is None or wait > _LONGEST or "trigger_id" in given:
                return fault
        await asyncio.sleep(wait)
    return None


def _logged(method: str, fault: Exception) -> _Failure:
    """What people cause is only noted. All else is an error, which operators see."""
    if isinstance(fault, _Refused):  # It says no reason that we can rely on. The next way will.
        log.info("Slack refuses a response URL: %s", fault, extra={"action": "slack_refused"})
        return _Failure("")
    code = get_error_code(fault)
    what = f"Slack refuses {method}: {code or type(fault).__name__}"
    if code in CAUSED_BY_PEOPLE:
        log.info("%s", what, extra={"action": "slack_refused"})
        return _Failure(code)
    return _Failure(code, log_error(log, what, "slack_refused"))


def origin_of(interaction: Interaction, form: Form | None = None) -> Origin:
    command = {"draft": form.draft, "path": form.path} if form else {}
    return Origin(
        str(interaction.where),
        interaction.response_url,
        home=interaction.home,
        name=interaction.channel_name,
        **command,
    )
