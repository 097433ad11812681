"""Mailing lists as group channels, where replies become comments."""

from __future__ import annotations

import pytest
from syrupy.assertion import SnapshotAssertion

from bot.contracts.interactions import Reply
from tests.adapters.email.fake_mailing_list import LIST_ADDRESS, FakeMailingList
from tests.adapters.email.imap_server import open_reply_mailbox
from tests.support.chat.notation import format_view, render_notation
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.scenarios.mailing_lists import add_mailing_list
from tests.support.scenarios.web_members import create_web_group
from tests.support.web.site import get_email_link, get_email_text

ZOE, MAL = "Zoe Adler <zoe@registry.example>", "Mal Okafor <mal@review.example>"
LATE_COMMENT = "This is late, but it must say how fast to send after a loss."
SECOND_COMMENT = "No other document says it for a repeat that is lost, too."
QUESTION = "Publish draft-ietf-tcpm-rack-13 as a standard?"


async def test_vote_on_the_list_requires_confirmation(pooled_database_url: str) -> None:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        mailing_list = FakeMailingList(mailbox)
        ana = await create_web_group(mailbox.site, is_public=False)
        await add_mailing_list(mailing_list, ana)
        await send_invitations(mailbox.site, ana)
        await ana.send('/poll open "Meet in May?" closes:"in 5 days"')
        call = await mailing_list.wait_for_post(2)
        await mailing_list.send_post(f"Kaja Petersen <{KAJA}>", "+1", call)
        confirmation = await mailbox.wait_for_email()
        assert (confirmation["To"], confirmation["Subject"]) == (KAJA, "Did you mean to vote?")
        await mailbox.wait_for_mailbox()
        assert "Turnout: 0 of 3" in (await ana.send_dm("/poll P-1")).text
        assert "on the dnswg" not in (await ana.send("/inbox")).text
        page = await mailbox.site.make_client().get(get_email_link(confirmation))
        assert (
            "Your vote: Yes"
            in (await mailbox.site.make_client().click("Vote", page, **{"f-choice": "yes"})).visible_text
        )
        await ana.send('/call "The plan" text:"Purpose and access" closes:"in 5 days"')
        assert "Purpose and access" in get_email_text(await mailing_list.wait_for_post(4))


@pytest.mark.parametrize("rewrites_from", [False, True])
async def test_ietf_last_call_runs_on_a_mailing_list(
    pooled_database_url: str, rewrites_from: bool, snapshot: SnapshotAssertion
) -> None:
    """Replay the last call of draft-ietf-tcpm-rack-13 from the public archive, with names and wording changed.

    The two-week call opened on 16 November 2020. An outsider raised an issue late, on 4 December, and again
    three days later. On 15 December the response was that the text would change. It became RFC 8985.
    """
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        world, mailing_list = mailbox.site.world, FakeMailingList(mailbox, rewrites_from=rewrites_from)
        ana, ben = world.get_actors("ana", "ben")
        for line in (
            '/group create "Clocks WG"',
            "/member import @ana, technical community | @ben, civil society",
            "/charter propose ietf-rough-consensus",
            f"/group channel add {LIST_ADDRESS}",
        ):
            await ana.send(line)
        question = await mailing_list.wait_for_post(1)
        assert question["Subject"] == "Request to post to this mailing list"
        assert "“Clocks WG”" in get_email_text(question)
        assert (
            "A confirmation request has already been sent to this mailing list."
            in (await ana.send(f"/group channel add {LIST_ADDRESS}", expect="refusal")).text
        )
        code = get_email_text(question).partition("code=")[2].split()[0]
        assert "Only a coordinator" in (await ben.send(f"/group allow {code}", expect="refusal")).text
        assert f"Added: {LIST_ADDRESS}." in (await ana.send(f"/group allow {code}")).text

        await ana.send(f'/poll open "{QUESTION}" kind:last-call closes:"in 14 days"')
        call = await mailing_list.wait_for_post(2)
        assert call["Subject"] == f"Vote by Tue 15 Dec: {QUESTION}"
        assert max(map(len, get_email_text(call).splitlines())) <= 72
        await mailing_list.send_post(MAL, "I reviewed this draft for the directorate. It is ready.", call)
        await world.advance(days=18)
        await mailing_list.send_post(ZOE, LATE_COMMENT, call)
        await mailing_list.send_post(ZOE, "Who has the slides of last week?")
        await mailbox.wait_for_mailbox()
        inbox = await ana.send("/inbox")
        assert f"Zoe Adler ⟦by email, unconfirmed⟧ wrote on the dnswg mailing list.\n  {LATE_COMMENT}" in inbox.text
        assert "Mal Okafor ⟦by email, unconfirmed⟧ wrote on the dnswg mailing list." in inbox.text
        assert "slides" not in inbox.text
        assert isinstance(world.last_response, Reply)
        blocks = world.last_response.blocks
        first = next(number for number, block in enumerate(blocks) if "Zoe Adler" in str(render_notation([block])))
        assert format_view(blocks[first : first + 3]) == snapshot(name="list-comment")
        await world.advance(days=3)
        await mailing_list.send_post(ZOE, SECOND_COMMENT, call)
        await mailbox.wait_for_mailbox()
        assert SECOND_COMMENT in (await ana.send("/inbox")).text
        assert (
            "The comment from Zoe Adler will now be treated as an objection"
            in (await ana.send("/comment escalate O-2")).text
        )

        await world.advance(days=8)
        outcome = '/outcome P-1 "rough consensus" "All issues were addressed."'
        assert "An objection is still awaiting a response" in (await ana.send(outcome, expect="refusal")).text
        await ana.send('/objection respond O-2 "The text says it now." changes')
        await ana.send(outcome)  # A comment that anybody could have forged holds up nothing.
        await world.advance(minutes=5)
        answers = [post for post in mailing_list.archive if post["In-Reply-To"] == call["Message-ID"]]
        thread = [post for post in answers if "Convenor" in post["From"]]
        posted = [get_email_text(post) for post in thread]
        assert any("Response from ana: The text says it now." in post for post in posted)
        assert "Rough consensus" in posted[-1]
        assert {str(post["Subject"]).strip() for post in thread} == {f"Re: {call['Subject']}"}
        weekly = [post for post in mailing_list.archive if post["Subject"].startswith("Digest for Clocks WG")]
        assert len(weekly) == 2, "the overdue outcome is not news for the list, so the later weeks have none"


