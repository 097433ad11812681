"""Modules: a new group is small, and switching a module off stops only new work."""

import re
from dataclasses import dataclass

import pytest

from bot.contracts.interactions import Form
from bot.errors import ErrorCode
from commands.governance.charters.selectors import load_presets
from tests.support.chat.parsing import REGISTRY
from tests.support.harness import Actor, World
from tests.support.scenarios.groups import create_group, publish_group
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, WebClient, fetch_page_as

pytestmark = pytest.mark.small

MODULE_WORDS = re.compile(
    r"(?<!Record what a )meeting"  # Recording a decision needs no module.
    r"|/meet\b|agenda|election|nominat|liaison|subgroup|glossary|library|webhook"
    r"|public comment|statement of interest|minority view|supersede|appeal",
    re.IGNORECASE,
)
SCHEDULE_LINE = '/meeting schedule "in 9 days" about:"Budget"'


@pytest.fixture
async def ana(world: World) -> Actor:
    """The coordinator of a new group, whose other members are Ben, Cleo and Dan."""
    return (await create_group(world))[0]


async def read_modules(world: World) -> frozenset[str]:
    return await world.read_db(lambda tx: tx.get_group(1).modules)


async def play_steps(world: World, steps: tuple[str, ...]) -> str:
    """Play steps of the form "ana: /line", "eva #board: /line" or "+days", and return the last reply."""
    text = ""
    for step in steps:
        if step.startswith("+"):
            await world.advance(days=float(step))
        else:
            sender, _, line = step.partition(": ")
            name, *channel = sender.split()
            text = (await world.get_actor(name).send(line, *channel)).text
    return text


# A switch stops only new work


@dataclass(frozen=True)
class Lifecycle:
    """Work in a module, before and after a coordinator tries to switch it off."""

    start: tuple[str, ...]
    finish: tuple[str, ...]
    """The steps that contest and finish it. The last one reads it."""
    record: str
    listed_command: str
    obligation: str = ""
    refused_line: str = ""


LIFECYCLES = {
    "meetings": Lifecycle(
        start=(f"ana: {SCHEDULE_LINE}",),
        refused_line='/meeting schedule "in 12 days"',
        finish=(
            'ben: /agenda add M-1 "Fees"',
            "+9",
            "ben: /meeting order",
            'ana: /minutes add M-1 "Fees stay"',
            "ana: /meeting adjourn M-1 skip_queue:yes",
            "ben: /minutes",
        ),
        record="Fees stay",
        listed_command="/meeting list",
    ),
    "elections": Lifecycle(
        start=('ana: /election open "Who?" facilitator until:2028-12-31 closes:"in 7 days"',),
        obligation="A vote on an office is under way in P-1.",
        finish=(
            'ben: /election nominate P-1 "Me."',
            "+8",
            *(f"{name}: /vote P-2 yes" for name in ("ana", "ben", "cleo")),
            "+40",
            "dan: /member recall @ben by:@cleo",
            "dan: /poll show P-2",
        ),
        record="ben",
        listed_command="/nominate",
    ),
    "decisions": Lifecycle(
        start=(
            "ana: /member role @dan facilitator",
            "ana: /charter propose ietf-rough-consensus",
            'ana: /poll open "Adopt?"',
            "+15",
            'ana: /decision determine P-1 "rough consensus" "Nobody minds."',
        ),
        finish=(
            'ben: /decision challenge D-1 "I do."',
            'ana: /decision respond D-1 "Too late."',
            'ben: /decision appeal D-1 "It is not."',
            'dan: /appeal decide D-1 set-aside "Unheard."',
            "ben: /decision show D-1",
        ),
        record="Unheard.",
        listed_command="/decision challenge",
    ),
    "liaisons": Lifecycle(
        start=(
            'dan #board: /group create "Board" stakeholders:none',
            "ana #board: /member join",
            'ana: /liaison send "Can you host?" who:Board',
        ),
        refused_line='/liaison offer "Translation"',
        finish=(
            'dan #board: /liaison respond Q-1 "Perhaps."',
            'ana: /liaison dispute Q-1 "When?"',
            'dan #board: /liaison respond Q-1 "In May."',
            "ana: /liaison accept Q-1",
            "ben: /liaison show Q-1",
        ),
        record="In May.",
        listed_command="/liaison list",
    ),
    "disclosures": Lifecycle(
        start=('ana: /disclose "Acme"',),
        finish=('ana: /disclose "Acme and Zenith"', "ben: /member show @ana"),
        record="Acme and Zenith",
        listed_command="/disclose",
    ),
    "comments": Lifecycle(
        start=('ana: /call "The draft" asks:comments closes:"in 7 days"',),
        refused_line='/poll open "Another text" method:comments',
        finish=(
            'zoe: /comment P-1 "Too long."',
            'ana: /objection respond O-1 "Shortened." changes',
            "+8",
            "ben: /comment disposition P-1",
        ),
        record="Shortened.",
        listed_command="/comment disposition",
    ),
    "glossary": Lifecycle(
        start=('ben: /glossary add PDP "A process"',),
        refused_line='/glossary add WG "A group"',
        finish=('ana: /glossary edit PDP "Our process"', "dan: /help PDP"),
        record="Our process",
        listed_command="/glossary list",
    ),
    "webhooks": Lifecycle(
        start=("ana: /webhook add https://example.org/hook", "ana: /webhook add https://example.net/hook"),
        refused_line="/webhook add https://example.com/hook",
        finish=("ana: /webhook remove example.net", "ben: /webhook list"),
        record="example.org",
        listed_command="/webhook list",
    ),
}


