"""Common steps and queries for tests of polls."""

import json
from collections.abc import Iterable
from datetime import datetime

from bot.contracts.interactions import Reply, Response
from storage import audit, audit_queries
from storage.session import UnitOfWork
from tests.support.chat.platform_limits import check_blocks
from tests.support.harness import Actor, World


async def send_batch(world: World, lines: Iterable[tuple[Actor, str]]) -> None:
    """Send lines that must all succeed, and update the cards only once, after the last line."""
    for actor, line in lines:
        response = await world.dispatch(actor.make_request(line), expect="success")
        assert isinstance(response, Reply)
        if world.simulation.checks_limits:
            check_blocks(response.blocks, response.locale, world.app.engine.signatures)
    await world.advance(seconds=0)


async def send_before_jobs(world: World, now: datetime, actor: Actor, line: str) -> Response:
    """Move the clock without running the jobs that become due, and send a line."""
    world.simulation.clock.advance_to(now)
    return await world.dispatch(actor.make_request(line))


async def list_audit_kinds(world: World, subject: str = "") -> list[str]:
    """List the kinds of the first group's audit entries, optionally only those about one short id."""

    def query(tx: UnitOfWork) -> list[str]:
        return [entry.kind for entry in audit_queries.iter_entries(tx, 1) if subject in ("", entry.subject)]

    return await world.read_db(query)


async def list_audit_facts(world: World, kind: str) -> list[dict[str, object]]:
    """List the facts of the first group's audit entries of one kind, including members-only facts."""

    def query(tx: UnitOfWork) -> list[dict[str, object]]:
        matching = [entry for entry in audit_queries.iter_entries(tx, 1) if entry.kind == kind]
        private_facts = [
            audit_queries.find_personal_value(tx, 1, entry.seq, audit.MEMBERS_ONLY_FACTS_FIELD) or "{}"
            for entry in matching
        ]
        return [
            json.loads(entry.body).get("facts", {}) | json.loads(for_members)
            for entry, for_members in zip(matching, private_facts, strict=True)
        ]

    return await world.read_db(query)
