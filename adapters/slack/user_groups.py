"""Reads who is in a user group. Needs the scope `usergroups:read`."""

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
"""Characters of a name. Slack allows 21."""
_PLANS: Final = "plan_upgrade_required"
"""The workspace has a plan without user groups."""


@frozen
class Marked:
    """What somebody typed, with names of user groups in place of ids. `ids`: the id of each name."""

    text: str
    ids: Mapping[str, str] = field(default_factory=dict)


def marked(text: str) -> Marked:
    """Turns `<!subteam^S1|@civil>` into `@civil`."""
    ids: dict[str, str] = {}

    def named(match: re.Match[str]) -> str:
        word = handle((match[2] or "").lstrip("@"))
        if word == "@" or ids.get(word, match[1]) != match[1]:
            word = f"@{match[1]}"
        ids[word] = match[1]
        return word

    return Marked(_MENTION.sub(named, text), ids)


class UserGroups:
    def __init__(self, workspaces: Workspaces, names: Directory) -> None:
        self._workspaces = workspaces
        self._names = names

    async def read(
        self, request: Request, typed: Sequence[str], ids: Mapping[str, str], workspace: str
    ) -> Request:
        """Adds the members of the user groups that were `typed`. What is no user group may be the name of a
        person: they are looked for, too."""
        user_groups: dict[str, UserGroup] = {}
        team = request.actor.space if isinstance(request.actor, AccountRef) else ""
        for word in typed:
            if word in ids or (word not in request.known.mentions and _HANDLE.fullmatch(word)):
                user_group = await self._look(team, workspace, word, ids.get(word, ""))
                if user_group is not None:
                    user_groups[word] = user_group
        known = replace(request.known, user_groups=user_groups)
        names = [
            name
            for word in typed
            if word not in user_groups
            for name in split_list(word)
            if name not in known.mentions
        ]
        people = await self._names.called(team, workspace, names) if names else {}
        accounts = {name: AccountRef(PLATFORM, team, user) for name, (user, _) in people.items()}
        shown = {accounts[name]: profile.name for name, (_, profile) in people.items()}
        mentions = Mentions(team, {**known.mentions, **accounts})
        return replace(request, known=replace(known, mentions=mentions, names={**known.names, **shown}))

    async def with_names(self, team: str, workspace: str, text: str) -> str:
        """Adds the names of user groups where Slack left them out: `<!subteam^S1>`."""
        if not any(not match[2] for match in _MENTION.finditer(text)):
            return text
        try:
            client = await self._workspaces.client(team, retry=True, workspace=workspace)
            listed = _listed(await client.usergroups_list(include_disabled=True), "usergroups", dict)
        except (NotInstalledError, UnavailableError, *API_ERRORS) as fault:
            log.info(
                "no names: %s",
                get_error_code(fault) or type(fault).__name__,
                extra={"action": "names_unknown"},
            )
            return text
        names = {str(about.get("id")): sanitize(str(about.get("handle") or "")) for about in listed}
        return _MENTION.sub(
            lambda match: f"<!subteam^{match[1]}|{match[2] or names.get(match[1], '')}>", text
        )

    async def offered(self, team: str, workspace: str, form: Form) -> Form:
        """The window with the user groups of the workspace, where it asks for some. Never raises."""
        if all(field.input is not FieldType.ROLES for field in form.fields):
            return form
        choices: tuple[Suggestion, ...] = ()
        try:
            client = await self._workspaces.client(team, workspace=workspace)
            for about in _listed(await client.usergroups_list(), "usergroups", dict)[:OPTIONS]:
                name = f"@{sanitize(str(about.get('handle') or ''))[:_LONGEST]}"
                choices += (Suggestion(f"<!subteam^{about.get('id')}|{name}>", verbatim(name)),)
        except (NotInstalledError, UnavailableError, *API_ERRORS) as fault:
            log.info("no user groups: %s", get_error_code(fault), extra={"action": "user_group_unread"})
        return form.map_fields(
            lambda field: replace(field, choices=choices) if field.input is FieldType.ROLES else field
        )

    async def _look(self, team: str, workspace: str, typed: str, id_: str) -> UserGroup | None:
        """The user group with this id, or else with this name. None: there is none, or we cannot tell and it
        may be something else."""
        name, handle = typed, typed.removeprefix("@").casefold()
        certain = bool(id_) or typed.startswith("@")
        try:
            client = await self._workspaces.client(team, retry=True, workspace=workspace)
            listed = _listed(await client.usergroups_list(include_disabled=True), "usergroups", dict)
            about = next((each for each in listed if _is(each, id_, handle)), None)
            if about is None:
                return UserGroup(name=name, unread=UserGroupFailure.GONE) if id_ else None
            certain = True
            name = f"@{sanitize(str(about.get('handle') or id_))[:_LONGEST]}"
            if about.get("date_delete"):
                return UserGroup(name=name, unread=UserGroupFailure.DISABLED)
            answer = await client.usergroups_users_list(usergroup=str(about.get("id") or ""))
            users = _listed(answer, "users", str)
            group = await self._with_people(team, workspace, name, users)
            return replace(group, mark=str(about.get("id") or ""), people=len(group.accounts))
        except (NotInstalledError, UnavailableError, *API_ERRORS) as fault:
            return _unread(name, fault) if certain else None

    async def _with_people(self, team: str, workspace: str, name: str, users: list[str]) -> UserGroup:
        if len(users) > MOST_IN_USER_GROUP:
            return UserGroup(name=name, unread=UserGroupFailure.LARGE)
        profiles = await self._names.many(team, users, workspace)
        accounts: dict[AccountRef, str] = {}
        left_out: list[str] = []
        unsure = 0
        for user in users:
            account, profile = AccountRef(PLATFORM, team, user), profiles[user]
            if not profile.known:
                unsure += 1
            elif profile.bot or profile.deactivated:
                left_out.append(profile.name or user)
            else:
                accounts[account] = profile.name or user
        return UserGroup(name=name, accounts=accounts, left_out=tuple(left_out), unsure=unsure)


def _is(about: Mapping[str, Any], id_: str, handle: str) -> bool:
    """Whether it is the user group with this id, or else with this name."""
    return about.get("id") == id_ if id_ else str(about.get("handle") or "").casefold() == handle


def _listed(answer: Any, name: str, of: type[T]) -> list[T]:
    """A list in Slack's answer. Raises SlackClientError if there is none."""
    values = answer.get(name)
    if not isinstance(values, list) or not all(isinstance(each, of) for each in values):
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
