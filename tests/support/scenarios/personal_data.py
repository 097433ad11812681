"""A member who leaves personal data everywhere, and a search for that data."""

import re

import sqlalchemy as sa

from bot.errors import ErrorCode
from storage.db.registry import metadata
from storage.session import UnitOfWork
from tests.support.harness import Actor, World

PERSONAL_WORDS = (
    "Leafwise",
    "Polynesia",
    "mouldy",
    "islands",
    "shares",
    "cupboard",
    "kettle",
    "hiking",
    "dentist",
    "sick",
)
"""Words that each occur once in Zoe's profile, statements and reasons."""
SELECT_ALL_BY_TABLE = {name: sa.select(table) for name, table in metadata.tables.items()}


async def list_data_traces(world: World, *words: str) -> set[tuple[str, str]]:
    """Return (table, word) for each of the words that occurs in the database.

    Only whole words match, so that a random key cannot match by chance.
    """
    patterns = {word: re.compile(rf"(?<![\w-]){re.escape(word)}(?![\w-])", re.IGNORECASE) for word in words}

    def query(tx: UnitOfWork) -> set[tuple[str, str]]:
        texts = {
            name: "\n".join(" ".join(map(str, row)) for row in list(tx.exec(select)))
            for name, select in SELECT_ALL_BY_TABLE.items()
        }
        return {(name, word) for name, text in texts.items() for word in words if patterns[word].search(text)}

    return await world.read_db(query)


async def create_personal_data(world: World) -> tuple[Actor, Actor]:
    """Create a group in which Zoe does everything that stores personal data. Return Ana and Zoe."""
    ana, ben, dan, dora, zoe = world.get_actors("ana", "ben", "dan", "dora", "zoe")
    await ana.send('/group create "Tea"')
    lines = (
        (ana, "/member join government"),
        (ana, "/group modules on:disclosures"),
        (zoe, '/member join "civil society" region:Polynesia affiliation:Leafwise'),
        (ben, '/member join "private sector"'),
        (dan, '/member join "civil society"'),
        (dora, '/member join "civil society" role:observer'),
        (ana, "/member role @ben coordinator"),
        (ana, "/member role @zoe facilitator"),
        (zoe, "/settings zone:Nairobi"),
        (zoe, "/settings language:fr"),
        (zoe, "/settings language:en"),
        (zoe, '/disclose "I own shares in tea"'),
        (zoe, '/poll open "Green tea?" closes:"in 3 days"'),
        (zoe, '/poll vote P-1 no reason:"mouldy leaves"'),
        (ana, '/poll open "Which cup?" method:consent'),
        (zoe, '/poll vote P-2 object reason:"It leaves out the islands"'),
        (dan, "/objection support O-1 confirmed:yes"),
        (zoe, '/poll extend P-1 "in 9 days" "The cupboard is closed"'),
        (zoe, '/action add "Wash cups" who:@zoe'),
        (zoe, '/action note A-1 "Delayed by the dentist"'),
        (zoe, '/action add "Dry cups" who:@ben'),
        (zoe, '/action done A-2 note:"While I was at the dentist"'),
        (ana, '/action add "Sell cups" who:@ben'),
        (zoe, '/action cancel A-3 reason:"I was sick"'),
        (zoe, '/reminder add "mend the kettle" "in 20 days" to:me'),
        (zoe, '/reminder add "mend the kettle" "in 20 days" to:@ben'),
        (ana, '/reminder add "Bring cups" "in 20 days" to:@zoe'),
        (ana, '/member remove @dan "for the test"'),
        (zoe, '/member away "in 40 days" "in 50 days"'),
    )
    for actor, line in lines:
        await actor.send(line)
    assert (await zoe.send("/action add due:hiking", expect="refusal")).error_code is ErrorCode.MALFORMED, (
        "the text is kept in a draft"
    )
    return ana, zoe
