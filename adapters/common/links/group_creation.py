"""The policy for creating groups in the browser, and the link that creates the first one."""

from enum import StrEnum

from adapters.common.command_paths import CREATE_GROUP_PATH
from adapters.common.links.claims import GroupCreationGrant, LinkClaims
from adapters.common.links.signing import LinkSigner


class GroupCreationPolicy(StrEnum):
    """The policy for who may create a group in the browser."""

    MEMBERS = "members"
    """Members of any group on this server. The operator creates the first group through a one-time link."""
    EVERYBODY = "everybody"
    NOBODY = "nobody"


def make_create_first_group_url(links: LinkSigner) -> str:
    """Return a link with which the operator can create a group while there is none."""
    return links.make_personal_url(LinkClaims("", CREATE_GROUP_PATH, group_creation=GroupCreationGrant.FIRST))
