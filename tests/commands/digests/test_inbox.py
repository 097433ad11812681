"""A digest counts whatever the group's inbox asks of its reader, whichever feature it comes from."""

from dataclasses import replace
from datetime import timedelta

import pytest

from bot.framework import hooks
from bot.framework.inbox import InboxItem, NotificationPolicy, merge_by_topic
from bot.i18n import verbatim_text
from commands.common.delivery import policies
from commands.digests.selectors.content import collect_digest, make_caller_context
from commands.digests.selectors.schedules import get_personal_schedule
from storage.account import notifications
from tests.support.harness import World
from tests.support.scenarios.groups import create_group

SETUP = """
ana: action add "Report" who:@ana due:tomorrow
ana: action add "Figures" who:@ben due:"every friday"
ben: action add "Print" who:@dan due:tomorrow
ana: rotation create "chair" "every monday" pool:"@ben, @cleo, @dan"
ana: poll "Lunch?" options:"Pizza | Soup" closes:"in 5 days"
ana: poll "A new pot?" method:consent closes:"in 25 days"
ben: object P-2 "It costs too much."
ana: poll "Later?" draft:yes
cleo: comment P-2 "Which one?"
ana: meeting schedule "tomorrow 14:00" about:Budget
ana: election open "Who pours?" facilitator until:2030-12-31
ana: election nominate P-4 @dan
ana: remind "Tea" "in 1 hour" to:@ben
"""
POLICIES = [policy for policy in vars(policies).values() if isinstance(policy, NotificationPolicy)]


async def read(world: World, name: str, query):
    """Run a query with the context that a member's `/digest show` has."""
    request = world.get_actor(name).make_request("/digest show")
    return await world.read_db(lambda tx: query(world.app.engine.make_context(tx, request, {})))


def collect(ctx, daily_items=None):
    reader = make_caller_context(ctx, get_personal_schedule(ctx.tx, ctx.group.id), None)
    return collect_digest(reader, ctx.now, daily_items=daily_items)


def compare(ctx) -> set[str]:
    """Check a member's digest against each source in the registry, and return the modules that ask something."""
    content = collect(ctx)
    shown = {item.topic_id or item.key for item in content.requests}
    asking = set()
    for source in ctx.registry.get_hooks(hooks.inbox_source_hook):
        for function in source.list_item_functions:
            for item in (item for item in function(ctx) if not item.is_informational):
                assert (item.topic_id or item.key) in shown, (function.__name__, item.key)
                asking.add(function.__module__)
    rows = merge_by_topic(ctx.registry.list_inbox_items(ctx))
    assert len(content.requests) == sum(not row.is_informational for row in rows)
    return asking


@pytest.mark.slow
@pytest.mark.all_modules
async def test_digest_has_every_request_of_the_inbox(world: World) -> None:
    actors = await create_group(world)
    for entry in SETUP.strip().splitlines():
        name, _, line = entry.partition(": ")
        await world.get_actor(name).send(f"/{line}")
    asking = set()

    for hours in (2, 30, 18 * 24):
        await world.advance_to(world.now + timedelta(hours=hours))
        await world.app.store.write(
            lambda tx: notifications.record_refusal(tx, actors[2].make_request("/inbox").actor, world.now)
        )
        for actor in actors:
            asking |= await read(world, actor.name, compare)

    features = "action_items account polls objections elections meetings rotation reminders"
    assert [name for name in features.split() if not any(f".{name}." in module for module in asking)] == []


async def test_no_kind_of_request_yields_to_another_row_about_its_subject(world: World) -> None:
    ana, *_ = await create_group(world)
    await ana.send('/action "Stale" @ben tomorrow')
    await ana.send('/poll open "Ended?" binding:yes closes:"in 15 days"')
    await ana.send("/vote P-1 yes")
    await world.advance(days=18)

    def check(ctx) -> None:
        for policy in POLICIES:
            first = InboxItem(verbatim_text("It"), key="it", group_id=ctx.group.id, version="1", policy=policy)
            items = [first, *(replace(first, short_id=key, version=key) for key in ("A-1", "P-1"))]
            items.append(replace(first, group_id=None, version="2"))
            if not first.is_informational:
                assert len(collect(ctx, items).requests) == len(items), policy

    await read(world, "ana", check)
