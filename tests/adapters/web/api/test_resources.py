"""Reading and writing resources: typed bodies, problems, idempotency and cursors."""

import asyncio
from typing import Any

import pytest

from adapters.common.http import MAX_BODY_BYTES
from bot.contracts.auth import AuthLevel
from bot.domain.schemas import PAGE_SIZE
from bot.framework.permissions import get_min_auth
from tests.support.scenarios.groups import create_group
from tests.support.scenarios.poll_group import list_audit_kinds, send_batch
from tests.support.web.api_client import ApiClient, create_api_client
from tests.support.web.site import Site

TEAS = ["Green", "Black, strong", "White"]
TIMES = ["2026-12-20T10:00:00Z", "2026-12-21T10:00:00Z"]


@pytest.fixture
async def client(site: Site) -> ApiClient:
    """Ana's client. She coordinates the group."""
    ana, *_ = await create_group(site.world)
    return await create_api_client(site, ana)


async def test_new_poll_is_returned_with_its_location_and_posted(site: Site, client: ApiClient) -> None:
    body = {"question": "Which tea?", "options": TEAS, "closes": "2026-12-10T18:30:15.5+02:00"}
    created = await client.post("polls", body)
    assert (created.status, created.headers["Location"]) == (201, "/api/v1/groups/~1/polls/P-1")
    assert (created["state"], created["closes_at"]) == ("open", "2026-12-10T16:30:00Z")
    assert [choice["label"] for choice in created["choices"]] == [*TEAS, "Abstain"]
    assert created.text == (await client.get("polls/P-1")).text
    assert "Which tea?" in " ".join((await site.world.advance(seconds=1)).posts)


@pytest.mark.parametrize(
    ("poll", "ballot"),
    [
        ({}, {"type": "choice", "choice": "no"}),
        ({"options": TEAS}, {"type": "choice", "choice": "#2"}),
        ({"method": "approval", "options": TEAS}, {"type": "approval", "approved": ["#1", "#3"]}),
        ({"method": "ranked", "options": TEAS}, {"type": "ranking", "ranking": [["#2"], ["#1", "#3"]]}),
        ({"method": "ranked", "options": TEAS}, {"type": "choice", "choice": "abstain"}),
        ({"method": "score", "options": TEAS}, {"type": "scores", "scores": {"#1": 5, "#2": 0, "#3": 2}}),
        (
            {"method": "availability", "options": TIMES},
            {"type": "availability", "availability": {"#1": "maybe", "#2": "yes"}},
        ),
    ],
)
async def test_ballot_is_read_as_it_was_cast(client: ApiClient, poll: dict[str, Any], ballot: Any) -> None:
    created = await client.post("polls", {"question": "Tea?", **poll})
    assert created.status == 201, created.text
    voted = await client.post("polls/P-1/votes", {"ballot": ballot, "version": created["version"]})
    assert voted.status == 200, voted.text
    assert (voted["own_vote"]["ballot"], voted["turnout"]["voted"]) == (ballot, 1)
    assert (await client.post("polls/P-1/votes", {"ballot": None}))["turnout"]["voted"] == 0


async def test_secret_ballot_is_counted_but_not_returned(client: ApiClient) -> None:
    await client.post("polls", {"question": "Tea?", "method": "score", "votes": "never", "options": TEAS})
    voted = await client.post("polls/P-1/votes", {"ballot": {"type": "scores", "scores": {"#1": 2, "#3": 1}}})
    assert (voted["own_vote"]["ballot"], voted["turnout"]["voted"]) == (None, 1)


