"""Takes pictures of a poll and of its group on a phone, in the longest language and in one that is read from the right.
An e-mail in the latter is the last one.

.venv/bin/python -m docs.pictures.languages
"""  # noqa: INP001 - a folder of documents, not a package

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
PAGES = {"poll": "/group/P-1", "group": "/group"}


@asynccontextmanager
async def site(language: str) -> AsyncIterator[str]:
    """Where a group that speaks this language has its pages."""
    async with staged() as stage:
        for line in SAID[language]:
            if line.startswith("/poll"):
                await stage.passes(timedelta(hours=49))  # Then everybody can read the group.
            step = await stage.says("ana", line, MAIN)
            assert step.ok, f"{line}\n{step.text}"
        assert isinstance(stage.app, App)
        server = Server("127.0.0.1", free_port())
        await server.start()
        server.serve("GET", "/*", Pages(stage.app.engine, "https://forum.example.org").answer)
        yield f"http://127.0.0.1:{server.port}"
        await server.stop()


async def _letter(folder: Path) -> Path:
    """The e-mail that tells of a poll, as a page."""
    async with opened(f"sqlite:///{folder}/site.db") as there:
        await founded(there)
        await joins(there, there.visitor())
        await there.world.person("ana").says("/group set language:ar")
        await there.world.person("ana").says('/poll open "هل نجتمع يوم الاثنين؟" closes:"in 5 days"')
        await there.world.passes(days=1)
        (letter,) = there.letters.take()
    page = letter.get_body(("html",))
    assert page is not None
    file = folder / "letter.html"
    file.write_text(str(page.get_content()), "utf-8")
    return file


async def _taken(chromium: str, folder: Path) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium))
        for language in SAID:
            async with site(language) as address:
                for name, path in PAGES.items():
                    await take(browser, f"{name}-{language}", address + path, WIDTH, language)
        await take(browser, "e-mail-ar", (await _letter(folder)).as_uri(), WIDTH, "ar")


if __name__ == "__main__":
    with TemporaryDirectory() as folder, running(Path(folder, "chromium")) as address:
        asyncio.run(_taken(address, Path(folder)))
