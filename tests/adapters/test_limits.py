"""Every parameter takes what the reference says, its form agrees, and a form at its limits fits in a request."""

import re
from dataclasses import replace
from typing import Any

import pytest
from playwright.async_api import expect

from adapters.common.http import MAX_BODY_BYTES
from bot.contracts.arguments import join_list
from bot.contracts.form_fields import FieldType
from bot.contracts.interactions import Form, RequestSource, UserLocale
from bot.errors import ErrorCode
from bot.framework.param_limits import find_max_items, get_max_length
from bot.framework.params import (
    ChoiceParam,
    CustomParam,
    DurationParam,
    EntityParam,
    IntParam,
    ListParam,
    LongTextParam,
    PersonParam,
    TextParam,
)
from bot.framework.signature import CommandSignature, Param
from bot.parse.values import convert_arguments
from bot.rendering.formatter import format_plain_text
from scripts.docs.commands import COMMANDS_PAGE
from tests.adapters.form_drivers import BrowserForms, DiscordForms, SlackForms, read_controls
from tests.support.chat.parsing import REGISTRY, SIGNATURES
from tests.support.harness import World
from tests.support.scenarios.api_group import add_every_resource
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.large_lists import create_large_group
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.browser import Browser
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, get_email_link

pytestmark = pytest.mark.sqlite

WIDEST = "𠮷"
"""A browser sends it as twelve bytes, as does JSON with escapes."""
USERS_COMMANDS = {
    path: signature for path, signature in SIGNATURES.items() if signature.command.permission.is_requestable_by_users
}
PARAMS = [(path, param) for path, signature in USERS_COMMANDS.items() for param in signature.declared_params]
SIZES = {
    path: sum(get_max_length(param.type) for param in signature.params) for path, signature in USERS_COMMANDS.items()
}


def find_error(path: str, param: Param, argument: str) -> str:
    errors = convert_arguments(SIGNATURES[path], {param.name: argument})[2]
    return "".join(format_plain_text(error.text, UserLocale("en")) for error in errors)


def get_target(signature: CommandSignature) -> dict[str, str]:
    """Return the argument that names the first entity of the kind that a command needs, if any."""
    entity = signature.entity_param
    prefix = entity and entity.required and REGISTRY.entities[entity.type.kind].short_id_prefix
    return {entity.name: f"{prefix}-1"} if prefix else {}


def list_bounds(param: Param) -> list[tuple[int, str, str]]:
    """List the limits that need no group: the figure, an argument that reaches it, and one that passes it."""
    kind = param.type
    if isinstance(kind, IntParam | DurationParam):
        return [
            (kind.min_value, str(kind.min_value), str(kind.min_value - 1)),
            (kind.max_value, str(kind.max_value), str(kind.max_value + 1)),
        ]
    if isinstance(kind, TextParam | LongTextParam | CustomParam):
        return [(kind.max_length, WIDEST * kind.max_length, WIDEST * (kind.max_length + 1))]
    count = find_max_items(kind)
    if count is None:
        return []
    if isinstance(kind, ListParam):
        longest = WIDEST * kind.max_length
        full = join_list([longest] * count)
        return [(count, full, join_list("x" * (count + 1))), (kind.max_length, longest, longest + WIDEST)]
    bounds = []
    length = get_max_length(kind)
    if not isinstance(kind, ChoiceParam):
        bounds.append((length, WIDEST * length, WIDEST * (length + 1)))
    has_own_count = isinstance(kind, PersonParam) and kind.allow_unknown_names
    if isinstance(kind, ChoiceParam | EntityParam | PersonParam) and kind.multiple and not has_own_count:
        item = next(iter(kind.choices)).value if isinstance(kind, ChoiceParam) else "Ada"
        bounds.append((count, join_list([item] * count), join_list([item] * (count + 1))))
    return bounds


MINUTES_PER_DAY = 24 * 60


def test_every_parameter_takes_its_limit_and_names_it_beyond() -> None:
    for path, param in PARAMS:
        for limit, reaching, passing in list_bounds(param):
            error = find_error(path, param, reaching)
            assert not error or (isinstance(param.type, CustomParam) and "limit is" not in error), (path, param.name)
            is_in_hours = isinstance(param.type, DurationParam) and limit == param.type.max_value
            stated = f"{limit / 60:g} hours" if is_in_hours else f"{limit:,}"
            if is_in_hours and limit > 2 * MINUTES_PER_DAY:
                stated = f"{limit // MINUTES_PER_DAY} days"
            assert stated in find_error(path, param, passing), (path, param.name)


