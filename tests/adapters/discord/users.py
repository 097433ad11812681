"""People on the Discord of the tests: they use commands, press buttons and fill forms."""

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
    """What the bot answered: a message for one person, a form, or suggestions."""

    answer: dict[str, Any]
    followed: list[dict[str, Any]] = field(default_factory=list)

    @property
    def kind(self) -> int:
        return int(self.answer["type"])

    @property
    def data(self) -> dict[str, Any]:
        data: dict[str, Any] = self.answer["data"]
        return data

    @property
    def text(self) -> str:
        return text_of(self.data)


def text_of(message: dict[str, Any]) -> str:
    """All words of a message."""
    texts = [each["content"] for each in _all(message.get("components", ())) if each["type"] == 10]
    return "\n".join(texts) or message.get("content") or ""


def buttons(message: dict[str, Any]) -> dict[str, str]:
    """The buttons of a message by their labels."""
    return {
        each["label"]: each["custom_id"]
        for each in _all(message.get("components", ()))
        if each["type"] == 2 and "custom_id" in each  # Others are links.
    }


def select(message: dict[str, Any], label: str = "") -> dict[str, Any]:
    """The select of a message that offers this."""
    return next(
        each
        for each in _all(message.get("components", ()))
        if each["type"] == 3 and (not label or any(option["label"] == label for option in each["options"]))
    )


def _all(components: Any) -> list[dict[str, Any]]:
    flat: list[dict[str, Any]] = []
    for each in components:
        flat.append(each)
        flat += _all(each.get("components", ()))
    return flat


def _edited(before: dict[str, Any], edit: dict[str, Any]) -> dict[str, Any]:
    return {**edit, "flags": edit.get("flags", 0) | (before.get("flags", 0) & _PRIVATE)}


def _initial_value(field: dict[str, Any]) -> str:
    """What a field holds when its form opens."""
    chosen = [str(option["value"]) for option in field.get("options", ()) if option.get("default")]
    chosen += [each["id"] for each in field.get("default_values", ())]
    return " | ".join(chosen) or str(field.get("value", ""))


