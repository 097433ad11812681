"""Saves what this version writes, so that every later version is tested with it.

Run `python -m tests.storage.make_release` once for each release. docs/development/storage.md describes the files.
"""

from __future__ import annotations

import asyncio
import gzip
import json
import sys
from datetime import datetime
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from bot import __version__
from bot.app.export import export_group
from bot.framework.payloads import encode_payload
from commands.governance.charters.selectors import load_presets
from storage.db.database import MIGRATIONS_DIR, Database
from storage.services.backup import create_backup
from tests.storage.migration_fixtures import RELEASES_DIR, fill_database, write_dump
from tests.storage.stored_formats import list_formats
from tests.support.harness import World
from tests.support.scenarios.invitations import KAJA, send_invitations
from tests.support.web.site import SECRET, get_email_link, open_site

ROOT = Path(__file__).parents[2]


async def write_release(folder: Path, filled: Path, now: datetime) -> None:
    """Leave work unfinished in a database from `fill_database`, and write the files of a release."""
    url = f"sqlite:///{filled}"
    async with open_site(url, start=now) as site:
        world = site.world
        ana = world.get_actor("ana")
        await ana.send('/group create "Harmattan"')
        await ana.send("/join government")
        await ana.send('/poll "Publish the draft?" binding:yes closes:"in 2 days"')
        _, emails = await send_invitations(site, ana, f"Kaja Petersen <{KAJA}>, civil society")
        await ana.send('/action edit A-2 due:"in 40 days"', "#tea")
        samples: dict[str, Any] = {
            "at": world.now.isoformat(),
            "vote_button": _get_payload(world, "ana", "Yes", "P-1"),
            "undo_button": _get_payload(world, "ana", "Undo"),
            "email_link": get_email_link(emails[KAJA]).removeprefix(site.url),
            "charters": [charter.to_json() for charter in load_presets().values()],
        }
        await world.dispatch(ana.make_request('/poll "Still in the outbox?" closes:"in 2 days"'), expect="success")
    exported = await asyncio.to_thread(
        export_group, url, "Harmattan", filled.with_name("export"), SECRET, world.now, lambda done, total: None
    )
    samples |= {"transfer_key": exported.transfer_key, "audit_head": exported.audit_head}
    create_backup(Database(url), filled.with_name("backup"), world.now)

    write_dump(filled, folder / "dump.json")
    for name in ("backup", "export"):
        (folder / f"{name}.gz").write_bytes(gzip.compress(filled.with_name(name).read_bytes(), mtime=0))
    (folder / "samples.json").write_text(json.dumps(samples, indent=1) + "\n", encoding="utf-8")
    (folder / "formats.txt").write_text("\n".join(list_formats()) + "\n", encoding="utf-8")


def _get_payload(world: World, name: str, label: str, short_id: str = "") -> str:
    request = world.simulation.find_click_request(name, label, short_id)
    assert request is not None
    return encode_payload(request.path, request.arguments.items())


def list_checksums(folder: Path) -> list[str]:
    """List the checksums of a release's files and of the migrations up to its version, as `sha256sum` does."""
    _, (version,) = json.loads((folder / "dump.json").read_bytes())["alembic_version"]
    migrations = (path for path in MIGRATIONS_DIR.glob("*.py") if path.name[:4] <= version)
    files = sorted((*migrations, *folder.glob("[a-z]*.*")))
    return [f"{sha256(file.read_bytes()).hexdigest()}  {file.relative_to(ROOT)}" for file in files]


async def main() -> None:
    folder = RELEASES_DIR / __version__
    if folder.exists():
        sys.exit(f"Version {__version__} has been released, and never changes. Set a new version in bot/__init__.py.")
    with TemporaryDirectory() as temporary:
        filled = Path(temporary, "filled.db")
        now = await fill_database(filled)
        folder.mkdir()
        await write_release(folder, filled, now)
    (folder / "SHA256SUMS").write_text("\n".join(list_checksums(folder)) + "\n", encoding="utf-8")


if __name__ == "__main__":
    asyncio.run(main())
