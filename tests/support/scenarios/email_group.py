"""A group of six members without a chat platform, set up entirely through links and web forms."""

from dataclasses import dataclass

from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.site import Site, WebClient, WebPage

GROUP_PATH = "/coastal-data-wg"
PURPOSE = "We agree on how coastal sensors publish their data."
REPORT = "Adopt the report on tide gauges?"
REPORT_TEXT = (
    "Thirty-one gauges are old. " * 20
    + """Publish all readings within an hour.
Every gauge sends its readings to the open feed.

Each harbour names one contact.
Their name stands beside the readings.

Old readings stay online for ten years."""
)
PEOPLE = {
    "Femi Ade": "government",
    "Luz Vega": "civil society",
    "Kofi Mensah": "private sector",
    "Ivo Maric": "technical community",
    "Noor Aziz": "government",
}


@dataclass(slots=True)
class EmailGroup:
    """The group "Coastal Data WG", with a web client for each member who has accepted their invitation."""

    site: Site
    hana: WebClient
    """The founder's client."""
    invitations: dict[str, str]
    """Each member's invitation link, by lower-case first name."""
    members: dict[str, WebClient]

    async def create_entity(self, label: str, button: str, **fields: str) -> WebPage:
        """Open the form with a label in the **New** menu as Hana, and submit it."""
        form = await self.hana.click(label, await self.hana.get(GROUP_PATH))
        return await submit_web_form(self.hana, button, form, **fields)


async def submit_web_form(client: WebClient, button: str, form: WebPage, /, **fields: str) -> WebPage:
    """Submit a command's form with the given fields."""
    return await client.click(button, form, **{f"f-{name}": value for name, value in fields.items()})


async def add_group_activity(group: EmailGroup) -> None:
    """Have four members accept their invitations, and fill the group with typical work.

    Afterwards D-2 has been adopted following the call for comments P-2, and M-1 has minutes. P-4 is an open
    call for comments, P-5 a poll with a long text and P-6 a simple poll. M-2 is scheduled, and Luz has an action
    item.
    """
    site, hana, members = group.site, group.hana, group.members
    for name in ("femi", "luz", "kofi", "ivo"):
        members[name] = await sign_in(site, group.invitations[name])
        await members[name].click("Agree", await members[name].get(group.invitations[name]))
    await site.world.advance(hours=49)
    await group.create_entity("Public comment", "Open for comments", question="How should the data be named?")
    await group.create_entity("Meeting", "Schedule meeting", when="tomorrow 14:00")
    await submit_web_form(
        members["luz"], "Submit comment", await members["luz"].get(f"{GROUP_PATH}/P-2"), text="By harbour."
    )
    await submit_web_form(
        hana,
        "Send response",
        await hana.click("Respond", await hana.get(GROUP_PATH)),
        text="Yes.",
        resolution="changes",
    )
    await site.world.advance_to(site.world.now.replace(day=site.world.now.day + 1, hour=11, minute=5))
    for client in (hana, members["femi"], members["luz"]):
        await client.click("Mark me present", await client.get(f"{GROUP_PATH}/M-1"))
    await submit_web_form(
        hana,
        "Add note",
        await hana.get(f"{GROUP_PATH}/ask/minutes.add?meeting=M-1"),
        meeting="M-1",
        text="The harbours want a test.",
    )
    await site.world.advance(days=8)
    await submit_web_form(
        hana,
        "Post poll",
        await hana.get(f"{GROUP_PATH}/ask/poll.open?like=P-2"),
        like="P-2",
        question="Publish the sensor data each month?",
        text="The readings are published on the first day.",
    )
    for client in (hana, *members.values()):
        await submit_web_form(client, "Agree", await client.get(f"{GROUP_PATH}/P-3"))
    await site.world.advance(days=8)
    await group.create_entity(
        "Action item",
        "Add action item",
        text="Write to the small harbours",
        who="Luz Vega",
        due="friday",
        poll="P-3",
    )
    await group.create_entity("Public comment", "Open for comments", question="Which old tide gauges should stay?")
    await group.create_entity("Vote", "Post poll", question=REPORT, text=REPORT_TEXT)
    await group.create_entity("Vote", "Post poll", question="Meet in Mombasa in March?")
    await group.create_entity("Meeting", "Schedule meeting", when="tomorrow 14:00")
    site.mail_server.take_emails()
