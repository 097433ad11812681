"""However a delegate answers, her vote replaces a colleague's only after she was asked."""

import pytest

from bot.domain.polls.methods import VotingMethod
from tests.adapters.email.imap_server import ReplyMailbox
from tests.integration.test_every_way_of_answering import (
    BY_CHAT,
    BY_EMAIL,
    METHODS,
    Answers,
    create_group,
    list_labels,
    mailbox,
    make_choice,
    read_poll,
    read_votes,
)
from tests.support.web.site import get_email_text

__all__ = ["mailbox"]


@pytest.mark.parametrize(
    "method", [each for each in METHODS if each.traits.is_decided_by_count and each is not VotingMethod.AVAILABILITY]
)
async def test_no_way_of_answering_replaces_a_vote_unasked(mailbox: ReplyMailbox, method: VotingMethod) -> None:
    site = mailbox.site
    browser = await create_group(site)
    ana, typed = site.world.get_actors("ana", "typed")
    await ana.send(f'/charter propose majority overrides:"affiliation_cap=1 | methods={method}"')
    for name in ("ana", *BY_CHAT, *BY_EMAIL):
        await ana.send(f"/member add {name} affiliation:Benco")
    options = f'options:"{" | ".join(list_labels(method)[:3])}"' if method.has_custom_options else ""
    await ana.send(f'/poll "Shall we pay?" method:{method} binding:yes closes:"in 5 days" {options}')
    await site.world.advance(hours=27)
    await site.world.get_actor("applicant").send("/join government")
    sent = (email for email in site.mail_server.take_emails() if "Shall we pay?" in get_email_text(email))
    answers = Answers(
        mailbox, browser, await read_poll(site), {str(each["To"]).partition("@")[0]: each for each in sent}
    )
    await answers.prepare()
    await ana.send(f"/vote P-1 {make_choice(method)}")

    ways = await answers.give_all()

    assert await read_votes(site) == {"ana": answers.choice}
    if "reply" in ways:
        await site.world.advance(minutes=5)
        assert any("ana has already voted for Benco" in get_email_text(each) for each in site.mail_server.take_emails())
    assert "for Benco" in (await typed.send_and_confirm(f"/vote P-1 {answers.choice}")).text
    assert await read_votes(site) == {"typed": answers.choice}