@pytest.mark.parametrize("name", REGISTRY.modules)
async def test_started_work_outlives_the_switch(site: Site, name: str) -> None:
    lifecycle = LIFECYCLES[name]
    ana, *_ = await create_group(site.world)
    await publish_group(ana)
    assert lifecycle.listed_command not in (await ana.send("/help all")).text
    await ana.send(f"/group modules on:{name}")
    await play_steps(site.world, lifecycle.start)

    switched = await ana.send(f"/group modules off:{name}", expect="refusal" if lifecycle.obligation else "success")
    assert lifecycle.obligation in switched.text
    if lifecycle.refused_line:
        assert "is switched off" in (await ana.send(lifecycle.refused_line, expect="refusal")).text

    assert lifecycle.record in await play_steps(site.world, lifecycle.finish)
    assert lifecycle.listed_command in (await ana.send("/help all")).text


def test_only_commands_that_start_work_are_refused() -> None:
    assert sorted(REGISTRY.modules_by_start_path) == [
        "election open",
        "glossary add",
        "liaison offer",
        "liaison send",
        "meeting schedule",
        "subgroup apply",
        "webhook add",
    ]


async def test_remedies_and_the_report_on_powers_need_no_module(ana: Actor, world: World) -> None:
    ben, cleo = world.get_actors("ben", "cleo")
    await ana.send('/poll open "Adopt the draft?" method:consent')
    await cleo.send('/object P-1 "It is too long."')
    await ben.send("/poll recuse P-1 confirmed:yes")
    await ben.send("/member recall @ana by:@cleo")
    assert "/report show" in (await ben.send("/help all")).text
    assert not await read_modules(world)


@pytest.mark.parametrize(
    ("line", "is_scheduled"),
    [
        ('/meeting schedule when:"20 dec 10:00 | 21 dec 10:00"', True),
        ('/poll open "When?" options:"20 dec 10:00 | 21 dec 10:00" method:availability', False),
    ],
)
async def test_poll_schedules_only_a_meeting_that_was_begun(
    ana: Actor, world: World, line: str, *, is_scheduled: bool
) -> None:
    await play_steps(world, ("ana: /group modules on:meetings", f"ana: {line}", "ana: /group modules off:meetings"))
    await play_steps(world, ("ana: /vote P-1 1=yes, 2=no", "ben: /vote P-1 1=yes, 2=no", "+15"))
    await ana.send("/meeting show M-1", expect="success" if is_scheduled else "refusal")


# Switching


