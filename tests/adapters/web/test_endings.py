"""How every writing command ends in a browser: with a toast on a real page, or in a sheet."""

import re
import socket
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from adapters.common.links.claims import PageClaims
from bot.framework.buttons import CONTINUE_DRAFT_PATH
from bot.framework.payloads import decode_payload
from bot.i18n import Text
from tests.support.chat.parsing import SIGNATURES, parse_line
from tests.support.scenarios.groups import GOVERNMENT, create_group
from tests.support.scenarios.web_members import create_web_group
from tests.support.snapshot import WorldSnapshot
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, WebPage

SCRIPT = Path(__file__).with_name("endings.txt")
MEMBERS = ("ana", "ben", "cleo", "dan")
OTHER_ENDINGS = {
    **dict.fromkeys(("token add", "webhook add", "account link"), "secret"),
    **dict.fromkeys(("privacy erase", "member decline", "account signout"), "farewell"),
    "objection resolve": "sheet",  # It asks for a vote.
}
"""The commands that do not end with a toast."""
NOT_APPLICABLE = {
    # These need a chat platform, an email or a failed delivery.
    *("account email", "account unlink", "recipient resume", "webhook resend"),
    *("group allow", "group channel", "group create", "group remap", "group resend"),
    *("member accept", "member add", "member approve", "member claim", "member reinvite"),
    # These need a second group.
    *("liaison decline", "liaison dispute", "liaison refer"),
    *("subgroup apply", "subgroup approve", "subgroup extend", "subgroup remove"),
    # These need other decision rules, offices or a longer history.
    *("appeal decide", "appeal support", "decision supersede"),
    *("election expire", "member recall", "objection overrule"),
    *("privacy anonymise", "privacy keep"),
}
"""The commands that need a situation which the script does not create. They must say so in a sheet."""


def classify_ending(page: WebPage) -> str:
    if page.toast and page.status == 200:
        return "toast" if len(page.toast.split()) <= 5 or "will be reminded" in page.toast else "long toast"
    if page.dom.select("#sheet") and page.status < 500:
        return "secret" if page.status == 200 and page.dom.select("[data-copied-text]") else "sheet"
    return "farewell" if page.status == 200 else "failure"


async def submit_line(client: WebClient, token: str, line: str) -> WebPage:
    """Submit a command's form with the arguments of a typed line, and confirm it if it asks."""
    parsed = parse_line(line)
    fields = {f"f-{name}": value for name, value in parsed.raw_arguments.items()}
    page = await client.post("/do", {"once": token, "path": parsed.signature.path, **fields}, expect="any")
    for payload in page.dom.list_attributes("[name=press]", "value"):
        if decode_payload(payload)[0] == CONTINUE_DRAFT_PATH:
            assert classify_ending(page) == "sheet"
            return await client.post("/do", {"once": token, "press": payload}, expect="any")
    return page


