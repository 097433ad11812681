"""The core asks for a platform's capabilities, never for its name."""

import ast
import re
from collections.abc import Iterator

import pytest

from tests.support.source_tree import SourceFile, list_sources_under

EXEMPT = (
    "bot/app/",  # The composition root.
    "bot/addresses.py",  # Defines the addresses that Convenor serves itself.
    "bot/settings.py",  # Each platform has its own settings.
    "storage/migrations/",
    "commands/community/groups/domain",  # Reserves URL paths such as /slack.
)
NAME_OR_PREFIX = re.compile(r"(slack|discord|console|web)(:\S*)?|webhook:\S*")


def find_platform_names(source: SourceFile) -> Iterator[int]:
    """Yield the numbers of the lines that name a platform or match the prefix of its addresses."""
    for node in ast.walk(source.tree):
        match node:
            case ast.Constant(value=str(text)) if NAME_OR_PREFIX.fullmatch(text):
                yield node.lineno
            case ast.Name(id=name) | ast.Attribute(attr=name) if name.endswith("_PLATFORM"):
                yield node.lineno


def test_core_names_no_platform() -> None:
    found = [
        f"{source.name}:{line}"
        for source in list_sources_under("bot/", "commands/", "storage/")
        if not source.name.startswith(EXEMPT)
        for line in find_platform_names(source)
    ]
    assert not found, "Add a field to PlatformCapabilities, or use a property of the address."


@pytest.mark.parametrize(
    "source",
    [
        'channel.platform == "slack"',
        'LINKED = ("console", "discord")',
        'address.startswith("web:")',
        'ref.like(f"slack:{team}/%")',
        "account.platform != WEB_PLATFORM",
        "account.platform == addresses.WEB_PLATFORM",
    ],
)
def test_platform_name_is_detected(source: str) -> None:
    assert list(find_platform_names(SourceFile("example.py", source)))
