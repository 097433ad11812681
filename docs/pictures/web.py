"""Generator of screenshots of the web pages, in light and dark mode.

Run it with `.venv/bin/python -m docs.pictures.web`.
"""  # noqa: INP001 - docs is not a package

from __future__ import annotations

import asyncio
from base64 import b64decode
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import async_playwright

from adapters.console.users import MAIN
from adapters.web.http.server import Server
from adapters.web.playground.routes import Playground
from adapters.web.routes.public import Pages
from bot.app.bootstrap import App, fresh
from docs.pictures.make import FOLDER, START, staged
from tests.support.browser import Browser, running
from tests.support.program import free_port
from tests.support.scenarios.web_members import asked, founded, joins
from tests.support.site import opened

_PEOPLE = "Amina, {0} | @Rosine, {0} | @Kwabena, {0} | @Chidinma, {0} | @Sofia, {0}".format("civil society")
_OTHERS = "Efua, {0} | @Youssef, {0} | @Lin, {0} | @Ama, {0} | @Pavel, {0}".format("government")
_TEXT = "Every main session is interpreted between the four languages, also for those who listen by phone."
_SAID = f"""
Efua: /group create "Programme Committee" rules:consent zone:Accra
Efua: /group set stakeholders:"government | civil society" public:yes address:harmattan
Efua: /member import @{_PEOPLE} | @{_OTHERS}
+49
Efua: /rota create facilitator every:"every 4 weeks" sure:yes
Efua: /poll open "Hold every main session in English, French, Arabic and Portuguese" text:"{_TEXT}" closes:"in 4 days"
Rosine: /objection raise P-1 "The budget pays for two languages. Who pays for the other two?"
Efua: /objection answer O-1 "The common fund, until the end of 2028." changes
Rosine: /objection accept O-1
Amina Kwabena Chidinma Sofia Rosine Efua Youssef Lin Pavel: /poll vote P-1 agree
Ama: /poll vote P-1 stand-aside
+100
Rosine: /decision minority D-1 "After 2028 the fund needs another source."
Efua: /action add "Ask three interpreters for offers" who:Kwabena due:"in 6 days"
Efua: /poll open "Which session opens the forum?" options:"Community networks | Affordable access" closes:"in 7 days"
Amina Youssef Lin: /poll vote P-2 1
"""
_QUALITY = 70
"""The lowest quality at which text has no visible compression artefacts."""


@asynccontextmanager
async def public() -> AsyncIterator[str]:
    """Serve the pages of a sample public group, and yield the group's URL."""
    async with staged() as simulation:
        for line in filter(None, _SAID.splitlines()):
            if line.startswith("+"):
                await simulation.passes(timedelta(hours=int(line)))
                continue
            names, _, command = line.partition(": ")
            for name in names.split():
                result = await simulation.says(name, command, MAIN)
                assert result.ok, f"{line}\n{result.text}"
        assert isinstance(simulation.app, App)
        server = Server("127.0.0.1", free_port())
        await server.start()
        server.serve("GET", "/*", Pages(simulation.app.engine, "https://forum.example.org").answer)
        yield f"http://127.0.0.1:{server.port}/harmattan"
        await server.stop()


async def _taken(chromium: str, folder: Path) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium))
        async with public() as group_url:
            await take(browser, "register", group_url)
            await take(browser, "decision", f"{group_url}/D-1")
        server = Server("127.0.0.1", free_port())
        playground_dir = folder / "story"
        playground_dir.mkdir()
        playground = Playground(fresh(playground_dir), START, f"http://127.0.0.1:{server.port}")
        await playground.open()
        await server.start()
        playground.serve(server.serve)
        await take(browser, "playground", f"http://127.0.0.1:{server.port}/")
        await playground.close()
        await server.stop()
        async with opened(f"sqlite:///{folder}/site.db") as site:
            await founded(site)
            await joins(site, site.visitor())
            link = await asked(site, "Shall we meet on Monday?")
            await take(browser, "vote-by-mail", link, width=390)


async def take(browser: Browser, name: str, address: str, width: int = 1000, language: str = "en") -> None:
    """Save full-page screenshots of a URL as `NAME.webp` and `NAME-dark.webp`."""
    for file, dark in ((f"{name}.webp", False), (f"{name}-dark.webp", True)):
        async with browser.page(width=width, dark=dark) as page:
            await page.set_extra_http_headers({"accept-language": language})
            await page.goto(address)
            devtools = await page.context.new_cdp_session(page)
            size = (await devtools.send("Page.getLayoutMetrics"))["cssContentSize"]
            body_height = await page.evaluate("Math.ceil(document.body.getBoundingClientRect().bottom)")
            is_long = body_height >= size["height"] - 1
            # Capturing beyond the viewport would lay out a short page again in a wider window. The empty
            # space below such a page is cropped.
            clip = {**size, "scale": 1} if is_long else {**size, "height": body_height, "scale": 1}
            capture_options = {"captureBeyondViewport": is_long, "clip": clip}
            screenshot = await devtools.send(
                "Page.captureScreenshot", {"format": "webp", "quality": _QUALITY, **capture_options}
            )
        (FOLDER / file).write_bytes(b64decode(screenshot["data"]))
        print(f"taken: {file}")


if __name__ == "__main__":
    with TemporaryDirectory() as folder, running(Path(folder, "chromium")) as address:
        asyncio.run(_taken(address, Path(folder)))
