"""What a poll's pages show of rankings, and of the rules that are voted on."""

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.scenarios.web_sessions import submit_command
from tests.support.web.site import Site

PAGE = "/harmattan/P-1"


async def test_page_keeps_equal_ranks_and_the_reason_until_it_is_emptied(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send('/poll "Where?" Lima, Oslo, Accra method:ranked')
    await submit_command(amina, "poll vote", await amina.get(PAGE), poll="P-1", choice="3>1=2", reason="Cheapest")
    page = await amina.get(PAGE)
    assert page.dom.get("[name=f-reason]").value == "Cheapest"
    assert page.dom.list_texts("select option[selected]") == ["Accra", "Lima = Oslo"]
    await amina.click("Submit vote", page, **{"f-choice 1": "#3", "f-choice 2": "#1=#2", "f-reason": ""})
    page = await amina.get(PAGE)
    assert "1. Accra 2. Lima = Oslo" in page.visible_text
    assert "Cheapest" not in page.all_text


async def test_closed_secret_ranking_shows_its_first_preferences(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member import @ben, government | @cleo, government | @dan, government | @eve, government")
    await ana.send('/poll "Where?" Lima, Oslo, Accra method:ranked votes:secret')
    for name, ranking in zip(("ana", "ben", "cleo", "dan", "eve"), ("1 2", "1 3", "1 2", "2 1", "2 3"), strict=True):
        await site.world.get_actor(name).send(f"/vote P-1 {ranking}")
    assert "First preferences" not in (await amina.get(PAGE)).visible_text
    await site.world.advance(days=8)
    assert "First preferences Lima 3 Oslo 2 Accra 0" in (await amina.get(PAGE)).visible_text


async def test_proposed_rules_are_as_private_as_their_poll(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await ana.send("/member import @ben, government | @cleo, government")
    await ana.send("/group settings public:no", expect="any")
    await site.world.get_actor("ben").send('/charter propose consent overrides:"min_duration=6 days" confirmed:yes')
    await site.world.advance(hours=1)
    await ana.send("/group settings public:yes confirmed:yes")
    await site.world.advance(days=6)
    assert "6 days" in (await amina.get("/harmattan/rules?proposal=1")).visible_text
    assert (await site.make_client().get("/harmattan/rules")).status == 200
    assert (await site.make_client().get("/harmattan/rules?proposal=1")).status == 404
