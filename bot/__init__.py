"""The command engine, which is independent of platforms, database tables and features."""

__version__ = "0.6.1"
