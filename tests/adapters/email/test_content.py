"""The subjects, answer buttons and layout of emails."""

import re
from email.message import EmailMessage
from typing import Literal

import pytest

from tests.support.scenarios.web_members import add_web_member, create_web_group
from tests.support.web.browser import Browser, list_accessibility_violations
from tests.support.web.screen_size import check_screen_size
from tests.support.web.site import Site, get_email_html, get_email_link, get_email_text, parse_email_html


@pytest.fixture(autouse=True)
async def group(site: Site) -> None:
    await create_web_group(site)
    await add_web_member(site)


async def receive_email(site: Site, *lines: str) -> EmailMessage:
    """Send commands as Ana, and return the last email that Amina receives within a day."""
    for line in lines:
        await site.world.get_actor("ana").send(line)
    await site.world.advance(days=1)
    return site.mail_server.take_emails()[-1]


def get_answer_links(email: EmailMessage) -> dict[str, str]:
    return {link.text: link["href"] for link in parse_email_html(email).select("a[href*='?choice=']")}


@pytest.mark.parametrize(
    ("options", "answer", "confirmation"),
    [
        ("", "No", "Your vote: No"),
        ('options:"Lima, Accra"', "Accra", "Accra"),
        ("method:consent", "Object", "objection"),
    ],
)
async def test_answer_link_preselects_but_never_votes(site: Site, options: str, answer: str, confirmation: str) -> None:
    email = await receive_email(site, f'/poll open "Tea?" closes:"in 5 days" {options}')
    ana = site.world.get_actor("ana")
    before = (await ana.send("/poll show P-1")).text
    links = get_answer_links(email)
    for url in links.values():
        assert url.startswith(f"{get_email_link(email)}?"), "one token, so a forwarded email has no unused link"
        await site.make_client().get(url)
    assert (await ana.send("/poll show P-1")).text == before

    amina = site.make_client()
    assert "Confirm:" not in (await amina.get(f"{get_email_link(email)}?choice=unknown")).text
    ballot = await amina.get(links[answer])
    assert "Answering for Amina Diallo" in ballot.visible_text
    if answer == "Object":
        page = await amina.click("Post objection", ballot, **{"f-text": "It is too far."})
    else:
        page = await amina.click(f"Confirm: {answer}", ballot)
    assert confirmation in page.visible_text
    assert (await ana.send("/poll show P-1")).text != before


async def test_secret_vote_is_never_part_of_a_link(site: Site) -> None:
    email = await receive_email(site, '/poll open "Tea?" closes:"in 5 days" votes:secret')
    assert not get_answer_links(email)
    assert "Read and vote" in parse_email_html(email).text


async def test_subject_names_the_most_urgent_item(site: Site) -> None:
    email = await receive_email(site, '/poll open "Tea?" closes:"in 9 days"', '/poll open "Cake?" closes:"in 5 days"')
    assert email["Subject"] == "Vote by Tue 8 Dec: Cake? (and 1 more)"


@pytest.mark.parametrize("language", ["en", "ar"])
async def test_vote_result_and_digest_read_well_on_a_phone(site: Site, browser: Browser, language: str) -> None:
    names = ("ben", "chloe", "diego", "efua", "femi", "gita")
    voters = site.world.get_actors(*names)
    for index, voter in enumerate(voters):
        await voter.send("/join government" if index < 3 else '/join "civil society"')
    ana = site.world.get_actor("ana")
    await ana.send("/group settings public:no")
    if language != "en":
        await ana.send(f"/group settings language:{language}")
    vote = await receive_email(site, '/poll open "Endorse the shared-spectrum statement?" closes:"in 5 days"')
    for voter, choice in zip(voters, ("yes", "yes", "no", "yes", "yes", "abstain"), strict=True):
        await voter.send(f"/vote P-1 {choice}")
    await site.world.advance(days=5)
    result = site.mail_server.take_emails()[-1]
    await ana.send('/action add "Send the pilot budget" who:@ben due:tomorrow')
    await ana.send('/poll open "Adopt the work plan?" closes:"in 20 days"')
    for voter in voters[3:]:
        await voter.send("/vote P-2 yes")
    await site.world.advance(days=6)
    digest = site.mail_server.take_emails()[-1]
    if language == "en":
        assert f"{site.url}/account" in parse_email_html(vote).hrefs
        assert "sign-in link" in (await site.make_client().get("/account")).visible_text
        assert "6 of 8 voted." in get_email_text(result)
        assert "pilot budget" not in get_email_html(digest) + parse_email_html(digest).text, (
            "it is another member's task"
        )
        assert "2 yes and 1 no" in parse_email_html(result).text
        assert re.search("Government +2 +1 ", get_email_text(result))
    assert (parse_email_html(result).text.count("●"), parse_email_html(result).text.count("○")) == (6, 2)

    schemes: tuple[Literal["light", "dark"], ...] = ("light", "dark")
    async with browser.open_page(width=320) as page:
        for email in (vote, result, digest):
            assert not parse_email_html(email).select("img, svg")
            await page.set_content(get_email_html(email))
            assert await page.evaluate("document.documentElement.scrollWidth") == 320
            for scheme in schemes:
                await page.emulate_media(color_scheme=scheme)
                assert not await list_accessibility_violations(page)


