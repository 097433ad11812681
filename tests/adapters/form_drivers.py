"""Drivers that open and submit Ana's forms in a browser, loopback Slack or loopback Discord.

Each submits every control with the value that it shows, as the real client does.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlencode

from adapters.slack.modals import LOADING_MODAL_CALLBACK_ID
from bot.contracts.arguments import format_command_line
from bot.framework.payloads import encode_payload
from bot.framework.signature import OPEN_FORM_FLAG
from tests.adapters.discord.harness import DiscordHarness
from tests.adapters.discord.users import get_buttons, get_initial_value
from tests.adapters.slack.fake_server import FakeMessage
from tests.adapters.slack.harness import SlackRig
from tests.adapters.slack.users import CHANNEL, SlackUser, add_slack_user
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site, WebClient, WebPage


@dataclass
class Screen:
    """A form, or else the reply that has taken its place."""

    text: str
    values: dict[str, str]
    """What each field shows. It is empty for a reply."""
    source: Any


def read_controls(page: WebPage) -> list[tuple[str, str]]:
    """Return what a browser submits for a page's generated form."""
    data = []
    for control in page.dom.select("form.generated :is(input, textarea, select)[name]"):
        attrs = control.node.attrs
        if "disabled" in attrs or (attrs.get("type") in ("checkbox", "radio") and "checked" not in attrs):
            continue
        if control.node.tag == "select":
            options = control.select("option[selected]") or control.select("option")[:1]
            values = [option.node.attrs.get("value") or "" for option in options]
        elif control.node.tag == "textarea":
            values = [control.node.text().replace("\n", "\r\n")]
        else:
            values = [attrs.get("value") or ""]
        data += [(attrs["name"], value) for value in values]
    return data


@dataclass
class BrowserForms:
    site: Site
    client: WebClient | None = None

    async def run(self, name: str, line: str) -> None:
        await self.site.world.get_actor(name).send(f"/{line}")

    async def open(self, path: str, target: Mapping[str, str]) -> Screen:
        self.client = self.client or await sign_in_as(self.site, "ana")
        return self._read(await self.client.get(f"/~1/ask/{path.replace(' ', '.')}?{urlencode(target)}"))

    async def read_page(self, short_id: str) -> Screen:
        self.client = self.client or await sign_in_as(self.site, "ana")
        return self._read(await self.client.get(f"/~1/{short_id}"))

    async def submit(self, form: Screen, changes: Mapping[str, str], *extra: tuple[str, str]) -> Screen:
        controls = read_controls(form.source)
        inputs = {self._find_input(controls, name): value for name, value in changes.items()}
        data = [*(pair for pair in controls if pair[0] not in inputs), *inputs.items(), *extra]
        return self._read(await self.client.post("/do", data, expect="any"))

    async def click(self, label: str, reply: Screen) -> Screen:
        return self._read(await self.client.click(label, reply.source, expect="any"))

    answer = click

    def _find_input(self, controls: list[tuple[str, str]], name: str) -> str:
        return next(each for each in (f"date-{name}", f"row-{name}", f"f-{name}") if each in dict(controls))

    def _read(self, page: WebPage) -> Screen:
        values: dict[str, str] = {}
        for name, value in read_controls(page):
            kind, _, name = name.partition("-")
            if kind in ("f", "date", "row") and name not in ("shown", "prefilled", "version"):
                values[name] = " | ".join(filter(None, (values.get(name), value)))
        return Screen(page.visible_text, values, page)


