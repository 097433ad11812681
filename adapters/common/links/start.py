"""Who may create a group in the browser, and the link that creates the first one."""

from enum import StrEnum

from adapters.common.links.signing import LinkClaims, LinkSigner
from bot.framework.buttons import START


class WhoStarts(StrEnum):
    """Who can start a group in the browser."""

    MEMBERS = "members"
    """Who belongs to a group on this server. The operator starts the first one: by a link, or on this machine."""
    EVERYBODY = "everybody"
    NOBODY = "nobody"


def first_link(links: LinkSigner) -> str:
    """For the operator, while there is no group."""
    return links.link(LinkClaims("", START, starts=True))
