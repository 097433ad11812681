"""The New menu of a group's overview, and the participation policy to which it links."""

from __future__ import annotations

import re

import pytest

from tests.support.scenarios.web_members import create_web_group
from tests.support.web.page_crawl import sign_in_as
from tests.support.web.site import Site


async def test_new_menu_begins_with_the_five_core_features(site: Site) -> None:
    await create_web_group(site)
    ana = await sign_in_as(site, "ana")
    commands = re.findall(r'<li><a href="/harmattan/ask/([\w.]+)', (await ana.get("/harmattan")).text)
    assert commands[:7] == ["poll.open"] * 3 + ["action.add", "reminder.add", "rotation.create", "digest.schedule"]
    assert 'id="new"' not in (await site.make_client().get("/harmattan")).text


@pytest.mark.optional
async def test_standing_questions_are_read_and_edited_on_their_page(site: Site) -> None:
    await create_web_group(site)
    ana = await sign_in_as(site, "ana")
    form = await ana.click("Edit", await ana.click("Participation policy", await ana.get("/harmattan")))
    saved = await ana.click("Save", form, **{"f-proposal": "Who is <b>affected</b>?"})
    assert "/harmattan/policy" in saved.url
    assert "for proposals Who is <b>affected</b>? Standard question for members Not set" in saved.visible_text
