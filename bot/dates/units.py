"""Fixed lengths of time. A local day can be longer or shorter when the clocks change."""

from datetime import timedelta
from typing import Final

MINUTE: Final = timedelta(minutes=1)
DAY: Final = timedelta(days=1)
WEEK: Final = timedelta(weeks=1)
