"""How a poll ends, and what is told of it afterwards."""
