"""The names of members' states, which the member list and the settings share."""

from typing import assert_never

from bot.domain.notifications import MemberState
from bot.i18n import Text
from storage.account.reach import MemberReach


def format_state(reach: MemberReach) -> Text:
    """Name a member's state."""
    match reach.state:
        case MemberState.DIRECT:
            account = reach.settings.account
            return Text("Email") if account and account.is_email_account else Text("Direct message")
        case MemberState.MENTION:
            return Text("Mention in the channel")
        case MemberState.INVITED | MemberState.INVITATION_PENDING | MemberState.INVITATION_PAUSED:
            return Text("Invited")
        case MemberState.OFF:
            return Text("Off", context="notifications")
        case MemberState.UNREACHABLE:
            return Text("Unreachable")
        case _:
            assert_never(reach.state)
