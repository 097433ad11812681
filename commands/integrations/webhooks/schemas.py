"""The read models of webhooks."""

from typing import Literal

from pydantic import AwareDatetime

from bot.domain.schemas import Action, Schema, SinglePage


class Webhook(Schema):
    """A webhook. Its URL and its signing secret are never shown."""

    id: int
    host: str
    created_at: AwareDatetime
    state: Literal["active", "failing", "paused"]
    undelivered_events: int
    summary: str
    """The state of its deliveries in words."""
    actions: list[Action]


class WebhookList(SinglePage[Webhook]):
    """A group's webhooks."""

    actions: list[Action]
