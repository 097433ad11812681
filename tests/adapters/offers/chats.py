"""The clients of the real Slack and Discord adapters."""

import asyncio
from collections.abc import Iterator
from functools import partial

import discord
from simcord.components import walk_components

from adapters.slack.modals import FORM_MODAL_CALLBACK_ID, LOADING_MODAL_CALLBACK_ID
from bot.framework.buttons import COMMAND_MENU_PATH
from bot.framework.payloads import decode_payload, decode_selection
from tests.adapters.discord.simulation import Json, SimulatedResponse, Simulation
from tests.adapters.discord.users import get_initial_value, get_text
from tests.adapters.offers.history import ROLES
from tests.adapters.offers.presser import Client, Control, Delivery, Outcome, Screen, make_kind, remove_ids
from tests.adapters.slack.fake_server import FakeMessage
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.limit_checks import list_block_texts
from tests.adapters.slack.users import CHANNEL, add_slack_user, make_picker_value

SAMPLE_TEXT = "Tea"


def describe_button(payload: str, label: str) -> str:
    path, arguments = decode_payload(payload)
    return make_kind(path, arguments.items(), label)


def describe_option(payload: str, value: str, label: str) -> str:
    """Each entry of a menu of commands is a kind of its own. The options of any other menu are one kind."""
    path, _ = decode_selection(payload, value)
    return describe_button(value, label) if path == COMMAND_MENU_PATH else f"{path} menu {remove_ids(payload)}"


class SlackClient(Client):
    def __init__(self, rig: SlackRig) -> None:
        super().__init__(rig.app)
        self.rig = rig
        self.users = {name: add_slack_user(rig.slack, rig.deliver, name, is_admin=name == "ana") for name in ROLES}

    async def type(self, name: str, line: str) -> Screen:
        return await self._send(name, "slash_commands", partial(self.users[name].make_command_payload, line))

    async def look(self, name: str) -> list[Screen]:
        return [self._show_message(await self.users[name].open_home_as_message(), name), *await super().look(name)]

    async def deliver(self) -> list[Delivery]:
        known = {(message.ts, message.edits) for message in self.rig.slack.messages}
        await self.rig.run_pending()
        deliveries = []
        for message in self.rig.slack.messages:
            if (message.ts, message.edits) not in known:
                readers = [name for name, user in self.users.items() if message.channel in (CHANNEL, f"D{user.id}")]
                deliveries.append(Delivery(readers, partial(self._show_message, message)))
        return deliveries

    async def _send(self, name: str, kind: str, make_payload) -> Screen:
        slack, payload = self.rig.slack, make_payload()
        count, hashes = len(slack.messages), {view["hash"] for view in slack.views.values()}
        self.outcome = Outcome.DONE
        self.rig.listeners._seen_keys.clear()  # Otherwise a modal could be submitted only once.
        ack = await self.rig.deliver(kind, payload)
        if ack and kind == "slash_commands":
            await slack.record_ack_reply(payload, ack)
        elif "view" in ack:
            slack.record_ack_view(payload["view"]["id"], ack["view"])
        await asyncio.gather(*self.rig.listeners._tasks)
        if "errors" in ack:
            return Screen(str(ack["errors"]), [], self.outcome)
        views = [view for view in slack.views.values() if view["hash"] not in hashes]
        if views and views[-1]["callback_id"] == FORM_MODAL_CALLBACK_ID:
            return self._show_form(views[-1], name)
        if replies := slack.messages[count:]:
            return self._show_message(replies[-1], name, self.outcome)
        if views and views[-1]["callback_id"] != LOADING_MODAL_CALLBACK_ID:
            return self._show_message(FakeMessage(views[-1]["id"], "", "", views[-1]["blocks"]), name, self.outcome)
        return Screen("There was no answer.", [], Outcome.FAULT)

    def _show_message(self, message: FakeMessage, name: str, outcome: Outcome = Outcome.DONE) -> Screen:
        return Screen(message.block_text, [*self._list_controls(message, name)], outcome)

    def _list_controls(self, message: FakeMessage, name: str) -> Iterator[Control]:
        user, views = self.users[name], self.rig.slack.views
        modal = {key: view for key, view in views.items() if key == message.channel}

        def send(make_payload):
            async def press() -> Screen:
                views.update(modal)  # An earlier answer may have taken its place.
                return await self._send(name, "interactive", make_payload)

            return press

        for button in message.buttons:
            label = button["text"]["text"]
            if button.get("value", "").startswith("1~") and "url" not in button:
                click = partial(user.make_click_payload, message, button)
                yield Control(label, describe_button(button["value"], label), send(click))
        for menu in message.selects:
            for option in menu.get("options", ()):
                label = option["text"]["text"]
                kind = describe_option(menu["action_id"].split(":", 2)[2], option["value"], label)
                yield Control(label, kind, send(partial(user.make_select_payload, message, label)))

    def _show_form(self, view: Json, name: str) -> Screen:
        inputs = [block for block in view["blocks"] if block["type"] == "input"]
        typed = {
            block["block_id"]: self._choose_value(block["element"])
            for block in inputs
            if not (block.get("optional") or any(key.startswith("initial_") for key in block["element"]))
        }
        payload = partial(self.users[name].make_submission_payload, view, typed)
        kind = f"form {view['title']['text']} {[block['block_id'] for block in inputs]} {[*typed]}"
        submit = Control(
            view["submit"]["text"],
            kind,
            partial(self._send, name, "interactive", payload),
            is_submission=True,
            needs_input=bool(typed),
        )
        labels = [block["label"]["text"] for block in inputs]
        return Screen(
            " ".join((view["title"]["text"], *list_block_texts(view["blocks"]), *labels)), [submit], self.outcome
        )

    def _choose_value(self, element: Json) -> str:
        if "options" in element:
            return element["options"][0]["value"]
        values = {"datetimepicker": make_picker_value(30), "datepicker": "2026-12-31", "conversations_select": CHANNEL}
        return self.users["dan"].id if "users" in element["type"] else values.get(element["type"], SAMPLE_TEXT)


