"""Form fields left empty on Slack and Discord are not passed to the command."""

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
    """A field of a modal. `valid_value` is a value that it accepts, or empty for a text input."""

    name: str
    required: bool
    answer: str


@dataclass(slots=True)
class OnSlack:
    """Ana and her open modal, in a Slack workspace that has a user group."""

    app: App
    ana: Member
    view: Json | None = None

    async def types(self, line: str) -> None:
        await self._sends("slash_commands", self.ana.typed(line))

    async def presses(self, token: str) -> None:
        button = {"action_id": "a", "text": {"type": "plain_text", "text": "Open"}, "value": token}
        await self._sends("interactive", self.ana.pressed(Message(CHANNEL, "1.1", "", []), button))

    async def _sends(self, kind: str, payload: Json) -> None:
        slack, message_count = self.ana.slack, len(self.ana.heard())
        request = slack.request_of(payload)

        def list_opened_views() -> list[Json]:
            return [view for view in slack.views.values() if view["request"] == request]

        await self.ana.sends(kind, payload)
        await slack.until(
            lambda: list_opened_views() or len(self.ana.heard()) > message_count, f"an answer to {payload}"
        )
        self.view = next((view for view in list_opened_views() if view["callback_id"] == "form"), None)

    def fields(self) -> list[Asked]:
        inputs = [block for block in self.view["blocks"] if block["type"] == "input"] if self.view else []
        return [
            Asked(block["block_id"], not block["optional"], self._answer(block["element"]))
            for block in inputs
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
        message_count = len(self.ana.heard())
        response = await self.ana.fills(self.view, given)
        if not response:
            await self.ana.slack.until(
                lambda: len(self.ana.heard()) > message_count, "an answer to the window"
            )
        has_next_step = response.get("view", {}).get("callback_id") == "form"
        self.view = {**self.view, **response["view"]} if has_next_step else None


@dataclass(slots=True)
class OnDiscord:
    """Ana and her open modal, on a Discord server that has roles."""

    app: App
    ana: Somebody
    window: Heard | None = None

    async def types(self, line: str) -> None:
        await self._sees(await self.ana.uses("wg", line=line))

    async def presses(self, token: str) -> None:
        await self._sees(await self.ana.presses_token(token, {}))

    async def _sees(self, heard: Heard) -> None:
        """Store the modal that a response opens. Discord cannot chain modals, so a button may have to open it."""
        if heard.kind != 9 and "Open the form" in buttons(heard.data):
            heard = await self.ana.presses("Open the form", heard.data)
        self.window = heard if heard.kind == 9 else None

    def fields(self) -> list[Asked]:
        labels = self.window.data["components"] if self.window else []
        inputs = [label["component"] for label in labels if "component" in label]
        return [
            Asked(component["custom_id"], component["required"], self._answer(component))
            for component in inputs
        ]

    def _answer(self, field: dict[str, Any]) -> str:
        if options := field.get("options"):
            return str(next((option for option in options if option["default"]), options[0])["value"])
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
def on_discord(discord_bot: Town) -> OnDiscord:
    assert discord_bot.app is not None
    ids(discord_bot)
    discord_bot.discord.checks = False  # Other tests check modals against the API contract.
    return OnDiscord(discord_bot.app, discord_bot.person("ana", administrator=True))


@pytest.fixture(params=["on_slack", "on_discord"])
def platform(request: pytest.FixtureRequest, lane: str) -> Platform:
    chosen: Platform = request.getfixturevalue(request.param)
    return chosen


async def test_balanced_rules_ask_for_stakeholder_groups_where_no_role_was_picked(platform: Platform) -> None:
    await platform.types("group create")
    values = {"name": "Tea", "rules": "balanced", "zone": "Nairobi", "stakeholders roles": ""}
    assert "stakeholders roles" in [field.name for field in platform.fields()]
    await platform.fills({field.name: values.get(field.name, field.answer) for field in platform.fields()})
    assert [field.name for field in platform.fields()] == ["stakeholders", "stakeholders others"]
    await platform.fills({"stakeholders": "government | civil society", "stakeholders others": ""})
    stakeholders = await platform.app.store.read(lambda tx: groups.list_open_stakeholders(tx, 1))
    assert [stakeholder.name for stakeholder in stakeholders] == ["government", "civil society"]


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
"""The channel already has a group. The test above submits these forms."""
LAST = ("member remove", "member leave", "group close", "privacy erase")
"""These run last, because Ana can do little afterwards."""


@pytest.mark.slow
async def test_each_window_is_sent_with_all_optional_fields_empty(
    platform: Platform, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    engine = platform.app.engine
    executed: list[PreparedCommand[UnitOfWork]] = []
    run_command = engine.run_command

    async def record_command(prepared: PreparedCommand[UnitOfWork]) -> Response:
        executed.append(prepared)
        return await run_command(prepared)

    monkeypatch.setattr(engine, "run_command", record_command)

    async def submit_forms(path: str) -> bool:
        """Submit the open form and any that follow it. Return False if no form is open."""
        submitted: list[list[Asked]] = []
        while (fields := platform.fields()) and fields not in submitted:
            submitted.append(fields)
            values = {
                field.name: (field.answer or examples[path].get(field.name, "Tea")) if field.required else ""
                for field in fields
            }
            await platform.fills(values)
            command = next(
                prepared for prepared in reversed(executed) if prepared.request.source is RequestSource.FORM
            )
            filled = {param for name, value in values.items() if value for param in list_field_params(name)}
            # An unticked checkbox submits "no".
            empty = {list_field_params(name)[0] for name in values if not name.startswith("+")} - filled
            assert {name: command.arguments[name] for name in empty if command.arguments.get(name)} == {}, (
                command.signature.path
            )
            assert not empty & command.values.keys(), command.signature.path
        return bool(submitted)

    for line in THINGS:
        await platform.types(line)
    assert engine.answered["poll open", "done"] == 1 + len(WAYS_TO_VOTE)
    user_commands = {path: spec for path, spec in engine.specs.items() if spec.command.permission.of_people}
    base_request = executed[0].request
    examples = {
        path: engine.parser.parse(
            replace(base_request, line=line if isinstance(line, str) else line.source)
        ).arguments
        for path, spec in user_commands.items()
        for line in [spec.command.example]
    }
    for number in range(2, 2 + len(WAYS_TO_VOTE)):
        await platform.types(f"vote P-{number}")
        assert await submit_forms("poll vote")
    assert engine.answered["poll vote", "done"] == 1, "only the ranking has a field that is required"

    with_form = [path for path, spec in user_commands.items() if spec.form_params]
    unopened = set()
    for path in sorted(with_form, key=lambda path: LAST.index(path) if path in LAST else -1):
        # Use the entity from the command's example if it exists. Otherwise the form asks for one.
        kinds = {param.name: param.kind for param in user_commands[path].params}
        entities = {
            name: value for name, value in examples[path].items() if isinstance(kinds[name], EntityParam)
        }
        for values in (entities, {}):
            form = await engine.form(
                replace(base_request, line="", source=RequestSource.SHORTCUT, path=path, given=values)
            )
            if isinstance(form, Form):
                await platform.presses(encode_payload(EDIT, (("draft", form.draft),)))
                assert await submit_forms(form.path), path
                break
        else:
            unopened.add(path)
    assert unopened <= REFUSED_HERE
    assert not [record.getMessage() for record in caplog.records if record.levelno >= logging.ERROR]
