"""Every read-only chat command and every suggestion of an entity, as the registry lists them, and the main changes."""

import re
from collections.abc import AsyncIterator, Iterator
from datetime import datetime, timedelta
from functools import partial
from typing import Final

from sqlmodel import col, select

from benchmarks.group_builder import CREATOR, format_voter_name
from benchmarks.width.costs import Cost, Read, RefusedError, measure
from benchmarks.width.group_life import GROUP_ID, NOTES_WORD
from benchmarks.width.samples import Samples, list_short_ids
from bot.contracts.interactions import Reply
from storage import audit
from storage.db.short_ids import get_next_number
from storage.optional.meetings.meetings import Meeting
from storage.rotation.turns import Turn
from storage.session import UnitOfWork
from tests.support.harness import World, format_response

IMPORTED_ITEMS: Final = 30
_FIRST_SHORT_ID: Final = re.compile(r"\b([A-Z])-1\b")
_FURTHER_LINES: Final = {
    "search": ["/search report", f"/search {NOTES_WORD}"],
    "poll list": ["/poll list closed", "/poll list search:report"],
    "poll show": ["/poll show P-1"],
    "decision list": ["/decision list search:report"],
    "action list": ["/action list", "/action list state:done"],
    "report show": ['/report show "last year"'],
    "minutes show": ["/minutes show M-1"],
    "agenda show": ["/agenda show M-1"],
    "audit show": ["/audit show"],
}
"""The cases of a command besides its example."""
_CHANGES: Final = """
ana: /poll open "Adopt the annex?" binding:yes closes:"in 3 days"
voter1: /poll vote {poll} yes
ana: /poll edit {poll} "Adopt the second annex?" confirmed:yes
ana: /poll extend {poll} until:"in 4 days" reason:"More time"
ana: /poll cancel {poll} reason:"Too early" confirmed:yes
ana: /call "Publish annex {round}"
voter1: /objection raise {poll} "It omits the islands."
ana: /objection respond {objection} "They are in part two." unchanged
voter1: /objection withdraw {objection}
ana: /poll open "Tea or coffee?" options:"Tea | Coffee" binding:no
voter1: /poll vote {poll} Tea
ana: /poll close {poll} confirmed:yes
ana: /action add "Ask the islands" who:@voter1 due:tomorrow
voter1: /action note {action} "They have answered."
ana: /action edit {action} due:"in 9 days"
voter1: /action done {action}
voter1: /undo confirmed:yes
ana: /action import items:"{items}" confirmed:yes
ana: /reminder add "Send your notes" "in 2 days" to:group
ana: /agenda add {call} "Outreach {round}" standing:yes
ana: /agenda edit {call} "Outreach {round}" text:"Outreach in region {round}"
voter1: /agenda add {call} "Travel {round} | Budget {round}"
voter1: /agenda postpone {call} "Travel {round}"
ana: /agenda remove {call} "Outreach in region {round}"
ana: /meeting cancel {call} reason:"A clash" series:no confirmed:yes
ana: /undo confirmed:yes
ana: /meeting schedule "Extra call" "in {later} days 15:00"
voter1: /agenda add {meeting} "Island {round}"
ana: /meeting edit {meeting} when:"in {later} days 16:00"
ana: /meeting cancel {meeting} reason:"No need" confirmed:yes
ana: /meeting schedule "Short call" "yesterday 1{round}:00" confirmed:yes
ana: /minutes write {meeting} who:"{attendees}" decisions:"Thank island {round}" notes:"It went well." confirmed:yes
ana: /meeting schedule "Briefing" "yesterday 2{round}:00" confirmed:yes
ana: /minutes write {meeting} who:"{attendees}" notes:"Nothing was decided." confirmed:yes
voter1: /minutes add {meeting} "The slides will follow."
ana: /minutes approve {meeting} confirmed:yes
ana: /election open "Who keeps the books?" member office:"Treasurer {round}" until:"in 300 days"
ana: /poll cancel {poll} reason:"Too early" confirmed:yes
ana: /decision record "Meet {round} times less" yesterday present:"{attendees}"
ana: /rotation create "host {round}" "every tuesday"
ana: /rotation assign {turn} @{stand_in} reason:"A swap"
ana: /undo confirmed:yes
newcomer{round}: /member join government
ana: /member role @newcomer{round} facilitator
ana: /member remove @newcomer{round} reason:"A mistake" confirmed:yes
voter{busy}: /member away "in 20 days"
voter{busy}: /undo confirmed:yes
voter{busy}: /privacy erase confirmed:yes
"""
"""Lines that can be played twice. `{poll}` and its like are the latest short id of their kind.

`{call}` is the next weekly call. The member who is erased is named in all approved minutes.
"""


