"""All that somebody outside a public group can read of it: pages, files, the API and commands."""

import re
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from itertools import product

from sqlmodel import select

from adapters.web.services.pages import PublicPages
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.framework.params import EntityParam
from bot.rendering.plain_text import list_numbered_buttons, render_plain_reply
from storage.audit_tables import AuditEntry
from tests.support.harness import World
from tests.support.web.page_crawl import list_page_paths
from tests.support.web.site import Site, fetch_public_page


async def list_short_ids(world: World, group_id: int) -> list[str]:
    query = select(AuditEntry.subject).where(AuditEntry.group_id == group_id).distinct()
    subjects = await world.read_db(lambda tx: list(tx.exec(query)))
    # Turns are many, and all alike.
    return sorted(subject for subject in subjects if re.fullmatch(r"[A-SU-Z]-\d+|T-[1-3]", subject))


def iter_addresses(world: World, slug: str, short_ids: list[str]) -> Iterator[str]:
    """Yield the address of each page, file and API query of a group, for each of its entities."""
    registry = world.app.engine.registry
    ids = {prefix.upper(): [] for prefix in registry.entity_types_by_id_prefix}
    for short_id in short_ids:
        ids[short_id[0]].append(short_id)
    yield from (f"/{slug}{end}" for end in (".ics", ".atom", ".json", ".csv", "/record.json", "/search?q=zq"))
    for path in list_page_paths({**ids, "group": [slug], "period": ["2026"], "member": ["1", "2", "7"]}):
        if path.startswith(f"/{slug}"):
            yield path
    for query in registry.queries.values():
        values = []
        for name in query.path_params:
            kind = getattr(world.app.engine.signatures[query.command.path].params_by_name.get(name), "type", None)
            prefix = registry.entities[kind.kind].short_id_prefix if isinstance(kind, EntityParam) else ""
            values.append(ids[prefix] if prefix else ["1", "2", "2026"])
        for chosen in product(*values):
            path = query.path.format(**dict(zip(query.path_params, chosen, strict=True)))
            yield f"/api/v1{path}" if path.startswith("/") else f"/api/v1/groups/{slug}/{path}".rstrip("/")


async def read_as_stranger(world: World, group_id: int, short_ids: list[str]) -> dict[str, str]:
    """Run each command that only reads, and press its buttons, as somebody in the workspace who is not a member."""
    engine = world.app.engine
    stranger = AccountRef("slack", "", "zed")
    readers = {path: signature for path, signature in engine.signatures.items() if signature.command.read_only}
    group = ("group", str(group_id))
    queue = {(path, (group,)) for path, signature in readers.items() if "group" in signature.params_by_name}
    for path, signature in readers.items():
        if param := signature.entity_param:
            prefix = engine.registry.entities[param.type.kind].short_id_prefix
            queue |= {(path, (group, (param.name, short_id))) for short_id in short_ids if short_id[0] == prefix}
    outputs = {}
    while queue:
        path, values = queue.pop()
        channel = ChannelRef.for_private_conversation(stranger)
        reply = await engine.handle(
            Request("", stranger, channel, RequestSource.CLICK, path=path, arguments=dict(values))
        )
        is_reply = isinstance(reply, Reply)
        outputs[f"/{path} {values}"] = render_plain_reply(reply, reply.locale) if is_reply else repr(reply)
        buttons = list_numbered_buttons(reply.blocks) if is_reply else ()
        clicks = {(button.path, button.values) for button in buttons if button.path in readers}
        queue |= {click for click in clicks if f"/{click[0]} {click[1]}" not in outputs}
    return outputs


async def read_as_visitor(site: Site, groups: Mapping[str, int]) -> dict[str, str]:
    """Return all that somebody outside the groups can request, by address. `groups` has their ids by address."""
    visitor = site.make_client(cookies=False)
    pages = PublicPages(site.world.app.engine, site.url)
    outputs: dict[str, str] = {}
    queue = ["/convenor"]
    for slug, group_id in groups.items():
        short_ids = await list_short_ids(site.world, group_id)
        queue += iter_addresses(site.world, slug, short_ids)
        outputs |= await read_as_stranger(site.world, group_id, short_ids)
    while queue:
        address = queue.pop()
        if address not in outputs:
            page = await (visitor.get(address) if address.startswith("/api/") else fetch_public_page(pages, address))
            if page.status == HTTPStatus.TOO_MANY_REQUESTS:
                await site.world.advance(minutes=1)
                page = await visitor.get(address)
            assert page.status in (200, 301, 303, 400, 401, 403, 404, 405, 409, 422), (address, page.status)
            outputs[address] = page.text
            if page.status == 200 and "html" in page.headers["Content-Type"]:
                queue += [f"{address}.{kind}" for kind in ("json", "csv") if "?" not in address]
                links = (url.partition("#")[0] for url in page.dom.hrefs)
                queue += [
                    url
                    for url in links
                    if re.match(rf"/({'|'.join(groups)})\b", url) and "?" not in url and "/ask/" not in url
                ]
    return outputs
