"""Resolving Slack user groups to their members. This needs the `usergroups:read` scope."""

import logging
import re
from collections.abc import Mapping, Sequence
from dataclasses import field, replace
from typing import Any, Final

from slack_sdk.errors import SlackClientError

from adapters.slack.directory import UserDirectory
from adapters.slack.errors import API_EXCEPTION_TYPES, AUTH_ERROR_CODES, get_error_code
from adapters.slack.limits import MAX_SELECT_OPTIONS
from adapters.slack.workspaces import NotInstalledError, WorkspaceRegistry
from bot.addresses import AccountRef
from bot.contracts.arguments import split_list
from bot.contracts.form_fields import FieldType, Suggestion
from bot.contracts.interactions import Form, Request
from bot.contracts.mention_handles import format_mention_handle
from bot.contracts.platform_info import MAX_USER_GROUP_SIZE, PlatformUserGroup, UserGroupLookupFailure
from bot.frozen import frozen
from bot.i18n import verbatim_text
from bot.ports.store import UnavailableError
from bot.rendering.user_input import sanitize_text

log = logging.getLogger(__name__)

USER_GROUPS_OAUTH_SCOPE: Final = "usergroups:read"
_MENTION = re.compile(r"<!subteam\^([A-Z0-9]{2,20})(?:\|([^<>]*))?>")
_HANDLE = re.compile(r"@?[^\s@<>#]{1,80}")
_MAX_HANDLE_LENGTH: Final = 80
"""A generous bound, as Slack allows 21 characters."""
_PLAN_UPGRADE_CODE: Final = "plan_upgrade_required"
"""The error code for a workspace whose plan does not include user groups."""


@frozen
class TextWithUserGroups:
    """User input in which user group mentions have been replaced by handles."""

    text: str
    user_group_ids_by_handle: Mapping[str, str] = field(default_factory=dict)
    """The user group id for each handle in the text."""


def replace_user_group_mentions(text: str) -> TextWithUserGroups:
    """Replace user group mentions by handles, such as `<!subteam^S1|@civil>` by `@civil`.

    The id is used instead if the handle is missing or already refers to another group.
    """
    ids: dict[str, str] = {}

    def replace_mention(match: re.Match[str]) -> str:
        word = format_mention_handle((match[2] or "").lstrip("@"))
        if word == "@" or ids.get(word, match[1]) != match[1]:
            word = f"@{match[1]}"
        ids[word] = match[1]
        return word

    return TextWithUserGroups(_MENTION.sub(replace_mention, text), ids)


