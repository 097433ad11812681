"""The OpenAPI description and the guide are true: standard tools and the guide's examples work."""

import json
import re
import shutil
import sys
from collections import Counter
from pathlib import Path

import httpx
import pytest
from playwright.async_api import expect

from adapters.web.api.application import describe_api
from adapters.web.api.router import Api
from adapters.web.api.service import ApiService
from adapters.web.http.problems import STATUS_BY_CODE
from bot.addresses import AccountRef
from bot.app.http import create_http_app
from bot.system import VirtualClock
from scripts.docs.api import OPENAPI_FILE, render_description
from tests.support.harness import World
from tests.support.scenarios.api_group import IDS, add_every_resource
from tests.support.scenarios.groups import create_group
from tests.support.web.api_client import create_api_client, run_client_program
from tests.support.web.browser import Browser
from tests.support.web.site import Site

API_GUIDE = OPENAPI_FILE.with_name("api.md")
_GENERATED_CLIENT_SCRIPT = """
import sys
from client import AuthenticatedClient, models
from client.api.polls import cast_vote, close_poll, get_poll, open_poll

url, *tokens = sys.argv[1:]
clients = [AuthenticatedClient(url, token=token) for token in tokens]
poll = open_poll.sync("~1", client=clients[0], body=models.OpenPollRequest(question="Green tea?"))
for client in clients:
    vote = models.VoteRequest(ballot=models.ChoiceBallot(choice="yes"), version=poll.version)
    cast_vote.sync("~1", poll.id, client=client, body=vote)
close_poll.sync("~1", poll.id, client=clients[0])
poll = get_poll.sync("~1", poll.id, client=clients[1])
print(poll.state, poll.outcome.is_adopted, poll.result.choices[0].total)
"""


def test_committed_description_is_up_to_date() -> None:
    assert OPENAPI_FILE.read_text(encoding="utf-8") == render_description(), "run `make docs`"


def test_description_explains_the_kinds_of_audit_entry() -> None:
    schemas = json.loads(OPENAPI_FILE.read_text(encoding="utf-8"))["components"]["schemas"]
    assert "- `poll.opened`: Poll opened" in schemas["AuditEntry"]["properties"]["kind"]["description"].splitlines()


async def test_server_without_plugins_serves_the_committed_description(site: Site) -> None:
    response = await site.make_client().get("/openapi.json")
    assert response.text == OPENAPI_FILE.read_text(encoding="utf-8")


async def test_server_with_plugins_describes_its_own_features(world: World) -> None:
    engine = world.app.engine

    async def can_create_group(account: AccountRef) -> bool:
        return False

    api = Api(engine.registry, ApiService(engine, VirtualClock(world.now), can_create_group), has_plugins=True)
    transport = httpx.ASGITransport(create_http_app([api.router]))
    async with httpx.AsyncClient(transport=transport, base_url="http://localhost") as client:
        response = await client.get("/openapi.json")
    assert response.text == json.dumps(describe_api(engine.registry))


def test_names_in_the_description_are_unique() -> None:
    """Client generators turn them into the names of classes and functions."""
    document = json.loads(OPENAPI_FILE.read_text(encoding="utf-8"))
    names = Counter(schema["title"] for schema in document["components"]["schemas"].values())
    names.update(operation["operationId"] for path in document["paths"].values() for operation in path.values())
    assert [name for name, count in names.items() if count > 1] == []


def test_every_list_has_a_cursor() -> None:
    document = json.loads(OPENAPI_FILE.read_text(encoding="utf-8"))
    lists = {
        name: schema
        for name, schema in document["components"]["schemas"].items()
        if next(iter(schema.get("properties", ())), None) == "items" and not name.endswith("Request")
    }
    assert lists
    for name, schema in lists.items():
        assert "next_cursor" in schema["properties"], f"derive {name} from CursorPage or SinglePage"


async def test_link_opens_an_operation_in_the_reference(site: Site, browser: Browser) -> None:
    async with browser.open_page() as page:
        await page.goto(f"{site.url}/api/docs#/polls/cast_vote")
        await expect(page.locator("#operations-polls-cast_vote .opblock-body")).to_be_in_viewport(timeout=60_000)


