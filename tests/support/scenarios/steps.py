"""Steps that scenarios of several features use."""

from __future__ import annotations

from tests.support.harness import Actor


async def says(actor: Actor, *lines: str, channel: str = "#main") -> None:
    for line in lines:
        heard = await actor.says(line, channel)
        assert heard.ok, (line, heard.text)
