"""A group posts on a mailing list, and what people answer there are comments."""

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
        people, ana = MailingList(office), await begun(office.site, question="")
        await added(people, ana)
        await invites(office.site, ana)
        assert (await ana.says('/poll open "Meet in May?" closes:"in 5 days"')).ok
        call = await people.post(2)
        await people.hears(f"Kaja Petersen <{KAJA}>", "+1", call)
        asked = await office.answer()
        assert (asked["To"], asked["Subject"]) == (KAJA, "Is this your vote, too?")
        await office.holds()
        assert "Votes so far: 0 of 3" in (await ana.whispers("/poll P-1")).text
        assert "on dnswg" not in (await ana.says("/inbox")).text
        page = await office.site.visitor().reads(link_in(asked))
        assert (
            "You voted yes."
            in (await office.site.visitor().presses("Vote", page, **{"f-choice": "yes"})).said
        )
        assert (await ana.says('/call "The plan" parts:"Purpose\nAccess" closes:"in 5 days"')).ok
        assert "1 Purpose\n2 Access" in text_of(await people.post(4))


@pytest.mark.parametrize("hides", [False, True])
async def test_a_last_call_on_a_mailing_list(story_url: str, hides: bool) -> None:
    """The last call of draft-ietf-tcpm-rack-13, post by post as in the public archive, with other names and words. It
    was asked on 16 November 2020, for two weeks. On 4 December, so late, an issue came from outside, and again three
    days later. On 15 December the answer was that the text changes. It became RFC 8985."""
    async with opened_office(story_url) as office:
        world, people = office.site.world, MailingList(office, hides=hides)
        ana, ben = world.people("ana", "ben")
        for line in (
            '/group create "Clocks WG"',
            "/member import @ana, technical community | @ben, civil society",
            "/group charter propose ietf-rough-consensus",
            f"/group home add {LIST}",
        ):
            assert (await ana.says(line)).ok, line
        question = await people.post(1)
        assert question["Subject"] == "May a group post here?"
        assert "“Clocks WG”" in text_of(question)
        assert "This list was asked already." in (await ana.says(f"/group home add {LIST}")).text
        code = text_of(question).partition("code=")[2].split()[0]
        assert "Only a coordinator" in (await ben.says(f"/group allow {code}")).text
        assert f"Added: {LIST}." in (await ana.says(f"/group allow {code}")).text

        assert (await ana.says(f'/poll open "{QUESTION}" kind:last-call closes:"in 14 days"')).ok
        call = await people.post(2)
        assert call["Subject"] == f"Vote by Tue 15 Dec: {QUESTION}"
        assert max(map(len, text_of(call).splitlines())) <= 72
        await people.hears(MAL, "I reviewed this draft for the directorate. It is ready.", call)
        await world.passes(days=18)
        await people.hears(ZOE, LATE, call)
        await people.hears(ZOE, "Who has the slides of last week?")
        await office.holds()
        inbox = await ana.says("/inbox")
        assert f"Zoe Adler ⟦by e-mail, not confirmed⟧, on dnswg: {LATE}" in inbox.text
        assert "Mal Okafor ⟦by e-mail, not confirmed⟧, on dnswg:" in inbox.text
        assert "slides" not in inbox.text
        assert isinstance(world.answer, Reply)
        shown = world.answer.blocks
        first = next(number for number, block in enumerate(shown) if "Zoe Adler" in written([block])[0])
        as_in_book("list-comment", shown[first : first + 2], who="Zoe Adler", reason=LATE, question=QUESTION)
        await world.passes(days=3)
        await people.hears(ZOE, AGAIN, call)
        await office.holds()
        assert AGAIN in (await ana.says("/inbox")).text
        assert "objection of Zoe Adler" in (await ana.says("/object O-2 treat")).text

        await world.passes(days=8)
        outcome = '/outcome P-1 "rough consensus" "All issues were addressed."'
        assert "An objection has no answer yet" in (await ana.says(outcome)).text
        assert (await ana.says('/object O-2 answer "The text says it now." changes')).ok
        assert (await ana.says(outcome)).ok, "a comment that anybody could have forged holds up nothing"
        await world.passes(minutes=5)
        answers = [each for each in people.archive if each["In-Reply-To"] == call["Message-ID"]]
        thread = [each for each in answers if "Convenor" in each["From"]]
        posted = [text_of(each) for each in thread]
        assert any("Answer from ana: The text says it now." in each for each in posted)
        assert "Rough consensus" in posted[-1]
        assert {str(each["Subject"]).strip() for each in thread} == {f"Re: {call['Subject']}"}
        weekly = [each for each in people.archive if each["Subject"].startswith("This week in Clocks WG")]
        assert len(weekly) == 3
