"""The Discord adapter, built on discord.py. It translates between Discord and the engine."""
