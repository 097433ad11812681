"""A quick check that no command has been left without a button. test_reachability.py really follows the buttons."""

import re

from bot.framework.commands import MenuItem
from commands import FEATURES
from tests.integration.test_reachability import TESTED_ELSEWHERE, TYPED_ONLY_COMMANDS
from tests.support.source_tree import list_sources_under

IMPORT_OR_DECLARATION = re.compile(r"^from \S+ import (\([^)]*\)|.*)|^class .*|command: [\w.]+", re.MULTILINE)


def test_every_command_has_a_menu_item_or_a_button() -> None:
    """A button names its command's class, so a class that is only declared and handled has none."""
    code = "\n".join(source.text for source in list_sources_under("commands/"))
    used_names = set(re.findall(r"\w+", IMPORT_OR_DECLARATION.sub("", code)))
    commands = [handler.command for feature in FEATURES for handler in feature.commands]
    unoffered = {
        command.path
        for command in commands
        if command.permission.is_requestable_by_users
        and not (command.get_slash_name() or command.find_entry_point(MenuItem) or command.__name__ in used_names)
    }
    assert sorted(unoffered - TYPED_ONLY_COMMANDS - TESTED_ELSEWHERE) == [], (
        "No button leads to these. See docs/development/new-command.md."
    )
