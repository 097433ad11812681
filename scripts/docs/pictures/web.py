"""Generator of screenshots of the web pages, in light and dark mode."""

import asyncio
from base64 import b64decode
from email.message import EmailMessage
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import Page, async_playwright

from adapters.web.demo.history import GROUP_PATH
from bot.app.demo import DemoSite, seed_demo
from scripts.docs.pictures import PICTURES_DIR
from tests.support.docs.guide_tasks import open_overview_as_amina
from tests.support.processes.program import get_free_port
from tests.support.scenarios.web_members import create_web_group, join_by_email
from tests.support.scenarios.weekly_call import OVERVIEW_PATH, fill_write_up, hold_weekly_call
from tests.support.web.browser import Browser, run_chromium
from tests.support.web.journey import open_journey
from tests.support.web.site import Site, get_email_link, open_site

DECISION_PATH = f"{GROUP_PATH}/D-3"
REMOVE_DEMO_CONTROLS = 'document.querySelector(".demo-bar")?.remove()'
_WEBP_QUALITY = 70
"""The lowest quality at which text has no visible compression artefacts."""


async def _take_screenshots(chromium_url: str, folder: Path) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium_url))
        seed = folder / "demo"
        seed.mkdir()
        await seed_demo(seed)
        async with DemoSite(seed, get_free_port()) as demo:
            await take_screenshots(browser, "demo", demo.url, width=1366, max_height=786)
            async with browser.open_page() as page:
                await open_overview_as_amina(page, demo.url)
                await page.evaluate(REMOVE_DEMO_CONTROLS)
                await fit_viewport(page, 1366, 1295)
                await save_screenshots(page, "dashboard")
                await page.goto(f"{demo.url}{GROUP_PATH}/D-2")
                await page.evaluate(REMOVE_DEMO_CONTROLS)
                await page.locator(".foot").evaluate("footer => footer.remove()")
                await fit_viewport(page, 1280, 1100)
                await save_screenshots(page, "consensus")
            for name, path, height in (("register", GROUP_PATH, 620), ("decision", DECISION_PATH, 1040)):
                # Only the demo's home page signs a visitor in, so these are the public's pages.
                await take_screenshots(browser, name, demo.url + path, max_height=height, script=REMOVE_DEMO_CONTROLS)
        async with open_site(f"sqlite:///{folder}/site.db") as site:
            link = get_email_link(await _send_poll_email(site))
            await take_screenshots(browser, "vote-by-mail", link, width=390, max_height=698)
        await _picture_write_up(browser, folder)


async def _picture_write_up(browser: Browser, folder: Path) -> None:
    """Save screenshots of the filled form for a write-up. The demo has no meetings, so it needs its own group."""
    async with (
        open_site(f"sqlite:///{folder}/call.db") as site,
        open_journey(browser, await hold_weekly_call(site), OVERVIEW_PATH) as journey,
    ):
        await journey.page.set_viewport_size({"width": 1200, "height": 980})
        await journey.press("Write up")
        await fill_write_up(journey)
        await save_screenshots(journey.page, "write-up-form")


async def _send_poll_email(site: Site) -> EmailMessage:
    """Have Priya open a poll, and return the email that Amina receives."""
    coordinator = await create_web_group(site)
    await join_by_email(site, site.make_client())
    priya = site.world.get_actor("Priya")
    await priya.send('/member join "civil society"')
    await coordinator.send('/group settings name:"Rural Access WG"')
    await site.world.advance(days=7)
    site.mail_server.take_emails()  # Discard the notices of that week.
    await priya.send('/poll open "Publish the pilot report?" closes:"in 5 days"')
    await site.world.advance(days=1)
    (email,) = site.mail_server.take_emails()
    return email


async def take_screenshots(
    browser: Browser,
    name: str,
    url: str,
    width: int = 1200,
    *,
    max_height: int = 900,
    script: str = "",
) -> None:
    """Save screenshots of the top of a page as `NAME.webp` and `NAME-dark.webp`, after running `script`."""
    async with browser.open_page(width=width) as page:
        await page.goto(url, wait_until="networkidle")
        if script:
            await page.evaluate(script)
        await fit_viewport(page, width, max_height)
        await save_screenshots(page, name)


async def fit_viewport(page: Page, width: int, max_height: int) -> None:
    """Make the viewport as high as the page's content, up to `max_height` pixels."""
    await page.set_viewport_size({"width": width, "height": 1})  # A page is at least as high as its viewport.
    height = await page.evaluate("document.documentElement.scrollHeight")
    await page.set_viewport_size({"width": width, "height": min(height, max_height)})


async def save_screenshots(page: Page, name: str) -> None:
    """Save what a page's viewport shows as `NAME.webp` and `NAME-dark.webp`."""
    devtools = await page.context.new_cdp_session(page)
    for file, dark in ((f"{name}-dark.webp", True), (f"{name}.webp", False)):
        await page.emulate_media(color_scheme="dark" if dark else "light")
        await page.evaluate("document.getAnimations().forEach(animation => animation.finish())")
        screenshot = await devtools.send("Page.captureScreenshot", {"format": "webp", "quality": _WEBP_QUALITY})
        (PICTURES_DIR / file).write_bytes(b64decode(screenshot["data"]))
        print(f"taken: {file}")


if __name__ == "__main__":
    with TemporaryDirectory() as folder, run_chromium(Path(folder, "chromium")) as address:
        asyncio.run(_take_screenshots(address, Path(folder)))
