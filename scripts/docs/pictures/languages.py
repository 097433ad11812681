"""Generator of phone screenshots in Russian, the longest language, and Arabic, which is right-to-left.

It captures a poll's page and its group's page in both languages, and an email in Arabic. Run it with
`.venv/bin/python -m scripts.docs.pictures.languages`.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import async_playwright

from adapters.console.users import MAIN_CHANNEL
from adapters.web.services.pages import PublicPages
from bot.app.bootstrap import App
from scripts.docs.pictures.terminal import open_simulation
from scripts.docs.pictures.web import send_poll_email, take_screenshots
from tests.support.web.browser import Browser, run_chromium
from tests.support.web.site import make_page_server, open_site

PHONE_WIDTH = 375
SETUP_COMMANDS = {
    "ru": (
        '/group create "Доступ в сельских районах" language:ru zone:Moscow rules:balanced',
        "/group settings public:yes address:group",
        "/member import @Иво, government | @Лус, civil society | @Ада, private sector",
        '/poll open "Отправить проект доклада правлению?" closes:"in 7 days"',
    ),
    "ar": (
        '/group create "النفاذ إلى الإنترنت في الريف" language:ar zone:Cairo rules:balanced',
        "/group settings public:yes address:group",
        "/member import @فريد, government | @إيفا, civil society | @توماس, private sector",
        '/poll open "هل نرسل مسودة التقرير إلى المجلس؟" closes:"in 7 days"',
    ),
}
"""The commands that create a public group with a poll, by language."""
PAGE_PATHS = {"poll": "/group/P-1", "group": "/group"}


@asynccontextmanager
async def serve_localized_site(language: str) -> AsyncIterator[str]:
    """Serve the pages of a sample group in the given language, and yield the site's base URL."""
    async with open_simulation() as simulation:
        for line in SETUP_COMMANDS[language]:
            if line.startswith("/poll"):
                # The group becomes public only after a waiting period.
                await simulation.advance_time(timedelta(hours=49))
            result = await simulation.send_command("Amina", line, MAIN_CHANNEL)
            assert result.is_successful, f"{line}\n{result.text}"
        assert isinstance(simulation.app, App)
        async with make_page_server(PublicPages(simulation.app.engine, "https://forum.example.org")) as server:
            yield server.url


async def _write_sample_email(folder: Path) -> Path:
    """Write the HTML of an Arabic email that announces a poll to a file, and return its path."""
    async with open_site(f"sqlite:///{folder}/site.db") as test_site:
        settings = 'name:"النفاذ إلى الإنترنت في الريف" language:ar'
        email = await send_poll_email(test_site, settings, "هل نجتمع يوم الاثنين؟")
    body = email.get_body(("html",))
    assert body is not None
    file = folder / "letter.html"
    file.write_text(str(body.get_content()), "utf-8")
    return file


async def _take_screenshots(chromium_url: str, folder: Path) -> None:
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium_url))
        for language in SETUP_COMMANDS:
            async with serve_localized_site(language) as base_url:
                for name, path in PAGE_PATHS.items():
                    await take_screenshots(browser, f"{name}-{language}", base_url + path, PHONE_WIDTH, language)
        await take_screenshots(browser, "e-mail-ar", (await _write_sample_email(folder)).as_uri(), PHONE_WIDTH, "ar")


if __name__ == "__main__":
    with TemporaryDirectory() as folder, run_chromium(Path(folder, "chromium")) as address:
        asyncio.run(_take_screenshots(address, Path(folder)))
