"""Samples of every kind of card and form, which `convenor check --live` lets a platform validate.

They come from a fictional group in a temporary database, so they hold none of the installation's data.
"""

from collections.abc import AsyncIterator
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import commands
from adapters.console.play import run_script_line
from adapters.console.script import ScriptLine, parse_script
from adapters.console.simulation import Simulation
from adapters.console.users import MAIN_CHANNEL, make_console_channel
from bot.app.bootstrap import build_app
from bot.contracts.interactions import Request, RequestSource
from bot.engine.platform import Sample
from bot.rendering.plain_text import list_numbered_buttons
from bot.system import SystemClock, VirtualClock

_COORDINATOR: Final = "ana"
_TIME_UNTIL_POLLS_HAVE_CLOSED: Final = timedelta(days=15)


def load_sample_script() -> list[ScriptLine]:
    """Return the lines of the `samples.play` files in the features' folder, starting with the core's."""
    folder = Path(commands.__file__).parent
    files = (folder / "samples.play", *folder.glob("*/samples.play"))
    return [line for file in files for line in parse_script(file.read_text(encoding="utf-8"))[0]]


async def make_samples() -> list[Sample]:
    """Play the sample script, and return its messages, every form, and the responses to the cards' buttons."""
    samples: list[Sample] = []
    with TemporaryDirectory(prefix="convenor-") as folder:
        url = f"sqlite:///{Path(folder) / 'samples.db'}"
        simulation = Simulation(
            lambda gateways, clock: build_app(
                url, gateways, clock=clock, is_durable=False, has_quotas=False, all_modules=True
            ),
            VirtualClock(SystemClock().now()),
        )
        simulation.recorder.on_change = lambda post: samples.append((post.text.partition("\n")[0], post.content))
        await simulation.open()
        try:
            for line in load_sample_script():
                await run_script_line(simulation, line)
            samples += [sample async for sample in _open_commands(simulation)]
            samples += [sample async for sample in _click_buttons(simulation)]
            await simulation.advance_time(_TIME_UNTIL_POLLS_HAVE_CLOSED)
            samples += [sample async for sample in _click_buttons(simulation)]
        finally:
            await simulation.close()
    return samples


async def _open_commands(simulation: Simulation) -> AsyncIterator[Sample]:
    """Run each command that only reads, and open the form of each other one."""
    engine = simulation.app.engine
    for path, signature in engine.signatures.items():
        request = _make_request(simulation, RequestSource.SHORTCUT, path, {})
        if signature.command.read_only:
            yield path, await engine.handle(request)
        elif signature.form_params:
            yield path, await engine.open_form(request)


async def _click_buttons(simulation: Simulation) -> AsyncIterator[Sample]:
    """Click the first button of each command on each card."""
    for message in list(simulation.recorder.messages.values()):
        buttons = reversed(list_numbered_buttons(message.content.blocks)) if message.content.is_card else ()
        for path, values in {button.path: button.values for button in buttons}.items():
            request = _make_request(simulation, RequestSource.CLICK, path, dict(values))
            yield path, await simulation.app.engine.handle(request)


def _make_request(simulation: Simulation, source: RequestSource, path: str, arguments: dict[str, str]) -> Request:
    channel = make_console_channel(_COORDINATOR, MAIN_CHANNEL)
    request = simulation.users.make_command_request(_COORDINATOR, "", channel)
    info = replace(
        request.platform_info,
        display=replace(
            request.platform_info.display,
            channel_picker_workspace=channel.workspace,
            is_home_tab=source is RequestSource.SHORTCUT,
            can_refresh_forms=True,
        ),
    )
    return replace(request, source=source, path=path, arguments=arguments, platform_info=info)