def test_reference_states_the_limit_of_every_parameter() -> None:
    sections = dict(
        re.findall(r"^### /(.+)\n((?:[^#\n].*\n|\n)*)", COMMANDS_PAGE.read_text(encoding="utf-8"), re.MULTILINE)
    )
    for path, param in PARAMS:
        command = SIGNATURES[path].command
        if not (command.hidden or param.type.hidden or isinstance(param.type, ChoiceParam)):
            (value,) = re.findall(
                rf"^\| `{param.name}`.*? \| (.+?) \|", sections[command.get_usage_name()], re.MULTILINE
            )
            figures = {int(figure.replace(",", "")) for figure in re.findall(r"\d[\d,]*", value)}
            expected = {limit for limit, *_ in list_bounds(param)} | {find_max_items(param.type)}
            assert figures == expected - {None}, (path, param.name)


async def test_every_field_of_a_form_has_its_parameters_limit(site: Site) -> None:
    ana, *others = await create_group(site.world)
    await add_every_resource(site, [ana, *others])
    checked = {}
    for path, signature in USERS_COMMANDS.items():
        arguments = {name: short_id.replace("P-1", "P-3") for name, short_id in get_target(signature).items()}
        request = replace(ana.make_request(""), source=RequestSource.FORM, path=path, arguments=arguments)
        form = await site.world.app.engine.open_form(request, save_draft=False)
        for field in form.fields if isinstance(form, Form) else ():
            param = SIGNATURES[form.path].params_by_name.get(field.name)
            if param and field.field_type in (FieldType.TEXT, FieldType.LONG_TEXT):
                checked[form.path, field.name] = field.max_length, get_max_length(param.type)
    assert len(checked) > 100
    assert {name: pair for name, pair in checked.items() if pair[0] != pair[1]} == {}


def test_every_command_at_its_limits_fits_in_a_request() -> None:
    room_for_names_and_tokens = 100_000
    assert [path for path, size in SIZES.items() if 12 * size + room_for_names_and_tokens > MAX_BODY_BYTES] == []


@pytest.mark.slow
@pytest.mark.parametrize("path", [path for path, size in SIZES.items() if size > 20_000 and path != "group create"])
async def test_large_form_at_its_limits_can_be_sent_and_sent_again(site: Site, path: str) -> None:
    """The form that comes back has hidden values, which count too."""
    ana, *_ = await create_group(site.world)
    await ana.send('/poll "Lunch?" options:"Pizza | Soup"')
    await ana.send('/meet "Call" "in 1 hour"')
    await site.world.advance(hours=4)
    signature = SIGNATURES[path]
    driver = BrowserForms(site)
    form = await driver.open(path, get_target(signature))
    values = {
        param.name: bounds[0][1]
        for param in signature.params
        if param.name in form.values and (bounds := list_bounds(param))
    }
    assert sum(map(len, values.values())) > 4000
    result = await driver.submit(form, values)
    again = await driver.submit(result, {}) if result.values else result
    for screen in (result, again):
        assert screen.source.status not in (403, 413, 500)
        assert "Shorten “" not in screen.text


@pytest.mark.slow
async def test_everybody_in_a_large_group_can_be_ticked(site: Site) -> None:
    ana, names = await create_large_group(site.world, 210)
    driver = BrowserForms(site)
    form = await driver.open("minutes write", {"meeting": "M-1"})
    boxes = form.source.dom.list_attributes("[type=checkbox][name=f-who]", "value")
    assert len(boxes) == 211
    data = [*read_controls(form.source), *(("f-who", value) for value in boxes)]
    page = await driver.client.post("/do", data)
    if not page.toast:
        await driver.client.click("Save", page)
    assert names[-1] in (await driver.read_page("M-1")).text
    refusal = await ana.send(f'/meeting rsvp M-1 present others:"{"Zed, " * 501}"', expect="any")
    assert "at most 500 names" in refusal.text


