"""Every page, file and API read, as the routes list them, for the coordinator and for a visitor."""

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from functools import partial
from http import HTTPStatus
from itertools import cycle, product
from typing import Final
from zoneinfo import available_timezones

from aiohttp import ClientSession
from fastapi.routing import iter_route_contexts

from adapters.common.links.claims import LinkClaims
from adapters.common.links.signing import EVENT_URL_PATH, REVERT_EMAIL_URL_PREFIX
from adapters.web.api.operations import list_operations
from benchmarks.group_builder import CREATOR
from benchmarks.width.costs import Read, RefusedError
from benchmarks.width.group_life import GROUP_ID, NOTES_WORD, SLUG
from benchmarks.width.samples import Samples, list_short_ids
from bot.framework import hooks
from bot.frozen import frozen
from tests.support.web.api_client import ApiClient, create_api_client
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient

_PARAMETER: Final = re.compile(r"\{(\w+)(?::(\w+))?\}")
_QUERY_STRINGS: Final = {
    "/settings/rules/review": ["?preset=consent"],
    "/rules/comparison": ["?preset=consent"],
    "/search": ["?q=report", f"?q={NOTES_WORD}"],
}
"""By a part of its path, the filters of which a page needs one."""
_NOT_TIMED: Final = {
    "/{path:path}",
    "/{group:group}/{path:path}",
    REVERT_EMAIL_URL_PREFIX + "{token:path}",
    "/readyz",
    "/metrics",
}
"""The routes that show nothing of a group, and refuse an ordinary request."""
_ZONES: Final = cycle(sorted(available_timezones()))


@frozen
class Clients:
    """The coordinator in her browser and with an API token, and a visitor."""

    member: WebClient
    api: ApiClient
    visitor: WebClient


async def create_clients(site: Site) -> Clients:
    """Sign the coordinator in, which can be done only once."""
    api = await create_api_client(site, site.world.get_actor(CREATOR))
    return Clients(await sign_in_as(site, CREATOR), api, site.make_client(cookies=False))


async def list_web_reads(site: Site, clients: Clients, samples: Samples) -> list[Read]:
    """List two reads for each route that answers GET. A parameter without samples raises a `KeyError`."""
    registry = site.world.app.engine.registry
    api, member, visitor = clients.api, clients.member.http, clients.visitor.http
    routes = [route.path or "" for route in iter_route_contexts(site.http_app.routes) if "GET" in (route.methods or ())]
    operations = list_operations([*registry.queries.values()], [])
    special = await _list_special_addresses(site, samples["poll"])
    reads = []
    for paths, session, headers in (
        (routes, member, {}),
        ([operation.path for operation in operations], api.client.http, {"Authorization": f"Bearer {api.token}"}),
    ):
        for path in dict.fromkeys(path for path in paths if path not in _NOT_TIMED):
            for name, addresses in _name_addresses(path, special.get(path), samples):
                as_member = {url: partial(_fetch, site, session, url, headers) for url in addresses}
                as_visitor = {url: partial(_fetch_as_visitor, site, visitor, url) for url in addresses}
                reads += [Read(name, as_member), Read(f"{name} (visitor)", as_visitor, is_required=False)]
    return reads


async def _list_special_addresses(site: Site, polls: Sequence[str]) -> dict[str, list[str]]:
    """By route, the addresses that the samples do not give."""
    engine, now = site.world.app.engine, site.world.now
    calendars = engine.registry.get_hooks(hooks.calendar_events_hook)
    events = await engine.store.read(lambda tx: [next(iter(find(tx, GROUP_ID, now)), None) for find in calendars])
    forms = [path.replace(" ", ".") for path, signature in engine.signatures.items() if not signature.command.read_only]
    ballots = [LinkClaims(CREATOR, "poll vote", {"poll": poll}, SLUG) for poll in polls]
    links = [site.platform.links.make_personal_url(claims) for claims in (LinkClaims(CREATOR), *ballots)]
    return {
        "/in/{token:path}": links,
        "/ask/emailed/{key}": links,  # They redirect a member there.
        "/help/{path:path}": ["/help/how-to/polls"],
        EVENT_URL_PATH: [site.platform.links.make_event_url(GROUP_ID, event.uid, now) for event in events if event],
        "/{group:group}/ask/{command}": [f"/{SLUG}/ask/{command}" for command in forms],
        "/ask/{command:path}": [f"/ask/poll.open?group={GROUP_ID}", "/ask/privacy"],
        "/ask/{command}/subject": [f"/ask/poll.vote/subject?group={GROUP_ID}&poll={poll}" for poll in polls],
    }


def _name_addresses(path: str, special: Sequence[str] | None, samples: Samples) -> Iterator[tuple[str, Sequence[str]]]:
    """Yield the name and the addresses of each operation of a route."""
    if path.endswith(".{extension}"):
        for extension in ("json", "csv", "ics", "atom"):
            yield from _name_addresses(path.replace("{extension}", extension), None, samples)
        return
    name = _PARAMETER.sub(lambda match: f"{{{match[2] if _is_letter(match[2]) else match[1]}}}", path)
    if special is None:
        values = [
            list_short_ids(samples, kind) if _is_letter(kind) else samples[parameter]
            for parameter, kind in _PARAMETER.findall(path)
        ]
        queries = next((queries for part, queries in _QUERY_STRINGS.items() if part in path), [""])
        special = [_PARAMETER.sub("{}", path).format(*chosen) + query for *chosen, query in product(*values, queries)]
    yield f"GET {name}", special


def _is_letter(kind: str | None) -> bool:
    return kind is not None and kind.isupper()


async def _fetch_as_visitor(site: Site, session: ClientSession, address: str) -> None:
    """Come from another time zone each time, since visitors from the same one share a cache."""
    await _fetch(site, session, address, {"Cookie": f"timezone={next(_ZONES)}"})


async def _fetch(site: Site, session: ClientSession, address: str, headers: Mapping[str, str]) -> None:
    site.world.simulation.clock.advance(timedelta(seconds=1))  # A token may send 60 requests a minute.
    url = site.url + address.removeprefix(site.url)
    async with session.get(url, headers=headers) as response:
        await response.read()
    if response.status >= HTTPStatus.INTERNAL_SERVER_ERROR or response.status == HTTPStatus.TOO_MANY_REQUESTS:
        raise RuntimeError(f"{address} answered with status {response.status}")
    if response.status != HTTPStatus.OK:
        raise RefusedError(f"status {response.status}")
    if response.history and response.url.path == "/in":
        raise RefusedError("it asks to sign in")
