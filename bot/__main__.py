"""The entry point for `python -m bot`, which is equivalent to the `convenor` command."""

from __future__ import annotations

import sys

from bot.app.cli import main

sys.exit(main())