@pytest.mark.slow
async def test_longest_list_of_unknown_people_is_refused_without_a_fault(world: World) -> None:
    """The ligature becomes 18 characters in a search, and a database limits the length of a pattern."""
    ana, *_ = await create_group(world)
    for line in (
        '/poll "Tea?"',
        '/action "Read it"',
        '/remind "Read it" friday',
        "/rotation create chair every:monday",
    ):
        await ana.send(line)
    for path, param in PARAMS:
        if isinstance(param.type, PersonParam | EntityParam) and find_max_items(param.type):
            signature = SIGNATURES[path]
            for character in (WIDEST, "\N{ARABIC LIGATURE SALLALLAHOU ALAYHE WASALLAM}"):
                arguments = {**get_target(signature), param.name: character * get_max_length(param.type)}
                request = replace(ana.make_request(""), source=RequestSource.FORM, path=path, arguments=arguments)
                response = await world.app.engine.handle(request)
                assert isinstance(response, Form) or response.error_code is not ErrorCode.INTERNAL_ERROR, path


async def test_unknown_name_that_fills_a_list_is_quoted_in_part(world: World) -> None:
    ana, *_ = await create_group(world)
    assert len((await ana.send(f'/action "Read it" who:{"x" * 3000}', expect="refusal")).text) < 500


async def test_rows_past_the_limit_come_back_with_the_error(site: Site) -> None:
    await create_group(site.world)
    driver = BrowserForms(site)
    rows = [("row-options", f"Option {number}") for number in range(300)]
    form = await driver.open("poll open", {"options": "A | B"})
    result = await driver.submit(form, {"question": "Which?", "options": "First"}, *rows)
    assert "You entered 301 items, but the limit is 25." in result.text
    assert result.values["options"].endswith("Option 299")


async def test_visitor_can_fill_a_form_to_its_limits(site: Site) -> None:
    ana = await create_web_group(site)
    await ana.send('/poll "Adopt?" method:comments')
    visitor = site.make_client()
    params = SIGNATURES["objection raise"].params_by_name
    texts = {name: WIDEST * get_max_length(params[name].type) for name in ("text", "resolve", "organisation")}
    form = await visitor.get("/harmattan/ask/objection.raise?poll=P-1")
    fields = texts | {"own_name": "Zoe Adler", "own_mail": "zoe@example.org"}
    data = dict(read_controls(form)) | {f"f-{name}": value for name, value in fields.items()}
    site.mail_server.take_emails()
    await visitor.post("/do", data | {"f-surplus": "x" * 5000}, expect="refusal")
    await visitor.post("/do", data)
    (email,) = site.mail_server.take_emails()
    assert texts["text"] in (await visitor.get(get_email_link(email))).all_text


@pytest.mark.filterwarnings("ignore:Sending a large body")
async def test_oversized_form_is_refused_with_the_limit_and_keeps_its_text(site: Site, browser: Browser) -> None:
    await create_web_group(site)
    client = await sign_in_as(site, "ana")
    text = "я" * (MAX_BODY_BYTES // 6)
    form = await client.get("/harmattan/ask/poll.open")
    refusal = await client.click("Post poll", form, expect="refusal", **{"f-text": text})
    assert (refusal.status, "at most 1 MiB" in refusal.visible_text) == (413, True)
    async with browser.open_page() as page:
        for cookie in client.http.cookie_jar:
            await page.context.add_cookies([{"name": cookie.key, "value": cookie.value, "url": site.url}])
        await page.goto(f"{site.url}/harmattan/ask/poll.open")
        await page.route("**/do", lambda route: route.abort())  # As a proxy may.
        await page.locator("[name=f-question]").fill("Adopt the plan?")
        await page.locator("[name=f-text]").evaluate("(field, text) => { field.value = text }", text)
        await page.get_by_role("button", name="Post poll").click()
        await expect(page.get_by_role("alert")).to_contain_text("at most 1 MiB")
        assert await page.locator("[name=f-text]").input_value() == text


@pytest.fixture(params=["slack", "discord"])
def chat(request: pytest.FixtureRequest, backend: str) -> Any:
    if request.param == "slack":
        return SlackForms(request.getfixturevalue("rig"))
    return DiscordForms(request.getfixturevalue("discord_bot"))


async def test_chats_name_the_limit_of_a_list(chat: Any) -> None:
    await chat.run("ana", 'group create "WG"')
    form = await chat.open("meeting schedule", {})
    times = [f"2027-05-{day:02} 10:00" for day in range(1, 27)]
    assert "at most 25 time slots" in (await chat.submit(form, {"when": "\n".join(times)})).text
