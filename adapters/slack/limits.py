"""Slack's size limits, from its developer documentation and the JSDoc of its types. Lengths are in characters."""

from __future__ import annotations

BLOCKS = 50
"""Blocks in one message."""
SECTION = 3000
ALL_TEXT = 12_000
"""Text in all blocks of a message. Slack's undocumented limit is slightly above 13,000."""
HEADER = 100
"""Slack allows 150, but long headings are hard to read."""
LABEL = 75
"""The text of a button or a menu option."""
ROW = 5
"""Slack allows 25."""
FALLBACK = 3900
"""The fallback text that accompanies the blocks. `chat.update` allows 4,000."""
OPTIONS = 100
OPTION_VALUE = 75
"""Some sources say 150. The smaller value is safe."""
TITLE = 24
"""This also applies to the labels of a modal's submit and close buttons."""
INPUT = 3000
INPUT_LABEL = 2000
PRIVATE_METADATA = 3000
PLACEHOLDER = 150
"""The text that a menu shows before an option is selected."""
TABLE_ROWS = 100
"""Rows in a table, including the header row. A message can have one table."""
TABLE_COLUMNS = 20
TABLE = 10_000
CHARTS = 2
"""Charts in one message."""
SERIES = 12
CATEGORIES = 20
CHART_LABEL = 20
CHART_TITLE = 50
