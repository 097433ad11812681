"""Writes the table of all commands, from what the features declare, and the link that makes the app in Slack.

.venv/bin/python -m docs.commands
"""  # noqa: INP001 - a folder of documents, not a package

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

from bot.app.bootstrap import manifest
from bot.framework.commands import Permission
from bot.settings import Settings
from commands import FEATURES

PAGE = Path(__file__).with_name("commands.md")
SLACK = Path(__file__).parent / "guides" / "slack.md"
LINK = re.compile(r"^\[new-app\]: .*$", re.MULTILINE)
INTRODUCTION = """\
# Commands

Most things have a button. Each can be typed, too. On Slack and Discord, write `/wg` first: `/wg poll P-1 close`.

- Required values come in order, others anywhere as `name:value`. Put texts in quotes:
  `/poll "Adopt the draft?" friday secret:yes`. [The grammar](grammar.md) has the details.
- `/help poll` tells more about one command.
- Coordinators can do what facilitators can do.

| command | who | what |
|---|---|---|
"""
WHO = {
    Permission.ANYONE: "anyone",
    Permission.OBSERVER: "members and observers",
    Permission.MEMBER: "members",
    Permission.FACILITATOR: "facilitators",
    Permission.COORDINATOR: "coordinators",
}
ASKER = "who asked; facilitators"
OWNER = "who has or added it; facilitators"
NARROWER = {
    "manage": "coordinators; anyone, where no group is",
    "group create": "anyone, where no group is",
    "poll vote": "who can vote",
    "member leave": "members and observers",
    **{
        f"poll {word}": ASKER
        for word in ("amend", "extend", "close", "withdraw", "reopen", "nudge", "handover")
    },
    "poll recuse": "who can vote",
    "objection raise": "who can vote; others can add a comment",
    "objection answer": ASKER,
    "objection accept": "who raised it",
    "objection keep": "who raised it",
    "objection withdraw": "who raised or supports it",
    "objection rule": "neutral facilitators",
    "decision determine": "facilitators, as the rules say",
    "decision answer": "who declared it",
    "decision accept": "who challenged it",
    "decision appeal": "who challenged it",
    "decision rule": "neutral facilitators",
    "rota confirm": "who is asked",
    "rota decline": "who is asked",
    "rota swap": "who has the turn",
    **{f"action {word}": OWNER for word in ("edit", "done", "assign", "due", "reopen")},
    "action decline": "who has it",
    "action drop": "who added it; facilitators",
    "reminder snooze": "who is reminded",
    "reminder done": "who is reminded",
    "reminder cancel": "who set it; coordinators",
}
"""What the handler of a command asks for beyond the role."""


def page() -> str:
    """The page, as Markdown."""
    return INTRODUCTION + "".join(_rows())


def _rows() -> Iterator[str]:
    for feature in FEATURES:
        for handles in feature.commands:
            command = handles.command
            if command.permission.of_people:
                who = NARROWER.get(command.path, WHO[command.permission])
                short = (
                    f", `/{command.get_slash_name()}`"
                    if command.get_slash_name() not in ("", command.path)
                    else ""
                )
                yield f"| `/{command.path}`{short} | {who} | {command.description.source} |\n"


def new_app() -> str:
    """The link that opens Slack with our manifest filled in."""
    made = json.loads(manifest("slack", Settings(), None))
    return "https://api.slack.com/apps?new_app=1&manifest_json=" + quote(
        json.dumps(made, separators=(",", ":"))
    )


if __name__ == "__main__":
    PAGE.write_text(page(), encoding="utf-8")
    guide = SLACK.read_text(encoding="utf-8")
    SLACK.write_text(LINK.sub(lambda _: f"[new-app]: {new_app()}", guide), encoding="utf-8")
