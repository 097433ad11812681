"""A real browser for tests: the installed Chromium, shared by the whole session.

Without Chromium these tests are skipped. With `CONVENOR_REQUIRE_CHROMIUM=1` they fail instead.

Example:
    async def test_page(browser: Browser) -> None:
        async with browser.open_page(width=320, dark=True) as page:
            await page.goto(url)
"""

import asyncio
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

REQUIRE_CHROMIUM = "CONVENOR_REQUIRE_CHROMIUM"
_TIMEOUT_SECONDS = 60
"""How long to wait for Chromium to start, answer or stop, and for each expectation."""
expect.set_options(timeout=1000 * _TIMEOUT_SECONDS)
_DISABLED_FEATURES = (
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
    "--disable-back-forward-cache",  # Playwright loses track of a page that is restored from it.
    # Features for interactive use account for half of Chromium's work.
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
    "--js-flags=--max-opt=1",  # No script runs long enough to benefit from optimisation.
    f"--disable-features={','.join(_DISABLED_FEATURES)}",
)
_AXE_INIT_SCRIPT = f"window.loadAxe = () => {{ {AXE_SCRIPT} }}"
"""Installed once for each browser context, so that axe-core is not sent and compiled for every page load."""
_LIST_VIOLATIONS_SCRIPT = """
loadAxe(), axe.run({resultTypes: ["violations"]}).then(found =>
    found.violations.flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html.slice(0, 200)}`)))
"""
_LIST_BROKEN_WORDS_SCRIPT = r"""() => {
    const texts = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
    const range = new Range(), broken = [];
    while (texts.nextNode()) {
        for (const {0: word, index} of texts.currentNode.data.matchAll(/\p{L}+/gu)) {
            range.setStart(texts.currentNode, index);
            range.setEnd(texts.currentNode, index + word.length);
            if (new Set([...range.getClientRects()].map(box => box.top)).size > 1) broken.push(word);
        }
    }
    return broken;
}"""


@frozen
class Browser:
    """A Chromium connection with a pool of reusable pages."""

    chromium: Chromium
    _idle_pages: dict[bool, list[Page]] = field(default_factory=lambda: {True: [], False: []})
    """Pages that have been reset, by whether JavaScript is enabled. A new page would need a new process."""

    @asynccontextmanager
    async def open_page(self, *, width: int = 1280, dark: bool = False, scripts: bool = True) -> AsyncIterator[Page]:
        """Provide a blank page with its own cookies.

        With `scripts=False`, JavaScript is disabled, so `list_accessibility_violations` cannot be used.
        """
        idle_pages = self._idle_pages[scripts]
        # Playwright limits navigation and actions, but would wait for these calls for ever.
        async with asyncio.timeout(_TIMEOUT_SECONDS):
            page = idle_pages.pop() if idle_pages else await self._new_page(scripts=scripts)
            await page.set_viewport_size({"width": width, "height": 900})
            await page.emulate_media(color_scheme="dark" if dark else "light", media="null")
        try:
            yield page
        except BaseException:
            await asyncio.wait_for(page.context.close(), _TIMEOUT_SECONDS)
            raise
        await asyncio.wait_for(_reset_page(page), _TIMEOUT_SECONDS)
        idle_pages.append(page)

    async def _new_page(self, *, scripts: bool) -> Page:
        context = await self.chromium.new_context(java_script_enabled=scripts)
        context.set_default_timeout(1000 * _TIMEOUT_SECONDS)
        if scripts:
            await context.add_init_script(_AXE_INIT_SCRIPT)
        return await context.new_page()


async def _reset_page(page: Page) -> None:
    """Clear the page's routes, content, headers, cookies, history and cache."""
    await page.unroute_all(behavior="ignoreErrors")
    await page.goto("about:blank")
    await page.set_extra_http_headers({})
    await page.context.clear_cookies()
    devtools = await page.context.new_cdp_session(page)
    await devtools.send("Page.resetNavigationHistory")
    await devtools.send("Network.clearBrowserCache")
    await devtools.detach()


async def list_accessibility_violations(page: Page) -> list[str]:
    """List the accessibility violations that axe-core finds on a page."""
    await page.wait_for_load_state()  # A click returns before the next page has its style sheet.
    return list(await page.evaluate(_LIST_VIOLATIONS_SCRIPT))


async def list_broken_words(page: Page) -> list[str]:
    """List the words of a page's main content that continue on a second line."""
    return list(await page.evaluate(_LIST_BROKEN_WORDS_SCRIPT))


async def measure_overflow(page: Page) -> int:
    """Return how many pixels wider than the viewport the page is."""
    await page.wait_for_load_state()
    return int(await page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth"))


@contextmanager
def run_chromium(folder: Path) -> Iterator[str]:
    """Run Chromium in the background and yield its DevTools URL.

    If Chromium is not installed, the test is skipped, or fails if `CONVENOR_REQUIRE_CHROMIUM=1`.
    """
    # The headless shell has no menus or toolbars, which halves the work.
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    if program is None:
        if os.environ.get(REQUIRE_CHROMIUM) == "1":
            pytest.fail(f"There is no chromium on the PATH, and {REQUIRE_CHROMIUM}=1 asks for it.", pytrace=False)
        pytest.skip("Pages are tested in chromium, and there is none on the PATH. Install it to run this.")
    # Chromium refuses to run as root with its sandbox enabled.
    root_options = ("--no-sandbox",) if os.geteuid() == 0 else ()
    process = subprocess.Popen(
        [program, *_OPTIONS, *root_options, "--remote-debugging-port=0", f"--user-data-dir={folder}"],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        # Debian uses a wrapper script, and killing only the script would leave the browser running.
        process_group=0,
    )
    try:
        port_file, deadline = folder / "DevToolsActivePort", time.monotonic() + _TIMEOUT_SECONDS
        while not (port_file.exists() and port_file.read_text().strip()):
            assert process.poll() is None, "chromium ended at once"
            assert time.monotonic() < deadline, "chromium does not start"
            time.sleep(0.05)
        yield f"http://127.0.0.1:{port_file.read_text().split()[0]}"
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGTERM)
        process.wait(_TIMEOUT_SECONDS)
