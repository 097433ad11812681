"""Small runs of the benchmarks."""