@dataclass
class SlackForms:
    rig: SlackRig
    users: dict[str, SlackUser] = field(default_factory=dict)

    def get_user(self, name: str) -> SlackUser:
        if name not in self.users:
            self.users[name] = add_slack_user(self.rig.slack, self.rig.deliver, name, is_admin=name == "ana")
        return self.users[name]

    async def run(self, name: str, line: str) -> None:
        await self.get_user(name).run_command(line)

    async def open(self, path: str, target: Mapping[str, str]) -> Screen:
        ana = self.get_user("ana")
        if target:
            return self._read(await ana.open_modal(format_command_line(path, target)[1:]))
        return await self.press(path, {})

    async def type(self, line: str) -> Screen:
        """Send a line that may be answered with a reply or with a form."""
        ana = self.get_user("ana")
        slack = self.rig.slack
        payload = ana.make_command_payload(line)
        request = slack.get_request_id(payload)

        def list_screens() -> list[Screen]:
            views = (view for view in slack.views.values() if view["callback_id"] != LOADING_MODAL_CALLBACK_ID)
            replies = (message for message in ana.list_private_messages() if message.request_id == request)
            return [
                *(self._read(view) for view in views if view["request"] == request),
                *(Screen(reply.block_text, {}, reply) for reply in replies),
            ]

        await ana.send_payload("slash_commands", payload)
        return (await slack.wait_until(list_screens, line))[0]

    async def press(self, path: str, values: Mapping[str, str]) -> Screen:
        ana = self.get_user("ana")
        payload = encode_payload(path, (*values.items(), (OPEN_FORM_FLAG, "yes")))
        button = {"action_id": "a", "text": {"type": "plain_text", "text": "Open"}, "value": payload}
        click = ana.make_click_payload(FakeMessage(CHANNEL, "1.1", "", []), button)
        return self._read(await ana.send_for_modal("interactive", click))

    async def submit(self, form: Screen, changes: Mapping[str, str]) -> Screen:
        ana = self.get_user("ana")
        count = len(ana.list_private_messages())
        response = await ana.submit_for_ack(form.source, changes)
        if "view" in response:
            return self._read(self._update(form.source, response["view"]))
        if "errors" in response:
            return Screen(str(response["errors"]), form.values, form.source)
        await self.rig.slack.wait_until(lambda: len(ana.list_private_messages()) > count, "a reply")
        reply = ana.list_private_messages()[-1]
        return Screen(reply.block_text, {}, reply)

    async def click(self, label: str, reply: Screen) -> Screen:
        return self._read(await self.get_user("ana").click_for_modal(label, self._get_message(reply)))

    async def answer(self, label: str, reply: Screen) -> None:
        await self.get_user("ana").click_button(label, self._get_message(reply))

    def _get_message(self, reply: Screen) -> FakeMessage:
        source = reply.source
        return source if isinstance(source, FakeMessage) else FakeMessage(CHANNEL, "1.1", "", source["blocks"])

    def _update(self, old: Any, new: Any) -> Any:
        """Return an updated view. Slack keeps what an input held for as long as its ids stay the same."""
        inputs = {(block["block_id"], block["element"]["action_id"]): block for block in self._list_inputs(old)}
        for block in self._list_inputs(new):
            if not (kept := inputs.get((block["block_id"], block["element"]["action_id"]))):
                continue
            block["element"] = kept["element"]
        return {**old, **new}

    def _list_inputs(self, view: Any) -> list[Any]:
        return [block for block in view["blocks"] if block["type"] == "input"]

    def _read(self, view: Any) -> Screen:
        values = {
            block["block_id"]: "".join(
                str(value["value"] if isinstance(value, dict) else value)
                for key, value in block["element"].items()
                if key.startswith("initial_")
            )
            for block in self._list_inputs(view)
        }
        return Screen(str(view["blocks"]), values, view)


@dataclass
class DiscordForms:
    bot: DiscordHarness

    def get_user(self, name: str) -> Any:
        return self.bot.add_user(name, administrator=name == "ana")

    async def run(self, name: str, line: str) -> None:
        await self.get_user(name).run_line(line)

    async def open(self, path: str, target: Mapping[str, str]) -> Screen:
        ana = self.get_user("ana")
        if target:
            return await self._read(await ana.run_line(format_command_line(path, target)[1:]))
        return await self.press(path, {})

    async def type(self, line: str) -> Screen:
        return await self._read(await self.get_user("ana").run_line(line))

    async def press(self, path: str, values: Mapping[str, str]) -> Screen:
        payload = encode_payload(path, (*values.items(), (OPEN_FORM_FLAG, "yes")))
        return await self._read(await self.get_user("ana").click_custom_id(payload, {}))

    async def submit(self, form: Screen, changes: Mapping[str, str]) -> Screen:
        assert changes.keys() <= form.values.keys()
        return await self._read(await self.get_user("ana").submit_modal(form.source, **changes))

    async def click(self, label: str, reply: Screen) -> Screen:
        return await self._read(await self.get_user("ana").click(label, reply.source.data))

    answer = click

    async def _read(self, response: Any) -> Screen:
        """Read a response. Discord cannot chain modals, so a button may have to open one."""
        text = ""
        if response.callback_type != 9 and "Open form" in get_buttons(response.data):
            text = response.text
            response = await self.get_user("ana").click("Open form", response.data)
        if response.callback_type != 9:
            return Screen(response.text, {}, response)
        inputs = [label["component"] for label in response.data["components"] if "component" in label]
        return Screen(
            f"{text} {response.data}", {each["custom_id"]: get_initial_value(each) for each in inputs}, response
        )


FormDriver = BrowserForms | SlackForms | DiscordForms
