"""A public group with something at every resource of the API, and with texts that only some may read."""

from tests.support.harness import Actor
from tests.support.scenarios.groups import create_group
from tests.support.web.site import Site

EARLY = "Zebrafish"
"""A word in everything from before the group became public."""
CLOSED_REASON, OPEN_REASON = "Tannins", "Caffeine"
OWN_REMINDER, OWN_TIMEZONE = "Dentist", "Kathmandu"
ADDRESS, MEETING_LINK = "kaja@example.org", "https://call.example.org/room"
IDS = {
    "poll": ("P-1", "P-2", "P-3", "P-4"),
    "action": ("A-1", "A-2"),
    "decision": ("D-1", "D-2"),
    "meeting": ("M-1",),
    "member": ("6", "2"),
    "objection": ("O-1",),
    "request": ("Q-1",),
    "reminder": ("N-1",),
    "rotation": ("R-1",),
    "turn": ("T-2",),
}
"""The values for each path parameter. P-3 is open, and P-4 is a closed secret ballot."""
_SCRIPT = f"""
olga: /member join government role:observer
ana: /member import "Kaja <{ADDRESS}>, civil society"
ben: /settings zone:{OWN_TIMEZONE}
ana: /poll "{EARLY} first?"
all: /vote P-1 yes
ana: /poll close P-1 confirmed:yes
ana: /action add "Feed the {EARLY}"
ana: /group settings public:yes
+3
ana: /poll "Green tea?"
all: /vote P-2 yes reason:"{CLOSED_REASON}"
ana: /poll close P-2 confirmed:yes
ana: /poll "Black tea?"
ben: /vote P-3 no reason:"{OPEN_REASON}"
dan: /objection raise P-3 "Too strong"
ana: /poll "White tea?" votes:secret
all: /vote P-4 yes
ana: /poll close P-4 confirmed:yes
ana: /action add "Buy tea"
ana: /meeting schedule "in 9 days" link:{MEETING_LINK}
ana: /rotation create facilitator every:monday
ben: /remind "{OWN_REMINDER}" when:"in 9 days"
"""


async def add_every_resource(site: Site, members: list[Actor]) -> None:
    """Fill the default group of four, and add the observer Olga. Zoe belongs only to another group."""
    await create_group(site.world, name="Coffee", members={"zoe": ""}, channel="#coffee")
    for step in _SCRIPT.strip().splitlines():
        name, _, line = step.partition(": ")
        if not line:
            await site.world.advance(days=int(name))
            continue
        for actor in members if name == "all" else [site.world.get_actor(name)]:
            await actor.send(line)