@dataclass(slots=True)
class Somebody:
    discord: Discord
    name: str
    number: str
    administrator: bool = False
    channel: str = payloads.HOME
    """Of the server, where they are now."""
    forum: str = ""
    """Where that is a post: in which forum."""
    guild: str = payloads.GUILD
    in_private_thread: bool = False

    @property
    def user(self) -> dict[str, Any]:
        return payloads.user(self.number, self.name)

    async def uses(self, path: str, *, private: bool = False, **given: Any) -> Heard:
        """A slash command: `await ana.uses("poll", question="Tea?")`. What Discord does not list is typed after
        `/wg`."""
        listed = {each["name"]: each.get("options", ()) for each in self.discord.commands}
        if not given.keys() <= {option["name"] for option in listed.get(path, ())} or path not in listed:
            options = (f"{name}:{quote(value)}" for name, value in given.items())
            path, given = "wg", {"line": " ".join((path, *options))}
        payload = self._payload(2, self._command(path, given), private=private)
        return await self._sent(payload, "APIChatInputApplicationCommandInteraction")

    async def wonders(self, path: str, param: str, typed: str, **given: Any) -> list[dict[str, Any]]:
        data = self._command(path, {**given, param: typed})
        for option in data["options"]:
            if option["name"] == param:
                option["focused"] = True
        answer = await self._sent(self._payload(4, data), "APIApplicationCommandAutocompleteInteraction")
        choices: list[dict[str, Any]] = answer.data["choices"]
        return choices

    async def presses(self, label: str, on: dict[str, Any]) -> Heard:
        return await self.presses_token(buttons(on)[label], on)

    async def picks(self, *labels: str, on: dict[str, Any]) -> Heard:
        """From one select, all together."""
        shown = select(on, labels[0])
        values = {option["label"]: option["value"] for option in shown["options"]}
        return await self.picks_values(shown["custom_id"], [values[label] for label in labels], on)

    async def picks_values(self, token: str, values: list[str], on: dict[str, Any]) -> Heard:
        return await self._acts({"component_type": 3, "custom_id": token, "id": 2, "values": values}, on)

    async def presses_token(self, token: str, on: dict[str, Any]) -> Heard:
        return await self._acts({"component_type": 2, "custom_id": token, "id": 2}, on)

    async def _acts(self, data: dict[str, Any], on: dict[str, Any]) -> Heard:
        payload = self._payload(3, data)
        payload["message"] = (
            on if "author" in on else payloads.message(payloads.snowflake(), payloads.HOME, on)
        )
        return await self._sent(payload, "APIMessageComponentInteraction")

    async def fills(self, form: Heard, **given: str) -> Heard:
        """Sends the form back with these values; what stood in it stays. Where the bot was late, a button opens it."""
        while form.kind != 9:
            form = await self.presses("Open the form", form.data)
        components = []
        for number, label in enumerate(form.data["components"], 1):
            if label["type"] == 10:
                continue
            field = label["component"]
            name = field["custom_id"]
            value = given.get(name, _initial_value(field))
            filled: dict[str, Any] = {"type": field["type"], "id": number + 10, "custom_id": name}
            if field["type"] in (3, 5, 6, 22):
                filled["values"] = [each.strip() for each in value.split("|")] if value else []
            else:
                filled["value"] = value if value or field["type"] == 4 else None
            components.append({"type": 18, "id": number, "component": filled})
        data = {"custom_id": form.data["custom_id"], "components": components}
        return await self._sent(self._payload(5, data), "APIModalSubmitInteraction")

    async def chooses(self, name: str, text: str) -> Heard:
        """A command from the menu of a message that says `text`."""
        number = payloads.snowflake()
        message = {
            **payloads.message(number, payloads.HOME, {"content": text}),
            "author": payloads.user("700000000000000009", "zoe"),
        }
        data = {
            "id": payloads.snowflake(),
            "name": name,
            "type": 3,
            "target_id": number,
            "resolved": {"messages": {number: message}},
        }
        return await self._sent(self._payload(2, data), "APIMessageApplicationCommandInteraction")

    def _payload(self, kind: int, data: dict[str, Any], *, private: bool = False) -> dict[str, Any]:
        channel = self.discord.private.setdefault(self.number, payloads.snowflake()) if private else ""
        payload = payloads.interaction(
            kind, data, self.user, private=channel, administrator=self.administrator
        )
        if not private:
            payload["app_permissions"] = str(self.discord.may)
            payload["member"]["roles"] = self.discord.roles.get(self.number, [])
            here = (
                payloads.post(self.channel, self.forum) | ({"type": 12} if self.in_private_thread else {})
                if self.forum
                else {**payload["channel"], "id": self.channel}
            )
            payload |= {"guild_id": self.guild, "channel_id": self.channel, "channel": here}
        return payload

    def _command(self, path: str, given: dict[str, Any]) -> dict[str, Any]:
        options: list[dict[str, Any]] = [
            {"name": name, "type": _TYPES[type(value)], "value": value} for name, value in given.items()
        ]
        return {"id": payloads.snowflake(), "name": path, "type": 1, "options": options}

    async def _sent(self, payload: dict[str, Any], schema: str) -> Heard:
        return await self.hears(payload, await self.discord.interact(payload, schema))

    async def hears(self, payload: dict[str, Any], answer: dict[str, Any]) -> Heard:
        """The answer, also where the bot first says that it comes later. An edit leaves a private message private."""
        if answer["type"] == 5:
            token = payload["token"]
            await self.discord.until(lambda: bool(self.discord.followed.get(token)))
            first, *others = self.discord.followed[token]
            return Heard({"type": 4, "data": _edited(answer["data"], first)}, others)
        if answer["type"] == 7:
            return Heard({**answer, "data": _edited(payload["message"], answer["data"])})
        return Heard(answer)
