"""The context that the handlers, guards and jobs of all features receive."""

from bot.framework.context import CommandContext
from storage.session import UnitOfWork

Context = CommandContext[UnitOfWork]
