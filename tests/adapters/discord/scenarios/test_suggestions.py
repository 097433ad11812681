"""Tests that a suggestion's name means the same as its value, because Discord can send either."""

from collections.abc import Mapping
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from adapters.discord.dispatch import _convert_option_values
from adapters.discord.manifest import Option, OptionKind, SlashCommandSpec
from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, RequestSource
from bot.framework.params import DateTimeParam
from bot.i18n.catalog import list_languages
from bot.i18n.input_words import use_input_languages
from bot.parse.resolver import resolve_arguments
from bot.parse.values import convert_arguments
from storage.session import UnitOfWork
from tests.adapters.discord.native_commands import get_manifest
from tests.adapters.discord.simulation import Member, Simulation


async def resolve_option(member: Member, spec: SlashCommandSpec, option: Option, text: str) -> Mapping[str, Any]:
    """Return what a handler would receive for an option, with each entity as its printed form."""
    values = await resolve_values(member, spec, option, text)
    return {name: getattr(value, "key", None) or repr(value) for name, value in values.items()}


async def resolve_values(member: Member, spec: SlashCommandSpec, option: Option, text: str) -> Mapping[str, Any]:
    engine = member.simulation.app.engine
    channel = ChannelRef("discord", str(member.actor.guild.id), str(member.channel.id))
    request = Request(
        id="test", actor=AccountRef("discord", "", str(member.actor.id)), channel=channel, source=RequestSource.SLASH
    )
    arguments = _convert_option_values(spec, {option.name.default: text})

    def resolve(tx: UnitOfWork) -> Mapping[str, Any]:
        ctx = engine.make_context(tx, request, {})
        with use_input_languages(ctx.locale.language):
            values, _, conversion_errors = convert_arguments(spec.signature, arguments)
            resolved, errors, _ = resolve_arguments(ctx, spec.signature, values)
        assert not [*conversion_errors, *errors], (spec.signature.path, text)
        return resolved

    return await engine.store.read(resolve)


@pytest.mark.parametrize(
    "language", ["en", *(pytest.param(code, marks=pytest.mark.slow) for code in list_languages() if code != "en")]
)
async def test_every_name_means_the_same_as_its_value(simulation: Simulation, ana: Member, language: str) -> None:
    await simulation.add_user("ben").run_command("join", stakeholder="civil society")
    await ana.run_command("poll open", question="Tea, or ⟨coffee⟩ (hot)? " * 6)
    await ana.run_command("action add", text="Book the room, and the hall", due="friday")
    await ana.run_command("rotation create", role="facilitator", every="every monday")
    await ana.run_line(f"settings language:{language}")
    checked = set()
    for name, spec in get_manifest().specs_by_name.items():
        for option in spec.options:
            if option.kind is not OptionKind.AUTOCOMPLETE or (name == "vote" and option.param.name == "choice"):
                continue
            is_date = option.param.name in ("closes", "due", "when", "on", "until", "from")
            for typed in ("", "01/02", "monday 15:00") if is_date else ("",):
                for choice in await ana.autocomplete(name, option.name.default, typed):
                    meaning = await resolve_option(ana, spec, option, choice["value"])
                    assert await resolve_option(ana, spec, option, choice["name"]) == meaning, (name, choice)
                    checked.add(name)
    assert checked >= {"poll open", "poll show", "agreed", "action done", "rotation swap", "remind", "join"}


async def test_name_of_a_choice_casts_the_same_vote(ana: Member) -> None:
    await ana.simulation.add_user("ben").run_command("join", stakeholder="civil society")
    await ana.run_command("poll open", question="How many?", options="2|1|3 days|Rome, Italy|" + "long " * 19)
    choices = await ana.autocomplete("vote", "choice", "", poll="P-1")
    assert len(choices) >= 5
    for choice in choices:
        receipts = []
        for text in (choice["value"], choice["name"]):
            receipts.append((await ana.run_command("vote", poll="P-1", choice=text)).text)
            await ana.run_line("vote P-1 withdraw")
        assert receipts[0] == receipts[1]


async def test_name_of_a_deadline_does_not_postpone_the_poll(simulation: Simulation, ana: Member) -> None:
    week, *_ = await ana.autocomplete("poll open", "closes", "")
    await ana.run_command("poll open", question="Tea?", closes=week["name"])
    await ana.click("Yes", simulation.get_message("Tea?"))


async def test_agreed_suggests_past_days(ana: Member) -> None:
    names = [choice["name"] for choice in await ana.autocomplete("agreed", "on", "")]
    assert names[:2] == ["Today ⟨Tuesday 1 December 2026⟩", "Yesterday ⟨Monday 30 November 2026⟩"]


@pytest.mark.parametrize("zone", ["America/Los_Angeles", "Asia/Tokyo"])
async def test_every_suggested_date_is_shown_in_the_callers_zone(ana: Member, zone: str) -> None:
    await ana.run_line(f"settings zone:{zone}")
    checked = set()
    for name, spec in get_manifest().specs_by_name.items():
        for option in spec.options:
            if not isinstance(option.param.type, DateTimeParam):
                continue
            for typed in ("", "01/02", "friday 01:00", "friday 23:00"):
                for choice in await ana.autocomplete(name, option.name.default, typed):
                    (value,) = (await resolve_values(ana, spec, option, choice["value"])).values()
                    day = getattr(value, "due_at", value).astimezone(ZoneInfo(zone))
                    assert f"{day.day} {day:%b}" in choice["name"], (name, choice)
                    checked.add(name)
    assert checked >= {"poll open", "agreed", "action add"}
