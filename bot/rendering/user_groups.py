"""Explanations of why a platform did not list the holders of a role or user group."""

from bot.contracts.platform_info import MAX_USER_GROUP_SIZE, PlatformUserGroup, UserGroupLookupFailure
from bot.i18n import Code, LazyText, Text


def explain_lookup_failure(user_group: PlatformUserGroup) -> LazyText | None:
    """Return why the people in a user group could not be read and what to do about it, or None if they were."""
    name = user_group.name
    match user_group.lookup_failure:
        case None:
            return None
        case UserGroupLookupFailure.INTENT_OFF:
            return Text(
                "Convenor cannot see who has the role {role}. Ask its operator to switch on “Server Members Intent”"
                " under “Bot” in Discord’s Developer Portal, and to restart Convenor. Until then, leave out the role:"
                " people can join, or you can add them by name.",
                role=name,
            )
        case UserGroupLookupFailure.UNSUPPORTED:
            return Text(
                "Convenor cannot see the members of {user_group}. Mention the people individually instead.",
                user_group=name,
            )
        case UserGroupLookupFailure.DENIED:
            return Text(
                "Convenor cannot see the members of {user_group}. Ask the server administrator to add the"
                " {permission} permission.",
                user_group=name,
                permission=Code(user_group.missing_permission),
            )
        case UserGroupLookupFailure.DELETED:
            return Text("No user group called {user_group} was found.", user_group=name)
        case UserGroupLookupFailure.DISABLED:
            return Text("The user group {user_group} is disabled.", user_group=name)
        case UserGroupLookupFailure.TOO_LARGE:
            return Text(
                "{user_group} is too large: it has more than {maximum} members.",
                maximum=MAX_USER_GROUP_SIZE,
                user_group=name,
            )
        case UserGroupLookupFailure.FAILED:
            return Text("The members of {user_group} could not be retrieved. Try again in a minute.", user_group=name)
