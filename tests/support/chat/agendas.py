"""Reading messages that include a meeting's agenda."""

import re


def remove_agendas(text: str) -> str:
    """Remove the meetings' agendas and their reader's tasks, which may repeat the titles of other rows."""
    return re.sub(
        r"\n(Agenda(\n\d+ standing items?)?(\n\d+\. .*)+|Your open tasks(\n• .*)+)(\nAnd \d+ more\.)?", "", text
    )
