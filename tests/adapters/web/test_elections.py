"""Elections by email and on the web, in a group without a chat platform."""

from __future__ import annotations

from tests.support.sample_member_lists import OPENSLIDES
from tests.support.scenarios.invitations import HLA, KAJA, begun, letters
from tests.support.scenarios.new_groups import formed
from tests.support.scenarios.offices import accept, cast, finish, open_nominations, refuse
from tests.support.site import Site, link_in, text_of


async def test_people_move_in_stand_vote_and_read_the_result(site: Site) -> None:
    ana = await begun(site)
    await ana.says("/group set public:yes address:harmattan")
    preview = (await ana.says(f"/member import {OPENSLIDES}")).text
    assert "Kaja Petersen (coordinator, Pano)" in preview
    assert "Left out: Old Account (deactivated)" in preview
    await ana.presses("Send invitations")
    invited, visitor = await letters(site), site.visitor()
    for address in (KAJA, HLA):
        await visitor.presses("Yes", await visitor.reads(link_in(invited[address])))
    await letters(site, days=8)

    await ana.says('/member elect "Who leads in 2028?" until:2028-12-31 closes:"in 4 days"')
    nomination_emails = await letters(site, days=1)
    for address in (KAJA, HLA):
        assert "Who leads in 2028?" in text_of(nomination_emails[address])
        visitor = site.visitor()
        page = await visitor.reads(link_in(nomination_emails[address]))
        form = await visitor.presses("Stand", page)
        home = await visitor.reads("/harmattan")
        assert home.said.count("Who leads in 2028?") == 1, "what waits is not listed again"
        assert '<a href="/harmattan/P-2">Who leads in 2028?</a>' in home.text
        assert (
            "You stand" in (await visitor.presses("Stand", form, **{"f-statement": "For members only."})).said
        )
    public = (await site.visitor().reads("/harmattan/P-2")).said
    assert "2 people stand: Kaja Petersen and Hla" in public
    assert "For members only." not in public
    assert "Election P-2 of" in public
    assert "Stand by Sun 13 Dec" in (await site.visitor().reads("/harmattan/polls")).said

    await site.world.passes(days=3)
    ballot_emails = await letters(site, days=1)
    for address in (KAJA, HLA):
        visitor = site.visitor()
        page = await visitor.reads(link_in(ballot_emails[address]))
        form = await visitor.presses("Rank answers", page)
        assert "is counted" in (await visitor.presses("Vote", form, **{"f-choice 1": "#2"})).said
    await ana.says("/vote P-3 Hla")
    result_emails = await letters(site, days=4)
    assert "coordinator until Sun 31 Dec 2028" in text_of(result_emails[HLA])
    assert result_emails[KAJA]["Subject"] == "Elected: Hla"
    assert "Elected: Hla" in text_of(result_emails[KAJA])
    assert "Elected: Hla" in (await site.visitor().reads("/harmattan/P-3")).said
    assert "Hla, until Sun 31 Dec 2028" in (await site.visitor().reads("/harmattan")).said


async def test_no_link_is_made_in_the_name_of_a_coordinator_or_an_elected_member(site: Site) -> None:
    ana, ben = await begun(site), site.world.person("ben")
    await accept(ana, "/member add @ben")
    assert (await ana.says('/member import "Kaja, , coordinator | Hla" send:yes')).ok
    for name in ("Kaja", "Hla"):  # The coordinator sees the link only for members without an address.
        assert (await ana.says(f"/member link who:{name}")).ok
    await formed(site.world)
    assert "Only the members" in (await ana.says("/member link who:Kaja")).text
    assert (await ana.says("/member link who:Hla")).ok
    await accept(ana, "/member replace by:Hla")
    attempts = ("/member link who:Hla", f'/member invite Hla address:"{HLA}"')
    for line in attempts:
        assert "Wait until that is over." in await refuse(ana, line)
    await cast("P-2", "yes", ana, ben)
    await finish(site.world)
    for line in attempts:
        assert "The members elected Hla." in await refuse(ana, line)


async def test_a_voter_by_email_who_was_just_removed_can_still_vote(site: Site) -> None:
    ana = await begun(site)
    await ana.says("/member add @ben")
    await ana.says(f'/member import "Kaja <{KAJA}>" send:yes')
    visitor = site.visitor()
    await visitor.presses("Yes", await visitor.reads(link_in((await letters(site))[KAJA])))
    await letters(site, days=15)
    assert (await ana.says('/member remove Kaja "Critic"')).ok
    await letters(site, days=1)
    assert "Who shall be replaced?" not in (await visitor.reads("/ask/member.replace")).said
    assert (await site.world.person("ben").says("/member replace @ana")).ok
    email = (await letters(site, days=1))[KAJA]
    assert "Shall ben coordinate instead of ana?" in text_of(email)
    visitor = site.visitor()
    page = await visitor.reads(link_in(email))
    assert "is counted" in (await visitor.presses("Yes", page)).said
    assert "1 of 3" in (await ana.says("/poll show P-2")).text
    for address in (
        "/group-1/P-1",
        "/ask/poll.show?group=1&poll=P-1",
        "/ask/poll.list?group=1",
        "/ask/poll.vote?group=1",
    ):
        assert "Shall we publish" not in (await visitor.reads(address)).said


async def test_the_count_of_an_election_is_on_its_page_and_in_json(site: Site) -> None:
    ana = await begun(site, "")
    await ana.says("/group set public:yes address:harmattan")
    await ana.says("/member add @ben @chi @dan @eve")
    _, ben, chi, *others = people = site.world.people("ana", "ben", "chi", "dan", "eve")
    await site.world.passes(days=3)
    await open_nominations(ana, ben, chi, poll="P-1")
    await finish(site.world)
    await cast("P-2", "chi > ben", *people[:3])
    await cast("P-2", "ben > chi", *others)
    await finish(site.world)
    assert "chi beats ben" in (await site.visitor().reads("/harmattan/P-2")).said
    assert (
        '"Pair": "chi beats ben",\n     "For": "3",\n     "Against": "2"'
        in (await site.visitor().reads("/harmattan/P-2.json")).text
    )