async def test_unsuitable_or_outdated_vote_is_refused(client: ApiClient) -> None:
    poll = await client.post("polls", {"question": "Tea?", "method": "ranked", "options": TEAS})
    rankings: list[list[list[str]]] = [[], [[]], [["#9"]], [["#1>#2"]], [["none"]]]
    for ballot in (
        {"type": "approval", "approved": ["#1", "#2"]},
        {"type": "choice", "choice": "#1"},
        *({"type": "ranking", "ranking": ranking} for ranking in rankings),
    ):
        response = await client.post("polls/P-1/votes", {"ballot": ballot}, expect="refusal")
        assert response.problem == (422, "invalid", "ballot"), ballot
    edited = await client.post("polls/P-1/edit", {"question": "Coffee?"})
    assert edited.status == 200, edited.text
    vote = {"ballot": {"type": "ranking", "ranking": [["#1"]]}, "version": poll["version"]}
    assert (await client.post("polls/P-1/votes", vote, expect="refusal")).problem == (409, "conflict")
    assert (await client.get("polls/P-1"))["turnout"]["voted"] == 0


async def test_people_and_days_are_data(client: ApiClient) -> None:
    ids = {member["name"]: member["id"] for member in (await client.get("members"))["items"]}
    item = await client.post("actions", {"text": "Buy tea", "who": [ids["cleo"], ids["dan"]], "due": "2026-12-10"})
    assert [person["name"] for person in item["assignees"]] == ["cleo", "dan"]
    assert item["due_at"].startswith("2026-12-10T23:59")
    assert (await client.post("actions/A-1/assign", {"who": [ids["ana"]]}))["assignees"][0]["name"] == "ana"
    assert not (await client.post("actions/A-1/assign", {"who": "nobody"}))["assignees"]
    assert (await client.post("actions/A-1/take", {}))["assignees"]
    assert (await client.post("actions/A-1/note", {"text": "Begun"}))["notes"][0]["text"] == "Begun"
    assert (await client.post("actions/A-1/done"))["state"] == "done"


@pytest.mark.parametrize(
    ("path", "body", "short_id"),
    [
        ("actions", {"text": "Buy tea"}, "A-1"),
        ("polls", {"question": "Tea?"}, "P-1"),
        ("reminders", {"text": "Buy tea", "when": TIMES[0]}, "N-1"),
        ("meetings", {"when": TIMES[0]}, "M-1"),
    ],
)
async def test_repeated_creation_returns_the_same_resource(
    client: ApiClient, path: str, body: Any, short_id: str
) -> None:
    for _ in range(2):
        response = await client.post(path, body, **{"Idempotency-Key": "7"})
        assert (response.status, response["id"]) == (201, short_id), response.text
    assert len((await client.get(path))["items"]) == 1


async def test_liaison_request_is_returned_with_its_location(site: Site, client: ApiClient) -> None:
    await site.world.get_actor("ana").send('/group create "Coffee"', "#coffee")
    response = await client.post("requests", {"text": "Shall we share a kettle?", "who": "Coffee"})
    assert (response.status, response.headers.get("Location")) == (201, "/api/v1/groups/~1/requests/Q-1"), response.text


@pytest.mark.parametrize(
    ("path", "body", "location"),
    [
        ("polls/P-1/objections", {"text": "It is too strong."}, "objections/O-1"),
        ("polls/P-1/objections", {"text": "Add milk.", "kind": "comment"}, "objections/O-1"),
        ("scheduling-polls", {"times": TIMES, "about": "Tasting", "duration": 30}, "polls/P-2"),
        ("calls", {"question": "Coffee?"}, "polls/P-2"),
        (
            "elections",
            {"question": "Chair?", "role": "facilitator", "until": "2027-12-31T12:00:00Z"},
            "polls/P-2",
        ),
    ],
)
async def test_creation_names_the_new_resource(client: ApiClient, path: str, body: Any, location: str) -> None:
    await client.post("polls", {"question": "Tea?", "method": "consent"})
    created = await client.post(path, body)
    assert (created.status, created.headers.get("Location")) == (201, f"/api/v1/groups/~1/{location}"), created.text
    assert (await client.get(location))["id"] == created["id"]


async def test_determined_outcome_is_a_new_decision(site: Site, client: ApiClient) -> None:
    ben = site.world.get_actor("ben")
    await ben.send('/poll open "Tea?" method:rough-consensus closes:"in 2 days"')
    await send_batch(site.world, ((actor, "/vote P-1 live") for actor in site.world.get_actors("ben", "cleo", "dan")))
    await site.world.advance(days=3)
    created = await client.post("polls/P-1/decision", {"designation": "no consensus", "rationale": "Too early."})
    assert (created.status, created.headers.get("Location")) == (
        201,
        "/api/v1/groups/~1/polls/P-1/decision",
    ), created.text


