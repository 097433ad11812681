"""Changes to the texts of a poll."""

from collections.abc import Mapping
from dataclasses import field

from bot.frozen import frozen


@frozen(kw_only=True)
class PollEdit:
    """A change to a poll's texts, as it is reported to those who had voted. Field names are stored as JSON keys."""

    previous_values: Mapping[str, str | tuple[str, ...]] = field(default_factory=dict)
    """The previous value of each changed text: `question`, `options`, `text` or `link`."""
    corrected_words: tuple[tuple[str, str], ...] = ()
    """For a spelling correction, the old and the new form of each word."""
    added_options: tuple[str, ...] = ()
    """The options that were added while the votes were kept."""
    removed_options: tuple[str, ...] = ()
    """The options that were removed while the votes for the others were kept."""
    hidden_option: str | None = None
    """The removed option whose wording was hidden."""
    # OLDER DATA: Edits that 0.8.0 stored lack these two. Their readers can rely on them once no poll that 0.8.0 opened
    # can be open.
    previous_options: tuple[str, ...] = ()
    """The options before they changed while the votes were kept."""
    previous_digest: str = ""
    """The digest of the version that the edit replaced, if the poll was open."""

    @property
    def changes_options(self) -> bool:
        """Whether options were added, removed or moved while the votes were kept."""
        return bool(self.added_options or self.removed_options or self.previous_options)
