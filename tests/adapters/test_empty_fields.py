"""Form fields left empty on Slack and Discord are not passed to the command."""

import logging
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

import pytest

from bot.app.bootstrap import App
from bot.contracts.form_fields import list_param_names_of_field
from bot.contracts.interactions import Form, RequestSource, Response
from bot.framework.buttons import EDIT_DRAFT_PATH
from bot.framework.params import CLEARED, EntityParam
from bot.framework.payloads import encode_payload
from bot.frozen import frozen
from bot.parse.parser import PreparedCommand
from storage.groups import groups
from storage.session import UnitOfWork
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import BotResponse, DiscordUser, get_buttons
from tests.adapters.slack.fake_server import FakeMessage, Json
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user, make_picker_value, set_user_group
from tests.support.chat.discord_roles import add_server_roles


@frozen
class ModalField:
    """A field of a modal. `valid_value` is a value that it accepts, or empty for a text input."""

    name: str
    required: bool
    valid_value: str


@dataclass(slots=True)
class SlackModalDriver:
    """Ana and her open modal, in a Slack workspace that has a user group."""

    app: App
    ana: SlackUser
    view: Json | None = None

    async def run_command(self, line: str) -> None:
        await self._send("slash_commands", self.ana.make_command_payload(line))

    async def click(self, payload: str) -> None:
        button = {"action_id": "a", "text": {"type": "plain_text", "text": "Open"}, "value": payload}
        await self._send("interactive", self.ana.make_click_payload(FakeMessage(CHANNEL, "1.1", "", []), button))

    async def _send(self, kind: str, payload: Json) -> None:
        slack, message_count = self.ana.slack, len(self.ana.list_private_messages())
        request = slack.get_request_id(payload)

        def list_opened_views() -> list[Json]:
            return [
                view for view in slack.views.values() if view["request"] == request and view["callback_id"] == "form"
            ]

        await self.ana.send_payload(kind, payload)
        await slack.wait_until(
            lambda: list_opened_views() or len(self.ana.list_private_messages()) > message_count,
            f"an answer to {payload}",
        )
        self.view = next(iter(list_opened_views()), None)

    def list_fields(self) -> list[ModalField]:
        inputs = [block for block in self.view["blocks"] if block["type"] == "input"] if self.view else []
        return [
            ModalField(block["block_id"], not block["optional"], self._pick_value(block["element"])) for block in inputs
        ]

    def _pick_value(self, element: Json) -> str:
        if "options" in element:
            assert element["options"], f"Slack refuses a menu without options: {self.view}"
            return str(element.get("initial_option", element["options"][0])["value"])
        picked = {
            "datetimepicker": make_picker_value(9),
            "datepicker": "2026-12-10",
            "conversations_select": CHANNEL,
        }
        return self.ana.id if "users" in element["type"] else picked.get(element["type"], "")

    async def submit(self, values: Mapping[str, str]) -> None:
        assert self.view is not None
        message_count = len(self.ana.list_private_messages())
        response = await self.ana.submit_for_ack(self.view, values)
        if not response:
            await self.ana.slack.wait_until(
                lambda: len(self.ana.list_private_messages()) > message_count, "an answer to the window"
            )
        has_next_step = response.get("view", {}).get("callback_id") == "form"
        self.view = {**self.view, **response["view"]} if has_next_step else None