@pytest.mark.postgres
async def test_switch_on_continues_with_what_was_typed(ana: Actor, world: World) -> None:
    told = await world.get_actor("ben").send(SCHEDULE_LINE, expect="refusal")
    assert "/group modules on:meetings" in told.text
    refused = await ana.send(SCHEDULE_LINE, expect="refusal")
    assert refused.error_code is ErrorCode.CONFLICT
    continued = await ana.click("Switch on")
    assert "Budget is" in continued.text
    assert "The module Meetings is now switched on." in continued.posts
    assert (await ana.click("Switch on")).text.splitlines()[0] == continued.text.splitlines()[0]
    await ana.send("/meeting show M-2", expect="refusal")
    assert "/meet" in (await ana.send("/help all")).text


@pytest.mark.parametrize(
    "line", ["/meeting schedule", "/disclose", "/call asks:comments", "/glossary add PDP a process"]
)
async def test_form_opens_only_after_switching_on(ana: Actor, world: World, line: str) -> None:
    await ana.send(line, expect="refusal")
    await ana.click("Switch on", expect="prompt")
    assert len(await read_modules(world)) == 1


async def test_switch_on_works_after_the_draft_has_expired(ana: Actor, world: World) -> None:
    await ana.send(SCHEDULE_LINE, expect="refusal")
    await world.advance(days=8)
    assert "now switched on" in (await ana.click("Switch on")).text


async def test_bad_input_changes_nothing(ana: Actor, world: World) -> None:
    unknown = await ana.send("/group modules on:meetings,chess", expect="refusal")
    assert all(name in unknown.text for name in REGISTRY.modules)
    await ana.send("/group modules on:meetings off:meetings", expect="refusal")
    await world.get_actor("ben").send("/group modules on:all", expect="refusal")
    assert not (await ana.send("/group modules off:all")).posts
    assert not await read_modules(world)


