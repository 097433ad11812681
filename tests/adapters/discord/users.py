"""Simulated Discord users, who run commands, click buttons and submit modals."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from bot.models.arguments import quote
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import Discord

_TYPES = {bool: 5, int: 4, str: 3}
_PRIVATE = 1 << 6


@dataclass(slots=True)
class Heard:
    """The bot's response to an interaction: an ephemeral message, a modal or autocomplete choices."""

    answer: dict[str, Any]
    followed: list[dict[str, Any]] = field(default_factory=list)

    @property
    def kind(self) -> int:
        """The interaction callback type, such as 4 for a message or 9 for a modal."""
        return int(self.answer["type"])

    @property
    def data(self) -> dict[str, Any]:
        """The message, modal or choices."""
        data: dict[str, Any] = self.answer["data"]
        return data

    @property
    def text(self) -> str:
        """The message's text."""
        return text_of(self.data)


def text_of(message: dict[str, Any]) -> str:
    """Return the text of a message's components, or else its `content`."""
    texts = [
        component["content"] for component in _all(message.get("components", ())) if component["type"] == 10
    ]
    return "\n".join(texts) or message.get("content") or ""


def buttons(message: dict[str, Any]) -> dict[str, str]:
    """Return the custom ids of a message's buttons, by label."""
    return {
        component["label"]: component["custom_id"]
        for component in _all(message.get("components", ()))
        if component["type"] == 2 and "custom_id" in component  # Link buttons have no custom id.
    }


def select(message: dict[str, Any], label: str = "") -> dict[str, Any]:
    """Return a message's first select menu, or the first that has an option with this label."""
    return next(
        component
        for component in _all(message.get("components", ()))
        if component["type"] == 3
        and (not label or any(option["label"] == label for option in component["options"]))
    )


def _all(components: Any) -> list[dict[str, Any]]:
    flat: list[dict[str, Any]] = []
    for component in components:
        flat.append(component)
        flat += _all(component.get("components", ()))
    return flat


def _edited(before: dict[str, Any], edit: dict[str, Any]) -> dict[str, Any]:
    return {**edit, "flags": edit.get("flags", 0) | (before.get("flags", 0) & _PRIVATE)}


def _initial_value(field: dict[str, Any]) -> str:
    chosen = [str(option["value"]) for option in field.get("options", ()) if option.get("default")]
    chosen += [default["id"] for default in field.get("default_values", ())]
    return " | ".join(chosen) or str(field.get("value", ""))


