"""What the glossary does when something happens elsewhere."""

from collections.abc import Iterator
from contextlib import contextmanager

from commands.common.context import Context
from commands.common.undoing import Restoration
from storage.optional.glossary import GlossaryEntry


@contextmanager
def around_undo(ctx: Context, restoration: Restoration) -> Iterator[None]:
    """Declare that a term is in nobody's inbox."""
    restoration.confine(GlossaryEntry)
    yield
