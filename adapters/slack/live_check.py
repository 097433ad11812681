"""Slack's part of `convenor check --live`: its channel ids, default recipient and remedies."""

import json
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from slack_sdk.http_retry.builtin_async_handlers import AsyncRateLimitErrorRetryHandler
from slack_sdk.web.async_client import AsyncWebClient

from adapters.common.live_check import BUG_REMEDY, LiveCheck, LiveStep, choose_remedy
from adapters.slack.dispatch import HOME_COMMAND_PATH
from adapters.slack.errors import (
    API_EXCEPTION_TYPES,
    AUTH_ERROR_CODES,
    describe_error,
    get_error_code,
    to_gateway_error,
)
from adapters.slack.gateway import SlackGateway
from adapters.slack.markup import PLATFORM
from adapters.slack.modals import (
    ModalOrigin,
    render_form_modal,
    render_loading_modal,
    render_preview_modal,
    render_reply_modal,
)
from adapters.slack.pagination import render_post_pages
from adapters.slack.rate_limit import RateLimiter
from adapters.slack.rendering import Json, render_message
from adapters.slack.responses import render_home_view
from adapters.slack.workspaces import WorkspaceRegistry
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Form, MessageContent, Reply, Response
from bot.engine.platform import RoundTrip, Sample, SampleFactory
from bot.errors import GatewayError
from bot.ports.gateways import CheckResult
from bot.ports.store import UnavailableError

_CHANNEL_PATTERN: Final = re.compile(r"(?:https://[\w.-]+\.slack\.com/\S+/)?([CG][A-Z0-9]+)/?")
_SUBJECT: Final = "Slack live test"
_INVALID_PAYLOAD_CODES: Final = ("invalid_blocks", "invalid_message", "invalid_view")
_REMEDIES_BY_CODE: Final = {
    **dict.fromkeys(AUTH_ERROR_CODES, "Reinstall the app, and copy SLACK_BOT_TOKEN from its Install App page."),
    **dict.fromkeys(("user_not_found", "user_disabled", "cannot_dm_bot"), "Use --user to choose another recipient."),
    "missing_scope": "Add this scope to the app's manifest, and reinstall the app.",
    "not_in_channel": "Enter /invite @Convenor in the channel.",
    "channel_not_found": "Check the ID. If the channel is private, enter /invite @Convenor in it.",
    "messages_tab_disabled": "Turn on the Messages tab on the app's App Home page.",
}


def parse_channel_id(text: str) -> str | None:
    """Return the id in a Slack channel id or link, or None if the text is neither."""
    match = _CHANNEL_PATTERN.fullmatch(text)
    return match[1] if match else None


async def run_live_check(
    workspaces: WorkspaceRegistry,
    channel_id: str,
    user_id: str,
    make_samples: SampleFactory,
    round_trip: RoundTrip | None,
) -> list[CheckResult]:
    """Run the trial in the workspace of SLACK_BOT_TOKEN. An empty `user_id` means the channel's creator."""
    try:
        await workspaces.open()
        installation = await workspaces.find_installation("")
        if installation is None:
            remedy = "Set SLACK_BOT_TOKEN to the token on the app's Install App page, and run the check again."
            return [CheckResult(_SUBJECT, "no bot token is set", remedy)]
        channel = ChannelRef(PLATFORM, installation.team_id, channel_id)
        user_id = user_id or await _find_channel_creator(workspaces, channel)
        gateway = SlackGateway(workspaces, RateLimiter())
        recipient = AccountRef(PLATFORM, installation.team_id, user_id) if user_id else None
        results = await LiveCheck("Slack", gateway, _find_remedy).run(channel, recipient, round_trip)
        client = workspaces.make_client(installation.bot_token, retry=True)
        client.retry_handlers.append(AsyncRateLimitErrorRetryHandler(max_retry_count=3))
        return results + await _validate_samples(client, await make_samples())
    except UnavailableError as error:
        return [CheckResult(_SUBJECT, "the bot token cannot be used", str(error))]
    finally:
        await workspaces.close()


async def _find_channel_creator(workspaces: WorkspaceRegistry, channel: ChannelRef) -> str:
    """Return the user id of a channel's creator, or "" if Slack does not provide it."""
    client = await workspaces.get_client(channel.workspace)
    try:
        response = await client.conversations_info(channel=channel.channel)
    except API_EXCEPTION_TYPES:
        return ""
    return str(response["channel"].get("creator") or "")


def _find_remedy(step: LiveStep, error: GatewayError) -> str | None:
    return _REMEDIES_BY_CODE.get(get_error_code(error.__cause__ or error))


async def _validate_samples(client: AsyncWebClient, samples: Sequence[Sample]) -> list[CheckResult]:
    """Send one sample of each layout to Slack's validator, which shows it to nobody."""
    layouts = {
        frozenset(_list_property_paths(payload)): (name, payload)
        for name, content in samples
        for payload in _render_sample(name, content)
    }
    failures: list[CheckResult] = []
    for name, payload in layouts.values():
        try:
            # The SDK's `blocks_validate` would put the payload into the URL, where a long one does not fit.
            await client.api_call(
                "blocks.validate", data={"view" if "type" in payload else "message": json.dumps(payload)}
            )
        except API_EXCEPTION_TYPES as error:
            if get_error_code(error) not in _INVALID_PAYLOAD_CODES:
                finding = f"cannot validate the cards and views: {describe_error(error)}"
                return [*failures, CheckResult(_SUBJECT, finding, choose_remedy(to_gateway_error(error)))]
            finding = f"the {payload.get('type', 'message')} “{name}” is refused: {describe_error(error)}"
            failures.append(CheckResult(_SUBJECT, finding, BUG_REMEDY))
    return failures or [CheckResult(_SUBJECT, f"can show all {len(layouts)} kinds of cards and views")]


def _render_sample(name: str, content: MessageContent | Response) -> Iterator[Json]:
    """Yield the messages and views in which a sample can appear."""
    origin = ModalOrigin("sample")
    match content:
        case MessageContent():
            yield {"blocks": render_post_pages(content, 1)[0].blocks}
        case Form():
            yield render_loading_modal(content.locale, origin)
            yield render_form_modal(content, origin)
            if content.preview:
                yield render_form_modal(content, replace(origin, is_expanded=True))
                yield render_preview_modal(content, origin)
        case Reply():
            rendered = render_message(content.blocks, content.locale)
            yield {"blocks": rendered.blocks}
            if content.modal_title:
                yield render_reply_modal(content.blocks, content.locale, origin, content.modal_title)
            if name == HOME_COMMAND_PATH:
                yield render_home_view(content)


def _list_property_paths(value: object, path: str = "") -> Iterator[str]:
    """Yield the path of each property in a payload. Two payloads with the same paths have the same layout."""
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _list_property_paths(item, f"{path}/{value.get('type')}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from _list_property_paths(item, path)
    else:
        yield path