@pytest.mark.slow
@pytest.mark.sqlite
async def test_every_writing_command_ends_with_a_toast_or_in_a_sheet(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The script's webhook must fail without asking a real name server.
    resolve = socket.getaddrinfo
    monkeypatch.setattr(socket, "getaddrinfo", lambda host, port, *_: resolve(host, port, flags=socket.AI_NUMERICHOST))
    await create_group(site.world, members=dict.fromkeys(MEMBERS, GOVERNMENT))
    clients = {name: await sign_in_as(site, name) for name in MEMBERS}
    remaining = {
        path: signature.command.example
        for path, signature in SIGNATURES.items()
        if signature.command.permission.is_requestable_by_users and not signature.command.read_only
    }
    problems: list[str] = []

    async def play(paragraph: str) -> None:
        for step in re.findall(r"(?m)^[^#\n].*", paragraph):
            if step.startswith("+"):
                await site.world.advance(days=int(step))
                continue
            names, _, command = step.partition(": ")
            line, _, destination = command.partition(" -> ")
            path = parse_line(line).signature.path
            remaining.pop(path, None)
            expected = "sheet" if path in NOT_APPLICABLE else OTHER_ENDINGS.get(path, "toast")
            for name in names.split():
                token = site.platform.links.make_form_token(PageClaims(name, group_slug="~1"))
                page = await submit_line(clients[name], token, line)
                ending = classify_ending(page)
                page_path = urlsplit(page.url).path
                if ending != expected or not page_path.endswith(destination):
                    problems.append(f"{step}: {ending} at {page_path}: {page.visible_text[-330:]}")

    setup, *paragraphs = SCRIPT.read_text(encoding="utf-8").split("\n\n")
    await play(setup)
    start = WorldSnapshot(site.world)
    for paragraph in paragraphs:
        start.restore(site.world)
        await play(paragraph)
    for example in [*remaining.values()]:
        start.restore(site.world)
        await play(f"ana: {example.source if isinstance(example, Text) else example}")
    assert not problems, "\n".join(problems)


@pytest.mark.parametrize("line", ['/object P-1 "Too early"', '/vote P-1 object reason:"Too early"'])
async def test_objector_is_warned_that_the_proposer_cannot_be_reached(site: Site, line: str) -> None:
    ana, *_ = await create_group(site.world, members=dict.fromkeys(MEMBERS, GOVERNMENT))
    await ana.send('/poll open "Adopt the plan?" method:consent closes:"in 7 days"')
    await ana.send("/settings messages:off")
    token = site.platform.links.make_form_token(PageClaims("ben", group_slug="~1"))
    page = await submit_line(await sign_in_as(site, "ben"), token, line)
    assert page.toast == "Objection posted"
    assert "ana cannot be reached." in page.visible_text


async def test_objector_learns_that_the_objection_counts_as_a_vote(site: Site) -> None:
    ana, *_ = await create_group(site.world, members=dict.fromkeys(MEMBERS, GOVERNMENT))
    await ana.send('/poll open "Adopt the plan?" closes:"in 7 days"')
    token = site.platform.links.make_form_token(PageClaims("ben", group_slug="~1"))
    page = await submit_line(await sign_in_as(site, "ben"), token, '/object P-1 "Too early"')
    assert "Your objection counts as a No vote" in page.visible_text


async def test_member_to_erase_is_chosen_from_those_without_an_account(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/member import "Kofi Mensah | Luz Rojas" send:yes')
    await ana.send('/privacy anonymise "Luz Rojas" confirmed:yes')
    client = await sign_in_as(site, "ana")
    form = await client.click("Erase member data", await client.get("/harmattan/settings"))
    assert form.dom.list_attributes("[value^='#']", "value") == ["#2"]
    confirmation = await client.click("Erase data", form, expect="any", **{"f-member": "#2"})
    assert (await client.click("Erase data", confirmation)).toast
    assert "Kofi" not in (await client.get("/harmattan/members")).text


async def test_toast_says_all_that_the_reply_says(site: Site) -> None:
    ana, *_ = await create_group(site.world, members=dict.fromkeys(MEMBERS, GOVERNMENT))
    await ana.send('/meet "Call" "in 1 hour"')
    await site.world.advance(hours=4)
    await ana.send("/meeting rsvp M-1 present @ana @ben @cleo")
    await ana.send('/meeting decide "Buy a piano" meeting:M-1')
    token = site.platform.links.make_form_token(PageClaims("ana", group_slug="~1"))
    client = await sign_in_as(site, "ana")
    page = await submit_line(client, token, '/agreed "Buy a harp" present:@ana @dan')
    assert "Added to the attendance of Call: dan." in "".join(page.dom.list_texts("#toast"))
    page = await submit_line(client, token, '/digest pause "21 dec to 27 dec"')
    assert "coordinators and subscribers is paused from Mon 21 Dec" in "".join(page.dom.list_texts("#toast"))
