"""Views of the personal settings page and form."""

from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Form
from tests.support.chat.notation import format_view
from tests.support.harness import World
from tests.support.scenarios.groups import GOVERNMENT, create_group


async def test_settings_page_matches_approved_view(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send("/settings zone:Nairobi")
    await ana.send("/settings")
    assert format_view(world.last_response) == snapshot


async def test_settings_form_is_prefilled_and_saves_changes(world: World, snapshot: SnapshotAssertion) -> None:
    (ana,) = await create_group(world, members={"ana": GOVERNMENT})
    await ana.send("/settings")
    await ana.click("Change settings", expect="prompt")
    form = world.last_response
    assert isinstance(form, Form)
    assert format_view(form) == snapshot
    assert [field.value for field in form.fields] == ["daily", "9", "saturday | sunday", "en", "UTC"]
    response = await ana.submit_form(form, messages="weekly", at="8", quiet="friday", language="en", zone="Nairobi")
    assert (
        response.text == "Saved: Notifications are set to “once a week at 8:00”. "
        "Quiet days are set to “Friday”. Your time zone is now Nairobi."
    )
