"""Resources: what a feature offers to pages and to the API (see docs/development/web-pages.md)."""

import re
from collections.abc import Callable, Sequence
from typing import get_type_hints

from bot.blocks import Button, ButtonStyle
from bot.domain.schemas import Action, RequestBody, Schema
from bot.errors import CommandError, ErrorCode, FieldError
from bot.framework.commands import Command
from bot.frozen import frozen
from bot.i18n import LazyText, Text


class InvalidFiltersError(CommandError):
    """The caller may run a query, but its filters do not accept the given values."""


@frozen
class Query:
    """A typed answer to a read-only command, with that command's permission, lookups and visibility."""

    path: str
    """Its address below the group, such as "actions/{action}". Names in braces are parameters of the command,
    or fields of `filters`. A path with a leading slash, such as "/me", belongs to no group."""
    command: type[Command]
    read: Callable[..., Schema]
    """`(ctx, command)`, or `(ctx, command, filters)` if it has filters. It may raise `CommandError`."""
    filters: type[Schema] | None = None
    """The model of its query parameters."""

    @property
    def path_params(self) -> list[str]:
        """The names in the path's braces."""
        return re.findall(r"\{(\w+)\}", self.path)

    @property
    def schema(self) -> type[Schema]:
        """The model that it returns."""
        schema: type[Schema] = get_type_hints(self.read)["return"]
        return schema


@frozen
class Mutation:
    """A writing command at an address of the API.

    Raises:
        ValueError: The command does not declare `allows_api_tokens`.
    """

    path: str
    """Its address below the group, such as "actions/{action}/done"."""
    command: type[Command]
    returns: str | None = None
    """The path of the query that shows the result. If it has a further parameter, the command creates that
    resource, and must name it in `Reply.list_item`. None if the result cannot be read."""
    body: type[RequestBody] | None = None
    """Replaces the body that is generated from the command's declaration."""
    creates: bool = False
    """Whether the command creates the resource at `returns`, although that path has no further parameter."""
    summary: str = ""
    """Replaces the command's description, if that is written for a chat."""
    operation_id: str = ""
    """Needed only for a command's second mutation. It defaults to the name of the command's class."""

    def __post_init__(self) -> None:
        if not self.command.allows_api_tokens:
            raise ValueError(f"{self.command.__name__} has a Mutation, so it must declare allows_api_tokens")


@frozen
class WebhookEventType:
    """A kind of event that webhooks deliver."""

    name: str
    description: str
    data: type[Schema] | None = None
    """The read model of its subject."""


def list_after_cursor[R](
    rows: Sequence[R], cursor: int | str | None, get_cursor: Callable[[R], int | str]
) -> Sequence[R]:
    """Return the rows that follow the one that a cursor names, for a list that is read as a whole.

    Raises:
        InvalidFiltersError: That row has left the list. Starting again silently would repeat items.
    """
    cursors = [None, *map(get_cursor, rows)]
    if cursor not in cursors:
        text = Text("This list has changed. Start again from its first page.")
        raise InvalidFiltersError(text, ErrorCode.MALFORMED, (FieldError("cursor", text),))
    return rows[cursors.index(cursor) :]


def make_action(button: Button, localize: Callable[[LazyText], str], style: ButtonStyle | None = None) -> Action:
    """Convert a chat button to an action of a read model. Pass `ctx.localize`."""
    return Action(
        command=button.path,
        label=localize(button.label),
        style=style or button.style,
        arguments=dict(button.values),
    )
