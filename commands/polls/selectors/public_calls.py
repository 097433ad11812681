"""Finding the public page of a call."""

from bot.domain.members import GroupProfile
from bot.ports.web import WebServices
from storage.polls.polls import Poll


def format_public_url(web: WebServices | None, poll: Poll, group: GroupProfile) -> str:
    """Format the URL of a poll's public page without its scheme, or return "" if there is no such page."""
    if web is None or group.public_from is None:
        return ""
    return f"{web.url.partition('://')[2]}/{group.slug}/{poll.short_id}"
