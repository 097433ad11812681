"""Benchmarks for `make bench`, reported as ratios to a baseline measured in the same run."""
