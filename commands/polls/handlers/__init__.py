"""Command handlers and event listeners for polls, grouped into opening, voting and closing."""
