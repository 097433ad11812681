"""Generator of the guides' screenshots, which it takes while it follows their steps in the demo.

A picture whose name ends in "-form" shows its task before the last step. Any other shows the result.
"""

import asyncio
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import Page, async_playwright

from bot.app.demo import DemoSite, get_or_seed_demo
from scripts.docs.pictures.web import REMOVE_DEMO_CONTROLS, fit_viewport, save_screenshots
from tests.support.docs.guide_tasks import GUIDES, Task, follow_step, list_tasks, open_overview_as_amina
from tests.support.processes.program import get_free_port
from tests.support.web.browser import Browser, run_chromium

_WIDTH = 1200
_DIALOG_HEIGHT = 780
_MAX_HEIGHT = 1300


async def _picture_task(page: Page, task: Task) -> None:
    name = task.picture or ""
    await page.set_viewport_size({"width": _WIDTH, "height": _DIALOG_HEIGHT})
    pictured_step = task.steps[-2 if name.endswith("-form") else -1]
    await page.evaluate(REMOVE_DEMO_CONTROLS)
    for step in task.steps:
        await follow_step(page, step)
        await page.evaluate(REMOVE_DEMO_CONTROLS)
        if name and step is pictured_step:
            await page.mouse.move(0, 0)
            await page.evaluate("scrollTo(0, 0)")
            if not await page.locator("dialog").is_visible():
                await fit_viewport(page, _WIDTH, _MAX_HEIGHT)
            await save_screenshots(page, name)


async def _take_screenshots(chromium_url: str, folder: Path) -> None:
    seed = await get_or_seed_demo(folder, lambda share: None)
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium_url))
        for guide in GUIDES:
            tasks = list_tasks(guide)
            while tasks and tasks[-1].picture is None:
                tasks.pop()
            async with DemoSite(seed, get_free_port()) as demo, browser.open_page() as page:
                for task in tasks:
                    await open_overview_as_amina(page, demo.url)
                    await _picture_task(page, task)


if __name__ == "__main__":
    with TemporaryDirectory() as folder, run_chromium(Path(folder, "chromium")) as address:
        asyncio.run(_take_screenshots(address, Path(folder)))
