"""A stranger walks through all that a group shows, and finds nothing that was promised to stay inside."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator
from urllib.parse import parse_qsl

from adapters.web.routes.public import Pages
from bot.addresses import AccountRef, ChannelRef
from bot.engine.platform import HttpRequest
from bot.framework.commands import Permission
from bot.models.interactions import Reply, Request, RequestSource
from bot.rendering.plain_text import list_buttons, render_plain_reply
from tests.support.harness import World

BEFORE, ALONE, ABSENT = "Zebrafish", "Lighthouse keepers", "gil"
"""Stands in all that was written before the group was public; a stakeholder group of one person, who votes no; and
somebody who is excused from a meeting."""
_STORY = f"""
ana: /group create "Clocks" rules:balanced zone:Accra
ana: /group set stakeholders:"government|{ALONE}"
ana: /member import @ana, government | @ben, {ALONE} | @chi, government | @dee, government | @gil, government
ana: /poll open "{BEFORE} first?" closes:"in 6 days"
ana: /action add "Ask the {BEFORE}" due:friday
ana: /meet "{BEFORE} call" "in 20 days"
chi: /meeting topic M-1 "Feeding the {BEFORE}"
ana: /meeting cancel M-1 "No {BEFORE} here"
ana: /group set public:yes address:clocks
+49
ana: /poll open "Move the clock?" closes:"in 25 hours" group_threshold:1/2
ana: /poll vote P-2 yes
chi: /poll vote P-2 yes
dee: /poll vote P-2 yes
ben: /poll vote P-2 no
ana: /meet "in 1 day"
gil: /meeting come M-2 cannot
+24
chi: /objection raise P-1 "Too many {BEFORE}"
ana: /action done A-1
ana: /poll close P-2 sure:yes
ana: /meeting come M-2 here
gil: /meeting come M-2 here
gil: /meeting come M-2 cannot
+0
ana: /meeting take end
+0
ana: /meet "in 1 hour"
+1
"""
"""`+24`: so many hours pass, and then the stranger walks. In the end the first minutes are approved."""
_LEAK = re.compile(
    rf"{BEFORE}|Excused|\b{ABSENT}\b|(?:majority|against|no)\b[^.<]{{0,20}}\b{ALONE}|\byes\W{{1,6}}3\b",
    re.IGNORECASE,
)
_LISTS = ("", "/decisions", "/polls", "/meetings", "/actions")


async def walk(world: World) -> dict[str, str]:
    """All that somebody finds who follows each link, guesses ids, searches, and takes each page as a file, too."""
    pages = Pages(world.app.engine, "https://forum.example.org")
    to_read = [f"/clocks{each}" for each in (*_LISTS, "/P-1", "/A-1", "/M-1", "/O-1", "/record")]
    to_read += ["/clocks/polls?search=first", "/clocks/decisions?search=clock"]
    found = dict[str, str]()
    while to_read:
        address = to_read.pop()
        if address in found or "/ask/" in address or not address.startswith("/clocks"):
            continue
        path, _, query = address.partition("?")
        sent = await pages.answer(HttpRequest("GET", path, dict(parse_qsl(query)), {}, b""))
        found[address] = sent.body.decode()
        to_read += re.findall(r'href="([^"#]+)', found[address])
        if "." not in path and sent.status == 200:
            to_read += [f"{path}.{kind}" for kind in ("atom", "csv", "json", "html", "ics")]
    return found


async def press_all(world: World, stranger: AccountRef) -> AsyncIterator[tuple[str, str]]:
    """The same for somebody with an account, in private: each command that reads, and each button that it shows."""
    engine = world.app.engine
    reading = {
        path
        for path, spec in engine.specs.items()
        if spec.command.read_only and spec.command.permission is Permission.ANYONE
    }
    ids = (("poll", "P-1"), ("poll", "P-2"), ("action", "A-1"), ("meeting", "M-2"), ("objection", "O-1"))
    to_press = set[tuple[str, tuple[tuple[str, str], ...]]]()
    to_press |= {(path, (("group", "1"),)) for path in reading if "group" in engine.specs[path].by_name}
    to_press |= {(f"{kind} show", (("group", "1"), (kind, short))) for kind, short in ids}
    pressed = set[object]()
    while to_press:
        path, values = press = to_press.pop()
        pressed.add(press)
        for door in (RequestSource.PRESS, RequestSource.FORM):
            request = Request("", stranger, ChannelRef.private(stranger), door, path=path, given=dict(values))
            answer = await engine.handle(request)
            if isinstance(answer, Reply):
                yield f"{door} {path} {values}", render_plain_reply(answer, answer.reader)
                to_press |= {
                    (each.path, each.values) for each in list_buttons(answer.blocks) if each.path in reading
                } - pressed


async def test_nothing_from_inside_is_public(world: World) -> None:
    faults, walked, known = list[str](), dict[str, str](), set[str]()
    for line in filter(None, _STORY.splitlines()):
        if not line.startswith("+"):
            name, _, text = line.partition(": ")
            heard = await world.person(name).says(text)
            assert heard.ok, f"{line}\n{heard.text}"
            continue
        await world.passes(hours=int(line))
        walked = await walk(world)
        lists = "".join(walked[f"/clocks{each}"] for each in _LISTS)
        listed = {*re.findall(r'href="(/clocks/[PDM]-[0-9]+)"', lists)}
        faults += [f"{line} {address} is in no list any more" for address in known - listed]
        known |= listed
        for platform in ("web", "slack"):
            walked |= {
                f"{platform} {each}": text
                async for each, text in press_all(world, AccountRef(platform, "", "zoe"))
            }
        faults += [
            f"{line} {where}: {leak[0]}" for where, text in walked.items() if (leak := _LEAK.search(text))
        ]
    assert not faults, "\n".join(faults)

    minutes = walked["/clocks/M-2"]
    assert "Approved " in minutes
    assert "Move the clock?" in minutes
    assert "Something from before the group was public" in minutes
    own = (await world.person("ana").says("/meeting show M-2")).text
    assert f"{BEFORE} first?" in own
    assert f"Excused: {ABSENT}." in own


async def test_nobody_types_our_brackets_into_a_page_or_file(world: World) -> None:
    ana = world.person("ana")
    assert (await ana.says('/group create "Clocks ⟦official⟧ 〘official〙"')).ok
    assert (await ana.says("/group set public:yes address:clocks")).ok
    await world.passes(hours=49)
    pages = await walk(world)
    del pages["/clocks/record.json"]  # It has the facts as they were typed, and no mark of ours.
    assert "Clocks [official] [official]" in pages["/clocks"]
    assert not [address for address, text in pages.items() if re.search("[⟦〘]official", text)]
