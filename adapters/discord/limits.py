"""Discord's limits, from its documentation. discord.py does not check all of them."""

from __future__ import annotations

from typing import Final

TEXT: Final = 4000
"""Characters of all texts in a message together."""
CONTENT: Final = 2000
"""Characters of an ordinary message."""
ROWS: Final = 5
"""Rows of buttons below an ordinary message."""
NOTICE: Final = 300
"""Characters of the line for notifications. Phones show fewer."""
COMPONENTS: Final = 40
"""Components of a message, also those inside others."""
ROW: Final = 5
"""Buttons in a row."""
LABEL: Final = 80
"""Characters on a button."""
CUSTOM_ID: Final = 100
NONCE: Final = 25
THREAD: Final = 100
"""Characters of the name of a thread."""

MODAL_TITLE: Final = 45
MODAL_FIELDS: Final = 5
FIELD_LABEL: Final = 45
FIELD_ABOUT: Final = 100
FIELD_TEXT: Final = 4000
PLACEHOLDER: Final = 150
"""Characters on a menu before something is picked."""
CHOICES: Final = 25
"""Choices in a menu, an option or autocomplete."""
SECOND_MENU: Final = "+"
"""The prefix of the menu that holds the further choices. Custom ids must be unique within a message."""
TICKS: Final = 10
"""Radio buttons, or ticks, in one field."""
CHOICE: Final = 100
"""Characters of a choice: its name, its value."""

NAME: Final = 32
"""Characters of a command or an option."""
ABOUT: Final = 100
OPTION_TEXT: Final = 6000
"""Characters that an option takes."""
ABOUT_PICTURE = 1024
FILE: Final = 10_000_000
"""Bytes of a file that is sent along."""
"""Characters that describe a picture."""
