"""The table of API operations, which is derived from the registry."""

import re
from collections.abc import Iterator, Sequence
from typing import Final

from bot.contracts.auth import AuthLevel
from bot.framework.commands import Command
from bot.framework.permissions import get_min_auth
from bot.framework.resources import Mutation, Query
from bot.frozen import frozen

API_PREFIX: Final = "/api/v1"
ACCOUNT_PREFIX: Final = f"{API_PREFIX}/me"
"""The only resources that cannot be read without a token."""


@frozen
class Operation:
    """One method at one URL."""

    path: str
    """The URL's path, with parameters in braces."""
    command: type[Command]
    query: Query | None
    """What it reads, or what shows the result of its command. None if the result cannot be read."""
    mutation: Mutation | None = None

    @property
    def method(self) -> str:
        """GET or POST."""
        return "GET" if self.command.read_only else "POST"

    @property
    def path_params(self) -> list[str]:
        """The names in the path's braces."""
        return _list_params(self.path)

    @property
    def created_param(self) -> str | None:
        """The path parameter of the resource that it creates, or None if it creates none."""
        names = _list_params(make_url_path(self.query.path)) if self.query else ()
        return next((name for name in names if name not in self.path_params), None)

    @property
    def creates(self) -> bool:
        """Whether it responds with a new resource."""
        return self.mutation is not None and (self.mutation.creates or self.created_param is not None)


def _list_params(path: str) -> list[str]:
    return re.findall(r"\{(\w+)\}", path)


def make_url_path(resource_path: str) -> str:
    """Return the URL's path for the `path` of a query or a mutation."""
    if resource_path.startswith("/"):
        return API_PREFIX + resource_path
    return f"{API_PREFIX}/groups/{{group}}/{resource_path}".removesuffix("/")


def list_operations(queries: Sequence[Query], mutations: Sequence[Mutation]) -> list[Operation]:
    """List the operations that a token may use. A fixed path such as "polls/open" precedes "polls/{poll}"."""
    operations = (
        operation
        for operation in _iter_operations(queries, mutations)
        if get_min_auth(operation.command) <= AuthLevel.WRITE_TOKEN
        and operation.command.permission.is_requestable_by_users
    )
    return sorted(operations, key=lambda operation: operation.path)


def _iter_operations(queries: Sequence[Query], mutations: Sequence[Mutation]) -> Iterator[Operation]:
    by_path = {query.path: query for query in queries}
    for query in queries:
        yield Operation(make_url_path(query.path), query.command, query)
    for mutation in mutations:
        result = None if mutation.returns is None else by_path[mutation.returns]
        yield Operation(make_url_path(mutation.path), mutation.command, result, mutation)
