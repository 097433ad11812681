"""The pictures in the documentation are up to date and accessible."""

from __future__ import annotations
from pathlib import Path
from types import ModuleType
from xml.etree import ElementTree as ET
import pytest
from docs.pictures import discord
from docs.pictures import languages
from docs.pictures import make
from docs.pictures import sheet
from docs.pictures import slack
from docs.pictures import web
from tests.support.browser import Browser
from tests.support.browser import overflow

PICTURES = sorted(make.FOLDER.glob("*.play"))


def test_there_is_a_picture() -> None:
    assert PICTURES


@pytest.mark.parametrize("play", PICTURES, ids=lambda play: play.stem)
def test_a_picture_shows_what_is_printed_today(play: Path) -> None:
    committed = play.with_suffix(".svg").read_text(encoding="utf-8")
    current = make.draw(play)
    hint = "to draw the pictures again: .venv/bin/python -m docs.pictures.make"
    assert make.text_of(committed) == make.text_of(current), hint
    assert committed == current, hint


@pytest.mark.parametrize("play", PICTURES, ids=lambda play: play.stem)
def test_a_picture_can_be_heard(play: Path) -> None:
    root = ET.parse(play.with_suffix(".svg")).getroot()
    title, description = (root.findtext(f"{{*}}{name}", "") for name in ("title", "desc"))
    assert title.startswith("A terminal: ")
    described = [line.strip() for line in description.split("\n") if line.strip()]
    assert described == make.text_of(play.with_suffix(".svg").read_text(encoding="utf-8"))


@pytest.mark.parametrize("platform", [slack, discord], ids=["slack", "discord"])
def test_the_pictures_of_a_platform_show_what_it_gets_today(platform: ModuleType) -> None:
    hint = f"to draw the pictures again: .venv/bin/python -m {platform.__name__}"
    for name, current in platform.render_pictures().items():
        committed = (make.FOLDER / name).read_text(encoding="utf-8")
        assert sheet.text_of(committed) == sheet.text_of(current), hint
        assert committed == current, hint
        root = ET.fromstring(committed)
        described = [line.strip() for line in root.findtext("{*}desc", "").split("\n")]
        assert described == [line.strip() for line in sheet.text_of(committed)]


@pytest.mark.parametrize("language", languages.SAID)
async def test_nothing_is_cut_on_a_phone(language: str, browser: Browser) -> None:
    """This covers the language with the longest texts and a right-to-left language."""
    async with languages.site(language) as address, browser.page(width=languages.WIDTH) as page:
        await page.set_extra_http_headers({"accept-language": language})
        for path in languages.PAGES.values():
            await page.goto(address + path)
            assert await page.evaluate("document.documentElement.lang") == language
            assert await overflow(page) <= 0, path
            assert ".." not in await page.inner_text("main")


@pytest.mark.parametrize("ink", make.Ink)
def test_a_picture_can_be_read(ink: make.Ink) -> None:
    bright, dark = luminance(ink.value), luminance(make.BACKGROUND)
    assert (bright + 0.05) / (dark + 0.05) >= 7


def luminance(colour: str) -> float:
    """Return the relative luminance, as defined by the Web Content Accessibility Guidelines."""
    parts = [int(colour[index : index + 2], 16) / 255 for index in (1, 3, 5)]
    red, green, blue = (
        part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts
    )
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue


async def test_a_page_is_taken_by_day_and_by_night(
    browser: Browser, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`python -m docs.pictures.web` does this for each of its pages."""
    monkeypatch.setattr(web, "PICTURES_DIR", tmp_path)
    async with web.public() as group:
        await web.take(browser, "decision", f"{group}/D-1")
    day, night = ((tmp_path / f"decision{end}.webp").read_bytes() for end in ("", "-dark"))
    assert day[8:12] == b"WEBP"
    assert day != night
