"""Readers of Discord's messages, and the users of the fake server, who can also send forged interactions."""

from dataclasses import dataclass
from typing import Any

from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import FakeDiscord

_EPHEMERAL_FLAG = 1 << 6


@dataclass(slots=True)
class BotResponse:
    """The bot's response to an interaction: an ephemeral message, a modal or autocomplete choices."""

    payload: dict[str, Any]

    @property
    def callback_type(self) -> int:
        """The interaction callback type, such as 4 for a message or 9 for a modal."""
        return int(self.payload["type"])

    @property
    def data(self) -> dict[str, Any]:
        """The message, modal or choices."""
        data: dict[str, Any] = self.payload["data"]
        return data

    @property
    def text(self) -> str:
        """The message's text, or a modal's introduction and the notes below its fields."""
        notes = [label.get("description") for label in self.data.get("components", ()) if label["type"] == 18]
        return "\n".join(filter(None, (get_text(self.data), *notes)))


def get_text(message: dict[str, Any]) -> str:
    """Return the text of a message's components, or else its `content`."""
    texts = [
        component["content"]
        for component in _flatten_components(message.get("components", ()))
        if component["type"] == 10
    ]
    return "\n".join(texts) or message.get("content") or ""


def get_buttons(message: dict[str, Any]) -> dict[str, str]:
    """Return the custom ids of a message's buttons, by label."""
    return {
        component["label"]: component["custom_id"]
        for component in _flatten_components(message.get("components", ()))
        if component["type"] == 2 and "custom_id" in component  # Link buttons have no custom id.
    }


def get_select(message: dict[str, Any], label: str = "") -> dict[str, Any]:
    """Return a message's first select menu, or the first that has an option with this label."""
    return next(
        component
        for component in _flatten_components(message.get("components", ()))
        if component["type"] == 3 and (not label or any(option["label"] == label for option in component["options"]))
    )


def _flatten_components(components: Any) -> list[dict[str, Any]]:
    flat: list[dict[str, Any]] = []
    for component in components:
        flat.append(component)
        flat += _flatten_components(component.get("components", ()))
        flat += [component["accessory"]] if "accessory" in component else []
    return flat


def _apply_edit(original: dict[str, Any], edit: dict[str, Any]) -> dict[str, Any]:
    return {**edit, "flags": edit.get("flags", 0) | (original.get("flags", 0) & _EPHEMERAL_FLAG)}


def get_initial_value(field: dict[str, Any]) -> str:
    """Return what a modal's input holds when it opens, with " | " between several values."""
    chosen = [str(option["value"]) for option in field.get("options", ()) if option.get("default")]
    chosen += [str(default["id"]) for default in field.get("default_values", ())]
    return " | ".join(chosen) or str(field.get("value", ""))


