"""Every resource of the registry, as the public, an outsider, an observer, a member and a coordinator read it."""

import re
from itertools import product

from tests.support.scenarios.api_group import (
    ADDRESS,
    CLOSED_REASON,
    EARLY,
    IDS,
    MEETING_LINK,
    OPEN_REASON,
    OWN_REMINDER,
    OWN_TIMEZONE,
    add_every_resource,
)
from tests.support.scenarios.groups import create_group
from tests.support.web.api_client import ApiClient, ApiResponse, create_api_client
from tests.support.web.site import Site

CALLERS = {"public": "", "outsider": "zoe", "observer": "olga", "member": "cleo", "coordinator": "ana"}
INSIDERS = {"observer", "member", "coordinator"}
READERS = {
    EARLY: INSIDERS,
    CLOSED_REASON: INSIDERS,
    MEETING_LINK: INSIDERS,
    '"voter"': INSIDERS,
    OPEN_REASON: set(),
    OWN_REMINDER: set(),
    OWN_TIMEZONE: set(),
    ADDRESS: set(),  # A token never acts as a coordinator.
}
"""Who may read each planted text. Those that nobody may read belong to Ben, or to an invitee."""


async def read_everything(site: Site, client: ApiClient) -> dict[str, ApiResponse]:
    responses = {}
    for query in site.world.app.engine.registry.queries.values():
        for ids in product(*(IDS[name] for name in query.path_params)):
            path = query.path.format_map(dict(zip(query.path_params, ids, strict=True)))
            responses[path] = await client.get(path)
            assert responses[path].status in (200, 401, 403, 404, 409, 422), (path, responses[path].text)
    for text in (EARLY, CLOSED_REASON, OPEN_REASON, OWN_REMINDER):
        responses[f"search?q={text}"] = await client.get(f"search?q={text}")
    return responses


async def test_each_caller_reads_only_what_they_may(unlimited_site: Site) -> None:
    site = unlimited_site
    await add_every_resource(site, await create_group(site.world))
    seen: dict[str, dict[str, ApiResponse]] = {}
    clients = {
        role: await create_api_client(site, site.world.get_actor(name)) if name else ApiClient(site.make_client())
        for role, name in CALLERS.items()
    }
    for role, client in clients.items():
        seen[role] = await read_everything(site, client)

    for text, readers in READERS.items():
        found = {role: [path for path, response in seen[role].items() if text in response.text] for role in seen}
        assert {role for role in found if found[role]} == readers, (text, found)
    for role, responses in seen.items():
        assert responses["polls/P-3/votes"].status == 403, f"{role} reads the votes of an open poll"
        assert responses["polls/P-4/votes"].status == 403, f"{role} reads a secret ballot"
    for path, response in seen["public"].items():
        if not path.startswith("/"):
            assert seen["outsider"][path].status == response.status, path
        if re.search(r"\b[PAD]-1\b", path):
            assert response.text == (await clients["public"].get(path.replace("-1", "-99"))).text, path

    await site.world.get_actor("ana").send("/group settings public:no")
    await site.world.advance(days=3)
    for role in ("public", "outsider"):
        responses = await read_everything(site, clients[role])
        assert {response.status for path, response in responses.items() if not path.startswith("/")} <= {
            404,
            422,
        }
