"""Draw the core tables and their foreign keys from the models. This needs Graphviz."""

import subprocess
from hashlib import sha256
from pathlib import Path

import sqlalchemy as sa

from storage.db.registry import metadata

PICTURE = Path(__file__).parents[2] / "docs" / "pictures" / "data-model.svg"
CORE_TABLES_BY_COLOR = {
    "#dbeafe": ("group", "stakeholder", "participant", "membership", "person", "account"),
    "#dcfce7": ("poll", "roll_entry", "ballot", "secret_ballot", "objection", "decision"),
    "#fef3c7": ("action_item", "action_assignee", "reminder", "reminder_addressee"),
    "#f3e8ff": ("rotation", "turn", "turn_assignment"),
}


def render_graph() -> str:
    """Return the diagram in the DOT language, with one arrow for each pair of related tables."""
    colors = {metadata.tables[name]: color for color, names in CORE_TABLES_BY_COLOR.items() for name in names}
    lines = ["rankdir=RL", 'node [shape=box, style="rounded,filled", fontname=Helvetica]', 'edge [color="#475569"]']
    for table, color in colors.items():
        lines.append(f'"{table.name}" [fillcolor="{color}"]')
        required = _list_parents(table, required_only=True)
        for parent in _list_parents(table, required_only=False):
            # Nearly every table has a `group_id`. It is drawn only where no other arrow leads to the group.
            is_implied = parent.name == "group" and len(required) > 1
            if parent in colors and parent is not table and not is_implied:
                lines.append(f'"{table.name}" -> "{parent.name}" [style={"solid" if parent in required else "dashed"}]')
    return "\n".join(['digraph "The core tables" {', *lines, "}"])


def _list_parents(table: sa.Table, *, required_only: bool) -> list[sa.Table]:
    keys = [
        key
        for key in table.foreign_key_constraints
        if not (required_only and any(column.nullable for column in key.columns))
    ]
    return sorted({key.referred_table for key in keys}, key=lambda parent: parent.name)


def make_graph_id() -> str:
    """Return the id of the picture, which changes with its content but not with the version of Graphviz."""
    return f"tables_{sha256(render_graph().encode()).hexdigest()[:16]}"


def main() -> None:
    """Write the picture."""
    command = ["dot", "-Tsvg", f"-Gid={make_graph_id()}", "-o", str(PICTURE)]
    subprocess.run(command, input=render_graph(), text=True, check=True)


if __name__ == "__main__":
    main()
