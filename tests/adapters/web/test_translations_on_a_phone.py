"""Public pages fit on a phone in Russian, which has the longest texts, and in Arabic, which is right-to-left."""

import pytest

from adapters.web.services.pages import PublicPages
from tests.support.harness import World
from tests.support.web.browser import Browser, measure_overflow
from tests.support.web.site import make_page_server

pytestmark = pytest.mark.slow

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


@pytest.mark.parametrize("language", SETUP_COMMANDS)
async def test_pages_do_not_overflow_on_a_phone(language: str, world: World, browser: Browser) -> None:
    amina = world.get_actor("Amina")
    *group_commands, poll_command = SETUP_COMMANDS[language]
    for command in group_commands:
        await amina.send(command)
    await world.advance(hours=49)  # The group becomes public only after a waiting period.
    await amina.send(poll_command)
    async with (
        make_page_server(PublicPages(world.app.engine, "https://forum.example.org")) as server,
        browser.open_page(width=PHONE_WIDTH) as page,
    ):
        await page.set_extra_http_headers({"accept-language": language})
        for path in ("/group/P-1", "/group"):
            await page.goto(server.url + path)
            assert await page.evaluate("document.documentElement.lang") == language
            assert await measure_overflow(page) <= 0, path
            assert ".." not in await page.inner_text("main")
