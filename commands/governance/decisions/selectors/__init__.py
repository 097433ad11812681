"""Reading decisions, their possible outcomes and their disputes."""
