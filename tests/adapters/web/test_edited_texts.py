"""A late email reply or confirmation never applies to a text that was edited in the meantime."""

from __future__ import annotations

from tests.adapters.email.imap_server import opened_office
from tests.support.scenarios.invitations import KAJA, begun, invites
from tests.support.scenarios.web_members import founded
from tests.support.site import Site, link_in, text_of


async def test_oui_to_a_translation_that_was_turned_round_is_no_vote(story_url: str) -> None:
    async with opened_office(story_url) as office:
        ana = await begun(office.site, "")
        assert (await ana.says("/settings english")).ok
        assert (await ana.says("/group set language:fr")).ok
        assert (await ana.says('/poll open "Publish the data?"')).ok
        assert (await ana.says('/poll P-1 translate french "Garder les données secrètes ?"')).ok
        _, emails = await invites(office.site, ana)
        assert "Garder les données" in text_of(emails[KAJA])
        assert (await ana.says('/poll P-1 translate french "Publier les données ?"')).ok
        await office.replies(emails[KAJA], "oui")
        assert (await office.answer())["Subject"] == "La question a changé"


async def test_a_stranger_who_confirms_after_an_edit_has_not_signed(site: Site) -> None:
    ana, visitor = site.world.person("ana"), site.visitor()
    await founded(site)
    assert (await ana.says('/call "Keep it open" asks:signatures')).ok
    form = await visitor.reads("/harmattan/ask/poll.sign?poll=P-1")
    filled = {"f-whom": "myself", "f-own_name": "Zoe Adler", "f-own_mail": "zoe@example.org"}
    await visitor.presses("Sign", form, **filled)
    (email,) = site.letters.take()
    assert (await ana.says('/poll P-1 edit "Close it"')).ok
    assert "The letter has just changed." in (await visitor.reads(link_in(email))).said
    assert "Nobody has signed yet." in (await ana.says("/poll P-1")).text