@pytest.mark.parametrize(
    ("path", "body", "field"), [("reminders", {"text": "Tea"}, "due_at"), ("meetings", {}, "starts_at")]
)
async def test_schedule_is_a_time_or_a_rule(client: ApiClient, path: str, body: Any, field: str) -> None:
    for when, first in (
        ("2026-12-20T04:30:00+02:00", "2026-12-20T02:30:00Z"),
        ({"recurrence": "FREQ=WEEKLY;BYDAY=TH,FR;BYHOUR=14;BYMINUTE=30"}, "2026-12-03T14:30:00Z"),
    ):
        created = await client.post(path, {**body, "when": when})
        assert (created.status, created[field] if created.status == 201 else created.text) == (201, first)
    for bad in (
        "friday 15:00",
        "2026-12-20T10:00:00",
        1,
        {"recurrence": "every friday"},
        {"recurrence": "FREQ=X"},
    ):
        assert (await client.post(path, {**body, "when": bad}, expect="refusal")).problem == (
            422,
            "invalid",
            "when",
        ), bad


async def test_simultaneous_requests_with_one_key_create_one_item(client: ApiClient) -> None:
    responses = await asyncio.gather(
        *(
            client.post("actions", {"text": text}, expect="any", **{"Idempotency-Key": "7"})
            for text in ("Tea", "Milk") * 2
        )
    )
    assert sorted(response.status for response in responses) == [201, 201, 422, 422]
    assert len((await client.get("actions"))["items"]) == 1


async def test_idempotency_key_belongs_to_one_completed_request(client: ApiClient) -> None:
    key = {"Idempotency-Key": "7"}
    assert (await client.post("actions", {"text": "Buy tea", "who": [99]}, **key, expect="refusal")).status == 422
    assert (await client.post("actions", {"text": "Buy tea"}, **key)).status == 201
    assert (await client.post("actions", {"text": "Buy milk"}, **key, expect="refusal")).problem == (
        422,
        "idempotency_key_reused",
    )


async def test_bad_input_gives_a_problem_and_changes_nothing(site: Site, client: ApiClient) -> None:
    before = await list_audit_kinds(site.world)
    cases: list[tuple[str, Any, tuple[Any, ...]]] = [
        ("polls", b"{", (400, "bad_request")),
        ("polls", b"[" * 5000, (400, "bad_request")),
        ("polls", b" " * (MAX_BODY_BYTES + 1), (413, "content_too_large")),
        ("polls", {"seats": "2", "colour": 1}, (422, "invalid", "question", "seats", "colour")),
        ("polls", {"question": " "}, (422, "invalid", "question")),
        ("polls", {"question": "Tea\x00"}, (422, "invalid", "question")),
        ("polls", {"question": "\ud800"}, (422, "invalid", "question")),
        ("polls", {"question": "Tea?", "closes": "friday"}, (422, "invalid", "closes")),
        ("polls", {"question": "Tea?", "closes": "2020-01-01T00:00:00Z"}, (422, "invalid", "closes")),
        ("actions", {"text": "Tea", "due": "friday", "who": [0]}, (422, "invalid", "who", "due")),
        ("scheduling-polls", {"times": TIMES[:1] * 2}, (422, "invalid", "times")),
        ("polls", {"question": "Tea?", "options": ["a|b"]}, (422, "invalid", "options.0")),
        ("actions", {"text": "Tea", "poll": "P-9"}, (422, "invalid", "poll")),
        ("actions", {"text": "Tea", "poll": "tea", "decision": "A-1"}, (422, "invalid", "poll", "decision")),
        ("polls", {"question": "Tea?", "link": "here", "quorum": "many"}, (422, "invalid", "link", "quorum")),
        ("/me/settings", {"language": "French", "zone": "Paris"}, (422, "invalid", "language", "zone")),
        ("polls/P-9/close", {}, (404, "not_found")),
        ("actions/A-1, A-2/done", {}, (404, "not_found")),
        ("polls/P%0A1/close", {}, (404, "not_found")),
        ("no/such/path", {}, (404, "not_found")),
    ]
    for path, body, problem in cases:
        assert (await client.post(path, body, expect="refusal")).problem == problem, repr(body)[:80]
    assert (await client.post("polls", b"{}", **{"Content-Type": "text/plain"}, expect="refusal")).status == 415
    for name in ("state", "cursor", "colour"):
        assert (await client.get(f"polls?{name}=x")).problem == (422, "invalid", name)
    deleted = await client.request("DELETE", "polls", None, {})
    assert (deleted.problem, deleted.headers["Allow"]) == ((405, "method_not_allowed"), "GET, POST")
    assert await list_audit_kinds(site.world) == before


