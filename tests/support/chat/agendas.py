"""Reading messages that include a meeting's agenda."""

import re


def remove_agendas(text: str) -> str:
    """Remove the meetings' agendas, which may repeat the titles of other rows."""
    return re.sub(r"\nAgenda(\n\d\. .*)+(\nAnd \d+ more\.)?", "", text)
