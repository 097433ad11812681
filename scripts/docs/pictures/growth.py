"""Plot the cost of an ordinary week for docs/speed.md, from the `bench.json` that `make bench` has written.

Run `.venv/bin/uv pip install --group plot`, and then `.venv/bin/python -m scripts.docs.pictures.growth`.
"""

from __future__ import annotations

import json
from pathlib import Path

import matplotlib.pyplot as plt

from benchmarks.week import SIZES
from scripts.docs.pictures.terminal import PICTURES_DIR


def main() -> None:
    values = {row["name"]: row["value"] for row in json.loads(Path("bench.json").read_bytes())}
    seconds = [values[f"week.{size}_s"] for size in SIZES]
    proportional = [seconds[0] * size / SIZES[0] for size in SIZES]

    plt.rcParams.update({"svg.fonttype": "none", "svg.hashsalt": "convenor", "font.size": 11})
    figure, axes = plt.subplots(figsize=(5.6, 3.2), layout="constrained")
    axes.loglog(SIZES, seconds, marker="o", label="Measured")
    axes.loglog(SIZES, proportional, color="grey", linestyle="dashed", label="In proportion to the members")
    for size, value in zip(SIZES, seconds, strict=True):
        axes.annotate(f"{value:.1f} s", (size, value), xytext=(6, -12), textcoords="offset points")
    axes.set(xlabel="Members", ylabel="Processor seconds a week")
    axes.set_xticks(SIZES, [f"{size:,}" for size in SIZES])
    axes.yaxis.set_major_formatter("{x:g}")
    axes.margins(0.15)
    axes.minorticks_off()
    axes.spines[["top", "right"]].set_visible(False)
    axes.legend(frameon=False)
    figure.savefig(PICTURES_DIR / "growth.svg", metadata={"Date": None, "Creator": None})


if __name__ == "__main__":
    main()
