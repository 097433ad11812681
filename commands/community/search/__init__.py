"""One search through the polls, decisions and action items of a group, with their discussions."""
