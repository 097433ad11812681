"""Clock skew detection from the `Date` header of the platforms' HTTP responses."""

from contextlib import suppress
from datetime import timedelta
from email.utils import parsedate_to_datetime
from types import SimpleNamespace

from aiohttp import ClientSession, TraceConfig, TraceRequestEndParams, TraceRequestStartParams

from bot.ports.clock import Clock

_MAX_RESPONSE_TIME = timedelta(seconds=30)
"""Slower responses are ignored, because the machine may have been suspended before they were read."""


def add_clock_skew_tracing(trace: TraceConfig, clock: Clock) -> TraceConfig:
    """Report the `Date` header of every traced response to the clock, and return `trace`."""

    async def on_request_start(
        session: ClientSession, context: SimpleNamespace, params: TraceRequestStartParams
    ) -> None:
        context.started_at = clock.now()

    async def on_request_end(session: ClientSession, context: SimpleNamespace, params: TraceRequestEndParams) -> None:
        if clock.now() - context.started_at < _MAX_RESPONSE_TIME:
            with suppress(ValueError):
                clock.record_platform_time(parsedate_to_datetime(params.response.headers.get("Date", "")))

    trace.on_request_start.append(on_request_start)
    trace.on_request_end.append(on_request_end)
    return trace
