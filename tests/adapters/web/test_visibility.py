"""A crawl of everything that a public group exposes, checking that nothing private leaks."""

import re
from collections.abc import AsyncIterator

from adapters.web.services.pages import PublicPages
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Reply, Request, RequestSource
from bot.framework.commands import Permission
from bot.rendering.plain_text import list_numbered_buttons, render_plain_reply
from tests.support.harness import World
from tests.support.web.site import WebPage, fetch_public_page

PRIVATE_WORD, SOLO_STAKEHOLDER, ABSENT_MEMBER = "Zebrafish", "Lighthouse keepers", "gil"
"""A word in everything written before the group became public, a stakeholder group whose only member votes no,
and a member who sends apologies for a meeting.
"""
_SCRIPT = f"""
ana: /group create "Clocks" rules:balanced zone:Accra
ana: /group settings stakeholders:"government|{SOLO_STAKEHOLDER}"
ana: /member import @ana, government | @ben, {SOLO_STAKEHOLDER} | @chi, government | @dee, government | @gil, government
ana: /poll open "{PRIVATE_WORD} first?" closes:"in 6 days"
ana: /action add "Ask the {PRIVATE_WORD}" due:friday
ana: /meet "{PRIVATE_WORD} call" "in 20 days"
chi: /agenda add M-1 "Feeding the {PRIVATE_WORD}"
ana: /meeting cancel M-1 "No {PRIVATE_WORD} here"
ana: /group settings public:yes address:clocks
+49
ana: /poll open "Move the clock?" closes:"in 25 hours" group_threshold:1/2
ana: /poll vote P-2 yes
chi: /poll vote P-2 yes
dee: /poll vote P-2 yes
ben: /poll vote P-2 no
ana: /meet "in 1 day"
gil: /meeting rsvp M-2 apologies
+24
chi: /objection raise P-1 "Too many {PRIVATE_WORD}"
ana: /action done A-1
ana: /poll close P-2 confirmed:yes
ana: /meeting rsvp M-2 present
gil: /meeting rsvp M-2 present
gil: /meeting rsvp M-2 apologies
+0
ana: /meeting adjourn
+0
ana: /meet "in 1 hour"
ana: /minutes approve M-2 confirmed:yes
+1
"""
"""`+24` advances the clock by 24 hours and then crawls."""
_LEAK = re.compile(
    rf"{PRIVATE_WORD}|Apologies|\b{ABSENT_MEMBER}\b|(?:majority|against|no)\b[^.<]{{0,20}}\b{SOLO_STAKEHOLDER}|\byes\W{{1,6}}3\b",
    re.IGNORECASE,
)
_LISTS = ("", "/decisions", "/polls", "/meetings", "/actions")


async def crawl_pages(world: World) -> dict[str, WebPage]:
    """Return every page and export that is reachable by following links, guessing ids and searching."""
    pages = PublicPages(world.app.engine, "https://forum.example.org")
    queue = [f"/clocks{suffix}" for suffix in (*_LISTS, "/P-1", "/A-1", "/M-1", "/O-1", "/audit")]
    queue += ["/clocks/polls?search=first", "/clocks/decisions?search=clock"]
    responses = dict[str, WebPage]()
    while queue:
        address = queue.pop()
        if address in responses or "/ask/" in address or not address.startswith("/clocks"):
            continue
        path = address.partition("?")[0]
        response = await fetch_public_page(pages, address)
        responses[address] = response
        queue += [url.partition("#")[0] for url in response.dom.hrefs if not url.startswith("#")]
        if "." not in path and response.status == 200:
            queue += [f"{path}.{kind}" for kind in ("atom", "csv", "json", "html", "ics", "md")]
    return responses


async def crawl_commands(world: World, stranger: AccountRef) -> AsyncIterator[tuple[str, str]]:
    """Yield the output of every public read-only command and its buttons, as a non-member sees it."""
    engine = world.app.engine
    read_only_paths = {
        path
        for path, spec in engine.signatures.items()
        if spec.command.read_only and spec.command.permission is Permission.ANYONE
    }
    ids = (("poll", "P-1"), ("poll", "P-2"), ("action", "A-1"), ("meeting", "M-2"), ("objection", "O-1"))
    queue = set[tuple[str, tuple[tuple[str, str], ...]]]()
    queue |= {
        (path, (("group", "1"),)) for path in read_only_paths if "group" in engine.signatures[path].params_by_name
    }
    queue |= {(f"{kind} show", (("group", "1"), (kind, short_id))) for kind, short_id in ids}
    visited = set[object]()
    while queue:
        path, values = click = queue.pop()
        visited.add(click)
        for source in (RequestSource.CLICK, RequestSource.FORM):
            request = Request(
                "",
                stranger,
                ChannelRef.for_private_conversation(stranger),
                source,
                path=path,
                arguments=dict(values),
            )
            reply = await engine.handle(request)
            if isinstance(reply, Reply):
                yield f"{source} {path} {values}", render_plain_reply(reply, reply.locale)
                queue |= {
                    (button.path, button.values)
                    for button in list_numbered_buttons(reply.blocks)
                    if button.path in read_only_paths
                } - visited


async def test_private_information_never_appears_in_public(world: World) -> None:
    problems, outputs, ever_listed = list[str](), dict[str, str](), set[str]()
    for line in filter(None, _SCRIPT.splitlines()):
        if not line.startswith("+"):
            name, _, text = line.partition(": ")
            await world.get_actor(name).send(text)
            continue
        await world.advance(hours=int(line))
        pages = await crawl_pages(world)
        outputs = {address: page.all_text for address, page in pages.items()}
        links = [url for key in _LISTS for url in pages[f"/clocks{key}"].dom.hrefs]
        listed = {url for url in links if re.fullmatch("/clocks/[PDM]-[0-9]+", url)}
        problems += [f"{line} {address} is in no list any more" for address in ever_listed - listed]
        ever_listed |= listed
        for platform in ("web", "slack"):
            outputs |= {
                f"{platform} {key}": text async for key, text in crawl_commands(world, AccountRef(platform, "", "zoe"))
            }
        problems += [
            f"{line} {location}: {leak[0]}" for location, text in outputs.items() if (leak := _LEAK.search(text))
        ]
    assert not problems, "\n".join(problems)

    minutes = outputs["/clocks/M-2"]
    assert "as approved" in minutes
    assert "Move the clock?" in minutes
    assert "Item that is not public" in minutes
    member_view = (await world.get_actor("ana").send("/meeting show M-2")).text
    assert f"{PRIVATE_WORD} first?" in member_view
    assert f"Apologies: {ABSENT_MEMBER}." in member_view


async def test_user_input_cannot_forge_trust_markers(world: World) -> None:
    ana = world.get_actor("ana")
    await ana.send('/group create "Clocks ⟦official⟧ 〘official〙"')
    await ana.send("/group settings public:yes address:clocks")
    await world.advance(hours=49)
    pages = {address: page.text for address, page in (await crawl_pages(world)).items()}
    del pages["/clocks/record.json"]  # The audit log holds raw input and contains no markers.
    assert "Clocks [official] [official]" in pages["/clocks"]
    assert not [address for address, text in pages.items() if re.search("[⟦〘]official", text)]
