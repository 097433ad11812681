"""What the form customisers of several features share."""

from collections.abc import Callable, Mapping
from typing import Any

from bot.contracts.interactions import Form
from commands.common.context import Context

FormCustomizer = Callable[[Context, Mapping[str, Any], Form], Form]


def pass_entity[EntityT](
    name: str,
) -> Callable[[Callable[[Context, EntityT, Mapping[str, Any], Form], Form]], FormCustomizer]:
    """Make a decorator that passes the entity of the parameter `name` to a form customiser, after the context.

    Until the entity has been chosen, the customiser is not called and the form stays as it was generated.
    """

    def decorate(customize: Callable[[Context, EntityT, Mapping[str, Any], Form], Form]) -> FormCustomizer:
        def customize_if_chosen(ctx: Context, arguments: Mapping[str, Any], form: Form) -> Form:
            entity = arguments.get(name)
            return form if entity is None else customize(ctx, entity, arguments, form)

        return customize_if_chosen

    return decorate
