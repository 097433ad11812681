"""Discord's documented limits, not all of which discord.py checks. Lengths are in characters."""

from __future__ import annotations

from typing import Final

TEXT: Final = 4000
"""The combined length of all text components in a message."""
CONTENT: Final = 2000
"""The length of a plain message's `content`."""
ROWS: Final = 5
"""The number of action rows in a plain message."""
NOTICE: Final = 300
"""The length of the notification line. Phones show less than this."""
COMPONENTS: Final = 40
"""The number of components in a message, including nested ones."""
ROW: Final = 5
LABEL: Final = 80
CUSTOM_ID: Final = 100
NONCE: Final = 25
THREAD: Final = 100

MODAL_TITLE: Final = 45
MODAL_FIELDS: Final = 5
FIELD_LABEL: Final = 45
FIELD_ABOUT: Final = 100
FIELD_TEXT: Final = 4000
PLACEHOLDER: Final = 150
"""The length of a select menu's placeholder."""
CHOICES: Final = 25
"""The number of choices in a select menu, a command option or an autocomplete response."""
SECOND_MENU: Final = "+"
"""The custom id prefix of an overflow select menu. Custom ids must be unique within a message."""
TICKS: Final = 10
"""The number of options in a radio group or checkbox group."""
CHOICE: Final = 100
"""The length of a choice's name, and of its value."""

NAME: Final = 32
"""The length of a command or option name."""
ABOUT: Final = 100
"""The length of a command or option description."""
OPTION_TEXT: Final = 6000
"""The length of a string option's value."""
ABOUT_PICTURE: Final = 1024
"""The length of an image's description."""
FILE: Final = 10_000_000
