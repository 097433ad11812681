"""Replies to the bot's emails. An unmistakable vote is counted, and any other reply leads to a web page."""
