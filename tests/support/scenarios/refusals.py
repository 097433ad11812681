"""An assertion for tests of permissions."""

from adapters.console.simulation import MAIN_CHANNEL
from bot.errors import ErrorCode
from tests.support.harness import Actor


async def assert_refused(
    actor: Actor, line: str, reason: str, *, code: ErrorCode = ErrorCode.NOT_ALLOWED, channel: str = MAIN_CHANNEL
) -> None:
    """Send a line, and assert that it is refused with an error code and with a text that contains `reason`."""
    result = await actor.send(line, channel, expect="refusal")
    assert reason in " ".join(result.text.split()), result.text
    assert result.error_code is code, result.error_code
