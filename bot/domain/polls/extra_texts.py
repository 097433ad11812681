"""The texts that a poll has besides its question and options."""

from typing import Any, Final

EXTRA_TEXT_NAMES: Final = ("text", "link")
"""The texts of a poll, other than its question, that are only stored and shown.

To add one, name it here, and declare it as a column of `Poll` and as a parameter of the poll commands. It can then be
entered and edited, and appears in the audit log, in the details and on the web page.
"""


def get_extra_texts(source: object) -> dict[str, Any]:
    """Return the `EXTRA_TEXT_NAMES` of a poll or a command, with their values."""
    return {name: getattr(source, name) for name in EXTRA_TEXT_NAMES}