@dataclass(slots=True)
class DiscordModalDriver:
    """Ana and her open modal, on a Discord server that has roles."""

    app: App
    ana: DiscordUser
    modal: BotResponse | None = None

    async def run_command(self, line: str) -> None:
        await self._handle_response(await self.ana.run_line(line))

    async def click(self, payload: str) -> None:
        await self._handle_response(await self.ana.click_custom_id(payload, {}))

    async def _handle_response(self, response: BotResponse) -> None:
        """Store the modal that a response opens. Discord cannot chain modals, so a button may have to open it."""
        if response.callback_type != 9 and "Open form" in get_buttons(response.data):
            response = await self.ana.click("Open form", response.data)
        if response.callback_type != 9 and "This is a preview." in response.text:
            label = response.data["components"][-1]["components"][0]["label"]
            response = await self.ana.click(label, response.data)
        self.modal = response if response.callback_type == 9 else None

    def list_fields(self) -> list[ModalField]:
        labels = self.modal.data["components"] if self.modal else []
        inputs = [label["component"] for label in labels if "component" in label]
        return [
            ModalField(component["custom_id"], component["required"], self._pick_value(component))
            for component in inputs
        ]

    def _pick_value(self, field: dict[str, Any]) -> str:
        if options := field.get("options"):
            return str(next((option for option in options if option["default"]), options[0])["value"])
        role = str(self.ana.server.guild["roles"][-1]["id"])
        return {5: self.ana.user_id, 6: role}.get(field["type"], "")

    async def submit(self, values: Mapping[str, str]) -> None:
        assert self.modal is not None
        await self._handle_response(await self.ana.submit_modal(self.modal, **values))


ModalDriver = SlackModalDriver | DiscordModalDriver


@pytest.fixture
def on_slack(rig: SlackRig) -> SlackModalDriver:
    ana = add_slack_user(rig.slack, rig.deliver, "ana", is_admin=True)
    set_user_group(rig.slack, "delegates", ana)
    return SlackModalDriver(rig.app, ana)


@pytest.fixture
def on_discord(discord_bot: DiscordHarness) -> DiscordModalDriver:
    assert discord_bot.app is not None
    add_server_roles(discord_bot)
    discord_bot.server.validates = False  # Other tests check modals against the API contract.
    return DiscordModalDriver(discord_bot.app, discord_bot.add_user("ana", administrator=True))


@pytest.fixture(params=["on_slack", "on_discord"])
def platform(request: pytest.FixtureRequest, backend: str) -> ModalDriver:
    chosen: ModalDriver = request.getfixturevalue(request.param)
    return chosen


@pytest.mark.parametrize("names", [[], ["Users", "Vendors"]])
async def test_new_group_has_the_listed_stakeholder_groups(platform: ModalDriver, names: list[str]) -> None:
    await platform.run_command("group create")
    values = {"name": "Tea", "stakeholders": "\n".join(names), "zone": "Nairobi", "stakeholders roles": ""}
    await platform.submit({field.name: values.get(field.name, field.valid_value) for field in platform.list_fields()})
    stakeholders = await platform.app.store.read(lambda tx: groups.list_open_stakeholder_groups(tx, 1))
    assert [stakeholder.name for stakeholder in stakeholders] == names


POLL_VARIANTS = (
    'options:"9 dec 13:00 | 10 dec 7:00" method:availability',
    'options:"A | B" method:score',
    'options:"A | B | C | D | E | F" method:score',
    'options:"A | B | C" method:ranked',
)
SETUP_COMMANDS = (
    "group create Tea zone:Nairobi",
    "join government",
    'poll "Tea?" method:consent',
    *(f'poll "Which {number}?" {way}' for number, way in enumerate(POLL_VARIANTS)),
    'action add "Buy tea"',
    'rotation create facilitator "every monday"',
    'remind tomorrow "Tea"',
    'meet "in 4 days"',
)
UNAVAILABLE_FORMS = {"group create", "group remap"}
"""The channel already has a group, and that has no deleted role. Other tests submit these forms."""
PREVIEWED_DEFAULTS = {"poll open": {"method": "consent", "votes": "after"}, "election open": {"seats": "1"}}
"""Discord's preview fills these empty fields with the group's default, and then posts what it has shown.

By then, the form of `charter propose` has adopted the first preset, which decides by consent.
"""
PREFILLED_FIELDS = {("group settings", "stakeholders")}
"""These have a value in this group, so emptying them removes it."""
DESTRUCTIVE_COMMANDS = ("member remove", "member leave", "group close", "privacy erase")
"""These run last, because Ana can do little afterwards."""


