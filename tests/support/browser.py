"""A real browser for the tests: the Chromium that is installed, one for the whole run.

async def test_a_page(browser: Browser) -> None:
    async with browser.page(width=320, dark=True) as page:
        await page.goto(…)

Where there is none, such tests are skipped and say so; with CONVENOR_REQUIRE_CHROMIUM=1 they fail instead.
"""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import time
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, suppress
from dataclasses import field
from pathlib import Path

import pytest
from axe_playwright_python.base import AXE_SCRIPT
from playwright.async_api import Browser as Chromium
from playwright.async_api import Page, expect

from bot.frozen import frozen

REQUIRED = "CONVENOR_REQUIRE_CHROMIUM"
_PATIENCE = 60
"""Seconds for it to start, and to show what is expected."""
expect.set_options(timeout=1000 * _PATIENCE)
_UNUSED = (
    "WebUIOmniboxPopup",
    "WebUIOmniboxAimPopup",
    "WebUIOmniboxFullPopup",
    "InitialWebUI",
    "PreloadTopChromeWebUI",
    "SpareRendererForSitePerProcess",
    "Translate",
    "OptimizationHints",
    "MediaRouter",
    "RenderDocument",
)
_OPTIONS = (
    "--headless=new",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--hide-scrollbars",
    # What Chromium loads for a person, and not for a page, is half of its work.
    "--no-startup-window",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-extensions",
    "--disable-component-extensions-with-background-pages",
    "--disable-default-apps",
    "--disable-sync",
    "--disable-field-trial-config",
    "--disable-breakpad",
    "--disable-software-rasterizer",
    "--js-flags=--max-opt=1",  # No script runs long enough to gain from being optimised.
    f"--disable-features={','.join(_UNUSED)}",
)
_AXE = f"window.loadAxe = () => {{ {AXE_SCRIPT} }}"
"""Each page has it from its start. So it is sent and compiled once for a window, and not for each page."""
_FAULTS = """
loadAxe(), axe.run({resultTypes: ["violations"]}).then(found =>
    found.violations.flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html.slice(0, 200)}`)))
"""


@frozen
class Browser:
    chromium: Chromium
    _free: dict[bool, list[Page]] = field(default_factory=lambda: {True: [], False: []})
    """Windows that were emptied, by whether they run scripts. A new one needs a new process."""

    @asynccontextmanager
    async def page(
        self, *, width: int = 1280, dark: bool = False, scripts: bool = True
    ) -> AsyncIterator[Page]:
        """An empty window with cookies of its own. Without `scripts` nothing of the page runs; `faults` needs them."""
        free = self._free[scripts]
        page = free.pop() if free else await self._new_page(scripts=scripts)
        await page.set_viewport_size({"width": width, "height": 900})
        await page.emulate_media(color_scheme="dark" if dark else "light", media="null")
        try:
            yield page
        except BaseException:
            await page.context.close()
            raise
        await _empty(page)
        free.append(page)

    async def _new_page(self, *, scripts: bool) -> Page:
        context = await self.chromium.new_context(java_script_enabled=scripts)
        context.set_default_timeout(1000 * _PATIENCE)
        if scripts:
            await context.add_init_script(_AXE)
        return await context.new_page()


async def _empty(page: Page) -> None:
    """Nothing stays of what was done in this window."""
    await page.goto("about:blank")
    await page.set_extra_http_headers({})
    await page.context.clear_cookies()
    devtools = await page.context.new_cdp_session(page)
    await devtools.send("Page.resetNavigationHistory")
    await devtools.send("Network.clearBrowserCache")
    await devtools.detach()


async def faults(page: Page) -> list[str]:
    """What axe-core finds wrong with the page for people who see, hear or move differently."""
    return list(await page.evaluate(_FAULTS))


async def overflow(page: Page) -> int:
    """How many pixels the page is wider than its window: then one has to scroll sideways."""
    return int(
        await page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth")
    )


@contextmanager
def running(folder: Path) -> Iterator[str]:
    """Chromium in the background; gives the address where it is driven. Skips or fails the test where there is none."""
    # The shell is Chromium without its menus and bars, which are half of the work.
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    if program is None:
        if os.environ.get(REQUIRED) == "1":
            pytest.fail(f"There is no chromium on the PATH, and {REQUIRED}=1 asks for it.", pytrace=False)
        pytest.skip("Pages are tested in chromium, and there is none on the PATH. Install it to run this.")
    # Chromium does not start as root with its protection.
    root = ("--no-sandbox",) if os.geteuid() == 0 else ()
    process = subprocess.Popen(
        [program, *_OPTIONS, *root, "--remote-debugging-port=0", f"--user-data-dir={folder}"],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        process_group=0,  # Debian starts it by a script. Ending that alone would leave the browser running.
    )
    try:
        port, ends = folder / "DevToolsActivePort", time.monotonic() + _PATIENCE
        while not (port.exists() and port.read_text().strip()):
            assert process.poll() is None, "chromium ended at once"
            assert time.monotonic() < ends, "chromium does not start"
            time.sleep(0.05)
        yield f"http://127.0.0.1:{port.read_text().split()[0]}"
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGTERM)
        process.wait()
