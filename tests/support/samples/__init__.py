"""Sample values, Hypothesis strategies and reference implementations."""
