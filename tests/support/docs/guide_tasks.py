"""Read the tasks of the guides, and follow their steps in a browser.

A task is a list with the items "Slack", "Discord" and "Browser". A guide's tasks are carried out in order, in the demo.
These phrases are steps in the browser, and all other words are ignored:

- `**Label**` selects a button, link, choice or collapsed section.
- `**Label** to "value"` fills in a field. Dates have no year, so that they stay valid: "Friday, 18:00".
- `open "Title"` follows a link.
"""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from itertools import pairwise
from pathlib import Path

from playwright.async_api import Locator, Page, expect

from adapters.web.demo.history import COORDINATOR, GROUP_PATH, HISTORY_END
from bot.contracts.interactions import UserLocale
from bot.dates import DayBoundary
from bot.frozen import frozen
from bot.parse.dates import parse_instant
from tests.support.docs.documents import DOCUMENTS, TASK

GUIDES = [document for document in DOCUMENTS if TASK.search(document.read_text(encoding="utf-8"))]
_STEP = re.compile(r'\*\*(.+?)\*\*(?: to "(.+?)")?|\b[Oo]pen "(.+?)"')
_PICTURE = re.compile(r'\s*<picture>\n.*\n<img src="../pictures/([\w-]+)\.webp"')
_DRAWING = re.compile(r"\s*!\[.+\]\(../pictures/([\w-]+\.svg)\)")
_DATE_FORMATS = {"date": "%Y-%m-%d", "datetime-local": "%Y-%m-%dT%H:%M"}
"""How a browser writes a value, by the type of its input."""


@frozen
class Step:
    """A control to select, or a field and its value."""

    label: str
    value: str | None
    next_label: str
    """The label of the following step, which tells the menus of a page apart."""


@frozen
class Task:
    """One task on each platform, and the name of the screenshot that follows it in the guide."""

    slack: str
    discord: str
    steps: list[Step]
    picture: str | None
    drawing: str | None
    """The file name of the drawn Slack message that follows it instead."""


def list_tasks(guide: Path) -> list[Task]:
    """List a guide's tasks, in order."""
    text = guide.read_text(encoding="utf-8")
    tasks = []
    for task in TASK.finditer(text):
        found = [(step[1] or step[3], step[2]) for step in _STEP.finditer(task["browser"])]
        steps = [Step(label, value, after) for (label, value), (after, _) in pairwise([*found, ("", None)])]
        picture = _PICTURE.match(text, task.end())
        drawing = _DRAWING.match(text, task.end())
        tasks.append(
            Task(
                task["slack"], task["discord"], steps, picture[1] if picture else None, drawing[1] if drawing else None
            )
        )
    assert len(tasks) == text.count("- **Browser:**"), f"{guide.name} has a malformed task"
    return tasks


async def open_overview_as_amina(page: Page, demo_url: str) -> None:
    """Open the page on which the guides' steps begin, with the demo's tour and chat closed."""
    for control in ("tour", "tab", "user"):
        await page.request.post(f"{demo_url}/demo/{control}", form={"user": COORDINATOR}, max_redirects=0)
    await page.goto(demo_url + GROUP_PATH)


async def follow_step(page: Page, step: Step) -> None:
    """Carry out a step in the open dialog or menu, or else on the page, and wait for the response."""
    scope = page.locator("dialog[open], :popover-open, body:not(:has(dialog[open], :popover-open))")
    if step.label == "⋯":
        menu_id = await scope.locator("[popover]", has_text=step.next_label).first.get_attribute("id")
        await scope.locator(f'[popovertarget="{menu_id}"]').click()
        return
    name = re.compile(rf"^\s*{re.escape(step.label)}(?!\w)")
    if step.value is not None:
        await _fill_field(scope.get_by_label(name).and_(page.locator("input, textarea, select")), step.value)
        return
    choices = scope.get_by_role("radio", name=name).or_(scope.get_by_role("checkbox", name=name))
    if await choices.count():
        async with _expect_refresh(choices.first):
            await choices.first.press("Space")
        return
    controls = scope.get_by_role("button", name=name).or_(scope.get_by_role("link", name=name))
    folds = scope.locator("main summary", has_text=name)  # The sidebar has a "More" too.
    if not await folds.count():
        folds = scope.locator("summary", has_text=name)
    await controls.or_(folds).first.click()
    await expect(page.locator("[aria-busy]")).to_have_count(0)
    await page.wait_for_load_state()


async def _fill_field(fields: Locator, value: str) -> None:
    """Fill in the first of some fields, or for a list one row with each comma-separated value."""
    field = fields.first
    kind = await field.evaluate("field => field.closest('.rows') ? 'rows' : field.type")
    if kind == "rows":
        for index, row in enumerate(value.split(", ")):
            await fields.nth(index).fill(row)
        return
    if kind in _DATE_FORMATS:
        value = parse_instant(value, UserLocale("en"), HISTORY_END, DayBoundary.START).strftime(_DATE_FORMATS[kind])
    async with _expect_refresh(field):
        if kind == "select-one":
            option = field.locator("option:enabled", has_text=re.compile(rf"^\s*{re.escape(value)}")).first
            await field.select_option(await option.get_attribute("value"))
        else:
            await field.fill(value)
            await field.blur()


@asynccontextmanager
async def _expect_refresh(field: Locator) -> AsyncIterator[None]:
    """Wait, after a field has changed, until a form that follows its values has been redrawn."""
    # The script removes the attributes that the server did not send.
    await field.evaluate("field => field.closest('[data-refresh]')?.setAttribute('data-stale', '')")
    yield
    await expect(field.page.locator("[data-stale]")).to_have_count(0)
