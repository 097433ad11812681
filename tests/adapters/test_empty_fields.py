"""Empty means empty: what a window leaves out is not given to the command, on Slack and on Discord."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

import pytest

from bot.app.bootstrap import App
from bot.framework.buttons import EDIT
from bot.framework.params import EntityParam
from bot.framework.payloads import encode_payload
from bot.frozen import frozen
from bot.models.interactions import Form, RequestSource, Response, list_field_params
from bot.parse.parser import PreparedCommand
from storage.groups import groups
from storage.session import UnitOfWork
from tests.adapters.discord.harness import Town
from tests.adapters.discord.users import Heard, Somebody, buttons
from tests.adapters.slack.fake_server import Json, Message
from tests.adapters.slack.harness import Rig
from tests.adapters.slack.users import CHANNEL, Member, member, picked_date, user_group
from tests.support.discord_roles import ids


@frozen
class Asked:
    """A field of a window. `answer` is one that it takes; empty where it is typed."""

    name: str
    required: bool
    answer: str


@dataclass(slots=True)
class OnSlack:
    """Ana, in a workspace with a user group, and the window that she has open."""

    app: App
    ana: Member
    view: Json | None = None

    async def types(self, line: str) -> None:
        await self._sends("slash_commands", self.ana.typed(line))

    async def presses(self, token: str) -> None:
        button = {"action_id": "a", "text": {"type": "plain_text", "text": "Open"}, "value": token}
        await self._sends("interactive", self.ana.pressed(Message(CHANNEL, "1.1", "", []), button))

    async def _sends(self, kind: str, payload: Json) -> None:
        slack, heard = self.ana.slack, len(self.ana.heard())
        request = slack.request_of(payload)

        def opened() -> list[Json]:
            return [view for view in slack.views.values() if view["request"] == request]

        await self.ana.sends(kind, payload)
        await slack.until(lambda: opened() or len(self.ana.heard()) > heard, f"an answer to {payload}")
        self.view = next((view for view in opened() if view["callback_id"] == "form"), None)

    def fields(self) -> list[Asked]:
        inputs = [block for block in self.view["blocks"] if block["type"] == "input"] if self.view else []
        return [
            Asked(each["block_id"], not each["optional"], self._answer(each["element"])) for each in inputs
        ]

    def _answer(self, element: Json) -> str:
        if "options" in element:
            assert element["options"], f"Slack refuses a menu without options: {self.view}"
            return str(element.get("initial_option", element["options"][0])["value"])
        picked = {
            "datetimepicker": picked_date(9),
            "datepicker": "2026-12-10",
            "conversations_select": CHANNEL,
        }
        return self.ana.id if "users" in element["type"] else picked.get(element["type"], "")

    async def fills(self, given: Mapping[str, str]) -> None:
        assert self.view is not None
        heard = len(self.ana.heard())
        told = await self.ana.fills(self.view, given)
        if not told:
            await self.ana.slack.until(lambda: len(self.ana.heard()) > heard, "an answer to the window")
        goes_on = told.get("view", {}).get("callback_id") == "form"
        self.view = {**self.view, **told["view"]} if goes_on else None


@dataclass(slots=True)
class OnDiscord:
    """Ana, on a server with roles, and the window that she has open."""

    app: App
    ana: Somebody
    window: Heard | None = None

    async def types(self, line: str) -> None:
        await self._sees(await self.ana.uses("wg", line=line))

    async def presses(self, token: str) -> None:
        await self._sees(await self.ana.presses_token(token, {}))

    async def _sees(self, heard: Heard) -> None:
        """No window can follow a window: a button opens it."""
        if heard.kind != 9 and "Open the form" in buttons(heard.data):
            heard = await self.ana.presses("Open the form", heard.data)
        self.window = heard if heard.kind == 9 else None

    def fields(self) -> list[Asked]:
        labels = self.window.data["components"] if self.window else []
        inputs = [label["component"] for label in labels if "component" in label]
        return [Asked(each["custom_id"], each["required"], self._answer(each)) for each in inputs]

    def _answer(self, field: dict[str, Any]) -> str:
        if options := field.get("options"):
            return str(next((each for each in options if each["default"]), options[0])["value"])
        role = str(self.ana.discord.guild["roles"][-1]["id"])
        return {5: self.ana.number, 6: role}.get(field["type"], "")

    async def fills(self, given: Mapping[str, str]) -> None:
        assert self.window is not None
        await self._sees(await self.ana.fills(self.window, **given))


Platform = OnSlack | OnDiscord


@pytest.fixture
def on_slack(rig: Rig) -> OnSlack:
    ana = member(rig.slack, rig.deliver, "ana", is_admin=True)
    user_group(rig.slack, "delegates", ana)
    return OnSlack(rig.app, ana)


@pytest.fixture
def on_discord(town: Town) -> OnDiscord:
    assert town.app is not None
    ids(town)
    town.discord.checks = False  # Other tests hold windows against the contract.
    return OnDiscord(town.app, town.person("ana", administrator=True))


@pytest.fixture(params=["on_slack", "on_discord"])
def platform(request: pytest.FixtureRequest, lane: str) -> Platform:
    chosen: Platform = request.getfixturevalue(request.param)
    return chosen


async def test_balanced_rules_ask_for_stakeholder_groups_where_no_role_was_picked(platform: Platform) -> None:
    await platform.types("group create")
    given = {"name": "Tea", "rules": "balanced", "zone": "Nairobi", "stakeholders roles": ""}
    assert "stakeholders roles" in [field.name for field in platform.fields()]
    await platform.fills({field.name: given.get(field.name, field.answer) for field in platform.fields()})
    assert [field.name for field in platform.fields()] == ["stakeholders", "stakeholders others"]
    await platform.fills({"stakeholders": "government | civil society", "stakeholders others": ""})
    found = await platform.app.store.read(lambda tx: groups.list_open_stakeholders(tx, 1))
    assert [each.name for each in found] == ["government", "civil society"]


WAYS_TO_VOTE = (
    'options:"9 dec 13:00 | 10 dec 7:00" method:availability',
    'options:"A | B" method:score',
    'options:"A | B | C | D | E | F" method:score',
    'options:"A | B | C" method:ranked',
    'parts:"Green tea | Black tea"',
)
THINGS = (
    "group create Tea zone:Nairobi",
    "join government",
    'poll "Tea?" method:consent',
    *(f'poll "Which {number}?" {way}' for number, way in enumerate(WAYS_TO_VOTE)),
    'action add "Buy tea"',
    'rota create facilitator "every monday"',
    'remind tomorrow "Tea"',
    'meet "in 4 days"',
)
REFUSED_HERE = {"group create"}
"""The channel has a group. The test above sends its windows."""
LAST = ("member remove", "member leave", "group close", "privacy erase")
"""After them Ana can do little."""


@pytest.mark.slow
async def test_each_window_is_sent_with_all_optional_fields_empty(
    platform: Platform, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    engine = platform.app.engine
    performed: list[PreparedCommand[UnitOfWork]] = []
    perform = engine.run_command

    async def watched(ready: PreparedCommand[UnitOfWork]) -> Response:
        performed.append(ready)
        return await perform(ready)

    monkeypatch.setattr(engine, "run_command", watched)

    async def send_windows(path: str) -> bool:
        """The window that is open, and those that follow it. False: there is none."""
        seen: list[list[Asked]] = []
        while (fields := platform.fields()) and fields not in seen:
            seen.append(fields)
            given = {
                field.name: (field.answer or examples[path].get(field.name, "Tea")) if field.required else ""
                for field in fields
            }
            await platform.fills(given)
            sent = next(ready for ready in reversed(performed) if ready.request.source is RequestSource.FORM)
            filled = {param for name, value in given.items() if value for param in list_field_params(name)}
            # A box without a tick says no.
            empty = {list_field_params(name)[0] for name in given if not name.startswith("+")} - filled
            assert {name: sent.arguments[name] for name in empty if sent.arguments.get(name)} == {}, (
                sent.signature.path
            )
            assert not empty & sent.values.keys(), sent.signature.path
        return bool(seen)

    for line in THINGS:
        await platform.types(line)
    assert engine.answered["poll open", "done"] == 1 + len(WAYS_TO_VOTE)
    of_people = {path: spec for path, spec in engine.specs.items() if spec.command.permission.of_people}
    typed = performed[0].request
    examples = {
        path: engine.parser.parse(
            replace(typed, line=line if isinstance(line, str) else line.source)
        ).arguments
        for path, spec in of_people.items()
        for line in [spec.command.example]
    }
    for number in range(2, 2 + len(WAYS_TO_VOTE)):
        await platform.types(f"vote P-{number}")
        assert await send_windows("poll vote")
    assert engine.answered["poll vote", "done"] == 1, "only the ranking has a field that is required"

    with_window = [path for path, spec in of_people.items() if spec.form_params]
    unopened = set()
    for path in sorted(with_window, key=lambda path: LAST.index(path) if path in LAST else -1):
        # About the thing that its example names, where that is here. Else the window asks for one.
        kinds = {param.name: param.kind for param in of_people[path].params}
        things = {
            name: value for name, value in examples[path].items() if isinstance(kinds[name], EntityParam)
        }
        for given in (things, {}):
            form = await engine.form(
                replace(typed, line="", source=RequestSource.SHORTCUT, path=path, given=given)
            )
            if isinstance(form, Form):
                await platform.presses(encode_payload(EDIT, (("draft", form.draft),)))
                assert await send_windows(form.path), path
                break
        else:
            unopened.add(path)
    assert unopened <= REFUSED_HERE
    assert not [each.getMessage() for each in caplog.records if each.levelno >= logging.ERROR]
