"""A public group with open and adopted polls, an objection, an overdue action item and a rotation.

The user-written texts are as hostile and as long as possible, and some are in Arabic.
"""

from tests.support.harness import World
from tests.support.snapshot import cached_setup

HOSTILE = """<script>alert(1)</script> "><img src=x onerror=alert(1)> javascript:alert(1) &amp; {0} %s"""
LONG_QUESTION = (
    "Which of these twelve sessions should open the forum, so that people who join by phone, by radio relay or over a"
    " shared connection can follow all of it and put questions live?"
)
UNBREAKABLE_WORD = "x" * 60
"""A word too long to fit on a narrow page without being broken."""
_TOPICS = "Access|Cables|Names|Radio|الوصول|اللغات|Youth|Trust|Costs|Law|Maps"

_SCRIPT = f"""
ana: /group create "Programme Committee" rules:consent stakeholders:none zone:Accra
ana: /group settings stakeholders:"government|private sector|civil society|technical community|academia|media|youth"
ana: /member join government
ana: /poll open "Written for the group alone" closes:"in 5 days"
ana: /group settings public:yes address:harmattan
+49
ana: /poll edit P-1 "Changed for the group alone" confirmed:yes
ben: /member join "private sector"
chi: /member join "civil society"
dee: /member join "technical community"
ana: /rotation create facilitator every:"every 4 weeks" starts:"in 4 days"
ana: /poll open "Hold every session in four languages" text:{HOSTILE.replace('"', "'")!r} closes:"in 4 days"
ben: /objection raise P-2 "Who pays for the other two? https://example.org/budget"
ana: /objection respond O-1 "The common fund." changes
ben: /objection resolve O-1
ben: /poll vote P-2 agree "for my eyes only"
ana: /poll vote P-2 agree
chi: /poll vote P-2 agree
dee: /poll vote P-2 stand-aside
+120
ben: /decision minority D-1 "بعد ذلك يجب أن يدفع شخص آخر، مثل Harmattan Fund."
ana: /action add "اطلبوا عروضا من ثلاثة مترجمين" who:ben due:tomorrow
+72
ana: /poll open "{LONG_QUESTION}" options:"{UNBREAKABLE_WORD}|{_TOPICS}" closes:"in 7 days"
ben: /poll vote P-3 1
ana: /poll open "<script>alert(1)</script> and a | bar" closes:"in 7 days"
"""

PAGES = (
    "/harmattan",
    "/harmattan/polls",
    "/harmattan/decisions",
    "/harmattan/decisions?search=nothing",
    "/harmattan/actions",
    "/harmattan/rotation",
    "/harmattan/rules",
    "/harmattan/rules?all=yes",
    "/harmattan/audit",
    "/harmattan/audit?hash=abc",
    "/harmattan/meetings",
    "/harmattan/reports",
    "/harmattan/P-2",
    "/harmattan/P-3",
    "/harmattan/P-4",
    "/harmattan/D-1",
    "/harmattan/O-1",
    "/harmattan/subgroups",
    "/harmattan/A-1",
    "/harmattan/R-1",
    "/harmattan/T-1",
    "/convenor",
)
"""URLs are permanent: each of these must keep working in all later versions."""


@cached_setup
async def populate_public_group(world: World) -> None:
    """Create the group and run its script."""
    for line in filter(None, _SCRIPT.splitlines()):
        if line.startswith("+"):
            await world.advance(hours=int(line))
            continue
        name, _, text = line.partition(": ")
        await world.get_actor(name).send(text)
