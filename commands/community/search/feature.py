"""The declaration of the search feature."""

from bot.framework.feature import Feature
from bot.framework.router import collect_handlers
from bot.i18n import Text
from commands.community.search import handlers, resources
from storage.session import UnitOfWork

feature = Feature[UnitOfWork](
    name="search",
    description=Text("Search"),
    commands=collect_handlers(handlers.router),
    resources=resources.RESOURCES,
)
