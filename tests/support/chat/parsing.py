"""Parse typed lines with the commands of all features."""

from bot.addresses import AccountRef, ChannelRef
from bot.contracts.interactions import Request, RequestSource
from bot.framework.registry import Registry
from bot.framework.signature import get_signature
from bot.i18n.input_words import use_input_languages
from bot.parse.parser import CommandParser, PreparedCommand
from commands import FEATURES
from storage.session import UnitOfWork

REGISTRY = Registry(FEATURES)
PARSER = CommandParser(REGISTRY)


def parse_line(line: str, language: str = "en") -> PreparedCommand[UnitOfWork]:
    """Parse a command line in a given input language."""
    account, channel = AccountRef("console", "local", "ana"), ChannelRef("console", "local", "main")
    with use_input_languages(language):
        return PARSER.parse(Request("1", account, channel, RequestSource.LINE, line=line))


SIGNATURES = {path: get_signature(handler.command) for path, handler in REGISTRY.commands.items()}
