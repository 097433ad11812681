"""The console platform: the REPL, scripted conversations and the demo."""