@dataclass(slots=True)
class DiscordUser:
    """A guild member who interacts with the bot."""

    server: FakeDiscord
    name: str
    user_id: str
    administrator: bool = False
    channel_id: str = payloads.CHANNEL_ID
    """The guild channel or thread that the user is in."""
    parent_id: str = ""
    """The parent channel or forum, if the user is in a thread."""
    guild_id: str = payloads.GUILD_ID

    @property
    def user_payload(self) -> dict[str, Any]:
        """The Discord user object."""
        return payloads.make_user(self.user_id, self.name)

    async def run_command(self, name: str, /, *, private: bool = False, **options: str) -> BotResponse:
        """Pick a slash command and fill in its options: `run_command("poll open", question="Tea?")`."""
        payload = self._make_interaction(2, payloads.make_command_data(name, options), private=private)
        return await self._send_interaction(payload, "APIChatInputApplicationCommandInteraction")

    async def run_line(self, line: str, *, private: bool = False) -> BotResponse:
        """Type a line into `/convenor`: `poll P-1 close`."""
        return await self.run_command("convenor", command=line, private=private)

    async def autocomplete(self, name: str, focused: str, /, *, private: bool = False, **options: str) -> BotResponse:
        """Ask for the suggestions of a slash command's empty option: `autocomplete("vote", "choice", poll="P-1")`."""
        data = payloads.make_command_data(name, {**options, focused: ""})
        command = data["options"][0] if " " in name else data
        command["options"][-1]["focused"] = True
        payload = self._make_interaction(4, data, private=private)
        return await self._send_interaction(payload, "APIApplicationCommandAutocompleteInteraction")

    async def click(self, label: str, on: dict[str, Any]) -> BotResponse:
        """Click the button with this label on a message."""
        return await self.click_custom_id(get_buttons(on)[label], on)

    async def select_options(self, *labels: str, on: dict[str, Any]) -> BotResponse:
        """Choose options by label from one select menu on a message."""
        menu = get_select(on, labels[0])
        values = {option["label"]: option["value"] for option in menu["options"]}
        return await self.select_values(menu["custom_id"], [values[label] for label in labels], on)

    async def select_values(self, custom_id: str, values: list[str], on: dict[str, Any]) -> BotResponse:
        """Submit raw values for a select menu."""
        return await self._send_component_interaction(
            {"component_type": 3, "custom_id": custom_id, "id": 2, "values": values}, on
        )

    async def click_custom_id(self, custom_id: str, on: dict[str, Any]) -> BotResponse:
        """Send a button click with any custom id."""
        return await self._send_component_interaction({"component_type": 2, "custom_id": custom_id, "id": 2}, on)

    async def _send_component_interaction(self, data: dict[str, Any], on: dict[str, Any]) -> BotResponse:
        payload = self._make_interaction(3, data)
        payload["message"] = (
            on if "author" in on else payloads.make_message(payloads.make_snowflake(), payloads.CHANNEL_ID, on)
        )
        return await self._send_interaction(payload, "APIMessageComponentInteraction")

    async def submit_modal(self, modal: BotResponse, **arguments: str) -> BotResponse:
        """Submit a modal. Fields that are not given keep their initial values.

        If the response was deferred, its button is clicked first to open the modal.
        """
        while modal.callback_type != 9:
            modal = await self.click("Open form", modal.data)
        components = []
        for index, label in enumerate(modal.data["components"], 1):
            if label["type"] == 10:
                continue
            field = label["component"]
            name = field["custom_id"]
            value = arguments.get(name, get_initial_value(field))
            filled: dict[str, Any] = {"type": field["type"], "id": index + 10, "custom_id": name}
            if field["type"] in (3, 5, 6, 22):
                filled["values"] = [part.strip() for part in value.split("|")] if value else []
            else:
                filled["value"] = value if value or field["type"] == 4 else None
            components.append({"type": 18, "id": index, "component": filled})
        data = {"custom_id": modal.data["custom_id"], "components": components}
        return await self._send_interaction(self._make_interaction(5, data), "APIModalSubmitInteraction")

    async def run_context_menu(self, name: str, text: str) -> BotResponse:
        """Run a context menu command on a message that contains `text`."""
        message_id = payloads.make_snowflake()
        message = {
            **payloads.make_message(message_id, payloads.CHANNEL_ID, {"content": text}),
            "author": payloads.make_user("700000000000000009", "zoe"),
        }
        data = {
            "id": payloads.make_snowflake(),
            "name": name,
            "type": 3,
            "target_id": message_id,
            "resolved": {"messages": {message_id: message}},
        }
        return await self._send_interaction(self._make_interaction(2, data), "APIMessageApplicationCommandInteraction")

    def _make_interaction(
        self, interaction_type: int, data: dict[str, Any], *, private: bool = False
    ) -> dict[str, Any]:
        dm_channel_id = self.server.dm_channels.setdefault(self.user_id, payloads.make_snowflake()) if private else ""
        payload = payloads.make_interaction(
            interaction_type,
            data,
            self.user_payload,
            dm_channel_id=dm_channel_id,
            administrator=self.administrator,
        )
        if not private:
            payload["app_permissions"] = str(self.server.bot_permissions)
            payload["member"]["roles"] = self.server.member_roles.get(self.user_id, [])
            channel_payload = (
                payloads.make_forum_post(self.channel_id, self.parent_id)
                if self.parent_id
                else {**payload["channel"], "id": self.channel_id}
            )
            payload |= {"guild_id": self.guild_id, "channel_id": self.channel_id, "channel": channel_payload}
        return payload

    async def _send_interaction(self, payload: dict[str, Any], schema: str) -> BotResponse:
        return await self.wait_for_response(payload, await self.server.send_interaction(payload, schema))

    async def wait_for_response(self, payload: dict[str, Any], callback: dict[str, Any]) -> BotResponse:
        """Return the final response, waiting for it if it was deferred. An edited message stays ephemeral."""
        if callback["type"] == 5:
            token = payload["token"]
            await self.server.wait_until(lambda: bool(self.server.followups.get(token)))
            first = self.server.followups[token][0]
            return BotResponse({"type": 4, "data": _apply_edit(callback["data"], first)})
        if callback["type"] == 7:
            return BotResponse({**callback, "data": _apply_edit(payload["message"], callback["data"])})
        return BotResponse(callback)