async def test_notice_of_an_entered_vote_states_it_below_the_subject(site: Site) -> None:
    email = await receive_email(site, '/poll open "Meet where?" Lima, Accra', '/vote P-1 Accra for:"Amina Diallo"')
    assert "Your vote: Accra." in get_email_text(email)
    assert "Accra" not in email["Subject"]


async def test_long_proposal_has_an_excerpt_without_answers_and_a_short_subject(site: Site) -> None:
    text = "We publish.\n\n" + "More words. " * 200
    email = await receive_email(site, f'/poll open "{"Adopt it? " * 12}" text:"{text}" closes:"in 5 days"')
    assert re.fullmatch(r"Vote by Tue 8 Dec: Adopt.{50,55}…", email["Subject"])
    assert [parse_email_html(email).text.count(words) for words in ("We publish.", "More words", "Read all")] == [
        1,
        0,
        1,
    ]
    assert not get_answer_links(email)


async def test_emails_and_invitation_keep_their_budgets(site: Site, browser: Browser) -> None:
    ana = site.world.get_actor("ana")
    text = (
        "## Purpose\nOperators publish timetable and ridership data under an open licence.\n\n## Commitments\n"
        "1. Timetables are published **within 7 days** of a change.\n2. Ridership is published every month.\n"
        "3. The policy is reviewed after one year.\n\nSee the [background paper](https://example.org/paper)."
    )
    await ana.send("/member import Sofia Rossi <sofia@example.org>, private sector")
    await ana.click("Send invitations")
    invitation = await receive_email(site)
    async with browser.open_page(width=390) as page:
        await page.goto(get_email_link(invitation))
        await check_screen_size(page, 35, 7)
        assert not await list_accessibility_violations(page)
        await page.get_by_role("button", name="Accept invitation").click()
        await page.get_by_text("Welcome, Sofia Rossi").wait_for()
        await ana.send('/member remove "Sofia Rossi" "A mistake." confirmed:yes')

        await site.world.advance(days=3)
        draft = await receive_email(site, f'/poll draft "Adopt the data-sharing policy?" text:"{text}" method:consent')
        vote = await receive_email(site, '/poll start P-1 closes:"22 december 18:00"')
        amina = site.make_client()
        await amina.click("Confirm: Agree", await amina.get(get_answer_links(vote)["Agree"]))
        receipt = site.mail_server.take_emails()[-1]
        edited = text.replace("month", "quarter")
        confirm = await receive_email(site, f'/poll edit P-1 text:"{edited}" reason:"As Ben asked." confirmed:yes')
        await ana.send('/poll open "Publish the register of stops?" closes:"12 december"')
        await ana.send('/poll open "Meet in February?" closes:"21 december 9:00"')
        await ana.send('/action add "Book the room" who:"Amina Diallo" due:"16 december"')
        await site.world.advance(days=3)
        weekly = await receive_email(site)
        assert weekly["Subject"] == "Confirm your vote by Tue 22 Dec: Adopt the data-sharing policy?"
        await page.goto("about:blank")  # The site forbids inline styles.
        for email, words, controls in ((draft, 71, 4), (confirm, 95, 4), (weekly, 131, 8), (receipt, 54, 1)):
            await page.set_content(get_email_html(email))
            await check_screen_size(page, words, controls)