async def test_form_replaces_a_mistyped_name_and_can_be_undone(ana: Actor, world: World) -> None:
    await ana.send("/group modules on:chess", expect="refusal")
    await ana.click("Edit", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert {choice.value for field in form.fields for choice in field.choices} == REGISTRY.modules.keys()
    await ana.submit_form(form, **{"on 1": "elections | glossary", "on 2": "meetings"})
    assert await read_modules(world) == {"elections", "glossary", "meetings"}
    await ana.click("Undo")
    assert not await read_modules(world)


@pytest.mark.parametrize(
    ("line", "name"),
    [
        ("/member role @ben facilitator until:2028-01-31", "elections"),
        ("/member add @zoe until:2028-01-31", "elections"),
    ],
)
async def test_obligation_switches_its_module_on_and_locks_it(ana: Actor, world: World, line: str, name: str) -> None:
    assert any("now switched on" in post for post in (await ana.send(line)).posts)
    await ana.send("/group modules off:all", expect="refusal")
    assert await read_modules(world) == {name}


async def test_term_that_returns_with_its_holder_switches_elections_on_again(ana: Actor, world: World) -> None:
    await play_steps(
        world,
        (
            "ana: /member role @ben facilitator until:2028-01-31",
            "ben: /member leave confirmed:yes",
            "ana: /group modules off:elections",
        ),
    )
    await world.get_actor("ben").click("Undo")
    assert await read_modules(world) == {"elections"}


async def test_presets_switch_modules_on_and_never_off(ana: Actor, world: World) -> None:
    await ana.send("/charter propose roberts-majority")
    await ana.send("/charter propose consent")
    assert await read_modules(world) == {"meetings", "elections"}
    assert {name for preset in load_presets().values() for name in preset.modules} <= REGISTRY.modules.keys()


# What is listed


@pytest.fixture
async def decided(ana: Actor, world: World) -> None:
    """The decision D-1, which a vote made."""
    votes = (f"{name}: /vote P-1 yes" for name in ("ana", "ben", "cleo"))
    await play_steps(world, ('ana: /poll open "Green tea?" closes:"in 1 day"', *votes, "+2"))


def list_mentions(texts: dict[str, str]) -> list[tuple[str, str]]:
    """List where the texts mention a module, each with an excerpt."""
    return [
        (place, text[max(0, match.start() - 40) : match.end() + 40])
        for place, text in texts.items()
        for match in MODULE_WORDS.finditer(text)
    ]


@pytest.mark.usefixtures("decided")
async def test_chat_shows_nothing_of_a_module_that_is_off(ana: Actor) -> None:
    lines = (
        "/help",
        "/help all",
        "/help decision",
        "/manage",
        "/inbox",
        "/group show",
        "/digest show",
        "/poll show P-1",
        "/decision show D-1",
        "/member list",
        "/member show",
    )
    texts = {line: (await ana.send(line)).text.partition("With /group modules")[0] for line in lines}
    texts |= {line: (await ana.send(line, expect="prompt")).text for line in ("/call", "/poll open")}
    texts |= {
        line: (await ana.send(line, expect="refusal")).text for line in ("/elction", "/decision apeal", "/help metings")
    }
    assert list_mentions(texts) == []
    assert "Meetings" in (await ana.send("/help all")).text
    assert "is switched off" in (await ana.send("/help meeting")).text


@pytest.mark.usefixtures("decided")
async def test_pages_show_nothing_of_a_module_that_is_off(ana: Actor, world: World) -> None:
    address = await world.read_db(lambda tx: tx.get_group(1).address)
    paths = (
        "",
        "/polls",
        "/P-1",
        "/decisions",
        "/D-1",
        "/actions",
        "/rotation",
        "/members",
        "/members/2",
        "/reports",
        "/settings",
    )
    texts = {path: await fetch_page_as(ana, f"/{address}{path}") for path in paths}
    texts[""] = texts[""].replace(" Meeting ", " ", 1)  # **New** always offers one.
    assert list_mentions(texts) == []


async def test_button_that_would_be_refused_is_removed(ana: Actor) -> None:
    await ana.send("/group modules on:meetings")
    assert "New meeting" in (await ana.send("/meeting list")).text
    await ana.send("/group modules off:meetings")
    assert "New meeting" not in (await ana.send("/meeting list")).text
    assert "switched off" in (await ana.click("New meeting", expect="refusal")).text


@pytest.fixture
async def web_coordinator(site: Site) -> WebClient:
    """The browser of a coordinator of the new group "Harmattan"."""
    ana = await create_web_group(site)
    client = await add_web_member(site)
    await ana.send('/member role "Amina Diallo" coordinator')
    return client


async def test_new_meeting_leads_to_switching_the_module_on(web_coordinator: WebClient) -> None:
    page = await web_coordinator.click("Meeting", await web_coordinator.get("/harmattan/"), expect="refusal")
    assert "Date and time" in (await web_coordinator.click("Switch on", page)).visible_text


async def test_settings_page_switches_a_module(web_coordinator: WebClient) -> None:
    client = web_coordinator
    paths = ("", "ask/call", "ask/group.settings", "ask/action.add")
    texts = {path: (await client.get(f"/harmattan/{path}")).visible_text for path in paths}
    texts[""] = texts[""].replace(" Meeting ", " ", 1)  # **New** always offers one.
    assert list_mentions(texts) == []
    page = await client.click("Meetings", await client.get("/harmattan/settings/modules"))
    assert "Modules changed" in page.toast
    assert "/harmattan/meetings" in page.dom.hrefs
    assert (await client.get("/harmattan")).dom.select("[href*='ask/meeting.schedule']")


async def test_switch_on_continues_in_the_browser(web_coordinator: WebClient) -> None:
    refusal = await web_coordinator.get("/harmattan/ask/meeting.schedule?about=Budget")
    form = await web_coordinator.click("Switch on", refusal)
    assert "Budget" in form.dom.field_values


async def test_api_reads_a_module_that_is_off_and_refuses_new_work(site: Site) -> None:
    ana, *_ = await create_group(site.world)
    await publish_group(ana)
    await ana.send("/group modules on:glossary")
    client = await create_api_client(site, ana)
    assert (await client.get(""))["modules"] == ["glossary"]
    assert (await client.get("meetings"))["items"] == []
    refused = await client.post("meetings", {"when": "2027-03-01T10:00:00Z"}, expect="refusal")
    assert refused.status == 409
