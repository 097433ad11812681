"""The Slack adapter, built on Bolt. It supports Socket Mode and HTTP mode."""
