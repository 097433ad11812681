"""Generator of screenshots of the web pages, in light and dark mode.

Run it with `.venv/bin/python -m scripts.docs.pictures.web`. Install the font Inter first, which the pages prefer.
"""

from __future__ import annotations

import asyncio
from base64 import b64decode
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import Page, async_playwright

from adapters.console.users import MAIN_CHANNEL
from adapters.web.services.pages import PublicPages
from bot.app.bootstrap import App
from bot.app.demo import DemoSite, seed_demo
from scripts.docs.pictures.terminal import PICTURES_DIR, open_simulation
from tests.support.processes.program import get_free_port
from tests.support.scenarios.web_members import create_web_group, join_by_email, open_emailed_poll
from tests.support.web.browser import Browser, run_chromium
from tests.support.web.site import make_page_server, open_site

_CIVIL_SOCIETY_MEMBERS = "Amina, {0} | @Rosine, {0} | @Kwabena, {0} | @Chidinma, {0} | @Sofia, {0}".format(
    "civil society"
)
_GOVERNMENT_MEMBERS = "Efua, {0} | @Youssef, {0} | @Lin, {0} | @Ama, {0} | @Pavel, {0}".format("government")
_BACKGROUND = "Every main session is interpreted between the four languages, also for those who listen by phone."
_SETUP_SCRIPT = f"""
Efua: /group create "Programme Committee" rules:consent zone:Accra
Efua: /group settings stakeholders:"government | civil society" public:yes address:harmattan
Efua: /member import @{_CIVIL_SOCIETY_MEMBERS} | @{_GOVERNMENT_MEMBERS}
+49
Efua: /rotation create facilitator every:"every 4 weeks" confirmed:yes
Efua: /poll open "Hold every main session in English, French, Arabic and Portuguese" \
text:"{_BACKGROUND}" closes:"in 4 days"
Rosine: /objection raise P-1 "The budget pays for two languages. Who pays for the other two?"
Efua: /objection respond O-1 "The common fund, until the end of 2028." changes
Rosine: /objection resolve O-1
Amina Kwabena Chidinma Sofia Rosine Efua Youssef Lin Pavel: /poll vote P-1 agree
Ama: /poll vote P-1 stand-aside
+100
Rosine: /decision minority D-1 "After 2028 the fund needs another source."
Efua: /action add "Ask three interpreters for offers" who:Kwabena due:"in 6 days"
Efua: /poll open "Which session opens the forum?" options:"Community networks | Affordable access" closes:"in 7 days"
Amina Youssef Lin: /poll vote P-2 1
"""
_REMOVE_DEMO_CONTROLS = """
for (const element of document.querySelectorAll(".demo-bar, .tour, #panel")) element.remove();
document.querySelector(".app").classList.remove("demo");
"""
_WEBP_QUALITY = 70
"""The lowest quality at which text has no visible compression artefacts."""


@asynccontextmanager
async def serve_public_group() -> AsyncIterator[str]:
    """Serve the pages of a sample public group, and yield the group's URL."""
    async with open_simulation() as simulation:
        for line in filter(None, _SETUP_SCRIPT.splitlines()):
            if line.startswith("+"):
                await simulation.advance_time(timedelta(hours=int(line)))
                continue
            names, _, command = line.partition(": ")
            for name in names.split():
                result = await simulation.send_command(name, command, MAIN_CHANNEL)
                assert result.is_successful, f"{line}\n{result.text}"
        assert isinstance(simulation.app, App)
        async with make_page_server(PublicPages(simulation.app.engine, "https://forum.example.org")) as server:
            yield f"{server.url}/harmattan"


async def _take_screenshots(chromium_url: str, folder: Path) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium_url))
        async with serve_public_group() as group_url:
            await take_screenshots(browser, "register", group_url, max_height=960)
            await take_screenshots(browser, "decision", f"{group_url}/D-1", max_height=1170)
        seed = folder / "demo"
        seed.mkdir()
        await seed_demo(seed)
        async with DemoSite(seed, get_free_port()) as demo:
            await take_screenshots(browser, "demo", demo.url, width=1280, max_height=900)
            await take_screenshots(
                browser, "dashboard", demo.url, width=1280, max_height=1295, script=_REMOVE_DEMO_CONTROLS
            )
        async with open_site(f"sqlite:///{folder}/site.db") as site:
            await create_web_group(site)
            await join_by_email(site, site.make_client())
            link = await open_emailed_poll(site, "Shall we meet on Monday?")
            await take_screenshots(browser, "vote-by-mail", link, width=390, max_height=820)


async def take_screenshots(
    browser: Browser,
    name: str,
    url: str,
    width: int = 1200,
    language: str = "en",
    *,
    max_height: int = 900,
    script: str = "",
) -> None:
    """Save screenshots of the top of a page as `NAME.webp` and `NAME-dark.webp`, after running `script`."""
    async with browser.open_page(width=width) as page:
        await page.set_extra_http_headers({"accept-language": language})
        await page.goto(url, wait_until="networkidle")
        if script:
            await page.evaluate(script)
        await fit_viewport(page, width, max_height)
        await save_screenshots(page, name)


async def fit_viewport(page: Page, width: int, max_height: int) -> None:
    """Make the viewport as high as the page's content, up to `max_height` pixels.

    Capturing beyond the viewport is no alternative, because Chromium then shifts right-to-left pages.
    """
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
