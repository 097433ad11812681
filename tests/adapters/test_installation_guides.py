"""The guides for Slack and Discord, played step by step with a real process, and the hints in all guides."""

from __future__ import annotations

import asyncio
import re
import subprocess
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path

from adapters.discord.manifest import LINE_COMMAND
from bot.errors import CommandError
from tests.adapters.discord import payloads
from tests.adapters.discord.fake_server import TIMEOUT_SECONDS, FakeDiscord
from tests.adapters.discord.native_commands import get_command_mentions, get_manifest
from tests.adapters.discord.test_process import get_message
from tests.adapters.discord.users import DiscordUser
from tests.adapters.slack.fake_server import APP_TOKEN, BOT_TOKEN, BOT_USER, FakeSlack
from tests.adapters.slack.test_end_to_end import wait_for_card
from tests.adapters.slack.users import CHANNEL, add_slack_user, make_socket_transport
from tests.support.processes.program import (
    get_free_port,
    make_environment,
    run_convenor_process,
    start_program,
)

GUIDES = Path(__file__).parents[2] / "docs" / "how-to"


def read_steps(name: str) -> dict[str, str]:
    """Return the text of each installation step, by its title."""
    section = (GUIDES / name).read_text("utf-8").split("\n## ")[1]
    _, *parts = re.split(r"\n\d\. \*\*(.+?)\.\*\*", section)
    return dict(zip(parts[::2], parts[1::2], strict=True))


@asynccontextmanager
async def start_as_told(step: str, folder: Path, env: dict[str, str]) -> AsyncIterator[str]:
    """Run a step's commands, and yield what `convenor check` reports before the first start."""
    *preparation, start = step.split("```")[1].removeprefix("sh").strip().splitlines()
    assert start.strip() == "make run", "other tasks install the development tools"
    await asyncio.to_thread(subprocess.run, ["/bin/sh", "-ec", "\n".join(preparation)], cwd=folder, check=True)
    env = env | {"CONVENOR_WEB_PORT": str(get_free_port())}
    checked = await run_convenor_process("check", folder=folder, **env)
    assert checked.returncode == 0, checked.stdout
    with (folder / "log").open("ab") as log:
        process = start_program(["run"], folder, make_environment(folder, **env), out=log, err=log)
    try:
        yield checked.stdout
    finally:
        process.kill()
        await process.wait()
    assert "Traceback" not in (folder / "log").read_text("utf-8")


async def test_slack_guide_leads_to_a_vote(slack: FakeSlack, tmp_path: Path) -> None:
    steps = read_steps("slack.md")
    start = steps["Start Convenor"].replace("xapp-…", APP_TOKEN).replace("xoxb-…", BOT_TOKEN)
    async with start_as_told(start, tmp_path, {"CONVENOR_SLACK_API_URL": f"{slack.address}/api"}):
        ana = add_slack_user(slack, make_socket_transport(slack), "ana")
        invitation = ana.make_event_payload(type="member_joined_channel", channel=CHANNEL, user=BOT_USER)
        await ana.send_payload("events_api", invitation)
        greeting = await wait_for_card(slack, "Hello!")
        label = steps["Create a group"].split("**")[1]
        await ana.submit_modal(await ana.click_for_modal(label, greeting), {})
        await slack.wait_until(lambda: label not in str(greeting.buttons), "the edited greeting")
        await ana.submit_modal(await ana.open_modal("poll"), {"question": "Green tea?"})
        assert "You voted" in (await ana.click_button("Yes", await wait_for_card(slack, "Green tea?"))).block_text


async def test_discord_guide_leads_to_a_poll(tmp_path: Path) -> None:
    steps = read_steps("discord.md")
    server = FakeDiscord()
    server.application["bot_public"] = True  # This operator has skipped a step.
    await server.start()
    env = {
        "CONVENOR_DISCORD_API_URL": server.base_url,
        "CONVENOR_DISCORD_GATEWAY_URL": f"ws://127.0.0.1:{server.port}/gateway",
    }
    async with start_as_told(steps["Start Convenor"].replace("…", server.token), tmp_path, env) as report:
        assert "warn   Discord's Public Bot switch: on" in report
        await server.wait_until(lambda: bool(server.identify_count and server.commands))
        log = (tmp_path / "log").read_text("utf-8")
        assert "Public Bot switch is on" in log
        (permissions,) = re.findall(r"https://discord.com/oauth2/\S+permissions=(\d+)", log)

        ana = DiscordUser(server, "ana", "700000000000000001", administrator=True, guild_id="300000000000000002")
        guild = payloads.make_guild() | {
            "id": ana.guild_id,
            "roles": [payloads.make_role(ana.guild_id, "@everyone") | {"permissions": permissions}],
            "channels": [{"id": ana.channel_id, "type": 0, "name": "tea", "position": 0}],
        }
        del guild["unavailable"]  # This tells an invitation from the end of an outage.
        async with asyncio.timeout(TIMEOUT_SECONDS):
            while not server.messages:  # discord.py can miss a guild that arrives just as it finishes connecting.
                await server.send_unvalidated_event("GUILD_CREATE", guild)
                with suppress(TimeoutError):
                    await server.wait_until(lambda: bool(server.messages), timeout_seconds=2)
        form = await ana.click(steps["Create a group"].split("**")[1], get_message(server, "Hello!"))
        assert "is ready" in (await ana.submit_modal(form, zone="Nairobi")).text
        await ana.run_command("poll open", question="Green tea?")
        await server.wait_until(lambda: "Green tea?" in str(server.messages))
    await server.stop()
    assert not server.violations


def needs_line_command(hint: str) -> bool:
    """Return whether a hint is a command whose name or options Discord's picker lacks."""
    mentions = get_command_mentions()
    assert mentions.parser is not None
    name = re.split(r" \w+:", hint[1:])[0]
    if spec := get_manifest().specs_by_name.get(name):
        return not set(re.findall(r" ([a-z_]+):", hint)) <= {option.name.default for option in spec.options}
    try:
        mentions.parser.find_command(hint)
    except CommandError:
        return False  # It is a path, such as /readyz.
    return True


def test_hints_in_guides_can_be_followed_on_discord() -> None:
    problems = []
    for guide in sorted(GUIDES.glob("*.md")):
        text = guide.read_text("utf-8")
        is_explained = f"**/{LINE_COMMAND}**" in text or "#use-the-examples" in text
        for line in text.splitlines():
            is_for_discord = guide.stem == "discord" or re.search(r"Discord:|On Discord", line)
            if f"/{LINE_COMMAND}" not in line and (is_for_discord or not is_explained):
                hints = re.findall(r"`(/(?!wg\b|invite @Convenor)[a-z][^`]*)`", line)
                problems += [f"{guide.name}: {hint}" for hint in hints if needs_line_command(hint)]
    assert not problems, "\n".join(problems)
    assert needs_line_command("/settings messages:daily")
