"""Each kind of request is answered from its email, without a session, and all but everyday answers have a receipt."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pytest

from tests.support.scenarios.emailed_links import (
    add_coordinator_without_chat,
    list_links,
    list_session_links,
    wait_for_link,
)
from tests.support.scenarios.invitations import KAJA, collect_emails, send_invitations
from tests.support.scenarios.web_members import create_web_group
from tests.support.scenarios.web_sessions import submit_command
from tests.support.web.site import Site, get_email_link, get_email_text

Step = str | int | tuple[str, Mapping[str, str]]
"""A line in a chat, as "ana /poll" or "ana#channel /poll"; a number of days; or a command in Kaja's own session."""


@dataclass
class Case:
    """What leads to an email for Kaja, and how she answers it."""

    steps: Sequence[Step]
    labels: Sequence[str]
    """The link in the email, and then each button that she presses."""
    outcome: str
    fields: Mapping[str, str] = field(default_factory=dict)
    """What she enters before the last button."""


CONSENT = 'ana /poll open "Publish?" method:consent closes:"in 9 days"'
OBJECTION = ("objection raise", {"poll": "P-1", "text": "Too soon", "confirmed": "yes"})
RESPONSE: list[Step] = [CONSENT, OBJECTION, 'ana /objection respond O-1 "It is due" resolution:unchanged']
OWN_POLL = ("poll open", {"question": "Publish?", "method": "consent", "closes": "in 9 days"})
TASK = 'ana /action add "Book the room" who:Kaja due:tomorrow'
TURN = 'ana /rotation create facilitator "every monday" pool:"Kaja, ben"'
REMINDER = ("reminder add", {"text": "Call the venue", "when": "in 1 hour"})
MEETING = 'ana /meet "in 3 days"'
APPLICANT = ["ana /group settings joining:approved", "zoe /join government"]
ADVISORY_POLL: list[Step] = [
    "ana /charter propose ietf",
    'ana /poll open "Publish?" closes:"in 15 days"',
    "ana /vote P-1 yes",
    "ben /vote P-1 yes",
    15,
]
DETERMINATION = {"designation": "rough consensus", "rationale": "Nobody objected"}
DETERMINED: list[Step] = [*ADVISORY_POLL, 1, 'ana /decision determine P-1 "rough consensus" "Nobody objected"']
CHALLENGE = 'ben /decision challenge D-1 "It costs too much"'
MAINTAINED = 'ana /decision respond D-1 "It does not"'
OWN_CHALLENGE: list[Step] = [*DETERMINED, ("decision challenge", {"decision": "D-1", "reason": "Too dear"}), MAINTAINED]
CASES = {
    "vote": Case([CONSENT], ["Agree", "Confirm: Agree"], "Your vote: Agree"),
    "ranking": Case(
        ['ana /poll open "Where?" options:"Lima, Accra, Oslo" method:ranked binding:yes'],
        ["Read and vote", "Submit vote"],
        "Your vote",
        {"choice 1": "#2"},
    ),
    "written answer": Case(['ana /poll ask "What is new?"'], ["Answer", "Post answer"], "A grant", {"text": "A grant"}),
    "objection": Case([CONSENT], ["Object", "Post objection"], "Too soon", {"text": "Too soon"}),
    "record": Case(
        ['ana /agreed "Rent the hall" yesterday present:all'],
        ["Dispute", "Dispute"],
        "We did not",
        {"text": "We did not"},
    ),
    "response": Case(
        [OWN_POLL, 'ben /objection raise P-1 "Too soon" confirmed:yes'],
        ["Respond", "Send response"],
        "It is due",
        {"text": "It is due", "resolution": "unchanged"},
    ),
    "resolve": Case(RESPONSE, ["Read and answer", "Yes, I agree"], "Resolved"),
    "maintain": Case(RESPONSE, ["Read and answer", "No, keep my objection"], "Maintained"),
    "reply": Case([OWN_POLL, 'ben /comment P-1 "Which draft?"'], ["Reply", "Reply"], "The last", {"text": "The last"}),
    "chosen time": Case(
        [
            'ana /poll open "Call" method:availability options:"8 december 14:00 | 9 december 14:00"',
            ("poll vote", {"poll": "P-1", "choice": "1"}),
            "ana /poll choose P-1 1",
        ],
        ["Send apologies", "Confirm: Send apologies"],
        "Apologies recorded",
    ),
    "task": Case([TASK], ["Mark as done", "Confirm: Mark as done"], "Done"),
    "task undone": Case([TASK], ["Decline", "Confirm: Decline", "Undo"], "Undone"),
    "extension": Case([TASK], ["Extend due date", "Confirm: Extend due date", "1 week"], "Undo"),
    "other date": Case(
        [TASK],
        ["Extend due date", "Confirm: Extend due date", "Choose another date", "Save"],
        "22 Dec",
        {"due": "2026-12-22"},
    ),
    "turn": Case([TURN], ["Accept", "Confirm: Accept"], "Confirmed"),
    "turn declined": Case([TURN], ["Decline", "Confirm: Decline"], "declined"),
    "swap": Case([TURN], ["Swap turns", "Request swap"], "ben", {"who": "ben"}),
    "reminder": Case([REMINDER], ["Done", "Confirm: Done"], "Call the venue"),
    "one of two reminders": Case(
        [REMINDER, ("reminder add", {"text": "Pay", "when": "in 1 hour"})], ["Tomorrow", "Confirm: Tomorrow"], "Undo"
    ),
    "reminder from another": Case(
        ['ana /remind text:"Bring the map" when:"in 1 hour" to:Kaja'],
        ["Mark as done", "Confirm: Mark as done"],
        "Bring the map",
    ),
    "meeting": Case([MEETING], ["Respond", "Send apologies"], "Apologies recorded"),
    "approval": Case(APPLICANT, ["Approve", "Confirm: Approve"], "zoe"),
    "refusal": Case(APPLICANT, ["Decline request", "Confirm: Decline request"], "zoe"),
    "nomination": Case(
        ['ana /election open "Who leads?" until:2028-12-31', "ana /election nominate P-1 who:Kaja"],
        ["Accept", "Confirm: Accept"],
        "Candidates 1",
    ),
    "outcome": Case(ADVISORY_POLL, ["Determine outcome", "Determine outcome"], "Nobody objected", DETERMINATION),
    "challenge": Case(
        [*ADVISORY_POLL, 1, ("decision determine", {"poll": "P-1", **DETERMINATION}), CHALLENGE],
        ["Maintain outcome", "Maintain outcome"],
        "It does not",
        {"text": "It does not"},
    ),
    "response accepted": Case(OWN_CHALLENGE, ["Accept", "Confirm: Accept"], "accepted"),
    "appeal": Case(OWN_CHALLENGE, ["Appeal", "Appeal"], "It still does", {"reason": "It still does"}),
    "ruling": Case(
        [*DETERMINED, CHALLENGE, MAINTAINED, 'ben /decision appeal D-1 "It does"'],
        ["Confirm outcome", "Confirm outcome"],
        "It stands",
        {"text": "It stands"},
    ),
    "liaison request": Case(
        ["ben#sahel /group create Sahel", 'ben#sahel /liaison send "Can you host?" who:Harmattan due:"30 june"'],
        ["Read and respond", "Respond", "Send response"],
        "In May",
        {"text": "In May"},
    ),
}
WITHOUT_RECEIPT = {
    *("task", "task undone", "extension", "other date", "turn", "turn declined", "swap", "meeting", "chosen time"),
    *("reminder", "one of two reminders", "reminder from another"),
}


