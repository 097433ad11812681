"""Everything that this feature registers with the engine."""

from bot.framework.feature import EntityLookup, Feature
from bot.framework.params import EmptyState
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.integrations.tokens import commands, handlers, resources, selectors
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="token",
    description=Text("API tokens that let applications act on your behalf"),
    resources=resources.RESOURCES,
    commands=collect_handlers(handlers.router),
    entity_lookups=(
        EntityLookup(
            commands.TOKEN_ENTITY,
            selectors.get_token,
            selectors.suggest_tokens,
            lambda token: str(token.name),
            empty_state=EmptyState(
                Text("You have no API tokens. A token lets an application act on your behalf."), "token add"
            ),
        ),
    ),
)