def list_chat_reads(world: World, samples: Samples) -> Iterator[Read]:
    """Yield a read for each read-only command, and one for the suggestions of each command that takes an entity."""
    for path, signature in world.app.engine.signatures.items():
        if signature.entity_param:
            suggest = partial(world.get_actor(CREATOR).autocomplete, path, signature.entity_param.name)
            yield Read(f"suggestions for /{path}", {text: partial(suggest, text) for text in ("", "report")})
        if signature.command.read_only:
            example = signature.command.example
            lines = [example if isinstance(example, str) else example.source, *_FURTHER_LINES.get(path, ())]
            cases = [case for line in lines for case in _replace_short_id(line, samples)]
            yield Read(f"/{path}", {line: partial(_send, world, CREATOR, line) for line in cases})


def _replace_short_id(line: str, samples: Samples) -> list[str]:
    """Return a line once for each sample that can take the place of its P-1, or the like."""
    match = _FIRST_SHORT_ID.search(line)
    return [line.replace(match[0], short_id) for short_id in list_short_ids(samples, match[1])] if match else [line]


async def measure_changes(world: World, members: int, round_number: int, script: str = _CHANGES) -> AsyncIterator[Cost]:
    """Yield the cost of each change, and of the jobs and messages that follow it at once.

    Raises:
        RefusedError: A command was refused, or logged nothing, as a preview does.
    """
    values = {
        "round": round_number,
        "call": await world.read_db(lambda tx: _find_next_call(tx, world.now)),
        "later": 8 + round_number,
        "busy": 3 + round_number,  # They have had action items every week.
        "items": " | ".join(f"Draft part {round_number}.{part}, @voter2, tomorrow" for part in range(IMPORTED_ITEMS)),
        "attendees": " | ".join(f"@{format_voter_name(number)}" for number in range(members // 2, members - 1)),
    }
    for line in script.strip().splitlines():
        if "{stand_in}" in line:
            values["stand_in"] = await world.read_db(_find_stand_in)
        name, _, text = line.format(**values, **await read_latest_short_ids(world)).partition(": ")
        operation = " ".join(re.findall(r"(?:^/| )([a-z]+)(?= |$)", text)[:2])
        seq = await world.read_db(lambda tx: audit.get_last_seq(tx, GROUP_ID))
        with measure(f"/{operation}", line[:60]) as cost:
            await _send(world, name, text)
            await world.app.store.write(lambda tx: None)  # The reply arrives before its transaction has been timed.
        if seq == await world.read_db(lambda tx: audit.get_last_seq(tx, GROUP_ID)):
            raise RefusedError(f"{line}: it changed nothing")
        yield cost
        with measure(f"jobs after /{operation}", line[:60]) as cost:
            await world.app.scheduler.run_until_idle()
        yield cost


def _find_stand_in(tx: UnitOfWork) -> str:
    """Name a voter whom the lots have not given the latest turn."""
    query = select(Turn).where(Turn.group_id == GROUP_ID).order_by(col(Turn.number).desc()).limit(1)
    holders = {assignment.participant.name for assignment in tx.exec(query).unique().one().assignments}
    return next(name for name in ("voter1", "voter2") if name not in holders)


def _find_next_call(tx: UnitOfWork, now: datetime) -> str:
    query = select(Meeting).where(col(Meeting.template_id).is_not(None), Meeting.starts_at > now)
    return tx.exec(query.order_by(col(Meeting.starts_at)).limit(1)).one().short_id


async def measure_days(world: World, days: int) -> AsyncIterator[Cost]:
    """Yield the cost of each day's jobs, in which polls close, a meeting begins and digests are sent."""
    for _ in range(days):
        with measure(f"jobs until {world.now + timedelta(days=1):%a %d %b}") as cost:
            await world.advance(days=1)
        yield cost


async def read_latest_short_ids(world: World) -> dict[str, str]:
    """Return the latest short id of each kind."""
    kinds = ("poll", "objection", "action", "meeting", "turn")
    return await world.read_db(
        lambda tx: {kind: f"{kind[0].upper()}-{get_next_number(tx, GROUP_ID, kind) - 1}" for kind in kinds}
    )


async def _send(world: World, name: str, line: str) -> None:
    response = await world.dispatch(world.get_actor(name).make_request(line))
    text = format_response(response)  # An adapter would draw it too.
    if not (isinstance(response, Reply) and response.is_successful):
        raise RefusedError(f"{line[:100]}: {text[:300]}")
