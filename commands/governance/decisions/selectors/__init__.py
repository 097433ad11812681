"""Reading decisions, their possible outcomes, their disputes and their implementation."""
