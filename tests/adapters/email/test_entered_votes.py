"""A member learns which vote was entered for them, and by whom, whatever becomes of the poll."""

import pytest

from tests.support.harness import Actor
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.site import Site, get_email_text

CLOSE = "/poll close P-1 confirmed:yes"
CANCEL = '/poll cancel P-1 reason:"Too soon" confirmed:yes'
REMOVE = '/member remove Amina reason:"Inactive" confirmed:yes'
MARK_AWAY = '/member away who:Amina until:"in 100 days"'
CLOSE_GROUP = "/group close confirmed:yes"


async def enter_vote(ana: Actor, name: str = "Amina", options: str = "") -> None:
    await ana.send(f'/poll open "Publish?" {options}')
    await ana.send("/vote P-1 yes")
    await ana.send(f"/vote P-1 yes for:{name}")


async def collect_notices(site: Site, **duration: float) -> list[str]:
    await site.world.advance(**duration)
    emails = site.mail_server.take_emails()
    texts = (" ".join(get_email_text(email).split()) for email in emails)
    return [text for text in texts if "ana entered a vote on your behalf" in text]


@pytest.mark.parametrize("ending", [CLOSE, CANCEL])
@pytest.mark.parametrize("minutes_open", [0, 10])
async def test_entered_vote_is_reported_once(site: Site, ending: str, minutes_open: int) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await enter_vote(ana)
    await site.world.advance(minutes=minutes_open)
    await ana.send(ending)

    (notice,) = await collect_notices(site, minutes=10)
    assert "Your vote: Yes" in notice
    assert not await collect_notices(site, days=10)


async def test_invitee_is_told_after_the_close(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await send_invitations(site, ana, f"Kaja <{KAJA}>, civil society")
    await enter_vote(ana, "Kaja")
    await ana.send(CLOSE)

    (notice,) = await collect_notices(site, days=2)
    assert "Your vote: Yes" in notice
    assert "asks for your vote" not in notice


async def test_invitee_is_told_the_vote_while_they_can_replace_it(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await send_invitations(site, ana, f"Kaja <{KAJA}>, civil society")
    await enter_vote(ana, "Kaja")

    (notice,) = await collect_notices(site, days=2)
    assert "Your vote: Yes" in notice


async def test_withdrawn_invitation_ends_all_emails(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await send_invitations(site, ana, f"Amina <{KAJA}>, civil society")
    await enter_vote(ana)
    await ana.send(REMOVE)
    assert not await collect_notices(site, days=2)


@pytest.mark.parametrize("lines", [[REMOVE], [MARK_AWAY], [CLOSE, REMOVE], [CLOSE, MARK_AWAY], [CLOSE, CLOSE_GROUP]])
async def test_coordinator_cannot_prevent_the_notice(site: Site, lines: list[str]) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await enter_vote(ana)
    for line in lines:
        await ana.send(line)

    (notice,) = await collect_notices(site, minutes=10)
    assert "Your vote: Yes" in notice
    assert not await collect_notices(site, days=10)


async def test_removed_member_is_not_sent_a_later_question(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await enter_vote(ana)
    await ana.send(REMOVE)
    await ana.send('/poll edit P-1 question:"Sue her?" confirmed:yes')
    assert not await collect_notices(site, days=10)


async def test_notice_outlasts_an_outage_during_which_the_poll_closes(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    site.mail_server.is_down = True
    await enter_vote(ana)
    await site.world.advance(minutes=10)
    await ana.send(CLOSE)
    site.mail_server.is_down = False
    assert len(await collect_notices(site, days=1)) == 1


async def test_entered_objection_is_reported(site: Site) -> None:
    ana = await create_web_group(site)
    await add_web_member(site)
    await ana.send('/poll open "Publish?" method:consent')
    await ana.send('/vote P-1 object reason:"Too soon" for:Amina')
    assert len(await collect_notices(site, minutes=10)) == 1


async def test_list_of_votes_marks_the_entered_one(site: Site) -> None:
    ana = await create_web_group(site)
    amina = await add_web_member(site)
    await enter_vote(ana)
    await ana.send(CLOSE)

    assert (await ana.send("/poll show P-1 section:votes")).text.count("entered by ana") == 1
    assert "entered by ana" in (await amina.get("/harmattan/P-1")).visible_text
