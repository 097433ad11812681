"""An answer that was prepared before an edit never counts for something else, however it arrives.

The methods and the texts that can be edited come from the code's own lists.
"""

import re
from collections.abc import AsyncIterator, Callable
from dataclasses import dataclass, replace
from email.message import EmailMessage
from pathlib import Path

import pytest

from bot.contracts.interactions import RequestSource
from bot.domain.polls.extra_texts import EXTRA_TEXT_NAMES
from bot.domain.polls.methods import OPEN_CALL_METHODS, BallotType, VotingMethod
from bot.framework.payloads import decode_payload
from commands.polls.selectors.read_models import make_ballot
from commands.polls.views.email_votes import list_email_vote_choices, make_answer_buttons
from storage.polls import ballots
from storage.polls.polls import Poll
from tests.adapters.email.imap_server import ReplyMailbox, open_reply_mailbox
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.api_client import create_api_client
from tests.support.web.site import Site, WebClient, get_email_link, get_email_text, parse_email_html
from tests.support.web.site_snapshot import cached_site_setup

ROOT = Path(__file__).parents[2]
METHODS = [method for method in VotingMethod if method not in OPEN_CALL_METHODS and method is not VotingMethod.ANSWERS]
PLACES = ("Graz", "Hue", "Izmir", "Jena")
TIMES = tuple(f"{day} june 2027 10:00" for day in (20, 21, 22, 19))
BY_EMAIL = ("tab", "link", "reply", "entered")
BY_CHAT = ("button", "typed", "api", "unversioned")

WORDINGS = {"question": '"Shall we pay more?"', "text": '"It costs 5000."', "link": "https://example.org/second"}
OPTION_EDITS: dict[str, Callable[[tuple[str, ...]], str]] = {
    "remove": lambda labels: "/poll remove P-1 #1",
    "add": lambda labels: f'/poll add P-1 "{labels[3]}"',
    "replace": lambda labels: f'/poll edit P-1 options:"{labels[1]} | {labels[2]} | {labels[3]}"',
}
CASES = [
    (method, edit)
    for method in METHODS
    for edit in ("none", "question", *EXTRA_TEXT_NAMES, *(OPTION_EDITS if method.has_custom_options else ()))
]


@pytest.fixture
async def mailbox(pooled_database_url: str) -> AsyncIterator[ReplyMailbox]:
    async with open_reply_mailbox(pooled_database_url) as mailbox:
        yield mailbox


def list_labels(method: VotingMethod) -> tuple[str, ...]:
    return TIMES if method is VotingMethod.AVAILABILITY else PLACES


def make_choice(method: VotingMethod, number: int = 2) -> str:
    """Return the first fixed choice, or a vote for the option with a number."""
    if method.traits.ballot_type is BallotType.RATINGS:
        return f"#{number}={'yes' if method is VotingMethod.AVAILABILITY else 4}"
    return f"#{number}" if method.has_custom_options else method.traits.fixed_choices[0]


async def read_poll(site: Site) -> Poll:
    return await site.world.read_db(lambda tx: tx.get_one(Poll, 1))


async def read_votes(site: Site) -> dict[str, str]:
    """Return the choice of each ballot that counts, without the times that are still unanswered."""
    votes = await site.world.read_db(lambda tx: ballots.list_named_votes(tx, 1, 0, 100))
    return {vote.name.lower(): re.sub(r"#\d=unanswered", "", vote.choice).strip("|") for vote in votes}


@cached_site_setup
async def create_group(site: Site) -> WebClient:
    """Create a group with a member for each way of answering, and return the browser of the one with a tab."""
    ana = site.world.get_actor("ana")
    await ana.send('/group create "WG" zone:UTC')
    await ana.send("/group modules on:all")
    await ana.send("/group settings joining:approved confirmed:yes", expect="any")
    await ana.send("/member import " + " | ".join(f"@{name}, government" for name in BY_CHAT))
    await ana.send("/member import " + " | ".join(f"{name} <{name}@example.org>, civil society" for name in BY_EMAIL))
    await ana.click("Send invitations")
    await site.world.advance(minutes=5)
    links = {str(email["To"]).partition("@")[0]: get_email_link(email) for email in site.mail_server.take_emails()}
    clients = {name: await sign_in(site, link) for name, link in links.items()}
    await site.world.advance(days=1)
    site.mail_server.take_emails()
    return clients["tab"]


@cached_site_setup
async def post_poll(site: Site, method: VotingMethod) -> None:
    """Post a poll that is emailed, and leave an applicant's vote waiting."""
    options = f'options:"{" | ".join(list_labels(method)[:3])}"' if method.has_custom_options else ""
    await site.world.get_actor("ana").send(
        f'/poll "Shall we pay?" text:"It costs 100." method:{method} binding:no closes:"in 5 days" {options}'
    )
    await site.world.advance(hours=27)
    await site.world.get_actor("applicant").send("/join government")
    await site.world.get_actor("applicant").send(f"/vote P-1 {make_choice(method)}", expect="any")


