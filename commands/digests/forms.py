"""The forms that change when a digest is sent."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from bot.contracts.interactions import Form
from bot.rendering.phrases import join_sentences
from commands.common.context import Context
from commands.digests import services, views
from commands.digests.commands import DigestAudience
from commands.digests.selectors.schedules import list_chat_channels
from storage.digests.schedules import ScheduleAudience


def list_audiences(ctx: Context) -> list[DigestAudience]:
    """List the audiences that can have a digest in this group."""
    has_channel = bool(list_chat_channels(ctx.tx, ctx.group.id))
    return [DigestAudience.COORDINATORS, *([DigestAudience.CHANNEL] if has_channel else [])]


def show_schedules(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
    """State the present schedule of each digest that the form can change."""
    audiences = list_audiences(ctx) if form.find_field("to") or "to" not in arguments else [arguments["to"]]
    sentences = (
        views.state_schedule(audience, services.find_series(ctx, ScheduleAudience(audience)), ctx.group, ctx.now)
        for audience in audiences
    )
    return replace(form, subtitle=join_sentences(*sentences))
