"""Webhooks: other tools hear when a decision falls, changes or is carried out."""

from __future__ import annotations

from bot.feature import Feature, Handler, Lookup, Message, Overview
from bot.text import Text
from commands.webhook import commands, events, handlers
from storage import webhooks
from storage.session import Session

feature = Feature[Session](
    name="webhook",
    about=Text("other tools that hear of decisions"),
    commands=(
        Handler(commands.List, handlers.list_webhooks),
        Handler(commands.Add, handlers.add),
        Handler(commands.Test, handlers.send_test),
        Handler(commands.Resend, handlers.resend),
        Handler(commands.Remove, handlers.remove),
        Handler(commands.Compare, events.compare),
        Handler(commands.Check, events.check),
    ),
    records=(
        Lookup(commands.WEBHOOK, handlers.find, handlers.suggest, lambda each: str(each.number)),
        Lookup(commands.SUBJECT, lambda call, typed, is_key: typed, lambda call, typed, suits: (), str),
    ),
    messages=(
        Message(handlers.ADDED, handlers.added_post),
        Message(events.EVENT, events.event),
        Message(events.TEST, events.test),
    ),
    overview=Overview(waits=(handlers.failing,), sought=(webhooks.OF_COORDINATORS,)),
    entries={
        "webhook.added": Text("Webhook added"),
        "webhook.removed": Text("Webhook removed"),
        handlers.TRIED: Text("Webhook sent by hand"),
    },
)
