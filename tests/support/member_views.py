"""Everything that a group's members can see, as flat values that can be compared."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import product

from sqlmodel import col, select

from bot.contracts.interactions import Reply, RequestSource
from bot.engine.queries import _run_query
from bot.errors import CommandError
from bot.framework import hooks
from bot.rendering.plain_text import render_plain_reply
from storage.digests import subscriptions
from storage.groups.tables import Group
from tests.support.harness import World

PREFIXES = {
    "poll": "P", "action": "A", "reminder": "N", "rotation": "R", "turn": "T", "meeting": "M",
    "objection": "O", "decision": "D", "request": "Q",
}  # fmt: skip
OWN_QUERIES = ("inbox", "reminders")
"""Each reader has their own. The others are read by the first reader alone."""
LOG_QUERIES = ("audit", "reports/text", "rules/presets", "rules/comparison", "/groups", "/me/tokens", "webhooks")
"""The log keeps an act and its Undo. The rest do not depend on the group."""
COUNTERS = {
    *("sequence", "updated_at", "changed_at", "version", "next_cursor", "audit_hash", "audit_seq"),
    *("administrative_actions", "recent_deliveries"),
}
"""Counters and logs, which only ever grow."""
OWN_LISTS = ("glossary", "digest show full:yes", "away", "group list", "group channel", "subgroup list")
"""What has no query is read as a reply."""
FILTERS = {
    "actions": [{}, {"state": "cancelled"}, {"state": "done"}],
    "search": [{"q": word} for word in ("Report", "tea", "New")],
}


def flatten(value, path: str) -> Iterator[tuple[str, object]]:
    if isinstance(value, dict):
        for name, item in value.items():
            if name not in COUNTERS:
                yield from flatten(item, f"{path}.{name}")
    elif isinstance(value, list):
        for index, item in enumerate(value):
            key = next((item[name] for name in ("id", "key") if isinstance(item, dict) and item.get(name)), index)
            yield from flatten(item, f"{path}[{key}]")
    elif value not in (None, "", False) and not str(value).startswith("Administrative actions:"):
        yield path, value


async def read_views(world: World, readers: tuple[str, ...], entity_ids: list[str]) -> dict[str, object]:
    """Return every value that the readers' pages, the calendar and the channels' cards are drawn from."""
    engine = world.app.engine
    views = {}

    def read_query(ctx, name: str, path: str, query) -> None:
        params = query.path_params
        choices = ([each for each in entity_ids if each[0] == PREFIXES[param]] for param in params)
        for ids, filters in product(product(*choices), FILTERS.get(path, [{}])):
            arguments = dict(zip(params, ids, strict=True))
            try:
                model = _run_query(ctx, query, arguments | filters).model_dump(mode="json")
            except CommandError as error:
                model = {"error": str(error.code)}
            views.update(flatten(model, f"{name} {path.format(**arguments)} {''.join(filters.values())}"))

    def read(tx) -> None:
        for name in reversed(readers):
            request = replace(world.get_actor(name).make_request(""), source=RequestSource.PAGE)
            ctx = engine.make_context(tx, request, {})
            for path, query in engine.registry.queries.items():
                is_read = name == readers[0] or path in OWN_QUERIES
                if is_read and not path.startswith(LOG_QUERIES) and {*query.path_params} <= PREFIXES.keys():
                    read_query(ctx, name, path, query)
            views[f"{name} subscription"] = subscriptions.is_subscribed(tx, ctx.group.id, ctx.person_id)
        for hook in engine.registry.get_hooks(hooks.calendar_events_hook):
            for event in hook(tx, ctx.group.id, ctx.visible_since):
                shown = ctx.localize(event.title), str(event.starts_at), event.is_canceled, event.attendee_names
                views[f"calendar[{event.uid}]"] = str(shown)

    await engine.store.read(read)
    views["hidden checklists"] = await world.read_db(
        lambda tx: list(tx.exec(select(Group.name).where(col(Group.checklist_hidden_at).is_not(None))))
    )
    for line in OWN_LISTS:
        reply = await engine.handle(world.get_actor(readers[0]).make_request(line))
        text = render_plain_reply(reply, reply.locale) if isinstance(reply, Reply) else ""
        views[line] = re.sub(r".*\b\d+-[0-9a-f]{16,}.*", "", text)  # The head of the log.
    for message in world.simulation.recorder.messages.values():
        if message.content.is_card and not message.channel.is_private:  # A card may be posted again.
            views[f"card[{message.channel} {message.text[:4]}]"] = message.text
    return views


def list_differences(before: dict[str, object], after: dict[str, object]) -> list[str]:
    keys = sorted(key for key in {*before, *after} if before.get(key) != after.get(key))
    return [f"{key}: {before.get(key)!r} became {after.get(key)!r}" for key in keys]
