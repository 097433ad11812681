"""A group of six members without a chat platform, set up entirely through links and web forms."""

from __future__ import annotations

from dataclasses import dataclass

from tests.support.site import Page, Site, Visitor, link_in
from tests.support.site_snapshot import played_once

AT = "/coastal-data-wg"
PURPOSE = "We agree on how coastal sensors publish their data."
REPORT = "Adopt the report on tide gauges?"
PARTS = """Publish all readings within an hour.
Every gauge sends its readings to the open feed.

Each harbour names one contact.
Their name stands beside the readings.

Old readings stay online for ten years."""
PEOPLE = {
    "Femi Ade": "government",
    "Luz Vega": "civil society",
    "Kofi Mensah": "private sector",
    "Ivo Maric": "technical community",
    "Noor Aziz": "government",
}


@dataclass(slots=True)
class Coastal:
    """The group "Coastal Data WG", with a web client for each member who has accepted their invitation."""

    site: Site
    hana: Visitor
    """The founder's client."""
    invitations: dict[str, str]
    """Each member's invitation link, by lower-case first name."""
    members: dict[str, Visitor]

    async def begins(self, what: str, button: str, **fields: str) -> Page:
        """Open the form with a label on the **New** page as Hana, and submit it."""
        form = await self.hana.presses(what, await self.hana.reads(f"{AT}/new"))
        return await sends(self.hana, button, form, **fields)


async def sends(who: Visitor, button: str, form: Page, /, **fields: str) -> Page:
    """Submit a command's form with the given fields, and assert that it is accepted."""
    page = await who.presses(button, form, **{f"f-{name}": value for name, value in fields.items()})
    assert page.status == 200, page.said
    return page


@played_once
async def started(site: Site) -> Coastal:
    """Create the group and send invitations with a first poll. The group becomes public in two days."""
    hana = site.visitor()
    people = "\n".join(
        f"{name}, {name.split()[0].lower()}@example.org, {stakeholder}"
        for name, stakeholder in PEOPLE.items()
    )
    preview = await sends(
        hana,
        "Continue",
        await hana.reads("/start"),
        name="Coastal Data WG",
        about=PURPOSE,
        rules="consent",
        ask="Meet every month?",
        people=people,
        own_name="Hana Ito",
        own_mail="hana@example.org",
        zone="Nairobi",
    )
    await hana.presses("Send me the link", preview)
    (email,) = site.letters.take()
    await hana.presses("Start and invite", await hana.reads(link_in(email)))
    await site.world.passes(minutes=1)
    links = {
        str(invitation["To"]).partition("@")[0]: link_in(invitation) for invitation in site.letters.take()
    }
    await sends(hana, "Make it public", await hana.reads(f"{AT}/ask/group.set?public=yes"))
    return Coastal(site, hana, links, {})


async def at_work(coastal: Coastal) -> None:
    """Have four members accept their invitations, and fill the group with typical work.

    Afterwards D-2 has been adopted following the call for comments P-2, and M-1 has minutes. P-4 is an open
    call for comments, P-5 a multipart poll and P-6 a simple poll. M-2 is scheduled, and Luz has an action
    item.
    """
    site, hana, members = coastal.site, coastal.hana, coastal.members
    for name in ("femi", "luz", "kofi", "ivo"):
        members[name] = site.visitor()
        await members[name].presses("Agree", await members[name].reads(coastal.invitations[name]))
    await site.world.passes(hours=49)
    await coastal.begins("Call for comments", "Ask everybody", question="How should the data be named?")
    await coastal.begins("Meeting", "Invite 6 people", when="tomorrow 14:00")
    await sends(members["luz"], "Send comment", await members["luz"].reads(f"{AT}/P-2"), text="By harbour.")
    await sends(
        hana,
        "Send answer",
        await hana.presses("Answer", await hana.reads(AT)),
        text="Yes.",
        resolution="changes",
    )
    await site.world.passes_until(site.world.now.replace(day=site.world.now.day + 1, hour=11, minute=5))
    for client in (hana, members["femi"], members["luz"]):
        await client.presses("I am here", await client.reads(f"{AT}/M-1"))
    await sends(
        hana,
        "Add note",
        await hana.reads(f"{AT}/ask/meeting.note?meeting=M-1"),
        meeting="M-1",
        text="The harbours want a test.",
    )
    await site.world.passes(days=8)
    await sends(
        hana,
        "Ask 6 people",
        await hana.reads(f"{AT}/ask/poll.open?like=P-2"),
        like="P-2",
        question="Publish the sensor data each month?",
        text="The readings are published on the first day.",
    )
    for client in (hana, *members.values()):
        await client.presses("Agree", await client.reads(f"{AT}/P-3"))
    await site.world.passes(days=8)
    await coastal.begins(
        "Action", "Add action", text="Write to the small harbours", who="Luz Vega", due="friday", poll="P-3"
    )
    await coastal.begins("Call for comments", "Ask everybody", question="Which old tide gauges should stay?")
    await coastal.begins(
        "Question", "Ask 6 people", question=REPORT, text="Thirty-one gauges are old.", parts=PARTS
    )
    await coastal.begins("Question", "Ask 6 people", question="Meet in Mombasa in March?")
    await coastal.begins("Meeting", "Invite 6 people", when="tomorrow 14:00")
    site.letters.take()


@played_once
async def in_the_midst(site: Site) -> Coastal:
    """Create the group and fill it with typical work."""
    await at_work(group := await started(site))
    return group
