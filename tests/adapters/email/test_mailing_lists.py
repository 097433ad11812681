"""Mailing lists as group channels, where replies become comments."""

from __future__ import annotations

import pytest

from bot.models.interactions import Reply
from tests.adapters.email.fake_mailing_list import LIST, MailingList
from tests.adapters.email.imap_server import opened_office
from tests.support.expected_views import as_in_book, written
from tests.support.scenarios.invitations import KAJA, begun, invites
from tests.support.scenarios.mailing_lists import added
from tests.support.site import link_in, text_of

ZOE, MAL = "Zoe Adler <zoe@registry.example>", "Mal Okafor <mal@review.example>"
LATE = "This is late, but it must say how fast to send after a loss."
AGAIN = "No other document says it for a repeat that is lost, too."
QUESTION = "Publish draft-ietf-tcpm-rack-13 as a standard?"


async def test_a_member_who_votes_on_the_list_is_asked(story_url: str) -> None:
    async with opened_office(story_url) as office:
        mailing_list, ana = MailingList(office), await begun(office.site, question="")
        await added(mailing_list, ana)
        await invites(office.site, ana)
        assert (await ana.says('/poll open "Meet in May?" closes:"in 5 days"')).ok
        call = await mailing_list.post(2)
        await mailing_list.hears(f"Kaja Petersen <{KAJA}>", "+1", call)
        confirmation = await office.answer()
        assert (confirmation["To"], confirmation["Subject"]) == (KAJA, "Is this your vote, too?")
        await office.holds()
        assert "Votes so far: 0 of 3" in (await ana.whispers("/poll P-1")).text
        assert "on dnswg" not in (await ana.says("/inbox")).text
        page = await office.site.visitor().reads(link_in(confirmation))
        assert (
            "You voted yes."
            in (await office.site.visitor().presses("Vote", page, **{"f-choice": "yes"})).said
        )
        assert (await ana.says('/call "The plan" parts:"Purpose\nAccess" closes:"in 5 days"')).ok
        assert "1 Purpose\n2 Access" in text_of(await mailing_list.post(4))


@pytest.mark.parametrize("rewrites_from", [False, True])
async def test_a_last_call_on_a_mailing_list(story_url: str, rewrites_from: bool) -> None:
    """Replay the last call of draft-ietf-tcpm-rack-13 from the public archive, with names and wording changed.

    The two-week call opened on 16 November 2020. An outsider raised an issue late, on 4 December, and again
    three days later. On 15 December the response was that the text would change. It became RFC 8985.
    """
    async with opened_office(story_url) as office:
        world, mailing_list = office.site.world, MailingList(office, hides=rewrites_from)
        ana, ben = world.people("ana", "ben")
        for line in (
            '/group create "Clocks WG"',
            "/member import @ana, technical community | @ben, civil society",
            "/group charter propose ietf-rough-consensus",
            f"/group home add {LIST}",
        ):
            assert (await ana.says(line)).ok, line
        question = await mailing_list.post(1)
        assert question["Subject"] == "May a group post here?"
        assert "“Clocks WG”" in text_of(question)
        assert "This list was asked already." in (await ana.says(f"/group home add {LIST}")).text
        code = text_of(question).partition("code=")[2].split()[0]
        assert "Only a coordinator" in (await ben.says(f"/group allow {code}")).text
        assert f"Added: {LIST}." in (await ana.says(f"/group allow {code}")).text

        assert (await ana.says(f'/poll open "{QUESTION}" kind:last-call closes:"in 14 days"')).ok
        call = await mailing_list.post(2)
        assert call["Subject"] == f"Vote by Tue 15 Dec: {QUESTION}"
        assert max(map(len, text_of(call).splitlines())) <= 72
        await mailing_list.hears(MAL, "I reviewed this draft for the directorate. It is ready.", call)
        await world.passes(days=18)
        await mailing_list.hears(ZOE, LATE, call)
        await mailing_list.hears(ZOE, "Who has the slides of last week?")
        await office.holds()
        inbox = await ana.says("/inbox")
        assert f"Zoe Adler ⟦by e-mail, not confirmed⟧, on dnswg: {LATE}" in inbox.text
        assert "Mal Okafor ⟦by e-mail, not confirmed⟧, on dnswg:" in inbox.text
        assert "slides" not in inbox.text
        assert isinstance(world.answer, Reply)
        blocks = world.answer.blocks
        first = next(number for number, block in enumerate(blocks) if "Zoe Adler" in written([block])[0])
        as_in_book("list-comment", blocks[first : first + 2], who="Zoe Adler", reason=LATE, question=QUESTION)
        await world.passes(days=3)
        await mailing_list.hears(ZOE, AGAIN, call)
        await office.holds()
        assert AGAIN in (await ana.says("/inbox")).text
        assert "objection of Zoe Adler" in (await ana.says("/object O-2 treat")).text

        await world.passes(days=8)
        outcome = '/outcome P-1 "rough consensus" "All issues were addressed."'
        assert "An objection has no answer yet" in (await ana.says(outcome)).text
        assert (await ana.says('/object O-2 answer "The text says it now." changes')).ok
        assert (await ana.says(outcome)).ok, "a comment that anybody could have forged holds up nothing"
        await world.passes(minutes=5)
        answers = [post for post in mailing_list.archive if post["In-Reply-To"] == call["Message-ID"]]
        thread = [post for post in answers if "Convenor" in post["From"]]
        posted = [text_of(post) for post in thread]
        assert any("Answer from ana: The text says it now." in post for post in posted)
        assert "Rough consensus" in posted[-1]
        assert {str(post["Subject"]).strip() for post in thread} == {f"Re: {call['Subject']}"}
        weekly = [
            post for post in mailing_list.archive if post["Subject"].startswith("This week in Clocks WG")
        ]
        assert len(weekly) == 3
