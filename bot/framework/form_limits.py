"""The limits within which a form fits every platform."""

MAX_FORM_FIELDS = 5
"""The fields in one form. This is Discord's limit, the lowest of all platforms."""
MAX_MENU_OPTIONS = 25
"""The options in autocomplete or a select menu (Discord's limit)."""
MAX_CHECKBOXES = 10
"""The checkboxes in one field (Slack's and Discord's limit). More options are shown as a menu."""
MAX_RADIO_BUTTONS = 3
"""The radio buttons in one field. More options are shown as a menu, to keep the form short."""
MAX_OPTION_VALUE_LENGTH = 75
"""The characters in the value of an option (Slack's limit)."""
MAX_TITLE_LENGTH = 24
"""The characters in a form's title (Slack's limit)."""
