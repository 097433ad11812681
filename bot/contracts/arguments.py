"""The text form of command arguments: quoting, lists and whole lines. `bot.parse.tokenizer` reads it back."""

import re
from collections.abc import Iterable, Mapping
from typing import Final

SELF_MENTION: Final = "@me"
"""What people type to mention themselves."""
LIST_SEPARATORS: Final = ",，、،|;；؛"
"""Characters that separate the items of a list, in all supported scripts."""
_NEEDS_NO_QUOTES: Final = re.compile(rf"""(?!//|['‘])[^\s"“„”«»:：={LIST_SEPARATORS}\\]+""")
_QUOTED_ITEM: Final = re.compile(r'"([^"]*)"|“([^”]*)”|«([^»]*)»')
CYRILLIC_TO_LATIN: Final = dict(zip("АаМмОоРрТтПпДд", "AaMmOoPpTtPpDd", strict=True))
"""The Latin letter for each letter that a Russian keyboard produces in a short id."""
CYRILLIC_SHORT_ID_PATTERN: Final = re.compile(rf"[{''.join(CYRILLIC_TO_LATIN)}]-[0-9]{{1,9}}")


def quote_argument(value: str) -> str:
    """Format a value as one token, in quotes only if it needs them.

    Args:
        value: Any text, including an empty one.

    Returns:
        Text that the tokenizer reads back as exactly this value.
    """
    if _NEEDS_NO_QUOTES.fullmatch(value) and not CYRILLIC_SHORT_ID_PATTERN.fullmatch(value):
        return value
    return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'


def format_command_line(path: str, arguments: Mapping[str, str]) -> str:
    """Format the line that is parsed as exactly this command with these arguments.

    Args:
        path: The command's path, such as "poll open".
        arguments: Unquoted values by parameter name.

    Returns:
        A line such as `/poll open question:"Tea?"`.
    """
    return " ".join((f"/{path}", *(f"{name}:{quote_argument(value)}" for name, value in arguments.items())))


def split_list(value: str) -> tuple[str, ...]:
    """Split a list at the first of these separators that occurs in it: bar, line break, comma, semicolon.

    Args:
        value: The list as text. If all items are in quotes, they are not split further.

    Returns:
        The items, stripped, without empty ones.
    """
    quoted_items = _QUOTED_ITEM.findall(value)
    if quoted_items and not _QUOTED_ITEM.sub("", value).strip(f" \n{LIST_SEPARATORS}"):
        return tuple(item.strip() for item in map("".join, quoted_items) if item.strip())
    value = value.strip()
    separator = next((character for character in "|\n,;" if character in value), ",")
    items = (item.strip().rstrip("," if separator == "\n" else "") for item in value.split(separator))
    return tuple(item for item in items if item)


def join_list(values: Iterable[str]) -> str:
    """Format a list for `split_list`.

    Args:
        values: The items. They must not contain a bar.

    Returns:
        The items, separated by bars.
    """
    return " | ".join(values)
