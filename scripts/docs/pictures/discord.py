"""Generator of a screenshot of a poll card, which SimCord renders from the components that are sent to Discord."""

import asyncio
from base64 import b64decode
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import discord
import simcord
from playwright.async_api import Page, async_playwright

from adapters.discord.rendering import render_card
from bot.contracts.interactions import MessageContent
from scripts.docs.pictures import PICTURES_DIR
from scripts.docs.pictures.samples import START_TIME, create_sample_poll, open_simulation
from tests.support.web.browser import Browser, run_chromium

WIDTH = 640
"""In pixels."""


@asynccontextmanager
async def open_preview(browser: Browser, content: MessageContent) -> AsyncIterator[Page]:
    """Post a message to a simulated server, and provide the page on which SimCord shows it."""
    client = discord.Client(intents=discord.Intents.default())
    async with simcord.run(client) as env:
        assert client.user is not None
        await client.user.edit(username="Convenor")
        guild = env.create_guild()
        channel = guild.create_text_channel("rural-access")
        viewer = guild.add_member(env.create_user("amina"))
        await env.advance_time((START_TIME - discord.utils.snowflake_time(channel.id)).total_seconds())
        await client.get_partial_messageable(channel.id).send(view=render_card(content, 1).make_view())
        async with (
            env.preview(
                channel, viewers=[viewer], display="fixed", width=WIDTH, locale="en-GB", presentation_time=START_TIME
            ) as preview,
            browser.open_page() as page,
        ):
            await page.goto(preview.url)
            await page.wait_for_function("() => window.simcordPreview?.ready")
            yield page


async def _take_screenshot(chromium_url: str) -> None:
    async with open_simulation() as simulation:
        content = await create_sample_poll(simulation)
    async with async_playwright() as driver:
        browser = Browser(await driver.chromium.connect_over_cdp(chromium_url))
        async with open_preview(browser, content) as page:
            message = page.locator("#focused-content")
            await message.evaluate("message => message.style.paddingBlock = '14px'")
            box = await message.bounding_box()
            assert box is not None
            devtools = await page.context.new_cdp_session(page)
            screenshot = await devtools.send("Page.captureScreenshot", {"format": "webp", "clip": {**box, "scale": 2}})
    (PICTURES_DIR / "discord-card.webp").write_bytes(b64decode(screenshot["data"]))


if __name__ == "__main__":
    with TemporaryDirectory() as folder, run_chromium(Path(folder)) as address:
        asyncio.run(_take_screenshot(address))
