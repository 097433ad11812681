"""What a request in chat stores about its caller. An anonymous act must leave no trace in their profile."""

from dataclasses import replace

import pytest

from bot.addresses import AccountRef
from bot.contracts.interactions import Form
from storage.members import people
from storage.session import UnitOfWork
from tests.support.harness import Actor, Expectation
from tests.support.scenarios.offices import open_nominations

BOGOTA = "America/Bogota"


async def send_from_bogota(actor: Actor, line: str, *, expect: Expectation = "any") -> None:
    request = actor.make_request(line)
    info = replace(request.platform_info, timezone=BOGOTA, locale="es", name="Luz", is_name_current=True)
    await actor.submit_request(replace(request, platform_info=info), expect=expect)


async def get_profile(actor: Actor) -> tuple[str, str, str]:
    account = actor.make_request("/help").actor

    def read(tx: UnitOfWork) -> tuple[str, str, str]:
        assert isinstance(account, AccountRef)
        person_id = people.find_person_id(tx, account)
        assert person_id is not None
        person = people.find_person(tx, person_id)
        assert person is not None
        return person.name, person.platform_locale, person.platform_timezone

    return await actor.world.read_db(read)


async def test_zone_keeps_following_the_chat_profile(steering_group: list[Actor]) -> None:
    ben = steering_group[1]
    await send_from_bogota(ben, "/inbox")
    request = ben.make_request("/inbox")
    await ben.submit_request(replace(request, platform_info=replace(request.platform_info, timezone="Asia/Tokyo")))
    assert (await get_profile(ben))[2] == "Asia/Tokyo"


async def test_no_step_of_a_secret_vote_stores_the_profile(steering_group: list[Actor]) -> None:
    ana, ben, *_ = steering_group
    await ana.send('/poll open "Adopt the plan?" votes:secret')
    before = await get_profile(ben)
    for line in ("/vote", "/poll show P-2", "/poll show P-2 ballot", "/vote P-2", "/vote P-2 perhaps"):
        await send_from_bogota(ben, line)
        assert await get_profile(ben) == before, line
    for line in ("/vote P-2 yes", "/vote P-2 withdraw"):
        await send_from_bogota(ben, line, expect="success")
        assert await get_profile(ben) == before, line


async def test_nominating_and_declining_store_no_profile(steering_group: list[Actor]) -> None:
    ana, ben, chi, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    for actor, line in ((ben, "/election nominate @chi"), (chi, "/election withdraw P-2")):
        before = await get_profile(actor)
        await send_from_bogota(actor, line, expect="success")
        assert await get_profile(actor) == before


@pytest.mark.parametrize("line", ["/vote P-3 yes", "/election nominate P-2", "/inbox", "/action done A-9"])
async def test_other_requests_store_the_profile(steering_group: list[Actor], line: str) -> None:
    ana, ben, *_ = steering_group
    await open_nominations(ana, role="facilitator")
    await ana.send('/poll open "Meet in March?"')
    await send_from_bogota(ben, line)
    assert await get_profile(ben) == ("Luz", "es", BOGOTA)


@pytest.mark.parametrize("zone", [pytest.param(BOGOTA, id="like Slack"), pytest.param("", id="like Discord")])
async def test_changing_only_the_hour_chooses_no_language_or_zone(steering_group: list[Actor], zone: str) -> None:
    _, ben, *_ = steering_group
    users = ben.world.simulation.users
    users.locale, users.timezone = "es", zone
    await ben.send("/settings")
    await ben.click("Cambiar ajustes", expect="prompt")
    form = ben.world.last_response
    assert isinstance(form, Form)
    await ben.submit_form(form, **({field.name: field.value for field in form.fields} | {"at": "7"}))
    users.locale, users.timezone = "fr", "Asia/Tokyo"
    await ben.send("/inbox")
    locale = ben.world.last_response.locale
    assert (locale.language, locale.timezone) == ("fr", "Asia/Tokyo")
