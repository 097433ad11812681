"""Select the Hypothesis profile: random examples locally, fixed examples when `CI` is set."""

from __future__ import annotations

import os

from hypothesis import HealthCheck, settings

# A slow machine must not fail a test.
_SUPPRESSED = (HealthCheck.too_slow,)
settings.register_profile("convenor", deadline=None, suppress_health_check=_SUPPRESSED)
# Whether a change can be merged must not depend on luck.
settings.register_profile(
    "ci", max_examples=50, deadline=None, derandomize=True, database=None, suppress_health_check=_SUPPRESSED
)
settings.load_profile("ci" if os.environ.get("CI") else "convenor")