@dataclass
class Answers:
    """The same answer, prepared in every way while the poll is as it opened."""

    mailbox: ReplyMailbox
    browser: WebClient
    poll: Poll
    emails: dict[str, EmailMessage]

    async def prepare(self) -> None:
        self.tab = await self.browser.get("/~1/P-1")
        self.choice = make_choice(self.poll.method)

    async def give_all(self) -> set[str]:
        """Give the answer in each way that the method has, and return the names of these ways."""
        ways = {*BY_CHAT, *BY_EMAIL, "applicant"}
        if not make_answer_buttons(self.poll):
            ways.remove("link")
        if not list_email_vote_choices(self.poll):
            ways.remove("reply")
        for way in sorted(ways):
            await getattr(self, f"give_{way}")()
        return ways

    def get_actor(self, name: str):
        return self.mailbox.site.world.get_actor(name)

    async def give_button(self) -> None:
        actor = self.get_actor("button")
        arguments = {"group": "1", "poll": self.poll.key, "choice": self.choice, "hash": self.poll.current_text_digest}
        click = replace(
            actor.make_request("/vote"), source=RequestSource.CLICK, path="poll vote", line="", arguments=arguments
        )
        await actor.submit_request(click, expect="any")

    async def give_typed(self) -> None:
        await self.get_actor("typed").send(f"/vote P-1 {self.choice}", expect="any")

    async def give_entered(self) -> None:
        await self.get_actor("ana").send(f"/vote P-1 {self.choice} for:entered", expect="any")

    async def give_applicant(self) -> None:
        await self.get_actor("ana").send("/member approve @applicant")

    async def give_api(self) -> None:
        await self._post("api", version=self.poll.current_text_digest)

    async def give_unversioned(self) -> None:
        await self._post("unversioned")

    async def _post(self, name: str, **values: str) -> None:
        api = await create_api_client(self.mailbox.site, self.get_actor(name))
        ballot = make_ballot(self.poll, self.choice).model_dump()
        response = await api.post("polls/P-1/votes", {"ballot": ballot, **values}, expect="any")
        assert response.status < 300 or response.status == 409, response.text

    async def give_tab(self) -> None:
        buttons = [button["value"] for button in self.tab.dom.select("button[name=press]")]
        votes = [value for value in buttons if "vote" in value and self.poll.current_text_digest in value]
        direct = [value for value in votes if decode_payload(value)[1].get("choice") == self.choice]
        fields = {"press": direct[0]} if direct else {"press": votes[0], "f-choice": self.choice}
        await self.browser.post("/do", {"once": self.tab.form_token, **fields}, expect="any")

    async def give_link(self) -> None:
        links = (link["href"] for link in parse_email_html(self.emails["link"]).select("a[href]"))
        client = self.mailbox.site.make_client()
        page = await client.get(next(url for url in links if f"choice={self.choice.replace('#', '%23')}" in url))
        if confirm := [button.text for button in page.dom.select("button") if button.text.startswith("Confirm:")]:
            await client.click(confirm[0], page, expect="any")
        else:
            assert "The poll has changed since this email was sent" in page.visible_text

    async def give_reply(self) -> None:
        await self.mailbox.deliver(self.mailbox.make_reply(self.emails["reply"], self.choice.lstrip("#")))
        await self.mailbox.wait_for_mailbox()


@pytest.mark.parametrize(("method", "edit"), CASES)
async def test_answer_counts_only_for_what_was_seen(mailbox: ReplyMailbox, method: VotingMethod, edit: str) -> None:
    site = mailbox.site
    browser = await create_group(site)
    await post_poll(site, method)
    sent = (email for email in site.mail_server.take_emails() if "Shall we pay?" in get_email_text(email))
    before = await read_poll(site)
    answers = Answers(mailbox, browser, before, {str(email["To"]).partition("@")[0]: email for email in sent})
    await answers.prepare()

    ana = site.world.get_actor("ana")
    if edit in OPTION_EDITS:
        await ana.send(OPTION_EDITS[edit](list_labels(method)), expect="any")
        if edit == "replace":
            await ana.click("Change options")
        assert (await read_poll(site)).options != before.options
    elif edit != "none":
        await ana.send(f"/poll edit P-1 {edit}:{WORDINGS[edit]} confirmed:yes")
    ways = await answers.give_all()

    after = await read_poll(site)
    is_call_link = edit == "link" and method is VotingMethod.AVAILABILITY
    if edit == "none" or is_call_link or (edit == "add" and method is not VotingMethod.AVAILABILITY):
        # An email that lacked an option preselects nothing, so that its reader sees the new one.
        counted = ways - {"link"} if edit == "add" else ways
        assert await read_votes(site) == dict.fromkeys(counted, answers.choice)
    elif edit in OPTION_EDITS:
        meant = make_choice(method, after.options.index(before.options[1]) + 1)
        # Replacing the first time by an earlier one leaves the second its number.
        counted = {"typed", "unversioned", "entered", "applicant"} if meant == answers.choice else ()
        assert await read_votes(site) == dict.fromkeys(counted, meant)
    else:
        assert await read_votes(site) == {}
        await site.world.get_actor("typed").send_and_confirm(f"/vote P-1 {answers.choice}")
        assert await read_votes(site) == {"typed": answers.choice}, "one press confirms it"


def list_modules_with(pattern: str) -> set[str]:
    paths = (path for package in ("adapters", "bot", "commands", "storage") for path in (ROOT / package).rglob("*.py"))
    return {path.relative_to(ROOT).as_posix() for path in paths if re.search(pattern, path.read_text())}


def test_only_the_gate_issues_ballot_papers() -> None:
    assert list_modules_with(r"(?<!class )(?<!\.)\bBallotPaper\(") == {"commands/polls/services/voting/gate.py"}


def test_only_the_ballot_box_stores_ballots() -> None:
    assert list_modules_with(r"\.cast_(secret_)?ballot\(") == {"commands/polls/services/voting/ballot_box.py"}
