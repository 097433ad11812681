"""Views of the personal settings page and form."""

from __future__ import annotations

from bot.models.interactions import Form
from tests.support.expected_views import as_in_book, menu_of_languages
from tests.support.harness import World
from tests.support.scenarios.poll_group import GOVERNMENT, seated


async def test_the_page(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    await ana.says("/settings zone:Nairobi")
    await ana.says("/settings")
    change = {"Saturday, Sunday": "Saturday and Sunday", "Slack, Discord": "Console", " [Remove account]": ""}
    as_in_book("settings", world.answer, change=change)


async def test_the_window_is_filled_in_and_saved(world: World) -> None:
    (ana,) = await seated(world, ana=GOVERNMENT)
    await ana.says("/settings")
    await ana.presses("Change settings")
    form = world.answer
    assert isinstance(form, Form)
    filled = {"Once a day": "=Once a day", "9:00": "=9:00", "English; French": menu_of_languages()}
    as_in_book("settings-window", form, change=filled)
    assert [field.value for field in form.fields] == ["daily", "9", "saturday | sunday", "en", "UTC"]
    response = await ana.fills(form, messages="weekly", at="8", quiet="friday", language="en", zone="Nairobi")
    assert response.text == "Saved: once a week, 8:00, quiet days: Friday, Nairobi."
