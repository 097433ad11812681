"""The result of verifying a group's audit log, and of comparing its tables with it."""

from collections.abc import Sequence

from bot.domain.audit_chain import ValidChain
from bot.frozen import frozen
from bot.i18n import LazyText, Plural, Text


@frozen
class AuditLogDamage:
    """The first audit entry that was changed or is missing."""

    entry_number: int
    is_only_personal_value_changed: bool = False
    """Whether the entry itself is intact, and only a personal value that is stored with it was changed."""


@frozen
class VerificationReport:
    """The result of verifying one group. The tables are compared only with a log that is intact."""

    group_name: str
    log: ValidChain | AuditLogDamage
    differences: Sequence[Text] = ()
    """The first differences between the tables and the log. They never say how somebody voted."""
    difference_count: int = 0

    @property
    def is_verified(self) -> bool:
        """Whether the log is intact, and the tables agree with it."""
        return isinstance(self.log, ValidChain) and not self.difference_count

    def list_differences(self, limit: int | None = None) -> list[LazyText]:
        """List the differences as sentences.

        Args:
            limit: How many to name at most. None names all that the report describes.

        Returns:
            The named differences, followed by the number of any others.
        """
        named: list[LazyText] = [*self.differences[:limit]]
        if others := self.difference_count - len(named):
            named.append(Plural("And {n} more.", "And {n} more.", n=others))
        return named
