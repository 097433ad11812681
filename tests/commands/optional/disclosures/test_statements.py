"""A member's statement of interest is on their profile, where only members read it."""

from bot.ids import ParticipantNumber
from storage import audit_queries
from storage.optional import disclosures
from tests.support.harness import World
from tests.support.scenarios.groups import create_group


async def test_latest_statement_is_shown_to_members_but_not_observers(world: World) -> None:
    _, ben, cleo, _ = await create_group(world)
    await ben.send('/disclose "I advise Leaf Ltd."')
    await ben.send('/disclose "I advise nobody."')
    shown = (await cleo.send("/member show @ben")).text
    assert "I advise nobody." in shown
    assert "Leaf" not in shown
    eve = world.get_actor("eve")
    await eve.send("/member join government role:observer")
    assert "nobody" not in (await eve.send("/member show @ben")).text


async def test_form_is_prefilled_and_an_empty_field_removes_the_statement(world: World) -> None:
    _, ben, cleo, _ = await create_group(world)
    await ben.send('/disclose "I advise Leaf Ltd."')
    form = await ben.open_form("/disclose")
    assert [field.value for field in form.fields] == ["I advise Leaf Ltd."]
    await ben.submit_form(form, text="")
    assert "Leaf" not in (await cleo.send("/member show @ben")).text


async def test_statement_can_be_corrected_but_not_made_while_the_module_is_off(world: World) -> None:
    ana, ben, cleo, _ = await create_group(world)
    await ben.send('/disclose "I advise Leaf Ltd."')
    await ana.send("/group modules off:disclosures")
    await cleo.send('/disclose "I sell coffee."', expect="refusal")
    await ben.send('/disclose "I advise nobody."')


async def test_statement_is_erased_with_its_author(world: World) -> None:
    _, ben, *_ = await create_group(world)
    await ben.send('/disclose "I advise Leaf Ltd."')
    await ben.send("/privacy erase confirmed:yes")
    assert await world.read_db(lambda tx: disclosures.get_statement_text(tx, 1, ParticipantNumber(2))) == ""
    assert "Leaf" not in await world.read_db(
        lambda tx: "".join(entry.body for entry in audit_queries.iter_entries(tx, 1))
    )
