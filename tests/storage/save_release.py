"""Save two groups as this version stores them: `python -m tests.storage.save_release`.

Never change the files of a release. The group of `estuary.play` goes to `tests/data/VERSION/estuary/database.json`.
That of `harbour.play` goes to `tests/data/VERSION/harbour`, where test_saved_group.py finds these files:

- `database.json` gives each table's columns, and then its rows. `backup.db.xz` is a backup of the same moment.
- `export.db.xz` was made at the script's line "# Export".
- `sent.json` has the times and keys, and the buttons of the channel's cards.
- `read.json.xz` has what the API answered Ben, the public audit log, and Kaja's emails.
"""

import asyncio
import json
import lzma
import re
import sqlite3
import sys
from contextlib import closing
from datetime import datetime, timedelta
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from adapters.console.play import run_script_line
from adapters.console.script import parse_script
from bot import __version__
from bot.app.export import export_group
from bot.framework.payloads import encode_payload
from bot.rendering.formatter import format_plain_text
from bot.rendering.plain_text import list_numbered_buttons
from storage.db.database import Database
from storage.services.backup import create_backup
from tests.adapters.email.imap_server import open_reply_mailbox
from tests.support.harness import World
from tests.support.scenarios.web_sessions import sign_in
from tests.support.web.api_client import ApiClient, create_api_client
from tests.support.web.site import SECRET, Site, get_email_link, open_site

SCRIPT = Path(__file__).with_name("harbour.play")
FOLDER = Path(__file__).parents[1] / "data" / __version__
_PARTS_BY_LIST = {
    "actions": [""],
    "decisions": [""],
    "meetings": [""],
    "members": [""],
    "polls": ["", "/votes", "/objections", "/election", "/availability"],
    "rotations": [""],
    "turns": [],
}


def split_script() -> list[str]:
    """Return the script's parts before and after the export."""
    return SCRIPT.read_text(encoding="utf-8").split("# Export\n")


async def play(site: Site, script: str) -> None:
    """Play a script in which every step must succeed. Whoever is invited by email accepts."""
    lines, faults = parse_script(script)
    assert not faults, faults
    for line in lines:
        step = await run_script_line(site.world.simulation, line)
        assert step.is_successful, f"{step.actor_name}: {step.input_line}\n{step.text}"
        if step.input_line == 'press "Send invitations"':
            await site.world.advance(minutes=1)
            await sign_in(site, get_email_link(*site.mail_server.take_emails()))


async def read_api(world: World, api: ApiClient, path: str) -> Any:
    """Return what the API answers, or None if the resource does not exist or is hidden."""
    world.simulation.clock.advance(timedelta(seconds=2))  # The API takes 60 requests a minute.
    answer = await api.get(path)
    assert answer.status in (200, 403, 404, 409, 422), answer.text
    return json.loads(answer.text) if answer.status == 200 else None


async def read_group(world: World, api: ApiClient) -> dict[str, Any]:
    """Return the API's lists and their items, by path."""
    answers = {path: await read_api(world, api, path) for path in (*_PARTS_BY_LIST, "meetings/upcoming", "rules")}
    for name, parts in _PARTS_BY_LIST.items():
        for item in answers[name]["items"]:
            for path in (f"{name}/{item['id']}{part}" for part in parts):
                answers[path] = await read_api(world, api, path)
    return {path: answer for path, answer in answers.items() if answer}


def list_buttons(world: World) -> dict[str, str]:
    """Return the payloads of the buttons in the channel, under keys such as "P-2 Yes"."""
    return {
        f"{short_id[0]} {format_plain_text(button.label, message.content.locale)}": encode_payload(
            button.path, button.values
        )
        for message in world.simulation.recorder.messages.values()
        if not message.channel.is_private and (short_id := re.match(r"[A-Z]-\d+", message.text))
        for button in list_numbered_buttons(message.content.blocks)
    }


def dump_rows(file: Path) -> str:
    """Return the rows of an SQLite file as JSON, each on one line."""
    tables = []
    with closing(sqlite3.connect(file)) as connection:
        query = "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%' ORDER BY name"
        for (name,) in connection.execute(query).fetchall():
            cursor = connection.execute(f'SELECT * FROM "{name}"')
            if rows := cursor.fetchall():
                lines = map(json.dumps, [[column[0] for column in cursor.description], *rows])
                tables.append(f'"{name}": [\n' + ",\n".join(lines) + "\n]")
    return "{\n" + ",\n".join(tables) + "\n}\n"


async def play_and_record(url: str, export_file: Path) -> tuple[dict[str, Any], dict[str, Any]]:
    """Play the script, and return the contents of `sent.json` and `read.json.xz`."""
    before_export, after_export = split_script()
    async with open_reply_mailbox(url) as mailbox:
        site, world = mailbox.site, mailbox.site.world
        await play(site, before_export)
        exported_at = world.now
        export = await asyncio.to_thread(
            export_group, url, "Harbour", export_file, SECRET, exported_at, lambda *_: None
        )
        await play(site, after_export)
        api = await create_api_client(site, world.get_actor("ben"))
        read = {
            "api": await read_group(world, api),
            "log": (await site.make_client().get("/harbour/record.json")).text,
            "emails": [email.as_string(maxheaderlen=998) for email in site.mail_server.take_emails()],
        }
        sent = {
            "saved_at": world.now.isoformat(),
            "exported_at": exported_at.isoformat(),
            "secret_key": SECRET,
            "transfer_key": export.transfer_key,
            "exported_audit_head": export.audit_head,
            "api_token": api.token,
            "buttons": list_buttons(world),
        }
    return sent, read


def save_harbour(folder: Path) -> None:
    """Write the files of Harbour into a new folder."""
    with TemporaryDirectory() as temporary:
        file, backup, export = (Path(temporary, f"{name}.db") for name in ("convenor", "backup", "export"))
        url = f"sqlite:///{file}"
        sent, read = asyncio.run(play_and_record(url, export))
        create_backup(Database(url), backup, datetime.fromisoformat(sent["saved_at"]))
        folder.mkdir(parents=True)
        (folder / "database.json").write_text(dump_rows(file))
        (folder / "sent.json").write_text(json.dumps(sent, indent=2) + "\n")
        (folder / "read.json.xz").write_bytes(lzma.compress(json.dumps(read).encode()))
        for copy in (backup, export):
            (folder / f"{copy.name}.xz").write_bytes(lzma.compress(copy.read_bytes()))


async def play_on_site(url: str, script: str) -> None:
    async with open_site(url) as site:
        await play(site, script)


def save_estuary(folder: Path) -> None:
    """Write the rows of Estuary into a new folder."""
    with TemporaryDirectory() as temporary:
        file = Path(temporary, "convenor.db")
        asyncio.run(play_on_site(f"sqlite:///{file}", SCRIPT.with_name("estuary.play").read_text(encoding="utf-8")))
        folder.mkdir(parents=True)
        (folder / "database.json").write_text(dump_rows(file))


if __name__ == "__main__":
    if FOLDER.exists():
        sys.exit(f"{FOLDER} exists. Set the new version first, or delete the folder if {__version__} is not released.")
    save_harbour(FOLDER / "harbour")
    save_estuary(FOLDER / "estuary")
    sys.stdout.write(f"Saved {FOLDER}\n")