async def test_new_item_shifts_no_page(site: Site, client: ApiClient) -> None:
    ana = site.world.get_actor("ana")
    lines = (f'/action add "Task {number}" due:2026-12-20' for number in range(PAGE_SIZE + 1))
    await send_batch(site.world, ((ana, line) for line in lines))
    first = await client.get("actions?state=open")
    await ana.send('/action add "Urgent" due:tomorrow')
    path = f"actions?state=open&cursor={first['next_cursor']}"
    assert first.headers["Link"] == f'</api/v1/groups/~1/{path}>; rel="next"'
    second = await client.get(path)
    assert [item["id"] for item in first["items"] + second["items"]] == [f"A-{n + 1}" for n in range(PAGE_SIZE + 1)]
    assert (second["next_cursor"], second.headers.get("Link")) == (None, None)


async def test_new_reminder_shifts_no_page(site: Site, client: ApiClient, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("commands.reminders.resources.PAGE_SIZE", 2)  # The quota is lower than a page.
    for text in TEAS:
        await client.post("reminders", {"text": text, "when": TIMES[1]})
    first = await client.get("reminders")
    await client.post("reminders", {"text": "Milk", "when": TIMES[0]})
    assert (await client.post("reminders/N-2/cancel"))["due_at"] is None
    second = await client.get(f"reminders?cursor={first['next_cursor']}")
    assert [item["id"] for item in first["items"] + second["items"]] == ["N-3", "N-2", "N-1"]


async def test_new_public_group_shifts_no_page(site: Site, client: ApiClient) -> None:
    async def publish(*names: str) -> None:
        for name in names:
            for line in (f"/group create {name}", f"/group settings address:{name} public:yes"):
                await site.world.get_actor(name).send(line, f"#{name}")
        await site.world.advance(days=8)

    names = [f"zone{number}" for number in range(10, 21)]
    await publish(*reversed(names))
    first = await client.get("/groups")
    await publish("alpha")
    second = await client.get(f"/groups?cursor={first['next_cursor']}")
    assert [item["name"] for item in first["items"] + second["items"]] == names
    assert (await client.get("/groups?cursor=1"))["items"] == [], "a private group has no position"


async def test_cursor_of_a_removed_item_is_refused(site: Site, client: ApiClient) -> None:
    assert (await client.get("members?cursor=2")).status == 200
    await site.world.get_actor("ben").send("/member leave confirmed:yes")
    for path in ("members", "requests"):
        assert (await client.get(f"{path}?cursor=2")).problem == (422, "invalid", "cursor")


@pytest.mark.parametrize(
    ("path", "body", "field", "operation"),
    [
        ("reminders", {"text": "Tea"}, "when", "N-1/edit"),
        ("meetings", {}, "when", "M-1/series"),
        ("polls", {"question": "Tea?"}, "every", "P-1/series"),
    ],
)
async def test_series_is_created_with_its_days_and_edited(
    client: ApiClient, path: str, body: Any, field: str, operation: str
) -> None:
    schedule = {
        "recurrence": "FREQ=WEEKLY;BYDAY=FR;BYHOUR=14;BYMINUTE=30",
        "first_day": "2026-12-10",
        "last_day": "2027-03-01",
    }
    created = await client.post(path, {**body, field: schedule})
    assert schedule.items() <= created["series"].items()
    edited = await client.post(f"{path}/{operation}", {"skip": "2026-12-18"})
    assert edited["series"] == {**created["series"], "breaks": [{"first_day": "2026-12-18", "last_day": "2026-12-18"}]}


async def test_choice_limit_and_option_changes(client: ApiClient) -> None:
    settings = {"max": 2, "binding": False, "votes": "live"}
    poll = await client.post("polls", {"question": "Tea?", "options": TEAS, **settings})
    assert (poll["ballot_paper"]["max_choices"], poll["visibility"]) == (2, "open")
    ballot = {"type": "approval", "approved": ["#1", "#2", "#3"]}
    refused = await client.post("polls/P-1/votes", {"ballot": ballot}, expect="refusal")
    assert refused.problem == (422, "invalid", "ballot")
    await client.post("polls/P-1/options", {"option": "Hibiscus"})
    await client.post("polls/P-1/options/remove", {"option": "#1"})
    choices = (await client.get("polls/P-1"))["ballot_paper"]["choices"]
    assert [choice["label"] for choice in choices] == [*TEAS[1:], "Hibiscus"]


async def test_every_command_that_a_token_may_run_has_an_operation(site: Site) -> None:
    registry = site.world.app.engine.registry
    allowed = {
        path for path, handler in registry.commands.items() if get_min_auth(handler.command) is AuthLevel.WRITE_TOKEN
    }
    assert allowed <= {mutation.command.path for mutation in registry.mutations.values()}


async def test_each_change_returns_its_resource(site: Site, client: ApiClient) -> None:
    ana, ben = site.world.get_actors("ana", "ben")
    await ana.send("/rotation create role:scribe every:monday pool:@ben,@ana")
    await ben.send('/poll open "Tea?" method:consent')
    turns = (await client.get("turns"))["items"]
    turn = next(turn["id"] for turn in turns if "ana" in str(turn["holders"]))
    rules = {"quorum": "3", "threshold": "2/3", "group_quorum": "50%", "group_threshold": "majority"}
    steps: list[tuple[str, Any, str]] = [
        ("polls", {"question": "Coffee?", **rules}, "polls/P-2"),
        ("polls/P-2/cancel", {"reason": "It is too early."}, "polls/P-2"),
        ("polls/P-2/reopen", {}, "polls/P-2"),
        ("polls/P-1/objections", {"text": "It is too strong."}, "objections/O-1"),
        ("objections/O-1/withdraw", {}, "objections/O-1"),
        ("actions", {"text": "Buy tea"}, "actions/A-1"),
        ("actions/A-1/edit", {"text": "Buy milk"}, "actions/A-1"),
        (f"turns/{turn}/decline", {}, f"turns/{turn}"),
        ("rotations/R-1/volunteer", {}, "rotations/R-1"),
        ("members/me/away", {"until": "2026-12-20T00:00:00Z"}, "members/1"),
        ("members/me/back", {}, "members/me"),
        ("/me/settings", {"language": "fr", "zone": "Europe/Paris"}, "/me"),
    ]
    for path, body, resource in steps:
        response = await client.post(path, body)
        assert response.text == (await client.get(resource)).text, path


async def test_null_clears_an_optional_value_and_an_omitted_one_stays(client: ApiClient) -> None:
    created = await client.post("actions", {"text": "Report", "workstream": "Plan", "every": "FREQ=WEEKLY;BYDAY=FR"})
    assert created["due_at"] == "2026-12-04T23:59:00Z"
    edited = await client.post("actions/A-1/edit", {"due": None})
    assert (edited["due_at"], edited["recurrence"], edited["label"]) == (None, None, "Plan")
    assert not (await client.post("actions/A-1/edit", {"workstream": ""}))["label"]
    assert (await client.post("actions/import", {"items": "Ben to draft it\nPrint it"}))["open"] == 3


async def test_draft_is_edited_and_started_only_in_the_version_that_was_read(client: ApiClient) -> None:
    draft = await client.post("polls", {"question": "Tea?", "draft": True})
    assert (draft.status, draft["is_draft"], draft["version_number"]) == (201, True, 1)
    ballot = {"type": "choice", "choice": "yes"}
    assert (await client.post("polls/P-1/votes", {"ballot": ballot}, expect="refusal")).problem == (409, "conflict")
    await client.post("polls/P-1/edit", {"question": "Green tea?", "version": 1})
    for operation, body in (("edit", {"question": "Black tea?"}), ("start", {})):
        refused = await client.post(f"polls/P-1/{operation}", {**body, "version": 1}, expect="refusal")
        assert refused.problem == (409, "conflict")
    poll = await client.post("polls/P-1/start", {"version": 2, "closes": TIMES[0]})
    assert (poll["state"], poll["is_draft"], poll["closes_at"]) == ("open", False, TIMES[0])
    assert [version["question"] for version in poll["versions"]] == ["Green tea?", "Tea?"]
    assert (await client.post("polls/P-1/start", expect="refusal")).problem == (409, "conflict")

    await client.post("polls/P-1/votes", {"ballot": ballot})
    edited = await client.post("polls/P-1/edit", {"question": "Coffee instead?"})
    assert (edited["turnout"]["voted"], edited["own_vote"]["to_confirm"]["ballot"]) == (0, ballot)


async def test_pasted_list_is_saved_whole_and_once(client: ApiClient) -> None:
    for _ in range(2):
        await client.post("actions/import", {"items": "Print it\n@ben to draft it"}, **{"Idempotency-Key": "7"})
    assert len((await client.get("actions"))["items"]) == 2


async def test_breaks_are_added_and_removed_one_by_one(site: Site, client: ApiClient) -> None:
    await client.post("actions", {"text": "Report", "every": "FREQ=WEEKLY;BYDAY=FR"})
    winter = {"first_day": "2026-12-21", "last_day": "2027-01-03"}
    await client.post("actions/A-1/edit", {"pause": "2026-12-21 to 2027-01-03"})
    assert len((await client.post("actions/A-1/edit", {"skip": "2027-02-05"}))["breaks"]) == 2
    assert (await client.post("actions/A-1/edit", {"unskip": "2027-02-05"}))["breaks"] == [winter]
    await site.world.get_actor("ana").send('/group pause "21 december to 3 january"')
    assert (await client.get("/groups/~1"))["holidays"] == [winter]


@pytest.mark.small
async def test_chosen_time_is_listed_and_follows_a_change(client: ApiClient) -> None:
    await client.post("polls", {"question": "When?", "method": "availability", "options": TIMES})
    assert (await client.get("polls/times"))["items"] == []
    for number, time in enumerate(TIMES, 1):
        await client.post("polls/P-1/choose", {"time": str(number)})
        assert [item["starts_at"] for item in (await client.get("polls/times"))["items"]] == [time]
        assert (await client.get("polls/P-1/availability"))["chosen"]["starts_at"] == time


async def test_search_finds_a_word_in_a_note(client: ApiClient) -> None:
    await client.post("polls", {"question": "A new kettle?"})
    await client.post("actions", {"text": "Make tea"})
    await client.post("actions/A-1/note", {"text": "The kettle leaks."})
    found = {item["id"]: item for item in (await client.get("search?q=kettle"))["items"]}
    assert found.keys() == {"P-1", "A-1"}
    assert {"text": "kettle", "is_match": True} in found["A-1"]["snippets"][0]["spans"]
    assert (await client.get(f"search?q=kettle&kind={found['A-1']['kind']}"))["items"] == [found["A-1"]]
    for name in ("kind", "cursor"):
        assert (await client.get(f"search?q=kettle&{name}=x")).problem == (422, "invalid", name)
    for hostile in ("%00", "%25", "x" * 1000):
        assert (await client.get(f"search?q={hostile}")).status in (200, 422)
