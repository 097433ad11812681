"""Steps that scenarios of several features use."""

from __future__ import annotations

from tests.support.harness import Actor


async def send_lines(actor: Actor, *lines: str, channel: str = "#main") -> None:
    """Send lines that must all succeed."""
    for line in lines:
        result = await actor.send(line, channel)
        assert result.ok, (line, result.text)
