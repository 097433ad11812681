"""Resolving Slack user groups to their members. This needs the `usergroups:read` scope."""

from __future__ import annotations

import logging
import re
from collections.abc import Mapping, Sequence
from dataclasses import field, replace
from typing import Any, Final, TypeVar

from slack_sdk.errors import SlackClientError

from adapters.slack.directory import Directory, Mentions
from adapters.slack.errors import API_ERRORS, DENIED, get_error_code
from adapters.slack.limits import OPTIONS
from adapters.slack.markup import PLATFORM
from adapters.slack.workspaces import NotInstalledError, Workspaces
from bot.addresses import AccountRef
from bot.frozen import frozen
from bot.i18n import verbatim
from bot.models.arguments import split_list
from bot.models.interactions import (
    MOST_IN_USER_GROUP,
    FieldType,
    Form,
    Request,
    Suggestion,
    UserGroup,
    UserGroupFailure,
    handle,
)
from bot.ports import UnavailableError
from bot.rendering.formatter import sanitize

log = logging.getLogger(__name__)
T = TypeVar("T")

SCOPE: Final = "usergroups:read"
_MENTION = re.compile(r"<!subteam\^([A-Z0-9]{2,20})(?:\|([^<>]*))?>")
_HANDLE = re.compile(r"@?[^\s@<>#]{1,80}")
_LONGEST: Final = 80
"""A generous bound, as Slack allows 21 characters."""
_PLANS: Final = "plan_upgrade_required"
"""The error code for a workspace whose plan does not include user groups."""


@frozen
class Marked:
    """User input in which user group mentions have been replaced by handles."""

    text: str
    ids: Mapping[str, str] = field(default_factory=dict)
    """The user group id for each handle in the text."""


def marked(text: str) -> Marked:
    """Replace user group mentions by handles, such as `<!subteam^S1|@civil>` by `@civil`.

    The id is used instead if the handle is missing or already refers to another group.
    """
    ids: dict[str, str] = {}

    def replace_mention(match: re.Match[str]) -> str:
        word = handle((match[2] or "").lstrip("@"))
        if word == "@" or ids.get(word, match[1]) != match[1]:
            word = f"@{match[1]}"
        ids[word] = match[1]
        return word

    return Marked(_MENTION.sub(replace_mention, text), ids)


