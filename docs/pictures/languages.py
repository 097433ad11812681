"""Generator of phone screenshots in Russian, the longest language, and Arabic, which is right-to-left.

It captures a poll's page and its group's page in both languages, and an email in Arabic. Run it with
`.venv/bin/python -m docs.pictures.languages`.
"""  # noqa: INP001 - docs is not a package

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import async_playwright

from adapters.console.users import MAIN
from adapters.web.http.server import Server
from adapters.web.routes.public import Pages
from bot.app.bootstrap import App
from docs.pictures.make import staged
from docs.pictures.web import take
from tests.support.browser import Browser, running
from tests.support.program import free_port
from tests.support.scenarios.web_members import founded, joins
from tests.support.site import opened

WIDTH = 375
SAID = {
    "ru": (
        '/group create "Доступ в сельских районах" language:ru zone:Moscow rules:balanced',
        "/group set public:yes address:group",
        "/member import @Анна, government | @Борис, civil society | @Вера, private sector",
        '/poll open "Отправить проект доклада правлению?" closes:"in 7 days"',
    ),
    "ar": (
        '/group create "النفاذ إلى الإنترنت في الريف" language:ar zone:Cairo rules:balanced',
        "/group set public:yes address:group",
        "/member import @أمينة, government | @باسم, civil society | @جميلة, private sector",
        '/poll open "هل نرسل مسودة التقرير إلى المجلس؟" closes:"in 7 days"',
    ),
}
"""The commands that create a public group with a poll, by language."""
PAGES = {"poll": "/group/P-1", "group": "/group"}


@asynccontextmanager
async def site(language: str) -> AsyncIterator[str]:
    """Serve the pages of a sample group in the given language, and yield the site's base URL."""
    async with staged() as simulation:
        for line in SAID[language]:
            if line.startswith("/poll"):
                # The group becomes public only after a waiting period.
                await simulation.passes(timedelta(hours=49))
            result = await simulation.says("ana", line, MAIN)
            assert result.ok, f"{line}\n{result.text}"
        assert isinstance(simulation.app, App)
        server = Server("127.0.0.1", free_port())
        await server.start()
        server.serve("GET", "/*", Pages(simulation.app.engine, "https://forum.example.org").answer)
        yield f"http://127.0.0.1:{server.port}"
        await server.stop()


async def _letter(folder: Path) -> Path:
    """Write the HTML of an Arabic email that announces a poll to a file, and return its path."""
    async with opened(f"sqlite:///{folder}/site.db") as test_site:
        await founded(test_site)
        await joins(test_site, test_site.visitor())
        await test_site.world.person("ana").says("/group set language:ar")
        await test_site.world.person("ana").says('/poll open "هل نجتمع يوم الاثنين؟" closes:"in 5 days"')
        await test_site.world.passes(days=1)
        (email,) = test_site.letters.take()
    body = email.get_body(("html",))
    assert body is not None
    file = folder / "letter.html"
    file.write_text(str(body.get_content()), "utf-8")
    return file


async def _taken(chromium: str, folder: Path) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium))
        for language in SAID:
            async with site(language) as base_url:
                for name, path in PAGES.items():
                    await take(browser, f"{name}-{language}", base_url + path, WIDTH, language)
        await take(browser, "e-mail-ar", (await _letter(folder)).as_uri(), WIDTH, "ar")


if __name__ == "__main__":
    with TemporaryDirectory() as folder, running(Path(folder, "chromium")) as address:
        asyncio.run(_taken(address, Path(folder)))