@dataclass(slots=True)
class Somebody:
    """A guild member who interacts with the bot."""

    discord: Discord
    name: str
    number: str
    administrator: bool = False
    channel: str = payloads.HOME
    """The guild channel or thread that the user is in."""
    forum: str = ""
    """The parent channel or forum, if the user is in a thread."""
    guild: str = payloads.GUILD
    in_private_thread: bool = False

    @property
    def user(self) -> dict[str, Any]:
        """The Discord user object."""
        return payloads.user(self.number, self.name)

    async def uses(self, path: str, *, private: bool = False, **given: Any) -> Heard:
        """Run a slash command, such as `run_command("poll", question="Tea?")`.

        A command or option that is not registered with Discord is typed after `/wg`.
        """
        registered = {command["name"]: command.get("options", ()) for command in self.discord.commands}
        if (
            not given.keys() <= {option["name"] for option in registered.get(path, ())}
            or path not in registered
        ):
            options = (f"{name}:{quote(value)}" for name, value in given.items())
            path, given = "wg", {"line": " ".join((path, *options))}
        payload = self._payload(2, self._command(path, given), private=private)
        return await self._sent(payload, "APIChatInputApplicationCommandInteraction")

    async def wonders(self, path: str, param: str, typed: str, **given: Any) -> list[dict[str, Any]]:
        """Return the autocomplete choices for text typed into an option."""
        data = self._command(path, {**given, param: typed})
        for option in data["options"]:
            if option["name"] == param:
                option["focused"] = True
        response = await self._sent(self._payload(4, data), "APIApplicationCommandAutocompleteInteraction")
        choices: list[dict[str, Any]] = response.data["choices"]
        return choices

    async def presses(self, label: str, on: dict[str, Any]) -> Heard:
        """Click the button with this label on a message."""
        return await self.presses_token(buttons(on)[label], on)

    async def picks(self, *labels: str, on: dict[str, Any]) -> Heard:
        """Choose options by label from one select menu on a message."""
        menu = select(on, labels[0])
        values = {option["label"]: option["value"] for option in menu["options"]}
        return await self.picks_values(menu["custom_id"], [values[label] for label in labels], on)

    async def picks_values(self, token: str, values: list[str], on: dict[str, Any]) -> Heard:
        """Submit raw values for a select menu."""
        return await self._acts({"component_type": 3, "custom_id": token, "id": 2, "values": values}, on)

    async def presses_token(self, token: str, on: dict[str, Any]) -> Heard:
        """Send a button click with any custom id."""
        return await self._acts({"component_type": 2, "custom_id": token, "id": 2}, on)

    async def _acts(self, data: dict[str, Any], on: dict[str, Any]) -> Heard:
        payload = self._payload(3, data)
        payload["message"] = (
            on if "author" in on else payloads.message(payloads.snowflake(), payloads.HOME, on)
        )
        return await self._sent(payload, "APIMessageComponentInteraction")

    async def fills(self, form: Heard, **given: str) -> Heard:
        """Submit a modal. Fields that are not given keep their initial values.

        If the response was deferred, its button is clicked first to open the modal.
        """
        while form.kind != 9:
            form = await self.presses("Open the form", form.data)
        components = []
        for index, label in enumerate(form.data["components"], 1):
            if label["type"] == 10:
                continue
            field = label["component"]
            name = field["custom_id"]
            value = given.get(name, _initial_value(field))
            filled: dict[str, Any] = {"type": field["type"], "id": index + 10, "custom_id": name}
            if field["type"] in (3, 5, 6, 22):
                filled["values"] = [part.strip() for part in value.split("|")] if value else []
            else:
                filled["value"] = value if value or field["type"] == 4 else None
            components.append({"type": 18, "id": index, "component": filled})
        data = {"custom_id": form.data["custom_id"], "components": components}
        return await self._sent(self._payload(5, data), "APIModalSubmitInteraction")

    async def chooses(self, name: str, text: str) -> Heard:
        """Run a context menu command on a message that contains `text`."""
        message_id = payloads.snowflake()
        message = {
            **payloads.message(message_id, payloads.HOME, {"content": text}),
            "author": payloads.user("700000000000000009", "zoe"),
        }
        data = {
            "id": payloads.snowflake(),
            "name": name,
            "type": 3,
            "target_id": message_id,
            "resolved": {"messages": {message_id: message}},
        }
        return await self._sent(self._payload(2, data), "APIMessageApplicationCommandInteraction")

    def _payload(self, kind: int, data: dict[str, Any], *, private: bool = False) -> dict[str, Any]:
        dm_channel_id = self.discord.private.setdefault(self.number, payloads.snowflake()) if private else ""
        payload = payloads.interaction(
            kind, data, self.user, private=dm_channel_id, administrator=self.administrator
        )
        if not private:
            payload["app_permissions"] = str(self.discord.may)
            payload["member"]["roles"] = self.discord.roles.get(self.number, [])
            channel_payload = (
                payloads.post(self.channel, self.forum) | ({"type": 12} if self.in_private_thread else {})
                if self.forum
                else {**payload["channel"], "id": self.channel}
            )
            payload |= {"guild_id": self.guild, "channel_id": self.channel, "channel": channel_payload}
        return payload

    def _command(self, path: str, given: dict[str, Any]) -> dict[str, Any]:
        options: list[dict[str, Any]] = [
            {"name": name, "type": _TYPES[type(value)], "value": value} for name, value in given.items()
        ]
        return {"id": payloads.snowflake(), "name": path, "type": 1, "options": options}

    async def _sent(self, payload: dict[str, Any], schema: str) -> Heard:
        return await self.hears(payload, await self.discord.interact(payload, schema))

    async def hears(self, payload: dict[str, Any], answer: dict[str, Any]) -> Heard:
        """Return the final response, waiting for it if it was deferred. An edited message stays ephemeral."""
        if answer["type"] == 5:
            token = payload["token"]
            await self.discord.until(lambda: bool(self.discord.followed.get(token)))
            first, *others = self.discord.followed[token]
            return Heard({"type": 4, "data": _edited(answer["data"], first)}, others)
        if answer["type"] == 7:
            return Heard({**answer, "data": _edited(payload["message"], answer["data"])})
        return Heard(answer)
