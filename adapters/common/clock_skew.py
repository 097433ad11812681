"""What time it is, as platforms say in their answers. The clock is told, and finds out whether it is right."""

from __future__ import annotations

from contextlib import suppress
from datetime import timedelta
from email.utils import parsedate_to_datetime
from types import SimpleNamespace

from aiohttp import ClientSession, TraceConfig, TraceRequestEndParams, TraceRequestStartParams

from bot.ports import Clock

_FRESH = timedelta(seconds=30)
"""An answer that took longer is old news: the machine may have slept before it was read."""


def hear_dates(trace: TraceConfig, clock: Clock) -> TraceConfig:
    """From now on `clock` hears the `LongDate` of each answer that `trace` sees."""

    async def asked(session: ClientSession, context: SimpleNamespace, began: TraceRequestStartParams) -> None:
        context.asked_at = clock.now()

    async def answered(
        session: ClientSession, context: SimpleNamespace, ended: TraceRequestEndParams
    ) -> None:
        if clock.now() - context.asked_at < _FRESH:
            with suppress(ValueError):
                clock.hears(parsedate_to_datetime(ended.response.headers.get("Date", "")))

    trace.on_request_start.append(asked)
    trace.on_request_end.append(answered)
    return trace
