"""The entry point for `python -m bot`, which is equivalent to the `convenor` command."""

import sys

from bot.app.cli import main

sys.exit(main())