@pytest.mark.slow
@pytest.mark.parametrize("kind", CASES)
async def test_request_is_answered_without_a_session(site: Site, kind: str) -> None:
    case = CASES[kind]
    _, kaja = await add_coordinator_without_chat(site)
    for step in case.steps:
        if isinstance(step, str):
            author, _space, line = step.partition(" ")
            name, *channel = author.split("#")
            await site.world.get_actor(name).send(line, *channel)
        elif isinstance(step, int):
            await site.world.advance(days=step)
        else:
            await submit_command(kaja, step[0], **step[1])
    link, *buttons = case.labels
    phone = site.make_client()

    page = await phone.get(await wait_for_link(site, link))
    for number, label in enumerate(buttons, 1):
        assert "Answering for Kaja" in page.visible_text
        assert list_session_links(page) == []
        fields = case.fields if number == len(buttons) else {}
        page = await phone.click(label, page, **{f"f-{name}": value for name, value in fields.items()})

    assert case.outcome in page.visible_text
    assert not phone.http.cookie_jar
    receipts = [email for email in site.mail_server.take_emails() if "Not you?" in get_email_text(email)]
    expected_count = 0 if kind in WITHOUT_RECEIPT else 1
    assert [list_links(email) for email in receipts] == [[("Open Convenor", f"{site.url}/inbox")]] * expected_count


