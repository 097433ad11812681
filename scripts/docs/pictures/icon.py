"""Generator of the icon that operators upload to Slack and Discord, which accept no SVG."""

import asyncio
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import async_playwright

from adapters.web.views.layout import ICON_SVG
from bot.app.init import ICON_PATH
from tests.support.web.browser import Browser, run_chromium

SIZE = 1024
"""In pixels. Slack accepts squares of 512 to 2,000, and Discord recommends 1,024."""


async def _draw_icon(chromium_url: str) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium_url))
        async with browser.open_page() as page:
            await page.set_viewport_size({"width": SIZE, "height": SIZE})
            # Each platform rounds the corners in its own way.
            await page.set_content("<style>body {margin: 0; overflow: hidden} rect {rx: 0}</style>" + ICON_SVG.decode())
            await page.screenshot(path=ICON_PATH)


if __name__ == "__main__":
    with TemporaryDirectory() as folder, run_chromium(Path(folder)) as address:
        asyncio.run(_draw_icon(address))
