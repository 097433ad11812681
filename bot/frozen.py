"""The dataclass decorator for immutable values."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import dataclass_transform, overload


@overload
def frozen[Value](cls: type[Value], /) -> type[Value]: ...


@overload
def frozen[Value](*, kw_only: bool = False, order: bool = False) -> Callable[[type[Value]], type[Value]]: ...


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def frozen[Value](
    cls: type[Value] | None = None, /, *, kw_only: bool = False, order: bool = False
) -> type[Value] | Callable[[type[Value]], type[Value]]:
    """Make a class a frozen dataclass with slots."""
    decorate = dataclass(frozen=True, slots=True, kw_only=kw_only, order=order)
    return decorate if cls is None else decorate(cls)