class UserGroupResolver:
    """The lookup of Slack user groups and their members for commands and forms."""

    def __init__(self, workspaces: WorkspaceRegistry, directory: UserDirectory) -> None:
        self._workspaces = workspaces
        self._directory = directory

    async def resolve_user_groups(
        self, request: Request, words: Sequence[str], ids: Mapping[str, str], team: str, workspace: str
    ) -> Request:
        """Return the request with the members of the user groups that `words` name.

        Words that are not user groups are looked up as user names. `ids` maps the handles that came from
        real mentions to user group ids.
        """
        user_groups: dict[str, PlatformUserGroup] = {}
        for word in words:
            if word in ids or (word not in request.platform_info.mentions.accounts and _HANDLE.fullmatch(word)):
                user_group = await self._find_user_group(team, workspace, word, ids.get(word, ""))
                if user_group is not None:
                    user_groups[word] = user_group
        info = replace(request.platform_info, mentions=replace(request.platform_info.mentions, user_groups=user_groups))
        group_ids = frozenset(group.platform_role_id for group in user_groups.values())
        if info.is_admin:  # Slack does not tell apps whether other people may edit user groups.
            info = replace(info, assignable_role_ids=group_ids)
        author = request.actor
        if isinstance(author, AccountRef) and (await self._directory.fetch_profile(team, author.user)).is_full_member:
            info = replace(info, mentionable_role_ids=group_ids)
        names = [
            name
            for word in words
            if word not in user_groups
            for name in split_list(word)
            if name not in info.mentions.accounts
        ]
        users = await self._directory.find_users_by_name(team, workspace, names) if names else {}
        accounts = {name: await self._directory.resolve_account(team, user) for name, (user, _) in users.items()}
        display_names = {accounts[name]: profile.name for name, (_, profile) in users.items()}
        mentions = {**info.mentions.accounts, **accounts}
        return replace(
            request,
            platform_info=replace(
                info, mentions=replace(info.mentions, accounts=mentions, names={**info.mentions.names, **display_names})
            ),
        )

    async def add_missing_handles_to_mentions(self, team: str, workspace: str, text: str) -> str:
        """Add the handle to user group mentions that Slack sent without one, such as `<!subteam^S1>`.

        The text is returned unchanged if the lookup fails.
        """
        if all(match[2] for match in _MENTION.finditer(text)):
            return text
        try:
            client = await self._workspaces.get_client(team, retry=True, workspace=workspace)
            groups = _get_list(await client.usergroups_list(include_disabled=True), "usergroups", dict)
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES) as error:
            log.info(
                "no names: %s",
                get_error_code(error) or type(error).__name__,
                extra={"action": "name_lookup_failed"},
            )
            return text
        handles = {
            str(group_data.get("id")): sanitize_text(str(group_data.get("handle") or "")) for group_data in groups
        }
        return _MENTION.sub(lambda match: f"<!subteam^{match[1]}|{match[2] or handles.get(match[1], '')}>", text)

    async def add_user_group_choices(self, team: str, workspace: str, form: Form) -> Form:
        """Return the form with the workspace's user groups as the choices of its role fields.

        There are no choices if the lookup fails.
        """
        if all(field.field_type is not FieldType.ROLES for field in form.fields):
            return form
        choices: tuple[Suggestion, ...] = ()
        try:
            client = await self._workspaces.get_client(team, workspace=workspace)
            for group_data in _get_list(await client.usergroups_list(), "usergroups", dict)[:MAX_SELECT_OPTIONS]:
                name = f"@{sanitize_text(str(group_data.get('handle') or ''))[:_MAX_HANDLE_LENGTH]}"
                choices += (Suggestion(f"<!subteam^{group_data.get('id')}|{name}>", verbatim_text(name)),)
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES) as error:
            log.info("no user groups: %s", get_error_code(error), extra={"action": "user_group_lookup_failed"})
        return form.map_fields(
            lambda field: replace(field, choices=choices) if field.field_type is FieldType.ROLES else field
        )

    async def _find_user_group(self, team: str, workspace: str, text: str, group_id: str) -> PlatformUserGroup | None:
        """Look up a user group by id, or else by handle.

        Return None if no group has the handle, or if the lookup failed and the text need not be a group.
        """
        name = text
        handle = text.removeprefix("@").casefold()
        is_group = bool(group_id) or text.startswith("@")
        try:
            client = await self._workspaces.get_client(team, retry=True, workspace=workspace)
            groups = _get_list(await client.usergroups_list(include_disabled=True), "usergroups", dict)
            group_data = next((item for item in groups if _matches_group(item, group_id, handle)), None)
            if group_data is None:
                return PlatformUserGroup(name=name, lookup_failure=UserGroupLookupFailure.DELETED) if group_id else None
            is_group = True
            name = f"@{sanitize_text(str(group_data.get('handle') or group_id))[:_MAX_HANDLE_LENGTH]}"
            if group_data.get("date_delete"):
                return PlatformUserGroup(name=name, lookup_failure=UserGroupLookupFailure.DISABLED)
            response = await client.usergroups_users_list(usergroup=str(group_data.get("id") or ""))
            users = _get_list(response, "users", str)
            group = await self._load_members(team, workspace, name, users)
            return replace(group, platform_role_id=str(group_data.get("id") or ""), member_count=len(group.accounts))
        except (NotInstalledError, UnavailableError, *API_EXCEPTION_TYPES) as error:
            return _make_failed_group(name, error) if is_group else None

    async def _load_members(self, team: str, workspace: str, name: str, users: list[str]) -> PlatformUserGroup:
        if len(users) > MAX_USER_GROUP_SIZE:
            return PlatformUserGroup(name=name, lookup_failure=UserGroupLookupFailure.TOO_LARGE)
        profiles = await self._directory.fetch_profiles(team, users, workspace)
        accounts: dict[AccountRef, str] = {}
        excluded: list[str] = []
        unknown_count = 0
        for user, account in (await self._directory.resolve_accounts(team, users)).items():
            profile = profiles[user]
            if not profile.is_lookup_successful:
                unknown_count += 1
            elif profile.is_bot or profile.is_deactivated:
                excluded.append(profile.name or user)
            else:
                accounts[account] = profile.name or user
        return PlatformUserGroup(
            name=name,
            accounts=accounts,
            bot_and_deactivated_names=tuple(excluded),
            unidentified_member_count=unknown_count,
        )


def _matches_group(group_data: Mapping[str, Any], group_id: str, handle: str) -> bool:
    """Return whether the user group has this id or, if no id is given, this handle."""
    return group_data.get("id") == group_id if group_id else str(group_data.get("handle") or "").casefold() == handle


def _get_list[T](response: Any, name: str, item_type: type[T]) -> list[T]:
    """Return a list from an API response, or raise `SlackClientError` if it is missing or malformed."""
    values = response.get(name)
    if not isinstance(values, list) or not all(isinstance(item, item_type) for item in values):
        raise SlackClientError(f"no list of {name}")
    return values


def _make_failed_group(name: str, error: BaseException) -> PlatformUserGroup:
    code = get_error_code(error)
    log.info(
        "a user group cannot be read: %s",
        code or type(error).__name__,
        extra={"action": "user_group_lookup_failed"},
    )
    if code == "missing_scope":
        return PlatformUserGroup(
            name=name,
            lookup_failure=UserGroupLookupFailure.DENIED,
            missing_permission=USER_GROUPS_OAUTH_SCOPE,
        )
    if code in ("no_such_subteam", "subteam_not_found", _PLAN_UPGRADE_CODE):
        return PlatformUserGroup(name=name, lookup_failure=UserGroupLookupFailure.DELETED)
    if code in AUTH_ERROR_CODES:
        log.warning("Slack denied access to user groups: %s", code, extra={"action": "user_group_denied"})
    return PlatformUserGroup(name=name, lookup_failure=UserGroupLookupFailure.FAILED)
