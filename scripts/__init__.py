"""Generators and other scripts for developers. Run them as modules: `python -m scripts.score_dates`."""