class DiscordClient(Client):
    tells_roles_apart = False  # The engine offers the same in Slack.

    def __init__(self, simulation: Simulation) -> None:
        super().__init__(simulation.app)
        simulation.delivers_at_once = False
        self.simulation = simulation
        self.backend = simulation.env.backend
        self.members = {name: simulation.add_user(name, can_manage_channels=name == "ana") for name in ROLES}

    async def type(self, name: str, line: str) -> Screen:
        return await self._send(name, partial(self.members[name].run_line, line))

    async def deliver(self) -> list[Delivery]:
        known = {version for version, _ in self._iter_messages()}
        await self.simulation.advance()
        return [delivery for version, delivery in self._iter_messages() if version not in known]

    def _iter_messages(self) -> Iterator[tuple[str, Delivery]]:
        readers = {self.simulation.channel.id: [*ROLES]}
        readers |= {self.backend.dm_channels.get(each.actor.id): [name] for name, each in self.members.items()}
        for channel_id, names in readers.items():
            for message in self.simulation.list_messages(channel_id=channel_id) if channel_id else ():
                version = f"{message['handle'].id} {message['components']}"
                yield version, Delivery(names, partial(self._show_message, message))

    async def _send(self, name: str, act) -> Screen:
        self.outcome = Outcome.DONE
        response = await act()
        if response.result.modal:
            return self._show_form(response, name)
        return self._show_message(response.data, name, self.outcome)

    def _show_message(self, message: Json, name: str, outcome: Outcome = Outcome.DONE) -> Screen:
        member, handle = self.members[name], message["handle"]
        stored = self.backend.get_message(handle.channel_id, handle.id)

        def restore() -> None:
            """An answer may edit or delete the message."""
            stored.components = message["components"]
            self.backend.messages[handle.channel_id][handle.id] = stored

        async def press(act) -> Screen:
            restore()
            return await self._send(name, act)

        controls = []
        for item in walk_components(message["components"]):
            if item.get("disabled") or "custom_id" not in item:
                continue
            if label := item.get("label"):
                click = partial(member.click, label, {**message, "components": [item]})
                controls.append(Control(label, describe_button(item["custom_id"], label), partial(press, click)))
            for option in item.get("options", ()):
                kind = describe_option(item["custom_id"], option["value"], option["label"])
                select = partial(member.select_options, option["label"], on={**message, "components": [item]})
                controls.append(Control(option["label"], kind, partial(press, select)))
        return Screen(get_text(message), controls, outcome)

    def _show_form(self, modal: SimulatedResponse, name: str) -> Screen:
        typed = {
            key: self._choose_value(item)
            for key, item in modal.fields.items()
            if item.get("required") and not get_initial_value(item)
        }
        submit = partial(self._send, name, partial(self.members[name].submit_modal, modal, **typed))
        kind = f"form {modal.data['title']} {[*modal.fields]} {[*typed]}"
        return Screen(
            f"{modal.data['title']} {modal.text}",
            [Control("Submit", kind, submit, is_submission=True, needs_input=bool(typed))],
            self.outcome,
        )

    def _choose_value(self, component: Json) -> str:
        if component["type"] == discord.ComponentType.user_select.value:
            return str(self.members["dan"].actor.id)
        return component["options"][0]["value"] if "options" in component else SAMPLE_TEXT