async def test_receipt_names_the_act_and_not_its_side_effect(site: Site) -> None:
    ana, _ = await add_coordinator_without_chat(site)
    await ana.send('/poll open "Publish?" method:consent closes:"in 9 days"')
    link = await wait_for_link(site, "Agree")
    await site.world.get_actor("ben").send('/objection raise P-1 "Too soon" confirmed:yes')
    phone = site.make_client()
    page = await phone.get(link)
    for label in ("Confirm: Agree", "I also object", "I also object"):
        page = await phone.click(label, page)
    assert site.mail_server.take_emails()[-1]["Subject"].startswith("You also object")


async def test_invitee_answers_each_item_of_an_email_with_its_own_link(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await send_invitations(site, ana, f"Kaja <{KAJA}>, civil society")
    await ana.send('/poll open "Publish?" closes:"in 9 days"')
    await ana.send('/action add "Book the room" who:Kaja')
    links = dict(list_links((await collect_emails(site, days=1))[KAJA]))
    phone = site.make_client()
    assert (await phone.click("Mark as done", await phone.get(links["View"]))).toast
    assert (await phone.click("Yes", await phone.get(links["Read and vote"]))).toast
    assert not phone.http.cookie_jar


async def test_voter_chooses_a_stakeholder_group_once(site: Site) -> None:
    ana = await create_web_group(site, is_public=False)
    await ana.send('/poll open "Publish?" closes:"in 9 days"')
    _, emails = await send_invitations(site, ana, f"Kaja <{KAJA}>")
    phone = site.make_client()
    question = await phone.click("Yes", await phone.get(get_email_link(emails[KAJA])))
    site.mail_server.take_emails()
    await phone.click("Send", question, pick="1")
    (receipt,) = site.mail_server.take_emails()
    assert "government" in get_email_text(receipt)
    assert (await phone.click("Send", question, pick="2", expect="refusal")).status == 403


async def test_chair_who_sends_apologies_needs_a_session_to_decline_the_turn(site: Site) -> None:
    _, kaja = await add_coordinator_without_chat(site)
    ana = site.world.get_actor("ana")
    await ana.send('/meet "Call" "every thursday 14:00 starting 10 dec"')
    await ana.send('/rotation create facilitator "every meeting" pool:"Kaja, ben"')
    phone = site.make_client()

    page = await phone.click("Send apologies", await phone.get(await wait_for_link(site, "Respond")))
    assert "To decline the turn, sign in" in page.visible_text

    page = await submit_command(kaja, "meeting apologies", meeting="M-1")
    await kaja.click("Decline turn", page)
    assert "Facilitator: ben" in (await ana.send("/agenda")).text