def test_guide_lists_every_problem_code() -> None:
    listed = re.findall(r"^\| ([45]\d\d) \| `(\w+)`", API_GUIDE.read_text(encoding="utf-8"), re.MULTILINE)
    assert {code: int(status) for status, code in listed} == STATUS_BY_CODE


async def test_reference_page_loads_only_local_files(site: Site) -> None:
    client = site.make_client()
    page = await client.get("/api/docs")
    assert "script-src 'self'" in page.headers["Content-Security-Policy"]
    for path in (*page.dom.list_attributes("script", "src"), *page.dom.list_attributes("link", "href")):
        assert path.startswith("/")
        assert (await client.get(path)).status == 200, path


@pytest.mark.skipif(shutil.which("curl") is None, reason="there is no curl (Debian: curl)")
async def test_examples_in_the_guide_work(site: Site, tmp_path: Path) -> None:
    ana, *_ = await create_group(site.world)
    variables = {"URL": site.url, "TOKEN": (await create_api_client(site, ana)).token}
    responses = []
    for example in re.findall(r"```sh\n(.*?)```", API_GUIDE.read_text(encoding="utf-8"), re.DOTALL):
        script = example.replace("curl", "curl --silent --fail-with-body")
        responses.append(json.loads(await run_client_program(tmp_path, "sh", "-c", script, **variables)))
        variables["GROUP"] = responses[0]["joined"][0]["address"]
        variables["POLL"] = responses[1]["id"] if responses[1:] else ""
    _, _, _, poll, polls, action_item = responses
    assert poll["own_vote"]["ballot"] == {"type": "choice", "choice": "#1"}
    assert (polls["items"][0]["question"], action_item["assignees"][0]["name"]) == ("Where do we meet?", "ana")


@pytest.mark.slow
async def test_generated_client_opens_a_poll_votes_and_reads_the_result(site: Site, tmp_path: Path) -> None:
    tokens = [(await create_api_client(site, actor)).token for actor in await create_group(site.world)]
    (tmp_path / "config.json").write_text('{"post_hooks": [], "http_timeout": 60}')
    arguments = f"generate --url {site.url}/openapi.json --config config.json --meta none --output-path client"
    await run_client_program(
        tmp_path, sys.executable, "-m", "openapi_python_client", *arguments.split(), "--fail-on-warning"
    )
    output = await run_client_program(tmp_path, sys.executable, "-c", _GENERATED_CLIENT_SCRIPT, site.url, *tokens)
    assert output == "closed True 4\n"


@pytest.mark.fuzz
@pytest.mark.seeds(1, fuzz=1)
async def test_schemathesis_finds_no_server_error_and_no_response_outside_the_schema(
    unlimited_site: Site, tmp_path: Path, seed: int
) -> None:
    site = unlimited_site
    await add_every_resource(site, await create_group(site.world))
    token = (await create_api_client(site, site.world.get_actor("ana"))).token
    # Real ids take the requests past the lookups, to the handlers.
    ids = {"group": "~1", **{name: values[-1] for name, values in IDS.items()}, "poll": "P-3"}
    values = {f"path.{name}": value for name, value in ids.items()}
    values |= {f"body.{name}": ids[name] for name in ("poll", "action", "decision", "meeting")}
    (tmp_path / "schemathesis.toml").write_text(
        "[parameters]\n" + "".join(f'"{name}" = "{value}"\n' for name, value in values.items())
    )
    checks = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"
    await run_client_program(
        tmp_path,
        *(sys.executable, "-m", "schemathesis.cli", "run", f"{site.url}/openapi.json"),
        *("--header", f"Authorization: Bearer {token}", "--checks", checks, "--phases", "fuzzing"),
        *("--request-timeout", "60"),  # The first request builds the routes, which is slow on a busy machine.
        *("--max-examples", "8", "--seed", str(seed), "--no-shrink", "--suppress-health-check", "all"),
    )