class UserGroups:
    """The lookup of Slack user groups and their members for commands and forms."""

    def __init__(self, workspaces: Workspaces, names: Directory) -> None:
        self._workspaces = workspaces
        self._names = names

    async def read(
        self, request: Request, typed: Sequence[str], ids: Mapping[str, str], workspace: str
    ) -> Request:
        """Return the request with the members of the user groups that `words` name.

        Words that are not user groups are looked up as user names. `ids` maps the handles that came from
        real mentions to user group ids.
        """
        user_groups: dict[str, UserGroup] = {}
        team = request.actor.space if isinstance(request.actor, AccountRef) else ""
        for word in typed:
            if word in ids or (word not in request.known.mentions and _HANDLE.fullmatch(word)):
                user_group = await self._look(team, workspace, word, ids.get(word, ""))
                if user_group is not None:
                    user_groups[word] = user_group
        info = replace(request.known, user_groups=user_groups)
        names = [
            name
            for word in typed
            if word not in user_groups
            for name in split_list(word)
            if name not in info.mentions
        ]
        users = await self._names.called(team, workspace, names) if names else {}
        accounts = {name: AccountRef(PLATFORM, team, user) for name, (user, _) in users.items()}
        display_names = {accounts[name]: profile.name for name, (_, profile) in users.items()}
        mentions = Mentions(team, {**info.mentions, **accounts})
        return replace(request, known=replace(info, mentions=mentions, names={**info.names, **display_names}))

    async def with_names(self, team: str, workspace: str, text: str) -> str:
        """Add the handle to user group mentions that Slack sent without one, such as `<!subteam^S1>`."""
        if all(match[2] for match in _MENTION.finditer(text)):
            return text
        try:
            client = await self._workspaces.client(team, retry=True, workspace=workspace)
            groups = _listed(await client.usergroups_list(include_disabled=True), "usergroups", dict)
        except (NotInstalledError, UnavailableError, *API_ERRORS) as error:
            log.info(
                "no names: %s",
                get_error_code(error) or type(error).__name__,
                extra={"action": "names_unknown"},
            )
            return text
        handles = {
            str(group_data.get("id")): sanitize(str(group_data.get("handle") or "")) for group_data in groups
        }
        return _MENTION.sub(
            lambda match: f"<!subteam^{match[1]}|{match[2] or handles.get(match[1], '')}>", text
        )

    async def offered(self, team: str, workspace: str, form: Form) -> Form:
        """Return the form with the workspace's user groups as the choices of its role fields.

        There are no choices if the lookup fails.
        """
        if all(field.input is not FieldType.ROLES for field in form.fields):
            return form
        choices: tuple[Suggestion, ...] = ()
        try:
            client = await self._workspaces.client(team, workspace=workspace)
            for group_data in _listed(await client.usergroups_list(), "usergroups", dict)[:OPTIONS]:
                name = f"@{sanitize(str(group_data.get('handle') or ''))[:_LONGEST]}"
                choices += (Suggestion(f"<!subteam^{group_data.get('id')}|{name}>", verbatim(name)),)
        except (NotInstalledError, UnavailableError, *API_ERRORS) as error:
            log.info("no user groups: %s", get_error_code(error), extra={"action": "user_group_unread"})
        return form.map_fields(
            lambda field: replace(field, choices=choices) if field.input is FieldType.ROLES else field
        )

    async def _look(self, team: str, workspace: str, typed: str, id_: str) -> UserGroup | None:
        """Look up a user group by id, or else by handle.

        Return None if no group has the handle, or if the lookup failed and the text need not be a group.
        """
        name, handle = typed, typed.removeprefix("@").casefold()
        is_group = bool(id_) or typed.startswith("@")
        try:
            client = await self._workspaces.client(team, retry=True, workspace=workspace)
            groups = _listed(await client.usergroups_list(include_disabled=True), "usergroups", dict)
            group_data = next((item for item in groups if _is(item, id_, handle)), None)
            if group_data is None:
                return UserGroup(name=name, unread=UserGroupFailure.GONE) if id_ else None
            is_group = True
            name = f"@{sanitize(str(group_data.get('handle') or id_))[:_LONGEST]}"
            if group_data.get("date_delete"):
                return UserGroup(name=name, unread=UserGroupFailure.DISABLED)
            response = await client.usergroups_users_list(usergroup=str(group_data.get("id") or ""))
            users = _listed(response, "users", str)
            group = await self._with_people(team, workspace, name, users)
            return replace(group, mark=str(group_data.get("id") or ""), people=len(group.accounts))
        except (NotInstalledError, UnavailableError, *API_ERRORS) as error:
            return _unread(name, error) if is_group else None

    async def _with_people(self, team: str, workspace: str, name: str, users: list[str]) -> UserGroup:
        if len(users) > MOST_IN_USER_GROUP:
            return UserGroup(name=name, unread=UserGroupFailure.LARGE)
        profiles = await self._names.many(team, users, workspace)
        accounts: dict[AccountRef, str] = {}
        excluded: list[str] = []
        unknown_count = 0
        for user in users:
            account, profile = AccountRef(PLATFORM, team, user), profiles[user]
            if not profile.known:
                unknown_count += 1
            elif profile.bot or profile.deactivated:
                excluded.append(profile.name or user)
            else:
                accounts[account] = profile.name or user
        return UserGroup(name=name, accounts=accounts, left_out=tuple(excluded), unsure=unknown_count)


def _is(about: Mapping[str, Any], id_: str, handle: str) -> bool:
    """Return whether the user group has this id or, if no id is given, this handle."""
    return about.get("id") == id_ if id_ else str(about.get("handle") or "").casefold() == handle


def _listed(answer: Any, name: str, of: type[T]) -> list[T]:
    """Return a list from an API response, or raise `SlackClientError` if it is missing or malformed."""
    values = answer.get(name)
    if not isinstance(values, list) or not all(isinstance(item, of) for item in values):
        raise SlackClientError(f"no list of {name}")
    return values


def _unread(name: str, fault: BaseException) -> UserGroup:
    code = get_error_code(fault)
    log.info(
        "a user group cannot be read: %s", code or type(fault).__name__, extra={"action": "user_group_unread"}
    )
    if code == "missing_scope":
        return UserGroup(name=name, unread=UserGroupFailure.DENIED, lacks=SCOPE)
    if code in ("no_such_subteam", "subteam_not_found", _PLANS):
        return UserGroup(name=name, unread=UserGroupFailure.GONE)
    if code in DENIED:
        log.warning("Slack denies it: %s", code, extra={"action": "user_group_denied"})
    return UserGroup(name=name, unread=UserGroupFailure.FAILED)
