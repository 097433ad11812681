"""The answer that somebody selected in an email, which a poll's page offers to confirm."""

from adapters.common.command_paths import KEEP_VOTE_CHOICE, VERSION_SEPARATOR
from bot.frozen import frozen


@frozen
class EmailedAnswer:
    """A choice in stored form, with the version of the poll that the email showed."""

    choice: str
    version: str


def parse_emailed_answer(value: str | None) -> EmailedAnswer | None:
    """Parse the `choice` in a link's query, if there is one. The page itself offers **Keep my vote**."""
    # OLDER DATA: A link from 0.8.0 has no version. One can be required once no poll that 0.8.0 opened can be open.
    choice, _, version = (value or "").partition(VERSION_SEPARATOR)
    return None if choice in ("", KEEP_VOTE_CHOICE) else EmailedAnswer(choice, version)