async def test_result_on_the_list_has_the_ai_label(pooled_database_url: str) -> None:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        mailing_list = FakeMailingList(mailbox)
        ana = await create_web_group(mailbox.site, is_public=False)
        await add_mailing_list(mailing_list, ana)
        for line in (
            "/policy set ask:ai",
            '/poll open "Meet in May?" closes:"in 8 days"',
            "/disclose P-1 ai generated",
            "/vote P-1 yes",
        ):
            await ana.send(line)
        await mailbox.site.world.advance(days=20)
        posts = [(post["Subject"], get_email_text(post)) for post in mailing_list.archive]
        assert any(subject.startswith("Re: ") and "AI-generated." in text for subject, text in posts), posts


async def test_new_year_causes_no_empty_digest_in_a_private_group(pooled_database_url: str) -> None:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        mailing_list, world = FakeMailingList(mailbox), mailbox.site.world
        ana = world.get_actor("ana")
        await ana.send('/group create "Tea"')
        await add_mailing_list(mailing_list, ana)
        await world.advance(days=40)
        assert [post["Subject"] for post in mailing_list.archive] == ["Request to post to this mailing list"]


async def test_reply_to_a_question_is_offered_as_an_answer_and_never_published(pooled_database_url: str) -> None:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        mailing_list, site = FakeMailingList(mailbox), mailbox.site
        ana = await create_web_group(site)
        await add_mailing_list(mailing_list, ana)
        await send_invitations(site, ana)
        await ana.send('/ask "Who can review?"')
        question = await mailing_list.wait_for_post(2)
        assert "vote" not in get_email_text(question).lower()
        await mailing_list.send_post(ZOE, "Zanzibar is mine.", question)
        answer = "I know Zanzibar." * 100
        await mailing_list.send_post(f"Kaja Petersen <{KAJA}>", answer, question)
        prompt = await mailbox.wait_for_email()
        await mailbox.wait_for_mailbox()
        assert "Zanzibar" not in (await ana.send("/poll P-1")).text

        kaja = site.make_client()
        form = await kaja.get(get_email_link(prompt))
        assert f"{answer}</textarea>" in form.text
        await kaja.click("Post answer", form, **{"f-text": answer})
        await ana.send('/poll edit P-1 "Who will review?"')
        assert "Zanzibar" in (await ana.send("/poll P-1")).text
        await site.world.advance(days=15)
        assert "Who can review?" in (await site.make_client().get("/harmattan/P-1")).text
        for path in ("P-1", "P-1/comments", "audit.json"):
            assert "Zanzibar" not in (await site.make_client().get(f"/harmattan/{path}")).text
        assert not any(
            "Zanzibar" in get_email_text(post) for post in mailing_list.archive if "Convenor" in post["From"]
        )
