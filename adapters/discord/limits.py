"""Discord's documented limits, not all of which discord.py checks. Lengths are in characters."""

from typing import Final

MAX_TOTAL_COMPONENT_TEXT_LENGTH: Final = 4000
"""The combined length of all text components in a message."""
MAX_MESSAGE_CONTENT_LENGTH: Final = 2000
"""The length of a plain message's `content`."""
MAX_ACTION_ROWS: Final = 5
"""The number of action rows in a plain message."""
MAX_NOTIFICATION_LINE_LENGTH: Final = 300
"""The length of the notification line. Phones show less than this."""
MAX_COMPONENTS_PER_MESSAGE: Final = 40
"""The number of components in a message, including nested ones."""
MAX_ROW_BUTTONS: Final = 5
MAX_BUTTON_LABEL_LENGTH: Final = 80
MAX_CUSTOM_ID_LENGTH: Final = 100
MAX_NONCE_LENGTH: Final = 25
MAX_THREAD_NAME_LENGTH: Final = 100

MAX_MODAL_TITLE_LENGTH: Final = 45
MAX_MODAL_FIELDS: Final = 5
MAX_FIELD_LABEL_LENGTH: Final = 45
MAX_FIELD_DESCRIPTION_LENGTH: Final = 100
MAX_TEXT_INPUT_LENGTH: Final = 4000
MAX_PLACEHOLDER_LENGTH: Final = 150
"""The length of a select menu's placeholder."""
MAX_CHOICES: Final = 25
"""The number of choices in a select menu, a command option or an autocomplete response."""
SECOND_SELECT_MENU_ID_PREFIX: Final = "+"
"""The custom id prefix of an overflow select menu. Custom ids must be unique within a message."""
MAX_CHOICE_LENGTH: Final = 100
"""The length of a choice's name, and of its value."""

MAX_CONTEXT_MENUS: Final = 5
"""The number of message commands that discord.py accepts."""
MAX_COMMAND_NAME_LENGTH: Final = 32
"""The length of a command or option name."""
MAX_COMMAND_DESCRIPTION_LENGTH: Final = 100
"""The length of a command or option description."""
MAX_OPTION_VALUE_LENGTH: Final = 6000
"""The length of a string option's value."""
MAX_ATTACHMENT_BYTES: Final = 10_000_000