async def test_every_form_omits_empty_optional_fields(
    platform: ModalDriver, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    engine = platform.app.engine
    executed: list[PreparedCommand[UnitOfWork]] = []
    run_command = engine.run_command

    async def record_command(prepared: PreparedCommand[UnitOfWork]) -> Response:
        executed.append(prepared)
        return await run_command(prepared)

    monkeypatch.setattr(engine, "run_command", record_command)
    handled: list[tuple[str, str]] = []
    engine.on_command_handled = lambda path, outcome, seconds: handled.append((path, outcome))

    cleared: set[tuple[str, str]] = set()

    async def submit_forms(path: str) -> bool:
        """Submit the open form and any that follow it. Return False if no form is open."""
        submitted: list[list[ModalField]] = []
        while (fields := platform.list_fields()) and fields not in submitted:
            submitted.append(fields)
            values = {
                field.name: (field.valid_value or examples[path].get(field.name, "Tea")) if field.required else ""
                for field in fields
            }
            await platform.submit(values)
            command = next(prepared for prepared in reversed(executed) if prepared.request.source is RequestSource.FORM)
            filled = {param for name, value in values.items() if value for param in list_param_names_of_field(name)}
            # An unticked checkbox submits "no".
            empty = {list_param_names_of_field(name)[0] for name in values if not name.startswith("+")} - filled
            removed = {name for name in empty if command.converted_values.get(name) is CLEARED}
            cleared.update((path, name) for name in removed)
            empty -= removed
            passed = {name: command.raw_arguments[name] for name in empty if command.raw_arguments.get(name)}
            previewed = PREVIEWED_DEFAULTS.get(path, {}) if isinstance(platform, DiscordModalDriver) else {}
            defaults = {name: value for name, value in previewed.items() if name in empty}
            assert passed == defaults, command.signature.path
            assert empty & command.converted_values.keys() == defaults.keys(), command.signature.path
        return bool(submitted)

    for line in SETUP_COMMANDS:
        await platform.run_command(line)
    assert handled.count(("poll open", "ok")) == 1 + len(POLL_VARIANTS)
    user_commands = {
        path: spec for path, spec in engine.signatures.items() if spec.command.permission.is_requestable_by_users
    }
    base_request = executed[0].request
    examples = {
        path: engine.parser.parse(
            replace(base_request, line=line if isinstance(line, str) else line.source)
        ).raw_arguments
        for path, spec in user_commands.items()
        for line in [spec.command.example]
    }
    for number in range(2, 2 + len(POLL_VARIANTS)):
        await platform.run_command(f"vote P-{number}")
        assert await submit_forms("poll vote")
    assert handled.count(("poll vote", "ok")) == 1, "only the ranking has a field that is required"

    with_form = [path for path, spec in user_commands.items() if spec.form_params]
    unopened = set()
    for path in sorted(
        with_form, key=lambda path: DESTRUCTIVE_COMMANDS.index(path) if path in DESTRUCTIVE_COMMANDS else -1
    ):
        # Use the entity from the command's example if it exists. Otherwise the form asks for one.
        kinds = {param.name: param.type for param in user_commands[path].params}
        entities = {name: value for name, value in examples[path].items() if isinstance(kinds[name], EntityParam)}
        for values in (entities, {}):
            form = await engine.open_form(
                replace(base_request, line="", source=RequestSource.SHORTCUT, path=path, arguments=values)
            )
            if isinstance(form, Form):
                await platform.click(encode_payload(EDIT_DRAFT_PATH, (("draft", form.draft_key),)))
                assert await submit_forms(form.path), path
                break
        else:
            unopened.add(path)
    assert unopened <= UNAVAILABLE_FORMS
    assert cleared <= PREFILLED_FIELDS
    assert not [record.getMessage() for record in caplog.records if record.levelno >= logging.ERROR]
